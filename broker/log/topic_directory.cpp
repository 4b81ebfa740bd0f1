#include "broker/log/topic_directory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "base/log.hpp"

namespace weir::broker::log {
namespace {

constexpr std::string_view id_label = "topic_id: ";
constexpr std::size_t id_size = 22;
constexpr std::uint64_t metadata_file_max = 4096;

std::string metadata_path(const std::string& directory) {
    return directory + "/" + topic_id_file;
}

// The id is synced with the first records. Without it, they were never synced and may belong to an
// earlier topic of this name. The journal and the other replicas have those that count.
io::disk_result<void> set_unsynced_records_aside(io::disk& disk, const std::string& directory,
                                                 const topic_id& id) {
    const auto entries = disk.list(directory);
    const auto has_records = [&](const io::directory_entry& each) {
        if (!each.name.ends_with(".log")) return false;
        const auto file = disk.open(directory + "/" + each.name, io::open_mode::read);
        return file && (*file)->size().value_or(0) > 0;
    };
    if (!entries || !std::ranges::any_of(*entries, has_records)) return {};
    const auto aside = marked_directory(directory, id, stray_suffix);
    base::log_warn("{} is missing or damaged after a crash; the directory is kept as {}",
                   metadata_path(directory), aside);
    (void)disk.remove_tree(aside);
    return disk.rename(directory, aside);
}

}  // namespace

std::optional<topic_id> topic_id_in(io::disk& disk, const std::string& directory) {
    const auto content = io::read_file(disk, metadata_path(directory), metadata_file_max);
    if (!content) return std::nullopt;
    const auto text = base::as_text(*content);
    const auto at = text.find(id_label);
    if (at == std::string_view::npos) return std::nullopt;
    return base::uuid::from_text(text.substr(at + id_label.size(), id_size));
}

std::string marked_directory(const std::string& directory, const topic_id& id,
                             std::string_view suffix) {
    const auto dash = std::min(directory.rfind('-'), directory.size());
    const auto ending = fmt::format("{}.{}{}", directory.substr(dash), id.to_text(), suffix);
    return directory.substr(
               0, std::min(dash, NAME_MAX - std::min<std::size_t>(NAME_MAX, ending.size()))) +
           ending;
}

std::string deleted_directory(const std::string& directory, const topic_id& id) {
    return marked_directory(directory, id, "-delete");
}

io::disk_result<std::unique_ptr<partition_log>> open_for_topic(io::disk& disk, batch_memory& memory,
                                                               open_options options,
                                                               const topic_id& id,
                                                               const removed_topics& removed) {
    const auto directory = options.directory;
    const auto found = topic_id_in(disk, directory);
    if (found && *found != id) {
        if (!removed(*found)) {
            return std::unexpected(io::disk_error{
                .code = EINVAL,
                .message =
                    fmt::format("{}: the directory belongs to topic id {}, not {}, and that topic "
                                "was never deleted; move the directory away or correct the file",
                                metadata_path(directory), found->to_text(), id.to_text())});
        }
        const auto aside = deleted_directory(directory, *found);
        if (auto moved = disk.rename(directory, aside); !moved) {
            return std::unexpected(moved.error());
        }
    }
    if (!found && options.is_replicated && !options.clean && options.recovery_point == offset(0)) {
        if (auto moved = set_unsynced_records_aside(disk, directory, id); !moved) {
            return std::unexpected(moved.error());
        }
    }
    // Checkpoints are by name: those of an older topic of this name are not for this one.
    if (found != id) options.recovery_point = options.start_offset = offset(0);
    if (found != id) options.size_at_stop.aborted = 0;
    auto opened = partition_log::open(disk, memory, options);
    if (!opened || found == id) return opened;
    if ((*opened)->end_offset() > offset(0)) {
        base::log_warn("{} is missing or damaged; assuming that the files belong to topic id {}",
                       metadata_path(directory), id.to_text());
    }
    const auto text = fmt::format("version: 0\ntopic_id: {}", id.to_text());
    const auto saved = io::overwrite_file(disk, metadata_path(directory), base::as_bytes(text));
    if (!saved) return std::unexpected(saved.error());
    return opened;
}

}  // namespace weir::broker::log
