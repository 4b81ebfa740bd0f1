#include "connectors/iceberg/table/file_merge.hpp"

#include <algorithm>

#include "connectors/iceberg/rows/cell_maker.hpp"
#include "connectors/iceberg/table/file_writer.hpp"

namespace weir::connectors::iceberg {

file_merge::file_merge(std::span<const live_pointer> sources, std::vector<column> columns,
                       std::vector<column_fill> fills)
    : columns_(std::move(columns)), fills_(std::move(fills)) {
    for (const auto& each : sources)
        sources_.push_back({each, each->file, each->deleted});
}

void file_merge::run(const table_io& io) {
    try {
        output_ = copy_rows(io);
    } catch (const std::exception& thrown) {
        output_ = restart_for(thrown.what());
    }
    is_done_ = true;
}

result<file_pointer> file_merge::copy_rows(const table_io& io) {
    // A former field is read in the place of its successor.
    auto stored = columns_;
    std::vector<std::size_t> filled;
    for (const auto& each : fills_) {
        filled.push_back(static_cast<std::size_t>(
            std::ranges::find(columns_, each.id, &column::id) - columns_.begin()));
        if (each.former) stored[filled.back()] = *each.former;
    }
    const row_codec read(stored);
    const row_codec written(columns_);
    const auto& first = *sources_.front().file;
    file_writer writer(io, written,
                       {.path = io.next_data_path(".parquet"),
                        .spec_id = first.spec_id,
                        .partition = first.partition});
    cell_maker maker;
    data::arena memory;
    std::vector<sink_cell> cells;
    const auto append_filled = [&](sink_row row) {
        memory.clear();
        cells.assign(row.begin(), row.end());
        for (std::size_t index = 0; index < fills_.size(); ++index) {
            const auto& fill = fills_[index];
            const auto at = filled[index];
            const auto fit =
                fill.former ? maker.convert(row[at], *fill.former, columns_[at], memory, cells[at])
                            : maker.parse(fill.constant, columns_[at], memory, cells[at]);
            if (fit == value_fit::invalid) ++lost_values_;
        }
        return writer.append(cells);
    };
    for (const auto& each : sources_) {
        const auto copied = io.scan(*each.file, read, [&](std::uint32_t position, sink_row row) {
            if (each.deleted.contains(position)) return result<>();
            return fills_.empty() ? writer.append(row) : append_filled(row);
        });
        if (!copied) return std::unexpected(copied.error());
    }
    return writer.finish();
}

bool file_merge::is_current() const {
    return std::ranges::all_of(sources_, [](const source& each) {
        return !each.live->is_gone || each.live->is_emptied();
    });
}

result<> file_merge::apply(const table_io& io, int format_version, file_changes& changes,
                           std::vector<std::string>& written) const {
    position_set deleted;
    std::uint32_t begin = 0;  // of a source's rows in the output
    for (const auto& each : sources_) {
        if (auto done = io.read_deletes(*each.live); !done) return done;
        std::uint32_t skipped = 0;
        for (const auto position : each.live->deleted.positions()) {
            if (each.deleted.contains(position))
                ++skipped;
            else
                deleted.add(begin + position - skipped);
        }
        begin += static_cast<std::uint32_t>(each.file->rows) - skipped;
        if (!each.live->is_gone) file_set::remove(*each.live, changes);
    }
    const auto& made = *output_;
    if (!made) return {};
    written.push_back(made->path);
    if (deleted.size() == made->rows) return {};
    changes.added.push_back(made);
    if (deleted.size() == 0) return {};
    auto deletes = io.write_deletes(*made, deleted, format_version);
    if (!deletes) return std::unexpected(deletes.error());
    written.push_back(changes.added.emplace_back(std::move(*deletes))->path);
    return {};
}

}  // namespace weir::connectors::iceberg
