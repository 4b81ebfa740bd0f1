// incarnation_file: lists the processes whose records this data directory still has. If the
// controller's last registration of the broker is among them, the broker stays an eligible leader
// (KIP-966). Owned by the first shard.
//
// A process adds itself before it registers, because it may end without learning the outcome.
#pragma once

#include <string>
#include <vector>

#include "base/uuid.hpp"
#include "broker/io/disk.hpp"

namespace weir::broker::server {

class incarnation_file {
  public:
    // `boot_id` changes when unsynced data is lost; it is empty if unknown.
    incarnation_file(io::disk& disk, std::string boot_id)
        : disk_(disk), boot_id_(std::move(boot_id)) {}

    // Whether the stored file vouches for this process. If it does, its entry is kept.
    bool inherit(const base::uuid& incarnation);
    // Without `is_synced`, the entry is valid only until the machine restarts.
    void add(const base::uuid& incarnation, bool is_synced);
    // All records are on the disk, so the entries survive a restart of the machine.
    void mark_synced();

    io::disk_result<void> store() const;
    io::disk_result<void> remove();

  private:
    io::disk& disk_;
    std::string boot_id_;
    std::vector<std::vector<std::string>> rows_;  // incarnation id, boot id
};

}  // namespace weir::broker::server
