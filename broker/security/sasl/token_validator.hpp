// token_validator: checks the signature and the claims of a JWT (RFC 7519) against the latest keys.
// All shards may validate while one other thread refreshes the keys.
#pragma once

#include <atomic>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace weir::broker::security::sasl {

class key_set;

struct token_rules {
    std::string issuer = {};                  // empty: any
    std::vector<std::string> audiences = {};  // empty: any
    std::string subject_claim = "sub";
    std::int64_t clock_skew_ms = 30'000;
};

struct key_source {
    std::function<std::expected<std::string, std::string>()> read;  // the JWKS; it may block
    std::int64_t refresh_ms = 3'600'000;
    // The pause after a failure, and between the refreshes that unknown keys cause.
    std::int64_t retry_ms = 5000;
};

struct valid_token {
    std::string subject;
    std::int64_t lifetime_ms = 0;  // above 0
};

class token_validator {
  public:
    // Rejects every token until refresh() has succeeded.
    token_validator(token_rules rules, key_source source);

    // The error is for the log. It does not contain the token.
    std::expected<valid_token, std::string> validate(std::string_view token, std::int64_t wall_ms);

    // False while every token is rejected for lack of a key.
    bool has_keys() const;
    // `elapsed_ms` counts from the last refresh.
    bool is_refresh_due(std::int64_t elapsed_ms) const;
    // Blocks. If the JWKS cannot be read, the previous keys stay in use.
    std::expected<void, std::string> refresh();

  private:
    const token_rules rules_;
    const key_source source_;
    std::atomic<std::shared_ptr<const key_set>> keys_;
    std::atomic<bool> needs_keys_ = true;
};

}  // namespace weir::broker::security::sasl
