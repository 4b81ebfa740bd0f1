#include "connect/http/client/oauth.hpp"

#include <algorithm>

#include "base/json/value.hpp"
#include "base/text/ascii.hpp"
#include "base/text/base64.hpp"

namespace weir::connect::http::client {
namespace {

namespace json = base::json;

constexpr std::size_t depth_max = 64;

std::string encoded(std::string_view text) {
    std::string out;
    percent_encode(text, out);
    return out;
}

// Some servers send the number as a string.
std::int64_t read_lifetime_s(const json::value& value) {
    const auto text = value.string();
    if (!text.empty() && text.size() < 10 && std::ranges::all_of(text, base::is_digit))
        return std::stol(std::string(text));
    return static_cast<std::int64_t>(std::clamp<double>(value.real().value_or(0), 0, INT32_MAX));
}

}  // namespace

std::string basic_credentials(std::string_view user, std::string_view password) {
    return "Basic " + base::to_base64(std::string(user) + ":" + std::string(password));
}

request token_request(url endpoint, const oauth_client& login) {
    request out{.method = "POST", .to = std::move(endpoint)};
    out.headers.emplace_back("Content-Type", "application/x-www-form-urlencoded");
    out.headers.emplace_back("Accept", "application/json");
    std::string body = "grant_type=client_credentials";
    if (!login.scope.empty()) body.append("&scope=").append(encoded(login.scope));
    const auto id = encoded(login.id);
    const auto secret = encoded(login.secret);
    if (login.credentials_in_body) {
        body.append("&client_id=").append(id).append("&client_secret=").append(secret);
    } else {
        out.headers.emplace_back("Authorization", login.encodes_header
                                                      ? basic_credentials(id, secret)
                                                      : basic_credentials(login.id, login.secret));
    }
    out.body = std::make_shared<const std::string>(std::move(body));
    return out;
}

std::expected<token_reply, std::string> parse_token_reply(std::string_view text) {
    const auto reply = json::value::parse(text, depth_max);
    if (!reply || !reply->is_object())
        return std::unexpected("the token endpoint's reply is not a JSON object");
    auto token = (*reply)["access_token"].string();
    // Some servers deviate from RFC 6749.
    if (token.empty()) token = (*reply)["accessToken"].string();
    if (token.empty()) return std::unexpected("the token endpoint's reply has no access_token");
    const bool is_header_text =
        std::ranges::all_of(token, [](char letter) { return letter > 0x20 && letter < 0x7f; });
    if (!is_header_text || token.size() > 16 * 1024)
        return std::unexpected("the token endpoint's access_token is not valid in an HTTP header");
    return token_reply{.access_token = std::string(token),
                       .expires_in_s = read_lifetime_s((*reply)["expires_in"])};
}

}  // namespace weir::connect::http::client
