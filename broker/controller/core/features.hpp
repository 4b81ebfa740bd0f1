// Feature levels (KIP-584): what this program can do, what a new cluster starts with, and whether a
// level may be changed to another. The one table of them; ApiVersions and UpdateFeatures read it.
// Pure.
//
// A feature that the metadata log says nothing of has level 0: it came after the data directory was
// formatted, or was taken back, and stays off until a user upgrades it.
#pragma once

#include <cstdint>
#include <expected>
#include <span>
#include <string>
#include <string_view>

#include "broker/protocol/ids.hpp"

namespace weir::broker::controller {

class metadata_image;

struct feature_range {
    const char* name;
    std::int16_t min_level;
    std::int16_t max_level;
    std::int16_t initial_level;  // finalized when a cluster is formatted; 0: not finalized
};

inline constexpr std::string_view metadata_version_feature = "metadata.version";
inline constexpr std::string_view elr_feature = "eligible.leader.replicas.version";

// All features that a cluster of this node may have. metadata.version 30 is Kafka's 4.3-IV0.
// kraft.version stays at 0: the voters of the quorum are those of the configuration.
inline std::span<const feature_range> known_features() {
    static constexpr feature_range features[] = {
        {"eligible.leader.replicas.version", 0, 1, 1},
        {"group.version", 0, 1, 1},
        {"kraft.version", 0, 0, 0},
        {"metadata.version", 7, 30, 30},
        {"transaction.version", 0, 2, 2},
        // Kafka's brokers may use these two beside Weir's; their APIs are not served.
        {"share.version", 0, 1, 0},
        {"streams.version", 0, 1, 0},
    };
    return features;
}

// Those that clients are shown and may change.
inline std::span<const feature_range> served_features() {
    return known_features().first(known_features().size() - 2);
}

// Whether the feature ranges of a registration include a level. An absent feature has level 0.
template <class Ranges>
bool supports_level(const Ranges& listed, std::string_view name, std::int16_t level) {
    for (const auto& each : listed) {
        if (each.name == name) {
            return level >= each.min_supported_version && level <= each.max_supported_version;
        }
    }
    return level == 0;
}

// How a level is changed; the numbers are those of UpdateFeatures.
enum class feature_change : std::int8_t { upgrade = 1, safe_downgrade = 2, unsafe_downgrade = 3 };

struct feature_update {
    std::string name;
    std::int16_t level = 0;
    std::int8_t type = 1;  // of feature_change, as it came
};

// Why the update is refused, in the words of Kafka's controller `local` (all are
// INVALID_UPDATE_VERSION); nothing when it can be done. metadata.version does not go back over a
// level that changed what is stored, not even unsafely.
std::expected<void, std::string> check_feature_update(const metadata_image& image, node_id local,
                                                      const feature_update& wanted);

}  // namespace weir::broker::controller
