#include "connect/worker/view/view_plan.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "connect/data/memory_store.hpp"
#include "connect/kafka/record_views.hpp"
#include "connect/kafka/topic_deletion.hpp"
#include "connect/worker/cuts/partition_records.hpp"
#include "connect/worker/transform/former_rows.hpp"
#include "connect/worker/transform/transform_avro.hpp"
#include "connect/worker/transform/view_remains.hpp"
#include "connect/worker/transform/view_state.hpp"
#include "connect/worker/view/output_survey.hpp"
#include "connect/worker/view/partitioned_inputs.hpp"
#include "connect/worker/view/view_topics.hpp"

namespace weir::connect::worker {
namespace {

// Enough to pass transaction markers, deletes and table definitions.
constexpr std::int64_t sample_offsets = 32;
constexpr std::int64_t surveyed_records_max = 1000;

class deaf_listener final : public data::result_listener {
  public:
    bool on_result(const data::topic_record&) override { return true; }
    void on_row_error(const data::row_error&) override {}
    void on_late(const data::topic_record&, std::int64_t) override {}
    void on_rebuild(std::string_view) override {}
    void on_safe_point() override {}
};

// Takes the steps of a run's start, on a copy of the entries that describe the state.
class view_rehearsal {
  public:
    explicit view_rehearsal(const task_setup& setup)
        : setup_(setup), avro_(setup), cluster_(setup, {}) {}

    std::expected<view_forecast, run_end> run() {
        if (!setup_.options->streams)
            return std::unexpected(cannot_heal("this worker has no SQL engine"));
        auto made = setup_.options->streams(avro_.definition());
        if (!made)
            return std::unexpected(cannot_heal(setup_.component->describe(made.error().front())));
        if (auto connected = cluster_.connect(); !connected)
            return std::unexpected(connected.error());
        const auto topics = cluster_.list_topics();
        if (!topics) return std::unexpected(may_heal("the cluster does not list its topics"));
        if ((*made)->stateful() == nullptr) return without_state(*topics);
        const auto topic = state::state_topic_name(group_of(setup_));
        const bool has_state = std::ranges::count(*topics, topic, &kafka::topic_info::name) > 0;
        if (auto copied = has_state ? copy_state(topic) : read_result(); !copied)
            return std::unexpected(copied.error());
        return rehearse(*(*made)->stateful(), *topics);
    }

  private:
    std::expected<view_forecast, run_end> without_state(
        const std::vector<kafka::topic_info>& topics) const {
        const auto found = topics_with_remains(setup_, topics);
        if (!found) return std::unexpected(found.error());
        view_forecast out;
        for (const auto& each : *found) {
            out.change.losses.push_back(
                {fmt::format("the rows of its former stateful SQL in \"{}\" are no longer updated",
                             each),
                 reset_command(setup_) + " deletes them, and discards that state"});
        }
        return out;
    }

    std::expected<view_forecast, run_end> failed(const data::stream_error& error) const {
        auto end = statement_failure(setup_, error);
        if (error.is_of_registry || error.problem.at < 0) return std::unexpected(std::move(end));
        return view_forecast{.refusal = std::move(end.reason), .misfits_columns = true};
    }
    std::function<bool()> is_stopping() const {
        return [this] { return setup_.control->is_ending(); };
    }

    read_result copy_state(const std::string& topic) {
        state::topic_access access{scan_access_of(setup_, cluster_.cluster())};
        if (const auto rules = cluster_.cluster().rules_of(topic, setup_.options->request_timeout))
            access.rules = *rules;
        auto peeked = state::peek_store(
            {.data_dir = {}, .group = group_of(setup_), .send = {}, .is_stopping = is_stopping()},
            std::move(access), {data::summary_keys});
        if (!peeked) return std::unexpected(store_failure_end(setup_, peeked.error(), {}));
        for (const auto& [key, value] : peeked->entries)
            store_.put(key, value);
        usage_ = std::move(peeked->usage);
        return {};
    }

    std::expected<view_forecast, run_end> rehearse(data::stateful_transform& transform,
                                                   const std::vector<kafka::topic_info>& topics) {
        transform.set_owner(owner_of(setup_));
        if (const auto opened = transform.open(store_, listener_); !opened)
            return failed(opened.error());
        find_former_name(setup_, transform, cluster_.cluster(), topics);
        view_topics inputs(setup_, transform, cluster_);
        auto missing = inputs.assign_existing();
        if (!missing) return std::unexpected(missing.error());
        for (std::size_t index = 0; index < inputs.facts().size(); ++index) {
            if (auto read = sample(inputs.facts()[index], inputs.partitions()[index]->next_offset);
                !read)
                return std::unexpected(read.error());
        }
        if (auto done = output_survey(setup_, transform, cluster_, surveyed_records_max).run();
            !done)
            return std::unexpected(done.error());
        auto change = transform.forecast(samples_, usage_);
        if (!change) return failed(change.error());
        return view_forecast{.change = std::move(*change), .missing_inputs = std::move(*missing)};
    }

    // The first unread records show the kind of an input, and the last ones its newest types.
    read_result sample(const data::partition_facts& of, std::int64_t next_offset) {
        const auto keep = [this](const kafka::message& message) {
            const auto kept = [this](std::string_view text) { return memory_.copy(text); };
            auto& record = samples_.emplace_back(kafka::topic_record_of(message, memory_));
            const auto headers = memory_.take_array<data::record_header>(record.headers.size());
            for (std::size_t index = 0; index < headers.size(); ++index)
                headers[index] = {kept(record.headers[index].key),
                                  record.headers[index].value.transform(kept)};
            record = {kept(record.topic),
                      record.partition,
                      record.offset,
                      record.timestamp_ms,
                      record.key.transform(kept),
                      record.value.transform(kept),
                      headers};
        };
        const auto tail = std::max(next_offset, of.end_offset - sample_offsets);
        for (const auto range : {kafka::offset_range{next_offset, tail}, {tail, of.end_offset}}) {
            std::int64_t count = 0;
            const auto read = kafka::scan_partition(
                {of.topic, of.partition, range, is_stopping(), 0},
                scan_access_of(setup_, cluster_.cluster()), [&](const kafka::message& message) {
                    keep(message);
                    return ++count < sample_offsets;
                });
            if (!read) return std::unexpected(may_heal(read.error().text));
        }
        return {};
    }

    const task_setup& setup_;
    transform_avro avro_;
    cut_input cluster_;
    data::memory_store store_;
    state::usage_map usage_;
    deaf_listener listener_;
    data::arena memory_;
    std::vector<data::topic_record> samples_;
};

// False: the state topic is unusable.
std::expected<bool, run_end> write_reset_mark(const task_setup& setup, kafka::consumer& cluster) {
    const auto group = group_of(setup);
    topic_writer writer(setup);
    const auto done = writer.open({.transactional_id = view_transactional_id(group),
                                   .transaction_timeout = setup.options->request_timeout,
                                   .required_topic = state::state_topic_spec(group),
                                   .needs_ownership = false});
    if (!done) return std::unexpected(done.error());
    return commit_reset_mark(setup, cluster, writer);
}

std::string reason_of(const run_end& end) {
    return end.reason.empty() ? "the request was interrupted" : end.reason;
}

}  // namespace

std::expected<view_forecast, std::string> forecast_view(const task_setup& setup) {
    auto own = setup;
    own.history = std::make_shared<task_history>();
    const auto expanded = with_partitions(own);
    auto out = expanded ? view_rehearsal(*expanded).run() : std::unexpected(expanded.error());
    if (out) return std::move(*out);
    if (out.error().how == core::end_kind::cannot_heal) return view_forecast{out.error().reason};
    return std::unexpected(reason_of(out.error()));
}

std::expected<void, std::string> reset_view(const task_setup& setup,
                                            std::chrono::steady_clock::time_point until) {
    if (!setup.component->is_stateful) {
        auto done = delete_remains(setup);
        auto own = setup;
        own.history = std::make_shared<task_history>();
        if (done) done = delete_former_rows(own, until);
        if (!done) return std::unexpected(reason_of(done.error()));
        return {};
    }
    cut_input cluster(setup, {});
    if (const auto connected = cluster.connect(); !connected)
        return std::unexpected(connected.error().reason);
    auto is_marked = write_reset_mark(setup, cluster.cluster());
    const auto topic = state::state_topic_name(group_of(setup));
    if (is_marked && !*is_marked) {
        // The next run then finds the published rows in its outputs.
        const auto deleted =
            kafka::delete_topic(cluster.cluster(), topic, setup.options->request_timeout);
        if (!deleted)
            return std::unexpected(fmt::format("cannot delete the unusable state topic {}: {}",
                                               topic, deleted.error().text));
        delete_local_state(setup, group_of(setup));
        is_marked = write_reset_mark(setup, cluster.cluster());
    }
    if (!is_marked) return std::unexpected(reason_of(is_marked.error()));
    if (*is_marked) return {};
    return std::unexpected(
        fmt::format("the state topic {} is still being deleted; try again", topic));
}

}  // namespace weir::connect::worker
