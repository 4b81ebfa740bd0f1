// The handlers that delete subjects and versions.
#include <span>

#include "connect/registry/core/request_steps.hpp"

namespace weir::connect::registry::core {
namespace {

// Version 0 means the whole subject.
result<void> check_deletable(const state& registry, const request& call, version_number version) {
    if (auto checked = check_writable(registry, call.subject); !checked) return checked;
    // A soft-deleted schema is still served by its id, so its references must still exist.
    const auto shown = call.permanent ? visibility::all : visibility::live;
    const auto ids = find_referrers(registry, call.subject, version, shown);
    if (ids.empty()) return {};
    return refuse(errc::still_referenced,
                  "One or more references exist to subject '{}'; first delete the versions that "
                  "GET /schemas/ids/{}/versions?deleted=true lists, in the same way",
                  call.subject, *ids.begin());
}

std::vector<record> delete_permanently(const state& registry, std::string_view subject,
                                       std::span<const subject_version> versions) {
    std::vector<record> records;
    // Compaction may now remove the only record with the highest id.
    records.push_back(highest_id_record(registry.highest_id()));
    for (auto left = versions.size(); left-- > 0;) {
        const auto& each = versions[left];
        delete_conflicts(registry, each.id, records);
        add_tombstones(registry, encode_key(key_type::schema, subject, each.version), records);
    }
    if (versions.size() < registry.versions(subject).size()) return records;
    for (const auto which : {setting::level, setting::mode})
        if (!subject.empty() && !registry.stored(which, subject).empty())
            add_tombstones(registry, setting_key(which, subject), records);
    return records;
}

}  // namespace

result<reply> delete_subject(const state& registry, const request& call) {
    const auto& all = registry.versions(call.subject);
    const auto live = visible_versions(registry, call.subject, visibility::live);
    if (all.empty()) return unknown_subject(call.subject);
    if (call.permanent && !live.empty())
        return refuse(errc::subject_not_soft_deleted,
                      "Subject '{}' must first be deleted without permanent=true", call.subject);
    if (!call.permanent && live.empty())
        return refuse(errc::subject_soft_deleted,
                      "Subject '{}' was soft deleted; add permanent=true to remove it",
                      call.subject);
    const auto checked = check_deletable(registry, call, 0);
    if (!checked) return std::unexpected(checked.error());
    auto numbers = json::array();
    for (const auto& each : call.permanent ? all : live)
        numbers.push_back(each.version);
    if (call.permanent) return respond(numbers, delete_permanently(registry, call.subject, all));
    // The record replaces an earlier DELETE_SUBJECT, so it also covers the deleted versions.
    std::vector<record> records;
    records.push_back(delete_subject_record(call.subject, all.back().version));
    return respond(numbers, std::move(records));
}

result<reply> delete_version(const state& registry, const request& call) {
    const bool wants_live = means_latest(call.version) && !call.permanent;
    auto place = find_version(registry, call, wants_live ? visibility::live : visibility::all);
    if (!place) return std::unexpected(place.error());
    if (call.permanent && !place->is_deleted)
        return refuse(errc::version_not_soft_deleted,
                      "Subject '{}' Version {} must first be deleted without permanent=true",
                      call.subject, place->version);
    if (!call.permanent && place->is_deleted)
        return refuse(errc::version_soft_deleted,
                      "Subject '{}' Version {} was soft deleted; add permanent=true to remove it",
                      call.subject, place->version);
    const auto checked = check_deletable(registry, call, place->version);
    if (!checked) return std::unexpected(checked.error());
    if (call.permanent)
        return respond(place->version, delete_permanently(registry, call.subject, {&*place, 1}));
    place->is_deleted = true;
    std::vector<record> records;
    delete_conflicts(registry, place->id, records);
    records.push_back(version_record(call.subject, *place, *registry.find(place->id)));
    return respond(place->version, std::move(records));
}

}  // namespace weir::connect::registry::core
