#include "connect/herder/config_topic.hpp"

#include <utility>

#include "base/log.hpp"
#include "connect/herder/topic_access.hpp"

namespace weir::connect::herder {
namespace {

constexpr milliseconds request_write_max{15'000};
// A lone worker pauses a connector without its cluster after this time.
constexpr milliseconds lone_target_write_max{3000};
constexpr milliseconds background_write_max{5000};
constexpr milliseconds lone_load_max{1000};
constexpr milliseconds config_retry_pause{250};
constexpr milliseconds denied_retry_pause{3000};

std::unexpected<error> cluster_error(const kafka::client_error& cause) {
    return rejection(stores::is_denied(cause) ? errc::denied : errc::unavailable, cause.text);
}

}  // namespace

config_topic::config_topic(shared_core& core, identity self, const driver_options& options)
    : core_(core),
      self_(std::move(self)),
      options_(options),
      is_needed_(self_.needs_config),
      cluster_id_(options.worker.cluster_id),
      log_(log_options_of(topic_role::configs, self_.scope, options.worker,
                          [this](stores::log_update update) { apply(std::move(update)); })),
      thread_(&config_topic::run, this) {}

config_topic::~config_topic() {
    close();
    if (thread_.joinable()) thread_.join();
}

void config_topic::close() {
    {
        const std::lock_guard lock(mutex_);
        is_closed_ = true;
    }
    changed_.notify_all();
    log_.close();
    // The broker stops next, and would never answer an offer that is under way.
    if (options_.brokers != nullptr && thread_.joinable()) thread_.join();
}

void config_topic::apply(stores::log_update update) {
    if (!update.records.empty()) {
        is_needed_ = true;
        self_.remember_scope();
    }
    const std::lock_guard lock(mutex_);
    {
        const auto core = core_.lock();
        if (update.is_reset) core->reset_config();
        for (auto& each : update.records) {
            const core::record stored{.key = std::move(each.key), .value = std::move(each.value)};
            if (each.offset >= 0) {
                core->apply_config(stored, each.offset);
            } else {
                core->apply_unstored(stored);
            }
            std::erase_if(unstored_, [&](const core::record& waiting) {
                return waiting.key == stored.key && waiting.value == stored.value;
            });
        }
        // They are later than any record that has arrived.
        for (const auto& each : unstored_)
            core->apply_unstored(each);
        if (update.is_loaded) core->config_loaded();
        is_read_ = update.is_loaded;
        if (update.is_loaded) allows_start_ = true;
    }
    needs_cluster_id_ = cluster_id_.empty();
    changed_.notify_all();
    core_.wake();
}

result<void> config_topic::catch_up(milliseconds time_max) {
    // A lone worker is the only writer.
    if (core_.is_alone() && allows_start_) return {};
    if (!is_needed_ && core_.await([this] { return allows_start(); }, time_max)) return {};
    const auto read = log_.read_to_end(deadline_after(time_max));
    if (!read) return cluster_error(read.error());
    return {};
}

kafka::client_result<void> config_topic::transact(const std::function<core::records()>& decide,
                                                  milliseconds time_max) {
    const auto with_unstored = [&] {
        auto records = decide();
        const std::lock_guard lock(mutex_);
        records.insert(records.begin(), unstored_.begin(), unstored_.end());
        return log_records_of(std::move(records));
    };
    return log_.transact(with_unstored, deadline_after(time_max));
}

core::decision config_topic::commit(const core::change& change,
                                    const std::function<result<void>()>& check) {
    using enum core::change_kind;
    const bool is_lone = core_.is_alone() && allows_start_;
    // These have no effect after a restart.
    if (is_lone && (change.kind == restart || change.kind == set_log_level))
        return apply_unstored(change);
    const bool may_stay_unstored = is_lone && change.kind == set_target;
    core::decision decided;
    const auto decide = [&] {
        const auto checked = check ? check() : result<void>();
        decided = checked ? core_.lock()->decide(change) : std::unexpected(checked.error());
        return decided ? decided->writes : core::records();
    };
    const auto done =
        transact(decide, may_stay_unstored ? lone_target_write_max : request_write_max);
    if (done) return decided;
    if (!may_stay_unstored) return cluster_error(done.error());
    decided = apply_unstored(change);
    if (decided && !decided->writes.empty()) {
        base::log_warn("{}: its state is not stored yet, so a restart would lose it: {}",
                       change.name, done.error().text);
    }
    return decided;
}

core::decision config_topic::apply_unstored(const core::change& change) {
    const std::lock_guard lock(mutex_);
    auto decided = core_.lock()->decide(change);
    if (!decided) return decided;
    const bool must_last = change.kind != core::change_kind::restart &&
                           change.kind != core::change_kind::set_log_level;
    for (const auto& each : decided->writes) {
        core_.lock()->apply_unstored(each);
        if (!must_last) continue;
        std::erase_if(unstored_, [&](const core::record& other) { return other.key == each.key; });
        unstored_.push_back(each);
    }
    changed_.notify_all();
    core_.wake();
    return decided;
}

void config_topic::set_needs_plan(bool needs_plan) {
    const std::lock_guard lock(mutex_);
    needs_plan_ = needs_plan;
    if (needs_plan) changed_.notify_all();
}

void config_topic::commit_later(core::change change) {
    if (core_.is_alone()) {
        (void)apply_unstored(change);
        return;
    }
    const std::lock_guard lock(mutex_);
    queued_.push_back(std::move(change));
    changed_.notify_all();
}

void config_topic::offer(std::vector<std::string> keys) {
    if (options_.brokers == nullptr) return;
    const std::lock_guard lock(mutex_);
    offer_ = std::move(keys);
    changed_.notify_all();
}

bool config_topic::is_idle() const {
    const std::lock_guard lock(mutex_);
    return !is_needed_ || !has_work();
}

std::string config_topic::problem() const {
    if (!is_needed_) return {};
    auto text = log_.problem();
    const std::lock_guard lock(mutex_);
    return text.empty() ? failure_ : text;
}

kafka::client_result<void> config_topic::load() {
    if (!core_.is_alone()) return log_.create(deadline_after(background_write_max));
    const bool is_hidden = !is_needed_ && is_config_topic_hidden(self_.scope, options_.worker);
    if (!is_hidden) {
        auto done = log_.read_to_end(deadline_after(lone_load_max));
        if (done || is_needed_) return done;
    }
    // If the cluster is down, the tasks report that, and the log keeps trying.
    const std::lock_guard lock(mutex_);
    if (is_needed_) return {};  // records have just arrived; apply() sees their end
    core_.lock()->config_loaded();
    allows_start_ = true;
    if (is_hidden) needs_cluster_id_ = true;
    core_.wake();
    return {};
}

kafka::client_result<void> config_topic::write_pending() {
    std::unique_lock lock(mutex_);
    if (!has_work()) return {};
    const auto changes = queued_;
    lock.unlock();
    const auto decide = [&] {
        const auto core = core_.lock();
        auto records = core->plan();
        for (const auto& change : changes) {
            const auto decided = core->decide(change);
            if (!decided) continue;
            records.insert(records.end(), decided->writes.begin(), decided->writes.end());
        }
        return records;
    };
    auto done = transact(decide, background_write_max);
    lock.lock();
    if (!done) return done;
    queued_.erase(queued_.begin(), queued_.begin() + std::ssize(changes));
    needs_plan_ = false;  // the next round sets it again if necessary
    return done;
}

void config_topic::send_offer() {
    std::unique_lock lock(mutex_);
    const auto keys = offer_;
    lock.unlock();
    // A node without a herder may stop a component when this one offers it, so join first.
    if (!keys || !core_.lock()->status().cluster.problem.empty()) return;
    if (!options_.brokers->offer(*keys)) return;
    lock.lock();
    if (offer_ == keys) offer_.reset();
}

std::string config_topic::topic() const {
    return log_options_of(topic_role::configs, self_.scope, options_.worker, {}).topic;
}

std::string config_topic::cluster_id() const {
    const std::lock_guard lock(mutex_);
    return cluster_id_;
}

void config_topic::find_cluster_id() {
    std::unique_lock lock(mutex_);
    if (!std::exchange(needs_cluster_id_, false) || !cluster_id_.empty()) return;
    lock.unlock();
    auto found = ask_cluster_id(options_.worker);
    lock.lock();
    cluster_id_ = std::move(found);
}

void config_topic::run() {
    bool has_loaded = false;
    std::unique_lock lock(mutex_);
    while (!is_closed_) {
        lock.unlock();
        auto done = has_loaded ? kafka::client_result<void>() : load();
        has_loaded = done.has_value();
        find_cluster_id();
        if (done) done = write_pending();
        if (done) send_offer();
        lock.lock();
        if (is_closed_) break;
        if (is_needed_) note_outcome(done, failure_);
        core_.wake();
        if (!done) {
            const auto pause =
                stores::is_denied(done.error()) ? denied_retry_pause : config_retry_pause;
            changed_.wait_until(lock, deadline_after(pause), [this] { return is_closed_; });
            continue;
        }
        if (offer_ && !has_work()) changed_.wait_until(lock, deadline_after(config_retry_pause));
        changed_.wait(lock,
                      [this] { return is_closed_ || has_work() || offer_ || needs_cluster_id_; });
    }
}

}  // namespace weir::connect::herder
