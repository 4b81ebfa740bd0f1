// saved_connectors: reads connector configurations in the forms in which people save them. Pure.
// No error quotes a value.
#pragma once

#include "base/json/value.hpp"
#include "connect/configs/translation.hpp"

namespace weir::connect::migration {

using configs::flat_config;

struct saved_connector {
    std::string name;
    bool is_named = true;  // false: `name` is that of the file
    flat_config config;
    std::string state;          // RUNNING, PAUSED and so on; empty if it is unknown
    base::json::value offsets;  // the array of GET /connectors/NAME/offsets; null if it is unknown
    std::string offsets_error;  // why a running Connect has not returned them
    std::string debezium_version;  // empty if it is unknown
};

struct saved_file {
    std::string_view stem;  // names a connector that has no name
    std::string_view text;
};

// Adds the connectors of the file. Returns the error, which is empty if there is none.
std::string read_saved(saved_file file, std::vector<saved_connector>& into);

// Adds the keys of a properties file. Returns the error.
std::string read_flat_properties(std::string_view text, flat_config& into);

}  // namespace weir::connect::migration
