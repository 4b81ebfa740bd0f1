#include "connect/worker/view/output_survey.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/record_views.hpp"
#include "connect/worker/cuts/partition_records.hpp"
#include "connect/worker/transform/view_state.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::int64_t link_interval_ms = 1000;
constexpr std::int64_t survey_interval_ms_max = 60'000;
// For the last transaction of a writer that has just stopped.
constexpr std::int64_t foreign_commit_wait_ms = 2000;

}  // namespace

output_survey::output_survey(const task_setup& setup, data::stateful_transform& transform,
                             cut_input& cluster, std::int64_t records_max)
    : setup_(setup),
      transform_(transform),
      cluster_(cluster),
      records_max_(records_max),
      shared_(setup.component->shared_outputs),
      last_answer_(shared_) {}

// A changed answer counts when it is given twice, so that a removed component has stopped by then.
bool output_survey::is_due(std::int64_t now_ms) {
    const auto& ask = setup_.options->shared_outputs_of;
    if (ask && now_ms >= ask_at_ms_) {
        const bool is_first = ask_at_ms_ == 0;
        ask_at_ms_ = now_ms + link_interval_ms;
        const auto before = std::exchange(last_answer_, ask(setup_.component->name));
        if (last_answer_ != shared_ && (is_first || last_answer_ == before)) {
            shared_ = last_answer_;
            run_at_ms_ = interval_ms_ = 0;
        }
    }
    return now_ms >= run_at_ms_;
}

read_result output_survey::run() {
    const auto topics = cluster_.list_topics();
    if (!topics) return std::unexpected(may_heal("the cluster does not list its topics"));
    for (const auto& each : transform_.result_topics()) {
        const auto found = std::ranges::find(*topics, each.name, &kafka::topic_info::name);
        if (found == topics->end() || found->partitions.empty()) continue;
        if (auto done = survey(*found); !done) return done;
    }
    interval_ms_ = std::min(interval_ms_ + link_interval_ms, survey_interval_ms_max);
    run_at_ms_ = shared_.empty() ? INT64_MAX : base::steady_ms() + interval_ms_;
    return {};
}

read_result output_survey::survey(const kafka::topic_info& topic) {
    cut_input::partitions wanted;
    for (std::int32_t index = 0; index < std::ssize(topic.partitions); ++index)
        wanted.push_back({topic.name, index});
    const auto firsts = cluster_.query(wanted, cut_input::bound::first);
    const auto ends = firsts ? cluster_.query(wanted, cut_input::bound::high) : std::nullopt;
    if (!ends) return std::unexpected(may_heal("cannot read the offsets of " + topic.name));
    data::output_facts facts{.topic = topic.name,
                             .is_shared = std::ranges::count(shared_, topic.name) > 0};
    for (const auto& each : wanted)
        facts.ends.push_back(core::offset_in(*ends, {topic.name, each.partition}));
    if (facts.is_shared && std::exchange(shared_ends_[topic.name], facts.ends) == facts.ends)
        return {};
    std::optional<kafka::scan_failure> failure;
    facts.read = [&](std::int32_t partition, std::int64_t from, const auto& visit) {
        if (failure) return false;
        const core::partition_name name(topic.name, partition);
        data::arena memory;
        std::int64_t count = 0;
        const auto scanned = kafka::scan_partition(
            {.topic = topic.name,
             .partition = partition,
             .range = {std::max(from, core::offset_in(*firsts, name)),
                       core::offset_in(*ends, name)},
             .is_stopping = [this] { return setup_.control->is_ending(); },
             .open_wait_ms = facts.is_shared ? 0 : foreign_commit_wait_ms},
            scan_access_of(setup_, cluster_.cluster()), [&](const kafka::message& message) {
                memory.clear();
                return visit(kafka::topic_record_of(message, memory)) && ++count < records_max_;
            });
        if (!scanned) failure = scanned.error();
        return scanned.value_or(false);
    };
    transform_.check_output(facts);
    if (!failure || facts.is_shared) return {};
    if (failure->kind == kafka::scan_errc::stopped) return std::unexpected(asked());
    if (failure->kind != kafka::scan_errc::denied) return std::unexpected(may_heal(failure->text));
    base::log_warn("{}: {}; rows of earlier writers stay unnoticed. Allow Read on that topic",
                   task_name(setup_), failure->text);
    return {};
}

}  // namespace weir::connect::worker
