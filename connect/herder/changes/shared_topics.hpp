// shared_topics: finds the sources whose rows the truncate events of a source's reset would erase.
// Any thread of any node may call it; it blocks.
#pragma once

#include <map>
#include <vector>

#include "connect/herder/offsets/offsets.hpp"

namespace weir::connect::changes {

struct topic_sharer {
    std::string name;
    std::vector<std::string> topics;  // not empty
    bool is_here = false;             // false: it was removed, or belongs to another pipeline
    // It has not listed its topics since the upgrade, so `topics` has their pattern.
    bool is_unlisted = false;
};

// The sources that this worker knows, by the name under which their positions are stored.
using source_map = std::map<std::string, std::shared_ptr<const pipeline::component>>;

offsets::result<std::vector<topic_sharer>> find_topic_sharers(const offsets::target& source,
                                                              const source_map& sources);

// Gives the sharer a problem that lasts until it has read those tables again. It must be STOPPED on
// all live nodes.
offsets::result<void> note_erased_rows(const offsets::target& sharer,
                                       const std::vector<std::string>& topics,
                                       const std::string& erased_by);

}  // namespace weir::connect::changes
