#include "transforms/smt/change_event.hpp"

#include "transforms/smt/fields.hpp"

namespace weir::transforms::smt {

bool is_object(const data::value& value) {
    return value.kind == WEIR_MAP || is_struct(value);
}

std::string_view name_at(const data::value& object, std::size_t index) {
    if (object.kind == WEIR_STRUCT) return data::view(object.schema->fields[index].name);
    const auto& key = object.of.items[index * 2];
    return key.kind == WEIR_STRING ? data::text(key) : "";
}

data::value member_at(const data::value& object, std::size_t index) {
    if (object.kind == WEIR_MAP) return object.of.items[index * 2 + 1];
    auto out = object.of.items[index];
    if (out.kind != WEIR_STRUCT) out.schema = object.schema->fields[index].schema;
    return out;
}

std::optional<data::value> member_of(const data::value& object, std::string_view name) {
    if (object.kind == WEIR_MAP) {
        const auto* found = data::find_field(object, name);
        return found == nullptr ? std::nullopt : std::optional(*found);
    }
    if (object.schema == nullptr) return std::nullopt;
    const auto index = data::field_index(*object.schema, name);
    if (!index) return std::nullopt;
    if (is_struct(object)) return member_at(object, *index);
    return data::make_null(object.schema->fields[*index].schema);
}

data::value or_default(const data::value& value) {
    return value.schema == nullptr ? value : field_value(value, *value.schema, true);
}

data::value without_json_schema(const data::value& value) {
    if (value.kind != WEIR_MAP || value.count != 2) return value;
    const auto* schema = data::find_field(value, "schema");
    const auto* payload = data::find_field(value, "payload");
    return schema != nullptr && schema->kind == WEIR_MAP && payload != nullptr ? *payload : value;
}

std::optional<change_event> event_in(const data::value& value) {
    const auto envelope = without_json_schema(value);
    const auto op = member_of(envelope, "op");
    if (!op || op->kind != WEIR_STRING || op->count != 1) return std::nullopt;
    const auto before = member_of(envelope, "before");
    const auto after = member_of(envelope, "after");
    // Debezium tests only the name, so it never recognizes an event without a schema.
    if (envelope.schema == nullptr || !data::view(envelope.schema->name).ends_with(".Envelope")) {
        const auto source = member_of(envelope, "source");
        if (!source || !is_object(*source) || (!before && !after)) return std::nullopt;
    }
    const change_event out{envelope, before.value_or(data::make_null()),
                           after.value_or(data::make_null()), op->of.data[0]};
    for (const auto* row : {&out.before, &out.after}) {
        if (!data::is_null(*row) && !is_object(*row)) return std::nullopt;
    }
    return out;
}

[[gnu::cold]] void report_no_event(const data::record& record, step_warning& warning) {
    const auto value = without_json_schema(record.value);
    const bool is_heartbeat = value.count == 1 && member_of(value, "ts_ms");
    const bool is_message = member_of(value, "op") && member_of(value, "message");
    const bool is_transaction = member_of(value, "data_collections").has_value();
    if (data::is_null(value) || is_heartbeat || is_message || is_transaction) return;
    warning.report({"a record of ", data::view(record.topic),
                    " is not a change event and passes unchanged; check the converter, the "
                    "source's format and the order of the steps"});
}

void add_header(data::record& record, std::string_view name, const data::value& value,
                data::arena& memory) {
    const auto headers = memory.take_array<data::header>(record.header_count + 1);
    std::copy_n(record.headers, record.header_count++, headers.begin());
    headers.back() = {data::text_of(name), value};
    record.headers = headers.data();
}

const data::value* find_header(const data::record& record, std::string_view name) {
    for (auto index = record.header_count; index-- > 0;) {
        if (data::view(record.headers[index].key) == name) return &record.headers[index].value;
    }
    return nullptr;
}

void set_partition(data::record& record, std::int32_t partition) {
    if (record.offset < 0) record.partition = partition;
}

}  // namespace weir::transforms::smt
