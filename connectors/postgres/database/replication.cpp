#include "connectors/postgres/database/replication.hpp"

#include <utility>

#include "base/time/clock.hpp"
#include "connect/limits/threads.hpp"
#include "connectors/postgres/database/copy_message.hpp"
#include "connectors/postgres/database/failure.hpp"

namespace weir::connectors::postgres {
namespace {

using std::chrono::milliseconds;

// How long the thread may not look at the queue, the server, or what was confirmed.
constexpr milliseconds step{100};

// Messages in a millisecond from which on a stream is dense.
constexpr std::int64_t dense_from = 10;
constexpr milliseconds density_window{4};
constexpr milliseconds gathering{1};

}  // namespace

replication::replication(std::unique_ptr<connection> session, replication_options options,
                         lsn flushed)
    : session_(std::move(session)),
      options_(std::move(options)),
      queue_(options_.queue_bytes),
      flushed_(flushed.bytes),
      reported_(flushed) {
    thread_ = connect::limits::start_thread([this] {
        try {
            run();
        } catch (const std::exception& thrown) {
            const std::scoped_lock lock(session_mutex_);
            end_with(failure_of_exception(thrown));
        }
    });
}

replication::~replication() {
    request_stop();
    {
        const std::scoped_lock lock(mutex_);
        stopping_ = true;
    }
    woken_.notify_one();
    thread_.join();
}

void replication::request_stop() {
    quiet_ = true;
    queue_.close();
    session_->nudge();
}

std::optional<std::string_view> replication::next(milliseconds timeout) {
    const auto until = clock::now() + timeout;
    while (true) {
        if (auto message = block_.next()) return message;
        if (quiet_) return std::nullopt;
        const auto left = std::chrono::ceil<milliseconds>(until - clock::now());
        const auto patience = std::max(left, milliseconds(0));
        // A stream may cease to be dense at any time; then nobody reads it but this thread.
        const bool dense = dense_;
        if (queue_.take(block_, dense ? std::min(patience, density_window) : milliseconds(0)))
            continue;
        if (!dense && !ended_ && read_here(patience)) continue;
        if (ended_ || left <= milliseconds(0)) return std::nullopt;
    }
}

// False when there was nothing in time.
bool replication::read_here(milliseconds timeout) {
    const std::scoped_lock lock(session_mutex_);
    // The other thread may have read meanwhile: that comes first.
    if (quiet_ || dense_ || ended_ || queue_.bytes() > 0) return true;
    block_.clear();
    auto failed = gather(block_, timeout);
    if (!failed) failed = report_if_due(std::exchange(reply_wanted_, false));
    if (failed) end_with(std::move(*failed));
    look_at_density();
    if (dense_) woken_.notify_one();
    return !block_.at_end();
}

std::optional<database_error> replication::error() const {
    if (!ended_ || has_next()) return std::nullopt;
    const std::scoped_lock lock(mutex_);
    return error_;
}

void replication::confirm(lsn flushed) {
    if (flushed.bytes > flushed_) flushed_ = flushed.bytes;
}

void replication::end_with(database_error why) {
    session_->hang_up();
    {
        const std::scoped_lock lock(mutex_);
        if (!error_) error_ = std::move(why);
    }
    ended_ = true;
    queue_.close();
    woken_.notify_one();
}

void replication::run() {
    while (rest()) {
        const std::unique_lock lock(session_mutex_, std::try_to_lock);
        // Whoever has it, or had it a moment ago, reads.
        if (!lock || (!dense_ && clock::now() - read_at_ < step)) continue;
        if (auto failed = read_ahead()) return end_with(std::move(*failed));
    }
    const std::scoped_lock lock(session_mutex_);
    if (!ended_) (void)report(false);
    if (!ended_) end_with({.text = "stopped", .retriable = true});
}

// Until there is something to do for this thread; false when there is nothing any more.
bool replication::rest() {
    std::unique_lock lock(mutex_);
    woken_.wait_for(lock, step, [this] { return stopping_ || dense_ || ended_; });
    return !stopping_ && !ended_;
}

// As long as the stream is dense, else once.
std::optional<database_error> replication::read_ahead() {
    message_block block;
    do {
        if (auto failed = gather(block, dense_ ? step : milliseconds(0))) {
            (void)hand_over(block);
            return failed;
        }
        if (auto failed = hand_over(block)) return failed;
        if (auto failed = report_if_due(std::exchange(reply_wanted_, false))) return failed;
        look_at_density();
    } while (dense_ && !quiet_);
    return std::nullopt;
}

// All that is there, up to a block, after waiting for the first message.
std::optional<database_error> replication::gather(message_block& into, milliseconds patience) {
    // The server sends each message by itself. To be woken for each costs more than to read it: of
    // a dense stream many are there a moment later.
    const bool gathers = dense_ && patience > milliseconds(0);
    auto message = session_->receive(gathers ? milliseconds(0) : patience);
    if (gathers && message && message->empty()) {
        std::this_thread::sleep_for(gathering);
        message = session_->receive(patience);
    }
    read_at_ = clock::now();
    if (message && !message->empty()) heard_at_ = read_at_;
    while (message && !message->empty()) {
        ++messages_;
        note(*message);
        if (!quiet_) {  // else nobody takes it any more
            if (into.empty()) into.reserve(message->size());
            into.add(*message);
        }
        if (into.size() >= options_.block_bytes || reply_wanted_) return std::nullopt;
        message = session_->receive(milliseconds(0));
    }
    if (message) return std::nullopt;
    return message.error();
}

void replication::look_at_density() {
    const auto now = clock::now();
    const auto since = std::chrono::floor<milliseconds>(now - density_since_);
    if (since < density_window) return;
    dense_ = messages_ >= dense_from * since.count();
    messages_ = 0;
    density_since_ = now;
}

void replication::note(std::string_view message) {
    if (message.front() != 'k') return;
    const auto parsed = parse_copy_message(message);
    const auto* alive = parsed ? std::get_if<keepalive>(&*parsed) : nullptr;
    if (alive != nullptr && alive->wants_reply) reply_wanted_ = true;
}

std::optional<database_error> replication::hand_over(message_block& block) {
    while (!block.empty() && !quiet_) {
        if (queue_.put(block, step)) break;
        // The queue is full: whoever is downstream is slow, the server must not think us dead.
        if (auto failed = report_if_due(std::exchange(reply_wanted_, false))) return failed;
        heard_at_ = clock::now();
    }
    return std::nullopt;
}

std::optional<database_error> replication::report_if_due(bool asked) {
    const auto now = clock::now();
    if (holds_up_server(now))
        return database_error{.text =
                                  "disconnected so that the server can shut down; changes that are "
                                  "not stored yet will be read again after it restarts",
                              .retriable = true};
    const auto silent = now - heard_at_;
    if (silent > options_.silence_max)
        return database_error{.text = "no message received from the server for " +
                                      std::to_string(options_.silence_max.count()) + " ms",
                              .retriable = true};
    const bool advanced = flushed_ != reported_.bytes;
    const auto since = now - reported_at_;
    if (!asked && since < options_.status_interval && !(advanced && since > step)) return {};
    // A server that is silent is asked to answer: its keepalive also says how far it is.
    return report(silent > options_.status_interval / 2);
}

bool replication::holds_up_server(clock::time_point now) {
    const bool ends = options_.server_ends && options_.server_ends();
    if (!ends || flushed_ != reported_.bytes) moved_at_ = now;
    return now - moved_at_ > options_.end_patience;
}

std::optional<database_error> replication::report(bool wants_reply) {
    reported_ = {flushed_};
    reported_at_ = clock::now();
    const auto update = status_update(reported_, base::wall_us(), wants_reply);
    auto sent = session_->send({update.data(), update.size()});
    if (!sent) return sent.error();
    return std::nullopt;
}

}  // namespace weir::connectors::postgres
