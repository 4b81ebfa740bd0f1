#include "connect/kafka/group_consumer.hpp"

#include <librdkafka/rdkafka.h>

#include <algorithm>
#include <atomic>
#include <cstring>
#include <exception>
#include <thread>

#include "connect/kafka/client_choice.hpp"
#include "connect/kafka/handle.hpp"
#include "connect/kafka/native_messages.hpp"
#include "connect/kafka/reset_log.hpp"
#include "connect/kafka/wake_signal.hpp"

namespace weir::connect::kafka {
namespace {

using clock = std::chrono::steady_clock;
using queue_owner = std::unique_ptr<rd_kafka_queue_t, destroyer<rd_kafka_queue_destroy>>;

// For an answer of the coordinator; then it is asked again.
constexpr milliseconds place_wait{1000};
// The same inside a rebalance, where a failure restarts the task.
constexpr int rebalance_wait_ms = 5000;
constexpr std::int16_t offset_out_of_range = 1;  // Kafka's number

std::vector<assignment> assignments_of(const rd_kafka_topic_partition_list_t* list) {
    std::vector<assignment> out;
    for (int index = 0; list != nullptr && index < list->cnt; ++index) {
        const auto& each = list->elems[index];
        out.push_back({.topic = each.topic,
                       .partition = each.partition,
                       .offset = each.offset < 0 ? -1 : each.offset});
    }
    return out;
}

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
    rd_kafka_queue_t* queue = nullptr;
    std::vector<rd_kafka_message_t*> batch;  // of take_more()
    bool rebalanced = false;
    bool starts_at_end = false;
    bool is_closing = false;
    reset_log resets;
    std::size_t batch_bytes_max = SIZE_MAX;
    wake_signal wake;  // outlives `reader`, whose loans raise it

    // When it is not librdkafka that reads. `unplaced` are partitions of which it is not known yet
    // what the group has committed.
    std::unique_ptr<partition_reader> reader;
    std::vector<assignment> unplaced;
    std::atomic<bool> is_interrupted = false;
    std::exception_ptr thrown;  // by a rebalance

    // Goes first: it calls into the others until it is gone.
    std::unique_ptr<handle> client;

    ~state() {
        events = {};  // whose owner may be gone before the client is
        is_closing = true;
        if (queue != nullptr) rd_kafka_queue_destroy(queue);
    }

    // librdkafka can deliver an assignment while it shuts the group down, and never returns from a
    // call that crosses the shutdown. A group that is not about to shut down waits for the answer.
    static bool closes_unanswered(rd_kafka_t* client) {
        constexpr milliseconds shutdown_time_max{250};
        const auto until = clock::now() + shutdown_time_max;
        while (rd_kafka_consumer_closed(client) == 0) {
            if (clock::now() >= until) return false;
            std::this_thread::sleep_for(milliseconds(1));
        }
        return true;
    }

    // An exception must not pass through librdkafka, and its close waits for the answer to each
    // rebalance. So poll() throws it later.
    static void on_rebalance(rd_kafka_t* client, rd_kafka_resp_err_t what,
                             rd_kafka_topic_partition_list_t* list, void*) noexcept {
        const auto* opened = static_cast<const handle*>(rd_kafka_opaque(client));
        auto* self = static_cast<state*>(opened->owner());
        const bool comes = what == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
        if (comes && self->is_closing && closes_unanswered(client)) return;
        try {
            rebalance(self, client, what, list);
        } catch (...) {
            self->thrown = std::current_exception();
            const list_owner none(rd_kafka_topic_partition_list_new(0));
            follow_rebalance(client, comes, comes || self->reader ? none.get() : list);
        }
    }

    void rethrow() {
        if (thrown) std::rethrow_exception(std::exchange(thrown, nullptr));
    }

    static void rebalance(state* self, rd_kafka_t* client, rd_kafka_resp_err_t what,
                          rd_kafka_topic_partition_list_t* list) {
        self->rebalanced = true;
        // The group knows who has the partitions, whoever fetches them.
        const list_owner none(rd_kafka_topic_partition_list_new(0));
        auto* fetched = self->reader ? none.get() : list;
        const auto partitions = assignments_of(list);
        if (what == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) {
            if (self->events.on_assigned) self->events.on_assigned(partitions);
            if (self->reader) self->enter(partitions);
            if (!self->reader && !self->place(list)) fetched = none.get();
            return follow_rebalance(client, true, fetched);
        }
        const bool lost = rd_kafka_assignment_lost(client) != 0;
        if (self->events.on_revoked) self->events.on_revoked(partitions, lost);
        if (self->reader) self->leave(partitions);
        follow_rebalance(client, false, fetched);
    }

    void enter(const std::vector<assignment>& partitions) {
        unplaced.insert(unplaced.end(), partitions.begin(), partitions.end());
    }
    void leave(const std::vector<assignment>& partitions) {
        reader->remove(partitions);
        take_out(partitions, unplaced);
    }

    // Reading begins where the group has got to, once its coordinator says so.
    void place() {
        if (unplaced.empty()) return;
        const auto list = list_of(unplaced);
        const auto error =
            rd_kafka_committed(client->get(), list.get(), static_cast<int>(place_wait.count()));
        if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return;
        std::vector<assignment> placed;
        for (int index = 0; index < list->cnt; ++index) {
            const auto& each = list->elems[index];
            if (each.err != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
            placed.push_back({.topic = each.topic,
                              .partition = each.partition,
                              .offset = std::max<std::int64_t>(each.offset, -1)});
        }
        reader->add(placed);
        take_out(placed, unplaced);
        report_missing_offsets(placed);
    }

    // The same for librdkafka. Its auto.offset.reset cannot say where a new group starts, because
    // that setting also applies to an offset whose record has expired.
    bool place(rd_kafka_topic_partition_list_t* list) const {
        auto error = rd_kafka_committed(client->get(), list, rebalance_wait_ms);
        for (auto& each : std::span(list->elems, static_cast<std::size_t>(list->cnt))) {
            if (error == RD_KAFKA_RESP_ERR_NO_ERROR) error = each.err;
            if (each.offset >= 0) continue;
            each.offset = starts_at_end ? RD_KAFKA_OFFSET_END : RD_KAFKA_OFFSET_BEGINNING;
        }
        if (list->cnt == 0 || error == RD_KAFKA_RESP_ERR_NO_ERROR) {
            report_missing_offsets(assignments_of(list));
            return true;
        }
        report({.error = {.kind = client_errc::fatal,
                          .text = "cannot read the group's offsets: " + error_of(error).text}});
        return false;
    }

    void report_missing_offsets(const std::vector<assignment>& placed) const {
        for (const auto& each : placed) {
            if (each.offset < 0 && !starts_at_end && events.on_reset) events.on_reset(each);
        }
    }

    void report(const consumer::problem& what) const {
        if (what.error.code != offset_out_of_range) {
            if (events.on_problem) events.on_problem(what);
        } else if (events.on_reset) {
            events.on_reset(
                {.topic = what.topic, .partition = what.partition, .offset = what.offset});
        }
    }

    void report_resets() {
        rethrow();
        for (const auto& each : resets.take()) {
            if (events.on_reset) events.on_reset(each);
        }
    }

    // Does what the group asks for; true when partitions came or went.
    bool serve() {
        wake.clear();
        rebalanced = false;
        while (const message_owner message{rd_kafka_consume_queue(queue, 0)})
            (void)is_record(*message);
        rethrow();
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
    std::size_t consume(poll_times times, std::size_t count_max, message_batch& into) {
        // The call for many messages waits until it has that many: the first is waited for alone.
        message_owner first(rd_kafka_consume_queue(queue, static_cast<int>(times.wait.count())));
        report_resets();
        if (first == nullptr || !is_record(*first)) return 0;
        into.take(first.release());
        std::size_t count = 1;
        const auto enough = std::min(times.enough == 0 ? count_max : times.enough, count_max);
        const auto until = clock::now() + times.linger;
        // What is no record, as the end of a partition, ends no lingering.
        for (auto left = times.linger; left.count() > 0 && count < enough;
             left = std::chrono::duration_cast<milliseconds>(until - clock::now())) {
            const auto room = room_in(into, enough - count);
            if (room == 0) break;
            count += take_more(left, room, into);
        }
        if (const auto room = room_in(into, count_max - count); room > 0)
            count += take_more(milliseconds(0), room, into);
        report_resets();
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
            const auto came =
                reader->poll(std::max(left, milliseconds(0)), wake.number(), room, into);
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

    // Reports a message that is no record.
    bool is_record(const rd_kafka_message_t& from) const {
        if (from.err == RD_KAFKA_RESP_ERR_NO_ERROR) return true;
        auto problem = problem_of(from);
        if (from.err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET)
            problem.error.code = offset_out_of_range;
        report(problem);
        return false;
    }

    // Waits at most `wait` for `count` messages; keeps the records among them, and says how many.
    std::size_t take_more(milliseconds wait, std::size_t count, message_batch& into) {
        batch.resize(count);
        native_messages more(queue, static_cast<int>(wait.count()), batch);
        std::size_t kept = 0;
        while (auto each = more.next()) {
            if (!is_record(*each)) continue;
            into.take(each.release());
            ++kept;
        }
        return kept;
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
    if (made->reader) {
        const auto& defaults = options.membership_settings;
        options.settings.insert(options.settings.begin(), defaults.begin(), defaults.end());
    }
    options.settings.emplace_back("auto.offset.reset",
                                  how.continues_after_reset ? "earliest" : "error");
    options.on_log = [self = made.get(), log = std::move(options.on_log)](const log_event& line) {
        if (!self->resets.add(line) && log) log(line);
    };
    auto opened = handle::create(
        client_kind::consumer, std::move(options), made.get(),
        [](rd_kafka_conf_t* conf) { rd_kafka_conf_set_rebalance_cb(conf, &state::on_rebalance); });
    if (!opened) return std::unexpected(opened.error());
    made->client = std::move(*opened);
    rd_kafka_poll_set_consumer(made->client->get());
    made->queue = rd_kafka_queue_get_consumer(made->client->get());
    if (made->reader && made->wake.number() >= 0) {
        constexpr std::uint64_t one = 1;
        rd_kafka_queue_io_event_enable(made->queue, made->wake.number(), &one, sizeof one);
    }
    return std::unique_ptr<group_consumer>(new group_consumer(std::move(made)));
}

client_result<void> group_consumer::subscribe(const std::vector<std::string>& topics) {
    const list_owner list(rd_kafka_topic_partition_list_new(static_cast<int>(topics.size())));
    for (const auto& each : topics)
        rd_kafka_topic_partition_list_add(list.get(), each.c_str(), RD_KAFKA_PARTITION_UA);
    const auto error = rd_kafka_subscribe(state_->client->get(), list.get());
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(error));
    return {};
}

client_result<void> group_consumer::assign(const std::vector<assignment>& partitions) {
    if (partitions.empty()) return {};
    auto* client = state_->client->get();
    if (!state_->reader)
        return result_of(rd_kafka_incremental_assign(client, list_of(partitions).get()));
    state_->reader->add(partitions);
    return {};
}

client_result<void> group_consumer::unassign(const std::vector<assignment>& partitions) {
    if (partitions.empty()) return {};
    auto* client = state_->client->get();
    if (!state_->reader)
        return result_of(rd_kafka_incremental_unassign(client, list_of(partitions).get()));
    state_->reader->remove(partitions);
    return {};
}

void group_consumer::wake_fetchers(milliseconds timeout) {
    if (state_->reader) return;
    rd_kafka_topic_partition_list_t* assigned = nullptr;
    (void)rd_kafka_assignment(state_->client->get(), &assigned);
    const list_owner list(assigned);
    if (list && list->cnt > 0) (void)begin_offsets(assignments_of(list.get()), timeout);
}

std::size_t group_consumer::poll(poll_times times, std::size_t count_max, message_batch& into) {
    if (count_max == 0) return 0;
    if (auto refusal = state_->client->take_refusal())
        state_->report({.error = std::move(*refusal)});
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
    const auto list = partitions_of(next);
    auto* client = state_->client->get();
    const queue_owner queue(rd_kafka_queue_new(client));
    const auto asked = rd_kafka_commit_queue(client, list.get(), queue.get(), nullptr, nullptr);
    if (asked != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(asked));
    constexpr milliseconds slice{200};
    event_owner event;
    for (auto left = timeout; !event && left.count() > 0; left -= slice) {
        event.reset(
            rd_kafka_queue_poll(queue.get(), static_cast<int>(std::min(left, slice).count())));
        if (gives_up && gives_up()) break;
    }
    if (!event) return std::unexpected(error_of(RD_KAFKA_RESP_ERR__TIMED_OUT));
    auto error = rd_kafka_event_error(event.get());
    const auto* answer = rd_kafka_event_topic_partition_list(event.get());
    for (int index = 0; answer != nullptr && index < answer->cnt; ++index) {
        if (error == RD_KAFKA_RESP_ERR_NO_ERROR) error = answer->elems[index].err;
    }
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(error));
    return {};
}

bool group_consumer::keeps_paused_records() const {
    return state_->reader != nullptr;
}

void group_consumer::pause(const std::vector<assignment>& partitions) {
    if (state_->reader) return state_->reader->set_paused(partitions, true);
    (void)rd_kafka_pause_partitions(state_->client->get(), list_of(partitions).get());
}

void group_consumer::resume(const std::vector<assignment>& partitions) {
    if (state_->reader) return state_->reader->set_paused(partitions, false);
    (void)rd_kafka_resume_partitions(state_->client->get(), list_of(partitions).get());
}

std::optional<std::int64_t> group_consumer::end_offset(const std::string& topic,
                                                       std::int32_t partition) const {
    return state_->reader ? state_->reader->end_offset(topic, partition)
                          : state_->client->high_watermark(topic, partition);
}

client_result<std::vector<assignment>> group_consumer::begin_offsets(std::vector<assignment> of,
                                                                     milliseconds timeout) {
    for (auto& each : of)
        each.offset = from_beginning;
    return offsets_at_times(state_->client->get(), std::move(of), timeout);
}

client_result<std::vector<assignment>> group_consumer::end_offsets(std::vector<assignment> of,
                                                                   milliseconds timeout) {
    for (auto& each : of)
        each.offset = from_end;
    return offsets_at_times(state_->client->get(), std::move(of), timeout);
}

std::string group_consumer::member_id() const {
    auto* client = state_->client->get();
    char* id = rd_kafka_memberid(client);
    if (id == nullptr) return {};
    std::string out(id);
    rd_kafka_mem_free(client, id);
    return out;
}

// librdkafka 2.0 has no accessor: the number follows the tag of its serialized group metadata.
std::int32_t group_consumer::generation() const {
    constexpr std::string_view tag = "CGMDv2:";
    std::int32_t out = -1;
    auto* metadata = rd_kafka_consumer_group_metadata(state_->client->get());
    if (metadata == nullptr) return out;
    void* buffer = nullptr;
    std::size_t size = 0;
    const auto written =
        result_of(rd_kafka_consumer_group_metadata_write(metadata, &buffer, &size));
    rd_kafka_consumer_group_metadata_destroy(metadata);
    if (!written) return out;
    const std::string_view bytes(static_cast<const char*>(buffer), size);
    if (bytes.starts_with(tag) && size >= tag.size() + sizeof out)
        std::memcpy(&out, bytes.data() + tag.size(), sizeof out);
    rd_kafka_mem_free(nullptr, buffer);
    return out;
}

void group_consumer::close() {
    state_->is_closing = true;
    rd_kafka_consumer_close(state_->client->get());
}

void group_consumer::abandon() {
    // Its threads still log through what is in there.
    (void)state_.release();
}

}  // namespace weir::connect::kafka
