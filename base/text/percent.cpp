#include "base/text/percent.hpp"

#include "base/text/ascii.hpp"

namespace weir::base {

bool append_percent_decoded(std::string& out, std::string_view text, url_part part) {
    bool is_valid = true;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char each = text[at];
        const int high = each == '%' && at + 2 < text.size() ? hex_value(text[at + 1]) : -1;
        const int low = high >= 0 ? hex_value(text[at + 2]) : -1;
        if (low >= 0) {
            out += static_cast<char>(high * 16 + low);
            at += 2;
        } else {
            out += each == '+' && part == url_part::query ? ' ' : each;
            is_valid = is_valid && each != '%';
        }
    }
    return is_valid;
}

}  // namespace weir::base
