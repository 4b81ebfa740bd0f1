// The handlers that return subjects, versions and schemas.
#include "base/text/numbers.hpp"
#include "connect/registry/core/request_steps.hpp"

namespace weir::connect::registry::core {
namespace {

// The part of a list that `offset` and `limit` select.
class list_page {
  public:
    explicit list_page(const request& call) : offset_(call.offset), limit_(call.limit) {}

    // Counts an item, and returns whether it must be added.
    bool takes_next() {
        if (position_++ < offset_) return false;
        return limit_ < 0 || taken_++ < limit_;
    }
    void add(const json& item) { text_.append(text_.size() > 1 ? "," : "").append(item.dump()); }
    result<reply> finish() { return reply{.body = std::move(text_) + ']'}; }

  private:
    std::int64_t offset_;
    std::int64_t limit_;
    std::int64_t position_ = 0;
    std::int64_t taken_ = 0;
    std::string text_ = "[";
};

schema_id requested_id(const request& call) {
    return base::parse_number<schema_id>(call.id).value_or(0);
}

result<reply> unknown_schema(const request& call) {
    return refuse(errc::schema_not_found, "Schema {} not found", call.id);
}

result<reply> describe_schema(const stored_schema* schema, const request& call) {
    if (schema == nullptr) return unknown_schema(call);
    auto body = json::object();
    add_schema_members(body, *schema);
    return respond(body);
}

result<reply> list_uses(const state& registry, const request& call, bool lists_versions) {
    const auto id = requested_id(call);
    if (registry.find(id) == nullptr) return unknown_schema(call);
    list_page page(call);
    for (const auto& subject : registry.subjects_of(id)) {
        for (const auto& each : visible_versions(registry, subject, visibility_of(call))) {
            if (each.id != id) continue;
            auto use = json::object();
            use.set("subject", subject);
            use.set("version", each.version);
            if (page.takes_next()) page.add(lists_versions ? use : use["subject"]);
            if (!lists_versions) break;
        }
    }
    return page.finish();
}

}  // namespace

result<reply> list_subjects(const state& registry, const request& call) {
    list_page page(call);
    for (const auto& [subject, versions] : registry.subjects()) {
        if (!subject.starts_with(call.subject_prefix)) continue;
        const auto count = visible_versions(registry, subject, visibility_of(call)).size();
        const bool is_listed = call.deleted_only ? count == versions.size() : count > 0;
        if (is_listed && page.takes_next()) page.add(subject);
    }
    return page.finish();
}

result<reply> list_versions(const state& registry, const request& call) {
    const auto versions = visible_versions(registry, call.subject, visibility_of(call));
    const auto& known = call.deleted_only ? registry.versions(call.subject) : versions;
    if (known.empty()) return unknown_subject(call.subject);
    list_page page(call);
    for (const auto& each : versions)
        if (page.takes_next()) page.add(each.version);
    return page.finish();
}

result<reply> get_version(const state& registry, const request& call) {
    const auto place = find_version(registry, call, visibility_of(call));
    if (!place) return std::unexpected(place.error());
    return respond(describe_version(call.subject, *place, *registry.find(place->id)));
}

result<reply> get_version_text(const state& registry, const request& call) {
    const auto place = find_version(registry, call, visibility_of(call));
    if (!place) return std::unexpected(place.error());
    return reply{.body = registry.find(place->id)->text};
}

result<reply> list_referrers(const state& registry, const request& call) {
    const auto shown = visibility_of(call);
    const auto place =
        find_version(registry, call, means_latest(call.version) ? shown : visibility::all);
    if (!place) return std::unexpected(place.error());
    list_page page(call);
    for (const auto id : find_referrers(registry, call.subject, place->version, shown))
        if (page.takes_next()) page.add(id);
    return page.finish();
}

result<reply> list_schemas(const state& registry, const request& call) {
    list_page page(call);
    for (const auto& entry : registry.subjects()) {
        const auto& subject = entry.first;
        if (!subject.starts_with(call.subject_prefix)) continue;
        const auto versions = visible_versions(registry, subject, visibility_of(call));
        for (const auto& each : versions) {
            if (call.latest_only && &each != &versions.back()) continue;
            if (page.takes_next())
                page.add(describe_version(subject, each, *registry.find(each.id)));
        }
    }
    return page.finish();
}

result<reply> list_types(const state&, const request&) {
    return reply{.body = R"(["AVRO","JSON"])"};
}

result<reply> get_schema(const state& registry, const request& call) {
    return describe_schema(registry.find(requested_id(call)), call);
}

result<reply> get_schema_by_guid(const state& registry, const request& call) {
    return describe_schema(registry.find(registry.id_of_guid(call.id)), call);
}

result<reply> get_schema_text(const state& registry, const request& call) {
    const auto* schema = registry.find(requested_id(call));
    if (schema == nullptr) return unknown_schema(call);
    return reply{.body = schema->text};
}

result<reply> list_schema_subjects(const state& registry, const request& call) {
    return list_uses(registry, call, false);
}

result<reply> list_schema_versions(const state& registry, const request& call) {
    return list_uses(registry, call, true);
}

}  // namespace weir::connect::registry::core
