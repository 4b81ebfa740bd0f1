// access: decides who may use a route of the HTTP port. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/tls/options.hpp"

namespace weir::base::http {

// On a port without users, `records` and `change` are limited to loopback and to own host names.
enum class access : std::uint8_t {
    probe,    // needs no login, but then shows no details
    view,     // shows status, settings or metrics
    records,  // shows records, or values computed from them
    control,  // a change that released versions allow from anywhere; not for further routes
    change,
    contents,  // like `records`, but reads topics; policy::shows_records can turn it off
};

struct user {
    std::string name;
    std::string password;
    bool may_change = false;
};

struct policy {
    tls::options tls;                // without an identity: no TLS
    std::vector<user> users;         // empty: no login
    std::vector<std::string> hosts;  // further own host names; "*" stands for all
    bool allows_remote = false;
    bool shows_records = true;
};

struct caller {
    std::string_view address;
    std::string_view local_address = {};  // the one that it connected to
    bool is_encrypted = false;
    // The headers of its request.
    std::string_view host = {};
    std::optional<std::string_view> origin = {};
    std::optional<std::string_view> authorization = {};
    std::string_view fetch_site = {};  // Sec-Fetch-Site
};

struct verdict {
    int status = 200;
    std::string_view message = {};  // a constant text for the client
    std::string detail = {};        // for the log only
    std::string user = {};
    bool hides_details = false;  // of a probe's response
    int delay_ms = 0;            // of the response, to slow down the guessing of passwords

    bool is_allowed() const { return status == 200; }
};

// The WWW-Authenticate header of a response with status 401.
inline constexpr std::string_view challenge = R"(Basic realm="Weir", charset="UTF-8")";
inline constexpr std::string_view needs_tls = "This port needs TLS; use an https address.";

verdict decide(const policy& rules, access needed, const caller& from);

// `address` is that of a socket, never a host name.
bool is_loopback_address(std::string_view address);

}  // namespace weir::base::http
