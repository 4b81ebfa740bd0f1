#include "broker/server/leftovers.hpp"

#include <fmt/format.h>

#include <optional>

#include "base/log.hpp"
#include "broker/controller/core/metadata_frame.hpp"
#include "broker/log/batch_walker.hpp"
#include "broker/log/checkpoint_file.hpp"
#include "broker/log/salvage.hpp"
#include "broker/log/topic_directory.hpp"
#include "broker/raft/metadata_log.hpp"

namespace weir::broker::server {
namespace {

using raft::metadata_directory;

// The topic and the state of the partition that a directory such as "orders-0" is named after.
std::pair<const controller::topic_image*, const controller::partition_image*> named_by(
    const std::string& directory, const controller::metadata_image& image) {
    const auto dash = directory.rfind('-');
    if (dash == std::string::npos) return {};
    const auto* topic = image.topic(directory.substr(0, dash));
    const auto index = log::parse_number(std::string_view(directory).substr(dash + 1));
    if (!topic || !index || *index < 0 || *index >= std::ssize(topic->partitions)) return {};
    return {topic, &topic->partitions[static_cast<std::size_t>(*index)]};
}

// "<id>" in "orders-0.<id><suffix>"; empty for other names.
std::string_view mark_in(std::string_view directory, std::string_view suffix) {
    const auto dot = directory.rfind('.');
    if (dot == std::string_view::npos || !directory.ends_with(suffix)) return {};
    directory.remove_suffix(suffix.size());
    return dot < directory.size() ? directory.substr(dot + 1) : std::string_view{};
}

// On its way out, by this broker (a topic id) or by Kafka (32 hexadecimal digits).
bool is_deleted(std::string_view directory) {
    constexpr std::size_t kafka_mark_size = 32;
    const auto mark = mark_in(directory, "-delete");
    if (base::uuid::from_text(mark)) return true;
    return mark.size() == kafka_mark_size &&
           mark.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

// The position of the first batch that no controller wrote, unless metadata follows it.
std::optional<std::uint64_t> find_client_records(const io::file& segment, std::uint64_t size) {
    const raft::value_sink check = [](base::bytes_view value) -> std::expected<void, std::string> {
        if (!value.empty() && value.front() == std::byte{controller::frame_version}) return {};
        return std::unexpected("not metadata");
    };
    log::batch_walker walker(segment, 0, size);
    base::bytes scratch;
    std::optional<std::uint64_t> found;
    while (const auto batch = walker.next_verified()) {
        if (batch->header.is_control()) continue;
        const bool is_metadata = raft::take_values(batch->header, scratch, check).has_value();
        if (is_metadata && found) return std::nullopt;
        if (!is_metadata && !found) found = batch->position;
    }
    return found;
}

}  // namespace

std::vector<std::string> find_leftovers(io::disk& disk, const controller::metadata_image& image,
                                        const std::unordered_set<topic_id>& removed,
                                        const leftover_rules& rules) {
    std::vector<std::string> doomed;
    const auto entries = disk.list(".");
    if (!entries) {
        base::log_warn("{}", entries.error().message);
        return doomed;
    }
    for (const auto& entry : *entries) {
        const auto& name = entry.name;
        if (!entry.is_directory || name == metadata_directory) continue;
        const auto [topic, partition] = named_by(name, image);
        const bool was_moved = partition && rules.self != no_node &&
                               !controller::has_node(partition->replicas, rules.self);
        if (topic && !was_moved && rules.knows_all_deletions) continue;
        if (is_deleted(name)) {
            doomed.push_back(name);
            continue;
        }
        if (const auto id = base::uuid::from_text(mark_in(name, log::stray_suffix))) {
            if (removed.contains(*id)) doomed.push_back(name);
            continue;
        }
        const auto id = log::topic_id_in(disk, name);
        const bool is_same = topic && id == topic->id;
        if (!id || (is_same && !was_moved)) continue;
        const bool was_removed = is_same || removed.contains(*id);
        const auto to = was_removed ? log::deleted_directory(name, *id)
                                    : log::marked_directory(name, *id, log::stray_suffix);
        if (auto renamed = disk.rename(name, to); !renamed) {
            base::log_warn("{}", renamed.error().message);
        } else if (was_removed) {
            doomed.push_back(to);
        } else {
            base::log_warn("{} belongs to topic id {}, which is not in the metadata; kept as {}",
                           name, id->to_text(), to);
        }
    }
    return doomed;
}

bool forget_earlier_topics(io::disk& disk, const controller::metadata_image& image,
                           replication::recovered_checkpoints& checkpoints) {
    const auto forgotten = std::erase_if(checkpoints.recovery_points, [&](const auto& each) {
        const auto& directory = each.first;
        const auto* topic = named_by(directory, image).first;
        const auto id = topic ? log::topic_id_in(disk, directory) : std::nullopt;
        // Nothing was synced, not even the id, so the row may be of any topic of this name.
        if (!id && each.second == offset(0)) checkpoints.high_watermarks.erase(directory);
        if (!id || *id == topic->id) return false;
        checkpoints.log_starts.erase(directory);
        checkpoints.high_watermarks.erase(directory);
        checkpoints.first_dirty.erase(directory);
        return true;
    });
    return forgotten > 0;
}

io::disk_result<void> cut_client_records(io::disk& disk) {
    const auto id = log::topic_id_in(disk, metadata_directory);
    if (!id || *id == raft::metadata_topic_id) return {};
    const auto entries = disk.list(metadata_directory);
    if (!entries) return std::unexpected(entries.error());
    std::string path;
    for (const auto& each : *entries) {
        if (each.name.ends_with(".log")) path = fmt::format("{}/{}", metadata_directory, each.name);
    }
    if (path.empty()) return {};
    const auto segment = disk.open(path, io::open_mode::read_write);
    if (!segment) return std::unexpected(segment.error());
    const auto size = (*segment)->size();
    if (!size) return std::unexpected(size.error());
    const auto from = find_client_records(**segment, *size);
    if (!from) return {};
    const auto aside = fmt::format("{}.{}-cut", path, *from);
    if (auto saved = log::copy_aside(disk, **segment, *from, *size, aside); !saved) return saved;
    base::log_warn(
        "{}: a client wrote to the metadata log through a topic of its name; its records are kept "
        "in {}. They may have overwritten changes of the metadata since that topic was created",
        path, aside);
    if (auto cut = (*segment)->truncate(*from); !cut) return cut;
    return (*segment)->sync();
}

}  // namespace weir::broker::server
