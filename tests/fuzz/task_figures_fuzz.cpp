// What the console reads from the status topic: any problem and any figures of a task give valid
// JSON. Input: the problem, a newline and the figures.
#include "cli/console/pipeline/component.hpp"
#include "cli/console/pipeline/graph.hpp"
#include "cli/console/pipeline/history.hpp"
#include "cli/console/pipeline/problems.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {

std::vector<base::bytes> seeds() {
    constexpr std::string_view text =
        "busy (for 1m06s, since 2026-03-02T09:14:07Z; 9 records waiting)\n"
        R"({"in":1e308,"started_ms":1,"details":{"reads":["a",1,2.5,-1],"writes":["b",1,2,3],)"
        R"("tables":["t",1,-1]},"samples":[{"name":"weir_transform_state_keys","value":2}]})";
    return {output().put_bytes(base::as_bytes(text)).take()};
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir::cli::console;
    const std::string text(data, data + size);
    const auto end = text.find('\n');
    component_reading component{.view = {.name = "c"}};
    component.view.tasks.push_back({.worker_id = "w", .trace = text.substr(0, end)});
    component.figures.push_back(json::parse(text.substr(end + 1)).value_or(json()));

    problem_list problems;
    auto out = component_summary(component, problems.add(component, 0));
    out.set("problems", problems.to_json());
    add_component_details(component, out);
    pipeline_graph graph({&component, 1});
    graph.bundle();
    graph.write(out);
    flow_history history;
    for (const auto now_ms : {1, 2})
        history.add({&component, 1}, {.steady_ms = now_ms});
    out.set("history", history.to_json("c"));
    require(json::parse(out.dump()).has_value());
    return 0;
}
