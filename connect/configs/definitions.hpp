// definitions: the plugins and their keys, as Connect's /connector-plugins lists them. Pure.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "connect/configs/translation.hpp"

namespace weir::connect::configs {

struct plugin_info {
    std::string class_name;
    // source, sink, converter, transformation or predicate. A SQL transform is listed as a sink.
    std::string_view type;
    std::string version;     // empty: that of the program
    std::string own_type{};  // of a connector: `type` in a pipeline file; "sql" for a transform

    bool is_connector() const { return type == "source" || type == "sink"; }
};

struct key_definition {
    std::string name;
    std::string_view type;  // STRING, PASSWORD, BOOLEAN, INT, LONG, DOUBLE, LIST or CLASS
    bool required = false;
    std::optional<std::string> default_value = {};
    std::string documentation = {};
    std::string group = {};  // empty: none
    std::string valid = {};  // the recommended values, as "a|b|c"
    config::value_type content = config::value_type::other;
};

// Connect's classes whose connector is loaded, Weir's own classes ("weir.FileSink"), and the
// converters, transforms and predicates.
std::vector<plugin_info> list_plugins(const pipeline::reading_options& options);

// Finds a plugin by its full name, its short name or its alias. Where a name fits several plugins,
// such as "file" or "JdbcSinkConnector", the keys in `given` decide. The error is a sentence.
std::expected<plugin_info, std::string> find_plugin(std::string_view name, const flat_config& given,
                                                    const pipeline::reading_options& options);

// The plugin's keys, for GET /connector-plugins/NAME/config.
std::vector<key_definition> plugin_keys(const plugin_info& plugin,
                                        const pipeline::reading_options& options);

// The keys that a validation reports: those of every connector, those of the transforms and
// predicates in `given`, and the connector's own.
std::vector<key_definition> connector_keys(const plugin_info& plugin, const flat_config& given,
                                           const pipeline::reading_options& options);

}  // namespace weir::connect::configs
