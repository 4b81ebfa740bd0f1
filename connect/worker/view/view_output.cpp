#include "connect/worker/view/view_output.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/ensure.hpp"
#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/builtin/admin.hpp"
#include "connect/worker/cuts/partition_records.hpp"
#include "connect/worker/state/state_topic.hpp"
#include "connect/worker/topics/topic_ids.hpp"
#include "connect/worker/transform/view_state.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::int64_t late_warning_interval_ms = 10'000;

bool lists_topic(const std::vector<kafka::topic_info>& topics, const std::string& name) {
    return std::ranges::find(topics, name, &kafka::topic_info::name) != topics.end();
}

write_result topic_deleted(const std::string& topic) {
    return std::unexpected(may_heal("the topic " + topic + " was deleted; restarting"));
}

}  // namespace

view_output::view_output(const task_setup& setup, data::stateful_transform& transform,
                         std::function<write_result()> on_safe_point)
    : setup_(setup),
      transform_(transform),
      on_safe_point_(std::move(on_safe_point)),
      writer_(setup),
      cuts_(setup, writer_),
      records_(setup, transform, writer_),
      state_topic_(state::state_topic_name(group_of(setup))) {}

write_result view_output::open() {
    const auto group = group_of(setup_);
    const auto on_delivered = [this](const kafka::delivery& what) {
        cuts_.on_delivered(what);
        if (find(what.topic) == nullptr) return;
        core::raise_offset(ends_, {std::string(what.topic), what.partition}, what.offset + 1);
    };
    auto done = writer_.open({.transactional_id = view_transactional_id(group),
                              .transaction_timeout = long_transaction_timeout,
                              .on_delivered = on_delivered,
                              .required_topic = state::state_topic_spec(group)});
    const auto& late = setup_.component->late_topic;
    if (done && !late.empty()) done = writer_.create(writer_.spec_of(late));
    return done ? cuts_.open() : done;
}

write_result view_output::begin(const std::vector<kafka::topic_info>& topics, cut_input& input) {
    core::topic_list loading;
    for (const auto& each : setup_.component->routes) {
        if (find(each.to) != nullptr) continue;
        const bool is_missing = !lists_topic(topics, each.to);
        targets_.push_back({.name = each.to, .was_missing = is_missing});
        if (is_missing || !transform_.status().has_published) core::add_topic(loading, each.to);
    }
    const auto ends = input.query(partitions_named(topics, loading), cut_input::bound::high);
    if (!ends) return std::unexpected(may_heal("cannot read the end offsets of the results"));
    // Readers wait for the first step unless there are no results yet, which is not so after a
    // reset. This run does not know the moment of those results.
    const bool has_results =
        loading.empty() || std::ranges::any_of(*ends, [](auto& each) { return each.second > 0; });
    core::cut_moment moment;
    for (const auto& each : setup_.component->from) {
        if (has_results && setup_.component->writes_captured_rows)
            core::add_topic(moment.inputs, each);
    }
    cuts_.set_moment(std::move(moment), input.cuts());
    cuts_.set_loading(std::move(loading));
    return {};
}

view_output::target* view_output::find(std::string_view topic) {
    const auto found = std::ranges::find(targets_, topic, &target::name);
    return found == targets_.end() ? nullptr : &*found;
}

write_result view_output::create(target& topic, data::result_kind kind) {
    const kafka::record keyed{.topic = topic.name, .key = base::bytes_view()};
    const bool is_table = kind != data::result_kind::stream;
    const bool expires = kind == data::result_kind::windowed && !setup_.component->compact;
    auto spec = writer_.spec_of(topic.name);
    spec.configs.emplace_back("cleanup.policy", expires ? "compact,delete" : "compact");
    // A reader that is less far behind still finds every step whole.
    spec.configs.emplace_back("min.compaction.lag.ms", "3600000");
    if (auto made = is_table ? writer_.create(std::move(spec)) : writer_.make_topic(keyed); !made)
        return made;
    topic.is_created = true;
    topic.is_partitioned = writer_.is_partitioned(keyed);
    if (!is_table || writer_.limits_of(keyed).needs_key) return {};
    if (const auto rules = writer_.describe(topic.name); !rules || rules->is_compacted) return {};
    cuts_.add_table(topic.name);
    base::log_warn(
        "{0}: the existing topic {1} is not compacted, so retention removes rows of the result; "
        "run: kafka-configs.sh --bootstrap-server {2} --alter --topic {1} --add-config "
        "cleanup.policy={3},min.compaction.lag.ms=3600000",
        task_name(setup_), topic.name, setup_.options->tools_bootstrap,
        expires ? "[compact,delete]" : "compact");
    return {};
}

write_result view_output::create_topics() {
    if (std::ranges::all_of(targets_, &target::has_asked_id)) return {};
    bool needs_ids = false;
    for (const auto& each : transform_.result_topics()) {
        auto* topic = find(each.name);
        if (topic == nullptr || !(each.is_certain || topic->is_created)) continue;
        if (!topic->is_created) {
            if (auto made = create(*topic, each.kind); !made) return made;
        }
        if (!std::exchange(topic->has_asked_id, true)) needs_ids = true;
    }
    return needs_ids ? check_ids() : write_result();
}

write_result view_output::check_listed(const std::vector<kafka::topic_info>& topics) {
    for (auto& each : targets_) {
        const bool is_listed = lists_topic(topics, each.name);
        if (std::exchange(each.was_listed, is_listed) && !is_listed)
            return topic_deleted(each.name);
    }
    return {};
}

write_result view_output::check_ids() {
    std::vector<weir_partition> ids;
    ids.reserve(targets_.size() + 1);
    for (const auto& each : targets_)
        ids.push_back({data::text_of(each.name), 0, 0, 0});
    ids.push_back({data::text_of(state_topic_), 0, 0, 0});
    if (!set_topic_ids(setup_, ids)) return {};
    // A broker may create a deleted state topic again for the next change, without the earlier
    // ones. A restart cannot help, because only the lost state lists the published rows.
    if (const auto id = ids.back().topic_id; id != 0 && id != state_topic_id_) {
        if (std::exchange(state_topic_id_, id) != 0)
            return std::unexpected(
                cannot_heal("the state topic " + state_topic_ +
                            " was deleted and created again without the state. To compute the "
                            "result again, run " +
                            reset_command(setup_) +
                            ", or delete this topic and the output topic and restart the task"));
    }
    const bool has_ids = kafka::builtin::supports_admin(setup_.options->client_settings);
    for (std::size_t index = 0; index < targets_.size(); ++index) {
        auto& each = targets_[index];
        std::int64_t id = ids[index].topic_id;
        // Any unused number tells the transform that the topic is a new one.
        if (!has_ids && each.was_missing && each.is_created && each.id == 0) id = base::wall_us();
        if (id == 0 || id == each.id) continue;
        if (std::exchange(each.id, id) != 0) return topic_deleted(each.name);
        if (const auto set = transform_.set_result_id(each.name, id); !set)
            return std::unexpected(statement_failure(setup_, set.error()));
    }
    return {};
}

write_result view_output::publish(core::cut_moment moment, const core::cut_reader& input) {
    const auto now_us = base::wall_us();
    now_ms_ = now_us / 1000;
    const auto published = transform_.publish(now_us);
    if (!published) return std::unexpected(statement_failure(setup_, published.error()));
    if (*published) {
        cuts_.set_loading({});
        cuts_.set_moment(std::move(moment), input);
    }
    std::string problem;
    const auto status = transform_.status();
    if (status.blocked) {
        problem = setup_.component->describe(*status.blocked);
        if (!status.misfit)
            problem +=
                "; nothing is published until the data or the SQL is repaired; to leave such rows "
                "out, set "
                "dlq or tolerance = \"all\"";
        if (!is_blocked_) base::log_warn("{}: {}", task_name(setup_), problem);
    }
    is_blocked_ = !problem.empty();
    if (!status.problem.empty() && std::exchange(logged_problem_, status.problem).empty())
        base::log_warn("{}: {}", task_name(setup_), status.problem);
    setup_.control->set_partial_trouble(is_blocked_ ? problem : status.problem);
    return outcome_;
}

void view_output::send_if_full() {
    if (!outcome_ || !records_.is_full()) return;
    outcome_ = records_.send();
    now_ms_ = base::wall_ms();
}

bool view_output::on_result(const data::topic_record& result) {
    auto* topic = find(result.topic);
    ensure(topic != nullptr);
    if (outcome_ && !topic->is_created) {
        for (const auto& each : transform_.result_topics()) {
            if (each.name == topic->name) outcome_ = create(*topic, each.kind);
        }
    }
    if (!outcome_) return true;
    has_results_ = true;
    auto record =
        records_.copy(result, topic->is_partitioned ? cuts_.next_order() : core::record_order());
    auto refusal = records_.add_result(record, now_ms_);
    const bool is_added = refusal.empty();
    if (!is_added) {
        record.partition = -1;
        record.offset = -1;
        record.headers = record.headers.first(result.headers.size());
        outcome_ = records_.reject(record, errors::stage::kafka_produce, std::move(refusal));
    }
    send_if_full();
    return is_added;
}

std::int64_t view_output::result_bytes_max(std::string_view topic) {
    const auto* found = find(topic);
    // Asking for its limits would create the topic without the settings of a result.
    if (found == nullptr || !found->is_created) return 0;
    const auto& limits = writer_.limits_of({.topic = found->name, .key = base::bytes_view()});
    return static_cast<std::int64_t>(std::min<std::size_t>(limits.bytes_max, INT64_MAX));
}

bool view_output::add_state(std::string_view key, std::optional<std::string_view> value) {
    if (outcome_)
        records_.add_state(
            records_.copy({.topic = state_topic_, .timestamp_ms = -1, .key = key, .value = value}));
    send_if_full();
    return outcome_.has_value();
}

write_result view_output::reject(const data::topic_record& record,
                                 const data::stream_problem& problem) {
    if (!outcome_) return outcome_;
    auto settled = records_.reject(records_.copy(record), errors::stage::transformation,
                                   setup_.component->describe(problem));
    send_if_full();
    return settled;
}

// The letter has a value, so that it does not look like a tombstone.
void view_output::on_row_error(const data::row_error& error) {
    const auto key = error.key.empty() ? "{}" : std::string_view(error.key);
    auto problem = error.problem;
    if (!error.key.empty()) problem.reason += ", in the row " + error.key;
    auto settled = reject({.topic = error.topic,
                           .partition = -1,
                           .offset = -1,
                           .timestamp_ms = -1,
                           .key = key,
                           .value = key},
                          problem);
    if (outcome_) outcome_ = std::move(settled);
}

void view_output::on_late(const data::topic_record& record, std::int64_t grace_us) {
    add(setup_.metrics->late_records);
    if (++late_.count == 1 || grace_us > late_.grace_us) {
        late_.grace_us = grace_us;
        late_.topic = record.topic;
        late_.partition = record.partition;
        late_.offset = record.offset;
    }
    const auto& topic = setup_.component->late_topic;
    if (topic.empty() || !outcome_) return;
    auto copy = records_.copy(record);
    const auto origin = std::exchange(copy.topic, topic);
    if (const auto refusal = records_.add_unchanged(copy, now_ms_); !refusal.empty()) {
        copy.topic = origin;
        outcome_ =
            records_.reject(copy, errors::stage::kafka_produce,
                            fmt::format("cannot copy the late record to {}: {}", topic, refusal));
    }
    send_if_full();
}

void view_output::warn_of_late_records() {
    if (late_.count == 0 || (base::steady_ms() < warn_at_ms_ && !setup_.control->is_ending()))
        return;
    warn_at_ms_ = base::steady_ms() + late_warning_interval_ms;
    const auto& topic = setup_.component->late_topic;
    const auto count = std::exchange(late_.count, 0);
    base::log_warn(
        R"({}: {} late record{}, such as {}-{}@{}; grace = "{}s" would have sufficed; {})",
        task_name(setup_), count, count == 1 ? "" : "s", late_.topic, late_.partition, late_.offset,
        (late_.grace_us - 1) / 1'000'000 + 1,
        topic.empty() ? "to keep late records, set `late`" : "copied to " + topic);
}

void view_output::on_rebuild(std::string_view reason) {
    add(setup_.metrics->rebuilds);
    base::log_info("{}: rebuilding the result: {}", task_name(setup_), reason);
}

void view_output::on_safe_point() {
    if (outcome_) outcome_ = on_safe_point_();
}

write_result view_output::end_results() {
    if (!outcome_ || !std::exchange(has_results_, false)) return outcome_;
    outcome_ = records_.send();
    if (outcome_ && writer_.in_transaction()) outcome_ = writer_.await_deliveries();
    if (!outcome_ || ends_.empty()) return outcome_;
    outcome_ = cuts_.collect_ends();
    has_ends_ = true;
    for (const auto& [name, end] : std::exchange(ends_, {})) {
        if (end > 0) transform_.set_output_end(name.first, name.second, end);
    }
    return outcome_;
}

write_result view_output::commit() {
    if (!outcome_) return outcome_;
    warn_of_late_records();
    const auto began = std::chrono::steady_clock::now();
    now_ms_ = base::wall_ms();
    outcome_ = records_.send();
    if (!writer_.in_transaction() && !cuts_.is_due()) return outcome_;
    if (outcome_ && !std::exchange(has_ends_, false)) outcome_ = cuts_.collect_ends();
    if (outcome_) outcome_ = cuts_.commit();
    auto& metrics = *setup_.metrics;
    add(outcome_ ? metrics.commits : metrics.commit_failures);
    if (outcome_) add(metrics.commit_us, microseconds_since(began));
    return outcome_;
}

}  // namespace weir::connect::worker
