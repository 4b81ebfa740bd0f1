// view_topics: tells a stateful transform what the cluster says about its topics, and notices when
// that changes. Belongs to the thread of its run.
#pragma once

#include "connect/worker/cuts/cut_input.hpp"
#include "connect/worker/view/source_changes.hpp"
#include "connect/worker/view/view_output.hpp"

namespace weir::connect::worker {

class view_topics {
  public:
    view_topics(const task_setup& setup, data::stateful_transform& transform, cut_input& cluster)
        : setup_(setup), transform_(transform), cluster_(cluster) {}

    // Assigns all partitions to the transform. Returns what it must wait for; empty if nothing.
    std::expected<std::string, run_end> assign();
    // For a forecast: does not wait. Returns the inputs that do not exist.
    std::expected<std::string, run_end> assign_existing();
    // What to add if the wait lasts.
    std::string advice() const;
    // Why a table lacks the deletes of its source; empty if none does.
    std::string problem();
    const std::vector<data::partition_facts>& facts() const { return facts_; }
    // Sorted by topic and partition.
    const std::vector<data::input_partition*>& partitions() const { return partitions_; }
    std::uint32_t id_of(std::string_view topic) const;
    // True if partitions were added. A topic that was deleted or recreated ends the run.
    std::expected<bool, run_end> watch(view_output& output);

  private:
    using fact_list = std::vector<data::partition_facts>;
    fact_list inputs_in(const std::vector<kafka::topic_info>& topics, std::string& missing) const;
    std::optional<core::partition_offsets> query(const fact_list& facts, cut_input::bound which);
    bool add_ids_and_offsets(fact_list& facts);
    bool add_starts(fact_list& facts);
    std::string add_kinds(fact_list& facts);
    // True if it has changed the facts.
    bool update_changes(data::partition_facts& facts) const;
    std::vector<const core::unwrapped_changes*> changes_behind(
        const pipeline::input_source& source) const;
    bool has_had_delete(const pipeline::input_source& source) const;
    bool add_ends(fact_list& facts);
    std::expected<std::string, run_end> assign(fact_list facts);
    read_result pass_facts();
    void report_lost_records();

    const task_setup& setup_;
    data::stateful_transform& transform_;
    cut_input& cluster_;
    std::string missing_;  // at the last assign()
    std::string hint_;     // about the first of them
    fact_list facts_;
    std::vector<data::input_partition*> partitions_;
    std::int64_t watched_count_ = 0;
    source_changes stored_changes_;
};

}  // namespace weir::connect::worker
