#include "connect/files/s3/transport.hpp"

#include "base/time/clock.hpp"

namespace weir::connect::files::s3 {
namespace {

constexpr std::int64_t late_after_ms = 5000;
constexpr std::int64_t stopping_ms_max = 3000;
constexpr std::int64_t check_every_ms = 200;

}  // namespace

transport::transport(http::client::client_options options, const request_watch& watch)
    : options_(std::move(options)), watch_(watch) {
    // A signature is valid for one host only.
    options_.follows_redirects = false;
}

http::client::answer transport::send(http::client::request request) {
    std::unique_ptr<http::client::client> client;
    if (const std::scoped_lock lock(mutex_); !idle_.empty()) {
        client = std::move(idle_.back());
        idle_.pop_back();
    }
    if (!client) {
        auto made = http::client::client::make(options_);
        if (!made) return {.failure = std::move(made.error())};
        client = std::move(*made);
    }
    const auto late = "no response from " + request.to.origin();
    const auto began_ms = base::steady_ms();
    client->start(std::move(request));
    for (bool is_reported = false;;) {
        if (const auto& arrived = client->wait(check_every_ms); !arrived.empty()) {
            auto out = arrived.front();
            const std::scoped_lock lock(mutex_);
            idle_.push_back(std::move(client));
            return out;
        }
        const auto took_ms = base::steady_ms() - began_ms;
        if (watch_.is_stopping && took_ms >= stopping_ms_max)
            return {.failure = late + " while the task stops", .took_ms = took_ms};
        if (took_ms >= late_after_ms && !std::exchange(is_reported, true))
            watch_.host.retrying(late + " for 5 s");
    }
}

}  // namespace weir::connect::files::s3
