#include "connect/worker/view/view_topics.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"
#include "base/text/glob.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/topic_hint.hpp"
#include "connect/worker/core/lost_input.hpp"
#include "connect/worker/topics/topic_ids.hpp"
#include "connect/worker/transform/view_state.hpp"

namespace weir::connect::worker {
namespace {

// Requesting topic ids opens a separate connection, so only every third watch() does it.
constexpr std::int64_t watches_per_id_check = 3;
// A running task is always a little behind, also where tombstones are kept for less than this.
constexpr std::int64_t watched_retention_ms_min = 60'000;
constexpr const char* unanswered = "waiting for the cluster to describe the input topics";

// `is_listed`: a cut has named the topic.
data::unwrapping unwrapping_of(const pipeline::component& view, const std::string& topic,
                               bool is_listed) {
    using enum data::unwrapping;
    auto out = suspected;
    for (const auto& each : view.input_sources) {
        if (each.topic != topic) continue;
        if (each.unwraps && (each.is_certain || is_listed)) return always;
        // Without cuts, a repeated key is the only sign of an update.
        if (each.is_certain) return each.has_cuts ? rekeyed : each.is_capture ? suspected : never;
        if (each.unwraps) out = if_header_says;
        if (each.has_cuts && out == suspected) out = rekeyed;
    }
    return out;
}

// The cluster's list also leaves out the topics that the user may not describe.
std::string explain_missing(cut_input& input, const char* otherwise, const std::string& names) {
    const auto first = input.cluster().topic(names.substr(0, names.find(',')), milliseconds(1000));
    if (!first || first->error_code != kafka::topic_denied) return otherwise + names;
    return "access is denied; the task needs Read on the topic " + first->name;
}

// Sources with cuts list their changes there.
bool needs_positions(const pipeline::input_source& source) {
    return source.is_capture ? source.drops_deletes && !source.has_cuts : !source.origins.empty();
}

}  // namespace

view_topics::fact_list view_topics::inputs_in(const std::vector<kafka::topic_info>& topics,
                                              std::string& missing) const {
    core::topic_list names;
    for (const auto& each : setup_.component->from)
        core::add_topic(names, each);
    fact_list facts;
    for (const auto& name : names) {
        const auto found = std::ranges::find(topics, name, &kafka::topic_info::name);
        const auto count = found == topics.end() ? 0 : std::ssize(found->partitions);
        if (count == 0) missing.append(missing.empty() ? "" : ", ").append(name);
        for (std::int32_t index = 0; index < count; ++index)
            facts.push_back({.topic = name, .partition = index});
    }
    return facts;
}

std::optional<core::partition_offsets> view_topics::query(const fact_list& facts,
                                                          cut_input::bound which) {
    cut_input::partitions wanted;
    for (const auto& each : facts)
        wanted.push_back({each.topic, each.partition});
    return cluster_.query(std::move(wanted), which);
}

// Compaction keeps a partition's first offset, so one above 0 shows that records were deleted.
bool view_topics::add_ids_and_offsets(fact_list& facts) {
    if (facts.empty()) return true;
    const auto firsts = query(facts, cut_input::bound::first);
    std::vector<weir_partition> ids;
    for (const auto& each : facts)
        ids.push_back({data::text_of(each.topic), each.partition, 0, 0});
    if (!firsts || !set_topic_ids(setup_, ids)) return false;
    for (std::size_t index = 0; index < facts.size(); ++index) {
        auto& each = facts[index];
        each.topic_id = ids[index].topic_id;
        each.first_offset = core::offset_in(*firsts, {each.topic, each.partition});
    }
    return true;
}

// A topic that appears after the task's first run has only records from after the start.
bool view_topics::add_starts(fact_list& facts) {
    if (setup_.component->from_beginning) return true;
    auto& history = *setup_.history;
    const bool is_first = !history.first_ends;
    if (is_first) history.first_ends = query(facts, cut_input::bound::high);
    if (!history.first_ends) return false;
    for (auto& each : facts) {
        const core::partition_name name(each.topic, each.partition);
        if (is_first) core::raise_offset(history.first_topic_ids, name, each.topic_id);
        if (core::offset_in(history.first_topic_ids, name) == each.topic_id)
            each.start_offset = core::offset_in(*history.first_ends, name);
    }
    return true;
}

// Without an answer it waits, because a table that is read as a stream gives wrong results.
std::string view_topics::add_kinds(fact_list& facts) {
    kafka::topic_rules rules;
    for (auto& each : facts) {
        if (each.partition == 0) {
            const auto found =
                cluster_.cluster().rules_of(each.topic, setup_.options->request_timeout);
            if (!found) {
                return fmt::format(
                    "cannot find out whether {} is compacted (this needs DescribeConfigs): {}",
                    each.topic, found.error().text);
            }
            rules = *found;
        }
        const bool is_listed = std::ranges::binary_search(cluster_.known_tables(), each.topic);
        each.is_unwrapped = unwrapping_of(*setup_.component, each.topic, is_listed);
        const bool has_rows = each.is_unwrapped == data::unwrapping::always;
        each.is_table = rules.is_compacted || (is_listed && !has_rows);
        update_changes(each);
        if (rules.is_compacted) each.delete_retention_ms = rules.delete_retention_ms;
    }
    return {};
}

bool view_topics::update_changes(data::partition_facts& facts) const {
    // SQL that reads the marks of rewritten deletes sees them as updates.
    const bool reads_marks = setup_.component->stream.sql.contains("__deleted");
    std::string topic;
    bool has_delete = false;
    for (const auto& source : setup_.component->input_sources) {
        if (source.topic != facts.topic) continue;
        for (const auto* lists : changes_behind(source)) {
            for (const auto& changed : lists->changed) {
                const auto names_it = [&](auto& each) { return base::glob_matches(each, changed); };
                if (has_delete || std::ranges::none_of(source.origins, names_it)) continue;
                has_delete = !reads_marks && std::ranges::binary_search(lists->deleted, changed);
                if (topic.empty() || has_delete) topic = changed;
            }
        }
    }
    const bool had_delete = std::exchange(facts.has_hidden_delete, has_delete);
    return std::exchange(facts.changed_topic, topic) != topic || had_delete != has_delete;
}

bool view_topics::add_ends(fact_list& facts) {
    const auto now_ms = base::wall_ms();
    const auto marks = query(facts, cut_input::bound::high);
    if (!marks) return false;
    for (auto& each : facts) {
        each.end_offset = core::offset_in(*marks, {each.topic, each.partition});
        each.asked_at_ms = now_ms;
    }
    return true;
}

std::expected<std::string, run_end> view_topics::assign() {
    missing_.clear();
    const auto topics = cluster_.list_topics();
    if (!topics) return unanswered;
    auto facts = inputs_in(*topics, missing_);
    hint_ = kafka::topic_hint(missing_.substr(0, missing_.find(',')), *topics);
    const bool needs_starts = !setup_.component->from_beginning && !setup_.history->first_ends;
    if (missing_.empty() || needs_starts) {
        if (!add_ids_and_offsets(facts) || !add_starts(facts)) return unanswered;
    }
    if (!missing_.empty())
        return explain_missing(cluster_, "waiting for input topics that do not exist: ", missing_);
    auto awaited = assign(std::move(facts));
    if (awaited && awaited->empty()) report_lost_records();
    return awaited;
}

std::expected<std::string, run_end> view_topics::assign_existing() {
    const auto topics = cluster_.list_topics();
    auto facts = topics ? inputs_in(*topics, missing_) : fact_list();
    if (!topics || !add_ids_and_offsets(facts) || !add_starts(facts))
        return std::unexpected(may_heal("the cluster does not describe the input topics"));
    const auto awaited = assign(std::move(facts));
    if (!awaited || !awaited->empty())
        return std::unexpected(awaited ? may_heal(*awaited) : awaited.error());
    return missing_;
}

std::expected<std::string, run_end> view_topics::assign(fact_list facts) {
    if (!add_ends(facts)) return unanswered;
    if (auto problem = add_kinds(facts); !problem.empty()) return problem;
    facts_ = std::move(facts);
    if (const auto passed = pass_facts(); !passed) return std::unexpected(passed.error());
    for (std::size_t index = 0; index < facts_.size(); ++index) {
        const auto& each = *partitions_[index];
        if (each.next_offset <= facts_[index].end_offset) continue;
        return std::unexpected(cannot_heal(fmt::format(
            "{}-{} ends at offset {}, but the state includes it up to offset {}: the topic was "
            "recreated or has lost records; to start anew, run {}",
            each.topic, each.partition, facts_[index].end_offset, each.next_offset,
            reset_command(setup_))));
    }
    return std::string();
}

std::string view_topics::advice() const {
    if (!missing_.empty() && !hint_.empty()) return hint_;
    const auto names = ", " + missing_ + ',';
    for (const auto& each : setup_.component->input_sources) {
        if (!each.is_capture || !names.contains(' ' + each.topic + ',')) continue;
        return fmt::format(
            "; if {} is a partitioned table, source.{} must capture it and all its partitions with "
            "exactly_once, or set \"publish.via.partition.root\" = true",
            each.topic, each.source);
    }
    return {};
}

std::vector<const core::unwrapped_changes*> view_topics::changes_behind(
    const pipeline::input_source& source) const {
    std::vector<const core::unwrapped_changes*> out;
    for (const auto& [writer, lists] : cluster_.unwrapped())
        out.push_back(&lists);
    if (!needs_positions(source)) return out;
    for (const auto& [writer, lists] : stored_changes_.lists()) {
        if (!cluster_.unwrapped().contains(writer)) out.push_back(&lists);
    }
    return out;
}

bool view_topics::has_had_delete(const pipeline::input_source& source) const {
    return std::ranges::any_of(changes_behind(source), [&](const auto* each) {
        return std::ranges::binary_search(each->deleted, source.topic);
    });
}

std::string view_topics::problem() {
    for (const auto& source : setup_.component->input_sources) {
        const auto is_its_table = [&](const data::input_partition* each) {
            return each->is_captured && each->role == data::input_role::table &&
                   each->topic == source.topic;
        };
        if (!source.drops_deletes || std::ranges::none_of(partitions_, is_its_table)) continue;
        if (!has_had_delete(source)) continue;
        return fmt::format(
            "source.{0} writes no tombstones to {1}, so deleted rows stay in the result; set "
            "\"delete.tombstone.handling.mode\" = \"tombstone\" in its ExtractNewRecordState, "
            "delete the topic, and run `weir reset {0}`",
            source.source, source.topic);
    }
    return {};
}

read_result view_topics::pass_facts() {
    auto assigned = transform_.assign(facts_);
    if (!assigned) return std::unexpected(statement_failure(setup_, assigned.error()));
    partitions_ = std::move(*assigned);
    return {};
}

void view_topics::report_lost_records() {
    for (auto* each : partitions_) {
        const core::partition_name name(each->topic, each->partition);
        const auto lost_from = std::exchange(each->lost_from, -1);
        if (lost_from < 0 || lost_from >= each->next_offset) continue;
        if (const auto lost = core::describe_reset(name, lost_from, each->next_offset)) {
            base::log_warn("{}: {}", task_name(setup_), lost->text);
            setup_.metrics->count_lost_input(lost->count, lost->text);
        }
    }
}

std::uint32_t view_topics::id_of(std::string_view topic) const {
    const auto found = std::ranges::find(facts_, topic, &data::partition_facts::topic);
    return found == facts_.end() ? 0 : static_cast<std::uint32_t>(found->topic_id);
}

std::expected<bool, run_end> view_topics::watch(view_output& output) {
    const auto topics = cluster_.list_topics();
    if (!topics) return false;
    std::string missing;
    auto facts = inputs_in(*topics, missing);
    if (!missing.empty())
        return std::unexpected(
            may_heal(explain_missing(cluster_, "an input topic was deleted: ", missing)));
    if (auto listed = output.check_listed(*topics); !listed) return std::unexpected(listed.error());
    const auto topic = &data::partition_facts::topic;
    if (!std::ranges::equal(facts, facts_, {}, topic, topic)) return true;
    if (++watched_count_ % watches_per_id_check != 0 || !add_ids_and_offsets(facts)) return false;
    if (std::ranges::any_of(setup_.component->input_sources, needs_positions))
        stored_changes_.update(setup_, cluster_, *topics);
    const auto is_compacted = [](const auto& each) { return each.delete_retention_ms >= 0; };
    const bool has_ends = std::ranges::any_of(facts_, is_compacted) && add_ends(facts);
    bool has_changed = has_ends;
    for (std::size_t index = 0; index < facts.size(); ++index) {
        auto& known = facts_[index];
        const auto& now = facts[index];
        if (now.topic_id != 0 && known.topic_id != 0 && now.topic_id != known.topic_id)
            return std::unexpected(may_heal(now.topic + " was deleted and created again"));
        // A rebuild needs the first offset. Unread records may be in memory already; if they are
        // not, the fetch fails.
        const auto first = std::min(now.first_offset, partitions_[index]->next_offset);
        if (std::exchange(known.first_offset, first) != first) has_changed = true;
        has_changed |= update_changes(known);
        if (!has_ends || !is_compacted(known)) continue;
        known.end_offset = now.end_offset;
        known.asked_at_ms = now.asked_at_ms;
        known.delete_retention_ms = std::max(known.delete_retention_ms, watched_retention_ms_min);
    }
    auto done = output.check_ids();
    if (done && has_changed) done = pass_facts();
    if (!done) return std::unexpected(done.error());
    return false;
}

}  // namespace weir::connect::worker
