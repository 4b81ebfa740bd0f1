// component_store: the components whose connectors have been told that they were created, with
// their settings as of then, in the file components.json of the data directory. From it the worker
// knows that a component is there for the first time, has changed, or is gone.
//
// A file, not a topic: it is read before there are clients, and a component belongs to the node
// that has its data directory. It is replaced as a whole; when it is lost, connectors are told
// again that they were created, which has to be harmless. A file of a later release is left as it
// is. Values of secrets are not in it: they are
// kept as they are written in the pipeline file and resolved again. Readable by its owner only.
//
// Thread safe. Concurrent changes share a write of the file.
#pragma once

#include <expected>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "connect/pipeline/pipeline.hpp"

namespace weir::connect::stores {

struct seen_component {
    pipeline::component_kind kind = pipeline::component_kind::source;
    std::string type;
    std::string settings;            // a JSON array, for from_text()
    std::string data_dir;            // the component's own
    std::string file;                // the pipeline file that has it; empty: not known
    bool began_earlier = false;      // a sink that an earlier release began
    std::string group = {};          // of a stateful transform
    std::string was = {};            // the option
    std::string offsets_group = {};  // of a stateless transform

    // Otherwise only its names are known.
    bool has_run() const { return !type.empty(); }
    // What its connector was told of.
    bool tells_same_as(const seen_component& other) const {
        return kind == other.kind && type == other.type && settings == other.settings &&
               data_dir == other.data_dir;
    }
    bool operator==(const seen_component&) const = default;
};

using seen_components = std::map<std::string, seen_component>;

// Turns what is written ("${env:X}") into its value.
using resolve_function = std::function<std::optional<std::string>(const std::string&)>;

// Pure: the settings as text, and back. Secrets that cannot be resolved are left out.
std::string to_text(const plugin::component_settings& settings);
plugin::component_settings from_text(const seen_component& of, const std::string& name,
                                     const resolve_function& resolve);
seen_component seen_of(const pipeline::component& what);
// Pure: the whole file. The error says what is wrong with the one called `file`.
std::string write_components(const seen_components& all);
std::expected<seen_components, std::string> read_components(std::string_view text,
                                                            const std::string& file);

class component_store {
  public:
    // A missing file is an empty one; the error says what is wrong with one that is there.
    static std::expected<component_store, std::string> open(const std::filesystem::path& directory);

    // By kind and name: "source.applog".
    seen_components all() const;
    std::optional<seen_component> find(const std::string& key) const;
    // These return when the file has been written.
    std::expected<void, std::string> put(const std::string& key, seen_component what);
    std::expected<void, std::string> remove(const std::string& key);

  private:
    struct state;
    component_store() = default;

    std::shared_ptr<state> state_;
};

// "source.applog"
std::string component_key(pipeline::component_kind kind, std::string_view name);

}  // namespace weir::connect::stores
