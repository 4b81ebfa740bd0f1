// Formats the figures of `weir top` as JSON. Pure.
#include <fmt/format.h>

#include <cmath>

#include "base/text/lists.hpp"
#include "cli/client/figures.hpp"
#include "cli/client/text_form.hpp"

namespace weir::cli {
namespace {

std::string json_number(const std::optional<double>& value) {
    if (!value || !std::isfinite(*value)) return "null";
    return fmt::format("{:.12g}", *value);
}

std::string placement_json(const connector_figures& of) {
    if (of.placement.empty()) return {};
    const auto tasks = base::join(of.placement, ",", [](const task_placement& task) {
        return fmt::format(R"({{"id":{},"state":{},"worker_id":{}}})", task.id,
                           json_string(task.state),
                           task.worker.empty() ? "null" : json_string(task.worker));
    });
    return fmt::format(R"(,"placement":[{}])", tasks);
}

std::string json_of(const worker_figures& of) {
    return fmt::format(R"({{"worker_id":{},"live":{},"checksum":{},"tasks":{}}})",
                       json_string(of.name), of.is_live, json_string(of.checksum),
                       json_number(of.tasks));
}

std::string json_of(const connector_figures& of) {
    return fmt::format(
        R"({{"name":{},"type":{},"state":{},"tasks":{},"tasks_failed":{},)"
        R"("records_in_per_second":{},"records_out_per_second":{},"batch_ms":{},"lag":{},)"
        R"("errors":{},"retries":{},"skipped":{},"dead_letters":{},"failures":{}{}}})",
        json_string(of.name), json_string(of.kind), json_string(of.state), json_number(of.tasks),
        json_number(of.tasks_failed), json_number(of.records_in), json_number(of.records_out),
        json_number(of.batch_ms), json_number(of.lag), json_number(of.errors),
        json_number(of.retries), json_number(of.skipped), json_number(of.dead_letters),
        json_number(of.failures), placement_json(of));
}

std::string json_of(const std::string& text) {
    return json_string(text);
}

std::string json_of(const capture_figures& of) {
    return fmt::format(R"({{"name":{},"behind_ms":{},"slot_lag_bytes":{},"safe_wal_bytes":{},)"
                       R"("snapshot_rows":{},"snapshot_rows_estimated":{},"snapshot_running":{}}})",
                       json_string(of.name), json_number(of.behind_ms),
                       json_number(of.slot_lag_bytes), json_number(of.safe_wal_bytes),
                       json_number(of.snapshot_rows), json_number(of.snapshot_rows_estimated),
                       of.snapshot_running);
}

std::string json_of(const topic_figures& of) {
    return fmt::format(R"({{"name":{},"partitions":{},"records_in_per_second":{},"log_bytes":{}}})",
                       json_string(of.name), json_number(of.partitions), json_number(of.records_in),
                       json_number(of.bytes));
}

std::string json_of(const operator_figures& of) {
    return fmt::format(R"({{"name":{},"keys":{},"bytes":{}}})", json_string(of.name),
                       json_number(of.keys), json_number(of.bytes));
}

std::string json_of(const state_figures& of);

template <class Items>
std::string json_list(const Items& items) {
    const auto out = base::join(items, ",", [](const auto& each) { return json_of(each); });
    return fmt::format("[{}]", out);
}

std::string json_of(const state_figures& of) {
    return fmt::format(R"({{"name":{},"operators":{},"watermark_seconds":{},"watermark_holder":{},)"
                       R"("late_records":{},"rebuilds":{}}})",
                       json_string(of.name), json_list(of.operators),
                       json_number(of.watermark_seconds),
                       of.holder.empty() ? "null" : json_string(of.holder),
                       json_number(of.late_records), json_number(of.rebuilds));
}

}  // namespace

std::string json_of(const figures& what) {
    const auto group = what.workers.empty()
                           ? ""
                           : fmt::format(R"(,"workers":{},"files_agree":{})",
                                         json_list(what.workers), what.files_agree);
    return fmt::format(R"({{"connectors":{},"total":{},"captures":{},"topics":{},"problems":{},)"
                       R"("broker":{{"bytes_in_per_second":{},"bytes_out_per_second":{}}},)"
                       R"("states":{}{}}})"
                       "\n",
                       json_list(what.connectors), json_of(what.total), json_list(what.captures),
                       json_list(what.topics), json_list(what.problems), json_number(what.bytes_in),
                       json_number(what.bytes_out), json_list(what.states), group);
}

}  // namespace weir::cli
