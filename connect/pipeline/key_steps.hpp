// key_steps: identifies what a source's `smt` steps do to its record keys. Pure.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "connect/data/transform.hpp"

namespace weir::connect::pipeline {

// The value of sdk::key_steps_setting; empty if no step changes the keys or leaves out data.
// Sources store the checksums in it, so they must stay the same in all releases.
// With `fills_nulls`, the converter replaces null with a field's default.
std::string describe_key_steps(const std::vector<data::transform_step>& steps,
                               bool fills_nulls = false);

// The values of sdk::topic_routing_setting and sdk::key_routing_setting; empty if no step changes
// that part of a record. Sinks store them, so they must stay the same in all releases.
std::string topic_routing_of(std::span<const data::transform_step> steps);
std::string key_routing_of(std::span<const data::transform_step> steps);

}  // namespace weir::connect::pipeline
