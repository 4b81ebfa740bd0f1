#include "connect/herder/local_component.hpp"

#include "base/text/lists.hpp"
#include "connect/configs/component_graph.hpp"
#include "connect/configs/connector_classes.hpp"
#include "connect/herder/core/precedence.hpp"
#include "connect/herder/fingerprint.hpp"
#include "connect/pipeline/difference.hpp"
#include "connect/pipeline/shared_options.hpp"
#include "connect/sdk/avro_output.hpp"
#include "connect/stores/component_store.hpp"

namespace weir::connect::herder {
namespace {

using pipeline::component_kind;

constexpr const char* cannot_load = "this worker cannot load the connector: ";
constexpr const char* header_converter = "header.converter";

std::string header_problem(std::string_view converter) {
    if (configs::writes_plain_headers(converter)) return {};
    return std::string("header.converter has no effect, so ") + configs::header_difference +
           " and remove the key";
}

// Null if the file lacks the component.
const config::document_value* find_table(const config::document_value& file,
                                         const pipeline::component& component) {
    const auto* tables = config::find_entry(file, table_of(component.kind));
    const auto* entry =
        tables != nullptr ? config::find_entry(tables->value, component.name) : nullptr;
    return entry != nullptr ? &entry->value : nullptr;
}

// A component of the file in the flat form of Connect's configurations.
text_pairs shown_config(const pipeline::component& component) {
    text_pairs out;
    const auto add = [&out](std::string_view key, const std::string& value) {
        if (!value.empty()) out.emplace_back(key, value);
    };
    add("name", component.name);
    add(configs::class_key, configs::own_class_name(component.kind, component.type));
    add("was", component.was);
    add("type", component.type);
    if (component.kind == component_kind::source) add("topic", component.topic);
    add("sql", component.stream.sql);
    add("to", component.stream.to);
    for (const auto& [key, value] : pipeline::state_options(component)) {
        if (component.is_stateful) add(key, value);
    }
    if (component.kind != component_kind::source) {
        add("topics", base::join(component.from, ","));
        add("tasks.max", std::to_string(component.tasks));
    }
    if (const auto set = component.aligns_inputs) add("align_inputs", *set ? "true" : "false");
    if (component.partitions != 1) add("partitions", std::to_string(component.partitions));
    // Only the types, because the options of a step may be secret.
    add("smt", base::join(component.smt, ",", [](const auto& step) { return step.type; }));
    add("errors.deadletterqueue.topic.name", component.errors.dead_letter_topic);
    for (auto& each : component.settings.shown()) {
        if (each.first == configs::class_key || each.first.starts_with(sdk::key_settings_prefix))
            continue;
        out.push_back(std::move(each));
    }
    return out;
}

}  // namespace

std::string local_component::key() const {
    return stores::component_key(component->kind, component->name);
}

component_kind kind_of(std::string_view table) {
    if (table == table_of(component_kind::sink)) return component_kind::sink;
    const bool is_transform = table == table_of(component_kind::transform);
    return is_transform ? component_kind::transform : component_kind::source;
}

const plugin::known_connector* find_connector(const configs::connector_loader& loader,
                                              std::string_view kind, const std::string& type) {
    for (const auto each : {plugin::connector_kind::source, plugin::connector_kind::sink}) {
        if (kind == kind_name(each)) return loader.options().connectors.find(each, type);
    }
    return nullptr;
}

plugin::connector_traits traits_of(const configs::connector_loader& loader,
                                   const core::definition& defined) {
    const auto* connector = find_connector(loader, defined.kind, defined.type);
    if (connector != nullptr) return connector->traits;
    return plugin::assumed_traits(defined.type, kind_of(defined.kind) == component_kind::source);
}

core::definition definition_of(const pipeline::component& component) {
    core::definition out;
    out.name = component.name;
    out.kind = table_of(component.kind);
    out.type = component.type;
    out.tasks = worker::task_count(component);
    out.was = component.was;
    return out;
}

bool hides_more(const pipeline::component& now, const pipeline::component& before) {
    const auto shown = [](const pipeline::component& component) {
        auto out = definition_of(component);
        out.config = shown_config(component);
        return out;
    };
    return core::hides_more(shown(now), shown(before));
}

local_ptr load_from_file(pipeline::component component, const file_content& file,
                         std::int64_t revision) {
    auto out = std::make_shared<local_component>();
    if (const auto* known = find_connector(*file.loader, table_of(component.kind), component.type))
        out->connector = known->table;
    auto definition = definition_of(component);
    definition.config = shown_config(component);
    for (auto& [key, value] : definition.config)
        value = config::without_secrets(std::move(value), file.secrets);
    definition.file = component.file;
    definition.checksum = pipeline::checksum_of(component, file.secrets);
    if (const auto* table = find_table(file.loader->file(), component)) {
        definition.fingerprint = fingerprint_of(definition.kind, *table, file.secrets);
        definition.server = server_of(*table);
        for (const auto& each : config::flattened(*table)) {
            if (each.name == header_converter) out->problem = header_problem(each.value->text);
        }
    }
    definition.is_disposable = configs::slot_name(component).empty() && !component.is_stateful;
    definition.revision = out->revision = revision;
    out->definition = std::make_shared<core::definition>(std::move(definition));
    out->component = std::make_shared<const pipeline::component>(std::move(component));
    return out;
}

std::shared_ptr<local_component> load_stored(const definition_ptr& stored,
                                             const configs::connector_loader& loader) {
    auto loaded = loader.load(stored->name, stored->config);
    auto& component = loaded.component;
    component.file = std::string(rest_origin) + stored->name;
    auto out = std::make_shared<local_component>();
    auto reasons = problem_lines(loaded.errors);
    if (!reasons.empty()) {
        // The class may be unknown here.
        component.kind = kind_of(stored->kind);
    } else if (worker::task_count(component) != stored->tasks) {
        reasons.emplace_back("tasks.max: had another value when the configuration was stored");
    }
    if (!reasons.empty()) out->failure = cannot_load + base::join(reasons, "; ");
    out->definition = stored;
    out->component = std::make_shared<const pipeline::component>(std::move(component));
    out->connector = loaded.connector;
    out->problem = header_problem(kafka::value_of(stored->config, header_converter));
    out->masked_config = loader.masked(stored->config);
    out->secrets = std::move(loaded.secrets);
    out->hidden = std::move(loaded.hidden);
    return out;
}

std::shared_ptr<local_component> failed_load(const definition_ptr& stored,
                                             const configs::connector_loader& loader,
                                             const std::string& reason) {
    auto component = std::make_shared<pipeline::component>();
    component->kind = kind_of(stored->kind);
    component->name = stored->name;
    component->is_from_rest = true;
    component->file = std::string(rest_origin) + stored->name;
    auto out = std::make_shared<local_component>();
    out->definition = stored;
    out->component = std::move(component);
    out->failure = cannot_load + reason;
    out->masked_config = loader.masked(stored->config);
    return out;
}

std::vector<std::string> problem_lines(const std::vector<config::problem>& problems) {
    std::vector<std::string> out;
    out.reserve(problems.size());
    for (const auto& each : problems)
        out.push_back(each.key.empty() ? each.reason : each.key + ": " + each.reason);
    return out;
}

}  // namespace weir::connect::herder
