#include "broker/network/server.hpp"

#include "base/log.hpp"
#include "broker/network/key_refresher.hpp"
#include "broker/network/listener_guard.hpp"

namespace weir::broker::network {
namespace {

// How long a stop waits for clients to take the answers to what they have asked for.
constexpr io::duration answers_wait_max = std::chrono::seconds(1);

}  // namespace

shared_limits::shared_limits(std::span<io::asio_shard* const> shards, std::size_t request_memory,
                             const connection_maxima& maxima)
    : connections(maxima) {
    const memory_limits each{.size = request_memory / shards.size()};
    for (auto* shard : shards)
        memory.push_back(std::make_unique<memory_budget>(*shard, each));
}

// What a server has on one shard; used on that shard only.
struct server::shard_part {
    shard_part(io::asio_shard& on, frame_handler handler, const server_options& options,
               memory_budget& memory)
        : shard(on),
          handle(std::move(handler)),
          options(options),
          budget(memory),
          guard(on, options.security),
          group(on) {}

    io::task<void> serve(std::unique_ptr<client_connection> connection,
                         std::function<void()> when_gone) {
        auto& served = *connection;
        const auto id = served.info().id;
        connections.emplace(id, std::move(connection));
        served.info().guard = &guard;
        if (guard.needs_login()) co_await served.secure();
        co_await served.run();
        connections.erase(id);
        when_gone();
    }

    // Closes connections whose clients did nothing for connections.max.idle.ms: neither asked nor
    // read what they had asked for.
    void close_idle() {
        const auto now = shard.now();
        std::vector<client_connection*> idle;
        for (auto& [id, each] : connections) {
            if (now - each->last_active() > options.idle_max) idle.push_back(each.get());
        }
        for (auto* each : idle)
            each->close();
        schedule();
    }
    void schedule() {
        const auto pause = std::min<io::duration>(options.idle_max / 4, std::chrono::seconds(30));
        sweep = shard.call_at(shard.now() + pause, [this] { close_idle(); });
    }
    void close_all() {
        for (auto& [id, each] : connections)
            each->close();
    }
    // An unfinished login could still succeed with a revoked password.
    void close_sessions(const std::set<std::string>& users) {
        for (auto& [id, each] : connections) {
            const auto* login = each->info().login;
            if (login == nullptr) continue;
            if (login->user().empty() || users.contains(login->user())) each->close();
        }
    }
    // What was appended is answered: a producer that is not told would have to send it again.
    void finish() {
        for (auto& [id, each] : connections)
            each->finish();
        sweep = shard.call_at(shard.now() + answers_wait_max, [this] { close_all(); });
    }
    io::task<bool> join() {
        co_await group.join();
        sweep.reset();
        co_return true;
    }

    io::asio_shard& shard;
    frame_handler handle;
    const server_options& options;
    memory_budget& budget;
    traffic counters;
    listener_guard guard;
    std::unordered_map<std::uint64_t, std::unique_ptr<client_connection>> connections;
    std::unique_ptr<io::timer> sweep;
    io::task_group group;
};

server::server(std::span<io::asio_shard* const> shards, std::vector<frame_handler> handlers,
               shared_limits& limits, server_options options)
    : shards_(shards), limits_(limits), options_(std::move(options)), accepting_(*shards.front()) {
    for (std::size_t index = 0; index < shards.size(); ++index) {
        parts_.push_back(std::make_unique<shard_part>(*shards[index], std::move(handlers[index]),
                                                      options_, *limits_.memory[index]));
    }
}

server::~server() = default;

io::network_result<io::endpoint> server::listen() {
    auto listener = io::tcp_listener::listen(*shards_.front(), options_.listen);
    if (!listener) return std::unexpected(listener.error());
    listener_ = std::move(*listener);
    return listener_->local();
}

void server::start() {
    for (auto& part : parts_) {
        part->shard.post([&part] { part->schedule(); });
    }
    for (const auto& each : parts_.front()->guard.settings().mechanisms) {
        if (!each.tokens || key_refresher_) continue;
        key_refresher_ =
            std::make_unique<key_refresher>(*shards_.front(), *each.tokens, options_.listener_name);
    }
    accepting_.spawn(accept_loop());
}

io::task<void> server::accept_loop() {
    if (key_refresher_) {
        // Clients do not retry a rejected token, so the first ones wait for the keys.
        co_await key_refresher_->refresh();
        accepting_.spawn(key_refresher_->run());
    }
    for (;;) {
        auto socket = co_await listener_->accept();
        if (!socket) co_return;
        auto& home = *shards_.front();
        const auto time =
            limits_.hold_time ? limits_.hold_time(socket->peer().host) : io::duration();
        if (time > io::duration()) {
            hold(std::move(*socket), time);
            continue;
        }
        if (!options_.is_for_brokers) {
            co_await io::sleep_until(home, limits_.connections.reserve_turn(home.now()));
        }
        if (admit(*socket)) hand_over(std::move(*socket));
    }
}

// Closing at once would only make the client connect again. If too many are held, the oldest is
// closed early.
void server::hold(io::accepted_socket socket, io::duration time) {
    constexpr std::size_t held_max = 256;
    held_.resize(held_max);
    auto& home = *shards_.front();
    auto close = [held = std::optional(std::move(socket))]() mutable { held.reset(); };
    held_[held_count_++ % held_max] = home.call_at(home.now() + time, std::move(close));
}

bool server::admit(const io::accepted_socket& socket) {
    const auto& host = socket.peer().host;
    const auto entered = limits_.connections.enter(host, options_.is_for_brokers);
    if (entered) {
        ++open_;
        ++accepted_;
        return true;
    }
    ++refused_;
    const auto now = shards_.front()->now();
    if (now - warned_at_ > std::chrono::seconds(1)) {
        warned_at_ = now;
        base::log_warn("listener {}: connection from {} refused: {} is reached ({} refused so far)",
                       options_.listener_name, host, entered.error(), refused_);
    }
    return false;
}

void server::hand_over(io::accepted_socket socket) {
    auto& part = *parts_[turn_++ % parts_.size()];
    const auto id = accepted_;
    part.shard.post([this, &part, id, socket = std::move(socket)]() mutable {
        const auto host = socket.peer().host;
        auto connection = std::make_unique<client_connection>(
            part.shard, std::move(socket).adopt(part.shard), part.budget, options_.limits,
            part.handle, part.counters);
        connection->info().id = id;
        connection->info().listener = options_.listener_name;
        auto when_gone = [this, host] { shards_.front()->post([this, host] { left(host); }); };
        part.group.spawn(part.serve(std::move(connection), std::move(when_gone)));
    });
}

void server::left(const std::string& host) {
    --open_;
    limits_.connections.leave(host);
}

io::task<void> server::stop() {
    if (listener_) listener_->close();
    if (key_refresher_) key_refresher_->stop();
    co_await accepting_.join();
    held_.clear();
    auto& home = *shards_.front();
    for (auto& part : parts_) {
        auto finish = [&part] { part->finish(); };
        co_await io::submit<decltype(finish)>(home, part->shard, std::move(finish));
    }
    for (auto& part : parts_) {
        auto ending = part->join();
        co_await io::run_on(home, part->shard, std::move(ending));
    }
}

io::task<void> server::replace_users(std::shared_ptr<const security::listener_security> next,
                                     std::set<std::string> revoked) {
    options_.security = next;
    for (auto& part : parts_) {
        auto replace = [&part, &next, &revoked] {
            part->guard.replace_settings(next);
            if (!revoked.empty()) part->close_sessions(revoked);
        };
        co_await io::submit<decltype(replace)>(*shards_.front(), part->shard, std::move(replace));
    }
}

io::task<server_counts> server::counts() {
    server_counts sums{.connections = open_, .accepted = accepted_, .refused = refused_};
    for (auto& part : parts_) {
        auto read = [&part] { return std::pair(part->counters, part->guard.counts()); };
        const auto [counters, logins] =
            co_await io::submit(*shards_.front(), part->shard, std::move(read));
        sums.bytes_in += counters.bytes_in;
        sums.bytes_out += counters.bytes_out;
        sums.logins.succeeded += logins.succeeded;
        sums.logins.renewed += logins.renewed;
        sums.logins.failed += logins.failed;
        sums.logins.expired += logins.expired;
    }
    co_return sums;
}

}  // namespace weir::broker::network
