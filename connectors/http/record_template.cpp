#include "connectors/http/record_template.hpp"

#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/placeholders.hpp"
#include "base/time/time_text.hpp"
#include "connectors/http/client_names.hpp"

namespace weir::connectors::http {

namespace {

constexpr std::string_view time_letters = "YmdHMSj%";

void append_escaped(std::string_view text, escape how, std::string& into) {
    if (how == escape::url) return percent_encode(text, into);
    for (const char letter : text) {
        const auto code = static_cast<unsigned char>(letter);
        if (how == escape::header && (code < 0x20 || code >= 0x7f)) {
            percent_encode({&letter, 1}, into);
        } else {
            into += how == escape::index ? base::lower(letter) : letter;
        }
    }
}

// "yyyy-MM-dd", as Java writes it, as "%Y-%m-%d"; empty when something else is in it.
std::string from_java_format(std::string_view format) {
    constexpr std::array<std::pair<std::string_view, std::string_view>, 9> words = {
        {{"yyyy", "%Y"},
         {"YYYY", "%Y"},
         {"uuuu", "%Y"},
         {"MM", "%m"},
         {"dd", "%d"},
         {"HH", "%H"},
         {"mm", "%M"},
         {"ss", "%S"},
         {"DDD", "%j"}}};
    std::string out;
    while (!format.empty()) {
        const auto* found = std::ranges::find_if(
            words, [&](const auto& each) { return format.starts_with(each.first); });
        const char letter = format.front();
        if (found == words.end() && base::is_letter(letter)) return {};
        out += found == words.end() ? std::string_view(&letter, 1) : found->second;
        format.remove_prefix(found == words.end() ? 1 : found->first.size());
    }
    return out;
}

bool is_time_format(std::string_view format) {
    for (std::size_t at = 0; at < format.size(); ++at) {
        if (format[at] != '%') continue;
        ++at;
        if (at == format.size() || time_letters.find(format[at]) == std::string_view::npos)
            return false;
    }
    return !format.empty();
}

}  // namespace

std::string with_date_places(std::string_view text) {
    const bool has_year = text.find("%Y") != std::string_view::npos;
    std::string out;
    while (!text.empty()) {
        const auto next = std::min(text.find_first_of("{%"), text.size());
        out += text.substr(0, next);
        text.remove_prefix(next);
        if (text.starts_with("%{+")) {
            out += "{ts:";
            text.remove_prefix(3);
        } else if (has_year && text.size() > 1 && text[0] == '%' &&
                   time_letters.find(text[1]) != std::string_view::npos) {
            out += "{ts:";
            out += text.substr(0, 2);
            out += '}';
            text.remove_prefix(2);
            continue;
        }
        // Up to the end of a place; or one character.
        const bool is_place = out.ends_with("{ts:") || text.starts_with('{');
        const auto end = is_place ? text.find('}') : 0;
        const auto size = std::min(end == std::string_view::npos ? end : end + 1, text.size());
        out += text.substr(0, size);
        text.remove_prefix(size);
    }
    return out;
}

std::expected<record_template, std::string> record_template::compile(std::string_view text) {
    const auto parts = base::split_template(text, base::literal_braces::doubled);
    if (!parts && parts.error() == base::unmatched_brace::closing)
        return std::unexpected("unmatched }; write }} for a literal brace");
    if (!parts) return std::unexpected("unmatched {; write {{ for a literal brace");
    record_template out;
    for (const auto& each : *parts) {
        if (!each.is_placeholder) {
            out.add_literal(each.text);
            continue;
        }
        const auto added = out.add_place(each.text);
        if (!added) return std::unexpected(added.error());
    }
    return out;
}

record_template record_template::literal(std::string_view text) {
    record_template out;
    out.add_literal(text);
    return out;
}

std::expected<void, std::string> record_template::add_place(std::string_view name) {
    constexpr std::array<std::pair<std::string_view, place>, 4> names = {
        {{"topic", place::topic},
         {"partition", place::partition},
         {"key", place::key},
         {"offset", place::offset}}};
    const auto* found = std::ranges::find(names, name, [](const auto& each) { return each.first; });
    if (found != names.end()) {
        parts_.push_back({found->second, {}});
        return {};
    }
    if (name.starts_with("ts:")) {
        const auto written = name.substr(3);
        const bool is_java = written.find('%') == std::string_view::npos;
        auto format = is_java ? from_java_format(written) : std::string(written);
        if (!is_time_format(format))
            return std::unexpected("{ts:...} supports only %Y, %m, %d, %H, %M, %S, %j and %%");
        parts_.push_back({place::time, std::move(format)});
        return {};
    }
    return std::unexpected(
        "{" + std::string(name) +
        "} is not a known placeholder; use {topic}, {partition}, {key}, {offset} or {ts:%Y-%m-%d}");
}

void record_template::add_literal(std::string_view text) {
    if (text.empty()) return;
    if (parts_.empty() || parts_.back().what != place::literal)
        parts_.push_back({place::literal, {}});
    parts_.back().text += text;
}

bool record_template::has(place what) const {
    return std::ranges::any_of(parts_, [what](const part& each) { return each.what == what; });
}

std::string_view record_template::head() const {
    return parts_.empty() || is_place(0) ? std::string_view() : parts_.front().text;
}

std::expected<void, std::string> record_template::expand(const weir_record& of, escape how,
                                                         std::string& into) const {
    for (const auto& each : parts_) {
        switch (each.what) {
            case place::literal:
                into += each.text;
                break;
            case place::topic:
                append_escaped(sdk::view(of.topic), how, into);
                break;
            case place::partition:
                base::append_number(into, of.partition);
                break;
            case place::offset:
                base::append_number(into, of.offset);
                break;
            case place::key:
                if (of.key.kind == WEIR_NULL && how != escape::header && how != escape::label)
                    return std::unexpected("{key}: the record has no key");
                append_escaped(bytes_of(of.key), how, into);
                break;
            case place::time:
                if (of.timestamp_ms < 0)
                    return std::unexpected("{ts}: the record has no timestamp");
                base::append_strftime(into, each.text, std::min(of.timestamp_ms, timestamp_ms_max));
                break;
        }
    }
    return {};
}

std::size_t record_template::bytes_about(const weir_record& of) const {
    constexpr std::size_t number_bytes = 8;
    std::size_t out = 0;
    for (const auto& each : parts_) {
        const bool is_number = each.what == place::partition || each.what == place::offset;
        out += each.what == place::topic ? sdk::view(of.topic).size()
               : each.what == place::key ? bytes_of(of.key).size()
               : is_number               ? number_bytes
                                         : each.text.size();
    }
    return out;
}

}  // namespace weir::connectors::http
