#include "connectors/file/source/format.hpp"

#include <algorithm>
#include <array>

#include "connectors/file/source/glob.hpp"

namespace weir::connectors::file {
namespace {

using namespace std::string_view_literals;

struct known_format {
    std::string_view mark;  // its first bytes; empty: it has none
    std::string_view ending;
    file_format is;
};

constexpr std::array formats = {
    known_format{"\x1f\x8b\x08"sv, ".gz", {encoding::gzip}},
    known_format{"\x28\xb5\x2f\xfd"sv, ".zst", {encoding::zstd}},
    known_format{"\xfd\x37zXZ\0"sv, ".xz", {encoding::xz}},
    known_format{"BZh"sv, ".bz2", {encoding::bzip2}},
    known_format{"PK\x03\x04"sv, ".zip", {.foreign = "a zip archive"}},
    known_format{"7z\xbc\xaf\x27\x1c"sv, ".7z", {.foreign = "a 7z archive"}},
    known_format{"Rar!\x1a\x07"sv, ".rar", {.foreign = "a rar archive"}},
    known_format{"\x04\x22\x4d\x18"sv, ".lz4", {.foreign = "compressed by lz4"}},
    known_format{"\x02\x21\x4c\x18"sv, ".lz4", {.foreign = "compressed by lz4"}},
    known_format{"\x89LZO\0\r\n\x1a\n"sv, ".lzo", {.foreign = "compressed by lzop"}},
    known_format{"LZIP\1"sv, ".lz", {.foreign = "compressed by lzip"}},
    known_format{"\x1f\x9d"sv, ".Z", {.foreign = "compressed by compress"}},
    known_format{"\x1f\xa0"sv, ".z", {.foreign = "compressed by pack"}},
    known_format{"\xff\x06\0\0sNaPpY"sv, ".sz", {.foreign = "compressed by snappy"}},
    known_format{"LPKSHHRH"sv, ".journal", {.foreign = "a systemd journal"}},
    known_format{"b0VIM "sv, ".swp", {.foreign = "a vim swap file"}},
    known_format{{}, ".br", {.foreign = "compressed by brotli"}},
    known_format{{}, ".lzma", {.foreign = "compressed by lzma"}},
    known_format{{}, ".snappy", {.foreign = "compressed by snappy"}},
    known_format{{}, ".tar", {.foreign = "a tar archive"}},
};

constexpr std::string_view tar_mark = "ustar";
constexpr std::size_t tar_mark_at = 257;

// Blocks of bzip2, or the end of what has none: BZh alone may be a word.
bool is_bzip2(std::string_view begin) {
    if (begin.size() < 10) return false;
    const auto block = begin.substr(4, 6);
    return begin[3] >= '1' && begin[3] <= '9' &&
           (block == "\x31\x41\x59\x26\x53\x59"sv || block == "\x17\x72\x45\x38\x50\x90"sv);
}

// zstd may begin with frames that are to be skipped (0x184D2A50 to 5F).
bool is_skippable_frame(std::string_view begin) {
    return begin.size() >= 4 && (begin[0] & 0xf0) == 0x50 &&
           begin.substr(1).starts_with("\x2a\x4d\x18");
}

bool has_mark(const known_format& format, std::string_view begin) {
    if (format.mark.empty() || !begin.starts_with(format.mark)) return false;
    return format.is.as != encoding::bzip2 || is_bzip2(begin);
}

// No mark yet, but it may be written at this moment.
bool may_become(const known_format& format, std::string_view begin) {
    constexpr std::size_t bzip2_bytes = 10;
    const auto needed = format.is.as == encoding::bzip2 ? bzip2_bytes : format.mark.size();
    const auto length = std::min(begin.size(), format.mark.size());
    return begin.size() < needed && begin.substr(0, length) == format.mark.substr(0, length);
}

bool is_text(std::string_view begin) {
    return std::ranges::none_of(begin, [](char each) {
        const auto byte = static_cast<unsigned char>(each);
        return byte < 0x20 && "\t\r\n\f\x1b"sv.find(each) == std::string_view::npos;
    });
}

// These binary files have no mark, and are found beside the logs in /var/log.
bool is_login_database(std::string_view begin, std::string_view path) {
    constexpr std::array names = {"lastlog"sv, "faillog"sv, "tallylog"sv,
                                  "wtmp"sv,    "btmp"sv,    "utmp"sv};
    const auto name = name_of(path);
    const auto stem = name.substr(0, name.find_first_of(".-"));
    return std::ranges::find(names, stem) != names.end() && begin.contains("\0\0"sv);
}

}  // namespace

file_format format_of(std::string_view begin, std::string_view path) {
    // Its fields are padded: so it is not a text that has this word there.
    if (begin.size() > tar_mark_at && begin.substr(tar_mark_at).starts_with(tar_mark) &&
        begin.substr(0, tar_mark_at).contains('\0'))
        return {.foreign = "a tar archive"};
    if (is_skippable_frame(begin)) return {encoding::zstd};
    for (const auto& each : formats) {
        if (has_mark(each, begin)) return each.is;
    }
    for (const auto& each : formats) {
        if (!path.ends_with(each.ending)) continue;
        if (each.mark.empty() ? !is_text(begin) : may_become(each, begin)) return each.is;
    }
    if (is_login_database(begin, path)) return {.foreign = "a binary login database"};
    return {};
}

std::string_view without_compression(std::string_view name) {
    constexpr std::array others = {".journal"sv, ".tar"sv, ".swp"sv};
    for (const auto& each : formats) {
        const bool compresses = std::ranges::find(others, each.ending) == others.end();
        if (compresses && name.ends_with(each.ending) && name.size() > each.ending.size())
            return name.substr(0, name.size() - each.ending.size());
    }
    return name;
}

}  // namespace weir::connectors::file
