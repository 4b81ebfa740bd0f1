#include "connect/worker/topics/topic_writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/data/generated_key.hpp"
#include "connect/data/reload_headers.hpp"
#include "connect/kafka/client_choice.hpp"
#include "connect/pipeline/topic_creation.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/worker/task/ownership.hpp"
#include "connect/worker/task/task_memory.hpp"
#include "connect/worker/topics/topic_watch.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::int64_t time_warning_interval_ms = 600'000;
constexpr milliseconds queue_wait{20};
// Whatever takes longer is trouble, which the status of the task has to show.
constexpr milliseconds silent_wait_max{2000};
constexpr std::int64_t queue_bytes = std::int64_t{16} << 20;
constexpr std::int64_t record_bytes_default = 1'000'000;
// The default for captured rows, in topics that accept it. Topics of earlier releases do not.
constexpr std::int64_t row_bytes_default = std::int64_t{32} << 20;
constexpr const char* topic_bytes_setting = "max.message.bytes";
constexpr std::int16_t invalid_config = 40;
constexpr std::int16_t policy_violation = 44;

std::int64_t setting_of(const kafka::client_options& options, std::string_view name,
                        std::int64_t otherwise) {
    const auto text = kafka::value_of(options.settings, name);
    std::int64_t number = 0;
    const auto* end = text.data() + text.size();
    const bool fits = !text.empty() && std::from_chars(text.data(), end, number).ptr == end;
    return fits ? number : otherwise;
}
bool compresses(const kafka::client_options& options) {
    for (const auto* name : {"compression.codec", "compression.type"}) {
        const auto codec = kafka::value_of(options.settings, name);
        if (!codec.empty() && codec != "none") return true;
    }
    return false;
}

// For the errors whose text names no resource.
std::string missing_right(std::int16_t code, const std::string& transactional_id) {
    if (code == kafka::cluster_denied) return "; the task needs Write on its topics";
    if (code != kafka::transactional_id_denied) return {};
    return "; the task needs Write on the transactional id " + transactional_id;
}

bool truncates_keyed_rows(const kafka::record& what) {
    return std::ranges::count(what.headers, data::keyed_rows_header, &kafka::header::key) > 0;
}

}  // namespace

topic_writer::~topic_writer() {
    if (producer_ && setup_.control->is_given_up()) producer_->abandon();
}

run_end topic_writer::end_of(const kafka::client_error& error) const {
    constexpr std::int16_t message_too_large = 10;
    if (error.code == message_too_large) setup_.metrics->was_too_large = true;
    // Later calls say only that the client is of no more use.
    const auto fatal = producer_ ? producer_->fatal_error() : std::nullopt;
    // A lone worker has its own id for a stateless transform, so only a timeout fences that.
    const auto kind = setup_.component->kind;
    const bool shares_id =
        kind == pipeline::component_kind::source || setup_.component->is_stateful;
    const bool is_fenced = error.fenced || (fatal && fatal->fenced);
    if (is_fenced && setup_.options->is_clustered) {
        return may_heal("another worker has started this task, or its transaction timed out: " +
                        error.text);
    }
    if (is_fenced && shares_id) {
        return cannot_heal(
            fmt::format("another worker runs this {}; it started later and fenced this one ({})",
                        table_of(kind), error.text));
    }
    if (error.kind == kafka::client_errc::bad_setting) return cannot_heal(error.text);
    if (error.kind == kafka::client_errc::unknown_partition && !setup_.component->smt.empty()) {
        return may_heal(error.text +
                        "; add partitions with kafka-topics.sh --alter, or change the step that "
                        "chooses the partition");
    }
    const bool is_denied = error.code == kafka::topic_denied ||
                           error.code == kafka::cluster_denied || error.code == policy_violation;
    return {.how = core::end_kind::may_heal,
            .reason = error.text + missing_right(error.code, plan_.transactional_id),
            .is_denied = is_denied};
}

std::optional<run_end> topic_writer::fenced_end() const {
    const auto fatal = producer_ ? producer_->fatal_error() : std::nullopt;
    return fatal && fatal->fenced ? std::optional(end_of(*fatal)) : std::nullopt;
}

void topic_writer::on_delivery(const kafka::delivery& what) {
    if (what.error && !failed_) failed_ = what.error;
    if (!what.error && plan_.on_delivered) plan_.on_delivered(what);
    if (what.partition > 0) {
        // Partitions may have been added.
        const auto known = is_partitioned_.find(what.topic);
        if (known != is_partitioned_.end()) known->second = true;
    }
    ++reported_;
}

kafka::client_result<void> topic_writer::make_producer(kafka::client_options options) {
    const auto in_transactions =
        plan_.on_delivered ? kafka::reports::batch_ends : kafka::reports::failures;
    auto made = kafka::choose_producer(
        setup_.options->producer, std::move(options),
        [this](const auto& what) { on_delivery(what); },
        is_transactional() ? in_transactions : kafka::reports::all);
    if (!made) return std::unexpected(made.error());
    producer_ = std::move(*made);
    return {};
}

void topic_writer::limit_records(kafka::client_options& options) {
    const auto& component = *setup_.component;
    has_row_default_ = component.writes_captured_rows && component.record_bytes_max == 0 &&
                       setting_of(options, "message.max.bytes", 0) == 0 &&
                       setting_of(options, "batch.size", 0) <= record_bytes_default;
    const auto most = has_row_default_ ? row_bytes_default : component.record_bytes_max;
    if (has_row_default_) {
        queue_bytes_ = static_cast<std::size_t>(
            setting_of(options, "queue.buffering.max.kbytes", queue_bytes / 1024) * 1024);
    }
    if (most > 0) {
        // The records of a view's state have up to 5 kB, whatever the limit of its results is.
        const std::int64_t least = component.is_stateful ? 8192 : 0;
        options.settings.emplace_back("message.max.bytes", fmt::to_string(std::max(most, least)));
        // Two of them find room.
        options.settings.emplace_back("queue.buffering.max.kbytes",
                                      fmt::to_string(std::max(queue_bytes / 1024, most / 512 + 1)));
    }
    record_bytes_max_ =
        most > 0 ? most : setting_of(options, "message.max.bytes", record_bytes_default);
}

write_result topic_writer::open(plan wanted) {
    plan_ = std::move(wanted);
    const auto& component = *setup_.component;
    auto options = client_options_of(setup_, "producer");
    // The user's settings win over these, but for what the guarantees rest on.
    const std::vector<std::pair<std::string, std::string>> defaults = {
        {"queue.buffering.max.kbytes", fmt::to_string(queue_bytes / 1024)},
        {"queue.buffering.max.messages", "1000000"},
        {"linger.ms", is_transactional() ? "1000" : "0.2"},
        {"topic.metadata.refresh.interval.ms", "60000"},
    };
    options.settings.insert(options.settings.begin(), defaults.begin(), defaults.end());
    if (restores_topics()) options.settings.emplace_back("allow.auto.create.topics", "false");
    limit_records(options);
    if (!component.compression.empty())
        options.settings.emplace_back("compression.type", component.compression);
    options.settings.emplace_back("enable.idempotence", "true");
    options.settings.emplace_back("acks", "all");
    if (is_transactional()) {
        options.settings.emplace_back("transactional.id", plan_.transactional_id);
        options.settings.emplace_back("transaction.timeout.ms",
                                      fmt::to_string(plan_.transaction_timeout.count()));
    }
    compresses_ = compresses(options);
    if (auto made = make_producer(options); !made) return std::unexpected(end_of(made.error()));
    const auto timeout = setup_.options->request_timeout;
    // A template of topics is the name of none.
    if (!component.topic.empty() && component.topic.find('{') == std::string::npos) {
        component_topic_bytes_max_ = producer_->rules_of(component.topic, timeout)
                                         .value_or(kafka::topic_rules{})
                                         .batch_bytes_max;
    }
    // librdkafka has one size of batches for all topics, and makes none smaller that is refused.
    const auto batch_bytes = setting_of(options, "batch.size", 1000000);
    const bool is_smaller =
        component_topic_bytes_max_ > 0 && component_topic_bytes_max_ < batch_bytes;
    if (producer_->native() != nullptr && is_smaller) {
        options.settings.emplace_back("batch.size", fmt::to_string(component_topic_bytes_max_));
        if (auto made = make_producer(options); !made) return std::unexpected(end_of(made.error()));
    }
    if (plan_.required_topic) {
        if (auto made = create(*plan_.required_topic); !made) return made;
    }
    if (!is_transactional()) return {};
    const auto at_once = std::min(timeout, silent_wait_max);
    auto begun = producer_->init_transactions(at_once);
    while (!begun && begun.error().retriable && !setup_.control->is_ending()) {
        tell_trouble(begun.error().text);
        begun = producer_->init_transactions(at_once);
    }
    if (!begun) return std::unexpected(end_of(begun.error()));
    tell_trouble({});
    return plan_.needs_ownership ? confirm_ownership(setup_) : write_result();
}

kafka::topic_spec topic_writer::spec_of(std::string_view topic) const {
    kafka::topic_spec spec{.name = std::string(topic), .partitions = setup_.component->partitions};
    if (has_row_default_ || setup_.component->record_bytes_max > 0)
        spec.configs = {{topic_bytes_setting, fmt::to_string(record_bytes_max_)}};
    pipeline::apply_topic_groups(setup_.component->topic_groups, spec);
    return spec;
}

write_result topic_writer::make_topic(const kafka::record& first) {
    const auto name = first.topic;
    if (topics_.is_known(name)) return {};
    if (name == setup_.component->errors.dead_letter_topic) return create({std::string(name)});
    auto wanted = spec_of(name);
    if (!setup_.component->compact) return create(std::move(wanted));
    // Records without keys cannot be compacted, so all of them are kept.
    const bool has_keys = first.key || truncates_keyed_rows(first);
    const auto [setting, value] =
        has_keys ? std::pair("cleanup.policy", "compact") : std::pair("retention.ms", "-1");
    if (kafka::value_of(wanted.configs, setting).empty())
        wanted.configs.emplace_back(setting, value);
    if (auto made = create(std::move(wanted)); !made) return made;
    if (const auto rules = topics_.rules_of(name); !rules.is_compacted && rules.retention_ms >= 0) {
        base::log_warn(
            "{0}: compact = true does not change the existing topic {1}, whose records expire; "
            "run: kafka-configs.sh --bootstrap-server {2} --alter --topic {1} --add-config {3}={4}",
            task_name(setup_), name, setup_.options->tools_bootstrap, setting, value);
    }
    return {};
}

write_result topic_writer::create(kafka::topic_spec topic) {
    auto made = topics_.create(*producer_, topic);
    if (made) return {};
    // A hosted cluster may allow less than the default for rows.
    const bool is_refused =
        made.error().code == invalid_config || made.error().code == policy_violation;
    const std::pair<std::string, std::string> row_default(topic_bytes_setting,
                                                          fmt::to_string(row_bytes_default));
    if (is_refused && has_row_default_ && std::erase(topic.configs, row_default) > 0)
        return create(std::move(topic));
    constexpr std::int16_t invalid_topic = 17;
    name_refusal_ = made.error().code == invalid_topic ? made.error().text : "";
    return std::unexpected(end_of(made.error()));
}

std::string topic_writer::refusal_of_name(const kafka::record& what) {
    if (topic_failed_) return {};
    const auto made = make_topic(what);
    if (made) return {};
    if (name_refusal_.empty()) topic_failed_ = made.error();
    return name_refusal_;
}

write_result topic_writer::make_topics(std::span<const kafka::record> records) {
    if (topic_failed_) return std::unexpected(*std::exchange(topic_failed_, {}));
    for (std::size_t begin = 0, end = 0; begin < records.size(); begin = end) {
        const auto topic = records[begin].topic;
        for (++end; end < records.size() && records[end].topic == topic;)
            ++end;
        if (auto made = make_topic(records[begin]); !made) return made;
        if (pipeline::is_internal_topic(topic)) continue;
        if (topic != setup_.component->errors.dead_letter_topic)
            setup_.metrics->outputs.add(topic, end - begin);
    }
    return {};
}

// What is compressed may be larger than the topic's batches, until one was refused.
std::size_t topic_writer::fitting(std::int64_t batch_bytes_max) const {
    const bool limited = batch_bytes_max > 0 && (!compresses_ || setup_.metrics->was_too_large);
    const bool is_small_topic = has_row_default_ && batch_bytes_max < row_bytes_default;
    const auto most = is_small_topic ? record_bytes_default : record_bytes_max_;
    return static_cast<std::size_t>(limited ? std::min(batch_bytes_max, most) : most);
}

const record_limits& topic_writer::limits_of(const kafka::record& what) {
    const auto topic = what.topic;
    if (topic == limited_topic_) return limits_;
    limited_topic_ = topic;
    // Sending this batch is what reports it.
    if (auto made = make_topic(what); !made) {
        if (!topic_failed_) topic_failed_ = made.error();
        limited_topic_.clear();
    }
    const auto rules = topics_.rules_of(topic);
    limits_ = {.bytes_max = fitting(rules.batch_bytes_max),
               .needs_key = rules.is_compacted,
               .behind_ms_max = rules.behind_ms_max,
               .ahead_ms_max = rules.ahead_ms_max};
    return limits_;
}

bool topic_writer::is_partitioned(const kafka::record& what) {
    const auto known = is_partitioned_.find(what.topic);
    if (known != is_partitioned_.end()) return known->second;
    limits_of(what);
    if (topic_failed_) return false;
    const std::string name(what.topic);
    const auto found = producer_->topic(name, setup_.options->request_timeout);
    // A broker may not know a topic yet that was just created.
    const bool is_first = found && found->partitions.empty();
    return is_partitioned_[name] =
               is_first ? spec_of(name).partitions != 1 : !found || found->partitions.size() > 1;
}

void topic_writer::adapt(kafka::record& what, std::int64_t now_ms, data::arena& memory) {
    const auto& limits = limits_of(what);
    const auto& component = *setup_.component;
    // With a unique key, a truncate is never compacted away, also if compaction is enabled later.
    const auto is_exact_truncate = [&] {
        return truncates_keyed_rows(what) && component.settings.text("format") == "exact";
    };
    if (!what.key && ((limits.needs_key && component.compact) || is_exact_truncate()))
        [[unlikely]] {
        const auto key =
            fmt::format(R"({}:"{}-{}"}})", data::generated_key_prefix, now_ms, ++keys_made_);
        what.key = base::as_bytes(memory.copy(key));
    }
    if (is_time_allowed(what, limits, now_ms)) [[likely]]
        return;
    if (component.errors.tolerated != pipeline::tolerance::none) return;
    if (now_ms - time_warned_at_ms_ >= time_warning_interval_ms) {
        time_warned_at_ms_ = now_ms;
        base::log_warn("{}: {}: {}; such records get the current time", task_name(setup_),
                       what.topic, time_refusal_of(what, now_ms));
    }
    what.timestamp_ms.reset();
}

std::int64_t topic_writer::content_bytes_max() const {
    // Room for headers, and for what a transform adds.
    constexpr std::int64_t others = 1024;
    const auto most = static_cast<std::int64_t>(fitting(component_topic_bytes_max_));
    return std::max<std::int64_t>(most - others, most / 2);
}

write_result topic_writer::begin() {
    if (!is_transactional() || in_transaction_) return {};
    auto begun = producer_->begin_transaction();
    if (!begun) return std::unexpected(end_of(begun.error()));
    in_transaction_ = true;
    return {};
}

write_result topic_writer::send(std::span<const kafka::record> records, std::uint64_t tag) {
    if (auto made = make_topics(records); !made) return made;
    if (records.empty()) return {};
    if (auto begun = begin(); !begun) return begun;
    producer_->limit_memory(
        std::min(queue_bytes_, setup_.memory ? setup_.memory->limits().produce_bytes : SIZE_MAX));
    while (!records.empty()) {
        std::optional<kafka::client_error> error;
        const auto sent = producer_->send_all(records, tag, error);
        records = records.subspan(sent);
        queued_ += sent;
        if (error) return std::unexpected(end_of(*error));
        // The queue is full: whoever is upstream waits, too.
        if (records.empty()) break;
        if (is_out_of_time()) return std::unexpected(may_heal("the cluster accepts no records"));
        // With many partitions no batch is full, and librdkafka would wait for linger.ms.
        const bool lingers = producer_->native() != nullptr && is_transactional();
        if (lingers) producer_->flush(queue_wait);
        if (auto served = serve(lingers ? milliseconds(0) : queue_wait); !served) return served;
        if (is_transactional()) watch_progress(queued_, true);
    }
    // librdkafka keeps a record until its delivery has been reported.
    if (plan_.on_delivered && is_transactional() && producer_->native() != nullptr)
        producer_->poll(milliseconds(0));
    return {};
}

write_result topic_writer::send_offsets(const kafka::membership& of,
                                        const std::vector<kafka::group_offset>& offsets) {
    if (auto begun = begin(); !begun) return begun;
    const auto sent = producer_->send_offsets(of, offsets, setup_.options->request_timeout);
    if (!sent) return std::unexpected(end_of(sent.error()));
    return {};
}

write_result topic_writer::await_deliveries() {
    for (;;) {
        const bool is_flushed = producer_->flush(silent_wait_max);
        if (auto served = serve(milliseconds(0)); !served || is_flushed) return served;
        if (is_out_of_time()) return std::unexpected(may_heal("the cluster accepts no records"));
        note_stall("no broker has acknowledged the records");
    }
}

write_result topic_writer::flush(milliseconds timeout) {
    const auto until = base::steady_ms() + timeout.count();
    bool flushed = producer_->flush(std::min(timeout, silent_wait_max));
    while (!flushed && !failed_ && base::steady_ms() < until && !is_out_of_time()) {
        restore_topics();
        flushed = producer_->flush(silent_wait_max);
    }
    if (failed_) return std::unexpected(end_of(*failed_));
    if (!flushed)
        return std::unexpected(
            may_heal("timed out waiting for the cluster to acknowledge records"));
    return {};
}

// Shows in the task's status what it waits for.
void topic_writer::tell_trouble(const std::string& what) {
    if (what.empty() && !has_trouble_) return;
    has_trouble_ = !what.empty();
    if (has_trouble_) setup_.metrics->count_retry(base::wall_ms());
    setup_.control->set_write_trouble(
        has_trouble_
            ? fmt::format("cannot write to the cluster at {}: {}", setup_.options->bootstrap, what)
            : "");
}

// A broker would create a deleted topic again without compaction, so its rows would expire.
bool topic_writer::restores_topics() const {
    return setup_.topics && (setup_.component->compact || setup_.component->is_stateful);
}

void topic_writer::restore_topics() {
    if (!restores_topics()) return;
    const auto listing = setup_.topics->list([this] { return is_out_of_time(); });
    if (listing && !listing->error) topics_.restore(*producer_, listing->topics);
}

void topic_writer::note_stall(const std::string& what) {
    tell_trouble(what);
    restore_topics();
}

bool topic_writer::is_out_of_time() const {
    return setup_.control->is_out_of_time(setup_.options->stop_timeout);
}

// Waits for the commit as long as the cluster needs, unless the run has to end.
write_result topic_writer::commit() {
    if (!in_transaction_) return {};
    for (;;) {
        auto done = producer_->commit_transaction(
            std::min(setup_.options->request_timeout, silent_wait_max));
        producer_->poll(milliseconds(0));
        if (done) {
            in_transaction_ = false;
            tell_trouble({});
            return {};
        }
        auto error = done.error();
        if (failed_) error.text = failed_->text;
        if (failed_ && error.code == 0) error.code = failed_->code;
        if (error.retriable && !error.needs_abort && !is_out_of_time()) {
            note_stall(error.text);
            continue;
        }
        if (error.needs_abort) abort();
        return std::unexpected(end_of(error));
    }
}

write_result topic_writer::serve(milliseconds timeout) {
    producer_->poll(timeout);
    if (failed_) return std::unexpected(end_of(*failed_));
    if (auto fatal = producer_->fatal_error()) return std::unexpected(end_of(*fatal));
    if (!is_transactional()) watch_progress(reported_, reported_ < queued_);
    return {};
}

// The client retries silently. Reports trouble when `progress` stands still while records wait.
void topic_writer::watch_progress(std::uint64_t progress, bool is_waiting) {
    const bool has_advanced = std::exchange(progress_, progress) != progress;
    if (has_advanced || !is_waiting) {
        waiting_since_ms_.reset();
        return tell_trouble({});
    }
    const auto now_ms = base::steady_ms();
    if (!waiting_since_ms_) waiting_since_ms_ = now_ms;
    if (now_ms - *waiting_since_ms_ < silent_wait_max.count()) return;
    waiting_since_ms_ = now_ms;
    note_stall("no broker has acknowledged the records");
}

void topic_writer::abort() {
    if (!producer_ || !in_transaction_) return;
    // If this fails, the next producer with this id aborts the transaction.
    const auto done =
        producer_->abort_transaction(std::min(setup_.options->request_timeout, silent_wait_max));
    if (!done)
        base::log_info("{}: cannot abort the transaction: {}", task_name(setup_),
                       done.error().text);
    in_transaction_ = false;
}

}  // namespace weir::connect::worker
