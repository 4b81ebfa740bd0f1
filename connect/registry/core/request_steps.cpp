#include "connect/registry/core/request_steps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"
#include "connect/avro/schema.hpp"

namespace weir::connect::registry::core {
namespace {

constexpr std::size_t subject_bytes_max = 2048;

bool is_visible(const subject_version& place, visibility shown) {
    return shown == visibility::all || place.is_deleted == (shown == visibility::deleted);
}

}  // namespace

std::unexpected<error> refuse(errc code, const char* format, std::string_view text,
                              std::int64_t number) {
    return std::unexpected(
        error{code, fmt::format(fmt::runtime(format), base::to_valid_utf8(text), number)});
}

std::unexpected<error> unknown_subject(std::string_view subject) {
    return refuse(errc::subject_not_found, "Subject '{}' not found.", subject);
}

result<reply> respond(const json& body, std::vector<record> records) {
    return reply{.body = body.dump(), .records = std::move(records)};
}

result<json> read_body(const request& call) {
    if (call.body.size() > avro::schema_bytes_max)
        return refuse(errc::too_large, "The request body is larger than 4 MiB");
    auto body = parse_json(call.body);
    if (!body.is_object())
        return refuse(errc::bad_request, "The request body is not a JSON object");
    return body;
}

result<void> check_subject_name(std::string_view subject) {
    std::string_view fault;
    if (subject.empty() || subject.size() > subject_bytes_max)
        fault = "it must have 1 to 2048 bytes";
    else if (!base::is_utf8(subject) || std::ranges::any_of(subject, base::is_control))
        fault = "it must be UTF-8 without control characters";
    else if (subject.starts_with(":.") || subject.starts_with(":*:"))
        fault = "contexts are not supported";
    else if (subject == "__GLOBAL" || subject == "__EMPTY")
        fault = "the name is reserved";
    if (fault.empty()) return {};
    return refuse(errc::invalid_subject, "The specified subject is not valid: {}", fault);
}

result<void> check_writable(const state& registry, std::string_view subject) {
    const auto mode = registry.effective(setting::mode, subject);
    if (mode == "READWRITE" || mode == "IMPORT") return {};
    return refuse(errc::not_permitted,
                  subject.empty() ? "The registry is in read-only mode; set the mode to READWRITE"
                                  : "Subject {} is in read-only mode; set the mode to READWRITE",
                  subject);
}

visibility visibility_of(const request& call) {
    if (call.deleted_only) return visibility::deleted;
    return call.deleted ? visibility::all : visibility::live;
}

state::version_list visible_versions(const state& registry, std::string_view subject,
                                     visibility shown) {
    state::version_list versions;
    for (const auto& each : registry.versions(subject))
        if (is_visible(each, shown)) versions.push_back(each);
    return versions;
}

bool means_latest(std::string_view version) {
    return version == "-1" || base::equals_ignoring_case(version, "latest");
}

result<subject_version> find_version(const state& registry, const request& call, visibility shown) {
    const auto number = base::parse_number<version_number>(call.version).value_or(0);
    if (number <= 0 && !means_latest(call.version))
        return refuse(errc::invalid_version,
                      "The specified version '{}' is not a valid version id. Use a number from 1 "
                      "to 2147483647, or \"latest\"",
                      call.version);
    const auto versions = visible_versions(registry, call.subject, shown);
    if (versions.empty()) return unknown_subject(call.subject);
    if (number <= 0) return versions.back();
    const auto* place = registry.find(call.subject, number);
    if (place != nullptr && is_visible(*place, shown)) return *place;
    return refuse(errc::version_not_found, "Version {} not found.", call.version);
}

std::set<schema_id> find_referrers(const state& registry, std::string_view subject,
                                   version_number version, visibility shown) {
    std::set<schema_id> ids;
    for (const auto& [name, versions] : registry.subjects()) {
        if (version == 0 && name == subject) continue;
        for (const auto& place : versions) {
            if (!is_visible(place, shown)) continue;
            for (const auto& each : registry.find(place.id)->references)
                if (each.subject == subject && (version == 0 || each.version == version))
                    ids.insert(place.id);
        }
    }
    return ids;
}

void add_tombstones(const state& registry, const std::string& key, std::vector<record>& into) {
    auto keys = registry.other_spellings(key);
    keys.push_back(key);
    for (const auto& each : keys)
        into.push_back({each, std::nullopt});
}

void delete_conflicts(const state& registry, schema_id id, std::vector<record>& into) {
    for (const auto& key : registry.conflicting_keys(id))
        add_tombstones(registry, key, into);
}

}  // namespace weir::connect::registry::core
