// test_types: gives the input records of a [[test]] the column types that the case declares, as a
// source does with a header. Pure.
#pragma once

#include <expected>

#include "connect/pipeline/test_case.hpp"

namespace weir::cli {

// A plain row also gets null for each declared column that it omits.
std::expected<connect::pipeline::test_record, std::string> with_types(
    connect::pipeline::test_record record, const connect::pipeline::test_topic_types& types);
// A definition event with these columns, as a source with format = "exact" writes one.
std::string definition_event(const connect::pipeline::test_topic_types& types);

}  // namespace weir::cli
