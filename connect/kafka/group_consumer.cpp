#include "connect/kafka/group_consumer.hpp"

#include <algorithm>
#include <atomic>

#include "connect/kafka/client_choice.hpp"
#include "connect/kafka/native_consumer.hpp"
#include "connect/kafka/wake_signal.hpp"

namespace weir::connect::kafka {
namespace {

using clock = std::chrono::steady_clock;

// For an answer of the coordinator; then it is asked again.
constexpr milliseconds place_wait{1000};
constexpr std::int16_t offset_out_of_range = 1;  // Kafka's number

void take_out(const std::vector<assignment>& what, std::vector<assignment>& of) {
    std::erase_if(of, [&](const auto& each) {
        return std::ranges::any_of(what, [&](const auto& gone) {
            return gone.partition == each.partition && gone.topic == each.topic;
        });
    });
}

}  // namespace

struct group_consumer::state {
    group_events events;
    bool rebalanced = false;
    bool starts_at_end = false;
    std::size_t batch_bytes_max = SIZE_MAX;
    wake_signal wake;  // outlives `reader`, whose loans raise it
    std::atomic<bool> is_interrupted = false;

    // One of these two fetches the records. `fetcher` is the same object as `member`.
    std::unique_ptr<partition_reader> reader;
    native_consumer* fetcher = nullptr;
    std::vector<assignment> unplaced;  // for `reader`, once the group's offsets are known
    std::unique_ptr<group_member> member;

    void on_assigned(const std::vector<assignment>& partitions) {
        rebalanced = true;
        if (events.on_assigned) events.on_assigned(partitions);
        if (reader) unplaced.insert(unplaced.end(), partitions.begin(), partitions.end());
    }

    void on_revoked(const std::vector<assignment>& partitions, bool lost) {
        rebalanced = true;
        if (events.on_revoked) events.on_revoked(partitions, lost);
        if (reader) reader->remove(partitions);
        take_out(partitions, unplaced);
    }

    void on_reset(const assignment& at) const {
        if (events.on_reset) events.on_reset(at);
    }

    void report(const consumer::problem& what) const {
        if (what.error.code == offset_out_of_range) {
            on_reset({.topic = what.topic, .partition = what.partition, .offset = what.offset});
        } else if (events.on_problem) {
            events.on_problem(what);
        }
    }

    client_result<void> create_member(client_options options, const reading& how) {
        const group_member::events handlers{
            .on_assigned = [this](const auto& partitions) { on_assigned(partitions); },
            .on_revoked = [this](const auto& partitions,
                                 bool lost) { on_revoked(partitions, lost); },
            .on_problem = [this](const auto& what) { report(what); }};
        if (reader) {
            const auto& defaults = options.membership_settings;
            options.settings.insert(options.settings.begin(), defaults.begin(), defaults.end());
        }
        if (reader && how.subscribes) {
            auto chosen = choose_member(options, handlers);
            if (!chosen) return std::unexpected(chosen.error());
            member = std::move(*chosen);
            if (member) return {};
        }
        options.settings.emplace_back("auto.offset.reset",
                                      how.continues_after_reset ? "earliest" : "error");
        auto made = native_consumer::create(std::move(options), handlers,
                                            {.is_on = !reader,
                                             .starts_at_end = starts_at_end,
                                             .on_reset = [this](const auto& at) { on_reset(at); },
                                             .wake = reader ? wake.number() : -1});
        if (!made) return std::unexpected(made.error());
        if (!reader) fetcher = made->get();
        member = std::move(*made);
        return {};
    }

    // Reading begins where the group has got to, once its coordinator says so.
    void place() {
        if (unplaced.empty()) return;
        const auto placed = member->committed(unplaced, place_wait);
        if (!placed) return;
        reader->add(*placed);
        take_out(*placed, unplaced);
        for (const auto& each : *placed) {
            if (each.offset < 0 && !starts_at_end) on_reset(each);
        }
    }

    // Does what the group asks for; true when partitions came or went.
    bool serve() {
        wake.clear();
        rebalanced = false;
        member->serve();
        return rebalanced;
    }

    // How many more records to ask for, judging by the size of those in the batch; 0 if it is full.
    std::size_t room_in(const message_batch& batch, std::size_t count_max) const {
        constexpr std::size_t sample_count = 16;
        if (batch_bytes_max == SIZE_MAX) return count_max;
        if (batch.size() == 0) return std::min(count_max, sample_count);
        const auto bytes = batch.bytes() + batch.size() * record_overhead_bytes;
        if (bytes >= batch_bytes_max) return 0;
        return std::min(count_max, (batch_bytes_max - bytes) / (bytes / batch.size()) + 1);
    }

    // poll() when librdkafka reads.
    std::size_t consume(poll_times times, std::size_t count_max, message_batch& into) const {
        // The call for many messages waits until it has that many: the first is waited for alone.
        if (!fetcher->take_first(times.wait, into)) return 0;
        std::size_t count = 1;
        const auto enough = std::min(times.enough == 0 ? count_max : times.enough, count_max);
        const auto until = clock::now() + times.linger;
        // What is no record, as the end of a partition, ends no lingering.
        for (auto left = times.linger; left.count() > 0 && count < enough;
             left = std::chrono::duration_cast<milliseconds>(until - clock::now())) {
            const auto room = room_in(into, enough - count);
            if (room == 0) break;
            count += fetcher->take_more(left, room, into);
        }
        if (const auto room = room_in(into, count_max - count); room > 0)
            count += fetcher->take_more(milliseconds(0), room, into);
        fetcher->report_resets();
        return count;
    }

    // poll() when another reads.
    std::size_t read(poll_times times, std::size_t count_max, message_batch& into) {
        const auto enough = std::min(times.enough == 0 ? count_max : times.enough, count_max);
        auto until = clock::now() + times.wait;
        std::size_t count = 0;
        for (;;) {
            if (serve() || is_interrupted.exchange(false)) return count;
            place();
            const auto left = std::chrono::ceil<milliseconds>(until - clock::now());
            const auto room = std::max<std::size_t>(room_in(into, count_max - count), 1);
            const auto wait = std::clamp(left, milliseconds(0), member->patience());
            const auto came = reader->poll(wait, wake.number(), room, into);
            if (count == 0 && came > 0) until = clock::now() + times.linger;
            count += came;
            if (came > 0 && room_in(into, count_max - count) == 0) return count;
            // After a sample, more records may be ready.
            if (came == room) {
                if (count >= enough) until = clock::now();
            } else if (count >= enough || clock::now() >= until) {
                return count;
            }
        }
    }
};

group_consumer::group_consumer(std::unique_ptr<state> state) : state_(std::move(state)) {}
group_consumer::~group_consumer() = default;

client_result<std::unique_ptr<group_consumer>> group_consumer::create(client_options options,
                                                                      group_events events,
                                                                      reading how) {
    options.settings.emplace_back("enable.auto.commit", "false");
    options.settings.emplace_back("enable.auto.offset.store", "false");
    auto made = std::make_unique<state>();
    made->events = std::move(events);
    made->starts_at_end = how.starts_at_end;
    options.settings.emplace_back("auto.offset.reset", how.starts_at_end ? "latest" : "earliest");
    auto chosen = choose_reader(how.client, options,
                                [self = made.get()](const auto& what) { self->report(what); });
    if (!chosen) return std::unexpected(chosen.error());
    made->reader = std::move(*chosen);
    if (auto joined = made->create_member(std::move(options), how); !joined)
        return std::unexpected(joined.error());
    return std::unique_ptr<group_consumer>(new group_consumer(std::move(made)));
}

client_result<void> group_consumer::subscribe(const std::vector<std::string>& topics) {
    return state_->member->subscribe(topics);
}

client_result<void> group_consumer::assign(const std::vector<assignment>& partitions) {
    if (partitions.empty()) return {};
    if (!state_->reader) return state_->fetcher->assign(partitions);
    state_->reader->add(partitions);
    return {};
}

client_result<void> group_consumer::unassign(const std::vector<assignment>& partitions) {
    if (partitions.empty()) return {};
    if (!state_->reader) return state_->fetcher->unassign(partitions);
    state_->reader->remove(partitions);
    return {};
}

void group_consumer::wake_fetchers(milliseconds timeout) {
    if (state_->reader) return;
    auto partitions = state_->fetcher->assigned();
    if (!partitions.empty()) (void)begin_offsets(std::move(partitions), timeout);
}

std::size_t group_consumer::poll(poll_times times, std::size_t count_max, message_batch& into) {
    if (count_max == 0) return 0;
    return state_->reader ? state_->read(times, count_max, into)
                          : state_->consume(times, count_max, into);
}

void group_consumer::limit_memory(memory_limits limits) {
    auto& self = *state_;
    self.batch_bytes_max = limits.batch_bytes;
    if (!self.reader || !self.events.borrow) return;
    self.reader->limit_memory(limits.fetch_bytes, [&self](std::size_t bytes) {
        return self.events.borrow(bytes, [&self] { self.wake.raise(); });
    });
}

void group_consumer::interrupt() {
    state_->is_interrupted = true;
    state_->wake.raise();
}

bool group_consumer::is_interruptible() const {
    return state_->reader && state_->wake.number() >= 0;
}

client_result<void> group_consumer::commit(const std::vector<group_offset>& next,
                                           milliseconds timeout,
                                           const std::function<bool()>& gives_up) {
    if (next.empty()) return {};
    return state_->member->commit(next, timeout, gives_up);
}

bool group_consumer::keeps_paused_records() const {
    return state_->reader != nullptr;
}

void group_consumer::pause(const std::vector<assignment>& partitions) {
    if (state_->reader) return state_->reader->set_paused(partitions, true);
    state_->fetcher->set_paused(partitions, true);
}

void group_consumer::resume(const std::vector<assignment>& partitions) {
    if (state_->reader) return state_->reader->set_paused(partitions, false);
    state_->fetcher->set_paused(partitions, false);
}

std::optional<std::int64_t> group_consumer::end_offset(const std::string& topic,
                                                       std::int32_t partition) const {
    return state_->reader ? state_->reader->end_offset(topic, partition)
                          : state_->fetcher->end_offset(topic, partition);
}

client_result<std::vector<assignment>> group_consumer::begin_offsets(std::vector<assignment> of,
                                                                     milliseconds timeout) {
    for (auto& each : of)
        each.offset = from_beginning;
    return state_->member->find_offsets(std::move(of), timeout);
}

client_result<std::vector<assignment>> group_consumer::end_offsets(std::vector<assignment> of,
                                                                   milliseconds timeout) {
    for (auto& each : of)
        each.offset = from_end;
    return state_->member->find_offsets(std::move(of), timeout);
}

std::string group_consumer::member_id() const {
    return state_->member->id();
}

std::int32_t group_consumer::generation() const {
    return state_->member->generation();
}

void group_consumer::close() {
    state_->member->close();
}

void group_consumer::abandon() {
    // Its threads still log through what is in there.
    (void)state_.release();
}

}  // namespace weir::connect::kafka
