// The root of a node's data: the lock, `meta.properties` (which cluster and node the data is of),
// the checkpoint files, and the marker of a clean stop. Kafka's names and forms
// (broker/log/FORMAT.md).
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/io/disk.hpp"
#include "broker/protocol/ids.hpp"
#include "broker/replication/replica_manager.hpp"

namespace weir::broker::server {

struct identity {
    std::string cluster_id;
    node_id node;
    std::string directory_id;
};

// Reads meta.properties, or makes it for an empty directory (format). `wanted.cluster_id` may be
// empty; what is set must agree with what is there.
// `may_invent`: a new directory gets a random cluster id if none is wanted.
std::expected<identity, std::string> open_identity(io::disk& disk, const identity& wanted,
                                                   bool may_invent = true);

// What the last run wrote; takes the marker of a clean stop away (durably).
std::expected<replication::recovered_checkpoints, std::string> read_checkpoints(io::disk& disk);

using checkpoint_row = replication::replica_manager::checkpoint_row;
// Writes the checkpoint files.
io::disk_result<void> write_checkpoints(io::disk& disk, const std::vector<checkpoint_row>& rows);
// Stores the sizes of the closed logs. False if none were stored.
bool write_sizes(io::disk& disk, const std::vector<checkpoint_row>& rows);
io::disk_result<void> mark_clean_stop(io::disk& disk, bool has_sizes = false);

// Who takes a directory, for the one that comes second.
struct directory_user {
    std::string name = "another broker";  // "weir run shop.toml"
    std::string option = "log.dirs";      // where the directory was set
};

// Holds the lock file of the directory; the error says who else has it. Kafka's broker heeds it,
// too. Until it is signed the directory is as it was: whoever refuses it has changed nothing.
class directory_lock {
  public:
    static std::expected<directory_lock, std::string> take(const std::string& root,
                                                           const directory_user& user = {});
    directory_lock(directory_lock&& other) noexcept;
    directory_lock& operator=(directory_lock&&) = delete;
    ~directory_lock();

    // Writes who has the directory, for the next one who wants it.
    void sign();

  private:
    directory_lock(int descriptor, std::string path, std::string user)
        : descriptor_(descriptor), path_(std::move(path)), user_(std::move(user)) {}

    int descriptor_;
    std::string path_;
    std::string user_;
    bool is_to_go_ = false;  // the file was made for this
};

}  // namespace weir::broker::server
