#include "connect/registry/refusal.hpp"

#include <fmt/format.h>

#include "base/json/value.hpp"
#include "base/log.hpp"
#include "base/text/utf8.hpp"
#include "connect/http/client/url.hpp"

namespace weir::connect::registry {

std::string registration_body(const data::schema_registration& schema) {
    return base::json::value::object({{"schema", schema.text}}).dump();
}

std::string path_segment(std::string_view subject) {
    std::string out;
    http::client::percent_encode(subject, out);
    return out;
}

// The remedy comes first, because a status may show only the beginning of the text.
std::string explain(const refusal& answer, const data::schema_registration& schema) {
    constexpr std::size_t message_size_max = 600;
    const auto subject = path_segment(schema.subject);
    std::string remedy;
    if (answer.code == 409 || answer.code == 40901) {
        remedy = fmt::format(
            R"(; to accept it, send PUT /config/{} with {{"compatibility":"NONE"}})", subject);
    } else if (answer.code == 42205) {
        remedy = fmt::format(R"(; send PUT /mode/{} with {{"mode":"READWRITE"}})", subject);
    } else if (answer.code / 100 == 404 && !schema.may_register) {
        return fmt::format(
            "the schema is not registered in the subject {} at {}; set auto.register.schemas = "
            "true, or send POST /subjects/{}/versions with {}",
            schema.subject, answer.url, subject, registration_body(schema));
    }
    return fmt::format("the schema registry {} refuses the schema for {}{}. Error {}: {}",
                       answer.url, schema.subject, remedy, answer.code,
                       base::first_characters(answer.message, message_size_max));
}

bool is_key_subject(std::string_view subject) {
    return subject.ends_with("-key") || subject.ends_with(".Key");
}

void warn_of_key_change(std::string_view subject, key_ids ids) {
    if (ids.latest == 0 || ids.latest == ids.used) return;
    base::log_warn(
        "keys of the subject {} now have the schema id {} instead of {}. The id is part of a key, "
        "so "
        "rows may move to other partitions, and compaction keeps their records with the old id",
        subject, ids.used, ids.latest);
}

}  // namespace weir::connect::registry
