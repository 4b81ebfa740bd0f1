#include "connect/registry/store.hpp"

#include <algorithm>

#include "base/log.hpp"

namespace weir::connect::registry {
namespace {

constexpr std::chrono::seconds store_read_timeout{5};
constexpr std::chrono::seconds watch_interval{1};
// Nobody may repeat a failed write, so its problem also ends by itself.
constexpr std::chrono::seconds write_failure_lifetime{60};

stores::deadline after(std::chrono::seconds timeout) {
    return stores::deadline::clock::now() + timeout;
}

std::unexpected<core::error> store_error(const kafka::client_error& error) {
    const bool is_timeout = error.kind == kafka::client_errc::timed_out;
    return std::unexpected(
        core::error{is_timeout ? core::errc::timeout : core::errc::store_failed, error.text});
}

std::unexpected<core::error> not_loaded() {
    return store_error({.text = "the registry is still loading its topic"});
}

}  // namespace

store::store(stores::log_options log, std::string_view default_level)
    : copy_(log.topic, default_level),
      log_(with_callback(std::move(log))),
      watcher_([this] { watch(); }) {}

store::~store() {
    close();
    watcher_.join();
}

stores::log_options store::with_callback(stores::log_options log) {
    log.transactional_id = "weir-registry";
    log.on_update = [this](stores::log_update update) { on_update(std::move(update)); };
    return log;
}

void store::on_update(stores::log_update update) {
    const std::lock_guard copy_lock(copy_mutex_);
    copy_.apply(std::move(update));
    const std::lock_guard lock(mutex_);
    status_ = {copy_.state().schema_count(), copy_.state().subjects().size(), copy_.problems()};
}

core::result<void> store::transact(const stores::compacted_log::decision& decide,
                                   stores::deadline until) {
    bool has_records = false;
    const auto done = log_.transact(
        [&] {
            const std::shared_lock lock(copy_mutex_);
            auto records = decide();
            has_records = has_records || !records.empty();
            return records;
        },
        until);
    if (has_records) {
        const std::lock_guard lock(mutex_);
        write_failure_ = done ? "" : done.error().text;
        write_failure_expiry_ = after(write_failure_lifetime);
    }
    if (!done) return store_error(done.error());
    return {};
}

core::result<void> store::catch_up(stores::deadline until) {
    if (const auto done = log_.read_to_end(until); !done) return store_error(done.error());
    if (const std::shared_lock lock(copy_mutex_); copy_.is_complete()) return {};
    return transact([this] { return copy_.lost_records(); }, until);
}

core::result<void> store::read(const reader& use, bool tries_memory) {
    if (tries_memory) {
        const std::shared_lock lock(copy_mutex_);
        if (copy_.is_complete() && use(copy_.state())) return {};
    }
    if (auto done = catch_up(after(store_read_timeout)); !done) return done;
    const std::shared_lock lock(copy_mutex_);
    if (!copy_.is_complete()) return not_loaded();
    use(copy_.state());
    return {};
}

core::result<core::reply> store::write(core::handler& decide, const core::request& call,
                                       std::chrono::seconds timeout) {
    const auto until = after(timeout);
    core::result<core::reply> reply;
    const auto decision = [&] {
        reply = copy_.is_complete() ? decide(copy_.state(), call) : not_loaded();
        std::vector<stores::log_record> records;
        if (!reply) return records;
        for (auto& each : reply->records)
            records.push_back({.key = std::move(each.key), .value = std::move(each.value)});
        return records;
    };
    auto done = catch_up(until);
    if (done) done = transact(decision, until);
    if (!done) return std::unexpected(done.error());
    return reply;
}

// Without requests, the log would not look for a missing topic, and nobody would restore it.
void store::watch() {
    std::vector<std::string> logged;
    for (;;) {
        std::ignore = read([](const core::state& known) { return known.schema_count() > 0; }, true);
        auto problems = status().problems;
        std::unique_lock lock(mutex_);
        if (is_closed_) return;
        for (const auto& each : problems) {
            if (std::ranges::count(logged, each) == 0) base::log_warn("registry: {}", each);
        }
        if (problems.empty() && !logged.empty()) base::log_info("registry: no problem remains");
        logged = std::move(problems);
        if (closed_.wait_for(lock, watch_interval, [this] { return is_closed_; })) return;
    }
}

store_status store::status() const {
    auto of_log = log_.problem();
    const std::lock_guard lock(mutex_);
    auto out = status_;
    if (!of_log.empty()) out.problems.push_back(std::move(of_log));
    if (!write_failure_.empty() && stores::deadline::clock::now() < write_failure_expiry_)
        out.problems.push_back(write_failure_);
    return out;
}

void store::close() {
    {
        const std::lock_guard lock(mutex_);
        is_closed_ = true;
    }
    closed_.notify_all();
    log_.close();
}

}  // namespace weir::connect::registry
