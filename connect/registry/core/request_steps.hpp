// request_steps: the look-ups, checks and errors that several handlers share. Pure.
#pragma once

#include "connect/registry/core/record_format.hpp"
#include "connect/registry/core/requests.hpp"

namespace weir::connect::registry::core {

// `format` has fmt's syntax. One signature for all messages keeps the callers small.
std::unexpected<error> refuse(errc code, const char* format, std::string_view text = {},
                              std::int64_t number = 0);
std::unexpected<error> unknown_subject(std::string_view subject);
result<reply> respond(const json& body, std::vector<record> records = {});

result<json> read_body(const request& call);
// For names that are about to be stored.
result<void> check_subject_name(std::string_view subject);
result<void> check_writable(const state& registry, std::string_view subject);

enum class visibility : std::uint8_t { live, all, deleted };
visibility visibility_of(const request& call);
state::version_list visible_versions(const state& registry, std::string_view subject,
                                     visibility shown);

bool means_latest(std::string_view version);
// The version that the request's path names.
result<subject_version> find_version(const state& registry, const request& call, visibility shown);

// The ids of the schemas that refer to this version. With version 0, those of other subjects that
// refer to any version.
std::set<schema_id> find_referrers(const state& registry, std::string_view subject,
                                   version_number version, visibility shown);

// Deletes every spelling of the key. Otherwise a record would reappear after compaction.
void add_tombstones(const state& registry, const std::string& key, std::vector<record>& into);
// Call it before a record with this id is replaced or deleted. Otherwise a skipped record would be
// the first with the id after compaction, and would change its meaning.
void delete_conflicts(const state& registry, schema_id id, std::vector<record>& into);

}  // namespace weir::connect::registry::core
