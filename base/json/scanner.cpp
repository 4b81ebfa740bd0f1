#include "base/json/scanner.hpp"

#include <string>

#include "base/json/escape.hpp"
#include "base/text/utf8.hpp"

namespace weir::base::json {

std::optional<std::string_view> scanner::string() {
    if (!take('"')) return std::nullopt;
    const auto text = rest_;
    std::size_t at = 0;
    while (true) {
        at += plain_size(text.data() + at, text.size() - at);
        if (at < text.size() && text[at] == '"') break;
        const auto size = escape_size(text.substr(at));
        if (size == 0) return std::nullopt;
        at += size;
    }
    rest_.remove_prefix(at + 1);
    return text.substr(0, at);
}

std::optional<std::string_view> scanner::name() {
    const auto found = string();
    return found && take(':') ? found : std::nullopt;
}

std::optional<std::string_view> scanner::value() {
    peek();
    const auto text = rest_;
    std::string closers;  // of the objects and arrays that are open
    while (true) {
        const char first = peek();
        if (first == '{' || first == '[') {
            if (closers.size() == depth_max_) return std::nullopt;
            rest_.remove_prefix(1);
            closers += first == '{' ? '}' : ']';
            if (peek() != closers.back()) {
                if (first == '{' && !name()) return std::nullopt;
                continue;
            }
        } else if (!skip_scalar()) {
            return std::nullopt;
        }
        while (!closers.empty() && take(closers.back()))
            closers.pop_back();
        if (closers.empty()) return text.substr(0, text.size() - rest_.size());
        if (!take(',') || (closers.back() == '}' && !name())) return std::nullopt;
    }
}

bool scanner::skip_scalar() {
    const char first = peek();
    if (first == '"') return string().has_value();
    if (first == '-' || is_digit(first)) return skip_number();
    return skip("true") || skip("false") || skip("null");
}

bool scanner::skip_number() {
    skip("-");
    if (!skip("0") && !skip_digits()) return false;
    if (skip(".") && !skip_digits()) return false;
    if (!skip("e") && !skip("E")) return true;
    if (!skip("+")) skip("-");
    return skip_digits();
}

bool scanner::skip_digits() {
    std::size_t count = 0;
    while (count < rest_.size() && is_digit(rest_[count]))
        ++count;
    rest_.remove_prefix(count);
    return count > 0;
}

bool scanner::skip(std::string_view literal) {
    if (!rest_.starts_with(literal)) return false;
    rest_.remove_prefix(literal.size());
    return true;
}

bool is_valid(std::string_view text) {
    scanner in(text);
    return in.value() && in.at_end() && is_utf8(text);
}

}  // namespace weir::base::json
