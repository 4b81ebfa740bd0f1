#include "connect/worker/transform/replay_problem.hpp"

#include <fmt/format.h>

#include "connect/worker/transform/unwrapped_remains.hpp"
#include "connect/worker/transform/view_state.hpp"

namespace weir::connect::worker {
namespace {

std::string reset_steps(const task_setup& setup, const row_replay& replay) {
    const auto& outputs = replay.unwrapped_outputs();
    if (!outputs.empty() && replay.shared_output().empty())
        return unwrapped_remedy(setup, outputs.size() == 1 ? *outputs.begin() : "");
    auto out = "run " + reset_command(setup);
    if (const auto& output = replay.shortened_output(); replay.is_edited() && !output.empty())
        out +=
            fmt::format(", and then reset the views and Postgres sinks that read \"{}\"", output);
    return out;
}

std::string remedy(const task_setup& setup, const row_replay& replay) {
    std::string out;
    if (const auto shared = replay.shared_output(); !shared.empty())
        out =
            fmt::format("another component writes \"{}\" too, so set another `to`; then ", shared);
    if (const auto count = replay.count_unknown_keys();
        count > 0 && out.empty() && replay.shortened_table().empty()) {
        out = fmt::format(
            "{} of these rows have keys that the input lacks, so if another program or pipeline "
            "writes them, stop the transform and set its offsets by REST to keep them, or set "
            "another `to`; then ",
            count);
    }
    if (!setup.component->from_beginning) out += "set start = \"beginning\"; then ";
    if (const auto& grown = replay.grown_table(); !grown.empty())
        out += fmt::format(
            "\"{}\" has gained partitions, so its records have no order: stop its writer, delete "
            "that topic and reset the writer; then ",
            grown);
    else if (const auto& table = replay.shortened_table(); !table.empty())
        out += fmt::format("write all rows of \"{}\" again with `weir snapshot`; then ", table);
    const auto reset = reset_steps(setup, replay);
    if (replay.misfit().empty()) return out + reset;
    return fmt::format(
        "the SQL does not fit earlier records, so write all rows again with `weir snapshot`; then "
        "restart the task. If the problem stays, set missing_columns = \"null\"; then {}{}",
        out, reset);
}

// Empty if the outputs agree with the SQL.
std::string finding(const task_setup& setup, const row_replay& replay) {
    const bool is_edited = replay.is_edited();
    if (is_edited && !replay.shortened_table().empty())
        return "the transform was edited or one of its topics was deleted, and the output may have "
               "rows of the former SQL or lack rows of this one; retention has removed the records "
               "that would show it";
    if (is_edited && !replay.shortened_output().empty())
        return "the transform was edited, and retention has removed records of its output, so its "
               "readers may have rows of the former SQL that a reset cannot delete";
    auto found = replay.differences();
    if (!setup.component->from_beginning) found.missing = 0;
    if (found == core::row_comparison::differences()) return {};
    if (found.surplus == 0 && found.changed == 0)
        return fmt::format("the output lacks {} rows that this SQL computes", found.missing);
    std::string_view other_cause = is_edited ? "" : " or of a deleted input";
    if (!replay.grown_table().empty()) other_cause = " or of outdated records";
    if (!replay.shared_output().empty()) other_cause = " or of another component";
    return fmt::format(
        "the output has rows of former SQL{}: {} that this SQL leaves out and {} with other "
        "values, and it lacks {}",
        other_cause, found.surplus, found.changed, found.missing);
}

}  // namespace

std::string replay_problem(const task_setup& setup, const row_replay& replay) {
    const auto found = finding(setup, replay);
    return found.empty() ? found : found + "; " + remedy(setup, replay);
}

}  // namespace weir::connect::worker
