// requests: one function for each route of Confluent's Schema Registry API. Each returns the body
// of the response, and the records that must be committed before it is sent. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "connect/registry/core/state.hpp"

namespace weir::connect::registry::core {

// Confluent's `error_code`.
enum class errc : std::uint16_t {
    bad_request = 400,
    incompatible = 409,
    subject_not_found = 40401,
    version_not_found = 40402,
    schema_not_found = 40403,
    subject_soft_deleted = 40404,
    subject_not_soft_deleted = 40405,
    version_soft_deleted = 40406,
    version_not_soft_deleted = 40407,
    level_not_set = 40408,
    mode_not_set = 40409,
    invalid_schema = 42201,
    invalid_version = 42202,
    invalid_level = 42203,
    invalid_mode = 42204,
    not_permitted = 42205,
    still_referenced = 42206,
    id_mismatch = 42207,
    invalid_subject = 42208,
    too_large = 42209,
    store_failed = 50001,
    timeout = 50002,
};

struct error {
    errc code;
    std::string message;

    int http_status() const;
    std::string body() const;
};

template <class Value>
using result = std::expected<Value, error>;

struct record {
    std::string key;
    std::optional<std::string> value;  // none: a tombstone
};

// The parts of the path and the query, percent-decoded but not validated.
struct request {
    std::string_view subject = {};  // empty for the global level and mode
    std::string_view version = {};  // empty if the path has none
    std::string_view id = {};       // an id, or a GUID for get_schema_by_guid
    std::string_view body = {};

    std::string_view subject_prefix = {};
    std::int64_t offset = 0;
    std::int64_t limit = -1;  // negative: all
    bool deleted = false;
    bool deleted_only = false;
    bool latest_only = false;
    bool normalize = false;
    bool permanent = false;
    bool verbose = false;
    bool default_to_global = false;
    bool force = false;

    // Sets a query parameter by its name in the URL, and ignores unknown names. Keeps the view.
    result<void> set_parameter(std::string_view name, std::string_view value);
};

struct reply {
    std::string body;
    std::vector<record> records = {};  // empty if nothing changes
    schema_id id = 0;                  // set by register_schema and look_up_schema
};

using handler = result<reply>(const state& registry, const request& call);

// These never return records.
handler list_subjects;         // GET /subjects
handler list_versions;         // GET /subjects/S/versions
handler get_version;           // GET /subjects/S/versions/V
handler get_version_text;      // GET /subjects/S/versions/V/schema
handler list_referrers;        // GET /subjects/S/versions/V/referencedby
handler list_schemas;          // GET /schemas
handler list_types;            // GET /schemas/types
handler get_schema;            // GET /schemas/ids/N
handler get_schema_text;       // GET /schemas/ids/N/schema
handler list_schema_subjects;  // GET /schemas/ids/N/subjects
handler list_schema_versions;  // GET /schemas/ids/N/versions
handler get_schema_by_guid;    // GET /schemas/guids/G
handler look_up_schema;        // POST /subjects/S
handler check_compatibility;   // POST /compatibility/subjects/S/versions[/V]
handler get_level;             // GET /config[/S]
handler get_mode;              // GET /mode[/S]

handler register_schema;  // POST /subjects/S/versions
handler delete_subject;   // DELETE /subjects/S
handler delete_version;   // DELETE /subjects/S/versions/V
handler set_level;        // PUT /config[/S]
handler delete_level;     // DELETE /config[/S]
handler set_mode;         // PUT /mode[/S]
handler delete_mode;      // DELETE /mode[/S]

}  // namespace weir::connect::registry::core
