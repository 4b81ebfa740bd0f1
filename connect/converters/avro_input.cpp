#include "connect/converters/avro_input.hpp"

#include "connect/converters/json_tree.hpp"
#include "connect/data/column_types.hpp"

namespace weir::connect::converters {
namespace {

[[gnu::cold]] void remove_header(std::string_view name, data::topic_record& from,
                                 data::arena& memory) {
    const auto kept = memory.take_array<data::record_header>(from.headers.size());
    std::size_t count = 0;
    for (const auto& each : from.headers) {
        if (each.key != name) kept[count++] = each;
    }
    from.headers = kept.first(count);
}

[[gnu::cold]] void set_error(const registry_value& read, bool is_key, avro_record& into,
                             data::arena& memory) {
    into.is_of_registry = read.status == read_status::registry_trouble;
    std::string text = is_key && !into.is_of_registry ? "key: " : "";
    into.error = memory.copy(text.append(read.error));
}

}  // namespace

[[gnu::cold]] avro_input::avro_input(const data::record_registries& registries, bool requires_avro)
    : requires_avro_(requires_avro) {
    const auto match = registries.accepts_any_id || requires_avro ? registry_match::known_id
                                                                  : registry_match::topic;
    if (registries.key) keys_.emplace(registries.key, true, match);
    if (registries.value)
        values_.emplace(registries.value, false, requires_avro ? registry_match::all : match);
}

void avro_input::start_batch() {
    if (keys_) keys_->start_batch();
    if (values_) values_->start_batch();
}

const avro_record* avro_input::read(const data::topic_record& record, data::arena& memory) {
    std::string_view key_header;
    std::string_view value_header;
    for (const auto& [name, content] : record.headers) {
        if (name == schema_header_name(true)) key_header = content.value_or("");
        if (name == schema_header_name(false)) value_header = content.value_or("");
    }
    const auto key = record.key.value_or("");
    // A table's definition is JSON in every topic.
    const bool is_required = requires_avro_ && !key.starts_with(data::definition_key_prefix);
    const bool reads_key = keys_ && record.key && (has_schema_id(key) || !key_header.empty());
    const bool reads_value = values_ && record.value &&
                             (has_schema_id(*record.value) || !value_header.empty() || is_required);
    if (!reads_key && !reads_value) return nullptr;
    auto& out = memory.take_array<avro_record>(1).front() = {.plain = record};
    if (reads_key) read_part(true, key_header, out, memory);
    if (reads_value && !out.is_of_registry) read_part(false, value_header, out, memory);
    return &out;
}

void avro_input::read_part(bool is_key, std::string_view header, avro_record& into,
                           data::arena& memory) {
    auto& bytes = is_key ? into.plain.key : into.plain.value;
    auto& reader = is_key ? *keys_ : *values_;
    const auto read = reader.read(*bytes, {into.plain.topic, header}, memory, schemas_);
    if (read.status == read_status::other_format) return;
    if (read.status != read_status::avro && read.status != read_status::json)
        return set_error(read, is_key, into, memory);
    if (!header.empty()) remove_header(schema_header_name(is_key), into.plain, memory);
    if (read.status == read_status::avro) (is_key ? into.key : into.value) = read.value;
    if (data::is_null(read.value)) {
        bytes.reset();
    } else if (is_key || read.value.kind != WEIR_STRUCT) {
        bytes = plain_text_of(read.value, writer_, memory);
    }
}

std::string_view plain_text_of(const data::value& typed, json_writer& writer, data::arena& memory) {
    if (typed.kind == WEIR_STRING || typed.kind == WEIR_BYTES) return data::text(typed);
    writer.clear();
    if (!writer.write(typed.schema, typed)) [[unlikely]] {
        // A decimal may have too many digits for a number. Writing a tree cannot fail.
        writer.clear();
        (void)writer.write(nullptr, json_tree_of(typed, memory));
    }
    return memory.copy(writer.view());
}

bool looks_like_avro(std::string_view bytes) {
    return has_schema_id(bytes) && bytes[1] == 0 && (bytes[2] | bytes[3] | bytes[4]) != 0;
}

}  // namespace weir::connect::converters
