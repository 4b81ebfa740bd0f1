// number_format: the templates of to_char and to_number for numbers, such as FM9,990.00. The
// locale is C. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace weir::transforms::sql {

enum class number_part : std::uint8_t {
    text,  // one character
    nine,
    zero,
    point,
    group,
    currency,
    minus,
    plus,
    either_sign,
    ordinal,
    roman,
    option  // has no place of its own in the text
};

struct number_node {
    number_part part = number_part::text;
    std::string text;  // as the template has it
};

struct number_format {
    enum class anchored_sign : std::uint8_t { none, before, behind };  // S

    std::vector<number_node> nodes;
    int whole_places = 0;
    int fraction_places = 0;
    int shifted_places = 0;  // behind V
    int first_zero = -1;     // the first whole place that is 0
    int zeros_end = 0;       // the number of places up to the last 0
    int places_before_sign = 0;
    anchored_sign sign = anchored_sign::none;
    bool is_filled = true;  // not FM
    bool has_point = false;
    bool has_shift = false;
    bool has_minus = false;
    bool has_plus = false;
    bool has_brackets = false;
    bool is_roman = false;
    bool is_scientific = false;
};

// The error is a sentence.
std::expected<number_format, std::string> read_number_format(std::string_view text);

// `number` is a decimal that is shifted and rounded as the template says, to `fraction_places`.
// False if the template asks for the ordinal of NaN or infinity.
bool append_formatted_number(std::string_view number, const number_format& by, int fraction_places,
                             std::string& to);

// Appends the sign, digits and point that the template finds in the text.
void append_read_number(std::string_view text, const number_format& by, std::string& to);

}  // namespace weir::transforms::sql
