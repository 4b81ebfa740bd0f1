// options: the file sink's option table and its parsed form. Pure, except that it looks up the home
// directory and the time zone if the path needs them.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "connect/sdk/plugin.hpp"
#include "connectors/file/sink/path_template.hpp"
#include "connectors/file/sink/rows.hpp"

namespace weir::connectors::file::sink {

enum class compression : std::uint8_t { none, gzip, zstd };

inline constexpr std::array<sdk::option, 15> option_table = {{
    {.name = "path",
     .required = true,
     .text = "Path of the output files; may contain {topic}, {partition}, {offset}, {key} and "
             "dates such as %Y-%m-%d. With {offset} (the first offset in the file), each record is "
             "written exactly once. Without it, records are appended at least once.",
     .writes_files = true},
    {.name = "timezone",
     .initial = "UTC",
     .text = "Time zone of the dates in path: UTC, local, or a name such as Europe/Berlin."},
    {.name = "format",
     .initial = "auto",
     .valid = "auto|json|csv|raw|text",
     .text = "File format: JSON Lines, CSV, or raw values followed by delimiter. auto selects CSV "
             "if path ends in .csv and JSON Lines otherwise. text is like raw, but writes values "
             "as Connect's FileStreamSink does."},
    {.name = "compression",
     .initial = "auto",
     .valid = "auto|none|gzip|zstd",
     .text = "Compression of the files; requires {offset} in path. auto selects it by the "
             "extension, .gz or .zst."},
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
    {.name = "keep",
     .type = WEIR_OPTION_INTEGER,
     .initial = "0",
     .valid = "0..1000000",
     .text = "Number of finished files to keep per partition; the oldest are deleted. 0 keeps all "
             "files."},
    {.name = "max_open",
     .type = WEIR_OPTION_INTEGER,
     .initial = "64",
     .valid = "1..10000",
     .text = "Maximum number of open files; the least recently written one is closed first."},
    {.name = "fsync",
     .type = WEIR_OPTION_BOOLEAN,
     .initial = "true",
     .text = "Whether data is synced to disk before its offset is committed. If false, a power "
             "failure can lose records; a crash of Weir cannot."},
}};

struct sink_options {
    path_template path;
    row_options rows;
    compression packing = compression::none;
    std::uint64_t roll_size_bytes = 0;
    std::int64_t roll_every_ms = 0;
    std::int64_t roll_idle_ms = 0;
    std::size_t keep = 0;
    std::size_t open_max = 0;
    bool sync = true;
    std::string component;
};

// An option and what is wrong with it.
using finding = std::pair<std::string, std::string>;
// The options hold when nothing was found.
sink_options read_options(const sdk::settings& from, std::vector<finding>& wrong);

}  // namespace weir::connectors::file::sink
