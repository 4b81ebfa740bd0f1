#include "connectors/postgres/verify/provided_source.hpp"

#include <map>

namespace weir::connectors::postgres::verify {
namespace {

using known_types = std::map<std::string, typed_column>;

database_result<typed_column> column_of_type(const std::string& type, sql_session& target,
                                             known_types& known) {
    if (known.contains(type)) return known.at(type);
    auto found = read_typed_columns(target, "SELECT NULL::" + type + " AS value");
    if (!found) return std::unexpected(found.error());
    if (found->size() != 1)
        return std::unexpected(database_error{.text = "the target has no type " + type});
    // The result of a query has no modifier.
    found->front().type = type;
    found->front().base_type = type;
    found->front().is_foreign = true;
    return known[type] = found->front();
}

database_result<sourced_table> provided_table(const base::json::value& described,
                                              sql_session& target, known_types& known) {
    const auto text = [&](const char* name) { return std::string(described[name].string()); };
    sourced_table out = {.topic = text("topic"),
                         .schema = text("schema"),
                         .name = text("name"),
                         .is_published = true,
                         .routed_topic = text("routed_topic"),
                         .is_unwrapped = !described["has_events"].is_true(),
                         .obstacle = text("obstacle"),
                         .lacks_schema = described["lacks_schema"].is_true()};
    for (const auto& each : described["columns"].items()) {
        if (!each["type"].is_string()) {
            out.obstacle = "its source does not describe the types of its columns";
            return out;
        }
        auto column = column_of_type(std::string(each["type"].string()), target, known);
        if (!column) return std::unexpected(column.error());
        column->name = each["name"].string();
        column->field = each["field"].string();
        if (each["is_key"].is_true() && described["has_key"].is_true())
            out.key.push_back(column->name);
        out.columns.push_back(std::move(*column));
    }
    return out;
}

}  // namespace

database_result<std::vector<provided_source>> open_provided(const sdk::verifier& host) {
    std::vector<sdk::table_reader> readers;
    if (const auto opened = host.open_tables(readers); !opened.is_ok())
        return std::unexpected(database_error{.text = opened.reason});
    std::vector<provided_source> out;
    for (const auto& each : readers) {
        auto described = base::json::value::parse(each.description());
        if (!described)
            return std::unexpected(database_error{.text = "a source's list of tables is invalid"});
        provided_source source = {each, std::move(*described)};
        if (!source.tables().empty()) out.push_back(std::move(source));
    }
    return out;
}

database_result<sourced_tables> read_provided(const provided_source& source, sql_session& target) {
    sourced_tables out;
    out.settings.component = source.name();
    auto prefix = source.description["prefix"].string();
    if (prefix.ends_with('.')) prefix.remove_suffix(1);
    out.settings.events.prefix = prefix;
    if (source.description["is_exact"].is_true()) out.settings.events.format = event_format::exact;
    for (const auto& each : source.description["cutover"]["views"].items())
        out.ignored_topics.emplace_back(each.string());
    known_types known;
    for (const auto& each : source.tables()) {
        auto table = provided_table(each, target, known);
        if (!table) return std::unexpected(table.error());
        out.tables.push_back(std::move(*table));
    }
    return out;
}

}  // namespace weir::connectors::postgres::verify
