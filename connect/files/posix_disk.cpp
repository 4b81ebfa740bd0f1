// posix_disk: the disk interface on POSIX calls. A directory is synced after a file is created or
// renamed in it, so that the name is as durable as the content.
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>
#include <vector>

#include "connect/files/disk.hpp"
#include "connect/limits/process_limits.hpp"

namespace weir::connect::files {
namespace {

constexpr const char* owner_attribute = "user.weir.owner";

bool heals(int code) {
    const bool is_short = code == ENOSPC || code == EDQUOT || code == EFBIG || code == EMFILE ||
                          code == ENFILE || code == ENOMEM || code == EWOULDBLOCK;
    const bool is_closed = code == EROFS || code == EACCES || code == EPERM;
    return is_short || is_closed || code == ENOENT || code == ENOTDIR;
}

bool is_bad_name(int code) {
    return code == EISDIR || code == ENAMETOOLONG || code == EINVAL || code == EILSEQ;
}

// Other errors, such as EIO and ESTALE, may pass too, but the open files stay unusable.
std::unexpected<failure> failed(std::string_view what, const std::string& path, int code) {
    return std::unexpected(
        failure{.reason = std::string(what) + " " + path + ": " + std::strerror(code),
                .heals = heals(code),
                .needs_restart = !heals(code) && !is_bad_name(code)});
}

// For a call that needs what was written before. Waiting does not bring back a deleted file.
std::unexpected<failure> failed_on_written(std::string_view what, const std::string& path,
                                           int code) {
    auto out = failed(what, path, code);
    return code == ENOENT ? restart_for(std::move(out.error().reason)) : out;
}

// Calls again what a signal has interrupted.
template <class Call>
auto uninterrupted(const Call& call) {
    auto got = call();
    while (got < 0 && errno == EINTR)
        got = call();
    return got;
}

class descriptor {
  public:
    explicit descriptor(int number) : number_(number) {}
    ~descriptor() {
        if (number_ >= 0) ::close(number_);
    }
    descriptor(const descriptor&) = delete;
    descriptor& operator=(const descriptor&) = delete;
    descriptor(descriptor&& from) noexcept : number_(std::exchange(from.number_, -1)) {}
    descriptor& operator=(descriptor&&) = delete;
    int number() const { return number_; }

  private:
    int number_;
};

descriptor open_file(const std::string& path, int flags) {
    if (limits::lacks_descriptors(limits::priority::running)) {
        errno = EMFILE;
        return descriptor(-1);
    }
    return descriptor(uninterrupted([&] { return ::open(path.c_str(), flags | O_CLOEXEC, 0644); }));
}

std::string parent_of(const std::string& path) {
    const auto slash = path.rfind('/');
    if (slash == path.npos) return ".";
    return slash == 0 ? "/" : path.substr(0, slash);
}

result<> sync_directory(const std::string& path) {
    const auto at = open_file(path, O_RDONLY | O_DIRECTORY);
    if (at.number() < 0) return failed_on_written("cannot open directory", path, errno);
    if (::fsync(at.number()) != 0 && errno != EINVAL)
        return failed("cannot sync directory", path, errno);
    return {};
}

result<> make_directories(const std::string& path) {
    std::vector<std::string> missing;
    auto at = path;
    for (; at != "." && at != "/" && ::access(at.c_str(), F_OK) != 0; at = parent_of(at))
        missing.push_back(at);
    for (auto each = missing.rbegin(); each != missing.rend(); ++each) {
        if (::mkdir(each->c_str(), 0755) != 0 && errno != EEXIST)
            return failed("cannot create directory", *each, errno);
        if (const auto synced = sync_directory(parent_of(*each)); !synced) return synced;
    }
    return {};
}

using shared_limits = std::shared_ptr<const sdk::confinement>;

// A link may change between the check of a path and its opening, and while the file is open.
bool allows_open(const sdk::confinement& limits, const descriptor& open) {
    return !limits.applies ||
           limits.path_refusal("/proc/self/fd/" + std::to_string(open.number())).empty();
}

class posix_file final : public writable {
  public:
    posix_file(descriptor at, std::string path, std::uint64_t size, bool sync, shared_limits limits)
        : at_(std::move(at)),
          path_(std::move(path)),
          size_(size),
          sync_(sync),
          limits_(std::move(limits)) {}

    result<> append(std::string_view data) override {
        if (counts_links_ && has_no_name())
            return restart_for(path_ + " was deleted while it was written");
        if (!allows_open(*limits_, at_))
            return restart_for(path_ +
                               " has become one of Weir's own files, or has left rest_paths");
        std::uint64_t done = 0;
        while (done < data.size()) {
            const auto rest = data.substr(done);
            const auto wrote = uninterrupted([&] {
                return ::pwrite(at_.number(), rest.data(), rest.size(),
                                static_cast<off_t>(size_ + done));
            });
            if (wrote <= 0) {
                const int code = wrote < 0 ? errno : ENOSPC;
                if (const auto back = done > 0 ? cut(size_) : result<>{}; !back) return back;
                return failed("cannot write", path_, code);
            }
            done += static_cast<std::uint64_t>(wrote);
        }
        size_ += done;
        return {};
    }
    // After a sync that failed nobody knows what is on the medium, so it is written again.
    result<> sync() override {
        if (!sync_) return {};
        if (uninterrupted([&] { return ::fdatasync(at_.number()); }) == 0) return {};
        return restart_for("cannot sync " + path_ + ": " + std::strerror(errno));
    }
    std::uint64_t size_bytes() const override { return size_; }
    result<> cut(std::uint64_t size_bytes) override {
        const auto size = static_cast<off_t>(size_bytes);
        if (uninterrupted([&] { return ::ftruncate(at_.number(), size); }) != 0)
            return restart_for("cannot truncate " + path_ + ": " + std::strerror(errno));
        size_ = size_bytes;
        return {};
    }

  private:
    bool has_no_name() const {
        struct stat facts = {};
        return ::fstat(at_.number(), &facts) == 0 && facts.st_nlink == 0;
    }

    descriptor at_;
    std::string path_;
    std::uint64_t size_;
    bool sync_;
    shared_limits limits_;
    const bool counts_links_ = !has_no_name();  // some file systems always report none
};

class posix_disk final : public disk {
  public:
    posix_disk(bool sync, sdk::confinement limits)
        : sync_(sync), limits_(std::make_shared<const sdk::confinement>(std::move(limits))) {}
    result<std::unique_ptr<writable>> open(const std::string& path, open_mode mode) override {
        if (!allows(path)) return refused(path);
        const auto parent = parent_of(path);
        if (const auto made = make_directories(parent); !made) return std::unexpected(made.error());
        const bool was_there = exists(path);
        auto at = open_file(path, O_WRONLY | O_CREAT);
        if (at.number() < 0) return failed("cannot open", path, errno);
        if (!allows_open(*limits_, at)) return refused(path);
        if (mode.exclusive && ::flock(at.number(), LOCK_EX | LOCK_NB) != 0) {
            if (errno == EWOULDBLOCK)
                return std::unexpected(failure{.reason = path + " is locked by another task",
                                               .heals = true,
                                               .is_locked = true});
            return failed("cannot lock", path, errno);
        }
        // Whoever makes an empty one says when its name has to be durable.
        if (!was_there && !mode.empty) {
            if (const auto synced = sync_name(path); !synced)
                return std::unexpected(synced.error());
        }
        struct stat facts = {};
        if (::fstat(at.number(), &facts) != 0) return failed("cannot access", path, errno);
        if (!S_ISREG(facts.st_mode))
            return std::unexpected(failure{path + " is not a regular file"});
        auto made = std::make_unique<posix_file>(
            std::move(at), path, static_cast<std::uint64_t>(facts.st_size), sync_, limits_);
        if (mode.empty && facts.st_size > 0) {
            if (const auto cut = made->cut(0); !cut) return std::unexpected(cut.error());
        }
        return made;
    }
    result<> sync_name(const std::string& path) override {
        return sync_ ? sync_directory(parent_of(path)) : result<>{};
    }
    result<> rename(const std::string& from, const std::string& to) override {
        if (!allows(from) || !allows(to)) return refused(to);
        if (::rename(from.c_str(), to.c_str()) != 0)
            return failed_on_written("cannot rename", from, errno);
        return sync_name(to);
    }
    result<> publish(const std::string& from, const std::string& to) override {
        if (!allows(from) || !allows(to)) return refused(to);
        if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0)
            return sync_name(to);
        if (errno == EEXIST) return restart_for(to + " was created by another task");
        // Some file systems, such as NFS, do not support the flag.
        return rename(from, to);
    }
    result<> remove(const std::string& path) override {
        if (!allows(path)) return refused(path);
        if (::unlink(path.c_str()) != 0 && errno != ENOENT && errno != ENOTDIR)
            return failed("cannot remove", path, errno);
        return {};
    }
    bool exists(const std::string& path) override { return ::access(path.c_str(), F_OK) == 0; }
    bool has_several_entries(const std::string& directory) override {
        std::error_code error;
        std::filesystem::directory_iterator entry(directory, error);
        return entry != end(entry) && entry.increment(error) != end(entry);
    }
    void set_owner(const std::string& path, std::string_view owner) override {
        (void)::lsetxattr(path.c_str(), owner_attribute, owner.data(), owner.size(), 0);
    }

    std::string owner_of(const std::string& path) override {
        std::string out(64, '\0');
        const auto size = ::lgetxattr(path.c_str(), owner_attribute, out.data(), out.size());
        return out.substr(0, size < 0 ? 0 : static_cast<std::size_t>(size));
    }

    bool is_same(const std::string& path, const std::string& other) override {
        struct stat left = {};
        struct stat right = {};
        return ::stat(path.c_str(), &left) == 0 && ::stat(other.c_str(), &right) == 0 &&
               left.st_ino == right.st_ino && left.st_dev == right.st_dev;
    }
    result<std::string> read(const std::string& path, std::uint64_t at,
                             std::size_t size_max) override {
        const auto from = open_file(path, O_RDONLY);
        if (from.number() < 0) {
            if (errno == ENOENT) return std::string();
            return failed("cannot open", path, errno);
        }
        if (!allows_open(*limits_, from)) return refused(path);
        std::string out(size_max, '\0');
        const auto got = uninterrupted(
            [&] { return ::pread(from.number(), out.data(), out.size(), static_cast<off_t>(at)); });
        if (got < 0) return failed("cannot read", path, errno);
        out.resize(static_cast<std::size_t>(got));
        return out;
    }

  private:
    bool allows(const std::string& path) const { return limits_->path_refusal(path).empty(); }
    // The sink continues when the link is removed.
    [[gnu::cold]] std::unexpected<failure> refused(const std::string& path) const {
        auto why = limits_->path_refusal(path);
        if (why.empty()) why = path + " leads outside [node] rest_paths";
        return std::unexpected(failure{.reason = std::move(why), .heals = true});
    }

    bool sync_;
    shared_limits limits_;
};

}  // namespace

std::unique_ptr<disk> make_posix_disk(bool sync, sdk::confinement limits) {
    return std::make_unique<posix_disk>(sync, std::move(limits));
}

bool is_directory(const std::string& path) {
    struct stat facts = {};
    return ::stat(path.c_str(), &facts) == 0 && S_ISDIR(facts.st_mode);
}

result<> may_write_below(const std::string& directory) {
    auto at = directory;
    while (::access(at.c_str(), F_OK) != 0 && at != "." && at != "/")
        at = parent_of(at);
    struct stat facts = {};
    if (::stat(at.c_str(), &facts) != 0) return failed("cannot access", at, errno);
    if (!S_ISDIR(facts.st_mode)) return std::unexpected(failure{at + " is not a directory"});
    if (::faccessat(AT_FDCWD, at.c_str(), W_OK | X_OK, AT_EACCESS) != 0)
        return failed("cannot write to directory", at, errno);
    return {};
}

}  // namespace weir::connect::files
