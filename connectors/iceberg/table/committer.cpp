#include "connectors/iceberg/table/committer.hpp"

#include <algorithm>

namespace weir::connectors::iceberg {
namespace {

struct open_commit {
    table* of = nullptr;
    std::optional<prepared_commit> attempt = {};
    bool is_applied = false;
};

// The table's state may be half updated, so this run cannot try again.
std::unexpected<failure> end_run(const table& of, const failure& why) {
    return failure_of(of.name(),
                      {.reason = why.reason, .needs_restart = why.heals || why.needs_restart});
}

// Sends the commits as one request, and asks their tables what has happened. A failure that heals
// means that some are still open.
result<> send_together(run_context& context, std::span<open_commit> commits) {
    std::vector<commit_request> requests;
    for (const auto& each : commits)
        requests.push_back(each.attempt->request);
    const auto answer = context.around.tables->commit(requests);
    if (!answer && !answer.error().heals)
        return failure_of(commits.front().of->name(), answer.error());
    result<> out;
    for (auto& each : commits) {
        const auto found = answer && *answer ? *answer : reload(context, *each.of);
        const auto state =
            found ? each.of->settle(*each.attempt, *found) : std::unexpected(found.error());
        if (!state) return end_run(*each.of, state.error());
        each.is_applied = *state == commit_state::applied;
        if (*state == commit_state::outdated) {
            each.attempt.reset();
            ++context.counts.conflicts;
        }
        if (!each.is_applied)
            out = failure_of(
                each.of->name(),
                {.reason = answer ? "the catalog has accepted a commit that it does not show"
                                  : answer.error().reason,
                 .heals = true});
    }
    return out;
}

result<> send_open(run_context& context, std::vector<open_commit>& open,
                   std::int64_t timestamp_ms) {
    for (auto& each : open) {
        if (each.attempt) continue;
        // After a conflict, the other engine's snapshot may be newer than the common time.
        auto prepared =
            each.of->prepare(std::max(timestamp_ms, each.of->metadata()->last_updated_ms));
        if (!prepared) return end_run(*each.of, prepared.error());
        each.attempt = std::move(*prepared);
    }
    std::erase_if(open, [](const open_commit& each) { return !each.attempt; });
    if (open.empty()) return {};
    const auto is_atomic = context.around.tables->has_transactions();
    if (!is_atomic) return std::unexpected(is_atomic.error());
    result<> done;
    const auto count = *is_atomic ? open.size() : 1;
    for (std::size_t at = 0; done && at < open.size(); at += count)
        done = send_together(context, std::span(open).subspan(at, count));
    std::erase_if(open, [](const open_commit& each) { return each.is_applied; });
    return done;
}

}  // namespace

result<std::shared_ptr<const table_metadata>> reload(run_context& context, const table& of) {
    const auto found = context.around.tables->load(of.name());
    if (!found) return std::unexpected(found.error());
    if (!*found) return restart_for("it was dropped or renamed");
    return (*found)->metadata;
}

result<> commit_tables(run_context& context, std::vector<table*> tables) {
    // Until a table has offsets of a topic, those of its siblings must not pass its records.
    std::ranges::partition(tables, &table::has_first_offsets);
    auto timestamp_ms = context.around.wall_ms();
    std::vector<open_commit> open;
    for (auto* each : tables) {
        timestamp_ms = std::max(timestamp_ms, each->metadata()->last_updated_ms + 1);
        open.push_back({each});
    }
    // A conflict or an unknown route needs no pause, and no patience.
    auto done = send_open(context, open, timestamp_ms);
    if (done || !done.error().heals) return done;
    return context.waits.retry([&] { return send_open(context, open, timestamp_ms); });
}

}  // namespace weir::connectors::iceberg
