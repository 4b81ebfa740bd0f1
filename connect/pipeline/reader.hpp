// reader: parses pipeline files and reports every error with its position.
//
// Three steps, as the connectors have to be loaded in between: read_files (syntax, ${...}), then
// plugin_path and the catalogue, then read_pipeline. Pure but for what it is given to ask: the
// environment, files, connectors.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "config/document.hpp"
#include "config/substitution.hpp"
#include "connect/pipeline/pipeline.hpp"
#include "connect/plugin/catalogue.hpp"
#include "connect/plugin/option_row.hpp"

namespace weir::connect::pipeline {

struct pipeline_file {
    std::string name;
    std::string text;
    // For ${file:...}: relative to this file.
    config::substitution_sources sources;
};

// Several files are one pipeline; a key or component that two of them have is an error.
config::document read_files(const std::vector<pipeline_file>& files);

// Of [node].
std::vector<std::string> plugin_path(const config::document& of);

struct reading_options {
    const plugin::catalogue& connectors;
    data::transform_factory transforms = {};  // none: steps are not checked
    data::step_catalogue steps = nullptr;     // none: REST lists no transforms
    data::stream_factory streams = {};        // none: SQL is not checked
    std::vector<std::string> own_files = {};  // that the process writes besides its data and sinks
    std::string home = {};                    // the home directory, for paths with ~
    bool reach = false;  // the connectors look whether files, servers and rights are there
    const char* const* environment = nullptr;  // its KAFKA_* variables override [node] and [broker]
    config::substitution_sources external = {};       // reads the files that those variables name
    std::string (*real_path)(std::string) = nullptr;  // resolves links; none: paths stay as written
};

struct reading {
    pipeline result;  // counts only when there are no errors
    std::vector<config::problem> errors;
    std::vector<config::problem> warnings;
    // To be kept out of all that is shown; errors and warnings have none of it.
    std::vector<std::string> secrets;
    std::set<std::string> secret_places;  // of values that are secrets by their option's type
    config::document_value document;      // what was read, for `weir export`
    // What configures the node although no option names it: the pipeline files, the plugin
    // directories, a JAAS file, and the files of config providers.
    config::credential_files files;
};

reading read_pipeline(const config::document& from, const reading_options& options);

// Of one component; below are the steps of read_pipeline.
struct component_context {
    const reading_options& options;
    std::string data_dir;  // of the node
    reading& into;
    const config::document& files;
    // Of a connector created by REST: adds errors, and may change the component. It runs before the
    // connector's own check, which is skipped if it returns false.
    std::function<bool(component&)> guard = {};
};
void read_component(component_kind kind, const config::document_entry& from,
                    const component_context& context);

// Why no component may have this name; empty if it may.
std::string check_component_name(std::string_view name);
// Null, or none, for a transform and for an unknown type.
const weir_connector* connector_of(const component& of, const plugin::catalogue& all);
std::vector<plugin::option_row> rows_of(const component& of, const plugin::catalogue& all);

// [transform.NAME], after its options: checks the SQL and takes the topics from it.
void read_sql(const config::document_entry& from, const component_context& context,
              component& into);
std::string unknown_transform_key(std::string_view name);

// [[test]], after the components.
void read_tests(const config::document_entry& from, reading& into);

// smt = [...]: the steps, checked. Problems have the component's key before theirs.
std::vector<data::transform_step> read_steps(const config::document_value& from,
                                             const std::string& key,
                                             const component_context& context);

// Reports control characters of an option that escapes in double quotes made. `is_name`: of a file,
// where none is meant.
void check_escapes(const config::document_value& value, const std::string& key, bool is_name,
                   reading& into);

// [kafka].
void read_cluster(const config::document_value& from, reading& into);
// [registry], after [node] and before the components.
void read_registry(const config::document_entry& from, reading& into);
// Why the component conflicts with the embedded registry's topic; empty if it does not.
std::string check_registry_topic(const component& user, const registry_config& registry);

// A Connect schema cannot say that a string is a char(n) or a decimal, but the types header can.
void add_types_for_sql(pipeline& of);
// What the components are to each other: names, topics.
void check_graph(reading& of);
// The part of it that also holds for a subset of the components.
void check_conflicts(reading& of);
// The result points into `in`.
plugin::surroundings surroundings_of(const component& of, const pipeline& in);

// The pattern of the topics that a source may write.
std::string written_by(const component& source);
// Sets captured_by of one component.
void find_capturing_sources(const pipeline& of, component& reader);

// Sets input_files and output_files.
void list_files(const reading_options& options, component& of);
// Whether some file matches both patterns.
bool files_meet(std::string_view input, std::string_view output);
// Whether its paths could match files of this pattern.
bool may_read_files(const component& reader, std::string_view output);
// Makes `reader` skip the files of `writer`, if its paths could match them.
void skip_files_of(const component& writer, component& reader);
// Tells the components that read files which ones Weir writes.
void set_own_files(const reading_options& options, pipeline& of);
// Up to so many outputs, every source knows all of them, and also skips links that lead to them.
// Beyond, it knows those that its paths match, because it compares each file with all of them.
inline constexpr std::size_t shared_outputs_max = 32;

// Notes the secrets of one option's value, and rejects a reference in them that would stay as text.
// `key` is the option as errors name it. A value that is also one of `public_names` stays visible.
void collect_secrets(const config::document_value& value, const std::string& key,
                     config::value_type type, std::string_view public_names, reading& into);
// Collects what may not be shown, and takes it out of errors and warnings. The last step.
void hide_secrets(const config::document_value& from, reading& into);

}  // namespace weir::connect::pipeline
