#include "connect/worker/sink/step_warnings.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/pipeline/view_check.hpp"
#include "connect/worker/task/plugin_task.hpp"

namespace weir::connect::worker {
namespace {

bool converts_types(const data::transform_step& step) {
    const auto type = pipeline::short_type(step.type);
    return type == "Cast$Value" || type == "TimestampConverter$Value";
}

bool takes_events_apart(const data::transform_step& step) {
    const auto type = pipeline::short_type(step.type);
    return type == "Flatten$Value" || type == "ExtractField$Value" || type == "HoistField$Value" ||
           type == "ReplaceField$Value";
}

}  // namespace

bool writes_lake_columns(const pipeline::component& sink) {
    return (sink.traits.declares_files || sink.traits.keeps_rows) && !sink.traits.keeps_tables;
}

step_warnings::step_warnings(const task_setup& setup) : setup_(setup) {
    if (!writes_lake_columns(*setup.component)) return;
    const auto& steps = setup.component->smt;
    warns_of_casts_ = std::ranges::any_of(steps, converts_types);
    // An unwrapping step has its own rules and warnings for deletes and truncates.
    warns_of_events_ = std::ranges::any_of(steps, takes_events_apart) &&
                       std::ranges::none_of(steps, pipeline::may_unwrap);
}

void step_warnings::take_untyped_json(std::string_view topic) {
    if (!std::exchange(warns_of_casts_, false)) return;
    base::log_warn(
        "{}: topic {} is JSON without a schema, so Cast and TimestampConverter see how its values "
        "are encoded, and cannot give a column the requested type; convert it in SQL",
        task_name(setup_), topic);
}

void step_warnings::take_event(std::string_view topic, const data::row_form& result) {
    if (result.is_event() || !std::exchange(warns_of_events_, false)) return;
    base::log_warn(
        "{}: a step turns the change events of topic {} into plain rows, so the sink does not "
        "recognize delete events and truncates; remove the step, or use ExtractNewRecordState",
        task_name(setup_), topic);
}

}  // namespace weir::connect::worker
