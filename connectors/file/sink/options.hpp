// options: the file sink's option table and its parsed form. Pure, except that it looks up the home
// directory, the time zone and AWS's settings if the path needs them.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "connect/files/parquet/writer.hpp"
#include "connect/files/path_template.hpp"
#include "connect/files/rows.hpp"
#include "connect/files/s3/options.hpp"
#include "connect/files/table/record_table.hpp"

namespace weir::connectors::file::sink {

using namespace connect::files;

enum class compression : std::uint8_t { none, gzip, zstd, snappy };
enum class tombstone_rule : std::uint8_t { write, skip, fail };

inline constexpr std::array<sdk::option, 24> own_option_table = {{
    {.name = "path",
     .required = true,
     .text = "Path of the output files, or s3://BUCKET/KEY; may contain {topic}, {partition}, "
             "{offset}, {key} and "
             "dates such as %Y-%m-%d. With {offset} (the first offset in the file), each record is "
             "written exactly once. Without it, records are appended at least once.",
     .writes_files = true,
     .content = WEIR_OPTION_OBJECT_PATH},
    {.name = "timezone",
     .initial = "UTC",
     .text = "Time zone of the dates in path: UTC, local, or a name such as Europe/Berlin."},
    {.name = "format",
     .initial = "auto",
     .valid = "auto|json|csv|raw|text|parquet|json_array|base64",
     .text = "File format: JSON Lines, CSV, raw values followed by delimiter, or Parquet. auto "
             "selects CSV or Parquet if path ends in .csv or .parquet, and JSON Lines otherwise. "
             "text is like raw, but writes values as Connect's FileStreamSink does, and base64 "
             "encodes them. json_array writes one array."},
    {.name = "compression",
     .initial = "auto",
     .valid = "auto|none|gzip|zstd|snappy",
     .text = "Compression of the files; requires {offset} in path. auto selects it by the "
             "extension, .gz or .zst, and zstd for Parquet. snappy is only for Parquet."},
    {.name = "schema",
     .text = "Parquet columns with Postgres's types, such as \"id bigint, ts timestamptz, _offset "
             "bigint\". Default: the types of the records."},
    {.name = "numeric",
     .initial = "string",
     .text = "Parquet type of a numeric without a precision of up to 38 digits: string, double or "
             "decimal(P,S)."},
    {.name = "unfit",
     .initial = "nearest",
     .valid = "nearest|reject",
     .text = "What to do with a value that its Parquet column cannot hold, such as an infinite "
             "date: write the nearest value, or treat the record as bad."},
    {.name = "fields",
     .type = WEIR_OPTION_LIST,
     .text = "Parts of the record to write instead of its value alone: key, value, offset, "
             "timestamp and headers. Not for csv and text."},
    {.name = "tombstone",
     .initial = "write",
     .valid = "write|skip|fail",
     .text = "What to do with a record whose value is null; fail treats it as a bad record."},
    {.name = "json.decimals",
     .initial = "number",
     .valid = "number|base64",
     .text = "How JSON gets the decimals of a Connect or Avro schema; Connect's sinks use base64."},
    {.name = "final_delimiter",
     .type = WEIR_OPTION_BOOLEAN,
     .initial = "true",
     .text = "Whether a newline or the delimiter also follows the last row of a file. Not for "
             "csv."},
    {.name = "delimiter",
     .initial = "\n",
     .text = "Text written after each record in the raw format."},
    {.name = "columns",
     .type = WEIR_OPTION_LIST,
     .text = "CSV columns; other fields are omitted with a warning. Default: the fields of a "
             "file's first record. A record with another field begins a new file. Required if "
             "path has no {offset}."},
    {.name = "csv.separator", .initial = ",", .text = "Character that separates CSV fields."},
    {.name = "csv.header",
     .type = WEIR_OPTION_BOOLEAN,
     .initial = "true",
     .text = "Whether each CSV file begins with a row of column names."},
    {.name = "csv.escape_formulas",
     .type = WEIR_OPTION_BOOLEAN,
     .text = "Whether an apostrophe is put before text that a spreadsheet would evaluate. Default: "
             "true, or false for a sink that an earlier release began."},
    {.name = "roll.size",
     .type = WEIR_OPTION_BYTES,
     .initial = "128MiB",
     .valid = "1..",
     .text = "Size on disk, after compression, at which a file is finished."},
    {.name = "roll.every",
     .type = WEIR_OPTION_DURATION,
     .initial = "10m",
     .valid = "1..",
     .text = "Age at which a file is finished."},
    {.name = "roll.idle",
     .type = WEIR_OPTION_DURATION,
     .initial = "1m",
     .valid = "1..",
     .text = "Time without a new record after which a file is finished (or closed, if path has no "
             "{offset})."},
    {.name = "roll.records",
     .type = WEIR_OPTION_INTEGER,
     .valid = "1..",
     .text = "Number of records at which a file is finished. Default: no limit."},
    {.name = "memory",
     .type = WEIR_OPTION_BYTES,
     .valid = "1048576..",
     .text =
         "Memory for the buffers of one task. Beyond it, the largest ones are written out, or "
         "spill to the data directory. Default: 256MiB for Parquet and S3, otherwise no limit."},
    {.name = "keep",
     .type = WEIR_OPTION_INTEGER,
     .initial = "0",
     .valid = "0..1000000",
     .text = "Number of finished files to keep per partition; the oldest are deleted. 0 keeps all "
             "files."},
    {.name = "max_open",
     .type = WEIR_OPTION_INTEGER,
     .valid = "1..10000",
     .text = "Maximum number of open files; the least recently written one is closed first. "
             "Default: 64, or 10000 in S3."},
    {.name = "fsync",
     .type = WEIR_OPTION_BOOLEAN,
     .initial = "true",
     .text = "Whether data is synced to disk before its offset is committed. If false, a power "
             "failure can lose records; a crash of Weir cannot."},
}};
inline constexpr auto option_table = s3::web::joined(own_option_table, s3::option_table);

// An option and what is wrong with it.
using finding = std::pair<std::string, std::string>;

struct sink_options {
    path_template path;
    std::uint32_t routing = 0;  // a checksum of what else decides a record's bucket
    row_options rows;
    compression packing = compression::none;
    std::uint64_t roll_size_bytes = 0;
    std::int64_t roll_every_ms = 0;
    std::int64_t roll_idle_ms = 0;
    std::size_t keep = 0;
    std::size_t open_max = 0;
    bool sync = true;
    std::string component;
    std::uint64_t roll_records = UINT64_MAX;
    std::size_t memory_bytes = SIZE_MAX;
    tombstone_rule tombstones = tombstone_rule::write;
    std::string data_dir;
    std::optional<table_options> table;  // for Parquet
    const parquet::library* parquet_library = nullptr;
    std::optional<s3::store_options> store;  // for a path in S3
    std::vector<finding> doubts;
};

// The options hold when nothing was found.
sink_options read_options(const sdk::settings& from, std::vector<finding>& wrong);

}  // namespace weir::connectors::file::sink
