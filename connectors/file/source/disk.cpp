#include "connectors/file/source/disk.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <memory>

#include "connect/limits/process_limits.hpp"

namespace weir::connectors::file {
namespace {

constexpr unsigned wanted_facts =
    STATX_TYPE | STATX_INO | STATX_SIZE | STATX_MTIME | STATX_CTIME | STATX_NLINK | STATX_BTIME;

std::int64_t nanoseconds_of(const statx_timestamp& time) {
    return time.tv_sec * 1'000'000'000 + time.tv_nsec;
}

file_facts to_facts(const struct statx& from) {
    file_facts out;
    out.file.device = makedev(from.stx_dev_major, from.stx_dev_minor);
    out.file.inode = from.stx_ino;
    if ((from.stx_mask & STATX_BTIME) != 0) out.file.born_ns = nanoseconds_of(from.stx_btime);
    out.size = from.stx_size;
    out.modified_ns = nanoseconds_of(from.stx_mtime);
    out.changed_ns = nanoseconds_of(from.stx_ctime);
    out.regular = S_ISREG(from.stx_mode);
    out.directory = S_ISDIR(from.stx_mode);
    out.link = S_ISLNK(from.stx_mode);
    out.linked = from.stx_nlink > 0;
    return out;
}

std::string reason_of(std::string_view what, const std::string& path) {
    return std::string(what) + " " + path + ": " + std::strerror(errno);
}

}  // namespace

void descriptor::close() {
    if (number_ >= 0) ::close(number_);
    number_ = -1;
}

std::optional<file_facts> facts_of(const std::string& path) {
    struct statx raw = {};
    if (::statx(AT_FDCWD, path.c_str(), AT_SYMLINK_NOFOLLOW, wanted_facts, &raw) != 0)
        return std::nullopt;
    auto out = to_facts(raw);
    if (!out.link) return out;
    if (::statx(AT_FDCWD, path.c_str(), 0, wanted_facts, &raw) != 0) return std::nullopt;
    out = to_facts(raw);
    out.link = true;
    return out;
}

std::optional<file_facts> facts_of(const descriptor& open) {
    struct statx raw = {};
    if (::statx(open.number(), "", AT_EMPTY_PATH, wanted_facts, &raw) != 0) return std::nullopt;
    return to_facts(raw);
}

std::string refusal_of(const std::string& path) {
    struct statx raw = {};
    if (::statx(AT_FDCWD, path.c_str(), 0, STATX_TYPE, &raw) == 0) return {};
    return errno == ENOENT || errno == ENOTDIR ? std::string() : reason_of("cannot access", path);
}

std::string real_path(const std::string& path) {
    std::error_code error;
    const auto found =
        std::filesystem::weakly_canonical(std::filesystem::absolute(path, error), error);
    return error ? path : found.string();
}

std::optional<std::string> link_target(const std::string& path) {
    std::error_code error;
    const auto found = std::filesystem::read_symlink(path, error);
    return error ? std::nullopt : std::optional(found.string());
}

std::optional<std::vector<std::string>> list_directory(const std::string& path, std::string& why) {
    const std::unique_ptr<DIR, int (*)(DIR*)> from(::opendir(path.c_str()), ::closedir);
    if (!from) {
        why = reason_of("cannot list", path);
        return std::nullopt;
    }
    std::vector<std::string> out;
    while (const auto* entry = ::readdir(from.get())) {
        const std::string_view name = entry->d_name;
        if (name != "." && name != "..") out.emplace_back(name);
    }
    return out;
}

bool is_short_of_descriptors(connect::limits::priority rank) {
    return connect::limits::lacks_descriptors(rank);
}

descriptor open_file(const std::string& path, std::string& why) {
    // O_NONBLOCK: a named pipe of that name must not stop the task.
    descriptor out(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK));
    if (!out.is_open()) why = reason_of("cannot open", path);
    return out;
}

std::int64_t read_at(const descriptor& from, std::uint64_t offset, char* into, std::size_t size) {
    std::size_t done = 0;
    while (done < size) {
        const auto got =
            ::pread(from.number(), into + done, size - done, static_cast<off_t>(offset + done));
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) return -1;
        done += static_cast<std::size_t>(got);
        // A regular file gives less only at its end.
        break;
    }
    return static_cast<std::int64_t>(done);
}

std::uint64_t next_data(const descriptor& from, std::uint64_t offset) {
    // The size is taken first, so that lines appended after the search are not skipped.
    const auto facts = facts_of(from);
    const auto found = ::lseek(from.number(), static_cast<off_t>(offset), SEEK_DATA);
    if (found >= 0) return static_cast<std::uint64_t>(found);
    return errno == ENXIO && facts ? facts->size : offset;
}

std::string path_of(const descriptor& open) {
    return "/proc/self/fd/" + std::to_string(open.number());
}

std::string host_name() {
    std::array<char, 256> name = {};
    if (::gethostname(name.data(), name.size() - 1) != 0) return "localhost";
    return name.data();
}

steady_time steady_now() {
    return std::chrono::steady_clock::now();
}

std::int64_t file_clock_ns() {
    timespec now = {};
    ::clock_gettime(CLOCK_REALTIME_COARSE, &now);
    return now.tv_sec * std::int64_t{1'000'000'000} + now.tv_nsec;
}

std::uint64_t draw_number() {
    std::uint64_t out = 0;
    if (::getrandom(&out, sizeof out, 0) != static_cast<ssize_t>(sizeof out)) {
        timespec now = {};
        ::clock_gettime(CLOCK_MONOTONIC, &now);
        out = static_cast<std::uint64_t>(now.tv_nsec) * 0x9e3779b97f4a7c15ULL ^
              static_cast<std::uint64_t>(::getpid());
    }
    return out;
}

}  // namespace weir::connectors::file
