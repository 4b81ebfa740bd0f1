// test_run: sends the input of a [[test]] through the code that `weir run` uses, without a broker.
#pragma once

#include "connect/pipeline/pipeline.hpp"

namespace weir::cli {

using test_records = std::vector<connect::pipeline::test_record>;

// The results in order, bad records among them; timestamps are milliseconds. The error is a
// mistake in the case itself.
std::expected<test_records, std::string> run_test_case(const connect::pipeline::pipeline& of,
                                                       const connect::pipeline::test_case& test);

// Milliseconds since 1970, from a number of them or from a date and time.
std::expected<std::int64_t, std::string> test_time_ms(const std::string& text);

}  // namespace weir::cli
