// The routes below /connector-plugins.
#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "connect/configs/definitions.hpp"
#include "connect/rest/bodies.hpp"
#include "connect/rest/handlers.hpp"
#include "connect/rest/responses.hpp"

namespace weir::connect::rest {
namespace {

using configs::key_definition;

constexpr std::string_view class_key = "connector.class";

json definition_json(const std::vector<key_definition>& keys, const key_definition& key) {
    const bool has_group = !key.group.empty();
    const auto order =
        has_group ? std::ranges::count(keys.data(), &key + 1, key.group, &key_definition::group)
                  : -1;
    return json::object({{"name", key.name},
                         {"type", key.type},
                         {"required", key.required},
                         {"default_value", key.default_value ? *key.default_value : json()},
                         {"importance", key.required ? "HIGH" : "MEDIUM"},
                         {"documentation", key.documentation},
                         {"group", has_group ? key.group : json()},
                         {"order_in_group", order},
                         {"width", "NONE"},
                         {"display_name", key.name},
                         {"dependents", json::array()}});
}

json checked_value_json(const key_definition& key, const herder::validation& checked) {
    const auto* value = value_of(checked.config, key.name);
    if (value == nullptr && key.default_value) value = &*key.default_value;
    auto errors = json::array();
    for (const auto& [name, reason] : checked.errors) {
        if (name == key.name) errors.push_back(reason);
    }
    const auto recommended =
        key.valid.empty() ? json::array() : json::array_of(base::split(key.valid, '|'));
    return json::object({{"name", key.name},
                         {"value", value != nullptr ? *value : json()},
                         {"recommended_values", recommended},
                         {"errors", errors},
                         {"visible", true}});
}

json validation_json(const std::string& class_name, std::vector<key_definition> keys,
                     herder::validation checked) {
    // Clients show an error only under a key with a definition.
    for (auto& [name, reason] : checked.errors) {
        if (name.empty()) name = class_key;
        if (std::ranges::find(keys, name, &key_definition::name) == keys.end())
            keys.push_back({.name = name, .type = "STRING"});
    }
    auto groups = json::array();
    auto entries = json::array();
    for (const auto& each : keys) {
        const auto definition = definition_json(keys, each);
        if (definition["order_in_group"].integer() == 1) groups.push_back(each.group);
        entries.push_back(json::object(
            {{"definition", definition}, {"value", checked_value_json(each, checked)}}));
    }
    auto out = json::object({{"name", class_name},
                             {"error_count", checked.errors.size()},
                             {"groups", groups},
                             {"configs", entries}});
    auto warnings = json::array();
    for (const auto& [name, reason] : checked.warnings)
        warnings.push_back(name.empty() ? reason : fmt::format("{}: {}", name, reason));
    if (!checked.warnings.empty()) out.set("warnings", std::move(warnings));
    return out;
}

}  // namespace

response get_plugins(const backend& from, const request& asked) {
    const bool lists_all = asked.asks("connectorsOnly", "false");
    const auto options = from.connectors.plugins();
    auto out = json::array();
    for (const auto& each : configs::list_plugins(*options)) {
        if (!lists_all && !each.is_connector()) continue;
        const auto& version = each.version.empty() ? from.version : each.version;
        out.push_back(
            json::object({{"class", each.class_name}, {"type", each.type}, {"version", version}}));
    }
    return json_response(out);
}

response get_plugin_keys(const backend& from, const request& asked) {
    const auto& name = asked.parameters.front();
    const auto options = from.connectors.plugins();
    const auto plugin = configs::find_plugin(name, {}, *options);
    if (!plugin) return error_response(404, fmt::format("Unknown plugin {}.", name));
    const auto keys = plugin->is_connector() ? configs::connector_keys(*plugin, {}, *options)
                                             : configs::plugin_keys(*plugin, *options);
    auto out = json::array();
    for (const auto& each : keys)
        out.push_back(definition_json(keys, each));
    return json_response(out);
}

response validate_config(const backend& from, const request& asked) {
    const auto body = parse_config(asked.body);
    if (!body) return error_response(400, body.error());
    const auto* class_name = value_of(body->config, class_key);
    if (class_name == nullptr)
        return error_response(400, "The configuration has no connector.class.");
    const auto options = from.connectors.plugins();
    const auto plugin = configs::find_plugin(base::trim(*class_name), body->config, *options);
    if (!plugin) return error_response(400, plugin.error());
    if (!plugin->is_connector())
        return error_response(400, fmt::format("{} is not a connector.", *class_name));
    // Several classes share the short name JdbcSinkConnector, so a suffix is enough.
    const auto& name = asked.parameters.front();
    const auto named = configs::find_plugin(name, body->config, *options);
    const bool is_same = named && named->class_name == plugin->class_name;
    if (!is_same && !plugin->class_name.ends_with(name) &&
        !plugin->class_name.ends_with(name + "Connector")) {
        return error_response(
            400, fmt::format("Included connector type {} does not match request type {}",
                             *class_name, name));
    }
    auto checked = from.connectors.validate(body->config);
    for (const auto& key : body->removed_keys)
        checked.errors.push_back({key, "is null; give it a value or omit the key"});
    return json_response(validation_json(
        *class_name, configs::connector_keys(*plugin, body->config, *options), std::move(checked)));
}

}  // namespace weir::connect::rest
