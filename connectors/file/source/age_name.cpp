#include "connectors/file/source/age_name.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "base/text/ascii.hpp"
#include "connectors/file/source/format.hpp"
#include "connectors/file/source/glob.hpp"

namespace weir::connectors::file {
namespace {

constexpr std::size_t date_digits_min = 6;
// More are no number that a rotation gives.
constexpr std::size_t digits_max = 18;
constexpr std::size_t counter_digits_max = 5;

std::uint64_t number_of(std::string_view digits) {
    std::uint64_t out = 0;
    for (const char each : digits)
        out = out * 10 + static_cast<std::uint64_t>(each - '0');
    return out;
}

// The numbers of "-2026-01-01T10.5"; empty: there is something else in it.
std::vector<std::string_view> numbers_in(std::string_view text) {
    if (text.ends_with('Z')) text.remove_suffix(1);
    if (text.starts_with("__")) text.remove_prefix(1);
    std::vector<std::string_view> out;
    std::size_t at = 0;
    while (at < text.size()) {
        const auto separators = out.empty() ? std::string_view(".-_") : std::string_view(".-_:T+");
        const bool separated = separators.find(text[at]) != separators.npos;
        if (!separated && !out.empty()) return {};
        at += separated ? 1 : 0;
        auto end = at;
        while (end < text.size() && base::is_digit(text[end]))
            ++end;
        if (end == at) return {};
        out.push_back(text.substr(at, end - at));
        at = end;
    }
    return out;
}

bool is_year(std::string_view digits) {
    return digits.starts_with("19") || digits.starts_with("20");
}

bool is_short_date(std::string_view digits) {
    const auto part = [&](std::size_t at) { return number_of(digits.substr(at, 2)); };
    return digits.size() == date_digits_min && part(2) >= 1 && part(2) <= 12 && part(4) >= 1 &&
           part(4) <= 31;
}

// How many of the numbers are the date at their beginning.
std::size_t date_length(const std::vector<std::string_view>& numbers) {
    const auto size = [&](std::size_t at) { return at < numbers.size() ? numbers[at].size() : 0; };
    const auto first = numbers[0];
    const bool whole = first.size() >= 8 && first.size() <= 14 && first.size() % 2 == 0;
    const bool epoch = (first.size() == 10 || first.size() == 13) && first[0] == '1';
    if ((whole && is_year(first)) || epoch || is_short_date(first)) return 1;
    if (size(0) == 4 && is_year(first) && size(1) == 2) return size(2) == 2 ? 3 : 2;
    if (size(0) == 2 && size(1) == 2 && size(2) == 4 && is_year(numbers[2])) return 3;
    return 0;
}

// A name that somebody's own pattern found: all its digits.
age_name digits_in(std::string_view text) {
    age_name out;
    std::string digits;
    std::ranges::copy_if(text, std::back_inserter(digits), base::is_digit);
    if (digits.empty() || digits.size() > digits_max) return out;
    out.style = digits.size() < date_digits_min ? naming::counter : naming::date;
    (out.style == naming::counter ? out.counter : out.date) = number_of(digits);
    if (out.style == naming::date) out.digits = digits.size();
    return out;
}

}  // namespace

std::optional<age_name> read_age(std::string_view text) {
    auto numbers = numbers_in(text);
    if (numbers.empty()) return std::nullopt;
    auto dated = date_length(numbers);
    const bool separated = !base::is_digit(text[0]);
    age_name out;
    if (dated == 0) {
        if (numbers.size() > 1 || numbers[0].size() > counter_digits_max || !separated)
            return std::nullopt;
        out.style = naming::counter;
        out.counter = number_of(numbers[0]);
        return out;
    }
    if (dated == 3 && numbers[0].size() == 2) std::swap(numbers[0], numbers[2]);
    // What follows is a time; the last number of it may as well be a counter.
    const auto counted = numbers.size() > dated;
    if (counted) dated = numbers.size() - 1;
    std::string date;
    for (std::size_t at = 0; at < dated; ++at)
        date += numbers[at];
    if (date.size() > digits_max || numbers.back().size() > digits_max) return std::nullopt;
    out.style = naming::date;
    out.date = number_of(date);
    out.digits = date.size();
    if (counted) out.counter = number_of(numbers.back());
    return out;
}

std::string kind_of_age(std::string_view text) {
    std::string out;
    std::size_t run = 0;
    for (const char each : text) {
        run = base::is_digit(each) ? run + 1 : 0;
        if (run == 0) out += each;
        // A date is not of the kind of a counter.
        if (run == 1 || run == date_digits_min) out += '0';
    }
    return out;
}

age_name age_name_of(std::string_view path, std::string_view log) {
    age_name out;
    if (path == log) {
        out.style = naming::current;
        return out;
    }
    const auto file = without_compression(name_of(path));
    const auto name = name_of(log);
    const auto dot = name.rfind('.');
    const auto stem = name.substr(0, dot);
    const auto ending = name.substr(stem.size());
    // ".3" of app.log.3, "-2026-01-01" of app-2026-01-01.log.
    auto rest = file;
    if (file.starts_with(name)) {
        rest.remove_prefix(name.size());
    } else if (file.starts_with(stem) && file.ends_with(ending) && file.size() > name.size()) {
        rest = file.substr(stem.size(), file.size() - name.size());
    }
    if (const auto age = read_age(rest)) return *age;
    return digits_in(rest);
}

age_name age_name_of(std::string_view path, std::string_view log, std::string_view target) {
    if (path == log || target.empty()) return age_name_of(path, log);
    const auto name = without_compression(name_of(path));
    const auto original = name_of(target);
    if (name == original) return {};
    const bool is_derived = name.starts_with(original.substr(0, original.rfind('.')));
    return age_name_of(path, is_derived ? target : log);
}

std::optional<dated_name> dated_name_of(std::string_view name) {
    name = without_compression(name);
    for (const auto end : {name.size(), std::min(name.rfind('.'), name.size())}) {
        for (std::size_t cut = 0; cut < end; ++cut) {
            const auto text = name.substr(cut, end - cut);
            const auto age = read_age(text);
            if (!age || age->style != naming::date) continue;
            auto kind = std::string(name.substr(0, cut)).append(kind_of_age(text));
            return dated_name{kind.append(name.substr(end)), {age->date, age->counter}};
        }
    }
    return std::nullopt;
}

}  // namespace weir::connectors::file
