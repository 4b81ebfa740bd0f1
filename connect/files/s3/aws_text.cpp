#include "connect/files/s3/aws_text.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/utf8.hpp"

namespace weir::connect::files::s3 {
namespace {

constexpr std::pair<std::string_view, char> entities[] = {
    {"&amp;", '&'},   {"&lt;", '<'},  {"&gt;", '>'},   {"&quot;", '"'},
    {"&apos;", '\''}, {"&#34;", '"'}, {"&#39;", '\''}, {"&#43;", '+'}};

// A comment follows white space, because a secret may contain # and ;.
std::string_view without_comment(std::string_view line) {
    for (std::size_t at = 0; at < line.size(); ++at) {
        const bool is_mark = line[at] == '#' || line[at] == ';';
        if (is_mark && (at == 0 || base::is_blank(line[at - 1]))) return line.substr(0, at);
    }
    return line;
}

}  // namespace

std::string xml_text(std::string_view document, std::string_view name) {
    const auto tag = "<" + std::string(name) + ">";
    const auto at = document.find(tag);
    if (at == document.npos) return {};
    auto rest = document.substr(at + tag.size());
    rest = base::trim(rest.substr(0, rest.find('<')));
    std::string out;
    while (!rest.empty()) {
        const auto is_here = [&](const auto& each) { return rest.starts_with(each.first); };
        const auto* entity = std::ranges::find_if(entities, is_here);
        const bool is_entity = entity != std::end(entities);
        out += is_entity ? entity->second : rest.front();
        rest.remove_prefix(is_entity ? entity->first.size() : 1);
    }
    return out;
}

std::string xml_escaped(std::string_view text) {
    std::string out;
    for (const char& letter : text) {
        const auto* entity = std::ranges::find(entities, letter, [](auto& e) { return e.second; });
        out += letter == '&' || letter == '<' ? entity->first : std::string_view(&letter, 1);
    }
    return out;
}

std::string error_text(const http::client::answer& got) {
    constexpr std::size_t text_bytes_max = 500;
    if (got.status == 0) return got.failure;
    auto out = "HTTP " + std::to_string(got.status);
    if (const auto code = xml_text(got.body, "Code"); !code.empty()) out += " " + code;
    if (const auto message = xml_text(got.body, "Message"); !message.empty()) out += ": " + message;
    if (out.ends_with('.')) out.pop_back();
    if (!got.note.empty()) out += " (" + got.note + ")";
    std::ranges::replace_if(out, base::is_control, ' ');
    return base::to_valid_utf8(out.substr(0, text_bytes_max));
}

bool read_section(std::string_view file, std::string_view section, profile& into) {
    if (file.starts_with(base::byte_order_mark)) file.remove_prefix(base::byte_order_mark.size());
    bool is_found = false;
    bool is_inside = false;
    bool is_nested = false;  // below a key without a value, such as "s3 ="
    for (const auto written : base::split(file, '\n')) {
        const auto line = base::trim(without_comment(written));
        if (line.starts_with('[') && line.ends_with(']')) {
            auto words = base::split(line.substr(1, line.size() - 2), ' ');
            std::erase(words, "");
            auto name = base::join(words, " ");
            std::erase(name, '"');
            is_inside = name == section;
            is_found |= is_inside;
            is_nested = false;
        }
        const auto sign = line.find_first_of("=:");
        if (!is_inside || sign == line.npos || (is_nested && base::is_blank(written[0]))) continue;
        const auto value = base::trim(line.substr(sign + 1));
        is_nested = value.empty();
        if (!is_nested) into[base::lower(base::trim(line.substr(0, sign)))] = value;
    }
    return is_found;
}

}  // namespace weir::connect::files::s3
