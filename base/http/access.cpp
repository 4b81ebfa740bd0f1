#include "base/http/access.hpp"

#include <algorithm>

#include "base/text/address.hpp"
#include "base/text/ascii.hpp"
#include "base/text/base64.hpp"
#include "base/text/constant_time.hpp"

namespace weir::base::http {
namespace {

constexpr int failed_login_delay_ms = 100;

bool is_change(access needed) {
    return needed == access::control || needed == access::change;
}

// The port does not matter, since tunnels and containers change it.
std::string_view without_port(std::string_view host) {
    const auto end = host.find_last_not_of("0123456789");
    if (end != host.npos && host[end] == ':') host = host.substr(0, end);
    return host.starts_with('[') && host.ends_with(']') ? host.substr(1, host.size() - 2) : host;
}

// With DNS rebinding, a web page connects from loopback, but under its own host name.
bool names_this_port(const policy& rules, const caller& from) {
    const auto name = lower(without_port(from.host));
    if (name.empty()) return false;
    if (name == "localhost" || name == "127.0.0.1" || name == "::1") return true;
    if (name == unmapped_address(from.local_address)) return true;
    return std::ranges::any_of(rules.hosts, [&name](const auto& each) {
        return each == "*" || equals_ignoring_case(each, name);
    });
}

// A page of another site can make a browser send a request, even with the stored login.
bool is_cross_origin(const caller& from) {
    if (!from.origin) return false;
    // Only the browser sets this header. Unlike Host, it passes through a proxy unchanged.
    if (!from.fetch_site.empty()) return from.fetch_site != "same-origin";
    const std::string host(from.host);
    return *from.origin != "http://" + host && *from.origin != "https://" + host;
}

// RFC 7617: "NAME:PASSWORD". Empty if the header has another form.
std::string basic_login(std::string_view header) {
    constexpr std::string_view scheme = "Basic ";
    if (!equals_ignoring_case(header.substr(0, scheme.size()), scheme)) return {};
    return from_base64(trim(header.substr(scheme.size()))).value_or("");
}

verdict failed_login(std::string detail) {
    return {.status = 401,
            .message = "The user name or the password is wrong.",
            .detail = std::move(detail),
            .delay_ms = failed_login_delay_ms};
}

verdict decide_by_login(const policy& rules, access needed, const caller& from) {
    if (!from.authorization) {
        if (needed == access::probe) return {.hides_details = true};
        return {.status = 401, .message = "This port needs a login (HTTP Basic)."};
    }
    const auto login = basic_login(*from.authorization);
    const auto colon = login.find(':');
    if (colon == login.npos) return failed_login("not a Basic login");
    const auto found = std::ranges::find(rules.users, login.substr(0, colon), &user::name);
    const bool is_known = found != rules.users.end();
    const auto& compared = is_known ? *found : rules.users.front();
    const bool matches = equals_in_constant_time(login.substr(colon + 1), compared.password);
    // The name is not logged, since it may be a password in the wrong field.
    if (!is_known) return failed_login("no such user");
    if (!matches) return failed_login("wrong password for " + found->name);
    if (found->may_change || !is_change(needed)) return {.user = found->name};
    return {.status = 403,
            .message = "This user may only look; changes need a user of node.http_users.",
            .detail = "user " + found->name};
}

verdict decide_by_address(const policy& rules, const caller& from) {
    if (!rules.allows_remote && !is_loopback_address(from.address)) {
        return {.status = 403,
                .message =
                    "Without a login, this route answers only on loopback; set node.http_users, "
                    "or node.http_allow_remote = true."};
    }
    if (names_this_port(rules, from)) return {};
    return {.status = 403,
            .message =
                "Without a login, this route answers only to the port's own host names; set "
                "node.http_users, or add the name to node.http_hosts.",
            .detail = "Host " + std::string(from.host)};
}

}  // namespace

bool is_loopback_address(std::string_view address) {
    return address == "::1" || unmapped_address(address).starts_with("127.");
}

verdict decide(const policy& rules, access needed, const caller& from) {
    if (rules.tls.has_identity() && !from.is_encrypted) {
        // The health check of a container has no TLS client.
        if (needed == access::probe && is_loopback_address(from.address))
            return {.hides_details = true};
        return {.status = 400, .message = needs_tls};
    }
    const bool is_status = needed == access::probe || needed == access::view;
    if (!is_status && is_cross_origin(from)) {
        return {
            .status = 403,
            .message = is_change(needed) ? "Cross-origin requests cannot change connectors."
                                         : "Cross-origin requests cannot read records. A proxy "
                                           "must keep the Host header.",
            .detail = "Origin " + std::string(*from.origin) + ", Host " + std::string(from.host)};
    }
    if (rules.users.empty() && (is_status || needed == access::control)) return {};
    auto out =
        rules.users.empty() ? decide_by_address(rules, from) : decide_by_login(rules, needed, from);
    if (!out.is_allowed() || needed != access::contents || rules.shows_records) return out;
    return {.status = 403,
            .message = "This port shows no records, because node.http_records is false."};
}

}  // namespace weir::base::http
