#include "transforms/sql/values/zone.hpp"

#include <algorithm>
#include <map>

#include "base/text/ascii.hpp"
#include "base/time/calendar.hpp"
#include "transforms/sql/values/characters.hpp"

namespace weir::transforms::sql {
namespace {

// As in Postgres, an abbreviation is a fixed offset. Minutes east of UTC.
constexpr std::pair<std::string_view, int> zone_abbreviations[] = {
    {"z", 0},       {"utc", 0},     {"gmt", 0},     {"ut", 0},     {"uct", 0},    {"zulu", 0},
    {"wet", 0},     {"west", 60},   {"bst", 60},    {"cet", 60},   {"cest", 120}, {"met", 60},
    {"mest", 120},  {"mez", 60},    {"mesz", 120},  {"eet", 120},  {"eest", 180}, {"msd", 240},
    {"wat", 60},    {"sast", 120},  {"eat", 180},   {"ist", 120},  {"idt", 180},  {"pkt", 300},
    {"npt", 345},   {"mmt", 390},   {"ict", 420},   {"hkt", 480},  {"myt", 480},  {"pht", 480},
    {"jst", 540},   {"kst", 540},   {"awst", 480},  {"acst", 570}, {"acdt", 630}, {"aest", 600},
    {"aedt", 660},  {"nzst", 720},  {"nzdt", 780},  {"nst", -210}, {"ndt", -150}, {"brt", -180},
    {"brst", -120}, {"ast", -240},  {"adt", -180},  {"cot", -300}, {"pet", -300}, {"est", -300},
    {"edt", -240},  {"cst", -360},  {"cdt", -300},  {"mst", -420}, {"mdt", -360}, {"pst", -480},
    {"pdt", -420},  {"akst", -540}, {"akdt", -480}, {"hst", -600}};

// Abbreviations whose offset has changed follow a zone of the database.
constexpr std::pair<std::string_view, const char*> zone_aliases[] = {
    {"msk", "Europe/Moscow"},
    {"sgt", "Asia/Singapore"},
    {"vet", "America/Caracas"},
    {"clt", "America/Santiago"},
    {"art", "America/Argentina/Buenos_Aires"}};

std::optional<named_zone> database_zone(const std::string& name) {
    auto found = base::time_zone::find(name);
    if (!found) return std::nullopt;
    return named_zone{.rules = std::make_shared<const base::time_zone>(std::move(*found))};
}

std::optional<named_zone> find_zone(std::string_view name) {
    auto spelled = base::lower(name);
    for (const auto& [abbreviation, minutes] : zone_abbreviations) {
        if (abbreviation == spelled) return named_zone{.offset_s = minutes * 60};
    }
    for (const auto& [abbreviation, place] : zone_aliases) {
        if (abbreviation != spelled) continue;
        auto out = database_zone(place);
        if (!out || abbreviation != "msk") return out;
        // Until 2011, Moscow had a summer time with another abbreviation.
        out->offset_s = 3 * 3600;
        out->rules_from_s = base::days_of_date(2011, 1, 1) * 86'400;
        return out;
    }
    // A result must not depend on the zone of the machine.
    if (name.empty() || spelled.starts_with("local")) return std::nullopt;
    if (name[0] == '+' || name[0] == '-' || base::is_digit(name[0]))
        return database_zone("UTC" + spelled);
    if (auto found = database_zone(std::string(name))) return found;
    // america/new_york
    for (std::size_t at = 0; at < spelled.size(); ++at) {
        if (at == 0 || !base::is_letter(spelled[at - 1])) spelled[at] = base::upper(spelled[at]);
    }
    return database_zone(spelled);
}

// The calendar repeats every 400 years, so a far future has the offsets of a nearer one.
std::int64_t within_rule_years(std::int64_t time_s) {
    constexpr std::int64_t cycle_s = base::days_of_date(1970 + 400, 1, 1) * 86'400;
    return time_s < 2 * cycle_s ? time_s : cycle_s + time_s % cycle_s;
}

}  // namespace

std::int32_t named_zone::offset_at(std::int64_t utc_s) const {
    if (!rules || utc_s < rules_from_s) return offset_s;
    return rules->at(within_rule_years(utc_s)).offset_s;
}

std::int32_t named_zone::offset_of_local(std::int64_t local_s) const {
    if (!rules || local_s < rules_from_s) return offset_s;
    local_s = within_rule_years(local_s);
    const auto utc_s = rules->time_of(local_s);
    // In an hour that the clocks skip, MSK already has its later meaning.
    if (rules_from_s != named_zone().rules_from_s) return offset_at(utc_s);
    return static_cast<std::int32_t>(local_s - utc_s);
}

std::optional<named_zone> zone_named(std::string_view name) {
    constexpr std::size_t name_bytes_max = 255;
    if (name.size() > name_bytes_max) return std::nullopt;
    // A few names come again and again.
    thread_local std::map<std::string, std::optional<named_zone>, std::less<>> known;
    const auto found = known.find(name);
    if (found != known.end()) return found->second;
    auto made = find_zone(name);
    constexpr std::size_t names_max = 1000;
    if (known.size() < names_max) known.emplace(name, made);
    return made;
}

std::optional<std::int32_t> read_offset(std::string_view digits) {
    const auto first = take_digit_run(digits);
    if (first.empty()) return std::nullopt;
    std::int64_t parts[] = {value_of_digits(first), 0, 0};
    if (digits.empty() && first.size() > 2) {
        parts[1] = parts[0] % 100;
        parts[0] /= 100;
    }
    for (int index = 1; index < 3 && skip_prefix(digits, ':'); ++index)
        parts[index] = value_of_digits(take_digit_run(digits));
    if (!digits.empty() || parts[0] > 15 || parts[1] > 59 || parts[2] > 59) return std::nullopt;
    return static_cast<std::int32_t>((parts[0] * 60 + parts[1]) * 60 + parts[2]);
}

}  // namespace weir::transforms::sql
