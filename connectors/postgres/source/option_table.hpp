// option_table: the options that are refused, each with what to use instead; the table itself is
// told by options.hpp. Pure data.
#pragma once

#include <span>
#include <string_view>

#include "connectors/postgres/source/options.hpp"

namespace weir::connectors::postgres {

// One of Debezium's that would change what events there are, and is not served.
struct refused_option {
    std::string_view name;
    std::string_view instead;
};
std::span<const refused_option> refused_options();

}  // namespace weir::connectors::postgres
