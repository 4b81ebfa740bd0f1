#include "transforms/sql/functions/array_text.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/values/size_limits.hpp"

namespace weir::transforms::sql {
namespace {

bool needs_quotes(std::string_view text) {
    return text.empty() || base::equals_ignoring_case(text, "null") ||
           std::ranges::any_of(text, [](char each) {
               return base::c_whitespace.contains(each) || each == ',' || each == '{' ||
                      each == '}' || each == '"' || each == '\\';
           });
}

}  // namespace

bool give_array(call_context& in, const std::vector<datum>& of, datum& result) {
    if (!check_array_size(in, of.size())) return false;
    const auto items = in.memory.take_array<datum>(of.size());
    std::ranges::copy(of, items.begin());
    result = array_datum(items);
    return true;
}

bool append_array(call_context& in, type item, const datum& of, std::string& to) {
    const auto* by = item == text_type ? nullptr : find_output(item.id);
    to += '{';
    bool is_first = true;
    for (const auto& each : of.array()) {
        if (!std::exchange(is_first, false)) to += ',';
        if (each.is_null) {
            to += "NULL";
            continue;
        }
        datum text = each;
        if (by != nullptr && !by->run(in, &each, text)) return false;
        // As the type's own text, which for booleans is one letter.
        const auto shown = item == boolean_type ? text.text().substr(0, 1) : text.text();
        const auto is_special = [](char letter) { return letter == '"' || letter == '\\'; };
        const auto escapes = static_cast<std::size_t>(std::ranges::count_if(shown, is_special));
        if (!check_text_size(in, to.size() + shown.size() + escapes + 3)) return false;
        if (!needs_quotes(shown)) {
            to += shown;
            continue;
        }
        to += '"';
        for (const char letter : shown) {
            if (is_special(letter)) to += '\\';
            to += letter;
        }
        to += '"';
    }
    to += '}';
    return true;
}

bool read_array(call_context& in, std::string_view text, type item, std::vector<datum>& into) {
    const auto wrong = [&] {
        return in.fail("malformed array literal: \"" + std::string(text) + "\"");
    };
    auto rest = text;
    const auto skip = [&rest] {
        while (!rest.empty() && base::c_whitespace.contains(rest[0]))
            rest.remove_prefix(1);
    };
    skip();
    if (!rest.starts_with('{')) return wrong();
    rest.remove_prefix(1);
    skip();
    bool is_open = true;
    if (rest.starts_with('}')) {
        rest.remove_prefix(1);
        is_open = false;
    }
    const auto* by = item == text_type ? nullptr : find_cast(type_id::text, item.id);
    while (is_open) {
        if (!check_array_size(in, into.size() + 1)) return false;
        skip();
        std::string part;
        const bool is_quoted = rest.starts_with('"');
        if (is_quoted) rest.remove_prefix(1);
        std::size_t kept = 0;  // blanks at the end are not
        for (; !rest.empty(); rest.remove_prefix(1)) {
            const char each = rest[0];
            if (is_quoted ? each == '"' : each == ',' || each == '}') break;
            if (!is_quoted && (each == '{' || each == '"')) return wrong();
            if (each == '\\') rest.remove_prefix(1);
            if (rest.empty()) return wrong();
            part += rest[0];
            if (is_quoted || !base::c_whitespace.contains(each) || each == '\\') kept = part.size();
        }
        if (rest.empty()) return wrong();
        if (is_quoted) rest.remove_prefix(1);
        part.resize(kept);
        skip();
        if (rest.empty() || (part.empty() && !is_quoted)) return wrong();
        if (rest[0] != ',' && rest[0] != '}') return wrong();
        is_open = rest[0] == ',';
        rest.remove_prefix(1);
        if (!is_quoted && base::equals_ignoring_case(part, "null")) {
            into.push_back(null_datum());
            continue;
        }
        const auto kept_text = text_datum(in.memory.copy(part));
        into.push_back(kept_text);
        if (by != nullptr && !by->run(in, &kept_text, into.back())) return false;
    }
    skip();
    return rest.empty() || wrong();
}

}  // namespace weir::transforms::sql
