#include "transforms/sql/values/number_format.hpp"

#include <algorithm>
#include <utility>

#include "base/text/ascii.hpp"
#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/date_format.hpp"

namespace weir::transforms::sql {
namespace {

using anchored_sign = number_format::anchored_sign;

// Longer ones first.
constexpr std::pair<std::string_view, number_part> number_keywords[] = {
    {"EEEE", number_part::option}, {"FM", number_part::option},      {"MI", number_part::minus},
    {"PL", number_part::plus},     {"PR", number_part::option},      {"RN", number_part::roman},
    {"SP", number_part::option},   {"SG", number_part::either_sign}, {"TH", number_part::ordinal},
    {"9", number_part::nine},      {"0", number_part::zero},         {".", number_part::point},
    {"D", number_part::point},     {",", number_part::group},        {"G", number_part::group},
    {"L", number_part::currency},  {"S", number_part::option},       {"V", number_part::option},
    {"B", number_part::option},    {"C", number_part::option}};

void add_place(bool is_zero, number_format& to) {
    if (is_zero && to.first_zero < 0 && !to.has_point) to.first_zero = to.whole_places;
    ++(to.has_shift && !is_zero ? to.shifted_places
       : to.has_point           ? to.fraction_places
                                : to.whole_places);
    if (is_zero) to.zeros_end = to.whole_places + to.fraction_places;
}

// False if the key word conflicts with an earlier one.
bool add_number_keyword(std::string_view name, number_part part, number_format& to) {
    const bool has_anchored_sign = to.sign != anchored_sign::none;
    const bool has_sign = has_anchored_sign || to.has_minus || to.has_plus;
    if (to.is_scientific) return false;
    if (part == number_part::nine || part == number_part::zero) {
        add_place(part == number_part::zero, to);
        return !to.has_brackets;
    }
    if (part == number_part::point) return !std::exchange(to.has_point, true) && !to.has_shift;
    if (part >= number_part::minus && part <= number_part::either_sign) {
        to.has_minus = to.has_minus || part != number_part::plus;
        to.has_plus = to.has_plus || part != number_part::minus;
        return !has_anchored_sign;
    }
    if (name == "S") {
        to.sign = to.has_point ? anchored_sign::behind : anchored_sign::before;
        to.places_before_sign = to.whole_places;
        return !has_sign && !to.has_brackets;
    }
    to.is_filled = to.is_filled && name != "FM";
    to.is_roman = to.is_roman || name == "RN";
    to.has_brackets = to.has_brackets || name == "PR";
    to.has_shift = to.has_shift || name == "V";
    to.is_scientific = name == "EEEE";
    if (to.is_scientific)
        return to.is_filled && !has_sign && !to.has_brackets && !to.is_roman && !to.has_shift;
    return !(name == "PR" && has_sign) && !(name == "V" && to.has_point);
}

std::string roman_number(std::string_view number) {
    constexpr std::pair<int, std::string_view> values[] = {
        {1000, "M"}, {900, "CM"}, {500, "D"}, {400, "CD"}, {100, "C"}, {90, "XC"}, {50, "L"},
        {40, "XL"},  {10, "X"},   {9, "IX"},  {5, "V"},    {4, "IV"},  {1, "I"}};
    auto left = value_of_digits(take_digit_run(number));
    std::string out(left < 1 || left > 3999 ? 15 : 0, '#');
    if (!out.empty()) return out;
    for (const auto& [value, letters] : values) {
        for (; left >= value; left -= value)
            out += letters;
    }
    return out;
}

// The places of the template, the point included, are numbered from 0. The digits start at
// `first_`.
class number_writer {
  public:
    number_writer(std::string_view number, const number_format& by, int fraction_places,
                  std::string& to)
        : by_(by), to_(to), is_negative_(skip_prefix(number, '-')), digits_(number) {
        const auto whole_places = by.whole_places + by.shifted_places;
        first_ = whole_places - static_cast<int>(std::min(number.find('.'), number.size()));
        if (first_ < 0) {
            overflow_.append(static_cast<std::size_t>(whole_places), '#').append(".");
            digits_ = overflow_.append(static_cast<std::size_t>(fraction_places), '#');
            first_ = 0;
        }
        is_behind_ = by.sign == anchored_sign::behind ||
                     (by.sign == anchored_sign::before && by.places_before_sign == whole_places);
        const bool is_unsigned = !is_negative_ && !by.is_filled && by.sign == anchored_sign::none;
        has_sign_ = by.has_minus || (is_unsigned && !by.has_plus);
        has_brackets_ = by.has_brackets && !is_unsigned;
        last_place_ = whole_places + fraction_places - 2 + (by.has_point ? 1 : 0) +
                      (first_ > 0 || !has_sign_ ? 1 : 0);
        if (by.is_filled || !by.has_point || !digits_.contains('.')) return;
        // FM drops the zeros at the end, except for those that the template has.
        const auto size = static_cast<int>(digits_.size());
        last_digit_ = std::max(static_cast<int>(digits_.find_last_not_of('0')),
                               std::min(size - 1, by.zeros_end - first_));
    }

    bool write() {
        for (const auto& each : by_.nodes) {
            if (each.part == number_part::ordinal && !write_ordinal(each.text)) return false;
            // Postgres stops where the digits end before the places do.
            if (!write_node(each)) break;
        }
        return true;
    }

  private:
    void write_filling() {
        if (by_.is_filled) to_ += ' ';
    }
    char digit() const { return at_ < std::ssize(digits_) ? digits_[at_] : '\0'; }

    bool write_ordinal(std::string_view keyword) {
        if (digits_[0] == '#' || is_negative_ || by_.has_point) return true;
        if (!base::is_digit(digits_.back())) return false;
        const auto ending = ordinal_ending(digits_);
        to_ += keyword == "TH" ? base::upper(ending) : std::string(ending);
        return true;
    }

    bool write_node(const number_node& node) {
        using enum number_part;
        if (node.part >= nine && node.part <= point) return write_place(node.part == zero);
        if (node.part == text) to_ += node.text;
        if (node.part == currency) to_ += ' ';
        if (node.part == group) is_within_digits_ ? void(to_ += ',') : write_filling();
        if (node.part == minus) is_negative_ ? void(to_ += '-') : write_filling();
        if (node.part == plus) is_negative_ ? write_filling() : void(to_ += '+');
        if (node.part == either_sign) to_ += is_negative_ ? '-' : '+';
        return true;
    }

    void write_leading_sign() {
        if (is_behind_) return;
        has_sign_ = true;
        if (by_.sign == anchored_sign::before) {
            to_ += is_negative_ ? '-' : '+';
        } else if (has_brackets_) {
            to_ += is_negative_ ? '<' : ' ';
        } else {
            is_negative_ ? void(to_ += '-') : write_filling();
        }
    }

    bool write_place(bool is_zero) {
        // 0.5 is written as .5, unless the template has a 0 or FM leaves no other digit.
        const bool is_bare_zero =
            by_.first_zero < 0 && at_ == 0 && digit() == '0' && digits_.contains('.');
        const bool ends_with_point = last_digit_ >= 0 && digits_[last_digit_] == '.';
        const bool has_begun = place_ >= first_ || place_ == by_.first_zero;
        if (!has_sign_ && has_begun && (!is_bare_zero || ends_with_point)) write_leading_sign();
        is_within_digits_ = false;
        if (place_ < first_) {
            is_within_digits_ = by_.first_zero >= 0 && by_.first_zero <= place_;
            is_within_digits_ ? void(to_ += '0') : write_filling();
        } else {
            if (digit() == '.') {
                to_ += '.';
            } else if (last_digit_ >= 0 && at_ > last_digit_ && !is_zero) {
                // FM drops this zero.
            } else if (is_bare_zero) {
                ends_with_point ? void(to_ += '0') : write_filling();
            } else if (digit() == '\0') {
                return false;
            } else {
                to_ += digit();
                is_within_digits_ = true;
            }
            if (digit() != '\0') ++at_;
        }
        if (place_++ != last_place_ || at_ == last_digit_) return true;
        if (has_sign_ && has_brackets_) to_ += is_negative_ ? '>' : ' ';
        if (is_behind_) to_ += is_negative_ ? '-' : '+';
        return true;
    }

    const number_format& by_;
    std::string& to_;
    bool is_negative_;
    std::string_view digits_;  // with the point
    std::string overflow_;
    int first_ = 0;
    int last_place_ = 0;   // a trailing sign follows it
    int last_digit_ = -1;  // with FM: the last index of `digits_` to write
    int place_ = 0;
    int at_ = 0;  // in `digits_`
    bool is_behind_ = false;
    bool has_sign_ = false;  // it is written, or it has a place of its own
    bool has_brackets_ = false;
    bool is_within_digits_ = false;
};

// Each place of the template consumes one character, whether that is a digit or not.
class template_number_reader {
  public:
    template_number_reader(std::string_view text, const number_format& by, std::string& to)
        : rest_(text), by_(by), to_(to) {}

    void read() {
        using enum number_part;
        for (const auto& each : by_.nodes) {
            if (rest_.empty()) break;
            if (each.part >= nine && each.part <= point) read_place(each.part != point);
            if (each.part == text) rest_.remove_prefix(first_character(rest_).size());
            if (each.part == group && by_.is_filled) skip_prefix(rest_, ',');
            if (each.part == currency) skip_text(1);
            if (each.part == ordinal && !by_.has_point) skip_text(2);
            if (each.part < minus || each.part > either_sign) continue;
            if (!take_sign(each.part == minus ? "-" : each.part == plus ? "+" : "+-")) skip_text(1);
        }
        if (to_.ends_with('.')) to_.pop_back();
        if (sign_ == '-') to_.insert(0, "-");
    }

  private:
    void skip_text(int count) {
        constexpr std::string_view of_numbers = "0123456789.,+-";
        for (; count > 0 && !rest_.empty() && !of_numbers.contains(rest_[0]); --count)
            rest_.remove_prefix(first_character(rest_).size());
    }
    bool take_sign(std::string_view signs) {
        if (rest_.empty() || !signs.contains(rest_[0])) return false;
        sign_ = rest_[0] == '+' ? '+' : '-';
        rest_.remove_prefix(1);
        return true;
    }

    void read_place(bool is_digit_place) {
        skip_prefix(rest_, ' ');
        if (sign_ == '\0' && is_digit_place && !has_digit_)
            take_sign(by_.has_brackets ? "+-<" : "+-");
        if (rest_.empty()) return;
        const char next = rest_[0];
        const bool is_digit = base::is_digit(next);
        const bool is_point = next == '.' && by_.has_point && fraction_digits_ < 0;
        const bool is_read = is_point || (is_digit && fraction_digits_ < by_.fraction_places);
        if (is_read) to_ += next;
        if (is_point || (is_read && fraction_digits_ >= 0)) ++fraction_digits_;
        has_digit_ = has_digit_ || (is_read && is_digit);
        // A sign may follow the digits.
        const bool lacks_sign = sign_ == '\0' && has_digit_;
        if (lacks_sign && !is_read && (by_.has_minus || by_.has_plus) && take_sign("+-")) return;
        rest_.remove_prefix(1);
        if (lacks_sign && is_read && by_.sign != anchored_sign::none) take_sign("+-");
    }

    std::string_view rest_;
    const number_format& by_;
    std::string& to_;
    char sign_ = '\0';
    bool has_digit_ = false;
    int fraction_digits_ = -1;  // -1 before the point
};

}  // namespace

std::expected<number_format, std::string> read_number_format(std::string_view text) {
    if (text.size() > template_bytes_max)
        return std::unexpected("the template is longer than 1 MiB");
    number_format out;
    while (!text.empty()) {
        const auto* found = std::ranges::find_if(number_keywords, [text](const auto& each) {
            return text.starts_with(each.first) || text.starts_with(base::lower(each.first));
        });
        if (found == std::end(number_keywords)) {
            const auto literal = take_template_literal(text);
            for (std::string_view rest = literal; !rest.empty();) {
                out.nodes.push_back({number_part::text, std::string(first_character(rest))});
                rest.remove_prefix(out.nodes.back().text.size());
            }
            continue;
        }
        const auto [name, part] = *found;
        if (!add_number_keyword(name, part, out))
            return std::unexpected("\"" + std::string(name) +
                                   "\" conflicts with an earlier part of the number template");
        out.nodes.push_back({part, std::string(text.substr(0, name.size()))});
        text.remove_prefix(name.size());
    }
    const auto is_plain = [](const number_node& each) {
        return each.part == number_part::text || each.part >= number_part::roman;
    };
    if (out.is_roman && !std::ranges::all_of(out.nodes, is_plain))
        return std::unexpected("\"RN\" cannot be combined with digits or signs");
    return out;
}

bool append_formatted_number(std::string_view number, const number_format& by, int fraction_places,
                             std::string& to) {
    if (!by.is_roman) return number_writer(number, by, fraction_places, to).write();
    auto roman = roman_number(number);
    if (by.is_filled) roman.insert(0, 15 - roman.size(), ' ');
    for (const auto& each : by.nodes) {
        if (each.part == number_part::text) to += each.text;
        if (each.part == number_part::roman) to += each.text == "RN" ? roman : base::lower(roman);
    }
    return true;
}

void append_read_number(std::string_view text, const number_format& by, std::string& to) {
    template_number_reader(text, by, to).read();
}

}  // namespace weir::transforms::sql
