#include "broker/controller/broker_watch.hpp"

#include <array>

namespace weir::broker::controller {
namespace {

constexpr auto probe_time_max = std::chrono::milliseconds(300);
// A dying process may accept one more connection; a broker at its limit closes each at once.
constexpr io::duration probe_pause_min = std::chrono::milliseconds(5);
constexpr io::duration probe_pause_max = std::chrono::seconds(1);

}  // namespace

broker_watch::broker_watch(rpc::dialer dialer, node_id self, std::string listener,
                           std::function<void()> on_gone)
    : dialer_(std::move(dialer)),
      self_(self),
      listener_(std::move(listener)),
      on_gone_(std::move(on_gone)),
      dropped_(dialer_.home),
      tasks_(dialer_.home) {}

void broker_watch::drop(watched& broker) {
    broker.is_dropped = true;
    if (broker.socket != nullptr) broker.socket->close();
    dropped_.notify_all();
}

void broker_watch::update(const metadata_image& image) {
    std::erase_if(brokers_, [&](const auto& each) {
        const auto* broker = image.broker(each.first);
        const bool is_current = broker && !broker->fenced && broker->epoch == each.second->epoch;
        if (!is_current) drop(*each.second);
        return !is_current;
    });
    for (const auto& [id, broker] : image.brokers()) {
        if (id == self_ || broker.fenced || broker.endpoints.empty() || brokers_.contains(id))
            continue;
        const auto* preferred = broker.endpoint(listener_);
        const auto& endpoint = preferred ? *preferred : broker.endpoints.front();
        auto& made = brokers_[id] = std::make_shared<watched>(watched{
            .epoch = broker.epoch, .address = {.host = endpoint.host, .port = endpoint.port}});
        tasks_.spawn(watch(made));
    }
}

std::vector<std::pair<node_id, std::int64_t>> broker_watch::take_gone() {
    std::vector<std::pair<node_id, std::int64_t>> gone;
    for (auto& [id, broker] : brokers_) {
        if (std::exchange(broker->is_gone, false)) gone.emplace_back(id, broker->epoch);
    }
    return gone;
}

io::task<void> broker_watch::watch(std::shared_ptr<watched> broker) {
    auto& home = dialer_.home;
    bool was_connected = false;
    auto pause = probe_pause_min;
    while (!broker->is_dropped) {
        const auto began = home.now();
        auto connecting = dialer_.network.connect(broker->address, began + probe_time_max);
        const auto socket = co_await std::move(connecting);
        if (broker->is_dropped) break;
        if (socket) {
            broker->is_gone = false;
            broker->socket = socket->get();
            std::array<std::byte, 1> nothing{};
            (void)co_await (*socket)->read_some(nothing);
            broker->socket = nullptr;
        } else if (was_connected) {
            broker->is_gone = true;
            on_gone_();
        }
        if (socket && (!was_connected || home.now() - began > probe_pause_max))
            pause = probe_pause_min;
        was_connected = socket.has_value();
        if (!broker->is_dropped) (void)co_await dropped_.wait_until(home.now() + pause);
        pause = std::min(pause * 2, probe_pause_max);
    }
}

io::task<void> broker_watch::stop() {
    update({});
    co_await tasks_.join();
}

}  // namespace weir::broker::controller
