#include "connectors/mysql/server/dsn.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "base/text/percent.hpp"

namespace weir::connectors::mysql {
namespace {

using dsn_problem = std::expected<void, std::string>;

dsn_problem decode(std::string_view text, std::string& into) {
    into.clear();
    if (base::append_percent_decoded(into, text, base::url_part::path) && !into.contains('\0'))
        return {};
    return std::unexpected("has an invalid % escape; write %25 for a percent sign");
}

dsn_problem read_host(std::string_view text, server_address& into) {
    const bool has_brackets = text.starts_with('[') && text.contains(']');
    const auto end = has_brackets ? text.find(']') + 1 : std::min(text.find(':'), text.size());
    into.host = has_brackets ? text.substr(1, end - 2) : text.substr(0, end);
    if (into.host.empty()) return std::unexpected("names no host");
    if (end == text.size()) return {};
    into.port = base::parse_number<std::uint16_t>(text.substr(end + 1)).value_or(0);
    if (into.port == 0 || text[end] != ':')
        return std::unexpected("has an invalid port; put an IPv6 address in brackets");
    return {};
}

dsn_problem read_parameter(std::string_view text, connection_settings& into) {
    const auto equals = std::min(text.find('='), text.size());
    const auto name = text.substr(0, equals);
    const auto value = text.substr(std::min(equals + 1, text.size()));
    // As after an unset variable. Without an authority, the server would not be verified.
    if (name == "ssl-ca" && value.empty())
        return std::unexpected("has an empty ssl-ca; name a file, or remove the parameter");
    if (name == "ssl-ca") return decode(value, into.authority_file);
    if (name == "ssl-cert") return decode(value, into.certificate_file);
    if (name == "ssl-key") return decode(value, into.key_file);
    if (name != "ssl-mode")
        return std::unexpected(
            "has an unknown parameter; use ssl-mode, ssl-ca, ssl-cert or ssl-key");
    const auto mode = parse_tls_mode(value);
    if (!mode) return std::unexpected("has an invalid ssl-mode: it " + mode.error());
    into.tls = *mode;
    return {};
}

// Removes the text from the first `mark` on, and returns what follows the mark.
std::string_view cut_from(std::string_view& text, char mark) {
    const auto at = text.find(mark);
    const auto rest = at == text.npos ? "" : text.substr(at + 1);
    text = text.substr(0, at);
    return rest;
}

}  // namespace

std::string server_address::text() const {
    return (host.contains(':') ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

std::expected<tls_mode, std::string> parse_tls_mode(std::string_view text) {
    using enum tls_mode;
    constexpr std::pair<std::string_view, tls_mode> modes[] = {{"disabled", disabled},
                                                               {"disable", disabled},
                                                               {"preferred", preferred},
                                                               {"required", required},
                                                               {"trust", required},
                                                               {"verify_ca", verify_ca},
                                                               {"verify_identity", verify_identity},
                                                               {"verify_full", verify_identity}};
    auto word = base::lower(text);
    std::ranges::replace(word, '-', '_');
    for (const auto& [name, mode] : modes) {
        if (name == word) return mode;
    }
    return std::unexpected("must be disabled, preferred, required, verify_ca or verify_identity");
}

std::expected<connection_settings, std::string> parse_dsn(std::string_view text) {
    text = base::trim(text);
    if (!text.starts_with("mysql://") && !text.starts_with("mariadb://"))
        return std::unexpected("must have the form mysql://USER:PASSWORD@HOST:PORT/DATABASE");
    text.remove_prefix(text.find("://") + 3);
    connection_settings out;
    // The last @ ends the login, so a password works without escapes unless it has a %.
    // The name of a file in the parameters may have one too.
    const auto at = text.rfind('@', text.find("?ssl-", text.find('@')));
    if (at == text.npos || at == 0)
        return std::unexpected("names no user; write mysql://USER:PASSWORD@HOST");
    auto user = text.substr(0, at);
    text.remove_prefix(at + 1);
    const auto password = cut_from(user, ':');
    const auto parameters = cut_from(text, '?');
    auto done = decode(cut_from(text, '/'), out.database);
    if (done) done = decode(user, out.user);
    if (done) done = decode(password, out.password);
    for (const auto each : base::split(text, ',')) {
        if (done) done = read_host(each, out.hosts.emplace_back());
    }
    for (const auto each : base::split(parameters, '&')) {
        if (done && !each.empty()) done = read_parameter(each, out);
    }
    if (!done) return std::unexpected(done.error());
    // As in MySQL's client.
    if (!out.authority_file.empty() && !parameters.contains("ssl-mode="))
        out.tls = tls_mode::verify_ca;
    return out;
}

}  // namespace weir::connectors::mysql
