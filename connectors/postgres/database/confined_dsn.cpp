#include "connectors/postgres/database/confined_dsn.hpp"

#include <libpq-fe.h>

#include <algorithm>
#include <memory>

#include "base/text/lists.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::string_view file_keywords[] = {"passfile", "sslcert", "sslkey", "sslkeylogfile"};
constexpr std::string_view authority_keywords[] = {"sslrootcert", "sslcrl", "sslcrldir"};

constexpr const char* needs_host =
    "a connector created by REST must name a host, or a socket's directory in [node] rest_paths";

std::string host_refusal(std::string_view hosts, const sdk::confinement& limits) {
    for (const auto each : base::split(hosts, ',')) {
        if (each.empty() || each.starts_with('@')) return needs_host;
        auto why = each.starts_with('/') ? limits.path_refusal(std::string(each)) : "";
        if (!why.empty()) return why;
    }
    return {};
}

std::string keyword_refusal(std::string_view keyword, const std::string& value,
                            const sdk::confinement& limits) {
    if (keyword == "host" || keyword == "hostaddr") return host_refusal(value, limits);
    if (keyword == "service") return "a connector created by REST cannot use a service file";
    // libpq takes such a key for the name of an OpenSSL engine, and loads that.
    if (keyword == "sslkey" && value.contains(':')) return "sslkey must be a path without a colon";
    if (keyword == "sslrootcert" && value == "system") return {};
    if (std::ranges::count(authority_keywords, keyword) > 0) return limits.authority_refusal(value);
    return std::ranges::count(file_keywords, keyword) > 0 ? limits.path_refusal(value) : "";
}

}  // namespace

std::string dsn_refusal(const std::string& dsn, const sdk::confinement& limits) {
    if (!limits.applies || dsn_problem(dsn)) return {};
    const std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption*)> options(
        PQconninfoParse(dsn.c_str(), nullptr), PQconninfoFree);
    bool has_host = false;
    for (const auto* each = options.get(); each != nullptr && each->keyword != nullptr; ++each) {
        const std::string keyword = each->keyword;
        const char* value = each->val;
        // Sessions omit empty values, so libpq then reads the variable.
        if (value == nullptr || *value == '\0') {
            value = each->envvar == nullptr ? nullptr : std::getenv(each->envvar);
            if (value == nullptr || *value == '\0' || keyword == "client_encoding") continue;
            if (!limits.allows_variable(each->envvar)) {
                return "libpq would take " + keyword + " from the environment variable " +
                       each->envvar + "; set it in the connector, or add \"" + each->envvar +
                       "\" to [node] rest_env";
            }
        }
        has_host |= keyword.starts_with("host");
        if (auto why = keyword_refusal(keyword, value, limits); !why.empty()) return why;
    }
    return has_host ? "" : needs_host;
}

void drop_default_credentials(const std::string& dsn, dsn_options& options) {
    // Completion has filled in the path of ~/.pgpass, and may have read a password from it.
    const std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption*)> given(
        PQconninfoParse(dsn.c_str(), nullptr), PQconninfoFree);
    for (const auto* each = given.get(); each != nullptr && each->keyword != nullptr; ++each) {
        const std::string_view keyword = each->keyword;
        const char* value = each->val;
        if (value == nullptr && each->envvar != nullptr) value = std::getenv(each->envvar);
        if (value != nullptr && *value != '\0') continue;
        if (keyword == "passfile" || keyword == "sslcert" || keyword == "sslkey")
            options.set(keyword, "/dev/null/none");
        if (keyword == "password") options.set(keyword, "");
        if (keyword == "gssencmode") options.set(keyword, "disable");
    }
}

}  // namespace weir::connectors::postgres
