// hidden_fields: which fields of a sink's records are hidden by its steps, or on their way to it.
// A sink that keeps rows asks this to find the clear values that it wrote earlier. Pure.
#pragma once

#include "connect/pipeline/stale_readers.hpp"

namespace weir::connect::pipeline {

// The fields that the sink's own steps mask or exclude. Both `topic` and the names are those after
// all steps.
std::vector<std::string> fields_hidden_by(const component& sink, std::string_view topic);

// Whether the sink's records may lack the field because a step or a source leaves it out. A column
// rule does not count if the source's header data::excluded_header reaches the sink unchanged.
bool may_exclude(const component_list& all, const component& sink, std::string_view field);

}  // namespace weir::connect::pipeline
