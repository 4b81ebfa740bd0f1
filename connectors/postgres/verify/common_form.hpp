// common_form: SQL that gives a column of the source and its copy the same text, although their
// types differ or the format of the events loses a detail. Pure.
#pragma once

#include <optional>
#include <string>

#include "connectors/postgres/verify/source_tables.hpp"

namespace weir::connectors::postgres::verify {

struct column_pair {
    const typed_column& source;
    const typed_column& copy;
};

struct common_form {
    std::string source;
    std::string copy;
    bool keeps_equality = false;  // values with the same form are also equal in an index
};

// Nothing if the two types cannot be compared.
std::optional<common_form> common_form_of(const column_pair& columns, const event_options& events);

}  // namespace weir::connectors::postgres::verify
