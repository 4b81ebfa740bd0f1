// cut_reach: how far the cuts of a captured database reach through a pipeline's transforms. Pure.
#pragma once

#include "connect/pipeline/pipeline.hpp"

namespace weir::connect::pipeline {

// Why a stateless transform cannot carry cuts, such as "has several tasks"; empty if it can.
std::string_view why_drops_cuts(const component& transform);

// One sentence for each stateful transform or Postgres sink whose tables have no common cuts.
std::vector<std::string> consistency_notes(const pipeline& of);

}  // namespace weir::connect::pipeline
