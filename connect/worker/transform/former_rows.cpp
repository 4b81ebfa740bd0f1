#include "connect/worker/transform/former_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "base/crc32c.hpp"
#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/worker/core/commit_mark.hpp"
#include "connect/worker/topics/group_offsets.hpp"
#include "connect/worker/topics/topic_patterns.hpp"
#include "connect/worker/topics/topic_watch.hpp"
#include "connect/worker/transform/cut_gate.hpp"
#include "connect/worker/transform/replay_problem.hpp"
#include "connect/worker/transform/unwrapped_remains.hpp"
#include "connect/worker/transform/view_remains.hpp"
#include "connect/worker/transform/view_state.hpp"

namespace weir::connect::worker {
namespace {

using offset_list = std::vector<kafka::group_offset>;

constexpr std::int64_t id_check_interval_ms = 5000;
constexpr std::int64_t writer_check_interval_ms = 500;
// A broker that has just started may not know a topic yet, so one answer without it is no proof.
constexpr milliseconds metadata_lag_max{1000};
constexpr milliseconds mark_timeout{5000};

bool has_admin(const task_setup& setup) {
    return kafka::builtin::supports_admin(setup.options->client_settings);
}

kafka::client_result<offset_list> read_group(const task_setup& setup) {
    if (has_admin(setup))
        return kafka::builtin::admin(client_options_of(setup, "admin"))
            .committed_offsets(group_of(setup));
    const auto client = make_offsets_client(setup);
    if (!client) return std::unexpected(client.error());
    return input_offsets(**client, *setup.component, setup.options->request_timeout);
}

// All are 0 if the cluster does not tell.
std::expected<topic_ids, run_end> read_ids(const task_setup& setup,
                                           const std::vector<std::string>& topics) {
    std::vector<weir_partition> found;
    found.reserve(topics.size());
    for (const auto& each : topics)
        found.push_back({.topic = data::text_of(each)});
    if (auto set = found.empty() ? read_result() : set_topic_ids(setup, found); !set)
        return std::unexpected(set.error());
    topic_ids out;
    for (const auto& each : found)
        out.emplace(data::view(each.topic), each.topic_id);
    return out;
}

bool has_missing(const topic_ids& ids) {
    return std::ranges::any_of(ids, [](const auto& each) { return each.second == 0; });
}

std::expected<topic_ids, run_end> read_output_ids(const task_setup& setup) {
    std::vector<std::string> topics;
    for (const auto& each : setup.component->routes) {
        if (!each.to.empty()) topics.push_back(each.to);
    }
    return read_ids(setup, topics);
}

// The topics and the encoding of the results count as part of the SQL, so a deleted output is an
// edit too. So do the options that decide how records are read, and which results are skipped.
std::string stamp_of(const pipeline::component& transform, const topic_ids& outputs) {
    const auto& stream = transform.stream;
    auto text = fmt::format("{} {} {}", std::to_underlying(stream.format), stream.writes_avro_keys,
                            stream.writes_avro_values);
    for (const auto& each : transform.routes)
        text += fmt::format(" \"{}\"", each.to);
    text += fmt::format(" {} {} {}", std::to_underlying(stream.input), stream.is_tolerant,
                        transform.record_bytes_max);
    auto out = core::stamp_of_sql(text + ";" + stream.sql);
    if (has_missing(outputs)) return out;
    const auto ids = fmt::to_string(fmt::join(std::views::values(outputs), ","));
    return out + fmt::format("/{:08x}", base::crc32c(base::as_bytes(ids)));
}

// Adds the ids of the existing input topics that `known` lacks.
read_result add_input_ids(const task_setup& setup, topic_ids& known) {
    const auto listing = setup.topics->list([&] { return setup.control->is_ending(); });
    if (!listing) return std::unexpected(asked());
    if (listing->error) return std::unexpected(may_heal(listing->error->text));
    std::vector<std::string> added;
    for (const auto& each : listing->topics) {
        if (is_subscribed(each.name, *setup.component) && !known.contains(each.name))
            added.push_back(each.name);
    }
    auto ids = read_ids(setup, added);
    if (!ids) return std::unexpected(ids.error());
    std::erase_if(*ids, [](const auto& each) { return each.second == 0; });
    known.merge(*ids);
    return {};
}

// If these offsets have moved, other SQL has written the output, even if that edit is undone.
std::string offsets_of_former_inputs(const task_setup& setup, const offset_list& offsets) {
    std::set<std::string> out;
    for (const auto& each : offsets) {
        if (!core::stamp_in(each.metadata).empty() && !is_subscribed(each.topic, *setup.component))
            out.insert(fmt::format(" {}-{}@{}", each.topic, each.partition, each.offset));
    }
    return fmt::to_string(fmt::join(out, ""));
}

std::string word_of_inputs(const topic_ids& inputs, const std::string& former_offsets) {
    const auto ids = fmt::to_string(fmt::join(std::views::values(inputs), ",")) + former_offsets;
    return fmt::format("inputs={:08x}", base::crc32c(base::as_bytes(ids)));
}

bool has_inputs_word(const offset_list& offsets, std::string_view word) {
    return std::ranges::any_of(
        offsets, [&](const auto& each) { return core::inputs_in(each.metadata) == word; });
}

bool asks_for_comparison(const offset_list& offsets) {
    return has_inputs_word(offsets, core::unknown_inputs) ||
           has_inputs_word(offsets, core::unordered_inputs);
}

// Idle partitions keep an older word, so one match is enough.
bool has_other_inputs(const offset_list& offsets, std::string_view own_word) {
    const auto has_word = [](const auto& each) { return !core::inputs_in(each.metadata).empty(); };
    return std::ranges::any_of(offsets, has_word) && !has_inputs_word(offsets, own_word);
}

core::sql_history history_of(const task_setup& setup, const offset_list& offsets,
                             std::string_view own_stamp) {
    std::vector<core::stamped_offset> stamps;
    stamps.reserve(offsets.size());
    for (const auto& each : offsets) {
        // A mark shows that stateful SQL has consumed the records before it.
        const auto stamp =
            core::is_mark(each.metadata) ? core::mixed_stamp : core::stamp_in(each.metadata);
        stamps.push_back({each.offset, stamp, is_subscribed(each.topic, *setup.component)});
    }
    return core::history_of(stamps, own_stamp);
}

// Without offsets, rows whose keys the input lacks may be those of a deleted input topic. Offsets
// of a tool or an earlier release show that the input is still the same.
row_replay::claim claim_of(core::sql_history history, const offset_list& offsets) {
    using enum row_replay::claim;
    if (history == core::sql_history::edited) return all_rows;
    const bool is_adopted = std::ranges::any_of(offsets, [](const auto& each) {
        return each.offset >= 0 && core::stamp_in(each.metadata).empty();
    });
    return history == core::sql_history::same || is_adopted ? own_keys : all_if_input_is_whole;
}

// True also if the cluster does not tell.
std::expected<bool, run_end> any_may_exist(const task_setup& setup,
                                           const std::vector<std::string>& topics) {
    if (topics.empty() || !has_admin(setup)) return !topics.empty();
    const auto ids = read_ids(setup, topics);
    if (!ids) return std::unexpected(ids.error());
    return std::ranges::any_of(*ids, [](const auto& each) { return each.second != 0; });
}

// A new transform cannot tell its rows from those of another component.
std::vector<std::string> own_outputs(const task_setup& setup) {
    const auto shared = shared_outputs_of(setup);
    std::vector<std::string> out;
    for (const auto& each : setup.component->routes) {
        if (!each.to.empty() && std::ranges::count(shared, each.to) == 0) out.push_back(each.to);
    }
    return out;
}

}  // namespace

read_result former_rows::note_outputs() {
    if (!own_stamp_.empty() && !has_missing(output_ids_)) return {};
    auto ids = read_output_ids(setup_);
    if (!ids) return std::unexpected(ids.error());
    output_ids_ = std::move(*ids);
    own_stamp_ = stamp_of(*setup_.component, output_ids_);
    return {};
}

read_result former_rows::note_inputs() {
    if (auto added = add_input_ids(setup_, input_ids_); !added) return added;
    inputs_word_ = word_of_inputs(input_ids_, former_offsets_);
    return {};
}

// A topic counts as deleted if its id has changed, or if two answers in a row lack it.
std::string former_rows::find_deleted_output(const topic_ids& now) {
    std::string out;
    const auto was_missing = std::exchange(missing_output_, {});
    for (const auto& [topic, id] : now) {
        if (id == 0) missing_output_ = topic;
        auto& known = output_ids_[topic];
        if (id == known || (id == 0 && topic != was_missing)) continue;
        if (std::exchange(known, id) != 0) out = topic;
    }
    return out;
}

// Rows cannot be compared while another component writes the output, but they can once it has left.
read_result former_rows::watch_other_writers() {
    if (base::steady_ms() < writers_due_at_ms_) return {};
    writers_due_at_ms_ = base::steady_ms() + writer_check_interval_ms;
    const bool was_shared = std::exchange(is_shared_, !shared_outputs_of(setup_).empty());
    if (is_shared_ && !was_shared)
        base::log_info("{}: another component writes its output too", task_name(setup_));
    if (!was_shared || is_shared_) return {};
    row_replay replay(setup_, row_replay::claim::own_keys);
    if (replay.open() && !replay.has_tables()) return {};
    setup_.history->has_lost_input = true;
    return std::unexpected(
        may_heal("another writer has left the output; restarting to compare the rows"));
}

read_result former_rows::watch_outputs() {
    if (const auto answer = question_.take()) {
        if (const auto deleted = find_deleted_output(*answer); !deleted.empty()) {
            row_replay replay(setup_, row_replay::claim::own_keys);
            if (!replay.open() || replay.has_tables())
                return std::unexpected(may_heal("the output " + deleted + " was deleted"));
        }
        own_stamp_ = stamp_of(*setup_.component, output_ids_);
    }
    if (auto kept = watch_other_writers(); !kept) return kept;
    if (question_.is_open() || base::steady_ms() < ask_at_ms_) return {};
    ask_at_ms_ = base::steady_ms() + id_check_interval_ms;
    if (problem_.empty() && growth_.has_more_partitions(output_ids_)) {
        if (auto done = find_grown_output(); !done) return done;
        if (!problem_.empty()) return std::unexpected(may_heal("an output has gained partitions"));
    }
    const auto topics = std::views::keys(output_ids_);
    ask_for_ids(setup_, {topics.begin(), topics.end()}, question_);
    return {};
}

read_result former_rows::check_offset(const core::partition_name& from, std::int64_t offset) const {
    if (std::max<std::int64_t>(offset, 0) >= core::offset_in(committed_, from)) return {};
    setup_.history->has_lost_input = true;
    return std::unexpected(may_heal(from.first + " was deleted and created again; restarting"));
}

void former_rows::note_committed(const std::vector<kafka::group_offset>& offsets) {
    for (const auto& each : offsets)
        committed_[{each.topic, each.partition}] = each.offset;
}

read_result former_rows::check() {
    const auto offsets = read_group(setup_);
    if (!offsets) return std::unexpected(may_heal(offsets_problem(setup_, offsets.error())));
    if (auto noted = note_outputs(); !noted) return noted;
    history_ = history_of(setup_, *offsets, own_stamp_);
    if (history_ == core::sql_history::edited && has_missing(output_ids_) && has_admin(setup_)) {
        setup_.control->wait(metadata_lag_max);
        if (auto noted = note_outputs(); !noted) return noted;
        history_ = history_of(setup_, *offsets, own_stamp_);
    }
    // The offsets of a recreated topic may have outlived it.
    if (!std::exchange(setup_.history->has_lost_input, false)) {
        note_committed(*offsets);
    } else if (history_ == core::sql_history::same) {
        history_ = core::sql_history::unstarted;
    }
    former_offsets_ = offsets_of_former_inputs(setup_, *offsets);
    if (auto noted = note_inputs(); !noted) return noted;
    const bool is_unordered = has_inputs_word(*offsets, core::unordered_inputs);
    if (history_ == core::sql_history::same &&
        (is_unordered || has_other_inputs(*offsets, inputs_word_))) {
        history_ = core::sql_history::unstarted;
        const bool is_full = asks_for_comparison(*offsets) || !former_offsets_.empty();
        only_surplus_counts_ = !is_full || core::may_be_volatile(setup_.component->stream.sql);
    }
    ask_at_ms_ = base::steady_ms() + id_check_interval_ms;
    for (const auto& each : *offsets)
        checked_[{each.topic, each.partition}] = each;
    auto done = find_view_rows();
    if (done && problem_.empty() && history_ != core::sql_history::same)
        done = compare_rows(*offsets);
    // Results of unwrapped rows are not marked as mixed, because that would look like an edit.
    is_mixed_ = !problem_.empty() && !needs_comparison_;
    if (done && problem_.empty()) done = find_grown_output();
    if (!problem_.empty()) base::log_warn("{}: {}", task_name(setup_), problem_);
    return done;
}

bool former_rows::has_offsets() const {
    return std::ranges::any_of(checked_, [](const auto& each) { return each.second.offset >= 0; });
}

read_result former_rows::find_grown_output() {
    auto found = growth_.find_problem(output_ids_);
    if (!found) return std::unexpected(found.error());
    problem_ = std::move(*found);
    return {};
}

read_result former_rows::find_view_rows() {
    const auto has_state = any_may_exist(setup_, {state::state_topic_name(group_of(setup_))});
    if (!has_state) return std::unexpected(has_state.error());
    if (!*has_state) return {};
    const auto listing = setup_.topics->list([this] { return setup_.control->is_ending(); });
    if (!listing) return std::unexpected(asked());
    if (listing->error) return std::unexpected(may_heal(listing->error->text));
    const auto found = topics_with_remains(setup_, listing->topics);
    if (!found) return std::unexpected(found.error());
    if (!found->empty()) problem_ = remains_problem(setup_, found->front());
    return {};
}

read_result former_rows::check_unwrapped_input() {
    auto found = find_unwrapped_remains(setup_);
    if (!found) return is_lasting(found.error()) ? read_result() : std::unexpected(found.error());
    awaits_input_ |= found->awaits_input;
    problem_ = std::move(found->problem);
    needs_comparison_ = !problem_.empty();
    return {};
}

read_result former_rows::compare_rows(const offset_list& offsets) {
    const bool is_edited = history_ == core::sql_history::edited;
    const auto& own = *setup_.component;
    // A new transform that starts at the end never writes what the output lacks now.
    const bool skips_input = !is_edited && !own.from_beginning;
    if (skips_input && (!offsets.empty() || own.tasks > 1)) return {};
    only_surplus_counts_ |= skips_input && core::may_be_volatile(own.stream.sql);
    if (!is_edited) {
        if (!shared_outputs_of(setup_).empty()) return {};
        const auto has_output = any_may_exist(setup_, own_outputs(setup_));
        if (!has_output) return std::unexpected(has_output.error());
        if (!*has_output) return {};
    }
    core::partition_offsets consumed;
    for (const auto& [name, each] : checked_)
        core::raise_offset(consumed, name, each.offset);
    row_replay replay(setup_, claim_of(history_, offsets));
    auto done = replay.open();
    if (done && (!replay.has_tables() || !replay.unwrapped_outputs().empty())) {
        awaits_input_ = replay.lacks_input().value_or(false);
        if (!is_edited || has_inputs_word(offsets, core::unordered_inputs))
            done = check_unwrapped_input();
        if (!done || !problem_.empty() || !replay.has_tables()) return done;
    }
    if (done) done = replay.compare(skips_input ? std::nullopt : std::optional(consumed));
    if (done) {
        if (only_surplus_counts_ && replay.differences().surplus == 0) return {};
        problem_ = replay_problem(setup_, replay);
        return {};
    }
    if (!is_lasting(done.error())) return done;
    if (is_edited && replay.has_tables())
        problem_ = fmt::format(
            "the transform was edited, and the output cannot be checked for rows of the former "
            "SQL: {}; {}, and restart the task",
            done.error().reason,
            done.error().is_denied ? "grant Read on the output" : "repair that");
    return {};
}

read_result former_rows::confirm(const std::vector<kafka::group_offset>& assigned) {
    if (awaits_input_ && !assigned.empty())
        return std::unexpected(may_heal("its input exists again; restarting to compare the rows"));
    for (const auto& each : assigned) {
        if (auto kept = check_offset({each.topic, each.partition}, each.offset); !kept) return kept;
        const auto known = checked_.find({each.topic, each.partition});
        if (known != checked_.end() && known->second.offset == each.offset) continue;
        // The partition's former task has asked for a comparison; do not erase that request.
        needs_comparison_ |= core::inputs_in(each.metadata) == core::unordered_inputs;
        const auto stamp = core::stamp_in(each.metadata);
        if (has_passed_edit() && !stamp.empty() && stamp != own_stamp_)
            return std::unexpected(may_heal("a task with the former SQL was still running"));
    }
    return {};
}

void former_rows::stamp(std::vector<kafka::group_offset>& offsets) const {
    for (auto& each : offsets) {
        std::string_view word = is_mixed_ ? core::mixed_stamp : std::string_view(own_stamp_);
        // Until a record is consumed, an undo of the edit needs no comparison.
        const auto known = is_mixed_ ? checked_.find({each.topic, each.partition}) : checked_.end();
        if (known != checked_.end() && known->second.offset == each.offset)
            word = core::stamp_in(known->second.metadata);
        if (!each.metadata.empty() && !word.empty()) each.metadata += ' ';
        each.metadata += word;
        const bool is_unknown = is_mixed_ && history_ != core::sql_history::edited;
        std::string_view inputs =
            is_unknown ? core::unknown_inputs : std::string_view(inputs_word_);
        if (is_shared_) inputs = core::unknown_inputs;
        if (needs_comparison_) inputs = core::unordered_inputs;
        each.metadata = core::with_inputs(each.metadata, inputs);
    }
}

void mark_removed(const task_setup& setup) {
    if (!has_admin(setup)) return;
    auto offsets = read_group(setup).value_or(offset_list());
    std::erase_if(offsets, [](const auto& each) { return core::stamp_in(each.metadata).empty(); });
    if (offsets.empty()) return;
    for (auto& each : offsets)
        each.metadata = core::with_inputs(each.metadata, core::unknown_inputs);
    // This fails while the group has members, which then own the offsets.
    const auto done =
        commit_offsets(client_options_of(setup, "admin"), group_of(setup), offsets, mark_timeout);
    if (!done)
        base::log_info("{}: cannot mark its offsets: {}", task_name(setup), done.error().text);
}

read_result delete_former_rows(const task_setup& setup, row_replay::deadline until) {
    const auto offsets = read_group(setup);
    if (!offsets) return std::unexpected(may_heal(offsets_problem(setup, offsets.error())));
    const auto outputs = read_output_ids(setup);
    if (!outputs) return std::unexpected(outputs.error());
    auto history = history_of(setup, *offsets, stamp_of(*setup.component, *outputs));
    if (history == core::sql_history::same && asks_for_comparison(*offsets))
        history = core::sql_history::unstarted;
    const bool is_edited = history == core::sql_history::edited;
    row_replay replay(setup, claim_of(history, *offsets), until);
    auto done = replay.open(row_replay::unwrapped::is_stream);
    if (done && replay.has_tables()) done = replay.compare(std::nullopt);
    if (!done) return is_edited || !is_lasting(done.error()) ? done : read_result();
    // The next run would fail at that record, and never write the deleted rows again.
    if (!replay.misfit().empty() && is_edited)
        return std::unexpected(
            cannot_heal("the SQL does not fit earlier records: " + replay.misfit()));
    if (!replay.misfit().empty() || replay.differences().surplus == 0) return {};
    topic_writer writer(setup);
    done = writer.open({.transactional_id = transform_transactional_id(setup),
                        .transaction_timeout = long_transaction_timeout,
                        .needs_ownership = false});
    if (done) done = cut_gate(setup, writer).begin(false);
    if (done) done = replay.delete_surplus(writer);
    if (!done) writer.abort();
    return done;
}

}  // namespace weir::connect::worker
