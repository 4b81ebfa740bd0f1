#include "broker/security/sasl/token_validator.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/refusal_log.hpp"
#include "base/text/ascii.hpp"
#include "broker/security/sasl/key_set.hpp"

namespace weir::broker::security::sasl {
namespace {

std::optional<std::int64_t> claimed_ms(const base::json::value& claim) {
    constexpr double seconds_max = 1e12;  // keeps sums in range
    const auto seconds = claim.real();
    if (!seconds || *seconds < 0) return std::nullopt;
    return static_cast<std::int64_t>(std::min(*seconds, seconds_max) * 1000);
}

bool has_audience(const base::json::value& claim, const std::vector<std::string>& expected) {
    const auto named = claim.is_array() ? claim.items() : std::span(&claim, 1);
    return std::ranges::any_of(named, [&](const auto& each) {
        return each.is_string() && std::ranges::find(expected, each.string()) != expected.end();
    });
}

std::unexpected<std::string> mismatch(std::string_view name, const base::json::value& claim) {
    return std::unexpected(
        fmt::format("the token's {0} {1} does not match sasl.oauthbearer.expected.{0}", name,
                    base::shown_name(claim.dump())));
}

std::unexpected<std::string> missing_claim(std::string_view name) {
    return std::unexpected(fmt::format("the token has no valid claim '{}'", name));
}

std::expected<valid_token, std::string> check_claims(const base::json::value& claims,
                                                     const token_rules& rules,
                                                     std::int64_t wall_ms) {
    const auto expires_ms = claimed_ms(claims["exp"]);
    const auto begins_ms = claims["nbf"].is_null() ? 0 : claimed_ms(claims["nbf"]);
    const auto subject = base::java_trim(claims[rules.subject_claim].string());
    if (!expires_ms) return missing_claim("exp");
    if (!claimed_ms(claims["iat"])) return missing_claim("iat");
    if (!begins_ms) return missing_claim("nbf");
    if (subject.empty()) return missing_claim(rules.subject_claim);
    const auto left_ms = *expires_ms - wall_ms;
    if (left_ms + rules.clock_skew_ms <= 0) return std::unexpected("the token has expired");
    if (*begins_ms > wall_ms + rules.clock_skew_ms)
        return std::unexpected("the token is not valid yet");
    if (!rules.issuer.empty() && claims["iss"].string() != rules.issuer)
        return mismatch("issuer", claims["iss"]);
    if (!rules.audiences.empty() && !has_audience(claims["aud"], rules.audiences))
        return mismatch("audience", claims["aud"]);
    return valid_token{.subject = std::string(subject),
                       .lifetime_ms = left_ms > 0 ? left_ms : left_ms + rules.clock_skew_ms};
}

}  // namespace

token_validator::token_validator(token_rules rules, key_source source)
    : rules_(std::move(rules)), source_(std::move(source)) {}

std::expected<valid_token, std::string> token_validator::validate(std::string_view token,
                                                                  std::int64_t wall_ms) {
    const auto keys = keys_.load();
    if (!keys) return std::unexpected("the JWKS has not been loaded yet");
    auto claims = keys->verify(token);
    if (claims) return check_claims(*claims, rules_, wall_ms);
    if (claims.error().may_need_other_keys) needs_keys_ = true;
    return std::unexpected(std::move(claims.error().problem));
}

bool token_validator::has_keys() const {
    const auto keys = keys_.load();
    return keys && !keys->empty();
}

bool token_validator::is_refresh_due(std::int64_t elapsed_ms) const {
    return elapsed_ms >= source_.refresh_ms || (needs_keys_ && elapsed_ms >= source_.retry_ms);
}

std::expected<void, std::string> token_validator::refresh() {
    const auto text = source_.read();
    auto keys = text ? key_set::parse(*text) : std::unexpected(text.error());
    const bool has_keys = keys && !keys->empty();
    needs_keys_ = !has_keys;
    if (!keys) return std::unexpected(keys.error());
    // An empty set is stored too: the provider has withdrawn its keys.
    keys_ = std::make_shared<const key_set>(std::move(*keys));
    if (has_keys) return {};
    return std::unexpected("it has no signing key (RSA with at least 2048 bits, ECDSA or EdDSA)");
}

}  // namespace weir::broker::security::sasl
