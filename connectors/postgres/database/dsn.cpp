#include "connectors/postgres/database/dsn.hpp"

#include <libpq-fe.h>

#include <algorithm>
#include <memory>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"

namespace weir::connectors::postgres {
namespace {

struct freed {
    void operator()(PGconn* session) const { PQfinish(session); }
    void operator()(PQconninfoOption* options) const { PQconninfoFree(options); }
};
using options_pointer = std::unique_ptr<PQconninfoOption, freed>;

bool is_number(std::string_view text) {
    return std::ranges::all_of(text, base::is_digit);
}

// Whether the part before the first / ends in what is no port.
bool has_odd_port(std::string_view authority) {
    return std::ranges::any_of(base::split(authority, ','), [](std::string_view each) {
        const auto colon = each.rfind(':');
        return !each.starts_with('[') && colon != each.npos && !is_number(each.substr(colon + 1));
    });
}

// libpq ends user and password at the first @, if that comes before the first /. What it takes for
// a host, a port or a database then may be the rest of a password, and would be shown.
bool has_bare_password(std::string_view url) {
    for (const std::string_view scheme : {"postgresql://", "postgres://"}) {
        if (!url.starts_with(scheme)) continue;
        auto rest = url.substr(scheme.size());
        const auto at = rest.find('@');
        if (at < rest.find('/')) rest.remove_prefix(at + 1);
        const auto slash = std::min(rest.find('/'), rest.size());
        const auto authority = rest.substr(0, std::min(slash, rest.find('?')));
        if (authority.find('@') != authority.npos) return true;
        auto path = rest.substr(slash);
        path = path.substr(0, path.find('?'));
        const auto again = path.find('@');
        if (again == path.npos) return false;
        // A database may have an @ in its name; it has no host behind that.
        return has_odd_port(authority) || path.find_first_of("/:", again) != path.npos;
    }
    return false;
}

// libpq tells what it completed of a session only. This one it refuses before it connects, because
// of the option `spoiled`, whose own value is not known then.
std::expected<options_pointer, std::string> options_without(const std::string& dsn,
                                                            const char* spoiled) {
    constexpr const char* none = "no such value";
    const char* names[] = {"dbname", spoiled, nullptr};
    const char* values[] = {dsn.c_str(), none, nullptr};
    const std::unique_ptr<PGconn, freed> refused(PQconnectStartParams(names, values, 1));
    options_pointer out(refused ? PQconninfo(refused.get()) : nullptr);
    for (auto* each = out.get(); each != nullptr && each->keyword != nullptr; ++each) {
        if (std::string_view(each->keyword) == spoiled && each->val != nullptr) return out;
    }
    return std::unexpected(refused ? std::string(PQerrorMessage(refused.get())) : "out of memory");
}

}  // namespace

std::string_view dsn_options::value(std::string_view name) const {
    const auto found = std::ranges::find(
        values, name, [](const auto& each) -> std::string_view { return each.first; });
    return found == values.end() ? std::string_view() : std::string_view(found->second);
}

void dsn_options::set(std::string_view name, std::string_view value) {
    std::erase_if(values, [&](const auto& each) { return each.first == name; });
    if (!value.empty()) values.emplace_back(name, value);
}

void dsn_options::set_default(std::string_view name, std::string_view value) {
    if (this->value(name).empty()) set(name, value);
}

std::optional<std::string> dsn_problem(const std::string& dsn) {
    if (has_bare_password(dsn))
        return "the user or password in the URL contains a character that must be percent-encoded: "
               "write %40 for @, %2F for /, %3A for :, %3F for ?, %23 for # and %25 for %";
    // libpq's reason has parts of the DSN, maybe of a password.
    if (options_pointer(PQconninfoParse(dsn.c_str(), nullptr))) return std::nullopt;
    return "the DSN is neither \"host=... dbname=... user=...\" nor "
           "\"postgresql://user@host/database\", or has an option that libpq does not know; put "
           "values with spaces in single quotes, and write % in a URL as %25";
}

std::expected<dsn_options, std::string> complete_dsn(const std::string& dsn) {
    constexpr const char* first = "sslmode";
    const auto most = options_without(dsn, first);
    const auto rest = options_without(dsn, "gssencmode");
    if (!most) return std::unexpected(most.error());
    if (!rest) return std::unexpected(rest.error());
    dsn_options out;
    server_lists lists;
    for (const auto* all : {&*most, &*rest}) {
        for (auto* each = all->get(); each->keyword != nullptr; ++each) {
            const std::string_view name = each->keyword;
            if (each->val == nullptr || (name == first) != (all == &*rest)) continue;
            if (name == "host") {
                lists.hosts = each->val;
            } else if (name == "hostaddr") {
                lists.addresses = each->val;
            } else if (name == "port") {
                lists.ports = each->val;
            } else {
                out.set(name, each->val);
            }
        }
    }
    out.servers = servers_of(lists);
    return out;
}

std::vector<server_place> servers_of(const server_lists& from) {
    const auto hosts = base::split(from.hosts, ',');
    const auto addresses = base::split(from.addresses, ',');
    const auto ports = base::split(from.ports, ',');
    const auto count = from.addresses.empty() ? hosts.size() : addresses.size();
    const bool fits = (from.hosts.empty() || hosts.size() == count) &&
                      (ports.size() == 1 || ports.size() == count);
    if (!fits)
        return {{std::string(from.hosts), std::string(from.addresses), std::string(from.ports)}};
    std::vector<server_place> out(count);
    for (std::size_t index = 0; index < count; ++index) {
        if (!from.hosts.empty()) out[index].host = hosts[index];
        if (!from.addresses.empty()) out[index].address = addresses[index];
        out[index].port = ports[ports.size() == 1 ? 0 : index];
    }
    return out;
}

std::string dsn_value(std::string_view text) {
    std::string out = "'";
    for (const char each : text) {
        if (each == '\'' || each == '\\') out += '\\';
        out += each;
    }
    return out + "'";
}

}  // namespace weir::connectors::postgres
