// index: what a sink knows of the files of one partition that are finished, and of those that are
// not; FORMAT.md has its lines. Pure.
//
// From it a task that begins again sees which records are in a finished file already.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::connectors::file::sink {

// A file that is whole. Its records are all of its bucket from `first` to `last`, except `refused`.
struct finished_file {
    std::int64_t first = 0;
    std::int64_t last = 0;
    std::int64_t first_ms = 0;  // the time of its first record, to recognise it
    std::string bucket;         // numbered_name(name_of(bucket, first), number) is its name
    std::int32_t number = 0;    // above 0: another file had the name
    std::vector<std::int64_t> refused = {};  // the bad records in its range, ascending

    bool operator==(const finished_file&) const = default;
};

// A file that was begun.
struct begun_file {
    std::int64_t first = 0;
    std::string bucket;

    bool operator==(const begun_file&) const = default;
};

// A multipart upload that may be incomplete. With ETags, its file is among the finished ones.
struct listed_upload {
    finished_file file;  // its name
    std::string token;   // in the object's metadata
    std::string id;
    std::vector<std::string> etags;

    bool operator==(const listed_upload&) const = default;
};

// Of the format of an index. One without a line that says so is of the first; the second is
// written where a file has a number, the third where there is a writer.
constexpr std::int64_t index_version = 3;
// That of an index in a bucket, which has a serial number.
constexpr std::int64_t object_index_version = 4;

struct partition_index {
    std::string topic;              // empty: nothing was read
    std::uint32_t topic_id = 0;     // 0: unknown
    std::int64_t floor = -1;        // the highest offset that is known to be committed
    std::vector<begun_file> begun;  // and not finished
    std::vector<finished_file> finished;
    std::size_t damaged_lines = 0;
    std::int64_t version = 1;  // of a later one, the rest is not known
    std::string writer;        // in the names of hidden files (partition_lock.hpp)
    // sink_options::routing, under which the files were written. Earlier releases omit it.
    std::optional<std::uint32_t> routing = {};
    // Only in a bucket.
    std::int64_t serial = 0;
    std::int64_t written_below = -1;
    std::vector<listed_upload> uploads = {};

    bool operator==(const partition_index&) const = default;
};

// Lines, with '\n'.
std::string topic_line(std::string_view topic);
std::string floor_line(std::int64_t offset);
std::string begun_line(const begun_file& file);
std::string finished_line(const finished_file& file);
// All of it. The first line has the version, and keeps this form in every one.
std::string to_lines(const partition_index& index);
// Any bytes. A line that is damaged, or names a file outside of the directory, is counted and left
// out.
partition_index parse_index(std::string_view text);

}  // namespace weir::connectors::file::sink
