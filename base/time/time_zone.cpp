#include "base/time/time_zone.hpp"

#include <algorithm>
#include <cstdlib>
#include <fstream>

#include "base/text/ascii.hpp"
#include "base/time/calendar.hpp"

namespace weir::base {
namespace {

constexpr std::int64_t day_s = 86'400;
constexpr std::size_t file_bytes_max = std::size_t{1} << 20;

std::int64_t number_at(std::string_view bytes, std::size_t at, std::size_t size) {
    std::uint64_t out = bytes[at] < 0 ? ~std::uint64_t{0} : 0;
    for (std::size_t index = 0; index < size; ++index)
        out = out << 8 | static_cast<unsigned char>(bytes[at + index]);
    return static_cast<std::int64_t>(out);
}

// The header of a block, and how many bytes follow it with times of so many bytes.
struct file_block {
    explicit file_block(std::string_view bytes) {
        for (std::size_t index = 0; index < counts.size(); ++index)
            counts[index] =
                static_cast<std::size_t>(number_at(bytes, 20 + 4 * index, 4)) & 0xffffffff;
    }
    std::array<std::size_t, 6> counts = {};  // isut, isstd, leap, time, type, char
    std::size_t times() const { return counts[3]; }
    std::size_t types() const { return counts[4]; }
    std::size_t size(std::size_t time_bytes) const {
        return times() * (time_bytes + 1) + types() * 6 + counts[5] + counts[2] * (time_bytes + 4) +
               counts[1] + counts[0];
    }
};
constexpr std::size_t header_bytes = 44;

std::string content_of(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    std::string out(file_bytes_max, '\0');
    file.read(out.data(), static_cast<std::streamsize>(out.size()));
    out.resize(static_cast<std::size_t>(file.gcount()));
    return out;
}

}  // namespace

// Reads POSIX's TZ from the front.
struct time_zone::rule_reader {
    std::string_view rest;

    bool take(char sign) {
        if (!rest.starts_with(sign)) return false;
        rest.remove_prefix(1);
        return true;
    }
    bool name() {
        const bool quoted = take('<');
        std::size_t size = 0;
        while (size < rest.size() && (quoted ? rest[size] != '>' : is_letter(rest[size])))
            ++size;
        rest.remove_prefix(size);
        return quoted ? take('>') : size > 0;
    }
    std::optional<int> number() {
        int out = 0;
        std::size_t size = 0;
        for (; size < rest.size() && size < 4 && is_digit(rest[size]); ++size)
            out = out * 10 + (rest[size] - '0');
        rest.remove_prefix(size);
        return size == 0 ? std::nullopt : std::optional(out);
    }
    // [+-]hh[:mm[:ss]]
    std::optional<std::int32_t> time() {
        const bool negative = take('-');
        if (!negative) (void)take('+');
        const auto hours = number();
        if (!hours || *hours > 167) return std::nullopt;
        auto out = *hours * 3600;
        for (const int unit : {60, 1}) {
            if (!take(':')) break;
            const auto part = number();
            if (!part || *part > 59) return std::nullopt;
            out += *part * unit;
        }
        return negative ? -out : out;
    }
    std::optional<yearly> day() {
        yearly out;
        if (!take(',')) return std::nullopt;
        if (take('M')) {
            const auto month = number();
            const auto week = take('.') ? number() : std::nullopt;
            const auto day = take('.') ? number() : std::nullopt;
            const bool fits = month && week && day && *month >= 1 && *month <= 12 && *week >= 1 &&
                              *week <= 5 && *day <= 6;
            if (!fits) return std::nullopt;
            out.month = *month;
            out.week = *week;
            out.day = *day;
        } else {
            out.by = take('J') ? yearly::kind::julian : yearly::kind::day;
            const auto day = number();
            if (!day || *day > 365) return std::nullopt;
            out.day = *day;
        }
        if (!take('/')) return out;
        const auto time = this->time();
        if (!time) return std::nullopt;
        out.time_s = *time;
        return out;
    }
};

std::optional<time_zone> time_zone::of_rule(std::string_view text) {
    rule_reader from{text};
    if (!from.name()) return std::nullopt;
    const auto west = from.time();  // POSIX counts to the west
    if (!west) return std::nullopt;
    time_zone out;
    out.standard_s_ = -*west;
    out.first_offset_s_ = out.standard_s_;
    if (from.rest.empty()) return out;
    if (!from.name()) return std::nullopt;
    out.summer_s_ = out.standard_s_ + 3600;
    if (!from.rest.starts_with(',')) {
        const auto summer = from.time();
        if (!summer) return std::nullopt;
        out.summer_s_ = -*summer;
    }
    const auto begin = from.day();
    const auto end = from.day();
    if (!begin || !end || !from.rest.empty()) return std::nullopt;
    out.summer_ = {*begin, *end};
    return out;
}

std::optional<time_zone> time_zone::read(std::string_view bytes) {
    const auto is_header = [&] {
        return bytes.size() >= header_bytes && bytes.starts_with("TZif");
    };
    if (!is_header()) return std::nullopt;
    std::size_t time_bytes = 4;
    if (bytes[4] >= '2') {
        // The first block is for those who know no other.
        const auto size = header_bytes + file_block(bytes).size(4);
        if (size > bytes.size()) return std::nullopt;
        bytes.remove_prefix(size);
        if (!is_header()) return std::nullopt;
        time_bytes = 8;
    }
    const file_block head(bytes);
    bytes.remove_prefix(header_bytes);
    if (head.size(time_bytes) > bytes.size() || head.types() == 0) return std::nullopt;
    const auto indexes = head.times() * time_bytes;
    const auto types = indexes + head.times();
    const auto offset_of = [&](std::size_t type) {
        return static_cast<std::int32_t>(number_at(bytes, types + 6 * type, 4));
    };
    time_zone out;
    if (time_bytes == 8) {
        auto rule = bytes.substr(head.size(time_bytes));
        if (!rule.starts_with('\n')) return std::nullopt;
        rule = rule.substr(1, rule.find('\n', 1) - 1);
        if (auto made = of_rule(rule)) out = std::move(*made);
    }
    out.first_offset_s_ = offset_of(0);
    for (std::size_t index = 0; index < head.times(); ++index) {
        const auto type = static_cast<unsigned char>(bytes[indexes + index]);
        const auto at = number_at(bytes, index * time_bytes, time_bytes);
        if (type >= head.types() || (index > 0 && at <= out.changes_.back().at_s))
            return std::nullopt;
        out.changes_.push_back({at, offset_of(type)});
    }
    return out;
}

std::int64_t time_zone::day_of(const yearly& when, int year) {
    const auto first = days_of_date(year, 1, 1);
    if (when.by == yearly::kind::day) return first + when.day;
    // J60 is the first of March in every year.
    const bool leaps = days_in_month(year, 2) == 29 && when.day >= 60;
    if (when.by == yearly::kind::julian) return first + when.day - 1 + (leaps ? 1 : 0);
    // Week 5 is the last seven days of the month.
    const int week_begin = when.week == 5 ? days_in_month(year, when.month) - 6 : 7 * when.week - 6;
    const auto begin = days_of_date(year, when.month, week_begin);
    return begin + floor_modulo(when.day - weekday_of_days(begin), 7);
}

time_zone::period time_zone::by_rule(std::int64_t time_s, period within) const {
    within.offset_s = changes_.empty() || summer_ ? standard_s_ : within.offset_s;
    if (!summer_) return within;
    constexpr std::int64_t limit_s = 8000LL * 366 * day_s;
    const auto day = floor_divide(std::clamp(time_s, -limit_s, limit_s), day_s);
    const auto year = static_cast<int>(date_of_days(day).year);
    std::vector<change> changes;
    for (int each = year - 1; each <= year + 1; ++each) {
        const auto& [begin, end] = *summer_;
        changes.push_back({day_of(begin, each) * day_s + begin.time_s - standard_s_, summer_s_});
        changes.push_back({day_of(end, each) * day_s + end.time_s - summer_s_, standard_s_});
    }
    std::ranges::sort(changes, {}, &change::at_s);
    for (const auto& each : changes) {
        if (each.at_s > time_s) {
            within.until_s = std::min(within.until_s, each.at_s);
            break;
        }
        within.from_s = std::max(within.from_s, each.at_s);
        within.offset_s = each.offset_s;
    }
    return within;
}

time_zone::period time_zone::at(std::int64_t time_s) const {
    const auto next = std::ranges::upper_bound(changes_, time_s, {}, &change::at_s);
    period out{.offset_s = first_offset_s_};
    if (next != changes_.end()) out.until_s = next->at_s;
    if (next != changes_.begin()) {
        out.from_s = std::prev(next)->at_s;
        out.offset_s = std::prev(next)->offset_s;
    }
    return next == changes_.end() ? by_rule(time_s, out) : out;
}

std::expected<time_zone, std::string> time_zone::find(const std::string& name) {
    if (name.empty() || name == "UTC" || name == "Z") return time_zone();
    const char* directory = std::getenv("TZDIR");
    const std::string zones = directory == nullptr ? "/usr/share/zoneinfo" : directory;
    auto wanted = name;
    if (name == "local") {
        const char* own = std::getenv("TZ");
        wanted = own == nullptr ? "/etc/localtime" : own;
        if (wanted.starts_with(':')) wanted.erase(0, 1);
        if (wanted.empty()) return time_zone();
    }
    const bool leads_out = name != "local" && (name.contains("..") || name.starts_with('/'));
    const auto path = wanted.starts_with('/') ? wanted : zones + '/' + wanted;
    if (!leads_out) {
        if (auto made = read(content_of(path))) return std::move(*made);
        if (auto made = of_rule(wanted)) return std::move(*made);
        if (wanted == "/etc/localtime") return time_zone();  // as the system has it
    }
    return std::unexpected("there is no time zone " + wanted + " in " + zones +
                           "; write UTC, local or a name such as Europe/Berlin");
}

std::int64_t time_zone::time_of(std::int64_t local_s) const {
    const auto with_offset = [&](std::int64_t near) { return local_s - at(near).offset_s; };
    const auto before = with_offset(local_s - day_s);
    const auto after = with_offset(local_s + day_s);
    const auto fits = [&](std::int64_t time_s) { return with_offset(time_s) == time_s; };
    if (fits(before) != fits(after)) return fits(before) ? before : after;
    return std::max(before, after);
}

}  // namespace weir::base
