// plan: what a trace needs to know of a pipeline. A worker passes it to its job as JSON, so that
// the trace uses the components that run, even if the file has been edited since. Pure.
#pragma once

#include "base/json/value.hpp"
#include "connect/pipeline/pipeline.hpp"

namespace weir::cli::trace {

using connect::pipeline::component_kind;
using json = base::json::value;

struct stage {
    connect::pipeline::component component = {};
    std::string state = {};  // as in Connect; empty: unknown
    std::string problem = {};
    bool is_defined = true;     // false: only its name and kind are known
    bool has_secrets = false;   // in program_text(), so what it computes is not shown
    bool only_updates = false;  // a sink that ignores rows which its target lacks
    bool ignores_deletes = false;

    // Call it for the connector and for each task. The first trouble is kept.
    void add_status(std::string_view task_state, std::string_view trace);
    // Sets the two flags above from the component's settings.
    void note_ignored_changes();
    // Such as "is paused"; empty if it runs well or its state is unknown.
    std::string trouble() const;
    // Its SQL and the options of its smt steps.
    std::string program_text() const;
};

// Leaves `source` unchanged; it is not const because writing and reading share their code.
json describe_stage(stage& source);
// Takes an array of such descriptions.
std::vector<stage> read_plan(const json& plan);

}  // namespace weir::cli::trace
