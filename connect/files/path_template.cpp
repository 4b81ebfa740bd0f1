#include "connect/files/path_template.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/text/ascii.hpp"
#include "base/time/calendar.hpp"
#include "base/time/time_text.hpp"

namespace weir::connect::files {
namespace {

// A name has at most 255 bytes on the file systems there are; ".NAME.inprogress" must fit.
constexpr std::size_t part_bytes_max = 255 - std::string_view("..inprogress").size();
constexpr std::size_t value_bytes_max = 128;
constexpr std::size_t offset_digits_max = 20;
// Times beyond about 9,000 years from 1970 share one name.
constexpr std::int64_t time_ms_max = 9'000LL * 366 * base::day_ms;

std::int64_t milliseconds_of(std::int64_t time_s) {
    constexpr auto limit = INT64_MAX / 1000;
    return std::clamp(time_s, -limit, limit) * 1000;
}

time_span unit_around(std::int64_t time_ms, std::int64_t unit) {
    auto from = time_ms / unit * unit;
    // Towards the past, also before 1970.
    if (from > time_ms) from = from < INT64_MIN + unit ? INT64_MIN : from - unit;
    return {from, from > INT64_MAX - unit ? INT64_MAX : from + unit};
}

}  // namespace

std::string harmless(std::string_view text) {
    std::string out(text.substr(0, value_bytes_max));
    for (auto& letter : out) {
        const bool bad = letter == '/' || letter == '\\' || letter == '{' || letter == '}' ||
                         base::is_control(letter);
        if (bad) letter = '_';
    }
    if (out.empty()) return "_";
    for (auto& letter : out) {
        if (letter != '.') break;
        letter = '_';
    }
    return out;
}

bool is_safe(std::string_view name) {
    if (name.empty()) return false;
    if (std::ranges::any_of(name, base::is_control)) return false;
    while (true) {
        const auto slash = name.find('/');
        const auto part = name.substr(0, slash);
        if (part.empty() || part == "." || part == ".." || part.size() > part_bytes_max)
            return false;
        if (slash == name.npos) return true;
        name.remove_prefix(slash + 1);
    }
}

std::string in_progress_name(std::string_view name, std::string_view writer) {
    const auto slash = name.rfind('/');
    const auto at = slash == name.npos ? 0 : slash + 1;
    std::string out(name.substr(0, at));
    out += '.';
    out += name.substr(at);
    if (!writer.empty()) out.append(".").append(writer);
    // The longest names have room for only one of the two extensions.
    if (writer.empty() || out.size() - at <= part_bytes_max + 1) out += ".inprogress";
    return out;
}

std::string name_of(std::string_view bucket, std::int64_t first_offset) {
    constexpr std::string_view opening = "{offset";
    std::string out;
    while (true) {
        const auto at = bucket.find(opening);
        out += bucket.substr(0, at);
        const auto end = at == bucket.npos ? at : bucket.find('}', at);
        if (end == bucket.npos) return out;
        std::size_t digits = 0;
        if (bucket[at + opening.size()] == ':')
            std::from_chars(bucket.data() + at + opening.size() + 1, bucket.data() + end, digits);
        const auto number = std::to_string(first_offset);
        if (digits <= offset_digits_max && number.size() < digits)
            out.append(digits - number.size(), '0');
        out += number;
        bucket.remove_prefix(end + 1);
    }
}

std::string numbered_name(std::string_view name, std::int32_t number) {
    if (number == 0) return std::string(name);
    const auto begin = name.rfind('/') + 1;  // 0 without a slash
    auto at = name.size();
    for (const std::string_view packed : {".gz", ".zst"}) {
        if (name.ends_with(packed)) at -= packed.size();
    }
    const auto dot = name.substr(0, at).rfind('.');
    if (dot != name.npos && dot > begin) at = dot;
    std::string out(name);
    return out.insert(at, "_" + std::to_string(number));
}

std::expected<void, std::string> path_template::add(const base::template_part& placeholder) {
    const auto name = placeholder.name();
    const auto format = placeholder.format();
    const auto wrong = [&](std::string_view why) {
        return std::unexpected("{" + std::string(placeholder.text) + "}: " + std::string(why));
    };
    if (name == "ts") {
        if (format.empty()) return wrong("needs a format, such as {ts:%Y-%m-%d}");
        const auto unit_ms = base::strftime_unit_ms(format);
        if (unit_ms == 0) return wrong("only %Y %y %m %d %j %F %H %M %S %% are supported");
        span_ms_ = span_ms_ == 0 ? unit_ms : std::min(span_ms_, unit_ms);
        parts_.push_back({part_kind::time, std::string(format)});
        return {};
    }
    if (name == "offset" || name == "partition") {
        std::size_t digits = 0;
        const auto* end = format.data() + format.size();
        const auto read = std::from_chars(format.data(), end, digits);
        if (!format.empty() && (read.ptr != end || digits < 1 || digits > offset_digits_max))
            return wrong("the number of digits must be 1 to 20");
        (name == "offset" ? has_offset_ : has_partition_) = true;
        parts_.push_back({name == "offset" ? part_kind::offset : part_kind::partition,
                          "{" + std::string(placeholder.text) + "}", digits});
        return {};
    }
    if (!format.empty()) return wrong("does not accept a format");
    const bool known = name == "topic" || name == "key";
    if (!known)
        return wrong(
            "unknown placeholder; use topic, partition, offset, key, or a date such as "
            "ts:%Y-%m-%d");
    has_topic_ |= name == "topic";
    has_key_ |= name == "key";
    parts_.push_back({name == "topic" ? part_kind::topic : part_kind::key, {}});
    return {};
}

std::expected<path_template, std::string> path_template::parse(std::string_view text) {
    path_template out;
    if (std::ranges::any_of(text, base::is_control))
        return std::unexpected("contains a control character");
    if (text.empty() || text.ends_with('/')) return std::unexpected("must end with a file name");
    const auto slash = text.substr(0, text.find('{')).rfind('/');
    const auto fixed = slash == text.npos ? 0 : slash + 1;
    out.directory_ = fixed == 0 ? "./" : std::string(text.substr(0, fixed));
    const auto parts = base::split_template(text.substr(fixed), base::literal_braces::none);
    if (!parts) {
        const bool is_open = parts.error() == base::unmatched_brace::opening;
        return std::unexpected(is_open ? "has a { without a }" : "has a } without a {");
    }
    for (const auto& part : *parts) {
        if (!part.is_placeholder) {
            out.parts_.push_back({part_kind::literal, std::string(part.text)});
        } else if (const auto added = out.add(part); !added) {
            return std::unexpected(added.error());
        }
    }
    if (!out.bucket({.topic = "t", .key = "k"}))
        return std::unexpected(
            "must not have an empty, \".\" or \"..\" component after its first placeholder");
    return out;
}

std::expected<std::string, std::string> path_template::bucket(const path_facts& facts) const {
    std::string out;
    auto local_ms = facts.timestamp_ms;
    if (has_local_time(facts.timestamp_ms))
        local_ms += zone_->at(base::floor_divide(local_ms, 1000)).offset_s * std::int64_t{1000};
    for (const auto& each : parts_) {
        switch (each.kind) {
            case part_kind::literal:
            case part_kind::offset:
                out += each.text;
                break;
            case part_kind::topic:
                out += harmless(facts.topic);
                break;
            case part_kind::partition:
                base::append_number(out, facts.partition, each.digits);
                break;
            case part_kind::time:
                base::append_strftime(out, each.text,
                                      std::clamp(local_ms, -time_ms_max, time_ms_max));
                break;
            case part_kind::key:
                out += harmless(facts.key);
                break;
        }
    }
    if (!is_safe(out) || !is_safe(name_of(out, INT64_MAX)))
        return std::unexpected("the record produces the invalid file name " + out);
    return out;
}

// Beyond any calendar there is no local time.
bool path_template::has_local_time(std::int64_t timestamp_ms) const {
    constexpr auto limit_ms = INT64_MAX / 4;
    return zone_ != nullptr && timestamp_ms > -limit_ms && timestamp_ms < limit_ms;
}

time_span path_template::span(std::int64_t timestamp_ms) const {
    if (span_ms_ == 0) return {INT64_MIN, INT64_MAX};
    if (!has_local_time(timestamp_ms)) return unit_around(timestamp_ms, span_ms_);
    // Of local time, as far as the distance from UTC is the same.
    const auto period = zone_->at(base::floor_divide(timestamp_ms, 1000));
    const auto offset_ms = period.offset_s * std::int64_t{1000};
    const auto local = unit_around(timestamp_ms + offset_ms, span_ms_);
    return {std::max(local.from_ms - offset_ms, milliseconds_of(period.from_s)),
            std::min(local.until_ms - offset_ms, milliseconds_of(period.until_s))};
}

}  // namespace weir::connect::files
