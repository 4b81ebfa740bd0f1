#include "connectors/iceberg/table/table_io.hpp"

#include <algorithm>

#include "connectors/iceberg/format/deletion_vector.hpp"
#include "connectors/iceberg/table/file_writer.hpp"

namespace weir::connectors::iceberg {
namespace {

// A smaller file is fetched at once instead of column by column.
constexpr std::int64_t whole_file_bytes_max = 4 << 20;

const row_codec& delete_codec() {
    static const row_codec codec({{.name = "file_path", .id = deleted_path_id, .is_required = true},
                                  {.name = "pos",
                                   .kind = column_kind::int64,
                                   .id = deleted_position_id,
                                   .is_required = true}});
    return codec;
}

std::unexpected<failure> unreadable(const std::string& path, const std::string& reason) {
    return refuse("cannot read " + path + ": " + reason);
}

// Keeps the failure of the storage, which the library knows only as text.
struct file_source {
    storage& files;
    const content_file& file;
    std::string whole = {};
    std::optional<failure> error = {};

    std::expected<std::string, std::string> read(std::uint64_t offset, std::uint64_t size) {
        const bool is_small = file.bytes <= whole_file_bytes_max;
        if (!is_small || whole.empty()) {
            auto bytes = is_small ? files.read(file.path, 0, static_cast<std::uint64_t>(file.bytes))
                                  : files.read(file.path, offset, size);
            if (!bytes) return std::unexpected(error.emplace(bytes.error()).reason);
            if (!is_small) return std::move(*bytes);
            whole = std::move(*bytes);
        }
        return whole.substr(offset, size);
    }
    std::unexpected<failure> failed(const std::string& reason) const {
        return error ? std::unexpected(*error) : unreadable(file.path, reason);
    }
};

}  // namespace

std::string table_io::next_data_path(std::string_view ending) const {
    return (data_prefix + std::to_string(++*counter)).append(ending);
}

std::string table_io::next_metadata_path(std::string_view ending) const {
    return (metadata_prefix + std::to_string(++*counter)).append(ending);
}

result<> table_io::scan(const content_file& file, const row_codec& codec, const row_visitor& visit,
                        std::span<const std::uint32_t> positions) const {
    file_source source{*files, file};
    const auto reader = library->open_reader(
        [&source](auto offset, auto size) { return source.read(offset, size); },
        static_cast<std::uint64_t>(file.bytes));
    if (!reader) return source.failed(reader.error());
    const auto width = codec.columns().size();
    column_batch batch;
    data::arena memory;
    std::uint64_t end = 0;
    for (std::size_t group = 0; const auto rows : (*reader)->group_sizes()) {
        auto position = std::exchange(end, end + rows);
        ++group;
        const auto wanted_end = std::ranges::lower_bound(positions, end);
        if (!positions.empty() && std::ranges::lower_bound(positions, position) == wanted_end)
            continue;
        const std::uint64_t stop = positions.empty() ? end : *std::prev(wanted_end) + 1;
        if (const auto done = (*reader)->select(group - 1, codec.columns()); !done)
            return source.failed(done.error());
        while (position < stop) {
            if (is_cancelled != nullptr && *is_cancelled) return restart_for("the task has ended");
            if (const auto done = (*reader)->next(batch); !done) return source.failed(done.error());
            if (batch.row_count == 0) return unreadable(file.path, "a row group ends early");
            memory.clear();
            const auto cells = codec.split(batch, memory);
            for (std::size_t row = 0; row < batch.row_count; ++row) {
                if (auto done = visit(static_cast<std::uint32_t>(position++),
                                      cells.subspan(row * width, width));
                    !done)
                    return done;
            }
        }
    }
    if (!std::cmp_equal(end, file.rows))
        return unreadable(file.path, "its manifest has another number of rows");
    return {};
}

result<> table_io::read_deletes(live_file& of) const {
    if (of.has_read_deletes) return {};
    const auto add = [&](std::uint32_t, sink_row row) {
        const auto position =
            row[1].is == cell_state::text ? number_at<std::int64_t>(row[1].data) : -1;
        if (row[0].text() == of.file->path && position >= 0 && position < of.file->rows)
            of.deleted.add(static_cast<std::uint32_t>(position));
        return result<>();
    };
    for (const auto& each : of.delete_files) {
        if (!each->is_vector()) {
            if (auto done = scan(*each, delete_codec(), add); !done) return done;
            continue;
        }
        const auto size = std::clamp<std::int64_t>(each->content_bytes.value_or(0), 0, INT32_MAX);
        const auto blob = files->read(each->path, static_cast<std::uint64_t>(*each->content_offset),
                                      static_cast<std::uint64_t>(size));
        if (!blob) return std::unexpected(blob.error());
        if (const auto done = read_deletion_vector(*blob, of.deleted); !done)
            return unreadable(each->path, done.error().reason);
    }
    of.has_read_deletes = true;
    return {};
}

result<file_pointer> table_io::write_deletes(const content_file& of, const position_set& deleted,
                                             int format_version) const {
    content_file made{
        .content = file_content::position_deletes,
        .path = next_data_path(format_version < 3 ? "-deletes.parquet" : "-deletes.puffin"),
        .spec_id = of.spec_id,
        .partition = of.partition,
        .data_path = of.path};
    if (format_version >= 3) {
        const auto bytes = write_deletion_vector(deleted, made);
        made.rows = deleted.size();
        made.bytes = std::ssize(bytes);
        if (const auto done = files->write(made.path, bytes); !done)
            return std::unexpected(done.error());
        return std::make_shared<const content_file>(std::move(made));
    }
    file_writer writer(*this, delete_codec(), std::move(made));
    for (const std::int64_t position : deleted.positions()) {
        const sink_cell row[] = {
            sink_cell::of(of.path),
            sink_cell::of({reinterpret_cast<const char*>(&position), sizeof(position)})};
        if (const auto done = writer.append(row); !done) return std::unexpected(done.error());
    }
    return writer.finish();
}

result<std::vector<manifest>> table_io::read_list(const snapshot& of) const {
    if (of.manifest_list.empty())
        return refuse("snapshot " + std::to_string(of.id) + " has no manifest list");
    const auto bytes = files->read(of.manifest_list);
    if (!bytes) return std::unexpected(bytes.error());
    auto list = read_manifest_list(*bytes);
    if (!list) return unreadable(of.manifest_list, list.error().reason);
    return list;
}

result<> table_io::read_entries(manifest& of, const table_format* format) const {
    if (is_cancelled != nullptr && *is_cancelled) return restart_for("the task has ended");
    const auto bytes = files->read(of.path);
    if (!bytes) return std::unexpected(bytes.error());
    if (const auto done = read_manifest(*bytes, format, of); !done)
        return unreadable(of.path, done.error().reason);
    return {};
}

result<manifest_list> table_io::read_manifests(const snapshot* of, const table_format& format,
                                               const manifest_list& known) const {
    manifest_list out;
    if (of == nullptr) return out;
    auto list = read_list(*of);
    if (!list) return std::unexpected(list.error());
    for (auto& each : *list) {
        const auto same = std::ranges::find(known, each.path, &manifest::path);
        if (same != known.end() && (*same)->first_row_id == each.first_row_id) {
            out.push_back(*same);
            continue;
        }
        if (const auto done = read_entries(each, &format); !done)
            return std::unexpected(done.error());
        out.push_back(std::make_shared<const manifest>(std::move(each)));
    }
    return out;
}

}  // namespace weir::connectors::iceberg
