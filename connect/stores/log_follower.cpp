#include "connect/stores/log_follower.hpp"

#include <algorithm>
#include <utility>

#include "base/log.hpp"
#include "base/time/clock.hpp"

namespace weir::connect::stores {
namespace {

// The thread also asks for the end by itself, to notice an outage or a deleted topic.
constexpr kafka::milliseconds check_interval{2000};
constexpr kafka::milliseconds query_backoff{50};
// A broker that lags may not know a topic. It counts as deleted after it was missing for so long.
constexpr std::int64_t missing_ms_min = 2000;
constexpr std::int64_t silent_query_ms_max = 3000;
// After a longer outage, tombstones may be gone. This is far below any usual delete.retention.ms.
constexpr std::int64_t outage_ms_max = 10'000;
constexpr std::int64_t retention_check_interval_ms = 10'000;

// Kafka's error codes.
constexpr std::int16_t offset_out_of_range = 1;
constexpr std::int16_t inconsistent_topic_id = 103;

std::string retention_problem(const std::string& topic) {
    return "the topic " + topic + " loses records to retention; set its cleanup.policy to compact";
}

}  // namespace

log_follower::log_follower(const log_options& log)
    : log_(log),
      records_(log, isolation::committed, [this](const auto& problem) { on_problem(problem); }),
      ends_(log, isolation::committed),
      thread_([this] { run(); }) {}

log_follower::~log_follower() {
    close();
}

void log_follower::close() {
    {
        const std::lock_guard lock(mutex_);
        is_closed_ = true;
    }
    changed_.notify_all();
    wake_.raise();
    std::call_once(joined_, [this] { thread_.join(); });
}

void log_follower::run() {
    for (wake_.clear(); !is_closed_; wake_.clear()) {
        if (begin_query()) continue_query();
        const auto wait = answered_query_ < begun_query_ ? query_backoff : check_interval;
        if (generation_ != 0) {
            read(wait);
            continue;
        }
        std::unique_lock lock(mutex_);
        changed_.wait_for(lock, wait, [this] {
            return is_closed_ || (answered_query_ == begun_query_ && wanted_query_ > begun_query_);
        });
    }
}

// Returns whether a query is under way.
bool log_follower::begin_query() {
    const std::lock_guard lock(mutex_);
    if (answered_query_ < begun_query_) return true;
    const auto now_ms = base::steady_ms();
    const bool is_watching = generation_count_ > 0 || (query_error_ && !is_denied(*query_error_));
    const bool is_due = is_watching && now_ms >= next_query_ms_;
    if (wanted_query_ <= begun_query_ && !is_due) return false;
    ++begun_query_;
    query_began_ms_ = now_ms;
    next_query_ms_ = now_ms + check_interval.count();
    return true;
}

void log_follower::on_contact() {
    const auto now_ms = base::steady_ms();
    const bool was_cut_off = now_ms - std::exchange(contact_ms_, now_ms) > outage_ms_max;
    missing_since_ms_ = 0;
    if (generation_ == 0) {
        generation_ = ++generation_count_;
        next_retention_check_ms_ = now_ms + check_interval.count();
        wake_.raise();  // an empty topic is loaded without waiting for a Fetch
    } else if (was_cut_off && next_offset_ > 0 && !keys_.is_scanning()) {
        keys_.begin_scan(next_offset_);
        records_.close();
        next_offset_ = fetched_end_ = 0;
        const std::lock_guard lock(mutex_);
        may_lack_deletions_ = true;
    } else if (now_ms >= next_retention_check_ms_) {
        check_retention();
    }
}

void log_follower::check_retention() {
    const auto rules = ends_.find_rules();
    if (rules && !expires_.exchange(rules->has_delete_policy) && expires_)
        base::log_warn("{}", retention_problem(log_.topic));
    // The right DescribeConfigs is optional.
    const bool is_allowed = rules || !is_denied(rules.error());
    next_retention_check_ms_ = is_allowed ? contact_ms_ + retention_check_interval_ms : INT64_MAX;
}

void log_follower::continue_query() {
    auto end = ends_.find_end();
    const bool is_missing = !end && end.error().kind == kafka::client_errc::unknown_topic;
    if (end) {
        on_contact();
    } else if (is_missing && generation_ != 0) {
        const auto now_ms = base::steady_ms();
        if (missing_since_ms_ == 0) missing_since_ms_ = now_ms;
        if (now_ms - missing_since_ms_ >= missing_ms_min) start_over("was deleted");
    }
    if (is_missing && generation_ == 0) {
        end = 0;
        if (!std::exchange(was_loaded_, true)) log_.on_update({.is_loaded = true});
    }
    const std::lock_guard lock(mutex_);
    if (end) {
        end_ = *end;
        query_error_.reset();
        // On an idle topic, no Fetch would show that an error has passed.
        if (position_ >= end_ && read_error_ && !is_denied(*read_error_)) read_error_.reset();
    } else {
        query_error_ = end.error();
        if (!is_lasting(end.error())) return;
    }
    answered_query_ = begun_query_;
    answered_generation_ = generation_;
    if (wanted_query_ > begun_query_) wake_.raise();
    changed_.notify_all();
}

void log_follower::on_record(const kafka::message& record) {
    // librdkafka returns to the beginning without an error.
    if (record.offset < next_offset_) is_replaced_ = true;
    next_offset_ = record.offset + 1;
    if (!record.key) {
        if (!std::exchange(has_warned_, true))
            base::log_warn("the topic {} has records without a key; skipping them", log_.topic);
        return;
    }
    auto& added = update_.records.emplace_back();
    added.key = base::as_text(*record.key);
    if (record.value) added.value = base::as_text(*record.value);
    added.offset = record.offset;
    if (!keys_.add(added)) return update_.records.pop_back();
    for (const auto& each : record.headers()) {
        if (each.key == write_id_header && each.value)
            write_ids_.emplace_back(base::as_text(*each.value));
    }
}

void log_follower::on_problem(const kafka::consumer::problem& problem) {
    const auto& error = problem.error;
    wake_.raise();  // the built-in reader returns early only for records
    const std::lock_guard lock(mutex_);
    if (error.kind == kafka::client_errc::end_of_partition) {
        if (problem.offset < position_) is_replaced_ = true;
        fetched_end_ = problem.offset;
        read_error_.reset();
    } else if (error.code == offset_out_of_range || error.code == inconsistent_topic_id) {
        is_replaced_ = true;
    } else if (!problem.topic.empty()) {
        read_error_ = error;
    }
}

void log_follower::read(kafka::milliseconds wait) {
    const auto polled =
        records_.read(wait, wake_.number(), [this](const auto& record) { on_record(record); });
    if (!polled) {
        on_problem({.error = polled.error(), .topic = log_.topic});
        std::this_thread::sleep_for(query_backoff);
    }
    if (keys_.is_scanning() && !is_replaced_) {
        if (fetched_end_ == 0) return;
        is_replaced_ = !keys_.end_scan(update_.records);
    }
    if (is_replaced_) return start_over("was recreated or truncated");
    // The end also passes transaction markers and aborted records.
    next_offset_ = std::max(next_offset_, fetched_end_);
    update_.is_loaded = was_loaded_ || next_offset_ >= end_;
    const bool has_loaded = std::exchange(was_loaded_, update_.is_loaded) != update_.is_loaded;
    if (has_loaded || !update_.records.empty()) log_.on_update(std::exchange(update_, {}));
    const std::lock_guard lock(mutex_);
    if (position_ != next_offset_) missing_since_ms_ = 0;
    position_ = next_offset_;
    may_lack_deletions_ = false;
    if (std::ranges::count(write_ids_, expected_write_) > 0) expected_write_.clear();
    write_ids_.clear();
    changed_.notify_all();
}

void log_follower::start_over(std::string_view reason) {
    base::log_warn("the topic {} {}; its earlier records are lost", log_.topic, reason);
    records_.close();
    ends_.close();
    update_ = {};
    keys_ = {};
    expires_ = false;
    write_ids_.clear();
    next_offset_ = fetched_end_ = missing_since_ms_ = 0;
    is_replaced_ = was_loaded_ = false;
    {
        const std::lock_guard lock(mutex_);
        generation_ = 0;
        position_ = -1;
        read_error_.reset();
        wanted_query_ = begun_query_ + 1;
    }
    log_.on_update({.is_reset = true});
    changed_.notify_all();
}

kafka::client_result<void> log_follower::await(std::unique_lock<std::mutex>& lock, deadline until,
                                               const std::function<bool()>& is_done) {
    changed_.wait_until(lock, until, [&] { return is_closed_ || is_done(); });
    if (is_done()) return {};
    kafka::client_error error{.kind = kafka::client_errc::timed_out,
                              .text = "its leader did not answer in time"};
    if (read_error_) error = *read_error_;
    if (query_error_) error = *query_error_;
    if (is_closed_) error = {.text = "the worker is stopping"};
    return std::unexpected(std::move(error));
}

kafka::client_result<void> log_follower::read_to_end(deadline until) {
    std::unique_lock lock(mutex_);
    for (;;) {
        const auto query = wanted_query_ = begun_query_ + 1;
        changed_.notify_all();
        wake_.raise();
        auto done = await(lock, until, [&] { return answered_query_ >= query; });
        if (!done) return done;
        if (query_error_ && is_lasting(*query_error_)) return std::unexpected(*query_error_);
        const auto end = end_;
        const auto generation = generation_.load();
        // After a reset, only a later query says whether the topic is missing.
        if (generation != answered_generation_) continue;
        if (generation == 0) return {};
        const auto is_refused = [this] { return read_error_ && is_denied(*read_error_); };
        done = await(lock, until,
                     [&] { return has_reached(end) || generation_ != generation || is_refused(); });
        if (is_refused()) return std::unexpected(*read_error_);
        if (!done || generation_ == generation) return done;
    }
}

kafka::client_result<void> log_follower::await_offset(std::int64_t offset, deadline until) {
    std::unique_lock lock(mutex_);
    return await(lock, until, [&] { return has_reached(offset); });
}

void log_follower::expect_write(std::string id) {
    const std::lock_guard lock(mutex_);
    expected_write_ = std::move(id);
}

kafka::client_result<void> log_follower::await_write(deadline until) {
    std::unique_lock lock(mutex_);
    return await(lock, until, [this] { return expected_write_.empty(); });
}

std::string log_follower::problem() const {
    const std::lock_guard lock(mutex_);
    const bool is_late = base::steady_ms() - query_began_ms_ >= silent_query_ms_max;
    const bool has_failed = query_error_ && (is_late || is_lasting(*query_error_));
    const auto& error = has_failed ? query_error_ : read_error_;
    if (error) return log_error(log_, "read", *error).text;
    return expires_ ? retention_problem(log_.topic) : std::string();
}

}  // namespace weir::connect::stores
