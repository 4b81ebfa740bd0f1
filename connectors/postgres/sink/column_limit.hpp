// column_limit: finds the values that a column of a copy would shorten without an error. Pure.
#pragma once

#include "connectors/postgres/sink/outline.hpp"
#include "connectors/postgres/sink/target_table.hpp"

namespace weir::connectors::postgres {

struct column_limit {
    enum class kind : std::uint8_t {
        fraction,  // a time with `bound` digits after the point
        day,       // a date that gets timestamps
        scale,     // a decimal with `bound` digits after the point
        real,
        double_precision,
        length,   // varchar(`bound`) cuts off the spaces beyond its length
        padding,  // char(n) pads its values, so their trailing spaces lose their meaning
    };

    std::size_t column = 0;
    kind is = kind::fraction;
    int bound = 0;

    // Takes the text that is sent to Postgres.
    bool is_exceeded_by(std::string_view text) const;
    // Continues "which has ", and ends with the remedy.
    std::string_view loss() const;
};

struct limit_choices {
    // Otherwise the types of the records show which columns round.
    bool checks_rounding = false;
    // A text with trailing spaces is not the padded value of a char(n), unless its type says so.
    bool knows_padding = false;
};

std::vector<column_limit> limits_of(const target_table& table, const table_outline& records,
                                    limit_choices choices);

}  // namespace weir::connectors::postgres
