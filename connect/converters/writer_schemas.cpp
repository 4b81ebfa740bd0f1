#include "connect/converters/writer_schemas.hpp"

#include "base/endian.hpp"
#include "base/text/ascii.hpp"
#include "connect/avro/from_connect.hpp"
#include "connect/converters/reader_schemas.hpp"

namespace weir::connect::converters {
namespace {

// A full cache starts again empty.
constexpr std::size_t writer_schemas_max = 20'000;
constexpr std::size_t topics_per_schema_max = 100'000;

}  // namespace

std::optional<subject_strategy> subject_strategy_named(std::string_view name) {
    constexpr std::string_view package = "io.confluent.kafka.serializers.subject.";
    if (name.starts_with(package)) name.remove_prefix(package.size());
    if (name == "TopicNameStrategy") return subject_strategy::topic;
    if (name == "RecordNameStrategy") return subject_strategy::record;
    if (name == "TopicRecordNameStrategy") return subject_strategy::topic_record;
    return std::nullopt;
}

writer_schemas::writer_schemas(const converter_options& options)
    : registry_(options.registry),
      options_(options.avro),
      is_key_(options.is_key),
      replaces_null_(options.replace_null_with_default.value_or(false)) {}
writer_schemas::~writer_schemas() = default;

writer_schema& writer_schemas::add(const data::schema& type) {
    if (!store_ || schemas_.size() >= writer_schemas_max) {
        schemas_.clear();
        store_.emplace();
    }
    auto& out = schemas_[&type];
    // The program needs the metadata, even if the registered text omits it.
    auto mapped = avro::from_connect(type, {.scrubs_names = options_.scrubs_names});
    auto code = mapped ? avro::compile(*mapped, *store_) : std::unexpected(mapped.error());
    if (!options_.writes_metadata)
        mapped = avro::from_connect(
            type, {.writes_metadata = false, .scrubs_names = options_.scrubs_names});
    if (!code || !mapped) {
        out.error = "the schema cannot be converted: " + (code ? mapped.error() : code.error());
    } else if (options_.strategy != subject_strategy::topic && code->record_name.empty()) {
        out.error =
            "subject.name.strategy needs a record's name, but the data is not a struct; "
            "use TopicNameStrategy";
    } else {
        out.code = std::move(*code);
        out.code.replaces_null = replaces_null_;
        out.text = avro::print(*mapped);
    }
    return out;
}

converted<std::string_view> writer_schemas::request_id(writer_schema& schema,
                                                       std::string_view topic) {
    const auto generation = registry_->generation();
    if (generation != schema.generation) schema.ids.clear();
    schema.generation = generation;
    std::string subject;
    if (options_.strategy != subject_strategy::record) subject.append(topic).append("-");
    if (options_.strategy == subject_strategy::topic) {
        subject += is_key_ ? "key" : "value";
    } else {
        subject += schema.code.record_name;
    }
    auto id = registry_->id_of({.subject = subject,
                                .text = schema.text,
                                .normalizes = options_.normalizes_schemas,
                                .may_register = options_.registers_schemas});
    if (!id) return std::unexpected(std::move(id.error()));
    std::byte prefix[id_reference_bytes] = {};
    base::store_be(&prefix[1], *id);
    std::string reference(base::as_text(prefix));
    if (options_.writes_header) {
        const auto found = registry_->find(*id);
        if (!found) return std::unexpected(found.error());
        // Without a GUID the header carries the id, which Confluent's deserializers also accept.
        auto digits = *found ? (*found)->guid : "";
        std::erase(digits, '-');
        const auto guid = base::from_hex(digits);
        if (guid && guid->size() + 1 == guid_reference_bytes) reference.assign("\1").append(*guid);
    }
    if (schema.ids.size() >= topics_per_schema_max) schema.ids.clear();
    return schema.ids[std::string(topic)] = std::move(reference);
}

}  // namespace weir::connect::converters
