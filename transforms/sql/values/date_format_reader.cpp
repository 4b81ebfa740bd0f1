// Reads a text by a template of to_timestamp and to_date. Pure.
#include <fmt/format.h>

#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/date_format.hpp"
#include "transforms/sql/values/time_tokens.hpp"

namespace weir::transforms::sql {
namespace {

// As in Postgres, 0 also means that the text does not give the field.
struct template_fields {
    std::int64_t year = 0;
    std::int64_t century = 0;
    std::int64_t is_before_christ = 0;
    std::int64_t month = 0;
    std::int64_t day = 0;
    std::int64_t day_of_year = 0;
    std::int64_t week = 0;
    std::int64_t week_of_month = 0;
    std::int64_t weekday = 0;  // 1 is Sunday
    std::int64_t julian = 0;
    std::int64_t hour = 0;
    std::int64_t is_afternoon = 0;
    std::int64_t minute = 0;
    std::int64_t second = 0;
    std::int64_t seconds_of_day = 0;
    std::int64_t milliseconds = 0;
    std::int64_t microseconds = 0;
    std::int64_t zone_hours = 0;
    std::int64_t zone_minutes = 0;
    int year_digits = 0;  // of the template
    int fraction_digits = 6;
    bool is_west = false;
    bool has_twelve_hours = false;
    bool has_iso_parts = false;
    bool has_calendar_parts = false;
};

bool is_template_space(char letter) {
    return letter == ' ' || (letter >= '\t' && letter <= '\r');
}

class template_reader {
  public:
    explicit template_reader(std::string_view text) : rest_(text) {}

    std::expected<template_fields, std::string> read(const std::vector<format_node>& by) {
        if (!by.empty() && by[0].part != date_part::exact) skip_spaces();
        for (std::size_t index = 0; index < by.size() && wrong_.empty() && !rest_.empty();
             ++index) {
            node_ = &by[index];
            if (node_->part <= date_part::separator) {
                skip_literal();
                continue;
            }
            is_exact_ = is_exact_ || node_->part == date_part::exact;
            skip_spaces();
            // Digits that touch the next number are shared out by the sizes of the templates.
            has_fixed_width_ = node_->is_filled && !node_->has_ending && index + 1 < by.size() &&
                               by[index + 1].starts_with_digit();
            read_field();
            spare_ = 0;
            skip_spaces();
        }
        if (out_.has_iso_parts && out_.has_calendar_parts)
            fail("invalid combination of date conventions: do not mix ISO weeks with other dates");
        if (!wrong_.empty()) return std::unexpected(wrong_);
        return out_;
    }

  private:
    void fail(std::string why) {
        if (wrong_.empty()) wrong_ = std::move(why);
    }
    void fail_value() {
        const auto shown = rest_.substr(0, byte_of_character(rest_, node_->text.size()));
        fail(fmt::format(R"(invalid value "{}" for "{}")", shown, node_->text));
    }
    void skip_character() { rest_.remove_prefix(first_character(rest_).size()); }
    void skip_spaces() {
        for (; !is_exact_ && !rest_.empty() && is_template_space(rest_[0]); ++spare_)
            rest_.remove_prefix(1);
    }

    // A separator matches any separator, or nothing. Other text matches any character.
    void skip_literal() {
        if (is_exact_) return skip_character();
        if (node_->part == date_part::text) {
            spare_ > 0 ? void(--spare_) : skip_character();
        } else if (is_date_separator(rest_[0])) {
            rest_.remove_prefix(1);
        } else {
            --spare_;
        }
    }

    void set(std::int64_t& field, std::int64_t value) {
        if (field != 0 && field != value)
            fail(fmt::format("conflicting values for \"{}\" field in formatting string",
                             node_->text));
        field = value;
    }

    // Returns the number of characters read.
    std::size_t read_integer(std::int64_t& field, std::size_t width) {
        const auto size = rest_.size();
        while (!rest_.empty() && is_template_space(rest_[0]))
            rest_.remove_prefix(1);
        if (has_fixed_width_ && rest_.size() < width)
            fail(fmt::format("source string too short for \"{}\" formatting field", node_->text));
        const auto text = has_fixed_width_ ? rest_.substr(0, width) : rest_;
        auto behind = text;
        const bool is_negative = skip_prefix(behind, '-');
        if (!is_negative) skip_prefix(behind, '+');
        const auto digits = take_digit_run(behind);
        if (digits.empty() || (has_fixed_width_ && !behind.empty())) fail_value();
        auto value = value_of_digits(digits);
        if (value > std::numeric_limits<std::int32_t>::max()) {
            fail(fmt::format("value for \"{}\" in source string is out of range", node_->text));
            value = 0;
        }
        set(field, is_negative ? -value : value);
        rest_.remove_prefix(text.size() - behind.size());
        const auto used = size - rest_.size();
        if (node_->has_ending) rest_.remove_prefix(byte_of_character(rest_, 2));
        return used;
    }

    // The place of the longest name that matches, from 1. `size` cuts the names.
    int read_name(std::span<const std::string_view> names, std::size_t size = 9) {
        std::size_t longest = 0;
        int out = 0;
        for (std::size_t index = 0; index < names.size(); ++index) {
            const auto name = names[index].substr(0, size);
            if (name.size() <= longest) continue;
            if (!base::equals_ignoring_case(rest_.substr(0, name.size()), name)) continue;
            longest = name.size();
            out = static_cast<int>(index) + 1;
        }
        if (out == 0) fail_value();
        rest_.remove_prefix(longest);
        return out;
    }
    void read_choice(std::int64_t& field, std::array<std::string_view, 4> plain_and_dotted) {
        const auto names = std::span(plain_and_dotted).subspan(node_->is_dotted ? 2 : 0, 2);
        set(field, read_name(names) == 2 ? 1 : 0);
    }

    void read_year() {
        out_.year_digits = node_->size;
        if (node_->size == 5) return read_year_with_comma();
        const auto used = read_integer(out_.year, static_cast<std::size_t>(node_->size));
        if (node_->size == 4 || used >= 4) return;
        // The year that is nearest to 2020.
        const auto year = out_.year;
        out_.year += year < 70 ? 2000 : year < 100 ? 1900 : year < 520 ? 2000 : 1000;
    }
    void read_year_with_comma() {
        const auto thousands = take_digit_run(rest_);
        auto behind = skip_prefix(rest_, ',') ? rest_.substr(0, 3) : "";
        const auto digits = take_digit_run(behind);
        if (thousands.empty() || thousands.size() > 6 || digits.empty()) return fail_value();
        set(out_.year, value_of_digits(thousands) * 1000 + value_of_digits(digits));
        rest_.remove_prefix(digits.size());
        if (node_->has_ending) rest_.remove_prefix(byte_of_character(rest_, 2));
    }

    void read_fraction() {
        const bool is_milliseconds = node_->part == date_part::milliseconds;
        if (node_->text.size() == 3) out_.fraction_digits = node_->size;  // FF1 to FF6
        auto& field = is_milliseconds ? out_.milliseconds : out_.microseconds;
        auto used = read_integer(field, static_cast<std::size_t>(node_->size));
        for (; wrong_.empty() && used < (is_milliseconds ? 3U : 6U); ++used)
            field *= 10;
    }

    void read_zone_hours() {
        // A separator of the template may have consumed the minus.
        out_.is_west = spare_ > 0 && *(rest_.data() - 1) == '-';
        if (!rest_.empty() && std::string_view("+- ").contains(rest_[0])) {
            out_.is_west = rest_[0] == '-';
            rest_.remove_prefix(1);
        }
        read_integer(out_.zone_hours, 2);
    }

    // The fields that are plain numbers, with their widths.
    std::pair<std::int64_t*, std::size_t> number_field() {
        using enum date_part;
        using fields = template_fields;
        static constexpr std::tuple<date_part, std::int64_t fields::*, std::size_t> rows[] = {
            {month, &fields::month, 2},
            {day, &fields::day, 2},
            {hour_24, &fields::hour, 2},
            {hour_12, &fields::hour, 2},
            {minute, &fields::minute, 2},
            {second, &fields::second, 2},
            {day_of_year, &fields::day_of_year, 3},
            {iso_day_of_year, &fields::day_of_year, 3},
            {weekday, &fields::weekday, 1},
            {iso_weekday, &fields::weekday, 1},
            {week_of_month, &fields::week_of_month, 1},
            {week, &fields::week, 2},
            {iso_week, &fields::week, 2},
            {century, &fields::century, 2},
            {julian, &fields::julian, 1},
            {zone_minutes, &fields::zone_minutes, 2}};
        for (const auto& [part, field, width] : rows) {
            if (part == node_->part) return {&(out_.*field), width};
        }
        return {};
    }

    void read_field() {
        using enum date_part;
        const auto part = node_->part;
        out_.has_calendar_parts |= part >= year && part <= week;
        out_.has_iso_parts |= part >= iso_year && part <= iso_weekday;
        out_.has_twelve_hours |= part == hour_12 || part == half_of_day;
        std::int64_t ignored = 0;
        if (const auto [field, width] = number_field(); field != nullptr) {
            read_integer(*field, width);
            if (part == iso_weekday) out_.weekday = out_.weekday >= 7 ? 1 : out_.weekday + 1;
        } else if (part == year || part == iso_year) {
            read_year();
        } else if (part == month_name || part == month_short) {
            set(out_.month, read_name(month_names, part == month_short ? 3 : 9));
        } else if (part == month_roman) {
            set(out_.month, read_name(roman_months));
        } else if (part == day_name || part == day_short) {
            set(out_.weekday, read_name(day_names, part == day_short ? 3 : 9));
        } else if (part == milliseconds || part == fraction) {
            read_fraction();
        } else if (part == seconds_of_day) {
            read_integer(out_.seconds_of_day, node_->text.size());
        } else if (part == quarter) {
            read_integer(ignored, 1);
        } else if (part == half_of_day) {
            read_choice(out_.is_afternoon, {"AM", "PM", "A.M.", "P.M."});
        } else if (part == era) {
            read_choice(out_.is_before_christ, {"AD", "BC", "A.D.", "B.C."});
        } else if (part == zone_hours) {
            read_zone_hours();
        } else if (part != exact) {
            fail(fmt::format("formatting field \"{}\" is only supported in to_char", node_->text));
        }
    }

    std::string_view rest_;
    const format_node* node_ = nullptr;
    template_fields out_;
    std::string wrong_;
    // Spaces that were skipped since the last field and that the template has not matched yet.
    std::int64_t spare_ = 0;
    bool is_exact_ = false;
    bool has_fixed_width_ = false;
};

// 0 is 1 BC.
std::int64_t year_of_fields(const template_fields& of) {
    const auto century = of.is_before_christ != 0 ? -of.century : of.century;
    if (century == 0 || (of.year != 0 && of.year_digits > 2)) {
        const auto year = of.is_before_christ != 0 ? -of.year : of.year;
        return year < 0 ? year + 1 : year;
    }
    if (of.year == 0) return (century > 0 ? century - 1 : century) * 100 + 1;
    const auto within = of.year % 100 == 0 ? 100 : of.year % 100;
    return century > 0 ? (century - 1) * 100 + within : (century + 1) * 100 - within + 1;
}

std::int64_t first_day_of_iso_year(std::int64_t year) {
    const auto fourth = base::days_of_date(year, 1, 4);
    return fourth - (base::weekday_of_days(fourth) + 6) % 7;
}

std::optional<std::int64_t> day_of_fields(template_fields of) {
    auto date = of.julian != 0 ? base::date_of_days(first_day + of.julian)
                               : base::civil_date{.year = year_of_fields(of)};
    if (of.week != 0 && of.has_iso_parts) {
        const auto weekday = of.weekday == 0 ? 0 : of.weekday > 1 ? of.weekday - 2 : 6;
        date = base::date_of_days(first_day_of_iso_year(date.year) + (of.week - 1) * 7 + weekday);
    } else if (of.week != 0) {
        of.day_of_year = (of.week - 1) * 7 + 1;
    }
    if (of.week_of_month != 0) of.day = (of.week_of_month - 1) * 7 + 1;
    auto month = of.month != 0 ? of.month : date.month;
    auto day = of.day != 0 ? of.day : date.day;
    if (of.day_of_year != 0 && (month <= 1 || day <= 1)) {
        if (date.year == 0 && of.is_before_christ == 0) return std::nullopt;
        if (of.has_iso_parts) return first_day_of_iso_year(date.year) + of.day_of_year - 1;
        const auto found = base::date_of_days(base::days_of_date(date.year, 1, of.day_of_year));
        if (found.year != date.year) return std::nullopt;
        if (month <= 1) month = found.month;
        if (day <= 1) day = found.day;
    }
    if (!base::is_date(date.year, month, day)) return std::nullopt;
    return base::days_of_date(date.year, month, day);
}

}  // namespace

std::expected<formatted_moment, std::string> read_formatted(const std::vector<format_node>& by,
                                                            std::string_view text) {
    const auto read = template_reader(text).read(by);
    if (!read) return std::unexpected(read.error());
    const auto& of = *read;
    auto hour = of.hour != 0 ? of.hour : of.seconds_of_day / 3600;
    const auto minute = of.minute != 0 ? of.minute : of.seconds_of_day / 60 % 60;
    const auto second = of.second != 0 ? of.second : of.seconds_of_day % 60;
    const auto fraction_us = of.milliseconds * 1000 + of.microseconds;
    if (of.has_twelve_hours) {
        if (hour < 1 || hour > 12)
            return std::unexpected(
                fmt::format("hour \"{}\" is invalid for the 12-hour clock", hour));
        hour = hour % 12 + of.is_afternoon * 12;
    }
    const auto is_below = [](std::int64_t value, std::int64_t end) {
        return value >= 0 && value < end;
    };
    const auto days = day_of_fields(of);
    const bool fits = days && *days >= first_day && *days < end_of_days && is_below(hour, 24) &&
                      is_below(minute, 60) && is_below(second, 60) &&
                      is_below(fraction_us, second_us) && is_below(of.zone_hours, 16) &&
                      is_below(of.zone_minutes, 60);
    if (!fits)
        return std::unexpected(fmt::format("date/time field value out of range: \"{}\"", text));
    const auto offset_s = static_cast<std::int32_t>(of.zone_hours * 3600 + of.zone_minutes * 60);
    const auto time_us = ((hour * 60 + minute) * 60 + second) * second_us + fraction_us;
    return formatted_moment{{*days, time_us, of.is_west ? -offset_s : offset_s},
                            of.fraction_digits};
}

}  // namespace weir::transforms::sql
