#include "broker/server/data_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <map>
#include <random>
#include <utility>

#include "base/log.hpp"
#include "base/text/lists.hpp"
#include "broker/log/checkpoint_file.hpp"

namespace weir::broker::server {
namespace {

constexpr const char* meta_file = "meta.properties";
constexpr const char* clean_marker = ".kafka_cleanshutdown";
constexpr const char* recovery_file = "recovery-point-offset-checkpoint";
constexpr const char* start_file = "log-start-offset-checkpoint";
constexpr const char* dirty_file = "cleaner-offset-checkpoint";
constexpr const char* high_watermark_file = "replication-offset-checkpoint";
constexpr const char* size_file = "log-size-checkpoint";
// Kafka and earlier releases write another marker, and leave an outdated file of sizes.
constexpr std::string_view marker_with_sizes = R"({"version":0,"hasLogSizes":true})";

std::string random_id_text() {
    std::random_device entropy;
    const auto word = [&entropy] { return std::uint64_t{entropy()} << 32 | entropy(); };
    const auto high = word();
    return base::uuid::from_random(high, word()).to_text();
}

std::map<std::string, std::string> parse_meta(std::string_view text) {
    std::map<std::string, std::string> values;
    for (const auto line : base::split(text, '\n')) {
        const auto equals = line.find('=');
        if (line.starts_with('#') || equals == std::string_view::npos) continue;
        values.emplace(line.substr(0, equals), line.substr(equals + 1));
    }
    return values;
}

std::expected<identity, std::string> format(io::disk& disk, const identity& wanted) {
    identity made = wanted;
    if (made.cluster_id.empty()) made.cluster_id = random_id_text();
    made.directory_id = random_id_text();
    const auto text = fmt::format("version=1\ncluster.id={}\nnode.id={}\ndirectory.id={}\n",
                                  made.cluster_id, made.node, made.directory_id);
    if (auto saved = io::replace_file(disk, meta_file, base::as_bytes(text)); !saved) {
        return std::unexpected(saved.error().message);
    }
    base::log_info("formatted {} for node {} of cluster {}", disk.root(), made.node,
                   made.cluster_id);
    return made;
}

// False if the file is missing or damaged.
bool read_offsets(io::disk& disk, const char* file, std::map<std::string, offset>& into) {
    const auto rows = log::read_checkpoint(disk, file, 3);
    if (!rows) return false;
    for (const auto& row : *rows) {
        const auto at = log::parse_number(row[2]);
        // The metadata log's row comes first. Earlier releases added one for a topic of its name.
        if (at && *at >= 0) into.emplace(row[0] + "-" + row[1], offset(*at));
    }
    return true;
}

void read_sizes(io::disk& disk, std::map<std::string, log::log_size>& into) {
    for (const auto& row :
         log::read_checkpoint(disk, size_file, 4).value_or(log::checkpoint_rows())) {
        into[row[0] + "-" + row[1]] = {.bytes = log::parse_number(row[2]).value_or(0),
                                       .aborted = log::parse_number(row[3]).value_or(0)};
    }
}

// Who holds the lock, as it has written there.
std::string user_in(int lock) {
    std::array<char, 512> text{};
    const auto read = ::pread(lock, text.data(), text.size(), 0);
    const std::string_view all(text.data(), read > 0 ? static_cast<std::size_t>(read) : 0);
    const auto line = all.substr(0, all.find('\n'));
    return line.empty() ? "another process" : std::string(line);
}

std::string kafka_at(int lock) {
    struct flock held{};
    held.l_type = F_WRLCK;
    held.l_whence = SEEK_SET;
    const bool is_known = ::fcntl(lock, F_GETLK, &held) == 0 && held.l_pid > 0;
    return is_known ? fmt::format("a Kafka broker (process {})", held.l_pid) : "a Kafka broker";
}

}  // namespace

std::expected<identity, std::string> open_identity(io::disk& disk, const identity& wanted,
                                                   bool may_invent) {
    const auto exists = disk.exists(meta_file);
    if (!exists) return std::unexpected(exists.error().message);
    if (!*exists && wanted.cluster_id.empty() && !may_invent) {
        return std::unexpected(fmt::format(
            "{} is a new directory, and the nodes of a cluster need a common id; set CLUSTER_ID "
            "(broker.cluster_id in TOML) to the same value on all of them, for example {}",
            disk.root(), random_id_text()));
    }
    if (!*exists) return format(disk, wanted);
    const auto content = io::read_file(disk, meta_file, 64UL * 1024);
    if (!content) return std::unexpected(content.error().message);
    const auto values = parse_meta(base::as_text(*content));
    const auto value = [&values](const char* key) {
        const auto found = values.find(key);
        return found == values.end() ? std::string{} : found->second;
    };
    identity found{.cluster_id = value("cluster.id"),
                   .node = wanted.node,
                   .directory_id = value("directory.id")};
    const auto path = disk.root() + "/" + meta_file;
    if (const auto version = value("version"); !version.empty() && version != "1") {
        return std::unexpected(
            fmt::format("{}: version={} is not the KRaft format (version=1); use Kafka to migrate "
                        "the data from ZooKeeper to KRaft first",
                        path, version));
    }
    if (found.cluster_id.empty()) {
        return std::unexpected(fmt::format("{}: cluster.id is missing; restore the file", path));
    }
    const auto stored_node = std::to_string(wanted.node.value());
    if (value("node.id") != stored_node) {
        return std::unexpected(fmt::format(
            "{}: the data belongs to node.id {}, but node.id is {}; set node.id={} or use another "
            "log.dirs",
            path, value("node.id"), stored_node, value("node.id")));
    }
    if (!wanted.cluster_id.empty() && wanted.cluster_id != found.cluster_id) {
        return std::unexpected(
            fmt::format("{}: the data belongs to cluster {}, but the configured cluster id is {}",
                        path, found.cluster_id, wanted.cluster_id));
    }
    return found;
}

std::expected<replication::recovered_checkpoints, std::string> read_checkpoints(io::disk& disk) {
    replication::recovered_checkpoints read;
    read_offsets(disk, recovery_file, read.recovery_points);
    // The first checkpoint has only the metadata log, and a crash may have interrupted it.
    read.has_lost_starts =
        !read_offsets(disk, start_file, read.log_starts) && read.recovery_points.size() > 1;
    if (read.has_lost_starts) {
        base::log_error(
            "{}/{} is missing or damaged; deleted records return unless another replica leads",
            disk.root(), start_file);
    }
    read_offsets(disk, high_watermark_file, read.high_watermarks);
    read_offsets(disk, dirty_file, read.first_dirty);
    const auto clean = disk.exists(clean_marker);
    if (!clean) return std::unexpected(clean.error().message);
    read.clean = *clean;
    if (!read.clean) return read;
    const auto marker = io::read_file(disk, clean_marker, marker_with_sizes.size());
    if (marker && base::as_text(*marker) == marker_with_sizes) read_sizes(disk, read.sizes);
    if (auto removed = disk.remove(clean_marker); !removed) {
        return std::unexpected(removed.error().message);
    }
    if (auto synced = disk.sync_directory("."); !synced) {
        return std::unexpected(synced.error().message);
    }
    return read;
}

io::disk_result<void> write_checkpoints(io::disk& disk, const std::vector<checkpoint_row>& rows) {
    log::checkpoint_rows recovery;
    log::checkpoint_rows starts;
    log::checkpoint_rows dirty;
    log::checkpoint_rows watermarks;
    for (const auto& row : rows) {
        const auto add = [&row](log::checkpoint_rows& to, offset at) {
            to.push_back(
                {row.topic, std::to_string(row.index.value()), std::to_string(at.value())});
        };
        add(recovery, row.recovery_point);
        add(watermarks, row.high_watermark);
        if (row.log_start > offset(0)) add(starts, row.log_start);
        if (row.first_dirty) add(dirty, *row.first_dirty);
        if (row.log_start <= offset(0) || row.recovery_point > offset(0)) continue;
        // A log start is applied only to a directory with the topic's id, which is not synced yet.
        const log::flush_work work{.directories = {fmt::format("{}-{}", row.topic, row.index)}};
        const auto synced = work.carry_out(disk);
        if (!synced && synced.error().code != ENOENT) return synced;
    }
    const std::pair<const char*, const log::checkpoint_rows*> files[] = {
        {recovery_file, &recovery},
        {start_file, &starts},
        {dirty_file, &dirty},
        {high_watermark_file, &watermarks}};
    for (const auto& [file, content] : files) {
        const auto text = log::format_checkpoint(*content);
        if (auto saved = io::replace_file(disk, file, base::as_bytes(text)); !saved) return saved;
    }
    return {};
}

bool write_sizes(io::disk& disk, const std::vector<checkpoint_row>& rows) {
    log::checkpoint_rows sizes;
    for (const auto& row : rows) {
        if (row.size.bytes == 0 && row.size.aborted == 0) continue;
        sizes.push_back({row.topic, std::to_string(row.index.value()),
                         std::to_string(row.size.bytes), std::to_string(row.size.aborted)});
    }
    return !sizes.empty() &&
           io::replace_file(disk, size_file, base::as_bytes(log::format_checkpoint(sizes)));
}

io::disk_result<void> mark_clean_stop(io::disk& disk, bool has_sizes) {
    return io::replace_file(disk, clean_marker,
                            base::as_bytes(has_sizes ? marker_with_sizes : R"({"version":0})"));
}

std::expected<directory_lock, std::string> directory_lock::take(const std::string& root,
                                                                const directory_user& user) {
    const auto path = root + "/.lock";
    int opened = ::open(path.c_str(), O_RDWR | O_CLOEXEC);
    const bool is_made = opened < 0 && errno == ENOENT;
    if (is_made) opened = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    if (opened < 0) return std::unexpected(fmt::format("{}: {}", path, std::strerror(errno)));
    directory_lock made(opened, path, user.name);
    // Kafka's lock is of the other kind: a running Kafka is to be noticed, too, and to notice us.
    struct flock whole{};
    whole.l_type = F_WRLCK;
    whole.l_whence = SEEK_SET;
    const bool is_ours = ::flock(opened, LOCK_EX | LOCK_NB) == 0;
    const bool is_free = is_ours && (::fcntl(opened, F_OFD_SETLK, &whole) == 0 ||
                                     (errno != EAGAIN && errno != EACCES));
    if (!is_free) {
        return std::unexpected(
            fmt::format("{} is locked: {} uses this directory; stop it or set another {}", path,
                        is_ours ? kafka_at(opened) : user_in(opened), user.option));
    }
    // Whoever made the file may just have taken it away again: then this is a lock on nothing.
    std::error_code error;
    const auto links =
        std::filesystem::hard_link_count(fmt::format("/proc/self/fd/{}", opened), error);
    if (links == 0) return take(root, user);
    made.is_to_go_ = is_made;
    return made;
}

void directory_lock::sign() {
    is_to_go_ = false;
    const auto text = fmt::format("{} (process {})\n", user_, ::getpid());
    // Only for the message above: that of the last user may stay when this cannot be written.
    (void)(::ftruncate(descriptor_, 0) == 0 &&
           ::pwrite(descriptor_, text.data(), text.size(), 0) > 0);
}

directory_lock::directory_lock(directory_lock&& other) noexcept
    : descriptor_(std::exchange(other.descriptor_, -1)),
      path_(std::move(other.path_)),
      user_(std::move(other.user_)),
      is_to_go_(std::exchange(other.is_to_go_, false)) {}

directory_lock::~directory_lock() {
    if (is_to_go_) ::unlink(path_.c_str());
    if (descriptor_ >= 0) ::close(descriptor_);
}

}  // namespace weir::broker::server
