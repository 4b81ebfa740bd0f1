#include "connect/data/toast_placeholder.hpp"

#include <algorithm>

#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"
#include "base/text/base64.hpp"
#include "base/text/md5.hpp"
#include "base/text/numbers.hpp"
#include "base/text/uuid_text.hpp"
#include "connect/data/column_types.hpp"
#include "connect/data/decimal.hpp"

namespace weir::connect::data {
namespace {

// Of debezium_placeholder; OpenSSL in FIPS mode cannot compute it.
constexpr std::string_view debezium_uuid = "b68a35a7-17ad-35b3-af2a-ae46edb4545a";

// A decimal is the base64 of its unscaled digits, alone or as the member `value` beside its scale.
bool is_code(const weir_value& item, unsigned char letter) {
    if (item.kind == WEIR_JSON) {
        // Java's bytes are signed.
        const auto number = base::parse_number<double>(text(item));
        return number == letter || number == letter - 256;
    }
    const auto* decimal = item.kind == WEIR_MAP ? find_field(item, "value") : &item;
    if (decimal == nullptr || decimal->kind != WEIR_STRING) return false;
    const auto bytes = base::from_base64(text(*decimal));
    if (!bytes || bytes->empty()) return false;
    const auto digits = decimal_text(make_text(WEIR_DECIMAL, *bytes)).value_or("");
    const auto code = std::to_string(letter);
    return digits.starts_with(code) && digits.find_first_not_of('0', code.size()) == digits.npos;
}

}  // namespace

std::string placeholder_uuid(std::string_view text) {
    if (text == debezium_placeholder) return std::string(debezium_uuid);
    auto bytes = base::md5(text);
    bytes[6] = static_cast<char>((bytes[6] & 0x0f) | 0x30);
    bytes[8] = static_cast<char>((bytes[8] & 0x3f) | 0x80);
    return base::uuid_text(bytes);
}

std::string decoded_placeholder(std::string_view option) {
    const auto bytes = option.starts_with("hex:") ? base::from_hex(option.substr(4)) : std::nullopt;
    return bytes.value_or(std::string(option));
}

toast_placeholder::toast_placeholder(std::string_view text) {
    if (text.empty()) text = debezium_placeholder;
    forms_ = {std::string(text), base::to_base64(text),
              base::to_base64(text, base::base64_alphabet::url), base::to_hex(text), ""};
    const auto quoted = base::json::quoted(text);
    forms_.back() = "{" + quoted + ":" + quoted + "}";
}

// An array of numbers or dates holds the codes of the placeholder's characters.
bool toast_placeholder::is_character_codes(const weir_value& array) const {
    return std::ranges::equal(items(array), text(), is_code);
}

bool toast_placeholder::is_uuid(const weir_value& item) const {
    const auto given = item.kind == WEIR_STRING ? data::text(item) : "";
    return given.size() == 36 && given[14] == '3' && given == placeholder_uuid(text());
}

bool toast_placeholder::matches(const weir_value& value) const {
    if (value.kind == WEIR_STRING)
        return std::ranges::find(forms_, data::text(value)) != forms_.end();
    if (value.kind != WEIR_ARRAY && value.kind != WEIR_MAP) return false;
    if (value.count == 1) return matches(value.of.items[0]) || is_uuid(value.of.items[0]);
    return value.kind == WEIR_ARRAY && is_character_codes(value);
}

}  // namespace weir::connect::data
