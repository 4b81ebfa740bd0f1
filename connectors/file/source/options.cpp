#include "connectors/file/source/options.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

#include "connect/sdk/avro_output.hpp"
#include "connectors/file/source/family.hpp"
#include "connectors/file/source/glob.hpp"
#include "connectors/file/source/line_start.hpp"
#include "connectors/file/source/text_encoding.hpp"
#include "connectors/file/source/written_path.hpp"

namespace weir::connectors::file {
namespace {

using sdk::option;

constexpr option table[] = {
    {.name = "paths",
     .type = WEIR_OPTION_LIST,
     .required = true,
     .text = "Files to follow. Patterns may contain *, ?, [a-z], {a,b} and ** (any number of "
             "directories). ~/ is the home directory; %Y-%m-%d matches any date.",
     .reads_files = true},
    {.name = "exclude",
     .type = WEIR_OPTION_LIST,
     .text =
         "Patterns of files to skip. A pattern without a slash is matched against the file name."},
    {.name = "rotated",
     .type = WEIR_OPTION_LIST,
     .text = "Name patterns of a log's rotated files, with {path}, {dir}, {name}, {stem}, {ext} "
             "and wildcards. These files are read to the end, even if they appeared while Weir was "
             "stopped. Default: a counter or date after or within the log's name, or .old, "
             "compressed or not."},
    {.name = "read_from",
     .initial = "beginning",
     .valid = "beginning|end",
     .text = "Where to start in files that exist at the first start. Files that appear later are "
             "read from the beginning."},
    {.name = "ignore_older",
     .type = WEIR_OPTION_DURATION,
     .text = "Files that have not been modified for this long are skipped until they change."},
    {.name = "max_line_bytes",
     .type = WEIR_OPTION_BYTES,
     .initial = "1MiB",
     .valid = "16..67108864",
     .text = "Maximum size of a line or multiline event. record_bytes_max also limits it."},
    {.name = "long_lines",
     .initial = "cut",
     .valid = "cut|dead_letter|skip",
     .text = "How to handle a line over max_line_bytes. cut: truncate it; dead_letter: report a "
             "bad record with path and offset; skip: drop and count it."},
    {.name = "line_wait",
     .type = WEIR_OPTION_DURATION,
     .initial = "5s",
     .valid = "0..86400000",
     .text = "Time without new data after which a last line without a line end is delivered. 0s "
             "waits until the line ends or the file is rotated."},
    {.name = "encoding",
     .initial = "utf-8",
     .text = "Character encoding of files without a byte order mark, such as utf-16le or "
             "windows-1252. Records are UTF-8."},
    {.name = "format",
     .initial = "auto",
     .valid = "auto|text|json|docker|cri",
     .text = "Line format. docker, cri: container logs, whose partial lines are joined; json: if "
             "fields is set, the members of each object become fields of the record; text: no "
             "parsing; auto: detected from the lines."},
    {.name = "time_key",
     .type = WEIR_OPTION_LIST,
     .initial = "@timestamp,timestamp,time,ts",
     .text = "JSON members from which to take the record's timestamp if fields is set. [] uses the "
             "time of reading."},
    {.name = "multiline.start",
     .text = "Regular expression (RE2) that matches the first line of an event. Other lines "
             "continue the current event."},
    {.name = "multiline.timeout",
     .type = WEIR_OPTION_DURATION,
     .initial = "1s",
     .valid = "1..",
     .text = "Time without a new line after which an event is complete."},
    {.name = "multiline.max_lines",
     .type = WEIR_OPTION_INTEGER,
     .initial = "1000",
     .valid = "1..1000000",
     .text = "Maximum number of lines in an event; further lines begin a new event."},
    {.name = "fields",
     .type = WEIR_OPTION_LIST,
     .text = "Fields to add to each record: path, host, offset."},
    {.name = "into",
     .initial = "value",
     .valid = "value|headers",
     .text = "Where to put the fields. value: in a struct that holds the line as message; headers: "
             "in record headers."},
    {.name = "line_schema",
     .type = WEIR_OPTION_BOOLEAN,
     .initial = "false",
     .text = "Whether a line has the schema string, as in Connect's FileStreamSource."},
    {.name = "open_files_max",
     .type = WEIR_OPTION_INTEGER,
     .initial = "512",
     .valid = "4..100000",
     .text = "Maximum number of open files; the least recently active one is closed first."},
    {.name = "rescan",
     .type = WEIR_OPTION_DURATION,
     .initial = "10s",
     .valid = "10..",
     .text = "Interval between directory scans, which supplement inotify events."},
    {.name = "rotate_wait",
     .type = WEIR_OPTION_DURATION,
     .initial = "1s",
     .text = "Time without new data after which a rotated or deleted file is considered complete."},
    {.name = "forget_after",
     .type = WEIR_OPTION_DURATION,
     .initial = "1m",
     .text = "How long to keep the position of a missing file in case it reappears."},
};

constexpr std::array<std::string_view, 3> field_names = {"path", "host", "offset"};

std::vector<std::string> all_patterns(const std::vector<std::string>& written,
                                      const std::string& home) {
    std::vector<std::string> out;
    for (const auto& each : written) {
        for (auto& pattern : patterns_of(each, home))
            out.push_back(std::move(pattern));
    }
    return out;
}

}  // namespace

std::string home_directory() {
    const char* home = std::getenv("HOME");
    return home == nullptr ? std::string() : std::string(home);
}

std::span<const option> source_options() {
    return table;
}

settings_of_source read_settings(const sdk::settings& from) {
    settings_of_source out;
    out.home = home_directory();
    // A component's own directory is DATA/connectors/NAME.
    if (!from.data_dir().empty()) out.data_directory = directory_of(directory_of(from.data_dir()));
    out.written_paths = from.list("paths");
    out.paths = all_patterns(out.written_paths, out.home);
    out.exclude = all_patterns(from.list("exclude"), out.home);
    out.rotated = from.list("rotated");
    out.own_files = from.own_files();
    out.limits = sdk::confinement::of(from);
    out.from_end = from.text("read_from") == "end";
    out.ignore_older = from.duration("ignore_older");
    out.line_bytes_max = static_cast<std::size_t>(from.integer("max_line_bytes"));
    const auto policy = from.text("long_lines");
    out.long_lines = policy == "skip"          ? long_line::skip
                     : policy == "dead_letter" ? long_line::dead_letter
                                               : long_line::cut;
    out.line_wait = from.duration("line_wait");
    out.encoding = from.text("encoding");
    if (out.encoding.empty()) out.encoding = "utf-8";
    const auto format = from.text("format");
    const bool any = format == "auto" || format.empty();
    out.formats = {.docker = any || format == "docker",
                   .cri = any || format == "cri",
                   .json = format != "text"};
    out.time_keys = from.list("time_key");
    out.start_pattern = from.text("multiline.start");
    out.join_timeout = from.duration("multiline.timeout");
    out.join_lines_max = static_cast<std::size_t>(from.integer("multiline.max_lines"));
    for (const auto& field : from.list("fields")) {
        out.place = from.text("into") == "headers" ? field_place::headers : field_place::value;
        out.with_path = out.with_path || field == "path";
        out.with_host = out.with_host || field == "host";
        out.with_offset = out.with_offset || field == "offset";
    }
    out.has_line_schema = from.boolean("line_schema");
    out.needs_schema = from.boolean(sdk::avro_values_setting);
    out.open_files_max = static_cast<std::size_t>(from.integer("open_files_max"));
    out.rescan = from.duration("rescan");
    out.rotate_wait = from.duration("rotate_wait");
    out.forget_after = from.duration("forget_after");
    return out;
}

std::string paths_refusal(const sdk::settings& from) {
    const auto limits = sdk::confinement::of(from);
    for (auto& each : all_patterns(from.list("paths"), home_directory())) {
        std::erase(each, '\\');
        if (auto why = limits.path_refusal(each); !why.empty()) return why;
    }
    return {};
}

void check_settings(const sdk::settings& from, sdk::problems& into) {
    const auto paths = from.list("paths");
    if (paths.empty()) into.add("paths", "must list at least one file");
    for (const auto& each : paths) {
        if (each.empty()) into.add("paths", "has an empty path");
        const auto doubt = doubt_of(each);
        if (!doubt.empty()) into.warn("paths", ("\"" + each).append("\": ").append(doubt));
    }
    for (const auto& each : from.list("fields")) {
        if (std::ranges::find(field_names, each) == field_names.end())
            into.add("fields", "\"" + each + "\" is not one of path, host, offset");
    }
    for (const auto& each : from.list("rotated")) {
        const auto problem = rotation_rules::problem_of(each);
        if (!problem.empty()) into.add("rotated", ("\"" + each).append("\" ").append(problem));
    }
    const bool merges_members = from.text("format") == "json" && !from.list("fields").empty() &&
                                from.text("into") != "headers";
    if (merges_members && from.boolean(sdk::avro_values_setting))
        into.add("format",
                 "JSON lines have no schema for Avro; write JSON, and convert it with a transform");
    const auto encoding = text_encoding(from.text("encoding")).problem();
    if (!encoding.empty()) into.add("encoding", encoding);
    const auto start = from.text("multiline.start");
    if (!start.empty()) {
        const line_start made(start);
        if (!made.problem().empty()) into.add("multiline.start", made.problem());
    }
}

}  // namespace weir::connectors::file
