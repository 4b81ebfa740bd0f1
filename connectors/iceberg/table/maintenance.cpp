#include "connectors/iceberg/table/maintenance.hpp"

#include <algorithm>

#include "connectors/iceberg/table/committer.hpp"
#include "connectors/iceberg/table/unused_files.hpp"

namespace weir::connectors::iceberg {
namespace {

constexpr std::int64_t refresh_every_ms = 5000;
constexpr std::int64_t pause_after_failure_ms = 30'000;
constexpr std::int64_t expire_every_ms_max = 30'000;
// A table is quiet after this many intervals without a change, and at least a minute.
constexpr std::int64_t quiet_commits = 60;
constexpr std::size_t merges_max = 1000;

std::int64_t changed_at_ms(const table_metadata& table) {
    std::int64_t out = 0;
    for (const auto* each : table.ancestors()) {
        out = each->timestamp_ms;
        if (!is_replace(*each)) break;
    }
    return out;
}

}  // namespace

maintenance::maintenance(run_context& context)
    : context_(context), merger_(context.around.defer), cleaner_(context.around.defer) {}

result<> maintenance::advance(const std::vector<table*>& tables) {
    now_ms_ = context_.around.wall_ms();
    table* stalest = nullptr;
    for (auto* each : tables) {
        auto& state = states_.try_emplace(each, table_state{.loaded_at_ms = now_ms_}).first->second;
        if (stalest == nullptr || state.loaded_at_ms < states_[stalest].loaded_at_ms)
            stalest = each;
        if (auto done = start_merges(*each, state); !done)
            return failure_of(each->name(), done.error());
    }
    if (auto done = commit_merges(tables); !done) return done;
    for (auto* each : tables) {
        if (auto done = expire(*each, states_[each]); !done)
            return failure_of(each->name(), done.error());
        clean(*each, states_[each]);
    }
    if (stalest == nullptr || now_ms_ - states_[stalest].loaded_at_ms < refresh_every_ms) return {};
    const auto done = refresh(*stalest);
    return done ? done : failure_of(stalest->name(), done.error());
}

result<> maintenance::refresh(table& of) {
    states_[&of].loaded_at_ms = now_ms_;
    auto found = reload(context_, of);
    if (!found) return std::unexpected(found.error());
    return status_of(of.follow(std::move(*found)));
}

result<> maintenance::start_merges(table& of, table_state& state) {
    if (!state.merges.empty() || now_ms_ < state.merge_at_ms || of.has_changes()) return {};
    auto rules = context_.options.merges;
    const auto& metadata = *of.metadata();
    rules.is_quiet = now_ms_ - changed_at_ms(metadata) >
                     std::max<std::int64_t>(quiet_commits * context_.options.commit_ms, 60'000);
    if (state.planned_head == metadata.current && state.was_quiet == rules.is_quiet) return {};
    state.planned_head = metadata.current;
    state.was_quiet = rules.is_quiet;
    std::vector<live_pointer> files;
    std::vector<merge_candidate> candidates;
    for (const auto& [number, each] : of.rows().files().files()) {
        files.push_back(each);
        candidates.push_back({each->file.get(), each->deleted_count()});
    }
    auto io = of.rows().io();
    io.is_cancelled = &merger_.is_cancelled();
    for (const auto& group : plan_merges(candidates, rules)) {
        std::vector<live_pointer> sources;
        for (const auto each : group) {
            if (auto done = io.read_deletes(*sources.emplace_back(files[each])); !done) return done;
        }
        const auto merge =
            state.merges.emplace_back(std::make_shared<file_merge>(sources, of.columns()));
        // With `rewrite`, nearly every commit would replace the files that a merge is reading.
        if (context_.options.deletes == delete_mode::rewrite)
            merge->run(io);
        else
            merger_.add([merge, io] { merge->run(io); });
        if (state.merges.size() == merges_max) break;
    }
    return {};
}

// A merge is committed between the commits of changes, so its snapshot has the same rows as its
// parent.
result<> maintenance::commit_merges(const std::vector<table*>& tables) {
    for (auto* each : tables) {
        auto& state = states_[each];
        if (state.merges.empty() || each->has_changes()) continue;
        std::erase_if(state.merges, [&](const auto& merge) {
            if (!merge->is_done()) return false;
            const bool has_failed = !merge->output() && merge->is_current();
            note("merge " + each->name().text(),
                 has_failed ? "table " + each->name().text() +
                                  ": cannot merge files: " + merge->output().error().reason
                            : "");
            if (has_failed) state.merge_at_ms = now_ms_ + pause_after_failure_ms;
            if (merge->output()) each->merges.push_back(merge);
            state.planned_head = no_snapshot;
            return true;
        });
        if (auto done = each->merges.empty() ? result<>() : commit_tables(context_, {each}); !done)
            return done;
    }
    return {};
}

result<> maintenance::expire(table& of, table_state& state) {
    const auto& rules = context_.options.expiry;
    const bool has_excess = of.metadata()->snapshots.size() > rules.count_max &&
                            now_ms_ >= state.expiry_failed_at_ms + pause_after_failure_ms;
    if ((now_ms_ < state.expire_at_ms && !has_excess) ||
        expired_snapshots(*of.metadata(), rules, now_ms_).empty())
        return {};
    state.expire_at_ms = now_ms_ + std::min(rules.keep_ms / 2, expire_every_ms_max);
    // No requirement can protect a tag that is created meanwhile, so the metadata must be fresh.
    if (auto done = refresh(of); !done) return done;
    const auto before = of.metadata();
    const auto ids = expired_snapshots(*before, rules, now_ms_);
    if (ids.empty()) return {};
    for (const auto id : ids) {
        if (std::ranges::count(state.expiring, id, &snapshot::id) == 0)
            state.expiring.push_back(*before->find(id));
    }
    const auto request = plan_expiry(of.name(), *before, ids);
    const auto answer = context_.around.tables->commit({&request, 1});
    const auto followed = answer && *answer ? status_of(of.follow(*answer)) : refresh(of);
    if (!followed) return followed;
    const bool has_failed =
        of.metadata()->find(ids.front()) != nullptr && of.metadata()->current == before->current;
    note("expiry " + of.name().text(),
         has_failed ? "table " + of.name().text() + ": cannot expire snapshots: " +
                          (answer ? "the catalog keeps them" : answer.error().reason)
                    : "");
    if (!has_failed) return {};
    state.expiry_failed_at_ms = now_ms_;
    state.expire_at_ms = now_ms_ + pause_after_failure_ms;
    return {};
}

void maintenance::clean(table& of, table_state& state) {
    const auto metadata = of.metadata();
    std::vector<snapshot> removed;
    std::erase_if(state.expiring, [&](const snapshot& each) {
        if (metadata->find(each.id) != nullptr) return false;
        removed.push_back(each);
        return true;
    });
    context_.counts.expired += std::ssize(removed);
    auto garbage = std::exchange(of.garbage, {});
    if (!may_delete_files(*metadata)) return;
    if (!garbage.empty()) remove_files(of, [garbage](const table_io&) { return garbage; });
    if (!removed.empty())
        remove_files(of, [metadata, removed](const table_io& io) {
            return files_of_expired(io, *metadata, removed);
        });
    if (of.first_snapshot && !std::exchange(state.has_swept, true))
        remove_files(of, [metadata, fence = *of.first_snapshot](const table_io& io) {
            return orphaned_files(io, *metadata, fence);
        });
}

// What remains after a failure is found by the next run.
void maintenance::remove_files(table& of, file_search search) {
    auto io = of.rows().io();
    io.is_cancelled = &cleaner_.is_cancelled();
    cleaner_.add([this, io, name = of.name().text(), search = std::move(search)] {
        const auto files = search(io);
        auto done = status_of(files);
        for (std::size_t index = 0; done && !*io.is_cancelled && index < files->size(); ++index) {
            done = context_.waits.retry([&] { return io.files->remove((*files)[index]); });
            if (done) ++context_.counts.removed_files;
        }
        // A file is missing if another engine has expired its snapshot first.
        const bool has_failed = !done && !done.error().needs_restart && !*io.is_cancelled;
        note("removal " + name,
             has_failed ? "table " + name + ": cannot remove unused files: " + done.error().reason
                        : "");
    });
}

void maintenance::note(const std::string& subject, const std::string& text) {
    const std::scoped_lock lock(mutex_);
    if (text.empty())
        problems_.erase(subject);
    else
        problems_[subject] = text;
}

std::string maintenance::problem() const {
    const std::scoped_lock lock(mutex_);
    return problems_.empty() ? "" : problems_.begin()->second;
}

}  // namespace weir::connectors::iceberg
