// input_file: reads a file that an option of a tool names.
#pragma once

#include <fstream>
#include <sstream>
#include <string>

#include "cli/admin/errors.hpp"

namespace weir::cli {

// The error is that of Kafka's Utils.readFileAsString.
inline tool_result<std::string> read_input_file(const std::string& path) {
    const std::ifstream in(path, std::ios::binary);
    if (!in) {
        return std::unexpected(tool_error{.exception = "java.io.IOException",
                                          .message = "Unable to read file " + path,
                                          .cause = "java.nio.file.NoSuchFileException: " + path});
    }
    std::ostringstream text;
    text << in.rdbuf();
    return std::move(text).str();
}

}  // namespace weir::cli
