// scanner: reads a JSON text from front to back and returns views of it. It follows RFC 8259, but
// does not validate UTF-8. Each call first skips white space. After a call other than take() has
// failed, the position is unspecified. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "base/text/ascii.hpp"

namespace weir::base::json {

class scanner {
  public:
    static constexpr std::size_t any_depth = std::string_view::npos;

    // value() fails if more than `depth_max` objects and arrays are nested.
    explicit scanner(std::string_view text, std::size_t depth_max = any_depth)
        : rest_(text), depth_max_(depth_max) {}

    std::string_view rest() const { return rest_; }
    // The next character, or NUL at the end.
    char peek() {
        while (!rest_.empty() && is_whitespace(rest_.front()))
            rest_.remove_prefix(1);
        return rest_.empty() ? '\0' : rest_.front();
    }
    bool at_end() { return peek() == '\0' && rest_.empty(); }
    bool take(char punctuation) {
        if (peek() != punctuation) return false;
        rest_.remove_prefix(1);
        return true;
    }

    // The text between the quotes, with its escapes.
    std::optional<std::string_view> string();
    // A string and the colon after it.
    std::optional<std::string_view> name();
    // The text of any value. Does not recurse.
    std::optional<std::string_view> value();

    // Reads an object. `read(name)` must read the member's value and return whether to continue.
    template <class Read>
    bool members(Read read) {
        if (!take('{')) return false;
        if (take('}')) return true;
        do {
            const auto found = name();
            if (!found || !read(*found)) return false;
        } while (take(','));
        return take('}');
    }
    // Reads an array. `read()` must read one item and return whether to continue.
    template <class Read>
    bool items(Read read) {
        if (!take('[')) return false;
        if (take(']')) return true;
        do {
            if (!read()) return false;
        } while (take(','));
        return take(']');
    }

  private:
    bool skip_scalar();
    bool skip_number();
    bool skip_digits();
    bool skip(std::string_view literal);

    std::string_view rest_;
    std::size_t depth_max_;
};

// Whether the text is one value in valid UTF-8.
bool is_valid(std::string_view text);

}  // namespace weir::base::json
