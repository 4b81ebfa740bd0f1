// steps: the parts of a trace, one file each. They are pure except for the topic_source.
#pragma once

#include "cli/verbs/trace/tree.hpp"

namespace weir::cli::trace {

struct trace_context {
    const trace_request& request;
    topic_source& source;
    budget left = {};
};

// Finds the newest changes of the key.
trace_result find_changes(trace_context& context);

// Each of the following works on the last step of the records, in this order.

// Compares the records with the reader's committed offsets. It precedes the search for results,
// because only the results of committed input must exist.
void check_progress(trace_context& context, const stage& reader, const record_batch& records);
void follow_sql(trace_context& context, const stage& reader, const record_batch& records);
void follow_sink(trace_context& context, const stage& reader, const record_batch& records);
void find_dead_letters(trace_context& context, const stage& reader, const record_batch& records);

// Whether the reader may have begun after a record that its offset has passed.
inline bool may_start_late(const stage& reader) {
    return !reader.component.from_beginning || !reader.component.start_offsets.empty();
}
inline bool skips_without_dlq(const stage& reader) {
    const auto& errors = reader.component.errors;
    return errors.tolerated == connect::pipeline::tolerance::all &&
           errors.dead_letter_topic.empty();
}
// Records that the SQL or smt fails when the trace runs it.
void set_failure(step& current, std::string_view reason);

}  // namespace weir::cli::trace
