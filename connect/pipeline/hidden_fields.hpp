// hidden_fields: which fields of a sink's records are hidden by its steps, or on their way to it.
// A sink that keeps rows asks this to find the clear values that it wrote earlier. Pure.
#pragma once

#include "connect/abi/plugin.h"
#include "connect/pipeline/stale_readers.hpp"

namespace weir::connect::pipeline {

// What the sink's own steps do to it.
weir_field_hiding hiding_of(const component& sink, const input_field& field);

// Whether the sink's records may lack it because an earlier component leaves it out. A pattern in a
// column rule does not count if the header data::excluded_header reaches the sink unchanged.
bool may_exclude(const component_list& all, const component& sink, const input_field& field);
// Whether rows may have other values in the field than their keys, because of a column rule, a step
// or stateless SQL on their way through the sink. True in case of doubt.
bool may_change(const component_list& all, const component& sink, const input_field& field);

// The columns of a source's tables that this step of its `smt` may mask or exclude.
std::vector<std::string> hidden_columns(const component& source, const data::transform_step& step);
// The only columns that the step at this index keeps; empty if it has no such list.
std::vector<std::string> kept_columns(const component& source, std::size_t index);

}  // namespace weir::connect::pipeline
