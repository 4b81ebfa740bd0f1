// Goal: every snapshot has the rows of its offset, and no file that a snapshot uses is deleted,
// whatever fails. Method: a seed decides the changes, lost and late requests, crashes, a second
// run, compactions by another engine, and rollbacks. The invariants are checked after each step.
#include <dlfcn.h>
#include <gtest/gtest.h>

#include "connectors/iceberg/table/committer.hpp"
#include "connectors/iceberg/table/maintenance.hpp"
#include "tests/unit/connectors/iceberg/unreliable_lake.hpp"

namespace weir::connectors::iceberg {
namespace {

std::int64_t now_ms = 0;

const parquet::library* parquet_library() {
    return static_cast<const parquet::library*>(
        ::dlsym(::dlopen(WEIR_PARQUET, RTLD_NOW), parquet::library_symbol));
}

// By key: a part, by which the table is partitioned, and a large value.
using table_rows = std::multimap<std::string, std::pair<std::string, std::string>>;

struct row_change {
    std::string before;  // the key to delete or move
    std::string key;     // both empty: a truncate
    std::string part;
    std::string large;  // empty: unchanged
};

struct history {
    std::vector<row_change> changes;
    std::vector<table_rows> states = {{}};  // by offset

    void extend(chance& dice) {
        auto rows = states.back();
        const auto any = [&](char first, std::uint64_t count) {
            return std::string(1, static_cast<char>(first + dice.random.below(count)));
        };
        row_change next{
            .key = any('a', 20), .part = any('x', 2), .large = std::to_string(changes.size())};
        auto large = next.large;
        if (const auto other = rows.find(any('a', 20)); other != rows.end() && dice.one_in(2)) {
            next = {other->first,
                    dice.one_in(3)   ? ""
                    : dice.one_in(2) ? other->first
                                     : next.key,
                    next.part};
            large = rows.extract(other).mapped().second;
        }
        if (dice.one_in(100)) rows.clear(), next = {};
        rows.erase(next.key);
        if (!next.key.empty()) rows.insert({next.key, {next.part, large}});
        changes.push_back(std::move(next));
        states.push_back(std::move(rows));
    }
};

const std::array<table_name, 2> names = {table_name{{"n"}, "a"}, table_name{{"n"}, "b"}};
const wanted_table wanted = {wanted_by::changes,
                             {{{.name = "key"}}, {{.name = "part"}}, {{.name = "large"}}},
                             {"key"},
                             false};

std::size_t offset_of(const table_ledger& ledger) {
    return ledger.offsets.empty() ? 0
                                  : static_cast<std::size_t>(ledger.offsets.begin()->second.next);
}

// What a task does, without records.
class run {
  public:
    run(const sink_options& options, std::shared_ptr<catalog> tables)
        : context_(options, {},
                   {parquet_library(), std::move(tables), [] { return now_ms; }, 0,
                    [this](auto job) { jobs.push_back(std::move(job)); }}) {}

    std::deque<std::function<void()>> jobs;
    const run_counts& counts() const { return context_.counts; }

    result<> apply(const std::array<history, 2>& input, std::size_t count, bool flushes) {
        for (std::size_t index = 0; index < names.size(); ++index) {
            if (auto done = index < tables_.size() ? result<>() : open(names[index]); !done)
                return done;
            auto& target = *tables_[index];
            const auto& changes = input[index].changes;
            for (const auto end = std::min(next_[index] + count, changes.size());
                 next_[index] < end;)
                queue(changes[next_[index]++], target);
            if (auto done = flushes ? target.flush() : result<>(); !done) return done;
        }
        return {};
    }
    result<> commit() {
        for (std::size_t index = 0; index < tables_.size(); ++index)
            tables_[index]->ledger.offsets[{"topic", 0}].next =
                static_cast<std::int64_t>(next_[index]);
        return commit_tables(context_, all_);
    }
    result<> maintain() { return maintenance_.advance(all_); }

  private:
    result<> open(const table_name& name) {
        if (auto done =
                context_.around.tables->create(name, *table::creation_for(context_, name, wanted));
            !done)
            return done;
        const auto found = context_.around.tables->load(name);
        auto opened =
            found ? table::open(context_, name, found->value()) : std::unexpected(found.error());
        if (!opened) return std::unexpected(opened.error());
        auto& target = *all_.emplace_back(tables_.emplace_back(std::move(*opened)).get());
        next_.push_back(offset_of(target.ledger));
        const auto done = target.require(wanted);
        return done ? target.identify_by({{0}}) : done;
    }

    static void queue(const row_change& change, table& to) {
        if (change.before.empty() && change.key.empty()) return to.truncate();
        const auto row_of = [&](const std::string& key) -> sink_row {
            if (key.empty()) return {};
            const auto cells = to.writes().memory.take_array<sink_cell>(3);
            cells[0] = sink_cell::of(key);
            cells[1] = sink_cell::of(change.part);
            cells[2] = change.large.empty() ? sink_cell{.is = cell_state::unchanged}
                                            : sink_cell::of(change.large);
            return cells;
        };
        to.writes().keyed.push_back({row_of(change.before), row_of(change.key)});
    }

    run_context context_;
    std::vector<std::unique_ptr<table>> tables_;
    std::vector<table*> all_;
    std::vector<std::size_t> next_;
    maintenance maintenance_{context_};
};

class world {
  public:
    explicit world(std::uint64_t seed) : dice_{base::prng(seed)} {
        now_ms = base::wall_ms();
        options_ = {.name = "lake",
                    .partition_by = {{"*", dice_.one_in(2) ? "part" : ""}},
                    .deletes = static_cast<delete_mode>(seed % 3),
                    .commit_ms = 1000,
                    .merges = {3, 1 << 20},
                    .expiry = {20'000, 6},
                    .memory_bytes = 1 << 20};
        for (auto& each : input_) {
            while (each.changes.size() < 300)
                each.extend(dice_);
        }
        catalog_->before_commit = [this] { interfere(); };
    }

    bool compaction_ignores_deletes = false;
    std::string violation;
    std::int64_t conflicts = 0;
    std::int64_t merges = 0;

    void simulate(int steps) {
        for (int step = 0; step < steps && violation.empty(); ++step) {
            advance(runs_[dice_.one_in(12) ? 1 : 0]);
            if (dice_.one_in(8)) interfere();
            check();
        }
    }

    // Without faults, a new run reaches the end of the input and leaves no unused file.
    void finish() {
        dice_.has_faults = false;
        runs_ = {};
        run last(options_, catalog_);
        for (auto& each : input_) {
            each.changes.push_back({"", "z", "x", "end"});
            each.states.push_back(each.states.back());
            each.states.back().insert({"z", {"x", "end"}});
        }
        ASSERT_TRUE(last.apply(input_, SIZE_MAX / 2, false) && last.commit());
        for (int round = 0; round < 6; ++round, now_ms += 100'000) {
            ASSERT_TRUE(last.maintain());
            for (; !last.jobs.empty(); last.jobs.pop_front())
                last.jobs.front()();
        }
        const auto used = check();
        // After a crash, only the sink's own files are known to be orphans.
        for (const auto& [path, content] : files_->files)
            EXPECT_TRUE(path.contains("/metadata/v") || path.contains("/other") ||
                        used.contains(path))
                << path << " is unused";
        // For each table: a list, a manifest, the manifest of removed deletes, and two partitions.
        EXPECT_LE(used.size(), 10);
        for (std::size_t index = 0; index < names.size(); ++index)
            EXPECT_EQ(offsets_.at(metadata_of(index)->current), input_[index].changes.size());
    }

  private:
    void advance(std::unique_ptr<run>& task) {
        now_ms += static_cast<std::int64_t>(dice_.random.below(3000));
        if (!task) task = std::make_unique<run>(options_, catalog_);
        auto done = task->apply(input_, dice_.random.below(8), dice_.one_in(3));
        if (done && dice_.one_in(2)) done = task->commit();
        if (done) done = task->maintain();
        for (; !task->jobs.empty() && !dice_.one_in(3); task->jobs.pop_front())
            task->jobs.front()();
        if (done && !dice_.one_in(40)) return;
        if (!done && !done.error().heals && !done.error().needs_restart)
            violation = done.error().reason;
        conflicts += task->counts().conflicts;
        merges += task->counts().merges;
        task.reset();
    }

    std::shared_ptr<const table_metadata> metadata_of(std::size_t index) {
        return catalog_->real->load(names[index]).value().value_or(loaded_table()).metadata;
    }

    void interfere() {
        const bool had_faults = std::exchange(dice_.has_faults, false);
        check();
        const auto index = dice_.random.below(names.size());
        const auto table = metadata_of(index);
        if (!catalog_->delayed.empty() && dice_.one_in(2)) {
            (void)catalog_->real->commit({&catalog_->delayed.front(), 1});
            catalog_->delayed.pop_front();
        } else if (table && table->current != no_snapshot) {
            dice_.one_in(6) ? roll_back(names[index], *table) : compact(names[index], *table);
        }
        check();
        dice_.has_faults = had_faults;
    }

    void roll_back(const table_name& name, const table_metadata& table) {
        const auto ancestors = table.ancestors();
        const auto& target = *ancestors[dice_.random.below(ancestors.size())];
        if (!target.summary.contains(run_property)) return;
        commit_request request{name};
        request.updates.push_back(json::object(
            {{"action", "set-snapshot-ref"}, {"type", "branch"}, {"snapshot-id", target.id}}));
        ASSERT_TRUE(catalog_->real->commit({&request, 1}));
    }

    // Rewrites one file without its deleted rows, under a name of another engine.
    void compact(const table_name& name, const table_metadata& table) {
        auto io = io_;
        io.data_prefix = table.data_directory() + "other";
        io.metadata_prefix = table.metadata_directory() + "other";
        file_set files;
        const auto all =
            files
                .adopt(io.read_manifests(table.find(table.current), table.format, {}).value(), true)
                ->appeared;
        if (all.empty()) return;
        const auto& source = all[dice_.random.below(all.size())];
        if (compaction_ignores_deletes) source->has_read_deletes = true;
        ASSERT_TRUE(io.read_deletes(*source));
        file_merge merge({&source, 1}, table.format.schema.columns);
        merge.run(io);
        file_changes changes{.is_merge = true};
        std::vector<std::string> written;
        ASSERT_TRUE(merge.apply(io, table.format.version, changes, written));
        snapshot made{static_cast<std::int64_t>(dice_.random.next() >> 1), table.current,
                      table.last_sequence + 1, now_ms, io.next_metadata_path(".avro")};
        auto plan = plan_snapshot(files.manifests(), changes, made);
        for (auto& each : plan.written) {
            each.path = io.next_metadata_path(".avro");
            files_->files[each.path] = write_manifest(each, table.format).value();
            plan.kept.push_back(std::make_shared<manifest>(each));
        }
        made.summary = plan.summary;
        made.first_row_id = table.next_row_id;
        assign_row_ids(plan.kept, made);
        files_->files[made.manifest_list] =
            write_manifest_list(plan.kept, made, table.format.version);
        const auto request = plan_commit(name, table, {table.format, &made});
        ASSERT_TRUE(catalog_->real->commit({&request, 1}));
        offsets_[made.id] = offsets_.at(table.current);
    }

    // Notes the snapshot's files in `used_`.
    result<table_rows> read_rows(const table_metadata& table, const snapshot& of) {
        const auto manifests = io_.read_manifests(&of, table.format, {});
        if (!manifests) return std::unexpected(manifests.error());
        auto& used = used_[of.id] = {of.manifest_list};
        for (const auto& each : *manifests) {
            used.push_back(each->path);
            for (const auto& entry : each->entries) {
                if (entry.is_live()) used.push_back(entry.file->path);
            }
        }
        table_rows out;
        for (const auto all = file_set().adopt(*manifests, true);
             const auto& each : all->appeared) {
            auto done = io_.read_deletes(*each);
            const auto& file = *each->file;
            if (done)
                done = io_.scan(
                    file, row_codec(table.format.schema.columns),
                    [&](auto position, sink_row row) -> result<> {
                        const std::string part(row[1].text());
                        if (!each->deleted.contains(position))
                            out.insert(
                                {std::string(row[0].text()), {part, std::string(row[2].text())}});
                        const bool is_inside = file.lower_bounds[0].second <= row[0].text() &&
                                               row[0].text() <= file.upper_bounds[0].second;
                        if (!is_inside ||
                            (!file.partition.empty() && file.partition[0] != scalar(part)))
                            return refuse("a filter would miss a row");
                        return {};
                    });
            if (!done) return std::unexpected(done.error());
        }
        return out;
    }

    // Returns the files that snapshots use.
    std::set<std::string> check() {
        const bool had_faults = std::exchange(dice_.has_faults, false);
        std::set<std::string> used;
        for (std::size_t index = 0; index < names.size() && metadata_of(index); ++index) {
            for (const auto table = metadata_of(index); const auto& [id, each] : table->snapshots) {
                if (!used_.contains(id)) check_rows(*table, each, input_[index]);
                used.insert(used_[id].begin(), used_[id].end());
            }
        }
        for (const auto& each : used) {
            if (!files_->files.contains(each)) violation = each + " was deleted";
        }
        dice_.has_faults = had_faults;
        return used;
    }

    void check_rows(const table_metadata& table, const snapshot& of, const history& input) {
        if (const auto offsets = json::parse(property_of(of.summary, "weir.offsets")))
            offsets_[of.id] = static_cast<std::size_t>(int_of(offsets->items()[0]["next_offset"]));
        auto rows = read_rows(table, of);
        if (!rows) violation = rows.error().reason;
        if (rows && *rows != input.states[offsets_.at(of.id)])
            violation = "a snapshot differs from the state at its offset";
    }

    chance dice_;
    sink_options options_;
    std::array<history, 2> input_;
    std::shared_ptr<memory_storage> files_ = std::make_shared<memory_storage>(dice_);
    std::shared_ptr<unreliable_catalog> catalog_ =
        std::make_shared<unreliable_catalog>(dice_, files_);
    table_io io_{.files = files_, .library = parquet_library(), .group_bytes = 50};
    std::array<std::unique_ptr<run>, 2> runs_;
    std::map<std::int64_t, std::size_t> offsets_;  // by snapshot
    std::map<std::int64_t, std::vector<std::string>> used_;
};

TEST(iceberg_simulation, every_snapshot_is_a_state_of_the_source) {
    const char* count = std::getenv("WEIR_SEEDS");
    const auto seeds = count != nullptr                      ? std::stoul(count)
                       : std::getenv("WEIR_FULL") != nullptr ? 300
                                                             : 6;
    std::int64_t conflicts = 0;
    std::int64_t merges = 0;
    for (std::uint64_t seed = 0; seed < seeds && !HasFailure(); ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        world simulated(seed);
        simulated.simulate(100);
        if (simulated.violation.empty()) simulated.finish();
        EXPECT_EQ(simulated.violation, "");
        conflicts += simulated.conflicts;
        merges += simulated.merges;
    }
    EXPECT_GT(conflicts, 0);
    EXPECT_GT(merges, 0);
}

TEST(iceberg_simulation, finds_a_planted_fault) {
    world simulated(0);
    simulated.compaction_ignores_deletes = true;
    simulated.simulate(400);
    EXPECT_EQ(simulated.violation, "a snapshot differs from the state at its offset");
}

}  // namespace
}  // namespace weir::connectors::iceberg
