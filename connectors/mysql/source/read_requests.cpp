#include "connectors/mysql/source/read_requests.hpp"

#include <algorithm>

#include "connect/cdc/events/record_key.hpp"
#include "connect/cdc/requests/selection.hpp"
#include "connectors/mysql/server/catalog.hpp"

namespace weir::connectors::mysql {
namespace {

// They are stored with each of the table's chunks.
constexpr std::size_t reads_per_table_max = 100;

sdk::outcome invalid_request(std::string reason) {
    return {WEIR_BAD_RECORD, std::move(reason)};
}

}  // namespace

read_requests::table_list read_requests::list_tables() const {
    table_list out;
    for (auto& [name, table] : task_.tables.all()) {
        if (!table.is_present) continue;
        out.names.push_back({name.database, name.table});
        out.states.push_back(&table);
    }
    return out;
}

std::expected<pending_read, std::string> read_requests::plan_read(table_state& table,
                                                                  const std::string& condition,
                                                                  bool accepts_duplicates) {
    const auto name = "table " + table.name.text();
    if (table.reads.size() >= reads_per_table_max)
        return std::unexpected(name + " has too many waiting reads; wait for them");
    const auto& options = task_.settings.events;
    const bool is_exact = options.format == cdc::event_format::exact;
    // The catalog may be ahead of the stream, so its definition must not become the table's.
    table_state known = {
        .name = table.name, .id = table.id, .definition = table.definition, .rules = table.rules};
    if (!known.definition) {
        auto now = describe_table(*task_.server, table.name);
        if (!now || now->definition.columns.empty())
            return std::unexpected(name + " cannot be read" + (now ? "" : ": " + now.error().text));
        known.definition = std::move(now->definition);
    }
    const auto relation = events_.describe(known);
    const bool needs_key = is_exact ? !condition.empty() : !accepts_duplicates;
    if (needs_key &&
        (is_exact ? known.definition->key.empty() : record_key(relation, options).empty()))
        return std::unexpected(name +
                               " has no key, so its rows would be duplicated; add a primary key, "
                               "or use format = \"exact\" and no condition");
    if (condition.empty())
        return pending_read{.kind = read_kind::requested,
                            .truncates = is_exact && table.topic.has_extra_rows};
    const auto sql = condition_sql(condition, task_.writer->schema_of(relation), options.columns);
    if (!sql) return std::unexpected(sql.error());
    if (const auto planned = task_.server->execute("SELECT 1 FROM " + quoted_name(table.name) +
                                                   " WHERE " + *sql + " LIMIT 0");
        !planned)
        return std::unexpected("invalid condition for " + name + ": " + planned.error().text);
    return pending_read{read_kind::requested, condition};
}

void read_requests::control(table_state& table, cdc::queue_action action,
                            std::vector<cdc::backfill_entry>& changed) {
    using enum cdc::queue_action;
    const auto count = changed.size();
    const auto applies = [&](const pending_read& each) {
        return (each.kind == read_kind::requested && action != resume) ||
               (each.kind == read_kind::paused && action != pause);
    };
    for (auto& each : table.reads) {
        if (!applies(each)) continue;
        changed.push_back({table.name.database, table.name.table, each.condition,
                           action == stop    ? "stopped"
                           : action == pause ? "paused"
                                             : "waiting"});
        if (action == stop)
            history_.end(table, each, "it was stopped on request");
        else
            each.kind = action == pause ? read_kind::paused : read_kind::requested;
        if (action != pause || !each.condition.empty()) continue;
        each.was_paused = !each.after.empty();
        table.topic.is_unfinished = true;
    }
    if (action == stop) std::erase_if(table.reads, applies);
    if (changed.size() > count) task_.tables.add_read(table, {read_kind::definition});
}

sdk::outcome read_requests::perform(const cdc::snapshot_request& request,
                                    std::vector<cdc::backfill_entry>& changed) {
    if (request.signal) return perform_signal(*request.signal);
    const auto tables = list_tables();
    const auto chosen = match_request(request, tables.names);
    if (!chosen) return invalid_request(chosen.error());
    if (!adds_tables(request.action)) {
        for (const auto index : *chosen)
            control(*tables.states[index], request.action, changed);
        return changed.empty()
                   ? sdk::fatal("the action applies to no requested back-fill of these tables")
                   : sdk::ok();
    }
    std::vector<pending_read> reads;
    for (const auto index : *chosen) {
        auto read = plan_read(*tables.states[index], request.condition, false);
        if (!read) return invalid_request(read.error());
        reads.push_back(std::move(*read));
    }
    for (std::size_t index = 0; index < reads.size(); ++index) {
        auto& table = *tables.states[(*chosen)[index]];
        task_.tables.add_read(table, std::move(reads[index]));
        task_.host.info("a back-fill of " + table.name.text() + " was requested");
        changed.push_back({table.name.database, table.name.table, request.condition});
    }
    return sdk::ok();
}

void read_requests::receive(const std::string& json) {
    if (const auto done = json.empty() ? sdk::ok() : perform_signal(json); !done.is_ok())
        task_.host.warn(cdc::signal_label(json) + " was rejected: " + done.reason);
}

sdk::outcome read_requests::perform_signal(std::string_view json) {
    const auto signal = cdc::parse_signal(json);
    if (!signal) return invalid_request(signal.error());
    const auto prefix = cdc::signal_label(json) + ": ";
    auto message = signal->message;
    if (const auto at = message.find("{}"); at != message.npos)
        message.replace(at, 2, task_.origin.file + ":" + std::to_string(task_.origin.offset));
    if (!message.empty()) task_.host.info(prefix + message);
    if (!signal->action) return sdk::ok();
    const auto tables = list_tables();
    const auto chosen = match_signal(*signal, tables.names);
    if (!chosen) return invalid_request(chosen.error());
    for (const auto& each : chosen->unmatched)
        task_.host.warn(std::string(prefix).append(each).append(
            " matches no captured table; write DATABASE.TABLE or a regular expression"));
    if (chosen->has_unused_filter)
        task_.host.warn(
            prefix +
            "a table has several filters, and only its first applies; join them with AND or OR");
    if (!adds_tables(*signal->action)) {
        std::vector<cdc::backfill_entry> changed;
        for (std::size_t index = 0; index < tables.states.size(); ++index) {
            if (signal->collections.empty() || std::ranges::count(chosen->indexes, index) > 0)
                control(*tables.states[index], *signal->action, changed);
        }
        if (changed.empty())
            task_.host.warn(prefix + "it applies to no requested back-fill, so it has no effect");
        return sdk::ok();
    }
    const bool blocks = signal->action == cdc::queue_action::read_blocking;
    const bool waits = !blocks && std::ranges::any_of(tables.states, [](const auto* each) {
        return std::ranges::count(each->reads, read_kind::paused, &pending_read::kind) > 0;
    });
    // As in Debezium, a table that cannot be read does not affect the others.
    for (std::size_t index = 0; index < chosen->indexes.size(); ++index) {
        auto& table = *tables.states[chosen->indexes[index]];
        auto read =
            plan_read(table, chosen->conditions[index], blocks || !signal->surrogate_key.empty());
        if (!read) {
            task_.host.warn(prefix + read.error());
            continue;
        }
        if (waits) read->kind = read_kind::paused;
        task_.tables.add_read(table, std::move(*read));
        task_.host.info(prefix + "a back-fill of " + table.name.text() + " was requested" +
                        (waits ? "; it waits until the paused ones are resumed" : ""));
    }
    return sdk::ok();
}

std::vector<cdc::backfill_entry> read_requests::progress(const table_state* reading) const {
    auto out = history_.ended;
    for (const auto& name : task_.tables.queue()) {
        const auto& table = task_.tables.entry(name);
        const auto& known = history_.tables[name];
        for (const auto& each : table.reads) {
            if (!each.is_listed()) continue;
            const bool is_first = &each == table.reads.data();
            const auto* state = each.kind == read_kind::paused  ? "paused"
                                : is_first && &table == reading ? "reading"
                                                                : "waiting";
            out.push_back({name.database, name.table, each.condition, state,
                           is_first ? known.rows : 0, is_first ? known.error : "",
                           table.rows_estimate});
        }
    }
    return out;
}

}  // namespace weir::connectors::mysql
