// local_component: a component of the file or a stored connector, as this node has loaded it.
#pragma once

#include "connect/herder/driver_options.hpp"
#include "connect/herder/shared_core.hpp"
#include "connect/worker/worker.hpp"

namespace weir::connect::herder {

// Followed by the name, this is the `file` of a connector that was created by REST. The cleanup of
// components that have left their file must never apply to it.
inline constexpr std::string_view rest_origin = "rest:";

struct local_component {
    definition_ptr definition;
    std::shared_ptr<const pipeline::component> component;  // incomplete after a failure
    const weir_connector* connector = nullptr;             // null for a transform
    std::int64_t revision = 0;                             // changes when the tasks must restart
    std::string problem;  // it runs, but not as its configuration says

    // Of a stored connector:
    std::string failure;  // why this node cannot run it
    text_pairs masked_config;
    std::vector<std::string> secrets;
    std::vector<std::string> hidden;  // removed from its own problems

    bool is_stored() const { return definition->file.empty(); }
    worker::component_id id() const { return {.kind = component->kind, .name = component->name}; }
    std::string key() const;  // "sink.out"
};
using local_ptr = std::shared_ptr<const local_component>;

// The inverse of pipeline::table_of().
pipeline::component_kind kind_of(std::string_view table);

// Null for a transform, or if the plugin is not installed. `kind` is "source" or "sink".
const plugin::known_connector* find_connector(const configs::connector_loader& loader,
                                              std::string_view kind, const std::string& type);
// This worker may lack the plugin.
plugin::connector_traits traits_of(const configs::connector_loader& loader,
                                   const core::definition& defined);

// Without the configuration, the file and the revision.
core::definition definition_of(const pipeline::component& component);

// Whether `now` has a column rule or a step that hides data, and that `before` lacks.
bool hides_more(const pipeline::component& now, const pipeline::component& before);

local_ptr load_from_file(pipeline::component component, const file_content& file,
                         std::int64_t revision);
// Reads the files that the configuration refers to, and calls the connector's check.
std::shared_ptr<local_component> load_stored(const definition_ptr& stored,
                                             const configs::connector_loader& loader);
// Stands in for a connector whose load has not returned. Reads no file.
std::shared_ptr<local_component> failed_load(const definition_ptr& stored,
                                             const configs::connector_loader& loader,
                                             const std::string& reason);

// "file: is required"
std::vector<std::string> problem_lines(const std::vector<config::problem>& problems);

}  // namespace weir::connect::herder
