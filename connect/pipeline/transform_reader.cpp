// The SQL of a [transform.NAME]: its errors at their places in the file, and its topics.
#include <fmt/format.h>

#include <algorithm>

#include "base/text/nearest_name.hpp"
#include "connect/pipeline/reader.hpp"
#include "connect/pipeline/shared_options.hpp"
#include "connect/pipeline/topic_pattern.hpp"

namespace weir::connect::pipeline {
namespace {

// Why the option does not fit the kind of the SQL; empty if it does.
std::string misfit_of(const component& of, std::string_view option, bool has_registry) {
    if (option == "converter" || option == "key_converter") {
        const auto& chosen = option == "converter" ? of.value_converter : of.key_converter;
        if (chosen.name == "auto" || chosen.is_avro()) return {};
        return "must be auto or avro in a transform; it selects the format of the results";
    }
    if (option == "input" && of.stream.input == data::stream_input::avro && !has_registry &&
        of.value_converter.registry_urls.empty())
        return "Avro needs a schema registry; add [registry] to the pipeline file";
    if (!of.is_stateful) {
        for (const auto& [name, value] : state_options(of)) {
            if (name == option) {
                return "applies only to stateful SQL, which groups, joins, ranks or removes "
                       "duplicates; this SQL handles each record by itself";
            }
        }
        return {};
    }
    if (option == "tasks" && of.tasks > 1) {
        return "tasks above 1 are not supported for stateful SQL, because one task reads all "
               "partitions; to use more cores, use several transforms";
    }
    return {};
}

}  // namespace

config::problem component::sql_problem(const data::stream_problem& what) const {
    return {.place = sql_places.at(static_cast<std::size_t>(what.at)).text(),
            .key = fmt::format("transform.{}.sql", name),
            .reason = what.reason};
}

std::string component::describe(const data::stream_problem& what) const {
    return what.at < 0 ? what.reason : fmt::format("{}: {}", sql_problem(what).place, what.reason);
}

std::string unknown_transform_key(std::string_view name) {
    if (name == "from" || name == "topics" || name == "inputs")
        return "unknown key; name the topic to read in the SQL: FROM \"logs.raw\"";
    if (name == "topic") return "unknown key; did you mean to?";
    if (name == "query") return "unknown key; did you mean sql?";
    const bool is_of_others = name == "smt" || find_shared(component_kind::source, name) != nullptr;
    if (is_of_others) return "does not apply to a transform";
    std::vector<std::string_view> names;
    for (const auto& each : shared_options()) {
        const bool applies = find_shared(component_kind::transform, each.row.name) != nullptr;
        if (applies && each.same_as.empty()) names.push_back(each.row.name);
    }
    const auto nearest = base::nearest_of(names, name);
    if (nearest.empty()) return fmt::format("unknown key; the keys are {}", fmt::join(names, ", "));
    return fmt::format("unknown key; did you mean {}?", nearest);
}

void add_types_for_sql(pipeline& of) {
    if (std::ranges::count(of.components, component_kind::transform, &component::kind) == 0) return;
    for (auto& each : of.components) {
        const bool has_schema =
            each.kind == component_kind::source && each.value_converter.name == "json_schema";
        if (has_schema && !each.types_header) each.types_header = true;
    }
}

void read_sql(const config::document_entry& from, const component_context& context,
              component& into) {
    auto& errors = context.into.errors;
    const auto key = fmt::format("transform.{}.", into.name);
    into.type = "sql";
    into.stream.writes_avro_keys = into.key_converter.is_avro();
    into.stream.writes_avro_values = into.value_converter.is_avro();
    if (const auto* to = config::find_entry(from.value, "to");
        to != nullptr && !into.topic.empty()) {
        auto reason = check_output_topic(into.topic);
        if (into.topic.contains('{')) reason += "; to compute the topic, select it AS _topic";
        if (!reason.empty()) errors.push_back({to->value.place, key + "to", std::move(reason)});
    }
    const auto* sql = config::find_entry(from.value, "sql");
    if (sql == nullptr)
        return errors.push_back({from.place, key + "sql", "is required: a SELECT statement"});
    const bool is_unread = std::ranges::count(errors, key + "sql", &config::problem::key) > 0;
    if (is_unread || !context.options.streams) return;
    const auto& sources = context.files.sources;
    const auto source = sources.find(config::file_place::parse(sql->value.place).file);
    into.sql_places = {sql->value, source == sources.end() ? std::string_view() : source->second};
    const auto made = context.options.streams(into.stream);
    if (!made) {
        for (const auto& each : made.error())
            errors.push_back(into.sql_problem(each));
        return;
    }
    into.is_stateful = (*made)->stateful() != nullptr;
    for (const auto& each : config::flattened(from.value)) {
        const auto* option = find_shared(into.kind, each.name);
        if (option == nullptr) continue;
        auto reason = misfit_of(into, option->same_as.empty() ? option->row.name : option->same_as,
                                context.into.result.registry.exists());
        if (!reason.empty())
            errors.push_back({each.value->place, key + each.name, std::move(reason)});
    }
    into.routes = (*made)->routes();
    for (const auto& each : into.routes) {
        std::string reason;
        if (!each.to.empty() && each.to != into.topic) reason = check_output_topic(each.to);
        if (!is_topic_pattern(each.from)) reason = check_output_topic(each.from);
        if (!reason.empty()) errors.push_back(into.sql_problem({each.at, std::move(reason)}));
        if (std::ranges::count(into.from, each.from) == 0) into.from.push_back(each.from);
    }
}

}  // namespace weir::connect::pipeline
