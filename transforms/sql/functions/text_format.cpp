// Text that is put together from values of any type: ||, concat, format and quoting.
#include <algorithm>
#include <optional>

#include "transforms/sql/functions/array_text.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/reused.hpp"
#include "transforms/sql/values/size_limits.hpp"

namespace weir::transforms::sql {
namespace {

// Any value as text, by its cast.
bool text_of(call_context& in, type is, const datum& of, datum& result) {
    result = of;
    if (is == text_type || is == unknown_type) return true;
    if (is.is_array) {
        reused<std::string> out;
        return append_array(in, is.element(), of, out) && give_text(in, out, result);
    }
    const auto* found = find_cast(is.id, type_id::text);
    return found != nullptr ? found->run(in, &of, result) : in.fail("it has no text");
}

bool join_texts(call_context& in, const datum* of, datum& result) {
    datum left;
    datum right;
    if (!text_of(in, in.types[0], of[0], left) || !text_of(in, in.types[1], of[1], right))
        return false;
    const auto size = std::size_t{left.size} + right.size;
    if (!check_text_size(in, size)) return false;
    const auto room = in.memory.take_array<char>(size);
    std::ranges::copy(right.text(), std::ranges::copy(left.text(), room.begin()).out);
    result = text_datum({room.data(), room.size()});
    return true;
}

// A value as Postgres prints it. Unlike the cast to text, this gives t and f for booleans.
bool output_of(call_context& in, type is, const datum& of, datum& result) {
    const auto* own = is.is_array || is == text_type ? nullptr : find_output(is.id);
    result = of;
    if (!(own != nullptr ? own->run(in, &of, result) : text_of(in, is, of, result))) return false;
    if (is == boolean_type) result.size = 1;
    return true;
}

// Appends the text as it is (s), as a literal (L) or as an identifier (I).
bool append_quoted(call_context& in, std::string_view text, char style, std::string& to) {
    const bool is_plain_name =
        style == 'I' && !text.empty() && text[0] > '9' &&
        text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == text.npos;
    if (style == 's' || is_plain_name) return append_within_limit(in, text, to);
    const char quote = style == 'L' ? '\'' : '"';
    const auto is_doubled = [&](char each) {
        return each == quote || (each == '\\' && style == 'L');
    };
    const auto doubled = static_cast<std::size_t>(std::ranges::count_if(text, is_doubled));
    if (!check_text_size(in, to.size() + text.size() + doubled + 3)) return false;
    if (style == 'L' && text.contains('\\')) to += 'E';
    to += quote;
    for (const char each : text)
        to.append(is_doubled(each) ? 2 : 1, each);
    to += quote;
    return true;
}
bool quote_literal(call_context& in, const datum* of, datum& result) {
    reused<std::string> out;
    return append_quoted(in, of[0].text(), 'L', out) && give_text(in, out, result);
}

// The template of format() and the arguments that it has consumed.
class format_writer {
  public:
    format_writer(call_context& in, const datum* of) : in_(in), of_(of), rest_(of[0].text()) {}

    bool write(datum& result) {
        for (auto mark = rest_.find('%'); mark != rest_.npos; mark = rest_.find('%')) {
            if (!append_within_limit(in_, rest_.substr(0, mark), out_)) return false;
            rest_.remove_prefix(mark + 1);
            if (!(skip_prefix(rest_, '%') ? append_within_limit(in_, "%", out_)
                                          : write_specifier()))
                return false;
        }
        return append_within_limit(in_, rest_, out_) && give_text(in_, out_, result);
    }

  private:
    // As in %2$s
    std::optional<std::size_t> take_position() {
        auto behind = rest_;
        const auto digits = take_digit_run(behind);
        if (digits.empty() || !skip_prefix(behind, '$')) return std::nullopt;
        rest_ = behind;
        return value_of_digits(digits);
    }
    bool select_argument(std::optional<std::size_t> position) {
        index_ = position.value_or(index_ + 1);
        if (index_ == 0)
            return in_.fail("format specifies argument 0, but arguments are numbered from 1");
        return index_ < in_.types.size() || in_.fail("too few arguments for format()");
    }

    // Digits, or * for an argument. A negative width aligns to the left.
    bool take_width(std::int64_t& width) {
        width = value_of_digits(take_digit_run(rest_));
        if (width > 0 || !skip_prefix(rest_, '*')) return true;
        if (!select_argument(take_position())) return false;
        if (of_[index_].is_null) return true;
        datum text;
        datum number;
        if (!output_of(in_, in_.types[index_], of_[index_], text) ||
            !find_cast(type_id::text, type_id::int4)->run(in_, &text, number))
            return false;
        width = number.integer;
        return true;
    }

    // What follows a %: [position$][-][width]style
    bool write_specifier() {
        const auto position = take_position();
        bool is_left_aligned = false;
        while (skip_prefix(rest_, '-'))
            is_left_aligned = true;
        std::int64_t width = 0;
        if (!take_width(width)) return false;
        const char style = rest_.empty() ? '\0' : rest_[0];
        if (style != 's' && style != 'I' && style != 'L')
            return in_.fail("unrecognized format() type specifier; use %s, %I, %L or %%");
        rest_.remove_prefix(1);
        if (!select_argument(position)) return false;
        const auto begin = out_.size();
        if (datum text; !of_[index_].is_null) {
            if (!output_of(in_, in_.types[index_], of_[index_], text) ||
                !append_quoted(in_, text.text(), style, out_))
                return false;
        } else if (style == 'I') {
            return in_.fail("null values cannot be formatted as an SQL identifier");
        } else if (style == 'L') {
            out_ += "NULL";
        }
        const auto size = count_characters(std::string_view(out_).substr(begin));
        const auto missing = std::max(static_cast<std::size_t>(std::abs(width)), size) - size;
        if (!check_text_size(in_, out_.size() + missing)) return false;
        out_.insert(is_left_aligned || width < 0 ? out_.size() : begin, missing, ' ');
        return true;
    }

    call_context& in_;
    const datum* of_;
    std::string_view rest_;
    reused<std::string> out_;
    std::size_t index_ = 0;
};

bool format(call_context& in, const datum* of, datum& result) {
    result = null_datum();
    return of[0].is_null || format_writer(in, of).write(result);
}

// Nulls are left out.
bool concat(call_context& in, const datum* of, datum& result) {
    reused<std::string> out;
    for (std::size_t index = 0; index < in.types.size(); ++index) {
        datum each;
        if (of[index].is_null) continue;
        if (!output_of(in, in.types[index], of[index], each)) return false;
        if (!append_within_limit(in, each.text(), out)) return false;
    }
    return give_text(in, out, result);
}
bool concat_with(call_context& in, const datum* of, datum& result) {
    if (of[0].is_null) {
        result = null_datum();
        return true;
    }
    reused<std::string> out;
    bool is_first = true;
    for (std::size_t index = 1; index < in.types.size(); ++index) {
        datum each;
        if (of[index].is_null) continue;
        if (!output_of(in, in.types[index], of[index], each)) return false;
        if (!std::exchange(is_first, false) && !append_within_limit(in, of[0].text(), out))
            return false;
        if (!append_within_limit(in, each.text(), out)) return false;
    }
    return give_text(in, out, result);
}

constexpr function variadic_over_any(function of) {
    of.is_strict = false;
    of.is_variadic = true;
    of.mixes_types = true;
    return of;
}

}  // namespace

std::span<const function> text_format_functions() {
    constexpr type is = text_type;
    constexpr type any = {type_id::any};
    constexpr type scalar = {type_id::scalar};
    static constexpr function rows[] = {
        make_function("||", {is, is}, is, join_texts),
        make_function("||", {scalar, is}, is, join_texts),
        make_function("||", {is, scalar}, is, join_texts),
        variadic_over_any(make_function("concat", {any}, is, concat)),
        variadic_over_any(make_function("concat_ws", {is, any}, is, concat_with)),
        variadic_over_any(make_function("format", {is, any}, is, format)),
        make_function("format", {is}, is, format),
        make_function("quote_literal", {is}, is, quote_literal),
    };
    return rows;
}

}  // namespace weir::transforms::sql
