// storage: the files of tables, by their locations: s3://BUCKET/KEY, file:///PATH or /PATH. Calls
// block. Thread safe.
#pragma once

#include <memory>
#include <vector>

#include "connect/files/failure.hpp"

namespace weir::connectors::iceberg {

using namespace connect::files;

// A new file. Unless it is finished, a part of it may remain.
class file_output {
  public:
    virtual ~file_output() = default;
    [[nodiscard]] virtual result<> append(std::string_view bytes) = 0;
    // The file is durable when it returns.
    [[nodiscard]] virtual result<> finish() = 0;
};

class storage {
  public:
    virtual ~storage() = default;

    // No other file may ever get this location.
    virtual result<std::unique_ptr<file_output>> create(const std::string& location) = 0;
    [[nodiscard]] result<> write(const std::string& location, std::string_view bytes);
    // Writes the whole file at once, unless there is one. Returns whether the location has these
    // bytes now. After a failure, the file may still appear.
    virtual result<bool> publish(const std::string& location, const std::string& bytes) = 0;
    [[nodiscard]] virtual result<> replace(const std::string& location,
                                           const std::string& bytes) = 0;

    // A whole file of metadata; nothing if there is none.
    virtual result<std::optional<std::string>> find(const std::string& location) = 0;
    result<std::string> read(const std::string& location);
    virtual result<std::string> read(const std::string& location, std::uint64_t offset,
                                     std::uint64_t size) = 0;
    // The locations that begin with `prefix`, each up to its next slash. A directory ends with one.
    virtual result<std::vector<std::string>> list(const std::string& prefix) = 0;
    // A missing file is no error.
    [[nodiscard]] virtual result<> remove(const std::string& location) = 0;
};

inline result<> storage::write(const std::string& location, std::string_view bytes) {
    const auto file = create(location);
    if (!file) return std::unexpected(file.error());
    const auto written = (*file)->append(bytes);
    return written ? (*file)->finish() : written;
}

inline result<std::string> storage::read(const std::string& location) {
    auto found = find(location);
    if (!found) return std::unexpected(found.error());
    if (!*found) return restart_for(location + " is missing");
    return std::move(**found);
}

}  // namespace weir::connectors::iceberg
