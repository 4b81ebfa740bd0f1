#include "connect/stores/compacted_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <random>

#include "base/ensure.hpp"
#include "base/scope_exit.hpp"
#include "base/time/backoff.hpp"
#include "connect/kafka/client_choice.hpp"
#include "connect/stores/log_follower.hpp"

namespace weir::connect::stores {
namespace {

using outcome = kafka::client_result<void>;
using kafka::milliseconds;

constexpr milliseconds write_slice{100};
constexpr milliseconds queue_wait{2};
constexpr milliseconds admin_call_max{3000};
// Another writer may take the id and freeze in its transaction. Then the id is taken again.
constexpr milliseconds catch_up_max{2000};
constexpr milliseconds write_backoff_min{16};
constexpr milliseconds write_backoff_max{256};
constexpr milliseconds idle_producer_max{1000};

milliseconds time_left(deadline until, milliseconds most) {
    const auto left = std::chrono::ceil<milliseconds>(until - deadline::clock::now());
    return std::clamp(left, milliseconds(1), most);
}

outcome write_failure(kafka::client_errc kind, const char* text) {
    return std::unexpected(kafka::client_error{.kind = kind, .text = text});
}

// Each start reads all of the active segment, which is never compacted.
constexpr std::pair<const char*, const char*> log_topic_configs[] = {
    {"cleanup.policy", "compact"},
    {"segment.bytes", "4194304"},
    {"min.compaction.lag.ms", "60000"},
    {"delete.retention.ms", "604800000"},
    {"max.message.bytes", "1048588"}};

}  // namespace

struct compacted_log::state {
    explicit state(log_options given) : options(std::move(given)), follower(options) {}

    // Repeats `attempt` as the only writer of this process.
    outcome write(std::string_view action, deadline limit, const std::function<outcome()>& attempt);
    bool is_late() const { return follower.is_closed() || deadline::clock::now() >= until; }
    bool may_wait() const { return !is_late() && follower.generation() == checked_generation; }
    bool is_stale() const;
    void disconnect();
    outcome connect();
    outcome create_topic();
    outcome check_topic();
    outcome prepare();
    outcome take_over();
    outcome send(std::span<const log_record> records, std::string_view write_id);
    outcome commit(std::span<const log_record> records, std::string_view write_id);

    const log_options options;
    log_follower follower;

    std::mutex mutex;
    std::condition_variable released;
    bool is_writing = false;

    // Only the thread that has set `is_writing` uses these.
    deadline until;
    deadline written_at;
    std::random_device entropy;
    std::optional<kafka::client_error> undelivered;
    std::unique_ptr<kafka::producer> producer;
    std::uint64_t checked_generation = 0;
    bool holds_id = false;  // unless another writer has taken it; then the next commit fails
};

outcome compacted_log::state::write(std::string_view action, deadline limit,
                                    const std::function<outcome()>& attempt) {
    std::unique_lock lock(mutex);
    auto done = write_failure(kafka::client_errc::timed_out, "earlier writes are still waiting");
    if (released.wait_until(lock, limit, [this] { return !is_writing; })) {
        is_writing = true;
        lock.unlock();
        const base::scope_exit release([&, exceptions = std::uncaught_exceptions()] {
            // The next writer must not commit what this one has left in the transaction.
            if (std::uncaught_exceptions() > exceptions) disconnect();
            lock.lock();
            is_writing = false;
            released.notify_all();
        });
        until = limit;
        if (is_stale()) disconnect();
        for (milliseconds backoff{0};;) {
            done = attempt();
            if (done) break;
            // An idempotent producer that is only slow stays, and so keeps the order of records.
            if (!options.transactional_id.empty() || !done.error().retriable) disconnect();
            if (is_lasting(done.error())) break;
            backoff = base::next_backoff(backoff, write_backoff_min, write_backoff_max);
            // Random, so that writers do not keep fencing each other.
            std::this_thread::sleep_for(
                time_left(until, milliseconds(1 + entropy() % backoff.count())));
            if (is_late()) break;
        }
        written_at = deadline::clock::now();
    }
    if (!done) return std::unexpected(log_error(options, action, std::move(done.error())));
    return {};
}

// The built-in producer learns nothing between writes. It would first wait for a broker that has
// frozen meanwhile, which takes longer than connecting again.
bool compacted_log::state::is_stale() const {
    if (!holds_id || producer->native() != nullptr) return false;
    return deadline::clock::now() - written_at > idle_producer_max;
}

void compacted_log::state::disconnect() {
    producer.reset();
    undelivered.reset();
    holds_id = false;
}

outcome compacted_log::state::connect() {
    if (producer) return {};
    auto client = client_options_of(options);
    const std::pair<const char*, const char*> settings[] = {{"enable.idempotence", "true"},
                                                            {"acks", "all"},
                                                            {"linger.ms", "0"},
                                                            {"message.max.bytes", "1048576"},
                                                            {"delivery.timeout.ms", "30000"},
                                                            {"transaction.timeout.ms", "30000"}};
    for (const auto& [name, value] : settings)
        client.settings.emplace_back(name, value);
    if (!options.transactional_id.empty())
        client.settings.emplace_back("transactional.id", options.transactional_id);
    const auto on_delivery = [this](const kafka::delivery& report) {
        if (!undelivered) undelivered = report.error;
    };
    auto made = kafka::choose_producer(options.producer, std::move(client), on_delivery,
                                       kafka::reports::failures);
    if (!made) return std::unexpected(made.error());
    producer = std::move(*made);
    return {};
}

outcome compacted_log::state::create_topic() {
    const auto brokers = producer->broker_count(time_left(until, admin_call_max));
    if (!brokers) return std::unexpected(brokers.error());
    kafka::topic_spec topic{
        .name = options.topic,
        .replication = std::max(options.replication_min, std::clamp(*brokers, 1, 3))};
    for (const auto& [name, value] : log_topic_configs)
        topic.configs.emplace_back(name, value);
    if (auto made = producer->create_topic(topic, time_left(until, admin_call_max)); !made)
        return made;
    return follower.read_to_end(until);
}

outcome compacted_log::state::check_topic() {
    const auto generation = follower.generation();
    const auto info = producer->topic(options.topic, time_left(until, admin_call_max));
    if (!info) return std::unexpected(info.error());
    if (generation == 0 || info->partitions.empty())
        return write_failure(kafka::client_errc::unknown_topic, "not all brokers know it yet");
    if (info->partitions.size() > 1 && !options.ignores_other_partitions) {
        return write_failure(kafka::client_errc::bad_setting,
                             "it has several partitions; create it again with one");
    }
    // The right DescribeConfigs is optional.
    const auto rules = producer->rules_of(options.topic, time_left(until, admin_call_max));
    if (!rules && !is_denied(rules.error())) return std::unexpected(rules.error());
    if (rules && rules->has_delete_policy) {
        return write_failure(
            kafka::client_errc::bad_setting,
            "it would lose records to retention; set its cleanup.policy to compact");
    }
    checked_generation = generation;
    return {};
}

outcome compacted_log::state::prepare() {
    if (checked_generation != 0 && checked_generation == follower.generation()) return connect();
    disconnect();
    auto done = follower.read_to_end(until);
    if (done) done = connect();
    if (done && follower.generation() == 0) done = create_topic();
    return done ? check_topic() : done;
}

// Taking the id ends the previous writer's transaction. Its marker may still be on its way, so the
// log is read up to the high watermark.
outcome compacted_log::state::take_over() {
    auto taken = producer->init_transactions(write_slice);
    while (!taken && taken.error().retriable && !is_lasting(taken.error()) && may_wait())
        taken = producer->init_transactions(write_slice);
    if (!taken) return taken;
    log_cursor cursor(options, isolation::uncommitted);
    auto end = cursor.find_end();
    while (!end && end.error().retriable && may_wait())
        end = cursor.find_end();
    if (!end) return std::unexpected(end.error());
    holds_id = true;
    return follower.await_offset(*end, std::min(until, deadline::clock::now() + catch_up_max));
}

outcome compacted_log::state::send(std::span<const log_record> records, std::string_view write_id) {
    const kafka::header mark{write_id_header, base::as_bytes(write_id)};
    for (const auto& each : records) {
        kafka::record record{
            .topic = options.topic, .partition = 0, .key = base::as_bytes(each.key)};
        if (each.value) record.value = base::as_bytes(*each.value);
        if (!write_id.empty() && &each == &records.back()) record.headers = {&mark, 1};
        auto sent = producer->send(record, 0);
        while (!sent && sent.error().kind == kafka::client_errc::queue_full && may_wait()) {
            producer->poll(queue_wait);
            sent = producer->send(record, 0);
        }
        if (!sent) return sent;
    }
    for (;;) {
        const bool is_flushed = producer->flush(write_slice);
        if (auto fatal = producer->fatal_error()) undelivered = std::move(fatal);
        if (undelivered) {
            undelivered->retriable = false;
            return std::unexpected(*undelivered);
        }
        if (is_flushed) return {};
        if (may_wait()) continue;
        return std::unexpected(kafka::client_error{.kind = kafka::client_errc::timed_out,
                                                   .text = "no broker has acknowledged the records",
                                                   .retriable = true});
    }
}

outcome compacted_log::state::commit(std::span<const log_record> records,
                                     std::string_view write_id) {
    if (follower.generation() != checked_generation)
        return write_failure(kafka::client_errc::unknown_topic, "it was deleted meanwhile");
    auto done = producer->begin_transaction();
    if (done) done = send(records, write_id);
    if (!done) return done;
    do {
        done = producer->commit_transaction(write_slice);
    } while (!done && done.error().retriable && !done.error().needs_abort && may_wait());
    // read_to_end() asks for the last stable offset, so that must pass the records first.
    return done ? follower.await_write(until) : done;
}

compacted_log::compacted_log(log_options options)
    : state_(std::make_unique<state>(std::move(options))) {}

compacted_log::~compacted_log() = default;

outcome compacted_log::create(deadline until) {
    return state_->write("use", until, [this] { return state_->prepare(); });
}

outcome compacted_log::read_to_end(deadline until) {
    auto done = state_->follower.read_to_end(until);
    if (!done) return std::unexpected(log_error(state_->options, "read", std::move(done.error())));
    return {};
}

outcome compacted_log::append(std::span<const log_record> records, deadline until) {
    ensure(state_->options.transactional_id.empty());
    if (records.empty()) return {};
    return state_->write("write to", until, [&] {
        const auto prepared = state_->prepare();
        return prepared ? state_->send(records, {}) : prepared;
    });
}

outcome compacted_log::transact(const decision& decide, deadline until) {
    auto& log = *state_;
    ensure(!log.options.transactional_id.empty());
    std::string write_id;
    return log.write("write to", until, [&]() -> outcome {
        if (write_id.empty()) {
            // A decision to write nothing needs no topic and fences nobody.
            if (auto read = log.follower.read_to_end(until); !read) return read;
            const auto records = decide();
            if (records.empty()) return {};
            write_id = fmt::format("{:08x}{:08x}", log.entropy(), log.entropy());
            log.follower.expect_write(write_id);
            if (log.holds_id) return log.commit(records, write_id);
        }
        if (auto prepared = log.prepare(); !prepared) return prepared;
        if (auto taken = log.take_over(); !taken) return taken;
        // A commit that reported an error may have succeeded.
        if (log.follower.await_write(deadline())) return {};
        const auto records = decide();
        return records.empty() ? outcome() : log.commit(records, write_id);
    });
}

std::string compacted_log::problem() const {
    return state_->follower.problem();
}

void compacted_log::close() {
    state_->follower.close();
}

}  // namespace weir::connect::stores
