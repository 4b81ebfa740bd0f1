// import: prints connectors of Kafka Connect as a pipeline file that `weir check` accepts once its
// variables are set. Pure but for the variables and files that references name.
//
// Invariant: neither a literal secret nor the value of a reference is in `text` or `report`.
#pragma once

#include "connect/configs/migration/saved_connectors.hpp"

namespace weir::connect::migration {

struct import_request {
    std::vector<saved_connector> connectors;
    flat_config worker;       // empty if its properties are unknown
    std::string bootstrap;    // overrides the worker's
    bool is_running = false;  // the connectors come from a running Connect
};

struct imported_pipeline {
    std::string text;
    std::string report;   // the errors and notes among its comments, a line each
    flat_config secrets;  // the variables that replace literal secrets, and their values
    bool has_errors = false;
};

imported_pipeline import_pipeline(const import_request& request,
                                  const pipeline::reading_options& options);

}  // namespace weir::connect::migration
