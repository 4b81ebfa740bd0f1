// files_on_disk: the files of this machine.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <iterator>
#include <stdexcept>

#include "tests/support/tier.hpp"
#include "tests/unit/connectors/file/files.hpp"

namespace weir::test {

namespace fs = std::filesystem;

namespace {

void put(const fs::path& path, const std::string& content, int flags) {
    const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | flags, 0644);
    if (file < 0) throw std::runtime_error("cannot open " + path.string());
    std::size_t done = 0;
    while (done < content.size()) {
        const auto put = ::write(file, content.data() + done, content.size() - done);
        if (put <= 0) throw std::runtime_error("cannot write " + path.string());
        done += static_cast<std::size_t>(put);
    }
    ::close(file);
}

}  // namespace

void write_file(const fs::path& path, const std::string& content) {
    put(path, content, O_TRUNC);
}
void append(const fs::path& path, const std::string& content) {
    put(path, content, O_APPEND);
}

std::string read_file(const fs::path& path) {
    std::ifstream in(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
}

void rename_file(const fs::path& from, const fs::path& to) {
    fs::rename(from, to);
}
void remove_file(const fs::path& path) {
    fs::remove(path);
}
void truncate_file(const fs::path& path) {
    fs::resize_file(path, 0);
}

void keep_time(const fs::path& from, const fs::path& to) {
    struct stat facts = {};
    if (::stat(from.c_str(), &facts) != 0) return;
    const timespec times[2] = {facts.st_atim, facts.st_mtim};
    ::utimensat(AT_FDCWD, to.c_str(), times, 0);
}

std::vector<listed_file> list_files(const fs::path& directory) {
    std::vector<listed_file> out;
    for (const auto& each : fs::directory_iterator(directory)) {
        struct stat facts = {};
        if (::stat(each.path().c_str(), &facts) != 0) continue;
        out.push_back({.name = each.path().filename().string(),
                       .inode = facts.st_ino,
                       .size = static_cast<std::uint64_t>(facts.st_size),
                       .modified_ns = facts.st_mtim.tv_sec * std::int64_t{1'000'000'000} +
                                      facts.st_mtim.tv_nsec});
    }
    return out;
}

void restart_machine(std::uint64_t seed) {
    (void)seed;
}
void let_pass(std::chrono::nanoseconds time) {
    (void)time;
}
bool has_own_time() {
    return false;
}
std::uint64_t histories_by_default() {
    return by_tier(10, 30);
}

}  // namespace weir::test
