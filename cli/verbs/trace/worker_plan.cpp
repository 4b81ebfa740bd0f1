#include "cli/verbs/trace/worker_plan.hpp"

#include "base/log_hiding.hpp"
#include "cli/verbs/trace/plan.hpp"
#include "connect/herder/member.hpp"

namespace weir::cli::trace {

json plan_of(const connect::herder::member& worker,
             const std::vector<connect::herder::connector_view>& connectors) {
    const stage undefined;
    auto out = json::array();
    for (const auto& view : connectors) {
        const auto local = worker.components.find(view.name);
        const bool is_defined = local && local->failure.empty();
        stage next{.component = is_defined ? *local->component : undefined.component,
                   .is_defined = is_defined};
        next.component.name = view.name;
        next.component.kind = connect::herder::kind_of(view.type);
        if (is_defined) {
            next.note_ignored_changes();
            const auto text = next.program_text();
            next.has_secrets =
                base::without_texts(worker.secrets.remove_from(text), local->hidden) != text;
        }
        next.add_status(view.state, view.trace);
        for (const auto& task : view.tasks)
            next.add_status(task.state, task.trace);
        out.push_back(describe_stage(next));
    }
    return out;
}

}  // namespace weir::cli::trace
