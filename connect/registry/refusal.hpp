// refusal: explains why a registry has not accepted a converter's schema, and what to do.
#pragma once

#include "connect/data/schema_registry.hpp"

namespace weir::connect::registry {

// The body of the request that registers or looks up the schema.
std::string registration_body(const data::schema_registration& schema);
// A subject as a segment of a path.
std::string path_segment(std::string_view subject);

struct refusal {
    std::string_view url;  // of the registry
    std::int64_t code = 0;
    std::string_view message;
};
std::string explain(const refusal& answer, const data::schema_registration& schema);

// The bytes of a key contain its schema id, so another id makes it another key.
bool is_key_subject(std::string_view subject);
// Logs a warning unless the ids are equal. `latest` is the subject's id before the registration.
struct key_ids {
    std::int32_t latest = 0;  // 0 if there is none
    std::int32_t used = 0;
};
void warn_of_key_change(std::string_view subject, key_ids ids);

}  // namespace weir::connect::registry
