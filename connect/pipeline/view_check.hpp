// view_check: what a pipeline file shows about the tables that stateful transforms read. Pure.
#pragma once

#include "connect/pipeline/reader.hpp"

namespace weir::connect::pipeline {

// The topics that a source writes before its `smt` steps.
std::string pattern_of_source(const component& of);

// A component that names the topic counts before sources whose templates only match it.
std::vector<const component*> writers_of(const pipeline& of, const std::string& topic);

// Whether a Postgres source or a component with `compact` writes the topic.
bool is_table_topic(const pipeline& of, const std::string& topic);

// The exactly_once sources that may write unchanged change events to the inputs of a transform.
std::vector<std::string> capturing_sources(const pipeline& of, const component& view);

// Whether it is a capture, or a transform that reads one directly or through other transforms.
bool writes_captured_rows(const pipeline& of, const component& writer);

// Whether it is a capture that writes rows in place of change events.
bool unwraps_rows(const component& source);
// The same, and those rows do not say whether they are updates.
bool hides_operations(const component& source);

// Whether it is a capture that writes the rows of each table to a topic of their own.
bool keeps_tables_apart(const component& source);

// Whether the step unwraps events. It then drops truncates.
bool may_unwrap(const data::transform_step& step);
// Whether it is a router that adds the table's name to each key. It then drops definitions.
bool extends_keys(const data::transform_step& step);
// Whether it also turns a delete into a row, and drops the tombstone.
bool rewrites_deletes(const data::transform_step& step);
// Whether the step unwraps events, and drops both a delete and its tombstone.
bool leaves_out_deletes(const data::transform_step& step);
// Whether it is a capture whose truncate events may not reach its topics.
bool drops_truncates(const component& source);

// Whether it is a capture whose topics may keep the rows of a truncated table.
bool hides_truncates(const component& source);

// Each component that may write an input of the transform.
std::vector<input_source> input_sources(const pipeline& of, const component& view);

// The outputs of the transform that another component names too.
std::vector<std::string> shared_outputs(const pipeline& of, const component& view);

// Warns of sources whose truncates a stateful transform would miss.
void check_truncates(reading& of);

}  // namespace weir::connect::pipeline
