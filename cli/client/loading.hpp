// loading: finds and reads the files of a pipeline, resolves references to variables and files, and
// loads the connectors. Single-threaded.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "connect/configs/loader.hpp"
#include "connect/pipeline/reader.hpp"
#include "connect/plugin/catalogue.hpp"
#include "connect/stores/absent_components.hpp"

namespace weir::cli {

class pipeline_loader {
  public:
    // A file, or a directory whose *.toml are one pipeline.
    explicit pipeline_loader(std::string path) : path_(std::move(path)) {}

    // As often as it is asked to: files may have changed. What cannot be read is among the errors.
    connect::pipeline::reading load(bool reach);
    // The same for these texts instead of the pipeline's files. Their references are resolved as if
    // they were in its place.
    connect::pipeline::reading load(std::vector<connect::pipeline::pipeline_file> files);

    // Loads the connectors created by REST, under the limits of `file`, the result of load().
    std::shared_ptr<const connect::configs::connector_loader> rest_loader(
        const connect::pipeline::reading& file) const;

    const std::string& path() const { return path_; }
    // Of the last load(): which files it read.
    const connect::stores::pipeline_files& files() const { return files_; }
    // Of the last load().
    const connect::plugin::catalogue& connectors() const { return connectors_; }

  private:
    connect::pipeline::reading read(const std::vector<connect::pipeline::pipeline_file>& files,
                                    bool reach);

    std::string path_;
    connect::stores::pipeline_files files_;
    connect::plugin::catalogue connectors_;
};

// The texts of a file, or of a directory's *.toml. Adds an error for each that cannot be read.
std::vector<connect::pipeline::pipeline_file> read_pipeline_files(
    const std::string& path, std::vector<weir::config::problem>& errors);

// This program's transforms, environment and files, for the reader.
connect::pipeline::reading_options reading_options_of(const connect::plugin::catalogue& connectors,
                                                      bool reach);

// Adds an error if the HTTP port's certificate or key is unusable. Not part of load(), because
// other verbs need no access to the key.
void check_http_certificate(connect::pipeline::reading& read);

// Where clients on this machine reach the pipeline's broker or cluster.
std::string bootstrap_of(const connect::pipeline::pipeline& of);

// Where the worker keeps its own files.
std::filesystem::path worker_directory(const connect::pipeline::pipeline& pipeline);
// The file in it that `weir plan` must be able to read.
inline constexpr std::string_view plan_key_file = "plan.key";

// What a verb without a file takes: weir.toml, if it is here; else empty.
std::string default_pipeline();

// By file, line and column.
void sort_by_place(std::vector<weir::config::problem>& problems);

// A string in JSON, with its quotes.
std::string json_text(std::string_view text);

}  // namespace weir::cli
