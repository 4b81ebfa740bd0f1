#include "broker/server/incarnation_file.hpp"

#include "broker/log/checkpoint_file.hpp"

namespace weir::broker::server {
namespace {

constexpr const char* incarnations_name = "broker-incarnations";
constexpr const char* any_boot = "synced";

}  // namespace

bool incarnation_file::inherit(const base::uuid& incarnation) {
    const auto stored = log::read_checkpoint(disk_, incarnations_name, 2);
    if (!stored) return false;
    for (const auto& row : *stored) {
        const bool is_valid = row[1] == any_boot || row[1] == boot_id_;
        if (!is_valid || row[0] != incarnation.to_text()) continue;
        rows_.push_back(row);
        return true;
    }
    return false;
}

void incarnation_file::add(const base::uuid& incarnation, bool is_synced) {
    rows_.push_back({incarnation.to_text(), is_synced ? any_boot : boot_id_});
}

void incarnation_file::mark_synced() {
    for (auto& row : rows_)
        row[1] = any_boot;
}

io::disk_result<void> incarnation_file::store() const {
    if (rows_.empty()) return {};
    auto valid = rows_;
    std::erase_if(valid, [](const auto& row) { return row[1].empty(); });
    const auto text = log::format_checkpoint(valid);
    return io::replace_file(disk_, incarnations_name, base::as_bytes(text));
}

io::disk_result<void> incarnation_file::remove() {
    rows_.clear();
    if (auto removed = disk_.remove(incarnations_name); !removed) return removed;
    return disk_.sync_directory(".");
}

}  // namespace weir::broker::server
