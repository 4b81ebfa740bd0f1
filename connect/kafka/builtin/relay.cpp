#include "connect/kafka/builtin/relay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <thread>

#include "base/time/clock.hpp"
#include "broker/client/tunnel.hpp"
#include "connect/kafka/builtin/conversions.hpp"
#include "connect/kafka/builtin/security.hpp"
#include "connect/limits/threads.hpp"

namespace weir::connect::kafka::builtin {

struct relay::connection {
    std::optional<broker::client::socket> local;  // empty once the thread has finished
    base::bytes address;
    std::string name;
    bool is_up = false;
    std::atomic<bool> holds_requests = false;
    std::jthread thread = {};
};

relay::relay() = default;

relay::~relay() {
    for (auto& each : connections_)
        each.thread.join();
}

client_result<std::unique_ptr<relay>> relay::create(client_options& options) {
    auto security = take_security(options);
    if (!security) return std::unexpected(security.error());
    if (!*security) return nullptr;
    // The library would warn that a socket pair is not TCP. The real socket has these options.
    options.settings.emplace_back("socket.nagle.disable", "false");
    options.settings.emplace_back("socket.keepalive.enable", "false");
    std::unique_ptr<relay> made(new relay);
    made->security_ = std::move(*security);
    made->client_id_ = value_of(options.settings, "client.id");
    made->has_acks_ = value_of(options.settings, "acks") != "0" &&
                      value_of(options.settings, "request.required.acks") != "0";
    made->on_log_ = options.on_log;
    return made;
}

int relay::connect(int descriptor, base::bytes_view address, std::string_view name) {
    auto local = broker::client::socket::pair_with(descriptor);
    if (!local) return EMFILE;
    const std::lock_guard lock(mutex_);
    connections_.remove_if([](const connection& each) { return !each.local; });
    // It is listed only once it has a thread.
    std::list<connection> started(1);
    auto& added = started.front();
    added.local = std::move(*local);
    added.address = base::to_bytes(address);
    added.name = name;
    auto thread = limits::try_start_thread([this, &added] { run(added); });
    if (!thread) {
        trouble_ = std::move(thread.error());
        return EAGAIN;
    }
    added.thread = std::move(*thread);
    connections_.splice(connections_.end(), started);
    return 0;
}

void relay::run(connection& which) {
    namespace client = broker::client;
    if (!which.local) return;
    auto& local = *which.local;
    client::outcome<void> ended;
    if (auto connecting = client::socket::connect(which.address)) {
        auto host = which.name.substr(0, which.name.rfind(':'));
        if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
        client::secure_socket remote(std::move(*connecting),
                                     {.client_id = client_id_, .security = security_}, host);
        const auto on_response = [&] {
            const std::lock_guard lock(mutex_);
            which.is_up = true;
            refusal_.reset();
            trouble_.clear();
        };
        ended = client::run_tunnel(local, remote, on_response, which.holds_requests);
    } else {
        ended = std::unexpected(
            client::failure{.kind = client::failure_kind::unreachable, .text = connecting.error()});
    }
    if (!ended) {
        auto error = error_from(ended.error());
        error.text = fmt::format("{}: {}", which.name, error.text);
        // The library itself reports the end of a connection that worked.
        if (!which.is_up || error.is_refusal()) note_failure(error);
    }
    const std::lock_guard lock(mutex_);
    which.is_up = false;
    which.local.reset();
}

void relay::note_failure(const client_error& error) {
    constexpr std::int64_t log_interval_ms = 30'000;
    {
        const std::lock_guard lock(mutex_);
        if (error.is_refusal()) refusal_ = error;
        const bool is_repeated = !std::exchange(trouble_, error.text).empty();
        if (is_repeated && base::steady_ms() < log_again_at_ms_) return;
        log_again_at_ms_ = base::steady_ms() + log_interval_ms;
    }
    if (on_log_) on_log_({.level = log_level::error, .facility = "FAIL", .text = error.text});
}

bool relay::holds_requests() const {
    const std::lock_guard lock(mutex_);
    for (const auto& each : connections_) {
        if (!each.local) continue;
        // In the order in which the bytes move, so that none is missed.
        broker::client::waited_for unread{.number = each.local->number()};
        broker::client::wait_for({&unread, 1}, 0);
        if (unread.ready || each.holds_requests) return true;
    }
    return false;
}

bool relay::flush(milliseconds timeout) const {
    const auto deadline_ms = base::steady_ms() + timeout.count();
    while (!has_acks_ && holds_requests()) {
        if (base::steady_ms() >= deadline_ms) return false;
        std::this_thread::sleep_for(milliseconds(1));
    }
    return true;
}

bool relay::is_connected() const {
    const std::lock_guard lock(mutex_);
    return std::ranges::any_of(connections_, &connection::is_up);
}

std::optional<client_error> relay::take_refusal() {
    const std::lock_guard lock(mutex_);
    return std::exchange(refusal_, std::nullopt);
}

std::string relay::trouble() const {
    const std::lock_guard lock(mutex_);
    return trouble_;
}

}  // namespace weir::connect::kafka::builtin
