// own_topic_ledger: remembers the identity and the first offset of each topic that holds the
// worker's state, and describes what a client has done to them. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "connect/kafka/topic_facts.hpp"

namespace weir::connect::stores {

enum class topic_content : std::uint8_t { positions, cuts, state, configs, schemas };

struct own_topic {
    std::string name;
    topic_content content = topic_content::positions;
    kafka::topic_facts facts = {};
};

class own_topic_ledger {
  public:
    // `tools_bootstrap` is for the commands that problems suggest.
    explicit own_topic_ledger(std::string tools_bootstrap)
        : tools_bootstrap_(std::move(tools_bootstrap)) {}

    // False if the text is not what save() returns; the ledger then stays empty.
    bool load(std::string_view text);
    // Empty while no topic has been seen.
    std::string save() const;
    bool knows(std::string_view topic) const { return entries_.contains(std::string(topic)); }

    // Takes all topics that the worker uses now, and returns their problems. `now_ms` is the time
    // of day, because a loss is also reported after a restart.
    std::vector<std::string> review(const std::string& cluster_id,
                                    const std::vector<own_topic>& topics, std::int64_t now_ms);

  private:
    struct entry {
        bool exists = false;
        std::uint32_t id = 0;
        std::int64_t first_offset = -1;
        std::int64_t deleted_ms = 0;
        std::int64_t truncated_ms = 0;
        // These are not saved.
        bool is_seen = false;  // by this process
        bool is_lost_in_this_run = false;
        std::int64_t missing_since_ms = 0;
        int unused_reviews = 0;
    };

    static void compare(entry& known, const own_topic& topic, std::int64_t now_ms);
    void describe_settings(const own_topic& topic, std::vector<std::string>& into) const;

    std::string tools_bootstrap_;
    std::string cluster_id_;
    std::map<std::string, entry> entries_;
};

}  // namespace weir::connect::stores
