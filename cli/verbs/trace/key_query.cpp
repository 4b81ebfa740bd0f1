#include "cli/verbs/trace/key_query.hpp"

#include <algorithm>

#include "base/json/escape.hpp"
#include "base/json/scanner.hpp"
#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"

namespace weir::cli::trace {
namespace {

// The content of a JSON string; any other text as it is.
std::string unquoted(std::string_view text) {
    base::json::scanner input(text);
    const auto raw = input.string();
    std::string out;
    if (!raw || !input.at_end() || !base::json::append_unescaped(out, *raw)) out = text;
    return out;
}

bool read_object(std::string_view text, key_query::columns& out) {
    base::json::scanner input(text);
    const bool is_object = input.members([&](std::string_view name) {
        const auto value = input.value();
        if (!value) return false;
        auto& added = out.emplace_back();
        added.second = unquoted(*value);
        return base::json::append_unescaped(added.first, name);
    });
    if (is_object && input.at_end()) return true;
    out.clear();
    return false;
}

// Reads "1,2" or "a=1,b=2".
void read_list(std::string_view text, key_query::columns& out) {
    for (auto item : base::split(text, ',')) {
        auto& added = out.emplace_back();
        if (const auto sign = item.find('='); sign != std::string_view::npos && sign > 0) {
            added.first = base::trim(item.substr(0, sign));
            item.remove_prefix(sign + 1);
        }
        added.second = unquoted(base::trim(item));
    }
}

bool is_uuid(std::string_view text) {
    const auto is_hex = [](char letter) { return base::hex_value(letter) >= 0; };
    return text.size() == 36 && text[8] == '-' && std::ranges::count_if(text, is_hex) == 32;
}

bool is_same_value(std::string_view left, std::string_view right) {
    return left == right || (is_uuid(left) && base::equals_ignoring_case(left, right));
}

}  // namespace

std::string_view member_text(std::string_view object, const char* name) {
    base::json::scanner input(object);
    std::string_view out;
    input.members([&](std::string_view found) {
        const auto value = input.value();
        if (value && found == name) out = *value;
        return value && out.empty();
    });
    return out;
}

std::string_view without_schema(std::string_view text) {
    const auto payload = member_text(text, "payload");
    if (payload.empty()) return text;
    const auto schema = member_text(text, "schema");
    return schema == "null" || !member_text(schema, "type").empty() ? payload : text;
}

key_query::key_query(std::string_view typed) : typed_(typed) {
    if (auto content = unquoted(typed); content != typed) {
        wanted_.emplace_back().second = std::move(content);
    } else if (!read_object(without_schema(typed), wanted_)) {
        read_list(typed, wanted_);
    }
    for (const auto& [name, value] : wanted_) {
        if (value.size() > part_.size() && !is_uuid(value)) part_ = value;
    }
}

bool key_query::matches(std::string_view key) {
    if (!key.contains(part_) && !key.contains('\\')) return false;
    if (key == typed_) return true;
    key = without_schema(key);
    stored_.clear();
    // Connect's StringConverter writes a row in this form.
    constexpr std::string_view struct_prefix = "Struct{";
    if (key.starts_with(struct_prefix) && key.ends_with('}')) {
        key.remove_suffix(1);
        read_list(key.substr(struct_prefix.size()), stored_);
    } else if (!read_object(key, stored_)) {
        stored_.emplace_back().second = unquoted(key);
    }
    // A single value may contain commas and equals signs.
    if (stored_.size() == 1 && stored_.front().second == typed_) return true;
    for (std::size_t index = 0; index < wanted_.size(); ++index) {
        const auto& [name, value] = wanted_[index];
        if (name.empty() && wanted_.size() != stored_.size()) return false;
        const auto found = name.empty()
                               ? stored_.begin() + static_cast<std::ptrdiff_t>(index)
                               : std::ranges::find(stored_, name, &columns::value_type::first);
        if (found == stored_.end() || !is_same_value(value, found->second)) return false;
    }
    return !wanted_.empty();
}

}  // namespace weir::cli::trace
