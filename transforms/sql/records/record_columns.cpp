// The part of record_row that runs while a statement is bound: what names mean, and which of them
// deserve a warning.
#include <fmt/format.h>

#include <algorithm>

#include "transforms/sql/derived_value.hpp"
#include "transforms/sql/records/column_caveats.hpp"
#include "transforms/sql/records/record_row.hpp"
#include "transforms/sql/syntax/name_suggestion.hpp"
#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::sql {
namespace {

constexpr std::size_t caveat_column_max = (1 << 15) - 1;

bool is_member_access(std::string_view name) {
    return name == "(member)" || name == "->" || name == "->>";
}

// The header does not tell varchar from text, and Postgres compares them differently with char(n).
bool compares_padded_with_text(const expression& left, const expression& right) {
    return left.type == type{type_id::character} && right.type.element() == text_type &&
           right.kind == expression_kind::column;
}

}  // namespace

struct record_row::system_column {
    std::string_view name;
    origin from;
    type_id id;
};

const record_row::system_column* record_row::system_column_named(std::string_view name) {
    static constexpr system_column known[] = {
        {all_columns, origin::whole, type_id::dynamic},
        {"_key", origin::key, type_id::text},
        {"_value", origin::value, type_id::text},
        {"_key_bytes", origin::key_bytes, type_id::bytea},
        {"_value_bytes", origin::value_bytes, type_id::bytea},
        {"_topic", origin::topic, type_id::text},
        {"_partition", origin::partition, type_id::int4},
        {"_offset", origin::offset, type_id::int8},
        {"_timestamp", origin::timestamp, type_id::timestamptz},
        {"_headers", origin::headers, type_id::jsonb},
        {"_op", origin::change, type_id::text},
        {"_before", origin::before, type_id::dynamic},
        {"_source", origin::source, type_id::dynamic}};
    const auto* found = std::ranges::find(known, name, &system_column::name);
    return found == std::end(known) ? nullptr : found;
}

bool record_row::hides_member(std::string_view name) {
    const auto* system = system_column_named(name);
    return system != nullptr && system->from < origin::before;
}

const connect::data::typed_column* record_row::column_in(const schema_pointer& schema,
                                                         std::string_view name) {
    if (!schema) return nullptr;
    const auto found = std::ranges::find(schema->columns, name, &connect::data::typed_column::name);
    return found == schema->columns.end() ? nullptr : &*found;
}

result<record_row::column> record_row::describe(const std::string& name, origin from, int at) {
    using connect::data::caveat;
    if (name == "*") return refuse(at, "* is allowed only as an item of the select list");
    const auto& schema = shape_.schema;
    const auto* typed = column_in(schema, name);
    const auto* system = from == origin::member ? system_column_named(name) : nullptr;
    if (system != nullptr && (typed == nullptr || hides_member(name))) {
        if (typed != nullptr)
            warn(at,
                 fmt::format("\"{0}\" is a part of the record, also in *, and not the member of "
                             "that name; read the member as _value::jsonb->'{0}'",
                             name));
        return column{name, system->from, {system->id}, at};
    }
    if (shape_.input == connect::data::stream_input::text && name != "message")
        return refuse(at,
                      fmt::format("with input = \"text\" there is no column \"{}\"; the line is "
                                  "the column \"message\"",
                                  name));
    if (typed != nullptr) {
        column out{name, from, column_decoder(typed->type).result(), at};
        const auto number = static_cast<std::size_t>(typed - schema->columns.data()) + 1;
        const auto differs = typed->type.differs;
        const bool has_caveat = differs != caveat::none && !is_avro_mark(differs);
        if ((has_caveat || out.is.id == type_id::label) && number <= caveat_column_max)
            out.is.caveat_column = static_cast<std::uint16_t>(number);
        out.is.is_collated = differs == caveat::order || differs == caveat::equality;
        warn(at, caveat_warning(*typed, ""));
        return out;
    }
    // Several transforms may write rows of different shapes to one topic.
    const bool is_open = !schema || shape_.missing_is_null || schema->is_of_transform();
    if (is_open || std::ranges::count(schema->omitted, name) > 0)
        return column{.name = name, .from = from, .at = at};
    std::vector<std::string_view> names;
    names.reserve(schema->columns.size());
    for (const auto& each : schema->columns)
        names.push_back(each.name);
    return refuse(
        at, fmt::format("column \"{}\" does not exist; {}", name, name_suggestion(name, names)));
}

result<found_column> record_row::find(std::span<const std::string> names, int at) {
    std::size_t used = names.size() > 1 && names[0] == alias_ ? 1 : 0;
    const auto& schema = shape_.schema;
    const bool is_of_before = names[used] == "_before" && used + 1 < names.size() && schema &&
                              !schema->is_of_transform() && column_in(schema, "_before") == nullptr;
    if (is_of_before) ++used;
    const auto found = std::ranges::find_if(columns_, [&](const column& each) {
        return each.name == names[used] && (each.from == origin::before_member) == is_of_before;
    });
    const auto index = static_cast<std::uint32_t>(found - columns_.begin());
    if (found == columns_.end()) {
        auto added =
            describe(names[used], is_of_before ? origin::before_member : origin::member, at);
        if (!added) return std::unexpected(added.error());
        columns_.push_back(std::move(*added));
        cells_.emplace_back();
    }
    return found_column{index, columns_[index].is, used + 1};
}

void record_row::note_call(std::string_view name, std::span<const expression> arguments) {
    for (const auto& each : arguments) {
        if (each.type.caveat_column == 0) continue;
        warn(each.at, caveat_warning(shape_.schema->columns[each.type.caveat_column - 1U], name));
    }
    if (is_comparison(name) && arguments.size() == 2 &&
        (compares_padded_with_text(arguments[0], arguments[1]) ||
         compares_padded_with_text(arguments[1], arguments[0])))
        warn(arguments[0].at,
             "a char(n) is compared with a column whose trailing spaces count here, as for text "
             "in Postgres; if that column is a varchar, put it in rtrim(), else cast the char(n) "
             "to text");
    if (is_member_access(name) && arguments.size() == 2 && arguments[1].is_literal_text())
        note_member(arguments[0], arguments[1]);
    if ((is_member_access(name) || name == "-") && arguments.size() == 2)
        note_row_columns(arguments[0], arguments[1]);
}

// Postgres accepts any name here, but to_jsonb(u) - 'pasword' publishes what it is meant to hide.
void record_row::note_row_columns(const expression& row, const expression& names) {
    const auto pairs = row_pairs(row);
    if (pairs.empty() || shape_.missing_is_null) return;
    std::vector<std::string_view> known;
    for (std::size_t index = 0; index < pairs.size(); index += 2)
        known.push_back(pairs[index].constant.text());
    for (const auto& each : literal_texts(names)) {
        if (each.is_null || std::ranges::count(known, each.text()) > 0) continue;
        warn(names.at, fmt::format("the row has no column \"{}\"; {}", each.text(),
                                   name_suggestion(each.text(), known)));
    }
}

void record_row::note_member(const expression& of, const expression& name) {
    std::vector<std::string> path = {std::string(name.constant.text())};
    const auto* inner = &of;
    for (; !inner->arguments.empty(); inner = &inner->arguments.front()) {
        if (inner->kind == expression_kind::cast && inner->arguments.front().type.is_dynamic())
            continue;
        if (inner->kind != expression_kind::call || !is_member_access(inner->function->name) ||
            !inner->arguments[1].is_literal_text())
            return;
        path.emplace(path.begin(), inner->arguments[1].constant.text());
    }
    if (inner->type != type{type_id::jsonb} && !inner->type.is_dynamic()) return;
    if (inner->kind == expression_kind::column)
        return expect_member({inner->index, std::move(path), name.at});
    if (!inner->derived || inner->derived->name.empty() || !inner->members.empty()) return;
    if (std::exchange(inner->derived->samples_left, sampled_rows) == 0)
        sampled_.push_back(inner->derived);
    inner->derived->members.add(std::move(path), name.at);
}

void record_row::expect_member(member_read read) {
    if (read.column >= columns_.size()) return foreign_reads_.push_back(std::move(read));
    auto& of = columns_[read.column];
    if (of.from != origin::headers) of.members.add(std::move(read.path), read.at);
}

bool record_row::is_bit_string(const expression& of) const {
    return of.type.caveat_column != 0 &&
           shape_.schema->columns[of.type.caveat_column - 1U].type.differs ==
               connect::data::caveat::bit_string;
}

void record_row::complete_constant(expression& of) {
    if (of.type != type{type_id::label} || of.type.caveat_column == 0 || of.constant.is_null)
        return;
    const auto& [name, enumeration] = shape_.schema->columns[of.type.caveat_column - 1U];
    of.constant.labels = &enumeration.labels;
    const auto label = of.constant.text();
    if (!fmt::format(",{},", enumeration.labels).contains(fmt::format(",{},", label)))
        warn(of.at, fmt::format("the enum of column \"{}\" has no label \"{}\"", name, label));
}

// A query expands * by the newest record.
void record_row::warn_of_hidden_columns(const row_schema& other) {
    const auto is_read = [&](const auto& each) { return uses(each.name); };
    if (!std::ranges::all_of(shape_.schema->columns, is_read)) return;
    for (const auto& each : other.columns) {
        if (!is_read(each))
            warn(-1,
                 fmt::format("only older records have a column \"{}\", so * omits it", each.name));
    }
}

bool record_row::uses(std::string_view name) const {
    return std::ranges::count(columns_, name, &column::name) > 0;
}

bool record_row::reads_old_row() const {
    return std::ranges::any_of(columns_, [](const column& each) {
        return each.from == origin::before || each.from == origin::before_member;
    });
}

std::string_view record_row::member_name(std::uint32_t index) const {
    return columns_[index].from == origin::member ? columns_[index].name : std::string_view();
}

void record_row::warn(int at, std::string text) {
    if (!text.empty() && std::ranges::count(warnings_, text, &problem::text) == 0)
        warnings_.push_back({at, std::move(text)});
}

std::vector<problem> record_row::missing() const {
    std::vector<problem> out;
    for (const auto& each : columns_) {
        const bool is_read = each.from == origin::member || each.from >= origin::before;
        if (!is_read || each.was_there || rows_seen_ == 0) continue;
        if (column_in(shape_.schema, each.name) != nullptr) continue;
        out.push_back({each.at, fmt::format("no record has a column \"{}\"; {}", each.name,
                                            seen_.suggestion_for(each.name, "columns"))});
    }
    return out;
}

std::vector<problem> record_row::missing_members() const {
    std::vector<problem> out;
    for (const auto& each : columns_)
        each.members.report(each.from == origin::whole ? alias_ : each.name, out);
    for (const auto& each : sampled_)
        each->members.report(each->name, out);
    return out;
}

}  // namespace weir::transforms::sql
