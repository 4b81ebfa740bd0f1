#include "connect/data/toast_placeholder.hpp"

#include <algorithm>

#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"
#include "base/text/base64.hpp"
#include "base/text/numbers.hpp"
#include "connect/data/column_types.hpp"

namespace weir::connect::data {

toast_placeholder::toast_placeholder(std::string_view text) {
    if (text.empty()) text = debezium_placeholder;
    forms_ = {std::string(text), base::to_base64(text),
              base::to_base64(text, base::base64_alphabet::url), base::to_hex(text), ""};
    const auto quoted = base::json::quoted(text);
    forms_.back() = "{" + quoted + ":" + quoted + "}";
}

// An array of numbers or dates holds the codes of the placeholder's characters.
bool toast_placeholder::is_character_codes(const weir_value& array) const {
    const auto is_code = [](const weir_value& item, unsigned char letter) {
        return item.kind == WEIR_JSON && base::parse_number<double>(data::text(item)) == letter;
    };
    return std::ranges::equal(items(array), text(), is_code);
}

bool toast_placeholder::matches(const weir_value& value) const {
    if (value.kind == WEIR_STRING)
        return std::ranges::find(forms_, data::text(value)) != forms_.end();
    if (value.kind != WEIR_ARRAY && value.kind != WEIR_MAP) return false;
    if (value.count == 1) return matches(value.of.items[0]);
    return value.kind == WEIR_ARRAY && is_character_codes(value);
}

}  // namespace weir::connect::data
