#include "broker/replication/replica_fetcher.hpp"

#include <algorithm>
#include <cerrno>

#include "base/log.hpp"
#include "broker/protocol/messages/fetch_request.hpp"
#include "broker/protocol/messages/fetch_response.hpp"
#include "broker/protocol/messages/list_offsets_request.hpp"
#include "broker/protocol/messages/list_offsets_response.hpp"

namespace weir::broker::replication {
namespace {

// From this version on, a Fetch has the follower's broker epoch (KIP-903).
constexpr std::int16_t first_version_with_epoch = 15;
constexpr std::int64_t latest_offset = -1;
constexpr std::int64_t earliest_offset = -2;
// A leader that fails is normally replaced before this.
constexpr auto report_after = std::chrono::seconds(10);
constexpr auto report_interval = std::chrono::seconds(60);

// Whether compaction has removed records from these batches, which follow the offset `next`.
bool shows_compaction(base::bytes_view batches, offset next) {
    while (const auto batch = protocol::batch_view::parse(batches)) {
        if (batch->base_offset() > next || batch->count() <= batch->last_offset_delta()) {
            return batch->crc_matches();
        }
        next = batch->next_offset();
        batches = batches.subspan(batch->size());
    }
    return false;
}

}  // namespace

replica_fetcher::replica_fetcher(const rpc::dialer& dialer, replica_manager& replicas,
                                 node_id leader, const fetcher_options& options, throttle& limit)
    : home_(dialer.home),
      replicas_(replicas),
      leader_(leader),
      options_(options),
      throttle_(limit),
      link_(dialer),
      changed_(home_),
      tasks_(home_) {
    tasks_.spawn(run());
}

void replica_fetcher::add(const partition_ref& what) {
    added_.push_back({.replica = what,
                      .epoch = what->leader_epoch(),
                      .core = follower_core(options_.backoff_ms_max)});
    // The leader may hold the running Fetch for half a second, and writes wait for this replica.
    if (std::exchange(is_fetching_, false)) link_.reset();
    changed_.notify_all();
}

io::task<void> replica_fetcher::stop() {
    is_stopping_ = true;
    changed_.notify_all();
    co_await link_.stop();
    co_await tasks_.join();
}

std::int64_t replica_fetcher::lag_max() const {
    std::int64_t most = 0;
    for (const auto& [key, each] : partitions_)
        most = std::max(most, each.lag);
    return most;
}

void replica_fetcher::take_added() {
    if (!added_.empty()) session_.restart();
    for (auto& each : std::exchange(added_, {})) {
        // As the leader, it may have appended records that nobody was waiting for.
        if (!each.replica->is_durable()) replicas_.appended(each.replica);
        const auto key = each.replica->key();
        partitions_.insert_or_assign(key, std::move(each));
    }
    std::erase_if(partitions_, [this](const auto& each) {
        return !each.second.replica->follows(leader_, each.second.epoch);
    });
}

io::task<void> replica_fetcher::run() {
    while (!is_stopping_) {
        take_added();
        for (auto& [key, each] : partitions_) {
            if (replicas_.was_here_before(key)) {
                // The journal may have batches of the earlier replica; an empty cut cancels them.
                const auto nothing = [](log::partition_log&) { return io::disk_result<void>(); };
                co_await replicas_.cut(each.replica, each.epoch, nothing);
            }
            if (each.replica->log().is_incomplete()) co_await copy_again(each);
            if (!each.replica->is_durable()) co_await each.replica->wait_durable();
        }
        if (!added_.empty() || is_stopping_) continue;
        protocol::fetch_request request;
        const auto next_due = fill(request);
        if (!request.topics.empty()) {
            co_await fetch(std::move(request));
        } else if (partitions_.empty()) {
            link_.reset();
            failing_since_.reset();
            co_await changed_.wait();
        } else {
            (void)co_await changed_.wait_until(next_due);
        }
    }
}

bool replica_fetcher::is_throttled(const partition& replica) const {
    if (!replica.policy().is_throttled_as_follower) return false;
    const auto* state = replicas_.image().partition(replica.id(), replica.index());
    return state && !controller::has_node(state->isr, replicas_.self());
}

// Returns when the partitions that were left out are due.
io::time_point replica_fetcher::fill(protocol::fetch_request& request) {
    const auto now = home_.now();
    auto next_due = now + std::chrono::milliseconds(std::max(1, options_.wait_ms_max));
    if (partitions_.empty()) return next_due;
    // The first partitions get the bytes of a full response, so each has its turn at the front.
    auto at =
        std::next(partitions_.begin(), static_cast<std::ptrdiff_t>(rounds_++ % partitions_.size()));
    for (auto left = partitions_.size(); left > 0; --left, ++at) {
        if (at == partitions_.end()) at = partitions_.begin();
        auto& [key, each] = *at;
        const auto& replica = *each.replica;
        each.asked_from = no_offset;
        auto due = io::from_ms(each.core.due_ms());
        if (is_throttled(replica)) due = std::max(due, throttle_.free_at());
        if (due > now) next_due = std::min(next_due, due);
        if (due > now || !replica.follows(leader_, each.epoch) || !replica.is_durable()) continue;
        if (replicas_.was_here_before(key) || replica.log().is_incomplete()) continue;
        if (request.topics.empty() || request.topics.back().topic_id != key.topic) {
            request.topics.emplace_back().topic_id = key.topic;
        }
        each.asked_from = replica.log().end_offset();
        request.topics.back().partitions.push_back(
            {.partition = key.index,
             .current_leader_epoch = each.epoch,
             .fetch_offset = each.asked_from,
             .last_fetched_epoch = replica.log().epochs().latest(),
             .log_start_offset = replica.log().start_offset(),
             .partition_max_bytes = options_.partition_bytes_max});
    }
    const auto* self = replicas_.image().broker(replicas_.self());
    request.replica_state = {.replica_id = replicas_.self(),
                             .replica_epoch = self ? self->epoch : -1};
    request.max_wait_ms = static_cast<std::int32_t>(
        std::chrono::ceil<std::chrono::milliseconds>(next_due - now).count());
    request.min_bytes = 1;
    request.max_bytes = options_.response_bytes_max;
    return next_due;
}

std::optional<io::endpoint> replica_fetcher::address() const {
    return address_of(replicas_.image(), leader_, options_.listener);
}

void replica_fetcher::report(const std::string& problem) {
    if (!failing_since_) failing_since_ = home_.now();
    if (home_.now() - *failing_since_ < report_after || std::exchange(has_reported_, true)) return;
    base::log_warn("cannot replicate {} partitions from broker {} for {} s: {}", partitions_.size(),
                   leader_, report_after.count(), problem);
}

io::task<void> replica_fetcher::fetch(protocol::fetch_request request) {
    const auto to = address();
    rpc::rpc_result<rpc::answer<protocol::fetch_response>> response = std::unexpected(
        rpc::rpc_error{.message = to ? "" : "it has no listener named " + options_.listener});
    session_.shorten(request);
    is_fetching_ = true;
    if (to) {
        auto calling =
            link_.call<protocol::fetch_response>(*to, request,
                                                 {.deadline = home_.now() + options_.timeout,
                                                  .versions = {.min = first_version_with_epoch}});
        response = co_await std::move(calling);
    }
    const bool was_interrupted = !std::exchange(is_fetching_, false);
    if (!response || response->body.error_code != error_code::none) {
        session_.restart();
        // A leader may drop a session at any time.
        const bool lacks_session =
            response && (response->body.error_code == error_code::fetch_session_id_not_found ||
                         response->body.error_code == error_code::invalid_fetch_session_epoch);
        if (was_interrupted || is_stopping_ || lacks_session) co_return;
        report(response ? fmt::format("{}", response->body.error_code) : response.error().message);
        for (auto& [key, each] : partitions_)
            each.core.on_failure(now_ms());
        co_return;
    }
    failing_since_.reset();
    has_reported_ = false;
    session_.on_response(response->body.session_id);
    for (const auto& each : take(response->body)) {
        // The high watermark and the log start were not taken, and a session sends them only once.
        session_.restart();
        co_await carry_out(each);
    }
    link_.recycle(std::move(response->frame));
    report_stalls();
    // The next Fetch confirms the new log starts, and a crash must not undo them.
    if (std::exchange(has_moved_start_, false)) (void)co_await options_.save_checkpoints();
}

void replica_fetcher::note_stall(followed& of, std::string_view reason) {
    if (!of.stalled_since) of.stalled_since = home_.now();
    if (home_.now() - *of.stalled_since < report_after) return;
    const auto& log = of.replica->log();
    stalls_.push_back(
        fmt::format("{} at offset {}: {}", log.directory(), log.end_offset(), reason));
}

void replica_fetcher::report_stalls() {
    const auto stalls = std::exchange(stalls_, {});
    if (stalls.empty() || home_.now() < next_stall_report_) return;
    next_stall_report_ = home_.now() + report_interval;
    base::log_warn("cannot replicate {} partitions from broker {} for {} s or more; {}",
                   stalls.size(), leader_, report_after.count(), stalls.front());
}

std::vector<replica_fetcher::repair> replica_fetcher::take(
    const protocol::fetch_response& response) {
    std::vector<repair> repairs;
    bool has_refusal = false;
    for (const auto& topic : response.responses) {
        for (const auto& answer : topic.partitions) {
            const partition_key key{.topic = topic.topic_id, .index = answer.partition_index};
            const auto found = partitions_.find(key);
            if (found == partitions_.end()) continue;
            auto& each = found->second;
            const auto asked_from = std::exchange(each.asked_from, no_offset);
            const bool is_current = each.replica->follows(leader_, each.epoch) &&
                                    each.replica->log().end_offset() == asked_from;
            if (!is_current) {
                session_.restart();  // the leader would not repeat these offsets
                continue;
            }
            const log::epoch_end diverging{.epoch = answer.diverging_epoch.epoch,
                                           .end = answer.diverging_epoch.end_offset};
            const auto step =
                each.core.on_response(answer.error_code, diverging.end != no_offset, now_ms());
            auto& replica = *each.replica;
            const auto batches = answer.records.memory;
            if (step == follower_step::wait) {
                note_stall(each, error_name(answer.error_code));
                has_refusal = true;
            } else if (step != follower_step::append) {
                repairs.push_back({.key = key, .step = step, .diverging = diverging});
            } else if (asked_from > replica.log().start_offset() && !replica.is_fresh_copy() &&
                       shows_compaction(batches, asked_from)) {
                repairs.push_back({.key = key,
                                   .step = follower_step::truncate,
                                   .restart_at = answer.log_start_offset,
                                   .starts_anew = true});
            } else if (const auto needed = append(each, batches)) {
                repairs.push_back(*needed);
            } else {
                const auto start = replica.log().start_offset();
                replica.follow_offsets(answer.high_watermark, answer.log_start_offset);
                has_moved_start_ = has_moved_start_ || replica.log().start_offset() > start;
                each.lag = answer.high_watermark - replica.log().end_offset();
            }
        }
    }
    const auto is_stalled = [](const auto& each) { return each.second.stalled_since.has_value(); };
    if (has_refusal && std::ranges::all_of(partitions_, is_stalled)) link_.doubt_peer();
    return repairs;
}

std::optional<replica_fetcher::repair> replica_fetcher::append(followed& to,
                                                               base::bytes_view batches) {
    auto& replica = *to.replica;
    if (batches.empty()) {
        to.core.on_progress();
        to.stalled_since.reset();
        return std::nullopt;
    }
    const auto done = replica.append_from_leader(batches);
    if (!done) return std::nullopt;
    if (done->bytes > 0) replicas_.appended(to.replica);
    bytes_in_ += done->bytes;
    if (is_throttled(replica)) throttle_.record(done->bytes, home_.now());
    done->bytes > 0 ? to.core.on_progress() : to.core.on_failure(now_ms());
    if (done->bytes > 0) to.stalled_since.reset();
    if (done->why == log::replicated::stop::damaged) note_stall(to, "its batch is damaged");
    if (done->why != log::replicated::stop::begins_below) return std::nullopt;
    // The leader's log start lies inside a batch, and this log was restarted there.
    return repair{.key = replica.key(),
                  .step = follower_step::truncate,
                  .restart_at = protocol::batch_view::unchecked(batches).base_offset(),
                  .batches = batches};
}

io::task<void> replica_fetcher::carry_out(repair what) {
    auto& of = partitions_.at(what.key);
    const auto& log = of.replica->log();
    bool is_done = false;
    if (what.step == follower_step::reposition) {
        is_done = co_await reposition(of);
    } else if (what.starts_anew) {
        // The leader may have removed the tombstones and markers for records that are here.
        base::log_info(
            "{}: broker {} has compacted records that this replica lacks; copying the "
            "whole log again",
            log.directory(), leader_);
        is_done = co_await cut(of, what.restart_at, true);
    } else if (what.restart_at != no_offset) {
        is_done = co_await cut(of, what.restart_at, what.restart_at <= log.start_offset());
        // They cannot be fetched again: the first begins below the leader's log start.
        if (is_done && of.replica->follows(leader_, of.epoch)) (void)append(of, what.batches);
    } else if (const auto end = log.epochs().common_end(what.diverging, log.end_offset());
               end < log.end_offset()) {
        is_done = co_await cut(of, end, false);
    }
    if (!is_done) of.core.on_failure(now_ms());
}

// Before the first Fetch, which could make this replica a member of the ISR.
io::task<void> replica_fetcher::copy_again(followed& of) {
    if (now_ms() < of.core.due_ms()) co_return;
    const auto start = co_await ask_offset(of, earliest_offset);
    if (!co_await cut(of, start, true)) of.core.on_failure(now_ms());
}

io::task<bool> replica_fetcher::reposition(followed& of) {
    const auto start = co_await ask_offset(of, earliest_offset);
    if (start > of.replica->log().end_offset()) co_return co_await cut(of, start, true);
    const auto end = co_await ask_offset(of, latest_offset);
    if (end < offset(0) || end >= of.replica->log().end_offset()) co_return false;
    co_return co_await cut(of, end, false);
}

// no_offset if the leader does not answer.
io::task<offset> replica_fetcher::ask_offset(const followed& of, std::int64_t which) {
    const auto to = address();
    if (!to) co_return no_offset;
    protocol::list_offsets_request request;
    request.replica_id = replicas_.self();
    request.topics.emplace_back().name = of.replica->topic();
    request.topics.front().partitions.push_back({.partition_index = of.replica->index(),
                                                 .current_leader_epoch = of.epoch,
                                                 .timestamp = which});
    auto calling = link_.call<protocol::list_offsets_response>(
        *to, request, {.deadline = home_.now() + options_.timeout});
    const auto response = co_await std::move(calling);
    if (!response || response->body.topics.empty()) co_return no_offset;
    const auto& answers = response->body.topics.front().partitions;
    const bool is_good = !answers.empty() && answers.front().error_code == error_code::none;
    co_return is_good ? answers.front().offset : no_offset;
}

io::task<bool> replica_fetcher::cut(const followed& of, offset at, bool restarts) {
    const auto& replica = of.replica;
    const auto end = replica->log().end_offset();
    const auto committed = replica->high_watermark();
    auto cutting = replicas_.cut(replica, of.epoch, [at, restarts](log::partition_log& log) {
        return restarts ? log.restart_at(at) : log.truncate_to(at);
    });
    if (at < offset(0) || !co_await std::move(cutting)) co_return false;
    const auto& directory = replica->log().directory();
    if (!restarts && at >= committed) {
        base::log_info(
            "{}: removed the uncommitted offsets {} to {}, which broker {} does not have",
            directory, at, end - 1, leader_);
        co_return true;
    }
    if (!restarts) {
        base::log_warn("{}: removed the committed offsets {} to {}, which broker {} does not have",
                       directory, at, committed - 1, leader_);
    }
    // The checkpoints must not vouch for offsets that are now written again.
    if (co_await options_.save_checkpoints()) co_return true;
    replica->flush_failed({.code = ECANCELED, .message = "the checkpoint files cannot be written"});
    co_return false;
}

}  // namespace weir::broker::replication
