// loader: turns the configuration of a connector that was created by REST into a checked component.
// Each node loads it under its own [node] rest_paths and rest_env.
//
// Immutable, so any thread may call it. Make another one when the pipeline file is reloaded.
#pragma once

#include <string>
#include <vector>

#include "connect/configs/translation.hpp"
#include "connect/sdk/confinement.hpp"

namespace weir::connect::configs {

class component_graph;

struct loaded_connector {
    // Complete only without errors. Its name is always set, and its kind if the class is known.
    pipeline::component component;
    const weir_connector* connector = nullptr;  // null for a transform
    // The key of each is a key of the configuration. No reason has any text of `hidden`.
    std::vector<config::problem> errors;
    std::vector<config::problem> warnings;
    std::vector<std::string> secrets;  // for base::hide_in_log()
    // To be removed from this connector's problems: the secrets, and the values of all references.
    std::vector<std::string> hidden;
};

struct load_options {
    // For a request: also checks it against the other components, except the one of its name. A
    // stored connector is loaded without this, so that a later component cannot make it fail.
    const component_graph* others = nullptr;
    bool reach = false;  // the connector also tries its files and servers, which may take long
};

class connector_loader {
  public:
    // Copies what it needs, the catalogue too. `directory` is that of the pipeline file.
    connector_loader(const pipeline::reading& file, const pipeline::reading_options& options,
                     std::string directory);
    connector_loader(const connector_loader&) = delete;

    loaded_connector load(const std::string& name, const flat_config& given,
                          const load_options& how = {}) const;

    // The configuration as given, with **** for each literal secret. Works for invalid ones too.
    flat_config masked(flat_config given) const;
    // Replaces each **** with the secret that `stored` has there; `stored` is empty for a new
    // connector. Returns the masks that stand for nothing, which are errors.
    std::vector<config::problem> unmask(flat_config& given, const flat_config& stored) const;

    // The table of a pipeline file for it, with its references unresolved.
    translation translated(const flat_config& given) const;
    const pipeline::reading_options& options() const { return options_; }
    const config::document_value& file() const { return file_; }

  private:
    void read(const flat_config& given, const load_options& how, loaded_connector& into) const;
    void collect_secrets(const flat_config& given, const config::document_value& table,
                         pipeline::reading& found, loaded_connector& into) const;
    pipeline::component read_table(pipeline::component_kind kind,
                                   const config::document_entry& table, const load_options& how,
                                   pipeline::reading& into) const;

    plugin::catalogue connectors_;
    pipeline::reading_options options_;
    config::document_value file_;
    std::string directory_;
    std::string data_dir_;
    flat_config defaults_;
    pipeline::registry_config registry_;
    sdk::confinement limits_;
    config::substitution_sources sources_;  // within the limits
};

}  // namespace weir::connect::configs
