// The traits of a capture and of a copy, for components that tests build by hand.
#pragma once

#include "connect/plugin/connector_traits.hpp"

namespace weir::connect::pipeline {

inline constexpr plugin::connector_traits capture_traits = {.captures_database = true,
                                                            .topic_option = "topic"};
inline constexpr plugin::connector_traits copy_traits = {.keeps_tables = true, .keeps_rows = true};

}  // namespace weir::connect::pipeline
