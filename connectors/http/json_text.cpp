#include "connectors/http/json_text.hpp"

#include "base/json/scanner.hpp"
#include "base/text/utf8.hpp"
#include "base/time/clock.hpp"

namespace weir::connectors::http {

void append_json_text(std::string_view text, std::string& into) {
    // append_escaped() would replace a whole invalid sequence with one U+FFFD, which would change
    // the document IDs of binary keys.
    std::size_t valid = 0;
    while (true) {
        valid += base::ascii_size(text.substr(valid));
        const auto next =
            valid < text.size() ? base::front_sequence(text.substr(valid)) : base::utf8_sequence{};
        if (next.valid) {
            valid += next.size;
            continue;
        }
        base::json::append_escaped(into, text.substr(0, valid), base::json::escape_style::numeric);
        if (valid == text.size()) return;
        base::append_utf8(into, 0xfffd);
        text.remove_prefix(valid + 1);
        valid = 0;
    }
}

bool has_member(std::string_view object, std::string_view name) {
    if (!object.contains(name)) return false;
    base::json::scanner in(object);
    bool is_found = false;
    in.members([&](std::string_view each) {
        is_found = each == name;
        return !is_found && in.value();
    });
    return is_found;
}

void append_place(const weir_record& of, std::string& into) {
    into += sdk::view(of.topic);
    base::append_number(into += '-', of.partition);
    base::append_number(into += '-', of.offset);
}

std::int64_t time_of(const weir_record& of) {
    return of.timestamp_ms >= 0 ? of.timestamp_ms : base::wall_ms();
}

}  // namespace weir::connectors::http
