#include "transforms/sql/decoded_record.hpp"

#include "base/text/utf8.hpp"
#include "connect/converters/json_values.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;
using connect::converters::json_numbers;

constexpr std::size_t schemas_max = 1024;

const json* member_of_kind(const json& object, std::string_view name, weir_kind kind) {
    const auto* found = json_member(object, name);
    return found != nullptr && found->kind == kind ? found : nullptr;
}

bool has_envelope(const json& value) {
    if (value.kind != WEIR_MAP || value.count != 2 || json_member(value, "payload") == nullptr)
        return false;
    const auto* schema = json_member(value, "schema");
    return schema != nullptr && (schema->kind == WEIR_MAP || schema->kind == WEIR_NULL);
}

bool has_columns(const json& row, const data::typed_columns& columns) {
    if (row.count != columns.size()) return false;
    for (std::size_t index = 0; index < columns.size(); ++index) {
        if (data::text(row.of.items[index * 2]) != columns[index].name) return false;
    }
    return true;
}

}  // namespace

// What is not a JSON object comes back as a string.
json value_decoder::parse(std::string_view text, std::string_view& schema, data::arena& memory) {
    if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
    const auto begin = text.starts_with('{') ? 0 : text.find_first_not_of(" \t\r\n");
    if (begin == text.npos || text[begin] != '{') return data::make_string(text);
    // A schema is most of its record: it is skipped, not parsed.
    if (text.starts_with(R"({"schema":{)")) {
        if (const auto envelope = reader_.read_envelope(text, memory)) {
            schema = envelope->schema;
            return envelope->payload;
        }
    }
    const auto value = reader_.read(text, memory, json_numbers::raw);
    if (!value) {
        out_.not_json = memory.copy(value.error());
        return data::make_string(text);
    }
    if (!has_envelope(*value)) return *value;
    if (const auto envelope = reader_.read_envelope(text, memory)) schema = envelope->schema;
    return *json_member(*value, "payload");
}

const decoded_record& value_decoder::decode(const topic_record& record, data::arena& memory) {
    out_ = {.record = &record};
    if (!record.value) return out_;
    std::string_view schema;
    auto value = parse(*record.value, schema, memory);
    if (value.kind == WEIR_NULL) return out_;
    if (value.kind != WEIR_MAP) {
        if (out_.not_json.empty())
            out_.not_json =
                "the value is not a JSON object; a line of text is the column \"message\"";
        if (value.kind == WEIR_STRING && !connect::converters::is_utf8(data::text(value)))
            value = data::make_string(memory.copy(base::to_valid_utf8(data::text(value))));
        const auto member = memory.take_array<json>(2);
        member[0] = data::make_string("message");
        member[1] = value;
        out_.row = kept_json(data::make_map(member), memory);
        return out_;
    }
    out_.row = kept_json(value, memory);
    find_change();
    out_.schema = schema.empty() ? schema_of_header() : schema_of_text(schema, memory);
    return out_;
}

void value_decoder::find_change() {
    const auto& value = *out_.row;
    const auto* op = member_of_kind(value, "op", WEIR_STRING);
    const bool is_event =
        op != nullptr && json_member(value, "source") != nullptr &&
        (json_member(value, "after") != nullptr || json_member(value, "before") != nullptr);
    if (is_event) {
        const auto* after = member_of_kind(value, "after", WEIR_MAP);
        const auto* before = member_of_kind(value, "before", WEIR_MAP);
        if (after == nullptr && before == nullptr && op->count != 1) return;
        out_.event = &value;
        out_.change = data::text(*op);
        out_.before = before;
        out_.row = after != nullptr ? after : before;
    } else if (const auto* flat = member_of_kind(value, "__op", WEIR_STRING)) {
        out_.change = data::text(*flat);
        if (out_.change == "d") out_.before = &value;
    }
}

schema_pointer value_decoder::remember(std::string_view text, schema_pointer schema) {
    if (schemas_.size() >= schemas_max) schemas_.clear();
    return schemas_[std::string(text)] = std::move(schema);
}

schema_pointer value_decoder::schema_of_text(std::string_view text, data::arena& memory) {
    if (const auto known = schemas_.find(text); known != schemas_.end()) return known->second;
    const auto tree = reader_.read(text, memory, json_numbers::raw);
    if (!tree) return remember(text, nullptr);
    data::schema_store store;
    const auto* schema =
        connect::converters::schema_of_json(*tree, memory, store, false).value_or(nullptr);
    if (schema == nullptr || schema->type != WEIR_STRUCT) return remember(text, nullptr);
    return remember(text,
                    std::make_shared<row_schema>(data::columns_of(*schema), std::string(text)));
}

schema_pointer value_decoder::schema_of_header() {
    for (const auto& [name, header] : out_.record->headers) {
        if (name != data::types_header || !header || out_.row == nullptr) continue;
        const auto known = schemas_.find(*header);
        const bool is_known = known != schemas_.end() && known->second;
        if (is_known && has_columns(*out_.row, known->second->columns)) return known->second;
        if (auto columns = data::read_types_header(*header, *out_.row))
            return remember(*header, std::make_shared<row_schema>(std::move(*columns), ""));
    }
    return nullptr;
}

const json* value_decoder::key_columns(const topic_record& record, data::arena& memory) {
    if (!record.key || !record.key->starts_with('{')) return nullptr;
    const auto key = reader_.read(*record.key, memory, json_numbers::raw);
    if (!key) return nullptr;
    return has_envelope(*key) ? member_of_kind(*key, "payload", WEIR_MAP) : kept_json(*key, memory);
}

}  // namespace weir::transforms::sql
