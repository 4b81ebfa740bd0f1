#include "broker/network/key_refresher.hpp"

#include "base/log.hpp"

namespace weir::broker::network {

key_refresher::key_refresher(io::shard& on, security::sasl::token_validator& tokens,
                             std::string listener)
    : shard_(on),
      tokens_(tokens),
      listener_(std::move(listener)),
      stopped_(on),
      thread_(on, "jwks") {}

io::task<void> key_refresher::refresh() {
    std::expected<void, std::string> loaded;
    auto load = [&] { loaded = tokens_.refresh(); };
    co_await io::run_blocking(shard_, thread_, load);
    refreshed_at_ = shard_.now();
    failure_ = loaded ? "" : loaded.error();
    if (loaded) {
        if (warned_at_) base::log_info("listener {}: loaded the JWKS", listener_);
        warned_at_.reset();
    } else if (!warned_at_ || refreshed_at_ - *warned_at_ > std::chrono::minutes(1)) {
        warned_at_ = refreshed_at_;
        base::log_warn(
            "listener {}: cannot load the JWKS (sasl.oauthbearer.jwks.endpoint.url): {}; retrying",
            listener_, loaded.error());
    }
}

io::task<void> key_refresher::run() {
    constexpr auto poll_interval = std::chrono::milliseconds(250);
    while (!is_stopped_) {
        co_await stopped_.wait_until(shard_.now() + poll_interval);
        const auto elapsed_ms = io::to_ms(shard_.now()) - io::to_ms(refreshed_at_);
        if (!is_stopped_ && tokens_.is_refresh_due(elapsed_ms)) co_await refresh();
    }
}

std::string key_refresher::trouble() const {
    if (failure_.empty() || has_keys()) return {};
    return fmt::format(
        "listener {} accepts no token: cannot load the JWKS (sasl.oauthbearer.jwks.endpoint.url): "
        "{}\n",
        listener_, failure_);
}

void key_refresher::stop() {
    is_stopped_ = true;
    stopped_.notify_all();
}

}  // namespace weir::broker::network
