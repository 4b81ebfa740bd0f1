// result_search: finds the results that a trace has computed in a transform's output topics.
#pragma once

#include "cli/verbs/trace/steps.hpp"

namespace weir::cli::trace {

struct sought_result {
    step* owner = nullptr;
    connect::data::topic_record record;  // with Avro as JSON
    // The SQL yields nothing, so a record with this key and time contradicts it.
    bool is_unexpected = false;
    bool is_volatile = false;  // two runs of the SQL disagree
    bool is_found = false;
};

// Adds the records to their steps, and corrects the status of each step that the topics do not
// confirm. `sought` is in the order of the input.
void find_results(trace_context& context, std::vector<sought_result>& sought);

}  // namespace weir::cli::trace
