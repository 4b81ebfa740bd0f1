#include "connect/converters/reader_schemas.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/endian.hpp"
#include "base/text/uuid_text.hpp"
#include "connect/avro/resolution.hpp"
#include "connect/converters/default_text.hpp"
#include "connect/converters/json_converter.hpp"
#include "connect/data/column_types.hpp"

namespace weir::connect::converters {
namespace {

constexpr std::size_t reader_schemas_max = 10'000;
// Listing all ids is expensive in a large registry, so a few misses are looked up singly.
constexpr std::size_t misses_before_listing = 16;

std::int32_t id_in(std::string_view reference) {
    return base::load_be<std::int32_t>(base::as_bytes(reference).data() + 1);
}

converted<avro::schema> parsed(const data::registered_schema& schema) {
    auto out = avro::parse(schema.text, {.references = schema.references, .is_strict = false});
    if (out) add_default_texts(*out);
    return out;
}

// Nothing if the later version changes nothing or is unusable.
std::optional<avro::program> resolved_program(const data::registered_schema& written,
                                              const data::registered_schema& latest,
                                              data::schema_store& store) {
    const bool is_same = latest.text == written.text && latest.references == written.references;
    if (latest.type != "AVRO" || is_same) return std::nullopt;
    auto writer = parsed(written);
    const auto reader = parsed(latest);
    if (!writer || !reader || !avro::resolve(*writer, *reader)) return std::nullopt;
    auto code = avro::compile(*writer, store);
    if (!code) return std::nullopt;
    return std::move(*code);
}

converted<avro::program> program_of(const data::registered_schema& schema,
                                    data::schema_store& store) {
    if (schema.type != "AVRO") {
        return std::unexpected(fmt::format(
            "its type is {:.20}, and only AVRO and JSON are supported; a sink can pass such "
            "records on with converter = \"bytes\"",
            schema.type));
    }
    if (store.count() >= json_schemas_max)
        return std::unexpected("the input has too many distinct schemas");
    const auto writer = parsed(schema);
    if (!writer) return std::unexpected(writer.error());
    return avro::compile(*writer, store);
}

}  // namespace

std::string reference_text(std::string_view reference) {
    if (reference.size() == id_reference_bytes) return fmt::format("{}", id_in(reference));
    return base::uuid_text(reference.substr(1));
}

reader_schemas::reader_schemas(std::shared_ptr<data::schema_registry> registry, bool is_key)
    : registry_(std::move(registry)), is_key_(is_key) {}
reader_schemas::~reader_schemas() = default;

void reader_schemas::start_batch() {
    ++batch_;
    misses_ = 0;
    ids_.reset();
    const auto generation = registry_->generation();
    if (generation != generation_) schemas_.clear();
    generation_ = generation;
    const auto version_changes = registry_->version_changes();
    if (std::exchange(version_changes_, version_changes) != version_changes) forget_versions();
}

void reader_schemas::forget_versions() {
    ++version_epoch_;
    latest_ids_.clear();
}

bool reader_schemas::is_current(const reader_schema& schema) const {
    return batch_ != 0 && schema.asked_in_batch == batch_;
}

bool reader_schemas::may_exist(std::int32_t id) {
    if (id <= 0) return false;
    if (batch_ != 0 && misses_ == misses_before_listing) {
        ++misses_;  // one attempt per batch
        if (auto listed = registry_->ids()) {
            std::sort(listed->begin(), listed->end());
            ids_ = std::move(*listed);
        }
    }
    return !ids_ || std::binary_search(ids_->begin(), ids_->end(), id);
}

auto reader_schemas::find(std::string_view reference, data::schema_store& store)
    -> result<reader_schema*> {
    if (store_ != &store || schemas_.size() > reader_schemas_max) schemas_.clear();
    store_ = &store;
    if (const auto kept = schemas_.find(reference); kept != schemas_.end()) {
        if (kept->second.is_known || is_current(kept->second)) return &kept->second;
    }
    const bool is_id = reference.size() == id_reference_bytes;
    if (is_id && !may_exist(id_in(reference))) return &unknown_;
    const auto found =
        is_id ? registry_->find(id_in(reference)) : registry_->find_guid(reference_text(reference));
    if (!found) return std::unexpected(found.error());
    auto& out = schemas_[std::string(reference)];
    if (*found == nullptr) {
        out.asked_in_batch = batch_;
        if (is_id) ++misses_;
        return &out;
    }
    out.reference = reference;
    out.is_known = true;
    out.is_json = (*found)->type == "JSON";
    if (out.is_json) return &out;
    if (auto code = program_of(**found, store)) {
        out.code = std::move(*code);
        // A key is what its bytes are, and a change event has the columns that its table had.
        const auto& root = out.code.steps.front();
        const bool is_fixed = is_key_ || data::is_captured_table(*root.type);
        if (!is_fixed && (root.code == avro::opcode::record || root.code == avro::opcode::choice))
            out.source = *found;
        forget_versions();
    } else {
        out.error = std::move(code.error());
    }
    return &out;
}

auto reader_schemas::latest_id(std::string_view topic, const reader_schema& schema)
    -> result<std::int32_t> {
    const auto prefix = std::string(topic) + '-';
    const auto& name = schema.code.record_name;
    std::vector<std::string> existing;
    for (const auto& subject : {prefix + "value", prefix + name, name}) {
        if (name.empty() && subject != prefix + "value") break;
        if (!latest_ids_.contains(subject)) {
            auto id = registry_->latest_id(subject);
            if (!id) return id;
            latest_ids_[subject] = *id;
        }
        if (latest_ids_[subject] != 0) existing.push_back(subject);
    }
    // Producers that have changed their strategy leave an outdated subject behind.
    if (existing.size() > 1 && schema.reference.size() == id_reference_bytes) {
        const auto own = registry_->subjects_of(id_in(schema.reference));
        if (!own) return std::unexpected(own.error());
        const auto found = std::ranges::find_first_of(existing, *own);
        if (found != existing.end()) return latest_ids_[*found];
    }
    return existing.empty() ? 0 : latest_ids_[existing.front()];
}

auto reader_schemas::program_for(reader_schema& schema, std::string_view topic)
    -> result<const avro::program*> {
    if (!schema.source || topic.empty()) return &schema.code;
    auto kept = schema.resolved.find(topic);
    if (kept == schema.resolved.end())
        kept = schema.resolved.emplace(topic, resolved_schema{}).first;
    auto& known = kept->second;
    if (known.checked_at != version_epoch_) {
        const auto id = latest_id(topic, schema);
        if (!id) return std::unexpected(id.error());
        if (*id != 0 && *id != known.latest_id) {
            const auto latest = registry_->find(*id);
            if (!latest) return std::unexpected(latest.error());
            if (*latest) known.code = resolved_program(*schema.source, **latest, *store_);
            known.latest_id = *id;
        }
        known.checked_at = version_epoch_;
    }
    return known.code ? &*known.code : &schema.code;
}

bool reader_schemas::has_subject(const reader_schema& schema, std::string_view topic,
                                 bool any_strategy) {
    const auto has = [&](const std::string& subject) {
        return std::binary_search(schema.subjects.begin(), schema.subjects.end(), subject);
    };
    if (has(subject_.assign(topic).append(is_key_ ? "-key" : "-value"))) return true;
    const auto& name = schema.code.record_name;
    if (!any_strategy || name.empty()) return false;
    return has(name) || has(subject_.assign(topic).append("-").append(name));
}

auto reader_schemas::belongs_to(reader_schema& schema, std::string_view topic, bool any_strategy)
    -> result<bool> {
    if (has_subject(schema, topic, any_strategy)) return true;
    if (is_current(schema)) return false;
    // A known schema may have been registered in another subject since the last request.
    auto subjects = registry_->subjects_of(id_in(schema.reference));
    if (!subjects) return std::unexpected(subjects.error());
    schema.subjects = std::move(*subjects);
    std::sort(schema.subjects.begin(), schema.subjects.end());
    schema.asked_in_batch = batch_;
    return has_subject(schema, topic, any_strategy);
}

}  // namespace weir::connect::converters
