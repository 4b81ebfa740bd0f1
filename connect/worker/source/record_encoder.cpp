#include "connect/worker/source/record_encoder.hpp"

#include <algorithm>

#include "base/time/clock.hpp"
#include "connect/data/column_types.hpp"
#include "connect/data/connect_text.hpp"
#include "connect/data/reload_headers.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/worker/source/cut_record.hpp"
#include "connect/worker/task/record_failure.hpp"

namespace weir::connect::worker {
namespace {

bool is_text(const weir_value& of) {
    return of.kind == WEIR_STRING || of.kind == WEIR_BYTES || of.kind == WEIR_JSON;
}

bool is_binary(const weir_value& of) {
    return (of.schema == nullptr ? of.kind : of.schema->type) == WEIR_BYTES;
}

base::bytes_view text_bytes(const weir_value& of) {
    return base::as_bytes(of.count == 0 ? std::string_view("") : data::text(of));
}

bool is_definition(const weir_value& key) {
    if (is_text(key)) return data::text(key).starts_with(data::definition_key_prefix);
    if (key.kind != WEIR_STRUCT || key.schema == nullptr) return false;
    return key.schema->field_count == 1 &&
           data::view(key.schema->fields[0].name) == "__weir.definition";
}

std::size_t size_of(const kafka::record& record) {
    return (record.key ? record.key->size() : 0) + (record.value ? record.value->size() : 0);
}

}  // namespace

record_encoder::bytes_result record_encoder::bytes_of(const weir_value& from,
                                                      converters::converter& with,
                                                      const pipeline::converter_config& config) {
    if (config.name == "auto" || (config.passes_bytes && is_binary(from))) {
        // What most records are; the converter would give the same.
        if (is_text(from)) return text_bytes(from);
        if (from.kind == WEIR_NULL) return std::nullopt;
    }
    return with.to_bytes(from, memory_);
}

record_encoder::bytes_result record_encoder::plain_bytes_of(const weir_value& from) {
    if (from.kind == WEIR_NULL) return std::nullopt;
    if (is_text(from)) return text_bytes(from);
    const auto json = converters::to_json(from, memory_);
    if (!json) return std::unexpected(json.error());
    if (json->kind == WEIR_NULL) return std::nullopt;
    return text_bytes(*json);
}

std::expected<std::span<const kafka::header>, std::string> record_encoder::headers_of(
    const weir_record& from) {
    if (from.header_count == 0) return std::span<const kafka::header>{};
    auto& into = headers_.emplace_back();
    for (std::uint32_t index = 0; index < from.header_count; ++index) {
        const auto& each = from.headers[index];
        auto bytes = plain_bytes_of(component_.has_connect_headers
                                        ? data::to_connect_text(each.value, memory_)
                                        : each.value);
        if (!bytes) return std::unexpected(bytes.error());
        into.push_back({.key = data::view(each.key), .value = *bytes});
    }
    return into;
}

std::span<const kafka::header> record_encoder::with_types(std::span<const kafka::header> headers,
                                                          const weir_value& value) {
    if (value.kind != WEIR_STRUCT || value.schema == nullptr || !writes_types_) return headers;
    const auto [known, is_first] = types_.try_emplace(value.schema);
    if (is_first && data::is_captured_table(*value.schema))
        known->second = data::write_types_headers(data::types_of(*value.schema));
    if (known->second.empty()) return headers;
    const auto out = memory_.take_array<kafka::header>(headers.size() + known->second.size());
    auto next = std::ranges::copy(headers, out.begin()).out;
    for (const auto& each : known->second)
        *next++ = {.key = data::types_header, .value = base::as_bytes(each)};
    return out;
}

std::span<const kafka::header> record_encoder::with_order(std::span<const kafka::header> headers) {
    core::order_buffer buffer;
    const auto order = memory_.copy(core::write_order(cuts_.next_order(), buffer));
    return with_header(headers, {.key = data::order_header, .value = base::as_bytes(order)});
}

std::span<const kafka::header> record_encoder::with_barrier(const kafka::record& record,
                                                            bool is_definition) {
    if (!cuts_.writes_cuts()) {
        const kafka::header mark = {.key = data::unordered_header,
                                    .value = base::as_bytes(record.topic)};
        return is_definition ? with_header(record.headers, mark) : record.headers;
    }
    const auto barrier =
        barriers_.take(record.topic, is_definition, [this] { return cuts_.next_order(); });
    if (!barrier) return record.headers;
    core::order_buffer buffer;
    const auto text =
        memory_.copy(core::barrier_mark + std::string(core::write_order(*barrier, buffer)));
    return with_header(record.headers, {.key = data::order_header, .value = base::as_bytes(text)});
}

std::span<const kafka::header> record_encoder::with_schema_ids(
    std::span<const kafka::header> headers) {
    for (const bool is_key : {true, false}) {
        const auto id = (is_key ? tools_.key : tools_.value)->schema_header();
        if (id.empty()) continue;
        headers = with_header(
            headers, {.key = converters::schema_header_name(is_key), .value = base::as_bytes(id)});
    }
    return headers;
}

std::span<const kafka::header> record_encoder::with_header(std::span<const kafka::header> headers,
                                                           const kafka::header& added) {
    const auto out = memory_.take_array<kafka::header>(headers.size() + 1);
    std::ranges::copy(headers, out.begin());
    out.back() = added;
    return out;
}

std::string_view record_encoder::routed_topic(weir_text topic) {
    weir_record sample = {};
    sample.topic = topic;
    sample.timestamp_ms = now_ms_;
    sample.value = data::make_text(WEIR_STRING, "");  // not a tombstone
    if (tools_.transform && !tools_.transform->route(sample, memory_).value_or(false)) return {};
    const auto name = data::view(sample.topic);
    const bool is_reserved = pipeline::is_reserved_topic(name) || name == tools_.registry_topic;
    return component_.is_from_rest && is_reserved ? "" : name;
}

void record_encoder::push(const kafka::record& what, const weir_schema* key_schema) {
    out_bytes_ += size_of(what);
    out_.push_back(what);
    key_schemas_.push_back(key_schema);
}

void record_encoder::drop_last() {
    out_bytes_ -= size_of(out_.back());
    out_.pop_back();
    key_schemas_.pop_back();
}

errors::origin record_encoder::origin_of(const weir_record& from) const {
    const auto own = data::view(from.topic);
    return {.topic = own.empty() ? std::string_view(component_.topic) : own,
            .partition = from.partition,
            .offset = -1,
            .connector = component_.name,
            .task = task_,
            .timestamp_ms = from.timestamp_ms};
}

[[gnu::cold]] record_encoder::encoded record_encoder::conversion_failure(
    errors::stage at, const std::string& reason) const {
    const bool is_key = at == errors::stage::key_converter;
    const auto& config = is_key ? component_.key_converter : component_.value_converter;
    auto failed = failed_at(at, config.name, reason);
    failed.error().is_of_registry = (is_key ? tools_.key : tools_.value)->failed_at_registry();
    return failed;
}

record_encoder::encoded record_encoder::make(const weir_record& from) {
    using errors::stage;
    const weir_record* record = &from;
    weir_record changed;
    if (tools_.transform) {
        changed = from;
        if (changed.topic.size == 0) changed.topic = data::text_of(component_.topic);
        // Transforms look into it.
        if (changed.value.kind == WEIR_JSON) {
            if (auto read = json_.read(data::text(changed.value), memory_)) changed.value = *read;
        }
        auto kept = is_definition(from.key) ? tools_.transform->route(changed, memory_)
                                            : tools_.transform->apply(changed, memory_);
        if (!kept) {
            return failed_at(stage::transformation, kept.error().transform, kept.error().reason);
        }
        if (!*kept) return std::nullopt;
        record = &changed;
    }
    const auto own = data::view(record->topic);
    kafka::record out{.topic = own.empty() ? std::string_view(component_.topic) : own};
    if (out.topic.empty()) {
        return failed_at(stage::kafka_produce, connector_type_,
                         "the record has no topic; set topic = \"...\" in the source");
    }
    const bool is_guarded = component_.is_from_rest || tools_.routes_by_content;
    if ((is_guarded && pipeline::is_reserved_topic(out.topic)) ||
        (tools_.routes_by_content && !pipeline::is_topic_name(out.topic))) [[unlikely]]
        return failed_at(stage::kafka_produce, connector_type_,
                         pipeline::check_output_topic(out.topic));
    if (is_guarded && out.topic == tools_.registry_topic) [[unlikely]]
        return failed_at(stage::kafka_produce, connector_type_,
                         "cannot write to " + tools_.registry_topic + ", the topic of [registry]");
    if (writes_avro_) {
        tools_.key->set_context({out.topic});
        tools_.value->set_context({out.topic});
    }
    auto key = bytes_of(record->key, *tools_.key, component_.key_converter);
    if (!key) return conversion_failure(stage::key_converter, key.error());
    auto value = bytes_of(record->value, *tools_.value, component_.value_converter);
    if (!value) return conversion_failure(stage::value_converter, value.error());
    const auto headers = headers_of(*record);
    if (!headers) return failed_at(stage::header_converter, "headers", headers.error());
    made_key_schema_ = record->key.schema;
    out.key = *key;
    out.value = *value;
    if (tools_.routes_by_content) {
        if (auto why = topics_.refusal_of_name(out); !why.empty())
            return failed_at(stage::kafka_produce, connector_type_, std::move(why));
    }
    out.headers = with_types(writes_avro_ ? with_schema_ids(*headers) : *headers, record->value);
    if (cuts_.is_open()) out.headers = with_barrier(out, is_definition(from.key));
    if (cuts_.is_open() && topics_.is_partitioned(out)) out.headers = with_order(out.headers);
    if (record->partition >= 0) out.partition = record->partition;
    if (record->timestamp_ms >= 0) out.timestamp_ms = record->timestamp_ms;
    return out;
}

// `size`: of the whole record, which is more than `bytes_max`.
record_encoder::encoded record_encoder::make_cut(const weir_record& from, std::size_t size,
                                                 std::size_t bytes_max) {
    cut_record cut(from, memory_);
    const auto whole = cut.size();
    cut.resize(0);
    auto made = make(cut.record());
    if (!made || !*made) return made;
    const auto bare = errors::size_of(**made);
    if (bare >= bytes_max || size <= bare) return made;
    // What a byte of the text becomes (an escape is longer) may differ from place to place; without
    // as many bytes as are too many it fits for certain.
    const auto share = static_cast<double>(bytes_max - bare) / static_cast<double>(size - bare);
    auto kept = static_cast<std::size_t>(static_cast<double>(whole) * share);
    for (;;) {
        cut.resize(kept);
        made = make(cut.record());
        if (!made || !*made) return made;
        size = errors::size_of(**made);
        if (size <= bytes_max || kept == 0) return made;
        kept -= std::min(kept, size - bytes_max);
    }
}

std::expected<void, errors::failure> record_encoder::encode(const weir_record& from) {
    using errors::stage;
    if (from.error.size > 0) {
        return failed_at(stage::task_poll, connector_type_, std::string(data::view(from.error)));
    }
    auto made = make(from);
    if (!made) return std::unexpected(std::move(made.error()));
    if (!*made) return {};
    const auto limits = topics_.limits_of(**made);
    const auto bytes_max = limits.bytes_max;
    const auto size = errors::size_of(**made);
    if (size > bytes_max) [[unlikely]] {
        const auto policy = too_large_policy(from.value);
        if (policy == WEIR_TOO_LARGE_SKIP) {
            ++left_out_;
            return {};
        }
        if (policy == WEIR_TOO_LARGE_CUT) {
            made = make_cut(from, size, bytes_max);
            if (!made) return std::unexpected(std::move(made.error()));
            if (!*made) return {};
        }
    }
    topics_.adapt(**made, now_ms_, memory_);
    if (auto why = refusal_of(**made, limits, now_ms_); !why.empty()) [[unlikely]]
        return failed_at(stage::kafka_produce, connector_type_, std::move(why));
    push(**made, made_key_schema_);
    return {};
}

void record_encoder::add_dead_letter(const weir_record& from, const errors::failure& why) {
    // What has no bytes is left out; the reason is there.
    const auto key = plain_bytes_of(from.key);
    const auto value = plain_bytes_of(from.value);
    const auto headers = headers_of(from);
    auto& made = dead_letters_.emplace_back(origin_of(from), why,
                                            headers ? *headers : std::span<const kafka::header>{});
    kafka::record out{.topic = component_.errors.dead_letter_topic,
                      .key = key ? *key : std::nullopt,
                      .value = value ? *value : std::nullopt};
    made.complete(out, topics_.limits_of(out).bytes_max);
    if (from.timestamp_ms >= 0) out.timestamp_ms = from.timestamp_ms;
    push(out, nullptr);
}

void record_encoder::release_memory() {
    out_ = std::vector<kafka::record>();
    key_schemas_ = std::vector<const weir_schema*>();
    memory_.clear(0);
}

void record_encoder::clear() {
    now_ms_ = base::wall_ms();
    out_.clear();
    key_schemas_.clear();
    out_bytes_ = 0;
    left_out_ = 0;
    headers_.clear();
    dead_letters_.clear();
    memory_.clear();
    tools_.key->start_batch();
    tools_.value->start_batch();
}

}  // namespace weir::connect::worker
