#include "connectors/http/credentials.hpp"

#include <algorithm>
#include <utility>

#include "base/text/base64.hpp"

namespace weir::connectors::http {

namespace {

// Of a token that does not say how long it lives: RFC 6749 leaves it open.
constexpr std::int64_t lifetime_s_assumed = 300;
constexpr std::int64_t margin_ms_max = 30'000;

}  // namespace

std::vector<std::string> secrets_of(const auth_options& auth) {
    std::vector<std::string> out = {auth.password, auth.token, auth.client_secret};
    // The forms in which the sink sends them. A user without a password is a token.
    if (auth.kind == auth_kind::basic)
        out.push_back(base::to_base64(auth.user + ":" + auth.password));
    if (auth.kind == auth_kind::oauth2) {
        std::string id;
        std::string secret;
        percent_encode(auth.client_id, id);
        percent_encode(auth.client_secret, secret);
        out.push_back(base::to_base64(id + ":" + secret));
        out.push_back(base::to_base64(auth.client_id + ":" + auth.client_secret));
        out.push_back(std::move(secret));
    }
    const auto& login = auth.token_url;
    if (!login.user.empty()) out.push_back(base::to_base64(login.user + ":" + login.password));
    // One may be a part of another.
    std::ranges::sort(out, std::greater(), &std::string::size);
    return out;
}

std::int64_t token_cache::wake_at_ms() const {
    return is_fetching_ ? INT64_MAX : std::max(fetch_at_ms_, renew_at_ms_);
}

void token_cache::fetched(const token_reply& reply, std::int64_t now_ms) {
    const auto lifetime_ms =
        (reply.expires_in_s > 0 ? reply.expires_in_s : lifetime_s_assumed) * 1000;
    token_ = reply.access_token;
    ++number_;
    expires_at_ms_ = now_ms + lifetime_ms;
    renew_at_ms_ = expires_at_ms_ - std::min(margin_ms_max, lifetime_ms / 5);
    fetch_at_ms_ = now_ms;
    failures_ = 0;
    is_fetching_ = false;
    reason_.clear();
}

void token_cache::failed(std::string reason, const retry_policy& policy, std::int64_t now_ms) {
    ++failures_;
    fetch_at_ms_ = now_ms + policy.backoff_ms(failures_, static_cast<std::uint64_t>(now_ms));
    is_fetching_ = false;
    reason_ = std::move(reason);
}

void token_cache::refused(std::uint64_t number) {
    if (number_ != number) return;
    token_.clear();
    renew_at_ms_ = INT64_MIN;
}

}  // namespace weir::connectors::http
