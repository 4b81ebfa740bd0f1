// Directories under the root that belong to no topic any more: a crash came between the removal of
// a topic in the metadata log and that of its files.
#pragma once

#include <string>
#include <unordered_set>
#include <vector>

#include "broker/controller/core/metadata_image.hpp"
#include "broker/io/disk.hpp"
#include "broker/protocol/ids.hpp"
#include "broker/replication/replica_manager.hpp"

namespace weir::broker::server {

struct leftover_rules {
    node_id self = no_node;  // its replicas that were reassigned to other brokers are deleted
    // False once a snapshot has replaced the oldest records. A directory with the name of a
    // partition and another topic id is then put aside instead of keeping the partition offline.
    bool knows_all_deletions = true;
};

// Gives the directories of topics that the metadata log has removed, renamed out of the way, to be
// removed. Partitions of topics that it never knew are renamed to `<directory>.<id>-stray` and
// kept; directories that are no partitions are left alone.
std::vector<std::string> find_leftovers(io::disk& disk, const controller::metadata_image& image,
                                        const std::unordered_set<topic_id>& removed,
                                        const leftover_rules& rules = {});

// Checkpoints name a topic, not its id. Removes those of topics that were created again while this
// node was away, so that the new, empty logs do not seem to have lost records. True if there were
// any: the files must then be written again before the new topics get records.
bool forget_earlier_topics(io::disk& disk, const controller::metadata_image& image,
                           replication::recovered_checkpoints& checkpoints);

// Earlier releases let clients append to the metadata log, through a topic of its name. Moves such
// records from the end of the log into a file of their own. Does nothing without that topic.
io::disk_result<void> cut_client_records(io::disk& disk);

}  // namespace weir::broker::server
