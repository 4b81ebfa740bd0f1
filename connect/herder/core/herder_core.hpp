// herder_core: decides what this member runs and in which state, from its pipeline file, the config
// topic and the status topic. Pure and not thread safe.
//
// The driver passes in events, then calls step() and performs the effects. It also calls step()
// about every 100 ms in a group. To write to the config topic, the driver takes the transactional
// id, applies the topic up to its end, and commits the records of decide() or plan(). Those records
// take effect only when they are read back.
#pragma once

#include <memory>
#include <string_view>

#include "connect/herder/core/change.hpp"
#include "connect/herder/core/effects.hpp"
#include "connect/herder/core/status.hpp"

namespace weir::connect::herder::core {

// The functions by which a request changes the core are noexcept: the process must end if one of
// them fails halfway.
class herder_core {
  public:
    explicit herder_core(member_options options);
    ~herder_core();
    herder_core(const herder_core&) = delete;
    herder_core& operator=(const herder_core&) = delete;

    // The components of this member's file, at the start and after each reload. `modified_ms` is
    // the wall time at which the file was written.
    void set_file(std::vector<definition> components, std::int64_t modified_ms = 0);
    // A committed record. Offsets that were applied before are ignored.
    void apply_config(const record& stored, std::int64_t offset);
    // For a member that is alone and may not write the topic: a record of set_target, restart,
    // set_log_level or forget that holds until the process ends.
    void apply_unstored(const record& unstored) noexcept;
    // The config topic has been read to its end, or does not exist. Nothing starts before this.
    void config_loaded();
    // The config topic is read again from its start, because it was replaced or tombstones may have
    // been missed. Tasks continue until config_loaded().
    void reset_config();
    void apply_status(const record& stored);
    // The same for the status topic. Each member publishes its status again.
    void reset_status();
    void set_brokers(broker_view brokers);
    // The tasks of a component that exist on this member, in ascending order, including those that
    // are still stopping.
    // `sequence` is that of the last order that the worker had received when it listed them. Call
    // it after each order, also one without tasks, and whenever a task's report changes.
    void observe(const std::string& name, std::int64_t sequence,
                 std::vector<task_report> tasks) noexcept;
    // Whether this member cannot load a stored connector, so that others should run it.
    void set_refused(const std::string& name, bool is_refused);
    // Stops all tasks, then hands them over. See has_left().
    void leave();

    // Cheap if the topic is already listed.
    void use_topic(const std::string& name, std::string_view topic) noexcept;
    void reset_topics(const std::string& name) noexcept;
    // Sends `body` to the owner of the first task, which may be this member. Returns the call's id,
    // or nothing if there is no owner or the body is too large. Delivery is at most once.
    std::optional<std::string> start_call(const std::string& name, std::string_view body) noexcept;
    void answer_call(const call& answer);
    // Call it after the answer or a timeout.
    void end_call(const std::string& id) noexcept;

    // `now` is from a monotonic clock. The cost depends on what has changed.
    [[nodiscard]] effects step(time_ms now);

    [[nodiscard]] decision decide(const change& request) const;
    // The records that join, leave, remove dead members and assign tasks. May be empty.
    [[nodiscard]] records plan() const;

    // Whether a run of the task may begin. Ask after the run has taken its transactional id and
    // the config topic has then been applied up to its end.
    bool owns(const std::string& name, std::int32_t task) const;
    bool has_left() const;
    // Whether no file and no connector has the name, and no member still runs a task of it.
    bool is_unused(const std::string& name) const;
    // See precedence.hpp.
    std::string successor_of(const std::string& name) const;
    std::string other_holder(const std::string& name, const std::string& stored_under) const;
    bool is_outdated(const definition& defined) const;

    // Of all components of the group; sorted.
    std::vector<std::string> names() const;
    // The definition in this member's file, else in another member's, else the stored connector.
    // Null if there is none. Valid until the next call of a function that is not const.
    const definition* find(const std::string& name) const;
    // The stored connector, also if a file has the name. Otherwise like find().
    const definition* find_stored(const std::string& name) const;
    // Without `config` and `version`. Nothing if find() is null.
    std::optional<connector_view> status_of(const std::string& name) const;
    target_state target_of(const std::string& name) const;
    // What pipeline::mask_history knows of the definition that last ran in the group; may be empty.
    std::string masks_of(const std::string& state_name) const;
    // Whether every owner has performed the latest change, and no task is moving. If the target is
    // `stopped`, all tasks have also ended, so the offsets may be changed.
    bool is_settled(const std::string& name) const;
    // Sorted.
    std::vector<std::string> topics_of(const std::string& name) const;
    group_status status() const;
    std::vector<std::string> hazards() const;

  private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace weir::connect::herder::core
