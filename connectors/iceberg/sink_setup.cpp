// What the iceberg sink does without a task: checks its settings, creates one, and serves `weir
// plan`, `weir reset` and changes of its offsets.
#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "connect/files/disk.hpp"
#include "connectors/iceberg/sink.hpp"
#include "connectors/iceberg/storage/random_id.hpp"
#include "connectors/iceberg/table/committer.hpp"

namespace weir::connectors::iceberg {
namespace {

// Calls `work(context)` without waiting after errors. Loading a table writes nothing.
sdk::outcome with_context(const sdk::host& host, const sdk::settings& given,
                          const std::function<result<>(run_context&)>& work) {
    auto options = read_options(given);
    const auto library = library_for(options);
    if (!library) return sdk::fatal(library.error());
    run_context context(std::move(options), host,
                        {.library = *library, .wait_ms_max = 0, .is_read_only = true});
    const auto done = work(context);
    if (done) return sdk::ok();
    return done.error().heals || done.error().needs_restart ? sdk::retry(done.error().reason)
                                                            : sdk::fatal(done.error().reason);
}

result<> check_warehouse(run_context& context) {
    const auto& warehouse = context.options.warehouse;
    if (const auto path = local_path(warehouse + '/')) return may_write_below(*path);
    const auto files = context.storages.storage_for(warehouse);
    if (!files) return std::unexpected(files.error());
    const auto probe = warehouse + "/.weir-" + random_token();
    auto done = status_of((*files)->list(probe));
    if (done)
        done = status_of((*files)->publish(probe, "Weir tests its rights with this object.\n"));
    return done ? (*files)->remove(probe) : done;
}

result<> check_destination(run_context& context, const sdk::settings& given, sdk::problems& into) {
    const auto& options = context.options;
    auto& tables = *context.around.tables;
    const auto is_atomic = tables.has_transactions();
    if (!is_atomic) return std::unexpected(is_atomic.error());
    if (!*is_atomic)
        into.warn(
            options.catalog ? "catalog" : "warehouse",
            std::string(options.catalog ? "has no route transactions/commit" : "has no catalog") +
                ", so tables commit one by one; to read several at one moment, select them as of "
                "one timestamp");
    if (auto done = options.catalog ? result<>() : check_warehouse(context); !done) return done;
    // Some catalogs ask for a login only after /v1/config.
    for (const auto& topic : given.inputs()) {
        const auto name = options.likely_tables(topic.contains('*') ? "weir" : topic).front();
        const auto found = tables.load(name);
        if (!found) return failure_of(name, found.error());
        if (auto opened = *found ? table::open(context, name, **found) : nullptr; !opened)
            return std::unexpected(opened.error());
    }
    return {};
}

std::int64_t row_count(table& of) {
    std::int64_t out = 0;
    for (const auto& [number, each] : of.rows().files().files())
        out += each->file->rows - each->deleted_count();
    return out;
}

result<> commit_all(run_context& context, const std::vector<std::unique_ptr<table>>& tables) {
    std::vector<table*> all(tables.size());
    std::ranges::transform(tables, all.begin(), [](const auto& each) { return each.get(); });
    return commit_tables(context, std::move(all));
}

result<> report_reset(run_context& context, const sdk::change& change) {
    const auto tables = open_own_tables(context);
    if (!tables) return std::unexpected(tables.error());
    for (const auto& each : *tables) {
        const auto name = "table " + each->name().text();
        if (each->ledger.owns_rows)
            change.report(WEIR_EFFECT_LOSS,
                          "a new snapshot deletes the " + std::to_string(row_count(*each)) +
                              " rows of " + name +
                              "; those that its topics no longer have do not return");
        else
            change.report(WEIR_EFFECT_LOAD, name +
                                                " had rows before the sink, so it keeps all, and "
                                                "gets the records of its topics again");
    }
    return {};
}

void report_edit(const sink_options& before, const sink_options& now, const sdk::change& change) {
    if (before.destination() != now.destination()) {
        change.report(WEIR_EFFECT_LOAD,
                      "tables that the new catalog, warehouse or table names for the first time "
                      "are loaded from the records that the topics still have");
        return change.report(
            WEIR_EFFECT_LEFTOVER,
            "the former tables keep their rows, and are no longer updated or maintained",
            "drop them");
    }
    const auto remedy = "run `weir reset " + now.name + "` afterwards";
    if (before.keys != now.keys || before.key_fields != now.key_fields)
        change.report(WEIR_EFFECT_LEFTOVER,
                      "existing rows stay as they were written with the former key", remedy);
    for (const auto& each : now.excluded) {
        if (std::ranges::count(before.excluded, each) == 0)
            change.report(WEIR_EFFECT_LEFTOVER,
                          "existing rows and snapshots keep their values of " + each,
                          "drop the column");
    }
    for (const auto& each : before.excluded) {
        if (std::ranges::count(now.excluded, each) == 0)
            change.report(WEIR_EFFECT_LOSS, "existing rows have no values of " + each, remedy);
    }
    if (before.columns.numeric != now.columns.numeric && !now.columns.schema)
        change.report(WEIR_EFFECT_LEFTOVER,
                      "the sink fails at the next row of a table that has a column of the former "
                      "`numeric` type",
                      remedy);
    if (before.columns.schema != now.columns.schema)
        change.report(WEIR_EFFECT_LOAD,
                      "a table is rewritten if a column gets another type, and a new column is "
                      "null in its existing rows");
    if (before.properties != now.properties)
        change.report(WEIR_EFFECT_LEFTOVER, "existing tables keep their properties",
                      "set them in the catalog");
    if (before.deletes != now.deletes)
        change.report(
            WEIR_EFFECT_LEFTOVER,
            "existing delete files remain until their data files are rewritten or merged");
    if (before.deletes != delete_mode::vector && now.deletes == delete_mode::vector)
        change.report(
            WEIR_EFFECT_LEFTOVER,
            "the tables get format version 3, which cannot be undone, and which some readers lack");
}

}  // namespace

sdk::outcome iceberg_sink::create(const sdk::host& host, const sdk::settings& given,
                                  weir_sink_wish& wish, std::unique_ptr<sdk::sink>& task) {
    auto options = read_options(given);
    const auto library = library_for(options);
    if (!library) return sdk::fatal(library.error());
    wish.key_form = wish.value_form = WEIR_FORM_ROWS;
    // Parsed rows are large, and a small batch stays in the processor's cache.
    wish.records_max = 1024;
    wish.bytes_max =
        static_cast<std::uint32_t>(std::min<std::size_t>(options.memory_bytes / 16, 4 << 20));
    wish.cuts = 1;
    wish.commit_ms = static_cast<std::uint32_t>(options.commit_ms);
    task =
        std::make_unique<iceberg_sink>(std::move(options), host, surroundings{.library = *library});
    return sdk::ok();
}

void iceberg_sink::check(const sdk::settings& given, bool reach, sdk::problems& into) {
    const auto options = read_options(given);
    for (const auto& [option, reason] : options.errors)
        into.add(option, reason);
    for (const auto& [option, reason] : options.warnings)
        into.warn(option, reason);
    const auto names = options.table + base::join(given.inputs(), "");
    if (options.catalog && !options.catalog->aws_service.empty() && names != base::lower(names))
        into.warn("table", "Glue and Athena need names in lower case");
    const auto library = parquet::load_library();
    if (!library) into.add("", library.error());
    if (!reach || !library || !options.errors.empty()) return;
    const auto checked = with_context(
        {}, given, [&](run_context& context) { return check_destination(context, given, into); });
    if (!checked.is_ok()) into.add(options.catalog ? "catalog" : "warehouse", checked.reason);
}

sdk::outcome iceberg_sink::set_offsets(const sdk::host& host, const sdk::settings& given,
                                       std::span<const weir_partition> partitions) {
    return with_context(host, given, [&](run_context& context) -> result<> {
        auto tables = open_own_tables(context);
        if (!tables) return std::unexpected(tables.error());
        for (const auto& each : partitions) {
            const std::string topic(sdk::view(each.topic));
            const auto fed = tables_for_offsets(context, *tables, topic, each.offset >= 0);
            if (!fed) return std::unexpected(fed.error());
            for (auto* target : *fed) {
                target->ledger.offsets[{topic, each.partition}] = {.next = each.offset};
                if (each.offset < 0) target->ledger.offsets.erase({topic, each.partition});
            }
        }
        return commit_all(context, *tables);
    });
}

sdk::outcome iceberg_sink::plan(const sdk::host& host, const sdk::change& change) {
    const auto before = change.before();
    const auto now = change.now();
    if (change.is_reset() && now)
        return with_context(host, *now,
                            [&](run_context& context) { return report_reset(context, change); });
    if (before && now) report_edit(read_options(*before), read_options(*now), change);
    if (before && !now)
        change.report(
            WEIR_EFFECT_LEFTOVER,
            "its tables keep their rows and offsets, and are no longer updated or maintained",
            "drop them");
    return sdk::ok();
}

sdk::outcome iceberg_sink::reset(const sdk::host& host, const sdk::change& change) {
    return with_context(host, *change.now(), [](run_context& context) -> result<> {
        const auto tables = open_own_tables(context);
        if (!tables) return std::unexpected(tables.error());
        for (const auto& each : *tables) {
            each->ledger.offsets.clear();
            if (!each->ledger.owns_rows) continue;
            each->truncate();
            each->ledger.numeric.clear();
            each->ledger.is_loading = true;
        }
        return commit_all(context, *tables);
    });
}

}  // namespace weir::connectors::iceberg
