// sink_steps: what the options of a sink do to the changes of one topic. Pure.
#pragma once

#include <map>

#include "connect/pipeline/pipeline.hpp"

namespace weir::connect::pipeline {

// Whether the step's predicate rejects this input, under the name that earlier steps give it.
bool skips_input(const component& of, std::size_t index, const std::string& topic);

struct sink_filters {
    // Of the options that leave out changes or values; 0 if there are none. Sinks store it, so it
    // must stay the same in all releases.
    std::uint32_t checksum = 0;
    bool changes_values = false;
    // The fields in primary.key.fields. Rows with equal values in them overwrite each other.
    std::vector<std::string> key_fields = {};
};
// Steps whose predicate excludes `topic` do not count. Without a topic, all count.
sink_filters filters_of(const component& sink, std::string_view topic = {});

// Of the options that decide which records are bad. Never 0. Sinks store it, as the one above.
std::uint32_t decoding_checksum(const component& sink, std::string_view topic);

bool applies_deletes(const component& sink);
// Whether it is a Postgres sink that deletes the row with the key of a tombstone.
bool deletes_by_key(const component& sink);

// Whether it is a sink that masks or leaves out fields.
bool has_field_masks(const component& sink);
// Whether it is a Postgres sink that writes all fields of a record's key as columns.
bool writes_input_key(const component& sink, bool is_of_view);
// The same, but primary.key.fields may select some members of that key.
bool writes_key_members(const component& sink, bool is_of_view);
// Whether a step masks or excludes this field of the key.
bool hides_key_field(const component& sink, std::string_view name);
struct topic_change {
    std::string former;
    std::string now;
};
// Describes what the sink leaves out of the former topic, but would write from the other one.
std::optional<std::string> find_lost_omission(const component& sink, const topic_change& topics);
// The fields of the topic's rows that the sink hides. Empty if the sink writes only listed fields,
// because a renamed one is then left out anyway.
std::vector<std::string> hidden_inputs(const component& sink, std::string_view topic);
// The fields that field.include.list and the `include` of steps name.
std::vector<std::string> listed_inputs(const component& sink, std::string_view topic);

// For each field of the value that a step may rename: its last name, and the one in the input.
std::map<std::string, std::string, std::less<>> renamed_fields(const component& sink);

// A hidden column of a change event that the sink's Flatten or `add.fields` gives another name.
struct event_copy {
    std::string side;  // "before" or "after"
    std::string column;
    std::string name;  // which the sink does not hide
};
std::vector<event_copy> unhidden_copies(const component& sink, std::string_view topic);

// Whether the table of a record follows from its topic after the steps, and all records of an input
// get the same one.
bool names_table_by_topic(const component& sink, bool is_event);

// Its steps that change a record's topic.
std::vector<data::transform_step> routers_of(const component& sink);

}  // namespace weir::connect::pipeline
