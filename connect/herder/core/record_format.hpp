// Reads and writes the records of the config topic and the status topic (../FORMAT.md). Pure.
// A reader returns nothing for a value that is damaged, too large or of a later version.
#pragma once

#include <string_view>

#include "connect/herder/core/history.hpp"

namespace weir::connect::herder::core {

enum class record_type : std::uint8_t {
    // The config topic:
    connector,
    target,
    restart,
    logger,
    member,
    offer,
    history,
    masks,
    refusal,
    assignment,
    balance,
    // The status topic:
    heartbeat,
    report,
    topic,
    call,
};

struct record_key {
    record_type type = record_type::balance;
    std::string_view scope = {};  // a member's id or incarnation, a topic, or a call's id
    std::string_view name = {};   // of a component or a logger
};

struct member_record {
    std::string incarnation;
    std::string address;
    bool is_present = true;
    bool is_drained = false;         // it has left after stopping its tasks
    time_ms session_timeout_ms = 0;  // 0 without heartbeats
    std::string converters = {};     // see member_options
    // It records its definitions in the histories, and its offers list its whole file.
    bool keeps_history = false;
};

// Where one task belongs. If the ids differ, `owner` has to stop the task so that `next` can start
// it. `next` is empty if the task runs nowhere afterwards.
struct slot {
    std::string owner;
    std::string next;

    bool is_moving() const { return owner != next; }
    bool operator==(const slot&) const = default;
};

// The tasks of one component on one member.
struct component_report {
    std::int64_t performed = -1;  // the component_image::version() that the member has acted on
    std::vector<task_report> tasks;
};

struct call_record {
    std::string to;  // an incarnation; empty in an answer
    std::string body;
};

bool is_valid_name(std::string_view name);
bool is_valid_scope(std::string_view scope);

std::string write_key(const record_key& key);
// The result refers to `text`.
std::optional<record_key> read_key(std::string_view text);
// An empty `value` adds a tombstone.
void add_record(records& out, const record_key& key, std::string_view value = {});

// Without the name and the revision.
std::string write_definition(const definition& component);
std::optional<definition> read_definition(std::string_view text);
// Empty for `running`, which is stored as a tombstone.
std::string write_target(target_state target);
std::optional<target_state> read_target(std::string_view text);
std::string write_restarts(const std::vector<std::int32_t>& counts);
std::optional<std::vector<std::int32_t>> read_restarts(std::string_view text);
std::string write_level(std::string_view level);
std::optional<std::string> read_level(std::string_view text);
std::string write_member(const member_record& member);
std::optional<member_record> read_member(std::string_view text);
std::string write_history(const history& known);
std::optional<history> read_history(std::string_view text);
// `text` is that of pipeline::mask_history. Reading returns an empty text for a bad value.
std::string write_masks(std::string_view text);
std::string read_masks(std::string_view value);
// Empty if there are no slots. `was` is that of the definition that the tasks run with.
std::string write_assignment(const std::vector<slot>& slots, std::string_view was = {});
std::optional<std::vector<slot>> read_assignment(std::string_view text);
std::string read_assignment_was(std::string_view text);
// The value of a record whose key says everything.
std::string write_marker();

std::string write_heartbeat(time_ms sent_at);
std::optional<time_ms> read_heartbeat(std::string_view text);
// Shortens problems and omits figures that would make the record too large.
std::string write_report(const component_report& report);
std::optional<component_report> read_report(std::string_view text);
std::string write_call(const call_record& message);
std::optional<call_record> read_call(std::string_view text);

}  // namespace weir::connect::herder::core
