// step_facts: what the type and the options of an `smt` step say about it. Pure.
#pragma once

#include <span>

#include "connect/pipeline/pipeline.hpp"

namespace weir::connect::pipeline {

// Without its Java package.
std::string_view short_type(std::string_view type);

// Whether it may change a record's topic.
bool is_router(const data::transform_step& step);
// Whether it takes the topic from a field or a header of each record.
bool routes_by_content(const data::transform_step& step);
// MaskField and ReplaceField.
bool hides_values(const data::transform_step& step);
// Those, and all other steps after which a row may have other values, such as Cast.
bool changes_values(const data::transform_step& step);
bool is_filter(const data::transform_step& step);
// Whether it unwraps events, drops those of deletes, and keeps their tombstones.
bool needs_tombstones(const data::transform_step& step);
// Whether its predicate is TopicNameMatches.
bool tests_topic(const data::transform_step& step);
// The fields that it masks or excludes.
std::vector<std::string_view> hidden_fields(const data::transform_step& step);
// The fields in `include` of ReplaceField.
std::vector<std::string_view> kept_fields(const data::transform_step& step);

// The topic after these steps; nothing if a router's result does not follow from the topic alone.
std::optional<std::string> routed_name(std::span<const data::transform_step> steps,
                                       std::string topic);
// The items of a connector's option; empty if it is not set.
std::span<const std::string> list_of(const component& of, std::string_view option);

// Its type and its options, except those that choose a topic. Checksums of this text are stored,
// so it must stay the same in all releases.
std::string step_text(const data::transform_step& step, bool includes_predicate);

}  // namespace weir::connect::pipeline
