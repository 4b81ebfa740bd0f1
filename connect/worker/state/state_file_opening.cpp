// The part of state_file that locks, verifies and empties the file.
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <thread>

#include "base/format_version.hpp"
#include "base/log.hpp"
#include "connect/worker/state/file_check.hpp"
#include "connect/worker/state/state_file.hpp"

namespace weir::connect::state {

state_file::state_file(const std::string& directory, std::size_t dirty_bytes_max,
                       std::function<bool()> is_stopping)
    : dirty_bytes_max_(dirty_bytes_max),
      is_stopping_(std::move(is_stopping)),
      // LMDB's pages are those of the machine, up to this size.
      page_bytes_(static_cast<std::size_t>(std::min(::sysconf(_SC_PAGESIZE), 32768L))) {
    if (directory.empty()) {
        std::error_code ignored;
        path_ = std::filesystem::temp_directory_path(ignored) / "weir-state-XXXXXX";
        descriptor_ = ::mkostemp(path_.data(), O_CLOEXEC);
        if (descriptor_ < 0 || ::unlink(path_.c_str()) != 0) succeeds(errno);
    } else {
        lock(directory);
    }
    if (!failure_) verify();
}

state_file::~state_file() {
    close_database();
    if (descriptor_ >= 0) ::close(descriptor_);
}

void state_file::lock(const std::string& directory) {
    constexpr int attempts_max = 100;
    constexpr std::chrono::milliseconds pause(20);
    path_ = directory + "/state.mdb";
    std::error_code error;
    std::filesystem::create_directories(directory, error);
    succeeds(error.value());
    for (int attempt = 1; !failure_; ++attempt) {
        if (descriptor_ >= 0) ::close(descriptor_);
        descriptor_ = ::open(path_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
        if (descriptor_ >= 0 && ::flock(descriptor_, LOCK_EX | LOCK_NB) == 0) return;
        if (errno != EWOULDBLOCK) {
            succeeds(errno);
        } else if (attempt % attempts_max == 0) {
            // That run is fenced, but it may be frozen or idle for any time.
            base::log_warn("another run still uses the state file {}; replacing it", path_);
            if (::unlink(path_.c_str()) != 0) succeeds(errno);
        } else {
            std::this_thread::sleep_for(pause);
            poll_stop();
        }
    }
}

void state_file::verify() {
    const auto size = ::lseek(descriptor_, 0, SEEK_END);
    if (size <= 0) return clear();
    const auto read = [this](std::uint64_t position, std::string& buffer) {
        return proceed() && ::pread(descriptor_, buffer.data(), buffer.size(),
                                    static_cast<off_t>(position)) == std::ssize(buffer);
    };
    const auto prefetch = [this](std::uint64_t position, std::uint64_t count) {
        ::posix_fadvise(descriptor_, static_cast<off_t>(position), static_cast<off_t>(count),
                        POSIX_FADV_WILLNEED);
    };
    const auto seal = check_file({static_cast<std::uint64_t>(size), page_bytes_, read, prefetch});
    if (failure_) return;
    if (!seal) {
        base::log_warn("the state file {} is damaged; rebuilding it from its topic", path_);
        return clear();
    }
    if (seal->version != format_version)
        fail({store_errc::refused, base::unknown_format(path_, seal->version, format_version)});
    seal_ = *seal;
    open_database();
}

void state_file::clear() {
    if (failure_) return;
    close_database();
    seal_ = {};
    if (::ftruncate(descriptor_, 0) != 0) succeeds(errno);
    open_database();
    commit();
}

void state_file::fail(store_failure failure) {
    if (!failure_) failure_ = std::move(failure);
}

void state_file::poll_stop() {
    if (is_stopping_()) fail({store_errc::stopped});
}

}  // namespace weir::connect::state
