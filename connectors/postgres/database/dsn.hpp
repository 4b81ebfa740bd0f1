// dsn: what a DSN says: the options of a session and the servers that it names. libpq reads and
// completes it (environment, service file, defaults); the rules here are pure.
//
// Rules: Postgres manual, "Connection Strings" and "Specifying Multiple Hosts".
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace weir::connectors::postgres {

// One server as a session names it.
struct server_place {
    std::string host;     // a name, an address or a socket's directory; empty: the default
    std::string address;  // empty: `host` is to be resolved
    std::string port;

    bool operator==(const server_place&) const = default;
};

struct dsn_options {
    // Without those that name a server.
    std::vector<std::pair<std::string, std::string>> values;
    std::vector<server_place> servers;

    // Empty: not given.
    std::string_view value(std::string_view name) const;
    void set(std::string_view name, std::string_view value);
    void set_default(std::string_view name, std::string_view value);
};

// Quoted for a DSN of the form "name=value ...".
std::string dsn_value(std::string_view text);

// Why no session can come of the DSN, without any part of it that may be of a password; nothing
// when it is well formed.
std::optional<std::string> dsn_problem(const std::string& dsn);

// The DSN as a session takes it; an error says what is wrong outside of it, as in a service file.
std::expected<dsn_options, std::string> complete_dsn(const std::string& dsn);

// The servers of libpq's lists, in order. One whose lists do not fit each other has them whole:
// libpq refuses that with the reason.
struct server_lists {
    std::string_view hosts;
    std::string_view addresses;
    std::string_view ports;
};
std::vector<server_place> servers_of(const server_lists& from);

}  // namespace weir::connectors::postgres
