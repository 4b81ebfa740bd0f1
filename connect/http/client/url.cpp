#include "connect/http/client/url.hpp"

#include <algorithm>
#include <utility>

#include "base/text/ascii.hpp"
#include "base/text/percent.hpp"

namespace weir::connect::http::client {

namespace {

bool is_unreserved(char letter) {
    return base::is_alphanumeric(letter) || letter == '-' || letter == '.' || letter == '_' ||
           letter == '~';
}

// What may stand in a request line: no space, no control character.
bool is_printable(std::string_view text) {
    return !text.contains(' ') && std::ranges::none_of(text, base::is_control);
}

bool is_port(std::string_view text) {
    if (text.empty() || text.size() > 5) return false;
    int number = 0;
    for (const char letter : text) {
        if (!base::is_digit(letter)) return false;
        number = number * 10 + (letter - '0');
    }
    return number > 0 && number <= 65535;
}

bool is_host(std::string_view text) {
    if (text.empty() || text.size() > 255) return false;
    return std::ranges::all_of(
        text, [](char letter) { return is_unreserved(letter) || letter == ':' || letter == '%'; });
}

// "host:port", "[address]:port"; the user info is gone already.
std::expected<void, std::string> parse_authority(std::string_view text, url& into) {
    std::string_view port;
    if (text.starts_with('[')) {
        const auto end = text.find(']');
        if (end == std::string_view::npos)
            return std::unexpected("missing ] after the IPv6 address");
        into.host = std::string(text.substr(1, end - 1));
        port = text.substr(end + 1);
        if (!port.empty() && !port.starts_with(':'))
            return std::unexpected("only a port may follow the IPv6 address");
        if (!port.empty()) port.remove_prefix(1);
    } else {
        const auto colon = text.find(':');
        into.host = std::string(text.substr(0, colon));
        if (colon != std::string_view::npos) port = text.substr(colon + 1);
    }
    if (!is_host(into.host)) return std::unexpected("the host is missing or invalid");
    if (!port.empty() && !is_port(port)) return std::unexpected("the port is not in 1..65535");
    into.port = port.empty() ? (into.tls ? "443" : "80") : std::string(port);
    return {};
}

bool is_default_port(const url& of) {
    return of.port == (of.tls ? "443" : "80");
}

}  // namespace

std::string url::authority() const {
    const bool is_address = host.find(':') != std::string::npos;
    auto out = is_address ? "[" + host + "]" : host;
    if (!is_default_port(*this)) out += ":" + port;
    return out;
}

std::string url::origin() const {
    return (tls ? "https://" : "http://") + authority();
}

std::string url::shown() const {
    return origin() + target.substr(0, target.find('?'));
}

std::expected<url, std::string> parse_url(std::string_view text) {
    if (text.size() > url_bytes_max) return std::unexpected("is longer than 16 KiB");
    if (!is_printable(text)) return std::unexpected("contains a space or a control character");
    url out;
    if (text.starts_with("https://")) {
        out.tls = true;
        text.remove_prefix(8);
    } else if (text.starts_with("http://")) {
        text.remove_prefix(7);
    } else {
        return std::unexpected("must begin with http:// or https://");
    }
    text = text.substr(0, text.find('#'));
    const auto path = text.find_first_of("/?");
    auto authority = text.substr(0, path);
    const auto rest = path == std::string_view::npos ? std::string_view{} : text.substr(path);
    if (const auto at = authority.rfind('@'); at != std::string_view::npos) {
        const auto info = authority.substr(0, at);
        const auto colon = info.find(':');
        out.user = percent_decode(info.substr(0, colon));
        if (colon != std::string_view::npos) out.password = percent_decode(info.substr(colon + 1));
        authority.remove_prefix(at + 1);
    }
    const auto parsed = parse_authority(authority, out);
    if (!parsed) return std::unexpected(parsed.error());
    out.target = rest.starts_with('/') ? std::string(rest) : "/" + std::string(rest);
    return out;
}

std::expected<url, std::string> resolved(const url& from, std::string_view location) {
    const auto scheme = location.find("://");
    const bool is_absolute =
        scheme != std::string_view::npos && scheme < location.find_first_of("/?#");
    std::string text;
    if (location.starts_with("//")) {
        text = from.tls ? "https:" : "http:";
    } else if (location.starts_with('/')) {
        text = from.origin();
    } else if (!is_absolute) {
        const auto path = from.target.substr(0, from.target.find('?'));
        text = from.origin() + path.substr(0, path.rfind('/') + 1);
    }
    auto to = parse_url(text.append(location));
    if (!to) return std::unexpected("redirect to an invalid location: " + to.error());
    to->user.clear();
    to->password.clear();
    return to;
}

std::expected<url, std::string> redirected(const url& from, std::string_view location) {
    auto to = resolved(from, location);
    if (!to) return to;
    const auto refused = [&to](std::string_view why) {
        return std::unexpected("redirect to " + to->shown() + ", " + std::string(why));
    };
    if (to->host != from.host)
        return refused("which is not followed because it is on another host");
    if (from.tls && !to->tls) return refused("which is not followed because it does not use TLS");
    const bool is_upgrade = to->tls && !from.tls;
    if (to->port != from.port && !is_upgrade)
        return refused("which is not followed because it is on another port");
    to->user = from.user;
    to->password = from.password;
    return to;
}

void percent_encode(std::string_view text, std::string& into) {
    for (const char letter : text) {
        if (is_unreserved(letter)) {
            into += letter;
        } else {
            into += '%';
            into += base::upper(base::to_hex({&letter, 1}));
        }
    }
}

std::string percent_decode(std::string_view text) {
    std::string out;
    (void)base::append_percent_decoded(out, text, base::url_part::path);
    return out;
}

bool has_dot_segment(std::string_view target) {
    auto path = target.substr(0, target.find('?'));
    while (!path.empty()) {
        const auto slash = path.find('/');
        const auto segment = path.substr(0, slash);
        if (segment.size() <= 6 && !segment.empty()) {
            const auto plain = percent_decode(segment);
            if (plain == "." || plain == "..") return true;
        }
        if (slash == std::string_view::npos) break;
        path.remove_prefix(slash + 1);
    }
    return false;
}

}  // namespace weir::connect::http::client
