#include "connect/registry/core/comparison.hpp"

#include <fmt/format.h>

#include "connect/avro/compatibility.hpp"
#include "connect/avro/jackson_text.hpp"
#include "connect/registry/core/record_format.hpp"

namespace weir::connect::registry::core {
namespace {

std::string comparable_text(const state& registry, const stored_schema& schema) {
    if (schema.type == "AVRO") {
        const auto parsed = parse_avro(registry, schema, false);
        if (parsed) return avro::print(*parsed, avro::print_form::expanded);
    }
    const auto document = parse_json(schema.text);
    if (document.is_null()) return schema.text;
    std::string text;
    avro::append_jackson_text(text, document, avro::member_order::sorted);
    return text;
}

void add_reasons(const avro::schema_pair& schemas, std::vector<std::string>& into) {
    for (const auto& each : avro::find_incompatibilities(schemas))
        into.push_back(fmt::format("{} at {}: {}", each.type, each.path, each.description));
}

std::vector<std::string> violations_against(const state& registry, const stored_schema& schema,
                                            const subject_version& place, std::string_view level) {
    const auto& earlier = *registry.find(place.id);
    const auto name = fmt::format("version {}", place.version);
    std::vector<std::string> reasons;
    const auto cannot_compare = [&](std::string_view why) {
        reasons.push_back(
            fmt::format("the schema cannot be compared with {} ({}); to register it, "
                        "set the subject's compatibility level to NONE",
                        name, why));
        return reasons;
    };
    if (earlier.type != schema.type) return cannot_compare("the schema types differ");
    if (schema.type != "AVRO") {
        if (is_same_schema(registry, earlier, schema)) return {};
        return cannot_compare("Weir does not compare JSON Schemas");
    }
    const auto before = parse_avro(registry, earlier, false);
    const auto after = parse_avro(registry, schema, false);
    if (!before || !after) return cannot_compare(before ? after.error() : before.error());
    constexpr std::string_view proposed = "the new schema";
    if (!level.starts_with("FORWARD")) add_reasons({*after, *before, proposed, name}, reasons);
    if (!level.starts_with("BACKWARD")) add_reasons({*before, *after, name, proposed}, reasons);
    return reasons;
}

}  // namespace

std::expected<avro::schema, std::string> parse_avro(const state& registry,
                                                    const stored_schema& schema, bool is_strict) {
    const auto texts = registry.referenced_texts(schema);
    if (!texts) return std::unexpected(texts.error());
    return avro::parse(schema.text, {.references = *texts, .is_strict = is_strict});
}

bool is_identical(const stored_schema& left, const stored_schema& right) {
    return left.type == right.type && left.text == right.text &&
           left.references == right.references;
}

bool is_same_schema(const state& registry, const stored_schema& left, const stored_schema& right) {
    if (left.type != right.type || left.references != right.references) return false;
    return left.text == right.text ||
           comparable_text(registry, left) == comparable_text(registry, right);
}

const subject_version* find_matching(const state& registry, const stored_schema& schema,
                                     std::span<const subject_version> versions) {
    for (auto left = versions.size(); left-- > 0;)
        if (is_identical(*registry.find(versions[left].id), schema)) return &versions[left];
    const auto wanted = comparable_text(registry, schema);
    for (auto left = versions.size(); left-- > 0;) {
        const auto& known = *registry.find(versions[left].id);
        if (known.type != schema.type) continue;
        if (!schema.references.empty() && schema.references != known.references) continue;
        if (comparable_text(registry, known) == wanted) return &versions[left];
    }
    return nullptr;
}

std::vector<std::string> find_violations(const state& registry, const stored_schema& schema,
                                         std::span<const subject_version> versions,
                                         std::string_view level) {
    if (level == "NONE") return {};
    for (auto left = versions.size(); left-- > 0;) {
        auto reasons = violations_against(registry, schema, versions[left], level);
        if (!reasons.empty() || !level.ends_with("_TRANSITIVE")) return reasons;
    }
    return {};
}

}  // namespace weir::connect::registry::core
