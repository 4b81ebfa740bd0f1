// open_failure: why no stream could be opened, and whether to try again.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "connectors/postgres/database/connection.hpp"

namespace weir::connectors::postgres {

struct open_failure {
    std::string text;
    bool retriable = false;
    bool is_in_use = false;          // somebody else reads the slot
    bool lacks_publication = false;  // at that place of the stream there was none of that name
    bool awaits_user = false;        // retriable, but somebody must change the server first
    bool stops_stream = false;       // an open stream would deliver nothing either
};

// With advice (explain()) where the error is a usual one.
open_failure failure_from(const database_error& error, std::string_view doing);

inline std::unexpected<open_failure> failed(const database_error& error, std::string_view doing) {
    return std::unexpected(failure_from(error, doing));
}
inline std::unexpected<open_failure> for_good(std::string text) {
    return std::unexpected(open_failure{.text = std::move(text)});
}
// The source waits and continues once somebody has changed the server.
inline std::unexpected<open_failure> for_administrator(std::string text) {
    return std::unexpected(
        open_failure{.text = std::move(text), .retriable = true, .awaits_user = true});
}

}  // namespace weir::connectors::postgres
