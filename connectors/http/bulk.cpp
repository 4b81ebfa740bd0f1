#include "connectors/http/bulk.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/time/time_text.hpp"
#include "connectors/http/json_text.hpp"

namespace weir::connectors::http {

namespace {

constexpr std::string_view time_member = "@timestamp";

std::string_view action_name(const weir_record& of, bulk_operation operation) {
    if (of.value.kind == WEIR_NULL) return "delete";
    if (operation == bulk_operation::create) return "create";
    return operation == bulk_operation::update ? "update" : "index";
}

void append_time_member(const weir_record& of, std::string& into) {
    into += '"';
    into += time_member;
    into += "\":\"";
    base::append_iso_timestamp(into, std::min(time_of(of), timestamp_ms_max));
    into += '"';
}

// `json` is one valid document.
void append_document(const weir_record& of, std::string_view json, bool needs_time,
                     std::string& into) {
    const auto begin = std::min(json.find_first_not_of(base::whitespace), json.size());
    json.remove_prefix(begin);
    if (json.starts_with('{')) {
        if (!needs_time || has_member(json, time_member)) {
            into += json;
            return;
        }
        const auto rest =
            json.substr(std::min(json.find_first_not_of(base::whitespace, 1), json.size()));
        into += '{';
        append_time_member(of, into);
        if (!rest.starts_with('}')) into += ',';
        into += rest;
        return;
    }
    into += R"({"message":)";
    if (json.starts_with('"')) {
        into += json;
    } else {
        into += '"';
        append_json_text(json, into);
        into += '"';
    }
    into += ',';
    append_time_member(of, into);
    into += '}';
}

}  // namespace

std::expected<void, std::string> append_action(const weir_record& of, const bulk_shape& shape,
                                               std::string& into) {
    const auto begin = into.size();
    const bool is_delete = of.value.kind == WEIR_NULL;
    const bool is_update = shape.operation == bulk_operation::update && !is_delete;
    std::string index;
    if (auto expanded = shape.index.expand(of, escape::index, index); !expanded) return expanded;
    if (shape.has_id && shape.id_is_key && of.key.kind == WEIR_NULL)
        return std::unexpected("id = \"key\": the record has no key");
    into += "{\"";
    into += action_name(of, shape.operation);
    into += "\":{\"_index\":\"";
    append_json_text(index, into);
    if (shape.has_id) {
        into += "\",\"_id\":\"";
        const auto id_begin = into.size();
        std::string place;
        if (!shape.id_is_key) append_place(of, place);
        append_json_text(shape.id_is_key ? bytes_of(of.key) : std::string_view(place), into);
        if (into.size() - id_begin > 512) {
            into.resize(begin);
            return std::unexpected("id = \"key\": the key is longer than 512 bytes");
        }
    }
    // Others may change the same document meanwhile: the server reads it again then.
    into += is_update ? "\",\"retry_on_conflict\":3}}\n" : "\"}}\n";
    if (is_delete) return {};
    if (is_update) into += "{\"doc\":";
    append_document(of, bytes_of(of.value), shape.operation == bulk_operation::create, into);
    into += is_update ? ",\"doc_as_upsert\":true}\n" : "\n";
    return {};
}

std::size_t action_bytes(const weir_record& of, const bulk_shape& shape) {
    constexpr std::size_t of_action = 36;  // {"index":{"_index":"","_id":""}} and line breaks
    constexpr std::size_t of_update = 58;  // {"doc":,"doc_as_upsert":true}, ,"retry_on_conflict":3
    constexpr std::size_t of_document = 52;  // {"message":,"@timestamp":"..."}
    constexpr std::size_t of_place = 10;
    const auto value = bytes_of(of.value);
    const auto id =
        shape.id_is_key ? bytes_of(of.key).size() : sdk::view(of.topic).size() + of_place;
    auto out = of_action + shape.index.bytes_about(of) + id + value.size();
    if (shape.operation == bulk_operation::update) out += of_update;
    if (!value.starts_with('{') || shape.operation == bulk_operation::create) out += of_document;
    return out;
}

}  // namespace weir::connectors::http
