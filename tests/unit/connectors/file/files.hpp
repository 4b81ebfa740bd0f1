// files: what a test does to files, as the programs that write and rotate logs do it. Two machines
// carry it out: files_on_disk.cpp on the disk of this one, simulated_disk.cpp in memory, where the
// same seed gives the same inodes and times.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace weir::test {

void write_file(const std::filesystem::path& path, const std::string& content);
void append(const std::filesystem::path& path, const std::string& content);
std::string read_file(const std::filesystem::path& path);
void rename_file(const std::filesystem::path& from, const std::filesystem::path& to);
void remove_file(const std::filesystem::path& path);
// To nothing.
void truncate_file(const std::filesystem::path& path);
// Gives `to` the time of `from`.
void keep_time(const std::filesystem::path& from, const std::filesystem::path& to);

struct listed_file {
    std::string name;
    std::uint64_t inode = 0;
    std::uint64_t size = 0;
    std::int64_t modified_ns = 0;
    std::int64_t born_ns = 0;  // 0 on a real disk
};
std::vector<listed_file> list_files(const std::filesystem::path& directory);

// Everything is as it was at the beginning; `seed` decides how coarse the clock of the files is.
// Nothing happens to a real machine, nor does its time pass by a call.
void restart_machine(std::uint64_t seed);
void let_pass(std::chrono::nanoseconds time);
bool has_own_time();
// On the simulated machine only. The last two descriptors are the reserve.
void limit_descriptors(std::size_t most);
// How many seeded histories are a matter of seconds.
std::uint64_t histories_by_default();

}  // namespace weir::test
