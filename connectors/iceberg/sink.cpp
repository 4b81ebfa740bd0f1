#include "connectors/iceberg/sink.hpp"

#include <algorithm>

#include "base/text/lists.hpp"
#include "connectors/iceberg/table/committer.hpp"

namespace weir::connectors::iceberg {
namespace {

constexpr std::int64_t maintain_every_ms = 900;

void report_table(const sdk::host& host, table& of) {
    const auto name = of.name().text();
    const auto gauge = [&](const char* metric, const char* help, auto value) {
        host.gauge(metric, help, static_cast<double>(value), {{"table", name}});
    };
    std::array<std::int64_t, 2> files = {};
    for (const auto& each : of.rows().files().manifests())
        files[each->has_deletes ? 1 : 0] +=
            std::ranges::count_if(each->entries, &manifest_entry::is_live);
    const auto& metadata = *of.metadata();
    const auto* current = metadata.find(metadata.current);
    gauge("weir_iceberg_sink_data_files", "Data files of the table's current snapshot.", files[0]);
    gauge("weir_iceberg_sink_delete_files", "Delete files of the table's current snapshot.",
          files[1]);
    gauge("weir_iceberg_sink_snapshots", "Snapshots that the table keeps.",
          metadata.snapshots.size());
    gauge("weir_iceberg_sink_snapshot_timestamp_seconds",
          "Time of the table's current snapshot; 0 if it has none.",
          current == nullptr ? 0 : current->timestamp_ms / 1000);
    gauge("weir_iceberg_sink_loading", "1 while the table's existing rows are incomplete.",
          of.ledger.is_loading);
}

}  // namespace

iceberg_sink::iceberg_sink(sink_options options, const sdk::host& host, surroundings around)
    : context_(std::move(options), host, std::move(around)),
      tables_(context_),
      router_(context_, tables_),
      maintenance_(context_) {}

sdk::outcome iceberg_sink::outcome_for(const result<>& done) {
    if (!done) failure_ = done.error();
    if (!failure_) return sdk::ok();
    return failure_->heals ? sdk::restart(failure_->reason) : outcome_of(*failure_);
}

sdk::outcome iceberg_sink::resume(std::span<weir_partition> partitions) {
    return outcome_for(failure_ ? result<>() : tables_.resume(partitions));
}

sdk::outcome iceberg_sink::put(std::span<const weir_record> records,
                               std::span<weir_result> results) {
    rejections_.clear();
    for (std::size_t index = 0; index < records.size() && !failure_; ++index) {
        // Batches may all end within a key change, when their table cannot be flushed.
        if (auto done = index == 1 ? limit_memory() : result<>(); !done) return outcome_for(done);
        auto added = router_.add(records[index], index);
        if (added) continue;
        if (!added.error().is_bad_record)
            return outcome_for(std::unexpected<failure>(added.error()));
        results[index] = {WEIR_BAD_RECORD, 0,
                          sdk::text(rejections_.emplace_back(std::move(added.error().reason)))};
    }
    if (failure_) return outcome_for({});
    auto done = limit_memory();
    if (done && std::abs(context_.around.wall_ms() - maintained_at_ms_) >= maintain_every_ms)
        done = maintain();
    return outcome_for(done);
}

// The buffers may have half of the memory. The rest is for indexes, row groups and merges.
result<> iceberg_sink::limit_memory() {
    for (;;) {
        std::size_t sum = 0;
        table* largest = nullptr;
        for (auto* each : tables_.all()) {
            const auto& writes = each->writes();
            // The create of a key change needs the row that a flush would delete.
            if (writes.empty() || writes.awaits_create) continue;
            sum += writes.bytes();
            if (largest == nullptr || writes.bytes() > largest->writes().bytes()) largest = each;
        }
        if (largest == nullptr || sum <= context_.options.memory_bytes / 2) return {};
        if (auto done = largest->flush(); !done) return done;
    }
}

sdk::outcome iceberg_sink::commit(const weir_cut& cut) {
    if (failure_) return outcome_for({});
    tables_.advance(cut);
    router_.check_options();
    // The files come first, so that the snapshots' common time is close to their commit.
    for (auto* each : tables_.all()) {
        if (auto done = each->flush(); !done) return outcome_for(done);
    }
    auto done = commit_tables(context_, tables_.all());
    if (done && !context_.waits.is_stopping()) done = maintain();
    return outcome_for(done);
}

result<> iceberg_sink::maintain() {
    auto done = maintenance_.advance(tables_.all());
    maintained_at_ms_ = context_.around.wall_ms();
    report();
    return done;
}

void iceberg_sink::report() {
    const auto& host = context_.waits.host();
    auto problem = maintenance_.problem();
    std::vector<std::string> damaged;
    for (auto* each : tables_.all()) {
        report_table(host, *each);
        if (each->ledger.problem.empty()) continue;
        problem =
            "table " + damaged.emplace_back(each->name().text()) + ": " + each->ledger.problem;
    }
    if (damaged.size() > 1) {
        damaged.pop_back();
        problem += ". These tables also have a problem, in their property weir.problem: " +
                   base::join(damaged, ", ");
    }
    host.set_problem(problem);
    const auto& counts = context_.counts;
    const auto counter = [&](const char* metric, const char* help, std::int64_t total) {
        host.counter(metric, help, static_cast<double>(total));
    };
    counter("weir_iceberg_sink_snapshots_added_total",
            "Snapshots that the sink has committed, including those of merges.", counts.snapshots);
    counter("weir_iceberg_sink_conflicts_total",
            "Commits that were planned again after another engine's commit.", counts.conflicts);
    counter("weir_iceberg_sink_merges_total", "Groups of files that were merged or rewritten.",
            counts.merges);
    counter("weir_iceberg_sink_snapshots_expired_total", "Snapshots that the sink has expired.",
            counts.expired);
    counter("weir_iceberg_sink_removed_files_total", "Unused files that the sink has deleted.",
            counts.removed_files);
    counter("weir_iceberg_sink_unfit_values_total",
            "Values that did not fit their column and were approximated.", counts.unfit_values);
}

}  // namespace weir::connectors::iceberg
