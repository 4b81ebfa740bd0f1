#include "broker/raft/quorum.hpp"

#include <algorithm>
#include <cerrno>

#include "base/log.hpp"
#include "broker/protocol/batch_builder.hpp"

namespace weir::broker::raft {
namespace {

constexpr auto reopen_interval = std::chrono::seconds(1);
constexpr auto handover_time_max = std::chrono::milliseconds(500);
// A timer for a deadline that never comes must not overflow the clock.
constexpr time_ms timer_ms_max = 3'600'000;
// A leader commits nothing while its own sync hangs.
constexpr auto sync_time_max = std::chrono::seconds(10);

}  // namespace

quorum::quorum(io::shard& home, metadata_log& log, quorum_settings settings, std::uint64_t seed)
    : home_(home),
      log_(log),
      settings_(std::move(settings)),
      random_(seed),
      high_watermark_(log.committed_at_open()),
      changed_(home) {
    log_.set_replicated(!is_only_voter());
    make_core();
    log_.on_change([this] { settle(); });
}

std::vector<node_id> quorum::voters() const {
    std::vector<node_id> ids;
    ids.reserve(settings_.voters.size());
    for (const auto& [id, address] : settings_.voters)
        ids.push_back(id);
    return ids;
}

void quorum::make_core() {
    core_.emplace(quorum_options{.self = settings_.self,
                                 .voters = voters(),
                                 .election_timeout_ms = settings_.election_timeout_ms,
                                 .fetch_timeout_ms = settings_.fetch_timeout_ms},
                  log_.state().election, log_.tip(), io::to_ms(home_.now()), random_.next());
    if (is_only_voter() && core_->role() != role::leader) {
        log_.fail({.code = EOVERFLOW,
                   .message = fmt::format("{}: the leader epoch {} cannot be increased further",
                                          metadata_directory, core_->stored().epoch)});
    }
    settle();
}

void quorum::settle() {
    if (is_leader() && !is_only_voter() && log_.sync_time() > sync_time_max) {
        base::log_warn("giving up the lead of the metadata quorum: a sync has taken more than {} s",
                       sync_time_max.count());
        core_->resign(io::to_ms(home_.now()));
    }
    if (core_->stored() != log_.state().election) {
        log_.store({.election = core_->stored(), .voters = voters()});
    }
    if (is_leader() && opened_ != epoch()) {
        opened_ = epoch();
        log_.append(leader_change_batch(settings_.self, voters(), core_->granting_voters(),
                                        home_.wall_ms()),
                    opened_);
    }
    core_->log_changed(log_.tip());
    high_watermark_ = std::max(high_watermark_, core_->high_watermark());
    if (const auto& snapshot = log_.snapshot()) {
        high_watermark_ = std::max(high_watermark_, snapshot->end);
    }
    if (timed_ && high_watermark_ >= timed_->end) {
        ++commits_;
        commit_time_ += home_.now() - std::exchange(timed_, std::nullopt)->at;
    }
    report_leader();
    set_timer();
    changed_.notify_all();
}

void quorum::report_leader() {
    if (leader() == no_node || reported_ == epoch() || is_only_voter()) return;
    reported_ = epoch();
    base::log_info("node {} leads the metadata quorum in epoch {}", leader(), epoch());
}

void quorum::set_timer() {
    if (is_stopped_) return;
    if (log_.is_offline()) {
        timer_ = home_.call_at(home_.now() + reopen_interval, [this] {
            log_.come_back(high_watermark_) ? make_core() : set_timer();
        });
        return;
    }
    const auto due = std::min(core_->deadline(), io::to_ms(home_.now()) + timer_ms_max);
    timer_ = home_.call_at(
        io::from_ms(due), [this] { step([](quorum_core& core, time_ms now) { core.tick(now); }); });
}

std::expected<offset, append_errc> quorum::append(leader_epoch epoch,
                                                  const std::vector<base::bytes>& values) {
    if (log_.is_offline()) return std::unexpected(append_errc::offline);
    if (!is_leader() || epoch != this->epoch()) return std::unexpected(append_errc::not_leader);
    protocol::batch_builder builder;
    for (const auto& value : values)
        builder.add(home_.wall_ms(), std::nullopt, value);
    log_.append(builder.finish({}), epoch);
    if (log_.is_offline()) return std::unexpected(append_errc::offline);
    const auto end = log_.tip().end;
    if (!timed_) timed_ = {.end = end, .at = home_.now()};
    settle();
    return end;
}

io::task<void> quorum::retire() {
    const bool hands_over = is_leader() && !is_only_voter();
    if (is_only_voter()) co_return;
    step([](quorum_core& core, time_ms now) { core.retire(now); });
    // This node's vote may be needed for the successor.
    const auto deadline = home_.now() + handover_time_max;
    while (hands_over && leader() == no_node && home_.now() < deadline)
        (void)co_await changed_.wait_until(deadline);
}

void quorum::stop() {
    is_stopped_ = true;
    timer_.reset();
}

std::optional<std::string> check_voters(const metadata_log& log, const quorum_settings& settings) {
    for (const auto each : log.state().voters) {
        if (settings.voters.contains(each)) continue;
        return fmt::format(
            "the data belongs to a quorum with the voters {}, but controller.quorum.voters lacks "
            "node {}; list all of them, because a smaller quorum could lose committed metadata",
            fmt::join(log.state().voters, ", "), each);
    }
    return std::nullopt;
}

}  // namespace weir::broker::raft
