// translation: turns a connector configuration of Kafka Connect into the table of a component, as
// a pipeline file would have it. The pipeline's reader then checks that table. Pure.
//
// References such as ${env:NAME} stay in the table unresolved, so the table can be printed.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "connect/pipeline/reader.hpp"

namespace weir::connect::configs {

// Keys and values as the user gave them. Each key occurs once.
using flat_config = std::vector<std::pair<std::string, std::string>>;

struct translation_context {
    const pipeline::reading_options& options;
    const flat_config& worker_defaults;  // pipeline::connector_defaults
    // Resolves a reference whose value selects other options, such as pk.mode = ${env:MODE}.
    const config::substitution_sources& sources;
};

struct translation {
    pipeline::component_kind kind = pipeline::component_kind::source;
    // The full name of the class; empty if connector.class is missing or unknown.
    std::string class_name;
    plugin::connector_traits traits;
    // Keys are whole dotted names. The place of each entry and value is the key that the user
    // wrote, or "connector.class" for a default of the class.
    config::document_value table;
    // Place and key are both the user's key.
    std::vector<config::problem> errors;
    std::vector<config::problem> warnings;
    // Options of the table and the user's keys for them, also of options that are not set.
    flat_config origins;

    // The user's key for an option as the reader names it after "sink.NAME.": "file" for "path",
    // "transforms.id.field" for "smt[1].field", "connector.class" for "".
    std::string key_of(std::string_view option) const;
};

translation translate(const flat_config& given, const translation_context& context);

}  // namespace weir::connect::configs
