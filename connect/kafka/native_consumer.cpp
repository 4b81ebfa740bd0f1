#include "connect/kafka/native_consumer.hpp"

#include <librdkafka/rdkafka.h>

#include <algorithm>
#include <cstring>
#include <thread>

#include "connect/kafka/native_messages.hpp"

namespace weir::connect::kafka {
namespace {

using queue_owner = std::unique_ptr<rd_kafka_queue_t, destroyer<rd_kafka_queue_destroy>>;

// For the group's offsets inside a rebalance, where a failure restarts the task.
constexpr int rebalance_wait_ms = 5000;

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

// librdkafka can deliver an assignment while it shuts the group down, and never returns from a
// call that crosses the shutdown. A group that is not about to shut down waits for the answer.
bool closes_unanswered(rd_kafka_t* client) {
    constexpr milliseconds shutdown_time_max{250};
    const auto until = std::chrono::steady_clock::now() + shutdown_time_max;
    while (rd_kafka_consumer_closed(client) == 0) {
        if (std::chrono::steady_clock::now() >= until) return false;
        std::this_thread::sleep_for(milliseconds(1));
    }
    return true;
}

}  // namespace

native_consumer::native_consumer(events handlers, fetching how)
    : events_(std::move(handlers)), fetching_(std::move(how)) {}

native_consumer::~native_consumer() {
    // Their owner may be gone before the client is.
    events_ = {};
    fetching_.on_reset = {};
    is_closing_ = true;
    if (queue_ != nullptr) rd_kafka_queue_destroy(queue_);
}

client_result<std::unique_ptr<native_consumer>> native_consumer::create(client_options options,
                                                                        events handlers,
                                                                        fetching how) {
    std::unique_ptr<native_consumer> made(new native_consumer(std::move(handlers), std::move(how)));
    options.on_log = [self = made.get(), log = std::move(options.on_log)](const log_event& line) {
        if (!self->resets_.add(line) && log) log(line);
    };
    const auto prepare = [](rd_kafka_conf_t* conf) {
        rd_kafka_conf_set_rebalance_cb(conf, [](rd_kafka_t* client, rd_kafka_resp_err_t what,
                                                rd_kafka_topic_partition_list_t* list, void*) {
            const auto* opened = static_cast<const handle*>(rd_kafka_opaque(client));
            static_cast<native_consumer*>(opened->owner())
                ->on_rebalance(client, what == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS, list);
        });
    };
    auto opened = handle::create(client_kind::consumer, std::move(options), made.get(), prepare);
    if (!opened) return std::unexpected(opened.error());
    made->client_ = std::move(*opened);
    rd_kafka_poll_set_consumer(made->client_->get());
    made->queue_ = rd_kafka_queue_get_consumer(made->client_->get());
    if (made->fetching_.wake >= 0) {
        constexpr std::uint64_t one = 1;
        rd_kafka_queue_io_event_enable(made->queue_, made->fetching_.wake, &one, sizeof one);
    }
    return made;
}

// An exception must not pass through librdkafka, and its close waits for the answer to each
// rebalance. So it is thrown later.
void native_consumer::on_rebalance(rd_kafka_t* client, bool assigns,
                                   rd_kafka_topic_partition_list_t* list) noexcept {
    if (assigns && is_closing_ && closes_unanswered(client)) return;
    try {
        rebalance(client, assigns, list);
    } catch (...) {
        thrown_ = std::current_exception();
        const list_owner none(rd_kafka_topic_partition_list_new(0));
        follow_rebalance(client, assigns, assigns || !fetching_.is_on ? none.get() : list);
    }
}

void native_consumer::rethrow() {
    if (thrown_) std::rethrow_exception(std::exchange(thrown_, nullptr));
}

void native_consumer::rebalance(rd_kafka_t* client, bool assigns,
                                rd_kafka_topic_partition_list_t* list) {
    // If a partition_reader fetches the records, librdkafka gets an empty assignment.
    const list_owner none(rd_kafka_topic_partition_list_new(0));
    auto* fetched = fetching_.is_on ? list : none.get();
    if (assigns) {
        if (events_.on_assigned) events_.on_assigned(assignments_of(list));
        if (fetching_.is_on && !place(list)) fetched = none.get();
    } else if (events_.on_revoked) {
        events_.on_revoked(assignments_of(list), rd_kafka_assignment_lost(client) != 0);
    }
    follow_rebalance(client, assigns, fetched);
}

// Reading begins at the group's offsets. auto.offset.reset cannot say where a new group starts,
// because that setting also applies to an offset whose record has expired.
bool native_consumer::place(rd_kafka_topic_partition_list_t* list) const {
    auto error = rd_kafka_committed(client_->get(), list, rebalance_wait_ms);
    for (auto& each : std::span(list->elems, static_cast<std::size_t>(list->cnt))) {
        if (error == RD_KAFKA_RESP_ERR_NO_ERROR) error = each.err;
        if (each.offset >= 0) continue;
        each.offset = fetching_.starts_at_end ? RD_KAFKA_OFFSET_END : RD_KAFKA_OFFSET_BEGINNING;
    }
    if (list->cnt > 0 && error != RD_KAFKA_RESP_ERR_NO_ERROR) {
        const auto text = "cannot read the group's offsets: " + error_of(error).text;
        if (events_.on_problem)
            events_.on_problem({.error = {.kind = client_errc::fatal, .text = text}});
        return false;
    }
    for (const auto& each : assignments_of(list)) {
        if (each.offset < 0 && !fetching_.starts_at_end && fetching_.on_reset)
            fetching_.on_reset(each);
    }
    return true;
}

void native_consumer::report_resets() {
    rethrow();
    for (const auto& each : resets_.take())
        fetching_.on_reset(each);
}

void native_consumer::report_refusal() const {
    if (auto refusal = client_->take_refusal()) events_.on_problem({.error = std::move(*refusal)});
}

// Reports a message that is no record.
bool native_consumer::is_record(const rd_kafka_message_t& message) const {
    if (message.err == RD_KAFKA_RESP_ERR_NO_ERROR) return true;
    auto problem = problem_of(message);
    if (message.err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET)
        problem.error.code = RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE;
    events_.on_problem(problem);
    return false;
}

void native_consumer::serve() {
    report_refusal();
    while (const message_owner message{rd_kafka_consume_queue(queue_, 0)})
        (void)is_record(*message);
    rethrow();
}

bool native_consumer::take_first(milliseconds wait, message_batch& into) {
    report_refusal();
    message_owner first(rd_kafka_consume_queue(queue_, static_cast<int>(wait.count())));
    report_resets();
    if (first == nullptr || !is_record(*first)) return false;
    into.take(first.release());
    return true;
}

std::size_t native_consumer::take_more(milliseconds wait, std::size_t count, message_batch& into) {
    batch_.resize(count);
    native_messages more(queue_, static_cast<int>(wait.count()), batch_);
    std::size_t kept = 0;
    while (auto each = more.next()) {
        if (!is_record(*each)) continue;
        into.take(each.release());
        ++kept;
    }
    return kept;
}

client_result<void> native_consumer::subscribe(const std::vector<std::string>& topics) {
    const list_owner list(rd_kafka_topic_partition_list_new(static_cast<int>(topics.size())));
    for (const auto& each : topics)
        rd_kafka_topic_partition_list_add(list.get(), each.c_str(), RD_KAFKA_PARTITION_UA);
    const auto error = rd_kafka_subscribe(client_->get(), list.get());
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(error));
    return {};
}

client_result<void> native_consumer::assign(const std::vector<assignment>& partitions) {
    return result_of(rd_kafka_incremental_assign(client_->get(), list_of(partitions).get()));
}

client_result<void> native_consumer::unassign(const std::vector<assignment>& partitions) {
    return result_of(rd_kafka_incremental_unassign(client_->get(), list_of(partitions).get()));
}

std::vector<assignment> native_consumer::assigned() const {
    rd_kafka_topic_partition_list_t* partitions = nullptr;
    (void)rd_kafka_assignment(client_->get(), &partitions);
    const list_owner list(partitions);
    return assignments_of(list.get());
}

void native_consumer::set_paused(const std::vector<assignment>& partitions, bool paused) {
    const auto call = paused ? rd_kafka_pause_partitions : rd_kafka_resume_partitions;
    (void)call(client_->get(), list_of(partitions).get());
}

std::optional<std::int64_t> native_consumer::end_offset(const std::string& topic,
                                                        std::int32_t partition) const {
    return client_->high_watermark(topic, partition);
}

client_result<std::vector<assignment>> native_consumer::committed(
    const std::vector<assignment>& partitions, milliseconds timeout) {
    const auto list = list_of(partitions);
    const auto error =
        rd_kafka_committed(client_->get(), list.get(), static_cast<int>(timeout.count()));
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(error));
    std::vector<assignment> out;
    for (const auto& each : std::span(list->elems, static_cast<std::size_t>(list->cnt))) {
        if (each.err != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
        out.push_back({each.topic, each.partition, std::max<std::int64_t>(each.offset, -1)});
    }
    return out;
}

client_result<std::vector<assignment>> native_consumer::find_offsets(
    std::vector<assignment> partitions, milliseconds timeout) {
    return offsets_at_times(client_->get(), std::move(partitions), timeout);
}

client_result<void> native_consumer::commit(const std::vector<group_offset>& next,
                                            milliseconds timeout,
                                            const std::function<bool()>& gives_up) {
    const auto list = partitions_of(next);
    auto* client = client_->get();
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

std::string native_consumer::id() const {
    auto* client = client_->get();
    char* id = rd_kafka_memberid(client);
    if (id == nullptr) return {};
    std::string out(id);
    rd_kafka_mem_free(client, id);
    return out;
}

// librdkafka 2.0 has no accessor: the number follows the tag of its serialized group metadata.
std::int32_t native_consumer::generation() const {
    constexpr std::string_view tag = "CGMDv2:";
    std::int32_t out = -1;
    auto* metadata = rd_kafka_consumer_group_metadata(client_->get());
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

void native_consumer::close() {
    is_closing_ = true;
    rd_kafka_consumer_close(client_->get());
}

}  // namespace weir::connect::kafka
