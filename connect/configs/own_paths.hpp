// own_paths: lists the files that decide who gets in or that hold a secret, by the types of the
// options that name them. Pure.
#pragma once

#include <string>

#include "connect/pipeline/reader.hpp"

namespace weir::connect::configs {

// Of [node], [broker], [kafka] and [registry]. `directory` is that of the pipeline file, where
// ${file:...} looks.
config::credential_files files_of_node(const pipeline::reading& file, const std::string& directory);

// Of the components of the pipeline file, with the files that their libraries read by default.
config::credential_files files_of_components(const pipeline::reading& file,
                                             const pipeline::reading_options& options,
                                             const std::string& directory);

std::string path_below(const std::string& directory, const std::string& path);
// Whether an option of a plugin that marks none of its options is named like a file.
bool names_file(std::string_view option);

}  // namespace weir::connect::configs
