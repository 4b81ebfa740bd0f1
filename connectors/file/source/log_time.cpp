#include "connectors/file/source/log_time.hpp"

#include <charconv>

#include "base/text/ascii.hpp"
#include "base/time/calendar.hpp"

namespace weir::connectors::file {
namespace {

constexpr std::int64_t year_2000_s = 946'684'800;
// As a number of seconds this is the year 5138; as one of milliseconds 1973.
constexpr std::int64_t seconds_max = 100'000'000'000;

// Takes digits from the front.
class digits {
  public:
    explicit digits(std::string_view text) : rest_(text) {}

    // Exactly so many; -1 when there are fewer.
    int take(std::size_t count) {
        int out = 0;
        if (rest_.size() < count) return -1;
        for (std::size_t index = 0; index < count; ++index) {
            if (!base::is_digit(rest_[index])) return -1;
            out = out * 10 + (rest_[index] - '0');
        }
        rest_.remove_prefix(count);
        return out;
    }
    bool take_one_of(std::string_view letters) {
        if (rest_.empty() || letters.find(rest_[0]) == letters.npos) return false;
        rest_.remove_prefix(1);
        return true;
    }
    // Any number of digits behind a point, as milliseconds.
    int take_fraction() {
        int out = 0;
        int scale = 100;
        for (; !rest_.empty() && base::is_digit(rest_[0]); rest_.remove_prefix(1)) {
            out += (rest_[0] - '0') * scale;
            scale /= 10;
        }
        return out;
    }
    bool empty() const { return rest_.empty(); }
    bool starts_with(char letter) const { return rest_.starts_with(letter); }

  private:
    std::string_view rest_;
};

// Seconds east of UTC; nothing when there is no zone.
std::optional<int> take_zone(digits& from) {
    if (from.take_one_of("Zz")) return 0;
    const bool west = from.starts_with('-');
    if (!from.take_one_of("+-")) return std::nullopt;
    const int hours = from.take(2);
    if (hours < 0 || hours > 23) return std::nullopt;
    (void)from.take_one_of(":");
    const int minutes = from.empty() ? 0 : from.take(2);
    if (minutes < 0 || minutes > 59) return std::nullopt;
    const int seconds = hours * 3600 + minutes * 60;
    return west ? -seconds : seconds;
}

std::optional<std::int64_t> number_ms(std::string_view token) {
    std::int64_t whole = 0;
    const auto* end = token.data() + token.size();
    const auto read = std::from_chars(token.data(), end, whole);
    if (read.ec != std::errc()) return std::nullopt;
    digits rest(std::string_view(read.ptr, end));
    const int ms = rest.take_one_of(".") ? rest.take_fraction() : 0;
    std::int64_t scale = 1;  // of a second
    while (whole / scale >= seconds_max)
        scale *= 1000;
    if (!rest.empty() || whole / scale < year_2000_s || scale > 1'000'000'000) return std::nullopt;
    return scale == 1 ? whole * 1000 + ms : whole / (scale / 1000);
}

}  // namespace

std::optional<std::int64_t> rfc3339_ms(std::string_view text) {
    digits from(text);
    const int year = from.take(4);
    const bool dash = from.take_one_of("-");
    const int month = from.take(2);
    const bool second_dash = from.take_one_of("-");
    const int day = from.take(2);
    if (year < 0 || month < 0 || day < 0 || !dash || !second_dash || !from.take_one_of("Tt "))
        return std::nullopt;
    const int hour = from.take(2);
    const bool colon = from.take_one_of(":");
    const int minute = from.take(2);
    const bool second_colon = from.take_one_of(":");
    const int second = from.take(2);
    const bool is_time = hour >= 0 && hour < 24 && minute >= 0 && minute < 60 && second >= 0 &&
                         second <= 60 && colon && second_colon;
    if (!base::is_date(year, month, day) || !is_time) return std::nullopt;
    const int ms = from.take_one_of(".,") ? from.take_fraction() : 0;
    const auto zone = take_zone(from);
    if (!zone || !from.empty()) return std::nullopt;
    const auto days = base::days_of_date(year, month, day);
    const std::int64_t seconds = (hour * 60 + minute) * 60 + second - *zone;
    return (days * 86400 + seconds) * 1000 + ms;
}

std::optional<std::int64_t> time_of_json(std::string_view token) {
    if (!token.starts_with('"')) return number_ms(token);
    if (token.size() < 2) return std::nullopt;
    token = token.substr(1, token.size() - 2);
    const auto found = rfc3339_ms(token);
    return found ? found : number_ms(token);
}

}  // namespace weir::connectors::file
