#include "base/json/surrogates.hpp"

#include "base/text/utf8.hpp"

namespace weir::base::json {

// Characters beyond ASCII occur only in strings, so the text need not be parsed.
[[gnu::cold]] std::string escape_surrogates(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const auto character = text.substr(0, front_sequence(text).size);
        text.remove_prefix(character.size());
        if (character.size() < 4) {
            out += character;
            continue;
        }
        for_each_utf16_unit(code_point(character), [&](std::uint32_t unit) {
            out += "\\u";
            for (const auto shift : {12U, 8U, 4U, 0U})
                out += "0123456789ABCDEF"[unit >> shift & 0xfU];
        });
    }
    return out;
}

}  // namespace weir::base::json
