// Performs Debezium's signals, between two transactions of the stream (signals/README.md).
#include <algorithm>

#include "connectors/postgres/source/signals/selection.hpp"
#include "connectors/postgres/source/snapshot/request.hpp"
#include "connectors/postgres/source/source.hpp"
#include "connectors/postgres/source/table_reading.hpp"

namespace weir::connectors::postgres {
namespace {

// Waiting signals are written with every position.
constexpr std::size_t waiting_signals_bytes_max = 128 << 10;

// Why the table cannot be read as the signal asks; empty if it can.
std::string why_signal_skips(const table_facts& table, const parsed_signal& signal,
                             const std::string& condition, const backfill_options& options) {
    const auto& key = signal.surrogate_key;
    if (!key.empty() && std::ranges::count(table.of.columns, key, &column::name) == 0)
        return "the surrogate-key " + key + " is not a column of " + table.name();
    if (condition.empty()) return {};
    const auto sql = requested_sql(table, condition, options);
    return sql ? "" : sql.error();
}

}  // namespace

void postgres_source::receive_signal(std::span<const cell> row) {
    const auto json = signal_of_row(row);
    if (json.empty()) return;
    if (const auto signal = parse_signal(json); !signal)
        return host_.warn(signal_label(json) + " was rejected: " + signal.error());
    if (waiting_signals_.size() + json.size() > waiting_signals_bytes_max)
        return host_.warn(signal_label(json) +
                          " was rejected: 128 KiB of signals are waiting; send it again later");
    waiting_signals_.append(json).push_back('\n');
    // The position must pass the row, or a reconnect would receive it again.
    has_request_ = true;
}

void postgres_source::perform_waiting_signals() {
    if (opened_.exporter || opened_.is_former) return;
    while (!waiting_signals_.empty()) {
        const auto json = waiting_signals_.substr(0, waiting_signals_.find('\n'));
        const auto done = perform_signal(json);
        if (done.status == WEIR_RETRY) return;
        if (!done.is_ok()) host_.warn(signal_label(json) + " was rejected: " + done.reason);
        waiting_signals_.erase(0, json.size() + 1);
    }
}

sdk::outcome postgres_source::perform_signal(std::string_view json) {
    const auto signal = parse_signal(json);
    const bool reads = signal && signal->action && adds_tables(*signal->action);
    // The signal may name a table that was created just before it.
    if (reads && !has_fresh_survey_ && !adopt_survey())
        return sdk::retry("the source cannot check its tables");
    has_request_ = true;
    if (!signal) return {WEIR_BAD_RECORD, signal.error()};
    const auto prefix = signal_label(json) + ": ";
    if (!signal->action) {
        auto message = signal->message;
        if (const auto at = message.find("{}"); at != message.npos)
            message.replace(at, 2, to_text(events_->reached().at));
        if (!message.empty()) host_.info(prefix + message);
        return sdk::ok();
    }
    const auto& captured = opened_.captured;
    const auto chosen = select_tables(*signal, captured_tables(captured.tables, captured.via_root));
    if (!chosen) return {WEIR_BAD_RECORD, chosen.error()};
    for (const auto& each : chosen->unmatched)
        host_.warn(std::string(prefix).append(each).append(
            " matches no captured table; write SCHEMA.TABLE or a regular expression"));
    if (chosen->has_unused_filter)
        host_.warn(
            prefix +
            "a table has several filters, and only its first applies; join them with AND or OR");
    if (reads) return queue_signalled(*signal, *chosen, prefix);
    const auto* tables = signal->collections.empty() ? nullptr : &chosen->tables;
    if (control_backfill(*signal->action, tables, prefix).empty())
        host_.warn(prefix + "it applies to no requested back-fill, so it has no effect");
    return sdk::ok();
}

// As in Debezium, a table that cannot be read does not affect the signal's other tables.
sdk::outcome postgres_source::queue_signalled(const parsed_signal& signal,
                                              const signal_selection& chosen,
                                              const std::string& prefix) {
    if (auto why = why_no_backfill(opened_.captured.server); !why.empty()) return sdk::fatal(why);
    const auto options = options_of_backfill(settings_, opened_, columns_);
    const bool blocks = signal.action == queue_action::read_blocking;
    auto kind = backfill_kind::incremental;
    if (events_->reached().backfill_kinds.contains(static_cast<char>(backfill_kind::paused)))
        kind = backfill_kind::paused;
    if (blocks) kind = backfill_kind::blocking;
    backfill_state added;
    for (std::size_t index = 0; index < chosen.tables.size(); ++index) {
        const auto& table = *chosen.tables[index];
        const auto& condition = chosen.conditions[index];
        auto why =
            check_requested(table, condition, blocks || !signal.surrogate_key.empty()).reason;
        if (why.empty()) why = why_signal_skips(table, signal, condition, options);
        if (!why.empty()) {
            host_.warn(prefix + why);
            continue;
        }
        added.tables.push_back({.schema = table.of.schema,
                                .name = table.of.table,
                                .condition = condition,
                                .kind = kind});
    }
    return add_to_backfill(added, prefix);
}

}  // namespace weir::connectors::postgres
