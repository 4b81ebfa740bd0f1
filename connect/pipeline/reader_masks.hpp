// reader_masks: finds a sink whose mask or filter names a topic, and would miss the same data in
// the topic that an edit of its writer has chosen. Pure.
#pragma once

#include "connect/pipeline/stale_readers.hpp"

namespace weir::connect::pipeline {

// The topics that its definition names, unless it is a Postgres source.
std::vector<former_topic> named_outputs(const component& writer);

// Why `writer` may not run; empty if it may.
std::string check_reader_masks(const component_list& all, const component& writer,
                               std::span<const former_topic> former);

}  // namespace weir::connect::pipeline
