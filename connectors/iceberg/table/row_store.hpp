// row_store: the rows of a table in its files. It turns writes into new files and deletes by
// position. Calls block. Belongs to the task's thread.
//
// Invariant: if there is an index, it has exactly the rows of `files()` that are not deleted.
#pragma once

#include "connectors/iceberg/rows/write_buffer.hpp"
#include "connectors/iceberg/table/file_merge.hpp"

namespace weir::connectors::iceberg {

class row_store {
  public:
    // `room` outlives it.
    row_store(table_io io, index_room& room, std::int64_t file_bytes_max)
        : io_(std::move(io)), room_(room), file_bytes_max_(file_bytes_max) {}

    const table_io& io() const { return io_; }
    const file_set& files() const { return files_; }
    const row_identity& identity() const { return identity_; }

    // The columns and partitions of the rows that follow.
    [[nodiscard]] result<> set_format(const table_format& format, row_identity identity);
    result<bool> has_row(const key_hash& key);
    // Returns the number of updates and deletes without a key whose row is missing.
    result<std::int64_t> write(write_buffer& writes);
    void truncate();
    // Rewrites all files. Returns the number of values that do not convert.
    result<std::int64_t> fill(const std::vector<column_fill>& fills);

    // Writes the delete files for the next snapshot, or with `rewrites` new data files instead.
    result<file_changes> seal(int format_version, bool rewrites);
    // The files that were written since the last commit, also by other classes.
    std::vector<std::string> written;

    // The sealed changes were committed with these manifests.
    [[nodiscard]] result<> commit(manifest_list manifests);
    // Another engine has committed these. The new deletes follow their rows into other files.
    [[nodiscard]] result<> rebase(manifest_list manifests, bool are_rows_same);

  private:
    struct partial_row {
        row_place origin;  // has the unchanged cells
        sink_row row;
    };
    using hash_visitor = std::function<void(std::uint32_t position, const key_hash& hash)>;

    result<> scan_hashes(live_file& file, const hash_visitor& visit);
    result<> build_index();
    result<> add_to_index(const live_pointer& file, key_index* deletes);
    void delete_at(row_place place) {
        files_.delete_row(*files_.files().at(place.file), place.position);
    }
    result<> write_keyed(write_buffer& writes, std::vector<sink_row>& rows, data::arena& filled);
    result<> complete_rows(std::vector<partial_row> partial, std::vector<sink_row>& rows,
                           data::arena& memory);
    result<> append_rows(std::span<const sink_row> rows);
    result<> append_partition(const partition_values& partition, std::span<const sink_row> rows);

    table_io io_;
    index_room& room_;
    std::int64_t file_bytes_max_;
    file_set files_;
    std::unique_ptr<const row_codec> codec_;
    partition_spec spec_;
    std::vector<std::size_t> spec_sources_;  // positions of columns
    row_identity identity_;
    std::string identity_types_;
    std::optional<key_index> index_;
    bool has_deletes_of_other_identity_ = false;
};

}  // namespace weir::connectors::iceberg
