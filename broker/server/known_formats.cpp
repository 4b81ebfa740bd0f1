#include "broker/server/known_formats.hpp"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <limits>
#include <optional>
#include <ranges>
#include <span>
#include <string_view>
#include <vector>

#include "base/endian.hpp"
#include "base/format_version.hpp"
#include "broker/controller/core/metadata_replay.hpp"
#include "broker/raft/metadata_files.hpp"
#include "broker/server/leftovers.hpp"

namespace weir::broker::server {
namespace {

using version = std::optional<std::int64_t>;

// All that a version is looked for in: it is at the beginning, or the whole file is short.
constexpr std::size_t begin_bytes = 4096;

version number_at(std::string_view text) {
    std::int64_t value = 0;
    const auto [at, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error == std::errc::result_out_of_range) return std::numeric_limits<std::int64_t>::max();
    return error == std::errc{} ? version(value) : std::nullopt;
}

// Of `version=1`, `version: 0` and `{"version":0}` alike.
version named(std::string_view name, base::bytes_view begin) {
    std::string text = "\n";
    for (const char each : base::as_text(begin)) {
        if (std::string_view(" \t\r\"").find(each) == std::string_view::npos) text += each;
    }
    for (auto at = text.find(name); at != std::string::npos; at = text.find(name, at + 1)) {
        const auto rest = std::string_view(text).substr(at + name.size());
        const bool is_key = std::string_view("\n{,").find(text[at - 1]) != std::string_view::npos;
        if (is_key && (rest.starts_with('=') || rest.starts_with(':'))) {
            return number_at(rest.substr(1));
        }
    }
    return std::nullopt;
}

version at_version(base::bytes_view begin) {
    return named("version", begin);
}
version at_data_version(base::bytes_view begin) {
    return named("data_version", begin);
}
// Checkpoint files.
version on_first_line(base::bytes_view begin) {
    // A file that was not synced may hold any bytes after a power failure.
    const auto text = base::as_text(begin);
    const auto end = text.find_first_not_of("0123456789");
    const auto is_text = [](char each) { return each == '\n' || (each >= ' ' && each <= '~'); };
    const bool is_checkpoint =
        end != std::string_view::npos && text[end] == '\n' && std::ranges::all_of(text, is_text);
    return is_checkpoint ? number_at(text) : std::nullopt;
}
// What two or one bytes say beyond this is damage.
constexpr std::int16_t binary_version_max = 99;

version in_int16(base::bytes_view begin) {
    if (begin.size() < sizeof(std::int16_t)) return std::nullopt;
    const auto found = base::load_be<std::int16_t>(begin.data());
    return found <= binary_version_max ? version(found) : std::nullopt;
}
// "WRJ1": the digit.
version in_journal(base::bytes_view begin) {
    constexpr std::string_view mark = "WRJ";
    const auto text = base::as_text(begin);
    if (!text.starts_with(mark)) return std::nullopt;
    return number_at(text.substr(mark.size(), 1))
        .value_or(std::numeric_limits<std::int64_t>::max());
}

// The first batch of a segment has it behind its offset, length and leader epoch. What has no such
// beginning is damaged.
version in_batch(base::bytes_view begin) {
    constexpr std::size_t magic_at = 16;
    if (begin.size() <= magic_at) return std::nullopt;
    const auto magic = static_cast<std::int8_t>(begin[magic_at]);
    // Random bytes almost never have an offset and a length this small.
    constexpr std::uint64_t offset_max = std::uint64_t{1} << 48;
    constexpr std::int32_t length_max = 1 << 27;
    const auto length = base::load_be<std::int32_t>(begin.data() + 8);
    const bool is_batch = base::load_be<std::uint64_t>(begin.data()) < offset_max && length > 0 &&
                          length < length_max && magic >= 0 && magic <= binary_version_max;
    return is_batch ? version(magic) : std::nullopt;
}

struct kept_file {
    std::string_view name;  // a whole one, its beginning ("x-*") or its end ("*.x")
    std::int64_t newest;
    version (*version_of)(base::bytes_view begin);
    // There is one a segment: a later release goes on with its own format.
    bool last_tells = false;
};

constexpr auto in_root = std::to_array<kept_file>({
    {"meta.properties", 1, at_version},
    {".kafka_cleanshutdown", 0, at_version},
    {"recovery-point-offset-checkpoint", 0, on_first_line},
    {"log-start-offset-checkpoint", 0, on_first_line},
    {"cleaner-offset-checkpoint", 0, on_first_line},
    {"replication-offset-checkpoint", 0, on_first_line},
    {"log-size-checkpoint", 0, on_first_line},
    {"broker-incarnations", 0, on_first_line},
    {"commit-journal-*", 1, in_journal},
});
constexpr auto in_partition = std::to_array<kept_file>({
    {"partition.metadata", 0, at_version},
    {"leader-epoch-checkpoint", 0, on_first_line},
    {"quorum-state", 1, at_data_version},
    {"*.log", 2, in_batch, true},
    {"*.snapshot", 1, in_int16, true},
    {"*.txnindex", 0, in_int16, true},
});

bool fits(std::string_view pattern, std::string_view name) {
    if (pattern.ends_with('*')) return name.starts_with(pattern.substr(0, pattern.size() - 1));
    return pattern.starts_with('*') ? name.ends_with(pattern.substr(1)) : name == pattern;
}

std::expected<void, std::string> check_file(io::disk& disk, const std::string& path,
                                            const kept_file& as) {
    const auto file = disk.open(path, io::open_mode::read);
    if (!file) return {};
    std::array<std::byte, begin_bytes> memory{};
    const auto read = (*file)->read_at(0, memory);
    if (!read) return {};
    const auto found = as.version_of(base::bytes_view(memory).first(*read));
    if (!found || *found <= as.newest) return {};
    return std::unexpected(base::unknown_format(disk.root() + "/" + path, *found, as.newest));
}

std::expected<void, std::string> check_all(io::disk& disk, const std::string& directory,
                                           const std::vector<io::directory_entry>& entries,
                                           std::span<const kept_file> kinds) {
    for (const auto& kind : kinds) {
        for (const auto& each : std::views::reverse(entries)) {
            if (each.is_directory || !fits(kind.name, each.name)) continue;
            if (auto known = check_file(disk, directory + each.name, kind); !known) return known;
            if (kind.last_tells) break;
        }
    }
    return {};
}

}  // namespace

std::expected<void, std::string> check_formats(io::disk& disk) {
    const auto entries = disk.list(".");
    if (!entries) return std::unexpected(entries.error().message);
    if (auto known = check_all(disk, "", *entries, in_root); !known) return known;
    for (const auto& each : *entries) {
        if (!each.is_directory) continue;
        const auto inside = disk.list(each.name);
        if (!inside) continue;  // whoever needs it will say so
        if (auto known = check_all(disk, each.name + "/", *inside, in_partition); !known) {
            return known;
        }
    }
    return {};
}

std::expected<void, std::string> check_metadata(io::disk& disk, const starting_node& self) {
    if (auto cut = cut_client_records(disk); !cut) return std::unexpected(cut.error().message);
    const auto skip = [](const auto&) { return std::expected<void, std::string>(); };
    controller::metadata_replay records(skip);
    auto read = raft::read_metadata(disk, [&](auto value) { return records.take(value); });
    if (read) read = records.check_end(self.id, self.is_alone);
    if (read && !self.has_authorizer) read = records.check_without_authorizer();
    if (read) return read;
    return std::unexpected(fmt::format("{}: {}. Nothing was changed", disk.root(), read.error()));
}

}  // namespace weir::broker::server
