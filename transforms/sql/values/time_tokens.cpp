#include "transforms/sql/values/time_tokens.hpp"

#include <charconv>
#include <cmath>
#include <utility>

namespace weir::transforms::sql {
namespace {

// `list` has lower-case words, each with a blank before and behind it.
bool is_listed_word(std::string_view list, std::string_view word) {
    std::array<char, 12> padded = {' '};
    if (word.empty() || word.size() + 2 > padded.size() || word.contains(' ')) return false;
    auto* end = std::transform(word.begin(), word.end(), padded.data() + 1,
                               [](char each) { return base::lower(each); });
    *end++ = ' ';
    return list.contains(std::string_view(padded.data(), end));
}

// A digit directly behind one of these words starts a new token. Behind another word, it is a part
// of a zone such as PST8PDT.
bool is_time_keyword(std::string_view word) {
    constexpr std::string_view keywords =
        " t d h m s y j jd mm am pm ad bc at on julian allballs epoch infinity now today tomorrow"
        " yesterday ";
    return is_listed_word(keywords, word) || month_named(word) > 0 || is_day_name(word);
}

class time_splitter {
  public:
    explicit time_splitter(std::string_view text) : text_(text) {}

    std::span<const time_token> split(time_token_buffer& into) {
        std::size_t count = 0;
        while (at_ < text_.size()) {
            const char first = next();
            const bool is_sign = first == '+' || first == '-';
            if (!base::is_alphanumeric(first) && first != '.' && !is_sign) {
                const bool is_separator =
                    (first >= ' ' && first <= '~') || base::c_whitespace.contains(first);
                if (!is_separator) return {};
                ++at_;
                continue;
            }
            if (is_sign) ++at_;
            skip([](char each) { return base::is_blank(each); });
            if (count == into.size() || (is_sign && !base::is_alphanumeric(next()))) return {};
            const auto begin = at_;
            const auto is = is_sign                  ? skip_signed()
                            : base::is_letter(first) ? skip_word()
                                                     : skip_number();
            into[count++] = {is, is_sign ? first : '\0', text_.substr(begin, at_ - begin)};
        }
        return {into.data(), count};
    }

  private:
    using shape = time_token::shape;

    char next() const { return at_ < text_.size() ? text_[at_] : '\0'; }
    template <class Fits>
    void skip(Fits fits) {
        auto at = at_;
        while (at < text_.size() && fits(text_[at]))
            ++at;
        at_ = at;
    }

    void skip_digits() {
        skip([](char each) { return base::is_digit(each); });
    }

    shape skip_number() {
        const bool has_whole_part = next() != '.';
        skip_digits();
        const char between = next();
        if (between == ':') {
            skip([](char each) { return base::is_digit(each) || each == ':' || each == '.'; });
            return shape::clock;
        }
        if (between != '-' && between != '/' && between != '.') return shape::number;
        ++at_;
        if (has_whole_part && !base::is_digit(next())) {
            skip([between](char each) { return base::is_alphanumeric(each) || each == between; });
            return shape::compound;
        }
        skip_digits();
        if (between == '.' && (next() != '.' || !has_whole_part)) return shape::number;
        if (next() == between)
            skip([between](char each) { return base::is_digit(each) || each == between; });
        return shape::compound;
    }

    shape skip_word() {
        const auto begin = at_;
        skip(base::is_letter);
        const char behind = next();
        const bool continues = behind == '-' || behind == '/' || behind == '.' ||
                               ((behind == '+' || base::is_digit(behind)) &&
                                !is_time_keyword(text_.substr(begin, at_ - begin)));
        if (!continues) return shape::word;
        skip([](char each) {
            return base::is_alphanumeric(each) || std::string_view("+-/_.:").contains(each);
        });
        return shape::compound;
    }

    shape skip_signed() {
        if (base::is_letter(next())) {
            skip(base::is_letter);
            return shape::word;
        }
        const auto begin = at_;
        skip([](char each) {
            return base::is_digit(each) || each == ':' || each == '.' || each == '-';
        });
        return text_.substr(begin, at_ - begin).contains(':') ? shape::clock : shape::number;
    }

    std::string_view text_;
    std::size_t at_ = 0;
};

// From 1; 0 if the word is neither a name nor its first three letters.
int place_of_name(std::span<const std::string_view> names, std::string_view word) {
    for (std::size_t index = 0; index < names.size(); ++index) {
        if (word.empty() || base::upper(word[0]) != names[index][0]) continue;
        const auto wanted = word.size() == 3 ? names[index].substr(0, 3) : names[index];
        if (base::equals_ignoring_case(word, wanted)) return static_cast<int>(index) + 1;
    }
    return 0;
}

}  // namespace

std::span<const time_token> split_time_text(std::string_view text, time_token_buffer& into) {
    return time_splitter(text).split(into);
}

int month_named(std::string_view word) {
    const int found = place_of_name(month_names, word);
    return found == 0 && base::equals_ignoring_case(word, "sept") ? 9 : found;
}

bool is_day_name(std::string_view word) {
    return place_of_name(day_names, word) > 0 || is_listed_word(" tues weds thur thurs ", word);
}

time_field time_field_named(std::string_view word) {
    // In the order of time_field. Postgres compares the first ten letters.
    static constexpr std::string_view names[] = {" microsecon us usec usecs usecond useconds ",
                                                 " millisecon ms msec msecs msecond mseconds ",
                                                 " s sec secs second seconds ",
                                                 " m min mins minute minutes ",
                                                 " h hr hrs hour hours ",
                                                 " d day days ",
                                                 " w week weeks ",
                                                 " mon mons month months ",
                                                 " qtr quarter ",
                                                 " y yr yrs year years ",
                                                 " dec decs decade decades ",
                                                 " c cent century centuries ",
                                                 " mil mils millennia millennium ",
                                                 " epoch ",
                                                 " dow ",
                                                 " isodow ",
                                                 " doy ",
                                                 " isoyear ",
                                                 " j jd julian ",
                                                 " timezone ",
                                                 " timezone_h ",
                                                 " timezone_m "};
    static_assert(std::size(names) == std::to_underlying(time_field::none));
    std::size_t index = 0;
    while (index < std::size(names) && !is_listed_word(names[index], word.substr(0, 10)))
        ++index;
    return static_cast<time_field>(index);
}

time_field smallest_field(std::int64_t qualifier) {
    // The numbers of the bits, as in Postgres's datetime.h.
    constexpr std::pair<int, time_field> fields[] = {
        {12, time_field::second}, {11, time_field::minute}, {10, time_field::hour},
        {3, time_field::day},     {1, time_field::month},   {2, time_field::year}};
    for (const auto& [bit, field] : fields) {
        if ((qualifier >> bit & 1) != 0) return field;
    }
    return time_field::second;
}

std::expected<clock_parts, moment_error> read_clock(std::string_view text, bool prefers_minutes) {
    std::int64_t parts[] = {value_of_digits(take_digit_run(text)), 0, 0};
    int count = 1;
    for (; count < 3 && skip_prefix(text, ':'); ++count)
        parts[count] = value_of_digits(take_digit_run(text));
    const bool has_fraction = skip_prefix(text, '.');
    const auto fraction_us = microseconds_of_fraction(take_digit_run(text));
    if (count == 1 || !text.empty()) return std::unexpected(moment_error::syntax);
    const auto out = count == 2 && (has_fraction || prefers_minutes)
                         ? clock_parts{0, parts[0], parts[1], fraction_us}
                         : clock_parts{parts[0], parts[1], parts[2], fraction_us};
    if (out.minutes > 59 || out.seconds > 60) return std::unexpected(moment_error::range);
    return out;
}

double value_of_fraction(std::string_view digits) {
    std::array<char, 64> text = {'0', '.'};
    const auto size = digits.copy(text.data() + 2, text.size() - 2);
    double out = 0;
    std::from_chars(text.data(), text.data() + 2 + size, out);
    return out;
}

std::int64_t microseconds_of_fraction(std::string_view digits) {
    if (digits.size() > 6) return std::llrint(value_of_fraction(digits) * 1e6);
    auto out = value_of_digits(digits);
    for (auto size = digits.size(); size < 6; ++size)
        out *= 10;
    return out;
}

}  // namespace weir::transforms::sql
