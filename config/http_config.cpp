#include "config/http_config.hpp"

#include <algorithm>

#include "config/broker_file.hpp"
#include "config/option_values.hpp"

namespace weir::config {
namespace {

void read_http_tls(option_values& from, base::tls::options& into) {
    constexpr const char* cert = "weir.http.tls.cert";
    const auto read = [&from](const char* option) {
        const auto* anchor = from.find(cert);
        const bool is_toml = anchor != nullptr && anchor->place.contains(".toml:");
        // An empty variable must not turn TLS off.
        if (from.find(option) != nullptr && from.text(cert).empty())
            from.error(anchor != nullptr ? cert : option, "TLS needs the file of a certificate");
        return base::tls::setting{.value = from.text(option),
                                  .name = is_toml ? written_name(option) : option};
    };
    into.certificate = read(cert);
    into.key_store = read("weir.http.tls.key");
    into.key_password = read("weir.http.tls.key.password");
    into.key_store_password = into.key_password;
}

void read_http_user(option_values& from, const std::string& option, base::http::policy& into) {
    base::http::user user{.name = option.substr(option.find('.', http_prefix.size()) + 1),
                          .password = from.find(option)->value,
                          .may_change = option.starts_with(http_users_prefix)};
    if (user.name.contains(':')) from.error(option, "a user name cannot contain a colon");
    if (user.password.empty()) from.error(option, "the password is empty");
    if (std::ranges::count(into.users, user.name, &base::http::user::name) > 0)
        from.error(option, "is both a user and a viewer; remove one of the two");
    into.users.push_back(std::move(user));
}

void read_http_guard(option_values& from, base::http::policy& into) {
    constexpr const char* hosts = "weir.http.hosts";
    constexpr const char* remote = "weir.http.allow.remote";
    into.hosts = split_list(from.text(hosts));
    from.flag(remote, into.allows_remote);
    for (const auto& each : into.hosts) {
        const bool has_port = std::ranges::count(each, ':') == 1;
        if (has_port || (each != "*" && each.find_first_of("/[*") != each.npos))
            from.error(hosts, "'" + each + "' must be a host name without a port, or *");
    }
    for (const auto* option : {hosts, remote}) {
        if (!into.users.empty() && from.find(option) != nullptr)
            from.warning(option, "has no effect: users can log in from anywhere, under any name");
    }
}

}  // namespace

base::http::policy read_http_policy(settings& from) {
    option_values values(from);
    base::http::policy out;
    read_http_tls(values, out.tls);
    for (const auto& [name, each] : from.values) {
        if (!name.starts_with(http_prefix)) continue;
        if (find_broker_option(name) == nullptr) {
            values.error(name, "unknown option; ignoring it could leave the HTTP port open");
        } else if (name.starts_with(http_users_prefix) || name.starts_with(http_viewers_prefix)) {
            read_http_user(values, name, out);
        }
    }
    read_http_guard(values, out);
    values.flag("weir.http.records", out.shows_records);
    return out;
}

}  // namespace weir::config
