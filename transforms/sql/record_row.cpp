#include "transforms/sql/record_row.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/nearest_name.hpp"
#include "base/text/utf8.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

constexpr int sampled_rows = 1000;
constexpr std::size_t sampled_names_max = 1000;

std::string suggestion(std::string_view name, std::vector<std::string_view> names) {
    constexpr std::size_t listed_max = 20;
    for (const auto each : names) {
        if (base::lower(each) == name)
            return fmt::format("did you mean \"{}\"? Capital letters need double quotes", each);
    }
    const auto nearest = base::nearest_of(names, name);
    if (!nearest.empty()) return fmt::format("did you mean \"{}\"?", nearest);
    if (names.size() > listed_max) {
        names.resize(listed_max);
        names.emplace_back("...");
    }
    return "the columns are: " + base::join(names, ", ");
}

const data::typed_column* column_in(const schema_pointer& schema, const std::string& name) {
    if (!schema) return nullptr;
    const auto found = std::ranges::find(schema->columns, name, &data::typed_column::name);
    return found == schema->columns.end() ? nullptr : &*found;
}

datum valid_text(const std::optional<std::string_view>& from, data::arena& memory) {
    if (!from) return null_datum();
    const bool is_text = connect::converters::is_utf8(*from);
    return text_datum(is_text ? *from : memory.copy(base::to_valid_utf8(*from)));
}

// Of several headers with one name the last counts.
datum headers_object(std::span<const data::record_header> headers, data::arena& memory) {
    const auto pairs = memory.take_array<json>(headers.size() * 2);
    std::size_t size = 0;
    for (const auto& [key, value] : headers) {
        if (key == data::types_header) continue;
        pairs[size++] = data::make_string(valid_text(key, memory).text());
        pairs[size++] =
            value ? data::make_string(valid_text(value, memory).text()) : data::make_null();
    }
    return stored_json(json_object(pairs.first(size), memory), memory);
}

}  // namespace

result<record_row::column> record_row::describe(const std::string& name, int at) const {
    struct system_column {
        std::string_view name;
        origin from;
        type_id id;
    };
    static constexpr system_column known[] = {
        {all_columns, origin::whole, type_id::dynamic},
        {"_key", origin::key, type_id::text},
        {"_value", origin::value, type_id::text},
        {"_topic", origin::topic, type_id::text},
        {"_partition", origin::partition, type_id::int4},
        {"_offset", origin::offset, type_id::int8},
        {"_timestamp", origin::timestamp, type_id::timestamptz},
        {"_headers", origin::headers, type_id::jsonb},
        {"_op", origin::change, type_id::text}};
    if (name == "*") return refuse(at, "* is allowed only as an item of the select list");
    const auto* system = std::ranges::find(known, name, &system_column::name);
    if (system != std::end(known)) return column{name, system->from, {system->id}, at};
    if (const auto* typed = column_in(shape_.schema, name))
        return column{name, origin::member, column_decoder(typed->type).result(), at};
    if (!shape_.schema || shape_.missing_is_null) return column{.name = name, .at = at};
    std::vector<std::string_view> names;
    names.reserve(shape_.schema->columns.size());
    for (const auto& each : shape_.schema->columns)
        names.push_back(each.name);
    return refuse(at,
                  fmt::format("column \"{}\" does not exist; {}", name, suggestion(name, names)));
}

result<found_column> record_row::find(std::span<const std::string> names, int at) {
    for (std::uint32_t index = 0; index < columns_.size(); ++index) {
        for (const auto& each : columns_[index].spellings) {
            if (each.size() <= names.size() && std::ranges::equal(each, names.first(each.size())))
                return found_column{index, columns_[index].is, each.size()};
        }
    }
    const std::size_t first = names.size() > 1 && names[0] == alias_ ? 1 : 0;
    const auto found = std::ranges::find(columns_, names[first], &column::name);
    const auto index = static_cast<std::uint32_t>(found - columns_.begin());
    if (found == columns_.end()) {
        auto added = describe(names[first], at);
        if (!added) return std::unexpected(added.error());
        columns_.push_back(std::move(*added));
        cells_.emplace_back();
    }
    return found_column{index, columns_[index].is, first + 1};
}

std::uint32_t record_row::add_computed(std::vector<std::vector<std::string>> spellings, type is) {
    columns_.push_back({.from = origin::computed, .is = is, .spellings = std::move(spellings)});
    cells_.emplace_back();
    return static_cast<std::uint32_t>(columns_.size() - 1);
}

bool record_row::uses(std::string_view name) const {
    return std::ranges::count(columns_, name, &column::name) > 0;
}

std::string_view record_row::member_name(std::uint32_t index) const {
    return columns_[index].from == origin::member ? columns_[index].name : std::string_view();
}

// Most records of a topic have their members in the same order.
const json* record_row::find_member(column& wanted, const json& object) {
    const auto members = data::items(object);
    if (wanted.position < members.size() && data::text(members[wanted.position]) == wanted.name)
        return &members[wanted.position + 1];
    const auto* found = json_member(object, wanted.name);
    if (found != nullptr) wanted.position = static_cast<std::uint32_t>(found - members.data() - 1);
    return found;
}

datum record_row::system_value(origin of, const decoded_record& from, data::arena& memory) {
    const auto& record = *from.record;
    switch (of) {
        case origin::key:
            return valid_text(record.key, memory);
        case origin::value:
            return valid_text(record.value, memory);
        case origin::topic:
            return text_datum(record.topic);
        case origin::partition:
            return integer_datum(record.partition);
        case origin::offset:
            return integer_datum(record.offset);
        case origin::timestamp:
            if (record.timestamp_ms < 0 || record.timestamp_ms >= INT64_MAX / 1000) break;
            return integer_datum(record.timestamp_ms * 1000);
        case origin::change:
            if (from.change.empty()) break;
            return text_datum(from.change);
        case origin::headers:
            return headers_object(record.headers, memory);
        default:
            break;
    }
    return null_datum();
}

// Records that were written without types are read like those the statement was bound to.
void record_row::choose_decoders(const schema_pointer& schema) {
    decoders_of_ = schema;
    for (auto& each : columns_) {
        const auto* typed = column_in(schema, each.name);
        each.decoder = column_decoder(typed == nullptr ? data::column_type() : typed->type);
    }
}

void record_row::note_names(const json& object) {
    ++rows_seen_;
    const auto members = data::items(object);
    for (std::size_t index = 0; index < members.size(); index += 2) {
        const auto name = data::text(members[index]);
        if (seen_.size() < sampled_names_max && !seen_.contains(name)) seen_.emplace(name);
    }
}

result<void> record_row::load(const decoded_record& from, const json* object, data::arena& memory) {
    const auto& schema = from.schema ? from.schema : shape_.schema;
    if (schema != decoders_of_) choose_decoders(schema);
    if (rows_seen_ < sampled_rows && from.row != nullptr) note_names(*from.row);
    for (std::size_t index = 0; index < columns_.size(); ++index) {
        auto& each = columns_[index];
        auto& cell = cells_[index];
        if (each.from != origin::member) {
            const bool is_whole = each.from == origin::whole && object != nullptr;
            cell = is_whole ? json_datum(*object) : system_value(each.from, from, memory);
            continue;
        }
        each.found = object == nullptr ? nullptr : find_member(each, *object);
        each.was_there = each.was_there || each.found != nullptr;
        cell = each.found == nullptr || each.found->kind == WEIR_NULL ? null_datum()
                                                                      : json_datum(*each.found);
        if (cell.is_null || !schema) continue;
        call_context in{.memory = memory};
        const bool decoded = each.decoder.result() == each.is
                                 ? each.decoder.decode(in, *each.found, cell)
                                 : each.decoder.decode_as(in, *each.found, each.is, cell);
        if (!decoded) return refuse(each.at, fmt::format("column \"{}\": {}", each.name, in.error));
    }
    // A statement that reads members, but not the text, cannot mean such a record.
    if (from.not_json.empty() || uses("message") || uses("_value")) return {};
    if (std::ranges::count(columns_, origin::member, &column::from) == 0) return {};
    return refuse(-1, std::string(from.not_json));
}

std::vector<problem> record_row::missing() const {
    std::vector<problem> out;
    for (const auto& each : columns_) {
        if (each.from != origin::member || each.was_there || rows_seen_ == 0) continue;
        out.push_back({each.at, fmt::format("no record has a column \"{}\"; {}", each.name,
                                            suggestion(each.name, {seen_.begin(), seen_.end()}))});
    }
    return out;
}

}  // namespace weir::transforms::sql
