#include "transforms/streams/projection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "base/text/numbers.hpp"
#include "connect/data/json_null.hpp"
#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/values/moment.hpp"
#include "transforms/streams/avro_columns.hpp"
#include "transforms/streams/output_headers.hpp"

namespace weir::transforms::streams {
namespace {

using sql::type_id;

constexpr std::string_view part_names[] = {"_key", "_topic", "_timestamp", "_headers", "_value"};

// A part of the record cannot be a placeholder, but a whole row may contain one.
result<sql::datum> known_value(sql::row_expression& of, row_cells row, const sql::evaluation& in) {
    auto value = of.run(row, in);
    if (value && value->is_unchanged() && !value->unchanged->is_row)
        return refuse(of.at, value->unchanged->error);
    return value;
}

result<json> json_of_value(const sql::datum& value, const sql::row_expression& of,
                           data::arena& memory) {
    sql::call_context context{.memory = memory};
    json out;
    if (!sql::to_json(context, of.is, value, out)) return refuse(of.at, context.error);
    return out;
}

bool survives_json(sql::type of) {
    constexpr type_id ids[] = {type_id::dynamic, type_id::jsonb,   type_id::text,
                               type_id::boolean, type_id::numeric, type_id::float8};
    return std::ranges::count(ids, of.id) > 0;
}

// Logs count from 1970 in seconds, milli-, micro- or nanoseconds; the size of the number decides.
std::optional<std::int64_t> epoch_us(std::string_view text) {
    const auto parsed = base::parse_number<double>(text);
    if (!parsed) return std::nullopt;
    const double number = *parsed;
    if (!(number >= 0 && number < 1e20)) return -1;
    const double unit_us = number < 1e11 ? 1e6 : number < 1e14 ? 1e3 : number < 1e17 ? 1 : 1e-3;
    return std::llround(number * unit_us);
}

// The columns of a whole row in the order of jsonb. Of those with one name the last counts.
std::vector<value_member> members_of_row(const sql::expression& of) {
    const auto pairs = sql::row_pairs(of);
    std::map<std::pair<std::size_t, std::string_view>, sql::type> sorted;
    for (std::size_t index = 0; index < pairs.size(); index += 2) {
        const auto name = pairs[index].constant.text();
        sorted[{name.size(), name}] = pairs[index + 1].type;
    }
    std::vector<value_member> out;
    out.reserve(sorted.size());
    for (const auto& [key, is] : sorted)
        out.push_back({std::string(key.second), is});
    return out;
}

}  // namespace

result<projection> projection::bind(const sql::select_statement& statement, sql::from_scope& names,
                                    bool is_tolerant) {
    projection out(names.state.row);
    out.is_tolerant_ = is_tolerant;
    out.default_topic_ = statement.into;
    sql::binder with(names, names.state.constants);
    for (const auto& each : statement.outputs) {
        auto bound = with.bind(each.value);
        if (!bound) return std::unexpected(bound.error());
        if (each.name == "_partition" || each.name == "_offset")
            return refuse(each.value.at,
                          each.name + " cannot be set; the key decides the partition");
        const auto which = static_cast<part>(std::ranges::find(part_names, each.name) - part_names);
        const auto added = which == part::count ? out.add_column(each, *bound)
                                                : out.add_part(which, std::move(*bound), with);
        if (!added) return std::unexpected(added.error());
    }
    if (out.has_raw_value() && !out.columns_.empty())
        return refuse(out.columns_.front().value.at,
                      "AS _value sets the whole value; remove the other columns");
    if (!out.has_raw_value() && out.columns_.empty())
        return refuse(statement.at, "the statement selects no value: add columns or *");
    out.marks_json_null_ = std::ranges::any_of(
        out.declared_columns(),
        [](const data::typed_column& each) { return each.type.is == data::encoding::json; });
    out.reads_headers_ = names.state.row.uses("_headers");
    return out;
}

result<void> projection::add_part(part which, sql::expression bound, sql::binder& with) {
    const auto name = part_names[which];
    if (parts_[which]) return refuse(bound.at, fmt::format("{} is specified more than once", name));
    const auto category = sql::category_of(bound.type);
    auto wanted = bound.type;
    if (which == part::value) row_members_ = members_of_row(bound);
    if (which == part::headers) wanted = {type_id::jsonb};
    if (which == part::timestamp) {
        const bool is_read = category == sql::type_category::number ||
                             category == sql::type_category::text || wanted.id == type_id::dynamic;
        wanted = {is_read ? type_id::text : type_id::timestamptz};
    }
    const auto fitting = with.coerce(std::move(bound), wanted, sql::cast_context::written);
    if (!fitting)
        return refuse(fitting.error().at, fmt::format("{}: {}", name, fitting.error().text));
    parts_[which].emplace(*fitting);
    return {};
}

// A column that is named replaces the one of that name that * stands for.
result<void> projection::add_column(const sql::select_output& written,
                                    const sql::expression& bound) {
    output_column made{.name = sql::output_name(written),
                       .value = sql::row_expression(bound),
                       .is_all = written.is_all,
                       .is_from_star = written.is_from_star,
                       .scale = cast_scale(bound)};
    if (auto fits = sql::check_star(written, made.value.is); !fits) return fits;
    if (made.name == "?column?")
        return refuse(written.value.at, "this column needs a name: add AS name");
    const auto same = std::ranges::find(columns_, made.name, &output_column::name);
    if (made.is_all || same == columns_.end()) {
        columns_.push_back(std::move(made));
    } else if (same->is_from_star) {
        *same = std::move(made);
    } else if (!made.is_from_star) {
        return refuse(written.value.at,
                      fmt::format("two columns are named \"{}\"; rename one with AS", made.name));
    }
    return {};
}

bool projection::copies_value() const {
    const auto& part = parts_[part::value];
    if (!part || !part->is_column) return false;
    const auto name = row_->column_name(part->columns.front());
    return name == "_value" || name == "_value_bytes";
}

bool projection::copies_bytes(bool of_key) const {
    const auto& part = parts_[of_key ? part::key : part::value];
    return part && part->is_column &&
           row_->column_name(part->columns.front()) == (of_key ? "_key_bytes" : "_value_bytes");
}

data::typed_columns projection::declared_columns() const {
    auto members = row_members_;
    for (const auto& each : columns_) {
        if (each.is_all) return {};
        members.push_back({each.name, each.value.is});
    }
    data::typed_columns out;
    bool is_needed = row_->schema() != nullptr;
    for (const auto& [name, is] : members) {
        // A typed * would read the system column instead of a member with its name.
        if (sql::record_row::hides_member(name)) return {};
        is_needed = is_needed || !survives_json(is);
        out.push_back({name, declared_type(is, *row_)});
    }
    return is_needed ? out : data::typed_columns();
}

bool projection::target_reads_null(row_cells row) const {
    return (parts_[part::key] && parts_[part::key]->reads_null(row)) ||
           (parts_[part::topic] && parts_[part::topic]->reads_null(row));
}

// A string is its text, anything else is JSON.
projection::optional_text projection::text_of(const json& of, data::arena& memory) {
    if (of.kind == WEIR_NULL) return std::nullopt;
    if (of.kind == WEIR_STRING) return memory.copy(data::text(of));
    text_.clear();
    sql::append_json(of, text_, sql::json_blanks::none);
    return memory.copy(text_);
}

// The same, with the bytes of the input where they are not UTF-8.
result<projection::optional_text> projection::restored(const json& of, int at,
                                                       data::arena& memory) {
    if (of.kind == WEIR_NULL) return std::nullopt;
    const bool is_string = of.kind == WEIR_STRING;
    const auto bytes = row_->replaced().restore(is_string ? data::text(of) : *text_of(of, memory));
    if (!bytes)
        return refuse(at,
                      "the result is computed from bytes that are not UTF-8 and would damage them; "
                      "pass them on unchanged, or use _key_bytes or _value_bytes");
    return is_string ? memory.copy(*bytes) : *bytes;
}

// A column that is only passed on keeps the placeholder of an unchanged TOAST value.
result<json> projection::json_of(sql::row_expression& of, row_cells row,
                                 const sql::evaluation& in) {
    const auto value = of.run(row, in);
    if (!value) return std::unexpected(value.error());
    if (of.is == sql::type{type_id::jsonb} && !value->is_null && !value->is_unchanged() &&
        data::is_null(*value->json))
        return data::make_json_null();
    if (!value->is_unchanged()) return json_of_value(*value, of, in.memory);
    if (std::ranges::count(passed_on_, value->unchanged) == 0) {
        passed_on_.push_back(value->unchanged);
        row_->warn(of.at, "the output has a placeholder: " + value->unchanged->error);
    }
    return *value->unchanged->placeholder;
}

result<projection::optional_text> projection::bytes_of(part which, row_cells row,
                                                       const sql::evaluation& in) {
    auto& expression = *parts_[which];
    const auto value = known_value(expression, row, in);
    if (!value) return std::unexpected(value.error());
    if (expression.is == sql::type{type_id::bytea})
        return value->is_null ? optional_text() : in.memory.copy(value->text());
    const auto made = json_of_value(*value, expression, in.memory);
    if (!made) return std::unexpected(made.error());
    return restored(*made, expression.at, in.memory);
}

result<void> projection::set_target(row_cells row, const sql::evaluation& in, topic_record& into) {
    into.topic = {};
    if (parts_[part::topic]) {
        const auto name = bytes_of(part::topic, row, in);
        if (!name) return std::unexpected(name.error());
        if (*name != default_topic_) into.topic = name->value_or("");
        if (into.topic.empty() && default_topic_.empty())
            return refuse(parts_[part::topic]->at,
                          "_topic is null or empty; set `to` for such rows");
    }
    if (!parts_[part::key]) return {};
    const auto bytes = bytes_of(part::key, row, in);
    if (!bytes) return std::unexpected(bytes.error());
    into.key = *bytes;
    return {};
}

result<void> projection::set_details(row_cells row, const sql::evaluation& in, topic_record& into) {
    if (parts_[part::timestamp]) {
        if (auto set = set_timestamp(row, in, into); !set) return set;
    }
    return parts_[part::headers] ? set_headers(row, in, into) : result<void>();
}

// The part is a timestamptz or a text. Null keeps the time of the input.
result<void> projection::set_timestamp(row_cells row, const sql::evaluation& in,
                                       topic_record& into) {
    auto& of = *parts_[part::timestamp];
    static const sql::column_decoder by_text({.is = data::encoding::zoned_timestamp});
    auto time = known_value(of, row, in);
    if (!time) return std::unexpected(time.error());
    if (time->is_null) return {};
    if (of.is == sql::text_type) {
        sql::call_context context{.memory = in.memory, .now_us = in.now_us};
        if (const auto counted = epoch_us(time->text())) {
            time->integer = *counted;
        } else if (!by_text.decode(context, data::make_string(time->text()), *time)) {
            return refuse(of.at, context.error);
        }
    }
    if (time->integer >= 0 && !sql::is_endless(time->integer)) {
        into.timestamp_ms = time->integer / 1000;
        return {};
    }
    constexpr std::string_view rule = "_timestamp must be finite and not before 1970";
    if (is_tolerant_) return refuse(of.at, std::string(rule));
    if (!std::exchange(has_warned_of_time_, true))
        row_->warn(of.at, fmt::format("{}; the time of the input is kept instead", rule));
    return {};
}

result<void> projection::set_headers(row_cells row, const sql::evaluation& in, topic_record& into) {
    auto& expression = *parts_[part::headers];
    const auto object = known_value(expression, row, in);
    if (!object) return std::unexpected(object.error());
    const auto made = json_of_value(*object, expression, in.memory);
    if (!made) return std::unexpected(made.error());
    if (made->kind != WEIR_MAP && made->kind != WEIR_NULL)
        return refuse(expression.at, "_headers must be a JSON object");
    const auto list = in.memory.take_array<data::record_header>(made->count);
    for (std::size_t index = 0; index < list.size(); ++index) {
        const auto* pair = made->of.items + index * 2;
        const auto name = restored(pair[0], expression.at, in.memory);
        const auto value = name ? restored(pair[1], expression.at, in.memory) : name;
        if (!value) return std::unexpected(value.error());
        list[index] = {**name, *value};
    }
    into.headers = reads_headers_ ? with_repeated_headers(list, into.headers, in.memory) : list;
    return {};
}

result<void> projection::set_value(row_cells row, const sql::evaluation& in, topic_record& into) {
    if (has_raw_value()) {
        const auto bytes = bytes_of(part::value, row, in);
        if (!bytes) return std::unexpected(bytes.error());
        into.value = *bytes;
    } else {
        const auto made = object(row, in, false);
        if (!made) return std::unexpected(made.error());
        into.value = text_of(*made, in.memory);
    }
    const auto members = has_raw_value() ? std::string_view() : *into.value;
    if (has_warned_of_bytes_ || !row_->replaced().may_be_lost(members)) return {};
    has_warned_of_bytes_ = true;
    row_->warn(-1,
               "a key, value or header is not UTF-8, so as text it has U+FFFD in place of some "
               "bytes; _key_bytes and _value_bytes are exact");
    return {};
}

// Of members with one name, a named column wins, else the last; it takes the place of the first.
void projection::drop_repeated_members() {
    std::ranges::sort(members_, {}, [](const member& each) {
        return std::tuple(each.name.count, data::text(each.name), each.position);
    });
    std::size_t kept = 0;
    for (const auto& each : members_) {
        if (kept == 0 || data::text(members_[kept - 1].name) != data::text(each.name)) {
            members_[kept++] = each;
        } else if (auto& first = members_[kept - 1]; !first.is_named) {
            first.value = each.value;
            first.is_named = each.is_named;
        }
    }
    members_.resize(kept);
    std::ranges::sort(members_, {}, &member::position);
}

result<json> projection::object(row_cells row, const sql::evaluation& in, bool errors_are_null) {
    members_.clear();
    bool may_repeat = false;
    for (auto& each : columns_) {
        const auto* copied = each.is_copied ? row_->member(each.value.columns.front()) : nullptr;
        if (copied != nullptr && row[each.value.columns.front()].is_unchanged()) copied = nullptr;
        auto made = copied != nullptr ? *copied : json_of(each.value, row, in);
        if (made && each.is_all && made->kind != WEIR_MAP && made->kind != WEIR_NULL) {
            const auto known = known_value(each.value, row, in);
            made = refuse(each.value.at, known ? ".* needs a JSON object" : known.error().text);
        }
        if (!made && !errors_are_null) return made;
        auto cell = made.value_or(data::make_null());
        if (each.is_string && cell.kind != WEIR_NULL)
            cell = data::make_string(*text_of(cell, in.memory));
        if (!each.is_all) {
            if (marks_json_null_ && !each.is_string && data::is_json_null(cell))
                cell = data::make_text(WEIR_JSON, data::json_null_text);
            members_.push_back({data::make_string(each.name), cell, members_.size(), true});
            continue;
        }
        may_repeat = columns_.size() > 1;
        const auto pairs = data::items(cell);
        for (std::size_t index = 0; index < pairs.size(); index += 2)
            members_.push_back({pairs[index], pairs[index + 1], members_.size(), false});
    }
    if (may_repeat) drop_repeated_members();
    const auto pairs = in.memory.take_array<json>(members_.size() * 2);
    for (std::size_t index = 0; index < members_.size(); ++index) {
        pairs[index * 2] = members_[index].name;
        pairs[index * 2 + 1] = members_[index].value;
    }
    return data::make_map(pairs);
}

}  // namespace weir::transforms::streams
