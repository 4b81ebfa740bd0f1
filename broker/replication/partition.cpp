#include "broker/replication/partition.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "broker/controller/core/features.hpp"

namespace weir::broker::replication {
namespace {

constexpr auto repair_patience = std::chrono::seconds(10);

}  // namespace

class partition::view final : public leader_view {
  public:
    explicit view(const partition& of) : image_(*of.context_.image) {
        now = of.is_sole_replica_ ? 0 : io::to_ms(of.home_.now());
        lag_ms_max = of.context_.lag_ms_max;
        end = of.log_->end_offset();
        high_watermark = of.high_watermark_;
        log_start = of.log_->start_offset();
    }

    bool is_active(node_id broker, std::int64_t epoch) const override {
        const auto* known = image_.broker(broker);
        return known && known->is_active() && (epoch == -1 || epoch == known->epoch);
    }

  private:
    const controller::metadata_image& image_;
};

partition::partition(partition_options options, std::unique_ptr<log::partition_log> log,
                     io::shard& home, shard_context& context)
    : options_(std::move(options)),
      log_(std::move(log)),
      home_(home),
      context_(context),
      high_watermark_(std::clamp(options_.high_watermark.value_or(log_->end_offset()),
                                 log_->start_offset(), log_->end_offset())),
      committed_(home) {}

void partition::end_term() {
    if (!leader_) return;
    leader_.reset();
    last_terms_high_watermark_ = high_watermark_;
    ++term_;
}

void partition::become(node_id self, const controller::partition_image& image) {
    const bool has_role = self != no_node;
    const bool is_named = has_role && image.leader == self;
    const auto epoch_before = std::exchange(leader_epoch_, image.leader_epoch);
    const bool is_other_epoch = epoch_before != leader_epoch_;
    is_sole_replica_ = image.replicas.size() <= 1;
    log_->set_replicated(!is_sole_replica_);
    is_under_replicated_ = !is_sole_replica_ && image.isr.size() < image.replicas.size();
    const bool has_elr =
        !image.elr.empty() && context_.image->feature_level(controller::elr_feature) > 0;
    isr_beside_elr_ = has_elr ? image.isr.size() : 0;
    replicas_ = image.replicas.size();
    settled_replicas_ = image.min_isr(std::numeric_limits<std::int32_t>::max());
    is_barred_ = is_named && leader_epoch_ == options_.barred_epoch;
    const bool leads = is_named && !is_barred_;
    // With a gap in the epochs, another node may have led meanwhile.
    if (!leads || (is_other_epoch && leader_epoch_ - 1 != epoch_before)) end_term();
    const auto size_before = leader_ ? leader_->committed().isr.size() : image.isr.size();
    if (leads) {
        if (const auto accepted = log_->accept_as_complete(); !accepted)
            flush_failed(accepted.error());
        if (!leader_ || is_other_epoch) leader_.emplace(self, log_->end_offset());
        leader_->assign(image.replicas,
                        {.isr = image.isr,
                         .partition_epoch = image.partition_epoch,
                         .is_recovering = image.is_recovering},
                        io::to_ms(home_.now()));
        count_isr_change(size_before);
    }
    const auto followed_before =
        std::exchange(followed_, has_role && !is_named ? image.leader : no_node);
    if (followed_ != no_node && (followed_ != followed_before || is_other_epoch)) {
        log_->forget_empty_epoch();
        leaders_high_watermark_ = high_watermark_;
        context_.to_follow.push_back(key());
        context_.has_work.notify_all();
    }
    review();
    wake();
}

void partition::count_isr_change(std::size_t size_before) {
    const auto size = leader_->committed().isr.size();
    context_.isr_expands += size > size_before ? 1 : 0;
    context_.isr_shrinks += size < size_before ? 1 : 0;
}

void partition::set_policy(const replica_policy& policy) {
    options_.policy = policy;
    advance();
    wake();
}

std::size_t partition::min_insync_replicas() const {
    const auto configured =
        static_cast<std::size_t>(std::max(1, options_.policy.min_insync_replicas));
    if (isr_beside_elr_ == 0) return std::min(configured, settled_replicas_);
    // The controller relies on the high watermark standing still. It may count another minimum:
    // Kafka's includes the replicas that a reassignment is adding.
    return std::min(std::max(configured, isr_beside_elr_ + 1), replicas_);
}

bool partition::has_enough_replicas() const {
    return leader_ && leader_->committed().isr.size() >= min_insync_replicas();
}

error_code partition::check_epoch(broker::leader_epoch claimed) const {
    if (log_->is_offline()) return error_code::kafka_storage_error;
    if (context_.is_deposed) return error_code::not_leader_or_follower;
    if (claimed == no_leader_epoch || claimed == leader_epoch_) return error_code::none;
    return claimed < leader_epoch_ ? error_code::fenced_leader_epoch
                                   : error_code::unknown_leader_epoch;
}

error_code partition::check_leader(broker::leader_epoch claimed) const {
    const auto error = check_epoch(claimed);
    return error != error_code::none || leader_ ? error : error_code::not_leader_or_follower;
}

error_code partition::check_reader(broker::leader_epoch claimed) const {
    const bool is_usable_copy = followed_ != no_node && !log_->is_incomplete();
    return is_usable_copy ? check_epoch(claimed) : check_leader(claimed);
}

log::append_context partition::context_of(const append_manner& manner) const {
    return {.epoch = leader_epoch_,
            .wall_ms = home_.wall_ms(),
            .origin = manner.origin,
            .produce_version = manner.produce_version,
            .transactional = manner.transactional,
            .may_wait = options_.durable_commit && !manner.is_told_at_once};
}

partition::append_outcome partition::append(base::mutable_bytes batch,
                                            const append_manner& manner) {
    return announce(log_->append_as_leader(batch, context_of(manner)));
}

offset partition::last_stable_offset() const {
    auto stable = log_->last_stable_offset(high_watermark_);
    for (const auto& each : undecided_)
        stable = std::min(stable, each.first);
    return std::max(stable, log_->start_offset());
}

partition::append_outcome partition::append_marker(const log::marker_wish& wish, bool is_decided) {
    const auto stable_before = last_stable_offset();
    const auto first = log_->producers().find(wish.producer).open_since;
    auto outcome =
        log_->append_marker(wish, context_of({.origin = log::append_origin::coordinator}));
    if (outcome && !(is_decided && is_sole_replica_) && first != no_offset) {
        undecided_.push_back({.first = first, .end = outcome->last_offset + 1});
    }
    outcome = announce(std::move(outcome));
    if (last_stable_offset() > stable_before) wake_for(stable_before);
    return outcome;
}

// Tells those who wait what an append has changed.
partition::append_outcome partition::announce(append_outcome outcome) {
    if (outcome && !options_.durable_commit) advance();
    if (outcome && !is_sole_replica_) {
        for (auto* each : watchers_) {
            if (each->reads_uncommitted()) each->partition_advanced();
        }
    }
    wake_if_failed();
    return outcome;
}

void partition::flushed(offset until, bool in_journal) {
    log_->flushed(until, in_journal);
    if (options_.durable_commit) advance();
    if (!leader_) committed_.notify_all();
}

void partition::flush_failed(const io::disk_error& error) {
    log_->failed(error);
    wake_if_failed();
}

void partition::wake_if_failed() {
    if (!log_->is_offline() || failure_told_) return;
    failure_told_ = true;
    context_.went_offline.notify_all();
    wake();
}

offset partition::durable_end() const {
    return options_.durable_commit ? log_->flushed_offset() : log_->end_offset();
}

void partition::advance() {
    if (log_->is_offline()) return;
    const auto reached =
        leader_ ? leader_->committable(durable_end(), min_insync_replicas(), view(*this))
                : std::min(durable_end(), leaders_high_watermark_);
    if (reached <= high_watermark_) return;
    const auto stable_before = last_stable_offset();
    high_watermark_ = reached;
    std::erase_if(undecided_, [reached](const auto& each) { return each.end <= reached; });
    wake_for(stable_before);
}

void partition::wake_for(offset stable_before) {
    const bool is_stable = last_stable_offset() == stable_before;
    committed_.notify_all();
    for (auto* each : watchers_) {
        if (!is_stable || !each->reads_committed()) each->partition_advanced();
    }
}

void partition::wake() {
    committed_.notify_all();
    for (auto* each : watchers_)
        each->partition_advanced();
}

// Why a request that was accepted in `term` cannot wait any longer.
error_code partition::check_term(std::uint64_t term) const {
    if (log_->is_offline()) return error_code::kafka_storage_error;
    if (closed_ && !context_.image->partition(id(), index())) {
        return error_code::unknown_topic_or_partition;
    }
    const bool has_ended = closed_ || term != term_ || context_.is_deposed;
    return has_ended ? error_code::not_leader_or_follower : error_code::none;
}

io::task<error_code> partition::wait_committed(commit_point point, io::time_point deadline) {
    for (bool in_time = true;; in_time = co_await committed_.wait_until(deadline)) {
        if (point.term == term_ && high_watermark_ >= point.until) co_return error_code::none;
        if (point.term + 1 == term_ && last_terms_high_watermark_ >= point.until) {
            co_return error_code::none;
        }
        if (const auto error = check_term(point.term); error != error_code::none) co_return error;
        if (!has_enough_replicas()) co_return error_code::not_enough_replicas_after_append;
        if (!in_time) co_return error_code::request_timed_out;
    }
}

io::task<error_code> partition::wait_deleted(offset start, io::time_point deadline) {
    const auto term = term_;
    for (bool in_time = true;; in_time = co_await committed_.wait_until(deadline)) {
        if (const auto error = check_term(term); error != error_code::none) co_return error;
        if (!leader_) co_return error_code::not_leader_or_follower;
        // A replica that could be elected would serve the records again.
        const auto* state = context_.image->partition(id(), index());
        const auto has_deleted = [&](const follower_state& each) {
            const bool is_eligible = leader_->is_in_sync(each.id) ||
                                     (state && controller::has_node(state->elr, each.id));
            return each.log_start >= start || (!is_eligible && !view(*this).is_active(each.id, -1));
        };
        if (std::ranges::all_of(leader_->followers(), has_deleted)) co_return error_code::none;
        if (!in_time) co_return error_code::request_timed_out;
    }
}

std::expected<fetched, error_code> partition::fetch(const fetch_wish& wish) {
    const auto bound = wish.committed_only ? last_stable_offset() : high_watermark_;
    auto answer = read(wish, bound, !is_sole_replica_);
    // Clients stop at this error, and a repair normally takes milliseconds.
    const bool awaits_repair = !answer && answer.error() == error_code::corrupt_message &&
                               damage_ && home_.now() < damage_found_at_ + repair_patience;
    return awaits_repair ? read(wish, wish.from, false) : answer;
}

std::expected<fetched, error_code> partition::read(const fetch_wish& wish, offset bound,
                                                   bool checks) {
    fetched answer{.high_watermark = high_watermark_,
                   .last_stable = last_stable_offset(),
                   .log_start = log_->start_offset()};
    if (log_->is_offline()) return std::unexpected(error_code::kafka_storage_error);
    if (wish.from < answer.log_start || wish.from > log_->end_offset()) {
        return std::unexpected(error_code::offset_out_of_range);
    }
    if (wish.from >= bound) return answer;
    auto slice = log_->read(wish.from, wish.max_bytes, bound, wish.at_least_one_batch);
    if (checks && slice && slice->length > 0) {
        slice->length = log_->whole_length(*slice, wish.from, home_.wall_ms());
        if (slice->length == 0) slice = std::unexpected(error_code::corrupt_message);
    }
    if (!slice && slice.error() == error_code::corrupt_message) check_for_damage(wish.from);
    wake_if_failed();
    if (log_->is_offline()) return std::unexpected(error_code::kafka_storage_error);
    if (!slice) return std::unexpected(slice.error());
    if (wish.committed_only && slice->length > 0) {
        auto aborted = log_->aborted_in(*slice, wish.from, bound);
        if (!aborted) return std::unexpected(aborted.error());
        answer.aborted = std::move(*aborted);
    }
    answer.slice = std::move(*slice);
    answer.has_records = answer.slice.length > 0 && wish.from < log_->records_end();
    return answer;
}

log::epoch_end partition::end_of_epoch(broker::leader_epoch asked) const {
    const auto& epochs = log_->epochs();
    if (asked <= epochs.latest() || asked > leader_epoch_) {
        return epochs.end_of(asked, log_->end_offset());
    }
    // The current epoch has no records yet.
    const bool is_known = asked == leader_epoch_ || epochs.latest() == no_leader_epoch;
    return {.epoch = is_known ? asked : epochs.latest(), .end = log_->end_offset()};
}

error_code partition::note_fetch(const follower_fetch& fetch) {
    const auto* broker = context_.image->broker(fetch.follower);
    if (broker && fetch.broker_epoch != -1 && fetch.broker_epoch < broker->epoch) {
        return error_code::not_leader_or_follower;
    }
    const auto* known = leader_->follower(fetch.follower);
    if (!known) return error_code::unknown_leader_epoch;  // this node's metadata may be late
    const bool has_deleted = fetch.log_start > known->log_start;
    // Batches are sent unchecked. A follower asks for the same one again if it fails its checksum.
    const bool has_rejected = known->has_got_records && known->end == fetch.from;
    if (has_rejected) check_for_damage(fetch.from);
    leader_->on_fetch(fetch, view(*this));
    if (has_deleted) committed_.notify_all();
    if (!leader_->is_in_sync(fetch.follower)) propose();
    advance();
    return error_code::none;
}

std::expected<fetched, error_code> partition::fetch_for(node_id follower, const fetch_wish& wish) {
    auto* known = leader_->follower(follower);
    if (!known) return std::unexpected(error_code::unknown_leader_epoch);
    auto answer = read(wish, log_->end_offset(), false);  // followers check what they append
    if (!answer) return answer;
    answer->has_records = known->has_got_records = answer->slice.length > 0;
    known->read = {answer->high_watermark, answer->log_start};
    answer->has_news = known->read != known->told;
    return answer;
}

void partition::check_for_damage(offset from) {
    if (is_sole_replica_ || damage_) return;
    damage_ = log_->find_damage(from);
    wake_if_failed();
    if (!damage_) return;
    damage_found_at_ = home_.now();
    base::log_error("{}: the batch at offset {} is damaged; copying it from another replica",
                    log_->directory(), *damage_);
    context_.to_repair.push_back(key());
    context_.has_work.notify_all();
}

void partition::repaired(offset end) {
    damage_.reset();
    check_for_damage(end);
    wake();
}

void partition::propose() {
    if (!leader_->review(view(*this))) return;
    context_.to_propose.push_back(key());
    context_.has_work.notify_all();
}

void partition::review() {
    if (!leader_ || log_->is_offline()) return;
    propose();
    advance();
    committed_.notify_all();
}

void partition::on_isr_answer(error_code error, isr_state state, bool was_repeated) {
    const auto size_before = leader_->committed().isr.size();
    leader_->on_answer(error, std::move(state), was_repeated, io::to_ms(home_.now()));
    count_isr_change(size_before);
    advance();
    wake();
}

bool partition::follows(node_id leader, broker::leader_epoch epoch) const {
    return followed_ == leader && leader_epoch_ == epoch && !closed_ && !log_->is_offline();
}

io::disk_result<log::replicated> partition::append_from_leader(base::bytes_view batches) {
    is_fresh_copy_ = is_fresh_copy_ || log_->end_offset() == log_->start_offset();
    auto done = log_->append_as_follower(batches, context_of({}));
    if (done) std::ranges::copy(done->transactions, std::back_inserter(undecided_));
    wake_if_failed();
    return done;
}

void partition::follow_offsets(offset high_watermark, offset log_start) {
    leaders_high_watermark_ = std::min(high_watermark, log_->end_offset());
    if (log_->end_offset() >= high_watermark) is_fresh_copy_ = false;
    advance();
    if (log_start <= log_->start_offset()) return;
    (void)log_->delete_records(std::min(log_start, high_watermark_), high_watermark_);
}

io::task<void> partition::wait_durable() {
    while (!is_durable() && followed_ != no_node && !closed_ && !log_->is_offline())
        co_await committed_.wait();
}

void partition::log_was_cut() {
    high_watermark_ = std::clamp(high_watermark_, log_->start_offset(), log_->end_offset());
    leaders_high_watermark_ = high_watermark_;
    std::erase_if(undecided_, [this](const auto& each) {
        return each.end > log_->end_offset() || each.end <= high_watermark_;
    });
    wake_if_failed();
}

void partition::close() {
    closed_ = true;
    wake();
    watchers_.clear();
}

}  // namespace weir::broker::replication
