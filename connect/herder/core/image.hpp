// group_image: what a member knows from its file and the two topics. Pure.
//
// The image depends only on the last record of each key, even if that record is unreadable. So all
// members agree, whether they read a topic before or after its compaction.
#pragma once

#include <map>
#include <set>

#include "connect/herder/core/effects.hpp"
#include "connect/herder/core/record_format.hpp"

namespace weir::connect::herder::core {

// The offset of a record plus one; 0 if there is no record.
using position = std::int64_t;

struct member_image : member_record {
    position written_at = 0;
    // On this member's clock: when it read the record, and when it read a later heartbeat. Records
    // arrive without a time, so these are empty until the next step.
    std::optional<time_ms> read_at;
    std::optional<time_ms> heard_at;
};

// A component in a member's file.
struct offer {
    definition component;
    position written_at = 0;
};

// What the config topic says about a component.
struct component_config {
    std::optional<definition> connector;  // it has no tasks if its record is unreadable
    std::map<std::string, offer> offers;  // by member id
    std::set<std::string> refusals;       // ids of the members that cannot load the connector
    std::string own_offer;                // the value of this member's offer
    target_state target = target_state::running;
    std::vector<std::int32_t> restart_counts;  // by task
    std::vector<slot> slots;                   // by task
    std::string slots_was;                     // `was` of the definition that they run with
    std::string masks;                         // see herder_core::masks_of()
    position connector_at = 0;
    position history_at = 0;
    position target_at = 0;
    position restart_at = 0;
    position slots_at = 0;
};

// This member's part of a component.
struct local_part {
    // The last order:
    std::int64_t sequence = 0;
    task_numbers tasks;
    target_state target = target_state::running;
    std::int64_t revision = 0;
    bool is_from_file = false;
    std::string was;
    std::int64_t load_sequence = 0;  // of the last order that had a definition to load
    std::vector<std::int32_t> restart_counts;

    std::int64_t observed_sequence = 0;
    component_report report;
    std::string warning;  // the last one logged

    bool is_order_pending() const { return observed_sequence < sequence; }
    bool is_idle() const { return tasks.empty() && report.tasks.empty() && !is_order_pending(); }
};

struct component_image : component_config {
    std::optional<definition> in_file;                // of this member
    std::string wanted_offer;                         // `in_file` as the value of an offer
    std::string pinned_to;                            // see broker_view::pinned
    std::map<std::string, component_report> reports;  // of other members, by incarnation
    std::set<std::string> topics;
    bool is_refused = false;  // by this member
    // Kept if its record is lost, so that members write it again. Nobody deletes that record.
    history editions;
    local_part local;

    // Identifies the records that the owners have to act on.
    position version() const;
    bool is_defined() const { return in_file || connector || !offers.empty(); }
    bool is_unreadable() const { return connector && connector->tasks == 0; }
    bool is_moving() const;
    // The definition that this member would run; null if only others can run the component.
    const definition* runnable() const;
};

struct group_image {
    member_options self;
    std::map<std::string, member_image> members;        // by id
    std::map<std::string, component_image> components;  // by name
    position end = 0;                                   // of the last config record
    position balanced_at = 0;
    position assigned_at = 0;
    std::int64_t file_modified_ms = 0;
    // For each `was` that this process has seen: that name, and the names that have used it.
    std::map<std::string, std::set<std::string>> renames;
    bool is_loaded = false;
    bool has_joined = false;  // this process is or was a member
    // The tasks whose owner has died and may have left a transaction open.
    std::vector<orphan> orphans;
    // If alone: the ids of the members that have joined a group on this topic since the start.
    std::set<std::string> rivals;
    // The topic had connectors when it was reset, and no connector's record has been read since.
    bool may_have_lost_connectors = false;

    // Since the last step:
    std::set<std::string> changed;
    std::set<std::string> redefined;

    void set_file(std::vector<definition> file);
    void set_pins(const text_pairs& pinned);
    // `value` is empty for a tombstone. Returns whether it was readable.
    bool apply_config(const record_key& key, std::string_view value, position at);
    void clear_config();
    // Adds the component if it is missing, and marks it as changed.
    component_image& edit(std::string_view name);
    void note_rename(const std::string& name, const std::string& was);
    // Marks the components that share their state with a changed one as changed.
    void spread_changes();
    void erase_if_empty(const std::string& name);

    bool is_alone() const { return self.mode == group_mode::alone; }
    bool is_member() const;
    // Null unless the member is present.
    const member_image* present(const std::string& id) const;
    // Whether a present member is of a release that keeps no histories.
    bool has_earlier_release() const;
    bool has_incarnation(std::string_view incarnation) const;
    // Empty if the name is unknown.
    const component_image& component(const std::string& name) const;
    // See herder_core::find().
    const definition* definition_of(const component_image& component) const;
    // The definition in the file of this member or of a present one; null if there is none.
    const definition* in_present_file(const component_image& component) const;
    // Whether a node without a herder runs the component.
    bool runs_outside(const component_image& component) const;
    // Null if the member is absent or has not reported.
    const component_report* report_of(const component_image& component,
                                      const std::string& member_id) const;
};

// Null if the report does not list the task.
const task_report* find_task(const component_report& report, std::size_t task);

}  // namespace weir::connect::herder::core
