// The part of table.hpp that prepares a commit, and learns what has become of it.
#include <algorithm>

#include "connectors/iceberg/storage/random_id.hpp"
#include "connectors/iceberg/table/table.hpp"

namespace weir::connectors::iceberg {

bool table::has_changes() const {
    return !writes_->empty() || rows_.files().has_changes() ||
           !format_.schema.is_same(committed_format_.schema) ||
           format_.spec_id != committed_format_.spec_id ||
           format_.specs.size() != committed_format_.specs.size() ||
           format_.version != committed_format_.version ||
           format_.last_column_id != committed_format_.last_column_id;
}

result<file_changes> table::collect_changes() {
    if (merges.empty())
        return rows_.seal(format_.version, context_.options.deletes == delete_mode::rewrite);
    file_changes out{.is_merge = true};
    for (const auto& each : merges) {
        if (auto done = each->apply(rows_.io(), format_.version, out, rows_.written); !done)
            return std::unexpected(done.error());
    }
    return out;
}

result<std::optional<prepared_commit>> table::prepare(std::int64_t timestamp_ms) {
    if (auto done = flush(); !done) return std::unexpected(done.error());
    std::erase_if(merges, [this](const auto& each) {
        if (!each->is_current() && *each->output())
            rows_.written.push_back((*each->output())->path);
        return !each->is_current();
    });
    const bool needs_snapshot = has_changes() || !merges.empty() || head_ == no_snapshot ||
                                was_loading_ != ledger.is_loading;
    if (!needs_snapshot && ledger_properties(ledger, {}, no_snapshot) == committed_ledger_)
        return std::nullopt;
    prepared_commit out{.token = random_token()};
    format_.schema.id = schema_id_in(*metadata_, format_);
    if (needs_snapshot) {
        auto changes = collect_changes();
        if (!changes) return std::unexpected(changes.error());
        rows_.files().remove_unused_deletes(*changes);
        out.added = {.id = random_number(),
                     .parent = head_,
                     .sequence = metadata_->last_sequence + 1,
                     .timestamp_ms = timestamp_ms,
                     .schema_id = format_.schema.id,
                     .first_row_id = metadata_->next_row_id};
        if (auto done = write_snapshot(*changes, out); !done) return std::unexpected(done.error());
    }
    auto properties = ledger_properties(ledger, context_.run, out.added ? out.added->id : head_);
    properties[commit_property] = out.token;
    out.request = plan_commit(name_, *metadata_,
                              {format_, out.added ? &*out.added : nullptr, std::move(properties)});
    return out;
}

result<> table::write_snapshot(const file_changes& changes, prepared_commit& into) {
    const auto& io = rows_.io();
    auto& made = *into.added;
    auto plan = plan_snapshot(rows_.files().manifests(), changes, made);
    for (auto& each : plan.written) {
        rows_.written.push_back(each.path = io.next_metadata_path("-manifest.avro"));
        const auto bytes = write_manifest(each, format_);
        if (!bytes) return std::unexpected(bytes.error());
        if (auto done = io.files->write(each.path, *bytes); !done) return done;
        plan.kept.push_back(std::make_shared<const manifest>(std::move(each)));
    }
    into.manifests = std::move(plan.kept);
    if (format_.version >= 3) assign_row_ids(into.manifests, made);
    made.summary = std::move(plan.summary);
    made.summary.merge(ledger_summary(ledger, context_.run));
    rows_.written.push_back(made.manifest_list = io.next_metadata_path("-list.avro"));
    return io.files->write(made.manifest_list,
                           write_manifest_list(into.manifests, made, format_.version));
}

result<> table::accept(const prepared_commit& attempt) {
    committed_ledger_ = ledger_properties(ledger, {}, no_snapshot);
    committed_partitions_ = ledger.offsets.size();
    if (!attempt.added) return {};
    head_ = attempt.added->id;
    committed_format_ = format_;
    was_loading_ = ledger.is_loading;
    if (!first_snapshot) first_snapshot = attempt.added;
    ++context_.counts.snapshots;
    context_.counts.merges += std::ssize(std::exchange(merges, {}));
    // No earlier attempt can be applied after this one, so only now are its files unused.
    std::set<std::string> unused(rows_.written.begin(), rows_.written.end());
    rows_.written.clear();
    unused.erase(attempt.added->manifest_list);
    for (const auto& each : attempt.manifests) {
        if (unused.erase(each->path) == 0) continue;
        for (const auto& entry : each->entries)
            unused.erase(entry.file->path);
    }
    garbage.insert(garbage.end(), unused.begin(), unused.end());
    return rows_.commit(attempt.manifests);
}

result<commit_state> table::settle(const prepared_commit& attempt,
                                   std::shared_ptr<const table_metadata> found) {
    const bool is_applied = attempt.added
                                ? found->find(attempt.added->id) != nullptr
                                : property_of(found->properties, commit_property) == attempt.token;
    if (auto done = is_applied ? accept(attempt) : result<>(); !done)
        return std::unexpected(done.error());
    const auto change = follow(std::move(found));
    if (!change) return std::unexpected(change.error());
    if (is_applied) return commit_state::applied;
    return *change == table_change::none ? commit_state::repeatable : commit_state::outdated;
}

result<table_change> table::follow(std::shared_ptr<const table_metadata> found) {
    const auto change = change_since({*metadata_, committed_format_, head_, context_.run}, *found);
    if (!change) return change;
    // The user has accepted the problem.
    if (!found->properties.contains(problem_property) &&
        committed_ledger_.contains(problem_property) &&
        committed_ledger_[problem_property] == ledger.problem) {
        ledger.problem.clear();
        committed_ledger_.erase(problem_property);
    }
    metadata_ = std::move(found);
    if (*change < table_change::replaced) return change;
    head_ = metadata_->current;
    auto manifests =
        rows_.io().read_manifests(metadata_->find(head_), format_, rows_.files().manifests());
    if (!manifests) return std::unexpected(manifests.error());
    if (*change == table_change::altered) note_foreign_change();
    return with_value(rows_.rebase(std::move(*manifests), *change == table_change::replaced),
                      *change);
}

}  // namespace weir::connectors::iceberg
