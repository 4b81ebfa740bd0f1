// table_io: reads and writes the files of one table. Calls block. Thread safe; copies share the
// counter that names new files.
#pragma once

#include <atomic>

#include "connect/files/parquet/writer.hpp"
#include "connectors/iceberg/core/file_set.hpp"
#include "connectors/iceberg/rows/row_codec.hpp"
#include "connectors/iceberg/storage/storage.hpp"

namespace weir::connectors::iceberg {

struct table_io {
    std::shared_ptr<storage> files;
    const parquet::library* library = nullptr;
    // New files begin with these.
    std::string data_prefix = {};
    std::string metadata_prefix = {};
    std::size_t group_bytes = 0;  // of a row group, before compression
    const std::atomic<bool>* is_cancelled = nullptr;
    std::shared_ptr<std::atomic<std::uint64_t>> counter =
        std::make_shared<std::atomic<std::uint64_t>>();

    std::string next_data_path(std::string_view ending) const;
    std::string next_metadata_path(std::string_view ending) const;

    // The row is valid during the call.
    using row_visitor = std::function<result<>(std::uint32_t position, sink_row row)>;
    // Passes the rows with the codec's columns. With `positions`, which are sorted, only the row
    // groups that have one of them are read.
    [[nodiscard]] result<> scan(const content_file& file, const row_codec& codec,
                                const row_visitor& visit,
                                std::span<const std::uint32_t> positions = {}) const;

    // Completes `of.deleted`.
    [[nodiscard]] result<> read_deletes(live_file& of) const;
    result<file_pointer> write_deletes(const content_file& of, const position_set& deleted,
                                       int format_version) const;

    result<std::vector<manifest>> read_list(const snapshot& of) const;
    // Without a format, partitions are not read.
    [[nodiscard]] result<> read_entries(manifest& of, const table_format* format) const;
    // Those in `known` are not read again.
    result<manifest_list> read_manifests(const snapshot* of, const table_format& format,
                                         const manifest_list& known) const;
};

}  // namespace weir::connectors::iceberg
