// partition_change: computes the record that takes a partition to a wanted ISR and assignment,
// with the election, the eligible leader replicas (KIP-966) and the end of a reassignment that
// follow from it. Pure. Every change of an existing partition is made here.
#pragma once

#include <optional>

#include "broker/controller/core/metadata_image.hpp"

namespace weir::broker::controller {

// The directory ids with a meaning of their own (KIP-858).
inline constexpr base::uuid migrating_directory{.high = 0, .low = 0};
inline constexpr base::uuid unassigned_directory{.high = 0, .low = 1};
inline constexpr base::uuid lost_directory{.high = 0, .low = 2};

struct change_rules {
    std::int32_t min_insync_replicas = 1;
    bool allows_unclean = false;
    bool prefers_first = false;   // the first replica replaces a working leader
    node_id lost_data = no_node;  // a broker that may have lost committed records
};

// `wanted` is `current` with another ISR, assignment, directories or recovery state. The result has
// neither topic nor partition set, and is empty if nothing changes.
std::optional<protocol::partition_change_record> change_partition(const metadata_image& image,
                                                                  const partition_image& current,
                                                                  partition_image wanted,
                                                                  const change_rules& rules);

// Whether the directory of a replica is usable on its broker.
bool is_online(const metadata_image& image, const partition_image& partition, node_id replica);
// The directories for these replicas: those that `before` has, or the default of each broker.
std::vector<base::uuid> directories_for(const metadata_image& image, const node_list& replicas,
                                        const partition_image& before = {});
// `nodes` without those in `excluded`.
node_list without(node_list nodes, const node_list& excluded);

}  // namespace weir::broker::controller
