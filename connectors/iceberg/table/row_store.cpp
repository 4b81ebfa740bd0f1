#include "connectors/iceberg/table/row_store.hpp"

#include <algorithm>

#include "connectors/iceberg/table/file_writer.hpp"

namespace weir::connectors::iceberg {
namespace {

// The index is larger than the processor's cache, so each slot is requested this many rows ahead.
constexpr std::size_t prefetch_rows = 12;

// Calls `visit(index, hash)` for each of `count` rows.
void for_each_hash(const key_index& index, std::size_t count, const auto& hash_of,
                   const auto& visit) {
    std::array<key_hash, prefetch_rows> ahead;
    for (std::size_t at = 0; at < count + prefetch_rows; ++at) {
        auto& hash = ahead[at % prefetch_rows];
        if (at >= prefetch_rows) visit(at - prefetch_rows, hash);
        if (at < count) index.prefetch(hash = hash_of(at));
    }
}

}  // namespace

result<> row_store::set_format(const table_format& format, row_identity identity) {
    const auto& columns = format.schema.columns;
    if (const auto types = format.partition_types(format.spec_id); !types)
        return std::unexpected(types.error());
    codec_ = std::make_unique<row_codec>(columns);
    spec_ = format.spec();
    spec_sources_.clear();
    for (const auto& each : spec_.fields)
        spec_sources_.push_back(*format.schema.position_of(each.source_id));
    identity_ = std::move(identity);
    std::string types;
    for (const auto* list : {&identity_.key, &identity_.columns}) {
        for (const auto each : *list) {
            types += std::to_string(columns[each].id) + iceberg_type(columns[each]);
            types += std::to_string(codec_->first_leaf(each + 1) - codec_->first_leaf(each)) + ',';
        }
        types += ';';
    }
    if (std::exchange(identity_types_, types) == types || !index_) return {};
    index_.reset();
    has_deletes_of_other_identity_ |= files_.has_changes();
    return {};
}

// Also passes deleted rows.
result<> row_store::scan_hashes(live_file& file, const hash_visitor& visit) {
    std::vector<column> columns;
    auto projected = identity_;
    for (auto* list : {&projected.key, &projected.columns}) {
        for (auto& each : *list)
            columns.push_back(codec_->columns()[std::exchange(each, columns.size())]);
    }
    return io_.scan(*file.file, row_codec(std::move(columns)),
                    [&](std::uint32_t position, sink_row row) {
                        visit(position, projected.hash_of(row));
                        return result<>();
                    });
}

// A row whose hash is in `deletes` is deleted instead.
result<> row_store::add_to_index(const live_pointer& file, key_index* deletes) {
    if (auto done = io_.read_deletes(*file); !done) return done;
    if (auto done = index_ ? index_->reserve(
                                 static_cast<std::size_t>(file->file->rows - file->deleted.size()))
                           : result<>();
        !done)
        return done;
    std::vector<std::pair<key_hash, std::uint32_t>> waiting;
    const auto insert_waiting = [&] {
        const auto hash_of = [&](std::size_t at) { return waiting[at].first; };
        if (index_)
            for_each_hash(*index_, waiting.size(), hash_of,
                          [&](std::size_t at, const key_hash& hash) {
                              index_->insert(hash, {file->number, waiting[at].second});
                          });
        waiting.clear();
    };
    auto done = scan_hashes(*file, [&](std::uint32_t position, const key_hash& hash) {
        if (file->deleted.contains(position)) return;
        if (deletes != nullptr && deletes->take(hash)) return files_.delete_row(*file, position);
        waiting.emplace_back(hash, position);
        if (waiting.size() == 4096) insert_waiting();
    });
    insert_waiting();
    return done;
}

result<> row_store::build_index() {
    if (index_) return {};
    std::int64_t rows = 0;
    for (const auto& [number, each] : files_.files())
        rows += std::max<std::int64_t>(each->file->rows - each->deleted_count(), 0);
    auto done = index_.emplace(room_).reserve(static_cast<std::size_t>(rows));
    for (const auto& [number, each] : files_.files()) {
        if (done) done = add_to_index(each, nullptr);
    }
    return done;
}

result<bool> row_store::has_row(const key_hash& key) {
    if (auto done = build_index(); !done) return std::unexpected(done.error());
    return index_->find(key).has_value();
}

result<std::int64_t> row_store::write(write_buffer& writes) {
    std::vector<sink_row> rows;
    data::arena filled;
    if (auto done = writes.keyed.empty() ? result<>() : write_keyed(writes, rows, filled); !done)
        return std::unexpected(done.error());
    std::vector<sink_row> old_rows;
    if (std::ranges::all_of(writes.keyless, &sink_row::empty, &row_write::before)) {
        for (const auto& each : writes.keyless)
            rows.push_back(each.after);
    } else {
        for (const auto& each :
             connect::cdc::reduce_writes(writes.keyless, {}, writes.memory).changes) {
            if (!each.origin.empty()) old_rows.push_back(each.origin);
            if (!each.after.empty()) rows.push_back(each.after);
        }
    }
    // Equal rows are interchangeable, so an old row may also be one of the new ones.
    auto done = old_rows.empty() ? result<>() : build_index();
    if (done) done = append_rows(rows);
    if (!done) return std::unexpected(done.error());
    std::int64_t unmatched = 0;
    for (const auto each : old_rows) {
        const auto place = index_->take(identity_.hash_of(each));
        if (place) delete_at(*place);
        if (!place) ++unmatched;
    }
    return unmatched;
}

// Deletes the former rows, and adds the new ones to `rows`, unless it has written them.
result<> row_store::write_keyed(write_buffer& writes, std::vector<sink_row>& rows,
                                data::arena& filled) {
    if (auto done = build_index(); !done) return done;
    const auto changes =
        connect::cdc::reduce_writes(writes.keyed, {identity_.key}, writes.memory).changes;
    std::vector<partial_row> partial;
    std::vector<sink_row> whole;
    for (const auto& each : changes) {
        if (each.after.empty()) continue;
        if (!connect::cdc::has_unchanged(each.after)) {
            whole.push_back(each.after);
            continue;
        }
        const auto origin = index_->find(identity_.hash_of(each.origin));
        if (!origin)
            return restart_for(
                "another writer has deleted a row whose large values an update needs");
        partial.push_back({*origin, each.after});
    }
    const auto hash_of = [&](std::size_t at) { return identity_.hash_of(changes[at].place); };
    for_each_hash(*index_, changes.size(), hash_of, [this](std::size_t, const key_hash& hash) {
        while (const auto place = index_->take(hash))
            delete_at(*place);
    });
    if (auto done = complete_rows(std::move(partial), rows, filled); !done) return done;
    rows.insert(rows.end(), whole.begin(), whole.end());
    return {};
}

// Reads the unchanged cells in the order of the files. Their size is not limited by that of the
// writes, so the rows are written whenever they fill a few row groups.
result<> row_store::complete_rows(std::vector<partial_row> partial, std::vector<sink_row>& rows,
                                  data::arena& memory) {
    std::ranges::sort(partial, {}, &partial_row::origin);
    for (auto next = partial.begin(); next != partial.end();) {
        const auto number = next->origin.file;
        std::vector<std::uint32_t> positions;
        std::set<std::size_t> needed;
        for (auto each = next; each != partial.end() && each->origin.file == number; ++each) {
            positions.push_back(each->origin.position);
            for (std::size_t index = 0; index < each->row.size(); ++index) {
                if (each->row[index].is == cell_state::unchanged) needed.insert(index);
            }
        }
        std::vector<column> columns;
        columns.reserve(needed.size());
        for (const auto each : needed)
            columns.push_back(codec_->columns()[each]);
        const auto complete = [&](std::uint32_t position, sink_row stored) -> result<> {
            for (; next != partial.end() && next->origin == row_place{number, position}; ++next) {
                const auto cells = memory.take_array<sink_cell>(next->row.size());
                std::ranges::copy(next->row, cells.begin());
                for (const auto* value = stored.data(); const auto each : needed) {
                    if (cells[each].is == cell_state::unchanged)
                        cells[each] = value->is == cell_state::text
                                          ? sink_cell::of(memory.copy(value->text()))
                                          : null_cell;
                    ++value;
                }
                rows.emplace_back(cells);
            }
            if (memory.used_bytes() < 2 * io_.group_bytes) return {};
            auto done = append_rows(std::exchange(rows, {}));
            memory.clear();
            return done;
        };
        const auto file = files_.files().at(number)->file;
        if (auto done = io_.scan(*file, row_codec(std::move(columns)), complete, positions); !done)
            return done;
    }
    return {};
}

result<> row_store::append_rows(std::span<const sink_row> rows) {
    if (spec_.fields.empty()) return append_partition({}, rows);
    std::map<partition_values, std::vector<sink_row>> partitions;
    partition_values values(spec_.fields.size());
    for (const auto row : rows) {
        for (std::size_t index = 0; index < values.size(); ++index) {
            const auto source = spec_sources_[index];
            values[index] = row[source].is == cell_state::text
                                ? partition_value(spec_.fields[index], codec_->columns()[source],
                                                  row[source].text())
                                : scalar();
        }
        partitions[values].push_back(row);
    }
    for (const auto& [partition, own] : partitions) {
        if (auto done = append_partition(partition, own); !done) return done;
    }
    return {};
}

result<> row_store::append_partition(const partition_values& partition,
                                     std::span<const sink_row> rows) {
    while (!rows.empty()) {
        file_writer writer(
            io_, *codec_,
            {.path = io_.next_data_path(".parquet"), .spec_id = spec_.id, .partition = partition});
        std::size_t count = 0;
        while (count < rows.size() && writer.written_bytes() < file_bytes_max_) {
            if (auto done = writer.append(rows[count++]); !done) return done;
        }
        auto file = writer.finish();
        if (!file) return std::unexpected(file.error());
        written.push_back((*file)->path);
        const auto number = files_.add(std::move(*file)).number;
        const auto taken = std::exchange(rows, rows.subspan(count)).first(count);
        if (!index_) continue;
        if (auto done = index_->reserve(count); !done) return done;
        const auto hash_of = [&](std::size_t at) { return identity_.hash_of(taken[at]); };
        for_each_hash(*index_, count, hash_of, [&](std::size_t at, const key_hash& hash) {
            index_->insert(hash, {number, static_cast<std::uint32_t>(at)});
        });
    }
    return {};
}

void row_store::truncate() {
    while (!files_.files().empty())
        files_.drop(files_.files().begin()->first);
    index_.reset();
}

result<std::int64_t> row_store::fill(const std::vector<column_fill>& fills) {
    index_.reset();
    std::int64_t lost = 0;
    for (const auto all = files_.files(); const auto& [number, each] : all) {
        if (auto done = io_.read_deletes(*each); !done) return std::unexpected(done.error());
        file_merge copy({&each, 1}, codec_->columns(), fills);
        copy.run(io_);
        if (!copy.output()) return std::unexpected(copy.output().error());
        lost += copy.lost_values();
        files_.drop(number);
        if (*copy.output()) written.push_back(files_.add(*copy.output()).file->path);
    }
    return lost;
}

result<file_changes> row_store::seal(int format_version, bool rewrites) {
    auto out = files_.changes();
    for (const auto& [number, each] : files_.files()) {
        if (each->new_deletes.size() == 0) continue;
        if (auto done = io_.read_deletes(*each); !done) return std::unexpected(done.error());
        if (each->is_emptied()) {
            file_set::remove(*each, out);
            continue;
        }
        result<file_pointer> made;
        if (rewrites) {
            file_merge copy({&each, 1}, codec_->columns());
            copy.run(io_);
            made = copy.output();
            file_set::remove(*each, out);
        } else {
            made = io_.write_deletes(*each->file, each->deleted, format_version);
            file_set::remove_deletes(*each, out);
        }
        if (!made) return std::unexpected(made.error());
        written.push_back(out.added.emplace_back(std::move(*made))->path);
    }
    return out;
}

result<> row_store::commit(manifest_list manifests) {
    const auto difference = files_.adopt(std::move(manifests), true);
    if (!difference) return std::unexpected(difference.error());
    has_deletes_of_other_identity_ = false;
    if (!index_) return {};
    for (const auto& each : difference->vanished)
        index_->retire(each->number);
    for (const auto& each : difference->appeared) {
        if (auto done = add_to_index(each, nullptr); !done) return done;
    }
    return {};
}

result<> row_store::rebase(manifest_list manifests, bool are_rows_same) {
    if (files_.has_dropped() || has_deletes_of_other_identity_)
        return restart_for("another engine has committed while the sink was replacing its files");
    const auto difference = files_.adopt(std::move(manifests), false);
    if (!difference) return std::unexpected(difference.error());
    if (!are_rows_same) index_.reset();
    key_index deletes(room_);
    bool has_deletes = false;
    for (const auto& each : difference->vanished) {
        if (index_) index_->retire(each->number);
        const auto count = static_cast<std::size_t>(each->new_deletes.size());
        if (count == 0) continue;
        has_deletes = true;
        auto done = deletes.reserve(count);
        if (done)
            done = scan_hashes(*each, [&](std::uint32_t position, const key_hash& hash) {
                if (each->new_deletes.contains(position)) deletes.insert(hash, {1, position});
            });
        if (!done) return restart_for(done.error().reason);
    }
    for (const auto& each : difference->appeared) {
        if (auto done = index_ || has_deletes ? add_to_index(each, &deletes) : result<>(); !done)
            return done;
    }
    return {};
}

}  // namespace weir::connectors::iceberg
