// key_steps: identifies what a source's `smt` steps do to its record keys. Pure.
#pragma once

#include <string>
#include <vector>

#include "connect/data/transform.hpp"

namespace weir::connect::pipeline {

// The value of sdk::key_steps_setting; empty if no step changes the keys or leaves out data.
// Sources store the checksums in it, so they must stay the same in all releases.
// With `fills_nulls`, the converter replaces null with a field's default.
std::string describe_key_steps(const std::vector<data::transform_step>& steps,
                               bool fills_nulls = false);

}  // namespace weir::connect::pipeline
