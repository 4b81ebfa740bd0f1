// fingerprint: identifies a component's table as it is written, for core::definition. Pure.
#pragma once

#include <string>
#include <vector>

#include "config/document.hpp"

namespace weir::connect::herder {

// Equal for equal tables, whatever the order of their keys, their secrets and the environment of
// the worker. Variables count only in the options that decide which data a component passes on.
std::string fingerprint_of(std::string_view kind, const config::document_value& table,
                           const std::vector<std::string>& secrets);
// A checksum of the host, port and database with their references resolved; empty if there is none.
std::string server_of(const config::document_value& table);

}  // namespace weir::connect::herder
