// key_steps: identifies what a source's `smt` steps do to its record keys. Pure.
#pragma once

#include <string>
#include <vector>

#include "connect/data/transform.hpp"

namespace weir::connect::pipeline {

// Empty if no step changes the keys. Sources store it, so it must stay the same in all releases.
std::string key_steps_checksum(const std::vector<data::transform_step>& steps);

}  // namespace weir::connect::pipeline
