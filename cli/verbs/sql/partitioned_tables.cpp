#include "cli/verbs/sql/partitioned_tables.hpp"

#include <algorithm>

namespace weir::cli::verbs {

text_result<cuts::partition_lists> find_partitions(const cluster_access& cluster,
                                                   std::vector<std::string> names,
                                                   const std::optional<wanted_time>& as_of) {
    const auto reader = topic_reader::open({.cluster = cluster, .optional_topics = names});
    if (!reader) return std::unexpected(reader.error());
    for (const auto& [partition, range] : (*reader)->parts()) {
        if (range.end > 0) std::erase(names, partition.first);
    }
    std::erase_if(names, [&](const auto& each) { return !cluster.rights.may_read(each); });
    cuts::partition_lists out;
    if (names.empty()) return out;
    const bool is_past = as_of && !as_of->is_now;
    cuts::partition_listing listing;
    // A login that may not read these lists gets the message for a missing topic.
    (void)read_to_end(own_topic_plan(cluster, cuts::cuts_topic),
                      [&](const connect::kafka::message& each) {
                          if (each.key && each.value)
                              listing.take(base::as_text(*each.key), base::as_text(*each.value));
                          return true;
                      });
    out = listing.lists();
    if (is_past) {
        cut_history history({});
        if (auto read = read_history(cluster, history); !read) return std::unexpected(read.error());
        for (auto& [table, topics] : history.partitions_at(as_of->time_us))
            out[table] = std::move(topics);
    }
    std::erase_if(out, [&](const auto& each) {
        return each.second.empty() || std::ranges::count(names, each.first) == 0;
    });
    return out;
}

}  // namespace weir::cli::verbs
