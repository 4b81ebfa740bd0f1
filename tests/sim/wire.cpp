#include "tests/sim/wire.hpp"

#include <algorithm>

#include "broker/io/condition.hpp"

namespace weir::sim {
namespace {

std::unexpected<io::network_error> failure(io::network_errc code, const char* text) {
    return std::unexpected(io::network_error{.code = code, .message = text});
}

}  // namespace

// One side of a connection.
class wire::end {
  public:
    explicit end(shard& on) : home(on), host(on.owner().host.number), changed(on) {}

    shard& home;
    int host;
    std::shared_ptr<end> other;  // null once this side is closed
    io::endpoint peer;
    bool has_dialed = false;
    base::bytes inbox;
    bool has_ended = false;
    bool is_reset = false;
    io::time_point last_arrival;
    io::condition changed;
};

class wire::socket final : public io::connection {
  public:
    socket(wire& on, std::shared_ptr<end> own) : wire_(on), own_(std::move(own)) {}
    ~socket() override { close(); }

    io::task<io::network_result<std::size_t>> read_some(base::mutable_bytes into) override {
        while (is_open() && own_->inbox.empty() && !own_->has_ended)
            co_await own_->changed.wait();
        if (!is_open()) co_return failure(io::network_errc::closed, "the connection is closed");
        auto& inbox = own_->inbox;
        const auto count = std::min(into.size(), inbox.size());
        std::copy_n(inbox.begin(), count, into.begin());
        inbox.erase(inbox.begin(), inbox.begin() + static_cast<std::ptrdiff_t>(count));
        moved_ += count;
        co_return count;
    }
    io::task<io::network_result<void>> write(std::span<const base::bytes_view> pieces,
                                             bool /*more*/) override {
        base::bytes all;
        for (const auto& each : pieces)
            all.insert(all.end(), each.begin(), each.end());
        co_return transmit(std::move(all));
    }
    io::task<io::network_result<void>> send_file(const io::file& from, std::uint64_t position,
                                                 std::uint64_t length) override {
        base::bytes all(length);
        if (from.read_at(position, all).value_or(0) != length) {
            co_return failure(io::network_errc::other, "the file is shorter than expected");
        }
        co_return transmit(std::move(all));
    }
    void end_writing() override {
        if (!own_->other) return;
        wire_.send(*own_, [to = own_->other] {
            to->has_ended = true;
            to->changed.notify_all();
        });
    }
    void close() override {
        end_writing();
        own_->other = nullptr;
        own_->changed.notify_all();
    }
    const io::endpoint& peer() const override { return own_->peer; }
    std::uint64_t moved() const override { return moved_; }

  private:
    bool is_open() const { return own_->other && !own_->is_reset; }
    io::network_result<void> transmit(base::bytes data) {
        if (!is_open()) return failure(io::network_errc::closed, "the connection is closed");
        moved_ += data.size();
        if (own_->host != 0 && own_->other->host != 0) wire_.bytes_between_nodes += data.size();
        wire_.world_.record(data);
        wire_.repeat_later(*own_, data);
        wire_.send(*own_, [to = own_->other, data = std::move(data)] {
            to->inbox.insert(to->inbox.end(), data.begin(), data.end());
            to->changed.notify_all();
        });
        return {};
    }

    wire& wire_;
    std::shared_ptr<end> own_;
    std::uint64_t moved_ = 0;
};

class wire::dialer final : public io::connector {
  public:
    dialer(wire& on, shard& home) : wire_(on), home_(home) {}

    io::task<io::network_result<std::unique_ptr<io::connection>>> connect(
        io::endpoint where, io::time_point deadline) override {
        const int own = home_.owner().host.number;
        const int host = where.host.back() - '0';
        const auto answered = std::max(wire_.arrival(own, host), wire_.arrival(host, own));
        co_await io::sleep_until(home_, std::min(answered, deadline));
        if (answered > deadline) co_return failure(io::network_errc::timed_out, "timed out");
        auto opened = wire_.open(home_, host, where.port);
        if (!opened) co_return failure(io::network_errc::refused, "connection refused");
        opened->peer = std::move(where);
        co_return std::make_unique<socket>(wire_, std::move(opened));
    }

  private:
    wire& wire_;
    shard& home_;
};

std::unique_ptr<io::connector> wire::connector_for(shard& of) {
    return std::make_unique<dialer>(*this, of);
}

io::time_point wire::arrival(int from, int to) {
    const bool is_lost = from != to && world_.random().below(1000) < quality.losses;
    const auto delay =
        is_lost ? world_.between(200ms, 3s) : world_.between(20us, quality.delay_max);
    return std::max(world_.now(), cut_until_[{from, to}]) + delay;
}

void wire::send(end& from, action at_peer) {
    auto& to = *from.other;
    from.last_arrival = std::max(from.last_arrival, arrival(from.host, to.host));
    world_.at(from.last_arrival, &to.home.owner(), &to.home, std::move(at_peer));
}

std::shared_ptr<wire::end> wire::open(shard& from, int host, std::uint16_t port) {
    const auto found = listeners_.find({host, port});
    if (found == listeners_.end()) return nullptr;
    auto near = std::make_shared<end>(from);
    auto far = std::make_shared<end>(found->second.choose_shard());
    near->other = far;
    near->has_dialed = true;
    far->other = near;
    far->peer = {.host = "n" + std::to_string(near->host), .port = 50'000};
    ends_.push_back(near);
    ends_.push_back(far);
    send(*near, [this, far, serve = found->second.serve] {
        serve(far->home, std::make_unique<socket>(*this, far));
    });
    return near;
}

// As if a request had been sent on a connection that the sender has given up long since.
void wire::repeat_later(const end& from, const base::bytes& request) {
    if (!from.has_dialed || from.host == 0) return;
    if (world_.random().below(1000) >= quality.duplicates) return;
    auto repeat = [this, &home = from.home, host = from.other->host, port = from.peer.port,
                   request] {
        const auto near = open(home, host, port);
        if (!near) return;
        send(*near, [to = near->other, request] {
            to->inbox = request;
            to->has_ended = true;
            to->changed.notify_all();
        });
        near->other = nullptr;
    };
    world_.after(world_.between(1ms, 5s), std::move(repeat));
}

void wire::cut(int from, int to, io::duration time) {
    auto& until = cut_until_[{from, to}];
    until = std::max(until, world_.now() + time);
}

void wire::reset(int host, std::uint64_t percent) {
    const auto break_off = [](const std::shared_ptr<end>& side) {
        return [side] {
            side->is_reset = true;
            side->changed.notify_all();
        };
    };
    std::erase_if(ends_, [](const auto& each) { return each.expired(); });
    for (const auto& each : ends_) {
        const auto own = each.lock();
        if (own->host != host || !own->other || own->is_reset || !world_.chance(percent)) continue;
        send(*own, break_off(own->other));
        world_.at(world_.now(), &own->home.owner(), &own->home, break_off(own));
    }
}

}  // namespace weir::sim
