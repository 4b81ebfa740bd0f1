// manifest: the Avro files that list a snapshot's data and delete files. Pure.
#pragma once

#include <array>
#include <memory>

#include "connectors/iceberg/format/metadata.hpp"

namespace weir::connectors::iceberg {

// The reserved fields of a position delete file.
inline constexpr int deleted_path_id = 2147483546;
inline constexpr int deleted_position_id = 2147483545;

enum class file_content : std::uint8_t { data, position_deletes, equality_deletes };

template <class Value>
using by_field = std::vector<std::pair<int, Value>>;

struct content_file {
    file_content content = file_content::data;
    std::string path;
    std::string format = "PARQUET";
    int spec_id = 0;
    partition_values partition = {};
    std::int64_t rows = 0;
    std::int64_t bytes = 0;
    by_field<std::int64_t> column_sizes = {};
    by_field<std::int64_t> value_counts = {};
    by_field<std::int64_t> null_counts = {};
    by_field<std::int64_t> nan_counts = {};
    by_field<std::string> lower_bounds = {};
    by_field<std::string> upper_bounds = {};
    std::vector<std::int64_t> split_offsets = {};
    std::optional<std::int64_t> sort_order_id = {};
    // Of a delete file: its data file, if it has only one. For a vector, also its part of the file.
    std::string data_path = {};
    std::optional<std::int64_t> content_offset = {};
    std::optional<std::int64_t> content_bytes = {};

    bool is_vector() const { return content_offset.has_value(); }
};
using file_pointer = std::shared_ptr<const content_file>;

enum class entry_status : std::uint8_t { existing, added, deleted };

// In memory, an entry has the numbers that it inherits.
struct manifest_entry {
    entry_status status = entry_status::added;
    file_pointer file;
    std::int64_t snapshot_id = 0;
    std::int64_t sequence = 0;
    std::int64_t file_sequence = 0;
    std::optional<std::int64_t> first_row_id = {};

    bool is_live() const { return status != entry_status::deleted; }
};

struct partition_summary {
    bool has_null = false;
    std::optional<bool> has_nan = false;
    std::optional<std::string> lower = {};
    std::optional<std::string> upper = {};
};

// An entry of a manifest list, and the entries of its file once they are read.
struct manifest {
    std::string path = {};
    std::int64_t bytes = 0;
    int spec_id = 0;
    bool has_deletes = false;
    std::int64_t sequence = 0;
    std::int64_t sequence_min = 0;
    std::int64_t snapshot_id = 0;
    // By entry_status.
    std::array<std::int64_t, 3> file_counts = {};
    std::array<std::int64_t, 3> row_counts = {};
    std::optional<std::vector<partition_summary>> partitions = {};
    std::optional<std::int64_t> first_row_id = {};
    std::vector<manifest_entry> entries = {};

    // Gives row IDs to the data files that have none, as readers do.
    void inherit_row_ids();
};
using manifest_list = std::vector<std::shared_ptr<const manifest>>;

// Returns the file for the entries, and sets the size, the counts and the summaries.
result<std::string> write_manifest(manifest& written, const table_format& format);
std::string write_manifest_list(const manifest_list& manifests, const snapshot& of,
                                int format_version);

result<std::vector<manifest>> read_manifest_list(std::string_view file);
// Without a format, partitions are not read.
result<> read_manifest(std::string_view file, const table_format* format, manifest& into);

}  // namespace weir::connectors::iceberg
