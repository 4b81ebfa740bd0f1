#include "connectors/http/record_template.hpp"

#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/placeholders.hpp"
#include "base/text/utf8.hpp"
#include "base/time/time_text.hpp"
#include "connectors/http/client_names.hpp"
#include "connectors/http/record_fields.hpp"

namespace weir::connectors::http {

namespace {

constexpr std::string_view time_letters = "YmdHMSj%";

constexpr std::size_t index_bytes_max = 255;
// Leaves room for a date after a long field.
constexpr std::size_t index_field_bytes_max = 100;
constexpr std::string_view unknown_index = "unknown";

char index_letter(char letter) {
    constexpr std::string_view illegal = " \"*\\<|,>/?#:";
    if (base::is_alphanumeric(letter)) return base::lower(letter);
    return illegal.contains(letter) || base::is_control(letter) ? '_' : letter;
}

// Other characters than ASCII are written as _u00c9, because upper case is illegal in any script.
void append_index_field(std::string_view text, std::string& into) {
    // A record must not choose a hidden index such as .kibana.
    if (into.empty()) text.remove_prefix(std::min(text.find_first_not_of("._-+"), text.size()));
    const auto end = into.size() + index_field_bytes_max;
    while (!text.empty() && into.size() < end) {
        const auto next = base::front_sequence(text);
        if (next.valid && next.size == 1) {
            into += index_letter(text.front());
        } else {
            const auto code = next.valid ? base::code_point(text.substr(0, next.size)) : 0xfffdU;
            base::for_each_utf16_unit(code, [&into](std::uint32_t unit) {
                const std::array bytes = {static_cast<char>(unit >> 8U), static_cast<char>(unit)};
                into += "_u" + base::to_hex({bytes.data(), bytes.size()});
            });
        }
        text.remove_prefix(next.size);
    }
}

// Applies the rules for the beginning and the length of a name.
void finish_index(std::string& name) {
    name.erase(0, name.find_first_not_of("_-+"));
    if (name.empty() || name == "." || name == "..") name = unknown_index;
    if (name.size() > index_bytes_max)
        name.resize(base::first_characters(name, index_bytes_max).size());
}

void append_escaped(std::string_view text, escape how, std::string& into) {
    if (how == escape::url) return percent_encode(text, into);
    if (how == escape::label) return void(into += text);
    for (const char letter : text) {
        const auto code = static_cast<unsigned char>(letter);
        if (how == escape::header && (code < 0x20 || code >= 0x7f)) {
            percent_encode({&letter, 1}, into);
        } else {
            into += how == escape::index ? index_letter(letter) : letter;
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
    constexpr std::array<std::pair<std::string_view, place>, 3> fields = {
        {{"value.", place::value_field}, {"key.", place::key_field}, {"header.", place::header}}};
    const auto field = name.substr(0, name.find(":-"));
    for (const auto& [prefix, what] : fields) {
        if (!field.starts_with(prefix) || field == prefix) continue;
        parts_.push_back({what, std::string(field)});
        if (field != name) parts_.back().otherwise = name.substr(field.size() + 2);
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
        "} is not a known placeholder; use {topic}, {partition}, {key}, {offset}, {ts:%Y-%m-%d}, "
        "or a field such as {value.NAME}, {key.NAME} or {header.NAME}");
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

std::optional<std::string_view> record_template::find(const part& field, const weir_record& of,
                                                      std::string& scratch) {
    const auto path = std::string_view(field.text).substr(field.text.find('.') + 1);
    if (field.what == place::header) return find_header(of, path);
    return find_field(bytes_of(field.what == place::key_field ? of.key : of.value), path, scratch);
}

bool record_template::append_field(const part& field, const weir_record& of, escape how,
                                   std::string& into) {
    std::string scratch;
    auto text = find(field, of, scratch);
    if (!text && field.otherwise) text = *field.otherwise;
    if (how == escape::index) {
        append_index_field(text.value_or(unknown_index), into);
        return true;
    }
    if (!text) return how != escape::url;
    const bool is_cut = how == escape::label && text->size() > label_bytes_max;
    append_escaped(is_cut ? base::first_characters(*text, label_bytes_max) : *text, how, into);
    return true;
}

std::string record_template::missing_field(const weir_record& of) const {
    std::string scratch;
    for (const auto& each : parts_) {
        const bool is_field = each.what >= place::value_field;
        if (is_field && !each.otherwise && !find(each, of, scratch)) return "{" + each.text + "}";
    }
    return {};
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
            case place::value_field:
            case place::key_field:
            case place::header:
                if (!append_field(each, of, how, into))
                    return std::unexpected("{" + each.text + "}: the record has no such field");
                break;
        }
    }
    if (how == escape::index && !is_constant()) finish_index(into);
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
