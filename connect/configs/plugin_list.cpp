// The part of definitions.hpp that lists and finds plugins.
#include "connect/configs/connector_classes.hpp"
#include "connect/pipeline/shared_options.hpp"

namespace weir::connect::configs {
namespace {

plugin_info& add_plugin(std::vector<plugin_info>& into, std::string_view class_name,
                        std::string_view type) {
    auto& added = into.emplace_back();
    added.class_name = class_name;
    added.type = type;
    return added;
}

void add_connector(std::vector<plugin_info>& into, std::string_view class_name,
                   const plugin::known_connector& connector) {
    auto& added = add_plugin(into, class_name, plugin::kind_name(connector.kind));
    added.version = connector.version;
    added.own_type = connector.type;
}

// How well the keys fit the plugin. The class that the configuration names fits best.
std::size_t fit_of(const plugin_info& plugin, const flat_config& given,
                   const pipeline::reading_options& options) {
    constexpr std::size_t for_kind = 1'000'000;
    if (trimmed_value(given, class_key) == plugin.class_name) return 2 * for_kind;
    const class_target target(plugin, options);
    std::size_t known = 0;
    bool reads_topics = false;
    for (const auto& [key, value] : given) {
        reads_topics = reads_topics || matches_any("topics|topics.regex|from", key);
        const auto* option = target.find_option(key);
        bool is_known = option != nullptr && target.is_key(*option);
        for (const auto* rule : target.rules())
            is_known = is_known || key == rule->key;
        if (is_known) ++known;
    }
    return known + (reads_topics && plugin.type == "sink" ? for_kind : 0);
}

}  // namespace

std::vector<plugin_info> list_plugins(const pipeline::reading_options& options) {
    std::vector<plugin_info> out;
    for (const auto* each : connector_classes()) {
        if (const auto* connector = options.connectors.find(each->kind, each->type))
            add_connector(out, each->name, *connector);
    }
    for (const auto& each : options.connectors.all()) {
        using enum pipeline::component_kind;
        const auto kind = each.kind == plugin::connector_kind::source ? source : sink;
        add_connector(out, own_class_name(kind, each.type), each);
    }
    add_plugin(out, sql_class, "sink").own_type = "sql";
    for (const auto& each : pipeline::converter_classes)
        add_plugin(out, each.first, "converter");
    if (options.steps == nullptr) return out;
    for (const auto& each : options.steps())
        add_plugin(out, each.class_name, each.is_predicate ? "predicate" : "transformation");
    return out;
}

std::expected<plugin_info, std::string> find_plugin(std::string_view name, const flat_config& given,
                                                    const pipeline::reading_options& options) {
    auto all = list_plugins(options);
    plugin_info* best = nullptr;
    for (auto& each : all) {
        const bool is_own_type = each.class_name.starts_with(own_prefix) && each.own_type == name;
        if (!is_own_type && !names_class(name, each.class_name)) continue;
        if (best == nullptr || fit_of(each, given, options) > fit_of(*best, given, options))
            best = &each;
    }
    if (best != nullptr) return std::move(*best);
    for (const auto* each : connector_classes()) {
        if (!names_class(name, each->name)) continue;
        if (auto remedy = options.connectors.how_to_build(each->type); !remedy.empty())
            return std::unexpected(std::move(remedy));
    }
    // Clients look for the beginning of Connect's sentence.
    std::string text = name.empty() ? "the configuration has no connector.class"
                                    : "Failed to find any class that implements Connector and "
                                      "which name matches ";
    text.append(name.size() <= 200 ? name : "...").append(", available connectors are:");
    for (const auto& each : all) {
        if (each.is_connector()) text.append(text.ends_with(':') ? " " : ", ") += each.class_name;
    }
    return std::unexpected(std::move(text));
}

}  // namespace weir::connect::configs
