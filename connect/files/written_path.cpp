#include "connect/files/written_path.hpp"

#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"

namespace weir::connect::files {
namespace {

constexpr std::string_view letters_of_dates = "YymdjFHMS";

// The letters of SimpleDateFormat and DateTimeFormatter that a path needs.
std::string_view strftime_of(std::string_view letters) {
    constexpr std::array<std::pair<std::string_view, std::string_view>, 13> known = {
        {{"yyyy", "%Y"},
         {"YYYY", "%Y"},
         {"yy", "%y"},
         {"YY", "%y"},
         {"y", "%Y"},
         {"uuuu", "%Y"},
         {"MM", "%m"},
         {"dd", "%d"},
         {"DDD", "%j"},
         {"HH", "%H"},
         {"kk", "%H"},
         {"mm", "%M"},
         {"ss", "%S"}}};
    const auto found =
        std::ranges::find(known, letters, [](const auto& each) { return each.first; });
    return found == known.end() ? std::string_view() : found->second;
}

std::expected<std::string, std::string> of_java(std::string_view format) {
    std::string out;
    for (std::size_t at = 0; at < format.size();) {
        const auto rest = format.substr(at);
        if (rest.starts_with('\'')) {
            // '' is a quote.
            const auto end = rest.find('\'', 1);
            if (end == rest.npos) return std::unexpected("has an unterminated quote");
            out += end == 1 ? "'" : rest.substr(1, end - 1);
            at += end + 1;
        } else if (base::is_letter(rest[0])) {
            const auto size = std::min(rest.find_first_not_of(rest[0]), rest.size());
            const auto made = strftime_of(rest.substr(0, size));
            if (made.empty())
                return std::unexpected("contains the unsupported pattern " +
                                       std::string(rest.substr(0, size)) +
                                       "; use a format such as {ts:%Y-%m-%d}");
            out += made;
            at += size;
        } else {
            out += rest[0];
            ++at;
        }
    }
    return out;
}

// The inside of a placeholder; `leading`: what stood before its brace.
std::expected<std::string, std::string> placeholder_of(std::string_view inside, bool of_beats) {
    if (of_beats && inside.starts_with('+')) {
        auto format = of_java(inside.substr(1));
        return format ? "{ts:" + *format + "}" : format;
    }
    constexpr std::string_view time = "ts:";
    const bool java = inside.starts_with(time) && !inside.contains('%');
    if (!java) return "{" + std::string(inside) + "}";
    auto format = of_java(inside.substr(time.size()));
    if (!format) return std::unexpected("{" + std::string(inside) + "} " + format.error());
    return "{ts:" + *format + "}";
}

}  // namespace

std::expected<std::string, std::string> path_of(std::string_view written, std::string_view home) {
    std::string out;
    if (written.starts_with("~/") && !home.empty()) {
        out = home;
        written.remove_prefix(1);
    }
    while (!written.empty()) {
        const bool date =
            written[0] == '%' && written.size() > 1 && letters_of_dates.contains(written[1]);
        if (date) {
            out.append("{ts:").append(written.substr(0, 2)).append("}");
            written.remove_prefix(2);
            continue;
        }
        const bool marked = written.starts_with("${") || written.starts_with("%{+");
        const auto open = marked ? std::size_t{1} : 0;
        const auto close = written.find('}');
        if (written[open] != '{' || close == written.npos) {
            out += written[0];
            written.remove_prefix(1);
            continue;
        }
        const bool doubled = written.starts_with("{{") && written.substr(close).starts_with("}}");
        const auto begin = open + (doubled ? 2 : 1);
        const auto inside = written.substr(begin, close - begin);
        const auto made =
            placeholder_of(doubled ? base::trim(inside, " ") : inside, written[0] == '%');
        if (!made) return made;
        out += *made;
        written.remove_prefix(close + (doubled ? 2 : 1));
    }
    return out;
}

std::string doubt_of(std::string_view written) {
    if (written.starts_with('~') && !written.starts_with("~/"))
        return "only ~/ is expanded to a home directory; use the full path";
    const auto scheme = written.substr(0, written.find("://"));
    const bool lacks_slash = written.starts_with("s3:") && scheme != "s3";
    if (lacks_slash ||
        (scheme != written && scheme != "s3" && std::ranges::all_of(scheme, base::is_alphanumeric)))
        return "names a local directory; for an object store, write s3://BUCKET/ and set "
               "s3.endpoint";
    std::string outside;
    for (bool inside = false; const auto each : written) {
        inside = each == '{' || (inside && each != '}');
        if (!inside) outside += each;
    }
    for (const std::string_view year : {"yyyy", "YYYY"}) {
        if (outside.contains(year) && outside.contains("MM"))
            return "write a date as {ts:%Y-%m-%d} or {ts:yyyy-MM-dd}; letters outside braces are "
                   "not replaced";
    }
    return {};
}

}  // namespace weir::connect::files
