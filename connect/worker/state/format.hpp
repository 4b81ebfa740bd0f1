// format: the constants, hashes and records of FORMAT.md. Pure.
#pragma once

#include "connect/data/state_store.hpp"
#include "connect/worker/state/changelog.hpp"

namespace weir::connect::state {

inline constexpr std::uint16_t format_version = 1;

inline constexpr char root_tag = 1;
inline constexpr char node_tag = 2;
inline constexpr char piece_tag = 3;
inline constexpr char undo_tag = '\xfe';
inline constexpr std::string_view seal_key = "\xff";
inline constexpr std::string_view commit_key = "commit";

inline constexpr std::size_t id_bytes = 16;
inline constexpr std::size_t chunk_bytes = 480;   // LMDB's keys end at 511 bytes
inline constexpr std::size_t piece_bytes = 4000;  // fits into one page

using usage_map = std::map<std::uint16_t, data::state_usage>;

bool is_cell(std::string_view key, optional_bytes value);
// Zero for an absent cell.
std::uint64_t cell_hash(std::string_view key, optional_bytes value);
std::string id_of(std::string_view bytes);

void append_field(std::string& out, std::uint64_t number, std::size_t width);
// Removes the field from `bytes`. A field that is cut off is read as far as it goes.
std::uint64_t take_field(std::string_view& bytes, std::size_t width);

struct commit_record {
    std::uint16_t version = format_version;  // of another version, nothing else is read
    std::uint64_t digest = 0;
    usage_map usage = {};
};
std::string write_commit(std::uint64_t digest, const usage_map& usage);
std::optional<commit_record> read_commit(std::string_view bytes);

struct file_position {
    std::int64_t offset = 0;        // where catching up begins
    std::int64_t first_offset = 0;  // of the topic, when it was last found complete
};

struct file_seal {
    std::uint16_t version = format_version;
    file_position position = {};
    std::uint64_t digest = 0;  // of everything else in the file
};
std::string write_seal(const file_seal& seal);
std::optional<file_seal> read_seal(std::string_view bytes);

}  // namespace weir::connect::state
