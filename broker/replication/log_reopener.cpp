#include "broker/replication/log_reopener.hpp"

#include <algorithm>
#include <cerrno>

#include "base/log.hpp"
#include "base/time/backoff.hpp"

namespace weir::broker::replication {
namespace {

constexpr auto look_every = std::chrono::milliseconds(250);
// Logs that fail again at once are not opened over and over.
constexpr io::duration pause_min = look_every;
constexpr io::duration pause_max = std::chrono::seconds(5);
// How much the disk says to have left may be wrong (quotas, space kept for the administrator).
constexpr auto try_anyway_after = std::chrono::seconds(30);

}  // namespace

void log_reopener::start(std::uint64_t journal_bytes, journal_keepers keepers) {
    journal_bytes_ = journal_bytes;
    keepers_ = std::move(keepers);
    if (keepers_ && replicas_.offline_partitions().empty()) remake_journal();
    begin_anew();
    if (!waiting(false).empty()) hold_back_last();
    tasks_.spawn(run());
}

void log_reopener::begin_anew() {
    tried_ = home_.now();
    pause_ = {};
}

void log_reopener::hold_back_last() {
    const io::disk_error why{.code = ECANCELED, .message = "waiting for other offline partitions"};
    replicas_.for_each([&](const partition_ref& each) {
        if (each->topic() == options_.last_topic) each->flush_failed(why);
    });
}

io::task<void> log_reopener::stop() {
    stopping_ = true;
    woken_.notify_all();
    replicas_.went_offline().notify_all();
    co_await tasks_.join();
}

std::vector<partition_ref> log_reopener::waiting(bool of_last_topic) const {
    std::vector<partition_ref> found;
    replicas_.for_each([&](const partition_ref& each) {
        const bool is_last = each->topic() == options_.last_topic;
        if (each->log().may_come_back() && is_last == of_last_topic) found.push_back(each);
    });
    return found;
}

io::task<void> log_reopener::run() {
    while (!stopping_) {
        if (!is_waiting() && has_left_journal_) {
            // An offline partition can be deleted or moved instead of reopened. Followers of this
            // shard cannot truncate until the journal is replaced.
            if (replicas_.offline_partitions().empty()) remake_journal();
            (void)co_await woken_.wait_until(home_.now() + look_every);
            continue;
        }
        if (!is_waiting()) {
            co_await replicas_.went_offline().wait();
            // They held for long: this is another time.
            if (home_.now() - tried_ > pause_max) begin_anew();
            continue;
        }
        if (is_due()) {
            auto opening = reopen_all();
            co_await std::move(opening);
            tried_ = home_.now();
            pause_ = base::next_backoff(pause_, pause_min, pause_max);
        }
        if (!stopping_) (void)co_await woken_.wait_until(home_.now() + look_every);
    }
}

bool log_reopener::is_due() {
    const auto since = home_.now() - tried_;
    return since >= pause_ && (since >= try_anyway_after || io::has_room(disk_));
}

io::task<io::disk_result<log::journal_content>> log_reopener::read_journals() {
    io::disk_result<log::journal_content> content;
    auto thread = io::blocking_thread::or_shard(home_, "journals");
    auto read = [this, &content] { content = log::read_journals(disk_); };
    io::run_blocking reading(home_, thread, std::move(read));
    co_await reading;
    co_return content;
}

io::task<void> log_reopener::reopen_all() {
    // From here on the journals do not change, and no log but those that are offline needs them.
    has_left_journal_ = true;
    auto leaving = replicas_.leave_journal();
    co_await std::move(leaving);
    auto reading = read_journals();
    const auto journaled = co_await std::move(reading);
    if (!journaled) {
        base::log_warn("partitions stay offline: {}", journaled.error().message);
        co_return;
    }
    auto opening = reopen_each(waiting(false), *journaled);
    auto count = co_await std::move(opening);
    if (waiting(false).empty()) {
        auto last = reopen_each(waiting(true), *journaled);
        count += co_await std::move(last);
    }
    if (!stopping_ && replicas_.offline_partitions().empty()) remake_journal();
    if (count == 0) co_return;
    base::log_info("{} partitions that were offline are back online", count);
    options_.on_reopened();
}

// How many of them have come back.
io::task<std::size_t> log_reopener::reopen_each(std::vector<partition_ref> which,
                                                const log::journal_content& journaled) {
    std::size_t count = 0;
    for (const auto& each : which) {
        if (stopping_) break;
        if (auto done = replicas_.reopen(each, journaled); !done) {
            base::log_debug("partition {} stays offline: {}", each->log().directory(),
                            done.error().message);
            each->log().failed(done.error());
        } else {
            ++count;
        }
        co_await io::next_turn(home_);
    }
    co_return count;
}

// True when they are gone. The last shard removes them, before any shard has made a new one.
bool log_reopener::release_earlier_journals() {
    if (!keepers_) return true;
    if (!std::exchange(has_released_, true)) --*keepers_;
    if (int none = 0; keepers_->compare_exchange_strong(none, 1)) {
        *keepers_ = log::remove_journals(disk_) ? -1 : 0;
    }
    return *keepers_ < 0;
}

void log_reopener::remake_journal() {
    has_left_journal_ = false;
    bool is_gone = release_earlier_journals();
    if (const auto removed = is_gone ? replicas_.remove_journal() : io::disk_result<void>();
        !removed) {
        base::log_warn("continuing without a commit journal: {}", removed.error().message);
        is_gone = false;
    }
    replicas_.use_journal(is_gone && replicas_.may_remake_journal() ? journal_bytes_ : 0);
    if (!is_gone) replicas_.keep_earlier_journals();
}

}  // namespace weir::broker::replication
