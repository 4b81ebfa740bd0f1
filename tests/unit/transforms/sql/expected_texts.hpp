// expected_texts: checks a table of constant expressions, one "expression => result" a line. The
// result is the value as text, "null", or "!" and a part of the error.
#pragma once

#include <gtest/gtest.h>

#include <sstream>

#include "tests/unit/transforms/sql/evaluated.hpp"

namespace weir::transforms::sql {

inline void expect_texts(const std::string& table) {
    std::istringstream lines(table);
    for (std::string line; std::getline(lines >> std::ws, line);) {
        const auto arrow = line.rfind(" => ");
        ASSERT_NE(arrow, line.npos) << line;
        const auto found = evaluated(line.substr(0, arrow)).substr(0, 200);
        const auto wanted = line.substr(arrow + 4);
        if (wanted.starts_with("! ")) {
            EXPECT_TRUE(!found.starts_with("= ") && found.contains(wanted.substr(2)))
                << line << " gives " << found;
        } else {
            EXPECT_EQ(found, wanted == "null" ? wanted : "= " + wanted) << line;
        }
    }
}

}  // namespace weir::transforms::sql
