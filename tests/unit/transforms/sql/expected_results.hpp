// expected_results: checks a table of expressions over sample_record.
#pragma once

#include <gtest/gtest.h>

#include <sstream>

#include "tests/unit/transforms/sql/json_columns.hpp"

namespace weir::transforms::sql {

// Without their indentation. A line that begins with | continues the one before it.
inline std::vector<std::string> table_lines(const std::string& table) {
    std::vector<std::string> out;
    std::istringstream lines(table);
    for (std::string line; std::getline(lines >> std::ws, line);) {
        if (line.starts_with('|')) {
            out.back() += line.substr(1);
        } else {
            out.push_back(line);
        }
    }
    return out;
}

// Each line is "EXPRESSION => RESULT". For an error, RESULT is "! " and a part of the message.
inline void expect_results(const std::string& table) {
    json_columns columns;
    for (const auto& line : table_lines(table)) {
        const auto arrow = line.rfind(" => ");
        const auto found = columns.evaluate(line.substr(0, arrow));
        const auto wanted = line.substr(arrow + 4);
        const bool is_error = wanted.starts_with("! ") && found.contains("! ");
        EXPECT_TRUE(is_error ? found.contains(wanted.substr(2)) : found == wanted) << line << "\n"
                                                                                   << found;
    }
}

}  // namespace weir::transforms::sql
