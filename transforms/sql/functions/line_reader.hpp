// line_reader: what the parsers of log lines share: a cursor that reports what it expected, the
// object of fields that a parser returns, and the rows of a parser. Errors do not quote the line,
// which may be long or confidential. Pure.
#pragma once

#include <span>
#include <string_view>

#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/json_value.hpp"

namespace weir::transforms::sql {

// A field takes much more memory than the separator that announces it.
inline constexpr std::size_t line_fields_max = 100'000;

// Removes `prefix` from the front of the text if it is there.
inline bool skip_prefix(std::string_view& text, std::string_view prefix) {
    if (!text.starts_with(prefix)) return false;
    text.remove_prefix(prefix.size());
    return true;
}

class line_reader {
  public:
    // Ignores a byte order mark and the line end. `function` begins the error messages.
    line_reader(call_context& context, std::string_view function, std::string_view line);

    bool skip(std::string_view prefix) { return skip_prefix(rest, prefix); }
    void skip_spaces() { take(rest.find_first_not_of(' ')); }
    // Takes at most `size` bytes.
    std::string_view take(std::size_t size) {
        const auto out = rest.substr(0, size);
        rest.remove_prefix(out.size());
        return out;
    }
    std::string_view take_until(char end) { return take(rest.find(end)); }
    std::string_view take_until_any(std::string_view ends) {
        return take(rest.find_first_of(ends));
    }
    std::string_view take_digits() { return take_digit_run(rest); }
    // Also skips the spaces after the word.
    std::string_view take_word();
    // The text between [ and ]. Also skips the spaces after it.
    std::optional<std::string_view> take_bracketed();

    // These set the call's error and return false. expected() adds the position.
    bool fail(std::string_view why) const;
    bool expected(std::string_view what) const;

    call_context& in;
    std::string_view rest;

  private:
    std::string_view function_;
    const char* begin_;
};

// The object that a parser returns. A field is null until it is set.
class line_fields {
  public:
    line_fields(std::span<const std::string_view> names, connect::data::arena& memory);

    void set(std::string_view name, const json& value);
    // "-" is null.
    void set_text(std::string_view name, std::string_view text);
    // "-" is null. False if the text is not a decimal number without sign and exponent.
    bool set_number(std::string_view name, std::string_view text);

    // Names and values in turn.
    std::span<const json> pairs() const { return pairs_; }
    bool give(call_context& in, datum& result) const;

  private:
    std::span<json> pairs_;
};

// As json_object(), but the values of a repeated name become an array.
json grouped_object(std::span<const json> pairs, connect::data::arena& memory);

// The result of a function's `members`.
bool give_names(call_context& in, std::span<const std::string_view> names, datum& result);

// The try_ form of a parser. A wrong option, which `Check` finds, is still an error.
template <call_function Parse, call_function Check = nullptr>
bool parsed_or_null(call_context& in, const datum* of, datum& result) {
    if (Parse(in, of, result)) return true;
    in.error.clear();
    result = null_datum();
    if constexpr (Check != nullptr) return Check(in, of, result);
    return true;
}

// The same row under another name.
constexpr function renamed(function row, std::string_view name, call_function run) {
    row.name = name;
    row.run = run;
    return row;
}

}  // namespace weir::transforms::sql
