#include "transforms/smt/zone_shift.hpp"

#include <algorithm>
#include <charconv>

#include "base/time/calendar.hpp"
#include "base/time/time_text.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::int64_t seconds_per_day = base::day_ms / 1000;
// Debezium writes Postgres's infinity as a number of at least this magnitude.
constexpr std::int64_t infinite_time = 9'223'372'036'825'200'000;

// Negative unless these are two digits.
int digit_pair(std::string_view text, std::size_t at) {
    const int tens = text[at] - '0';
    const int ones = text[at + 1] - '0';
    return tens < 0 || tens > 9 || ones < 0 || ones > 9 ? -1 : tens * 10 + ones;
}

// "05:30" or "05:30:00"
std::optional<std::int64_t> clock_seconds(std::string_view text) {
    if (text.size() != 5 && text.size() != 8) return std::nullopt;
    std::int64_t seconds = 0;
    for (std::size_t at = 0; at < text.size(); at += 3) {
        const int part = digit_pair(text, at);
        if (part < 0 || part > 59 || (at > 0 && text[at - 1] != ':')) return std::nullopt;
        seconds = seconds * 60 + part;
    }
    return text.size() == 5 ? seconds * 60 : seconds;
}

std::optional<std::int64_t> offset_seconds(std::string_view text) {
    if (text == "Z") return 0;
    if (!text.starts_with('+') && !text.starts_with('-')) return std::nullopt;
    const auto seconds = clock_seconds(text.substr(1));
    if (!seconds || *seconds > 18L * 3600) return std::nullopt;
    return text[0] == '-' ? -*seconds : *seconds;
}

// Unlike date_format, ISO 8601 has signed years and is Gregorian before 1582.
std::optional<std::int64_t> iso_days(std::string_view text) {
    if (text.starts_with('+')) text.remove_prefix(1);
    if (text.size() < 10 || text.size() > 13) return std::nullopt;
    const auto end = text.size() - 6;
    int year = 0;
    if (std::from_chars(text.data(), &text[end], year).ptr != &text[end]) return std::nullopt;
    const int month = digit_pair(text, end + 1);
    const int day = digit_pair(text, end + 4);
    if (text[end] != '-' || text[end + 3] != '-' || !base::is_date(year, month, day))
        return std::nullopt;
    return base::days_of_date(year, month, day);
}

}  // namespace

bool zone_shift::set_zone(const std::string& name) {
    if (const auto fixed = offset_seconds(name)) {
        fixed_s_ = *fixed;
        return true;
    }
    // Nodes differ in their local zone, and POSIX reads UTC+3 as west of Greenwich.
    if (name == "local" || (!name.contains('/') && name.find_first_of("+-") != name.npos))
        return false;
    auto found = base::time_zone::find(name);
    if (found) zone_ = std::move(*found);
    return found.has_value();
}

std::int64_t zone_shift::offset_at(std::int64_t time_s) const {
    constexpr std::int64_t far_s = 10'000'000'000'000;  // beyond Postgres's last year
    return fixed_s_ + zone_.at(std::clamp(time_s, -far_s, far_s)).offset_s;
}

// As in Java, a skipped or repeated local time has the offset before the change.
std::int64_t zone_shift::offset_of_local(std::int64_t local_s) const {
    return offset_at(local_s - std::max(offset_at(local_s - seconds_per_day),
                                        offset_at(local_s + seconds_per_day)));
}

bool zone_shift::convert_number(data::value& cell, std::int64_t units_per_s) const {
    const auto local = cell.of.integer;
    if (local >= infinite_time || local <= -infinite_time) return true;
    const auto offset = offset_of_local(base::floor_divide(local, units_per_s)) * units_per_s;
    return !__builtin_sub_overflow(local, offset, &cell.of.integer);
}

bool zone_shift::convert_text(std::string_view text, bool has_date, std::int64_t event_ms) {
    std::optional<std::int64_t> days = 0;
    if (has_date) {
        days = iso_days(text.substr(0, text.find('T')));
        text.remove_prefix(text.find('T') + 1);
    }
    const auto zone_at = text.find_first_of("Z+-");
    if (zone_at == text.npos) return false;
    const auto point = std::min(text.find('.'), zone_at);
    const auto fraction = text.substr(point, zone_at - point);
    const auto seconds = clock_seconds(text.substr(0, point));
    const auto written_offset = offset_seconds(text.substr(zone_at));
    if (!days || !seconds || !written_offset || *seconds > seconds_per_day) return false;
    if (fraction.find_first_not_of("0123456789", 1) != text.npos) return false;

    // Debezium chooses the offset by the time as written, not by the instant.
    const auto written = *days * seconds_per_day + *seconds;
    const auto offset = has_date ? offset_of_local(written) : offset_at(event_ms / 1000);
    const auto local = written - *written_offset + offset;
    text_.clear();
    if (has_date) {
        const auto local_days = base::floor_divide(local, seconds_per_day);
        if (local_days >= base::days_of_date(10'000, 1, 1)) text_ += '+';
        base::append_iso_date(text_, local_days);
        // The sign does not count as one of the year's four digits.
        if (text_[0] == '-' && text_[4] == '-') text_.insert(1, 1, '0');
        text_ += 'T';
    }
    base::append_strftime(text_, "%H:%M:%S", base::floor_modulo(local, seconds_per_day) * 1000);
    text_ += fraction.substr(0, fraction.find_last_not_of(".0") + 1);
    if (offset == 0) {
        text_ += 'Z';
        return true;
    }
    text_ += offset < 0 ? '-' : '+';
    base::append_strftime(text_, offset % 60 == 0 ? "%H:%M" : "%H:%M:%S", std::abs(offset) * 1000);
    return true;
}

bool zone_shift::convert(data::value& cell, std::int64_t event_ms, data::arena& memory) {
    if (cell.kind == WEIR_TIMESTAMP) return convert_number(cell, 1000);
    if (cell.schema == nullptr) return true;
    const auto type = data::view(cell.schema->name);
    if (cell.kind == WEIR_INT64) {
        if (type == "io.debezium.time.Timestamp") return convert_number(cell, 1000);
        if (type == "io.debezium.time.MicroTimestamp") return convert_number(cell, 1'000'000);
        if (type == "io.debezium.time.NanoTimestamp") return convert_number(cell, 1'000'000'000);
    }
    const bool has_date = type == "io.debezium.time.ZonedTimestamp";
    if (!has_date && type != "io.debezium.time.ZonedTime") return true;
    if (cell.kind != WEIR_STRING || data::text(cell).ends_with("infinity")) return true;
    if (!convert_text(data::text(cell), has_date, event_ms)) return false;
    cell = data::make_string(memory.copy(text_), cell.schema);
    return true;
}

}  // namespace weir::transforms::smt
