#include "transforms/streams/event_format.hpp"

#include <algorithm>

#include "transforms/streams/output_headers.hpp"

namespace weir::transforms::streams {
namespace {

using data::encoding;

// The types that JSON and Connect's schemas have in common. Other computed columns are strings in
// a schema.
struct plain_type {
    sql::type_id id;
    encoding is;
    std::string_view name;
};
constexpr plain_type plain_types[] = {
    {sql::type_id::boolean, encoding::boolean, "boolean"},
    {sql::type_id::int2, encoding::int16, "int16"},
    {sql::type_id::int4, encoding::int32, "int32"},
    {sql::type_id::int8, encoding::int64, "int64"},
    {sql::type_id::float4, encoding::float32, "float"},
    {sql::type_id::float8, encoding::float64, "double"},
    {sql::type_id::text, encoding::text, "string"},
};

plain_type plain_type_of(sql::type of) {
    const auto* found = std::ranges::find(plain_types, of.id, &plain_type::id);
    if (found != std::end(plain_types) && !of.is_array) return *found;
    return {of.id, encoding::untyped, "string"};
}

// A copy of the object with these members replaced or added.
json with_members(const json& object,
                  std::initializer_list<std::pair<std::string_view, json>> members,
                  data::arena& memory) {
    auto size = data::items(object).size();
    const auto pairs = memory.take_array<json>(size + members.size() * 2);
    std::ranges::copy(data::items(object), pairs.begin());
    for (const auto& [name, value] : members) {
        if (const auto* there = sql::json_member(object, name)) {
            pairs[there - object.of.items] = value;
            continue;
        }
        pairs[size++] = data::make_string(name);
        pairs[size++] = value;
    }
    return data::make_map(pairs.first(size));
}

std::span<const json> fields_of(const json& schema) {
    const auto* fields = sql::json_member(schema, "fields");
    return fields != nullptr && fields->kind == WEIR_ARRAY ? data::items(*fields)
                                                           : std::span<const json>();
}

std::string_view field_name(const json& field) {
    const auto* name = sql::json_member(field, "field");
    return name != nullptr && name->kind == WEIR_STRING ? data::text(*name) : "";
}

// The schema of `before` or `after`. An old row may lack any column.
json projected_schema(const json& input, std::span<const output_column> columns,
                      const sql::record_row& row, data::arena& memory) {
    const auto known = fields_of(input);
    const auto fields = memory.take_array<json>(columns.size());
    for (std::size_t index = 0; index < columns.size(); ++index) {
        const auto& column = columns[index];
        const auto found =
            column.is_copied ? std::ranges::find(
                                   known, row.member_name(column.value.columns.front()), field_name)
                             : known.end();
        const auto type = data::make_string(plain_type_of(column.value.is).name);
        auto field = found != known.end()
                         ? *found
                         : with_members(data::make_map({}), {{"type", type}}, memory);
        if (found == known.end() || field_name(input) == "before")
            field =
                with_members(field, {{"optional", data::make_integer(WEIR_BOOLEAN, 1)}}, memory);
        fields[index] = with_members(field, {{"field", data::make_string(column.name)}}, memory);
    }
    return with_members(input, {{"fields", data::make_array(fields)}}, memory);
}

std::string event_schema(std::span<const output_column> columns, const sql::record_row& row) {
    data::arena memory;
    const auto input = connect::converters::json_reader().read(
        row.schema()->text, memory, connect::converters::json_numbers::raw);
    if (!input) return {};
    std::vector<json> fields;
    for (const auto& each : fields_of(*input)) {
        const bool is_row = field_name(each) == "before" || field_name(each) == "after";
        fields.push_back(is_row ? projected_schema(each, columns, row, memory) : each);
    }
    std::string out;
    sql::append_json(with_members(*input, {{"fields", data::make_array(fields)}}, memory), out,
                     sql::json_blanks::none);
    return out;
}

}  // namespace

result<event_format> event_format::bind(std::vector<output_column>& columns,
                                        const sql::record_row& row,
                                        const data::typed_columns& avro_types) {
    event_format out;
    if (!avro_types.empty()) out.types_ = data::write_types_headers(output_types(avro_types, row));
    if (!row.schema() || !avro_types.empty()) return out;
    const auto& known = row.schema()->columns;
    const auto& schema = row.schema()->text;
    data::typed_columns types;
    for (auto& each : columns) {
        if (each.is_all)
            return refuse(
                each.value.at,
                "format = \"debezium\" needs fixed columns: list the members instead of .*");
        const auto name = each.value.is_column ? row.member_name(each.value.columns.front()) : "";
        const auto found = std::ranges::find(known, name, &data::typed_column::name);
        each.is_copied = !name.empty() && found != known.end();
        const bool is_plain = plain_type_of(each.value.is).is != encoding::untyped;
        each.is_string = !each.is_copied && !schema.empty() && !is_plain;
        const auto computed = declared_type(each.is_string ? sql::text_type : each.value.is, row);
        types.push_back({each.name, each.is_copied ? found->type : computed});
    }
    auto declared = output_types(std::move(types), row);
    declared.is_exact = row.schema()->is_exact;
    out.types_ = data::write_types_headers(declared);
    if (schema.empty()) return out;
    out.schema_ = event_schema(columns, row);
    // Version 1 says nothing that the schema does not.
    out.types_.erase(out.types_.begin());
    return out;
}

void event_format::write(const json& input, const row_change& change, data::arena& memory,
                         topic_record& into) {
    text_.clear();
    if (!schema_.empty()) text_.append(R"({"schema":)").append(schema_).append(R"(,"payload":)");
    const auto event = with_members(
        input,
        {{"before", change.before}, {"after", change.after}, {"op", data::make_string(change.op)}},
        memory);
    sql::append_json(event, text_, sql::json_blanks::none);
    if (!schema_.empty()) text_ += '}';
    into.value = memory.copy(text_);
    for (const auto& each : types_)
        into.headers = with_types(into.headers, each, memory);
}

}  // namespace weir::transforms::streams
