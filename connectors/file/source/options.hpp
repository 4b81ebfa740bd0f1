// options: what the pipeline file may say of a file source, as a table, and what it said, checked.
// Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "connect/sdk/confinement.hpp"
#include "connect/sdk/plugin.hpp"

namespace weir::connectors::file {

std::span<const sdk::option> source_options();

// A line that is longer than max_line_bytes: its beginning is the record; it goes the way of bad
// records; it is left out and counted.
enum class long_line : std::uint8_t { cut, dead_letter, skip };
// Which lines are more than their text: containers' logs are joined to whole lines, the members of
// JSON objects stand beside the fields.
struct known_formats {
    bool docker = false;
    bool cri = false;
    bool json = false;
};
enum class field_place : std::uint8_t { none, value, headers };

struct settings_of_source {
    std::vector<std::string> written_paths;
    std::string home;
    std::string data_directory;      // of the node
    std::vector<std::string> paths;  // patterns
    std::vector<std::string> exclude;
    std::vector<std::string> rotated;    // none: the usual names
    std::vector<std::string> own_files;  // patterns of what Weir writes
    sdk::confinement limits;
    bool from_end = false;
    std::chrono::milliseconds ignore_older{0};  // 0: none is too old
    std::size_t line_bytes_max = 0;
    long_line long_lines = long_line::cut;
    std::chrono::milliseconds line_wait{0};  // 0: wait for the line end
    std::string start_pattern;               // empty: a line is a record
    std::chrono::milliseconds join_timeout{0};
    std::size_t join_lines_max = 0;
    field_place place = field_place::none;
    bool with_path = false;
    bool with_host = false;
    bool with_offset = false;
    bool has_line_schema = false;
    bool needs_schema = false;  // a JSON line stays a message, because its members have no schema
    std::string encoding;
    known_formats formats;
    std::vector<std::string> time_keys;  // of JSON objects
    std::size_t open_files_max = 0;
    std::chrono::milliseconds rescan{0};
    std::chrono::milliseconds rotate_wait{0};
    std::chrono::milliseconds forget_after{0};
};

// What ~ stands for in paths.
std::string home_directory();
settings_of_source read_settings(const sdk::settings& from);
// Reports what the table cannot say.
// Why a connector created by REST may not read its paths; empty if it may. Resolves links.
std::string paths_refusal(const sdk::settings& from);
void check_settings(const sdk::settings& from, sdk::problems& into);

}  // namespace weir::connectors::file
