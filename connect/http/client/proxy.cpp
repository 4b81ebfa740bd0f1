#include "connect/http/client/proxy.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>

#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"

namespace weir::connect::http::client {
namespace {

using ip_bytes = std::array<unsigned char, 16>;

// An IPv4 address is mapped to ::ffff:a.b.c.d.
std::optional<ip_bytes> parse_ip(const std::string& text) {
    ip_bytes out{};
    if (::inet_pton(AF_INET6, text.c_str(), out.data()) == 1) return out;
    in_addr short_form{};
    if (::inet_aton(text.c_str(), &short_form) == 0) return std::nullopt;
    out[10] = out[11] = 0xff;
    std::memcpy(&out[12], &short_form, sizeof(short_form));
    return out;
}

// `block` is an address, or a CIDR block such as 10.0.0.0/8.
bool is_in_block(const ip_bytes& ip, std::string_view block) {
    const auto slash = block.find('/');
    const auto first = parse_ip(std::string(block.substr(0, slash)));
    if (!first) return false;
    if (slash == std::string_view::npos) return ip == *first;
    const auto length = base::parse_number<std::uint8_t>(block.substr(slash + 1));
    if (!length) return false;
    const std::size_t bits = *length + (block.contains(':') ? 0U : 96U);
    if (bits > 128) return false;
    for (std::size_t bit = 0; bit < bits; ++bit) {
        if (((ip[bit / 8] ^ (*first)[bit / 8]) & (0x80U >> bit % 8)) != 0) return false;
    }
    return true;
}

bool is_listed(std::string_view list, const url& destination) {
    auto host = base::lower(destination.host);
    if (host.ends_with('.')) host.pop_back();
    const auto ip = parse_ip(host);
    const auto with_port = (host.contains(':') ? "[" + host + "]:" : host + ":") + destination.port;
    for (const auto each : base::split(list, ',')) {
        auto pattern = base::lower(base::trim(each));
        if (ip && is_in_block(*ip, pattern)) return true;
        // As in curl, a name also matches its subdomains, with or without a leading dot.
        if (pattern.empty()) continue;
        pattern.insert(0, pattern.starts_with('.') ? "*" : "*.");
        if (base::glob_matches(pattern, "." + host)) return true;
        if (base::glob_matches(pattern, "." + with_port)) return true;
    }
    return false;
}

std::string read_variable(const char* name) {
    const char* value = std::getenv(name);
    if (value == nullptr) value = std::getenv(base::upper(name).c_str());
    return std::string(base::trim(value == nullptr ? "" : value));
}

}  // namespace

proxy_settings proxies_from_environment() {
    return {.http = read_variable("http_proxy"),
            .https = read_variable("https_proxy"),
            .excluded = read_variable("no_proxy")};
}

std::expected<std::optional<url>, std::string> proxy_for(const proxy_settings& settings,
                                                         const url& destination) {
    // Connections to the unspecified addresses also stay on this machine.
    constexpr std::string_view loopback = ".localhost,127.0.0.0/8,::1,0.0.0.0,::";
    const auto& text = destination.tls ? settings.https : settings.http;
    if (text.empty() || is_listed(loopback, destination)) return std::nullopt;
    if (is_listed(settings.excluded, destination)) return std::nullopt;
    const auto invalid = [&](const std::string& reason) {
        return std::unexpected(std::string("the environment variable ") +
                               (destination.tls ? "https_proxy" : "http_proxy") +
                               " is not a valid proxy URL: " + reason);
    };
    auto parsed = parse_url(text.contains("://") ? text : "http://" + text);
    if (!parsed) return invalid(parsed.error());
    // Otherwise a part of the password would be taken for the host, and shown.
    if (text.contains('@') && parsed->user.empty() && parsed->password.empty())
        return invalid("the user and password must be percent-encoded");
    return std::move(*parsed);
}

}  // namespace weir::connect::http::client
