#include "connectors/http/record_fields.hpp"

#include <algorithm>
#include <span>

#include "base/json/escape.hpp"
#include "base/json/scanner.hpp"
#include "connectors/http/record_template.hpp"

namespace weir::connectors::http {

namespace {

// The JSON text of the member; empty if there is none.
std::string_view member_at(std::string_view json, std::string_view path) {
    base::json::scanner in(json);
    std::string_view found;
    in.members([&](std::string_view name) {
        const auto value = in.value();
        if (!value || !path.starts_with(name)) return value.has_value();
        const auto rest = path.substr(name.size());
        if (rest.empty()) found = *value;
        if (rest.starts_with('.')) found = member_at(*value, rest.substr(1));
        return found.empty();
    });
    return found;
}

// "pod.name" for " .pod.name " and "[pod][name]"; empty for text that names no field.
std::string field_path(std::string_view written) {
    written = base::trim(written, " ");
    if (written.starts_with('.') || written.starts_with('[')) written.remove_prefix(1);
    std::string path;
    for (const char letter : written) {
        if (!base::is_alphanumeric(letter) && !std::string_view("_-@.[]").contains(letter))
            return {};
        if (letter != ']') path += letter == '[' ? '.' : letter;
    }
    return path;
}

}  // namespace

std::optional<std::string_view> find_field(std::string_view json, std::string_view path,
                                           std::string& scratch) {
    const auto value = member_at(json, path);
    if (value.empty() || value == "null" || value == "\"\"") return {};
    if (value.starts_with('{') || value.starts_with('[')) return {};
    if (!value.starts_with('"')) return value;
    const auto content = value.substr(1, value.size() - 2);
    if (!content.contains('\\')) return content;
    scratch.clear();
    base::json::append_unescaped(scratch, content);
    return scratch;
}

std::optional<std::string_view> find_header(const weir_record& record, std::string_view name) {
    std::string_view found;
    for (const auto& each : std::span(record.headers, record.header_count)) {
        if (sdk::view(each.key) == name) found = bytes_of(each.value);
    }
    return found.empty() ? std::nullopt : std::optional(found);
}

std::string with_field_places(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const bool is_vector = text.starts_with("{{");
        const std::string_view closing = is_vector ? "}}" : "}";
        const auto end = is_vector || text.starts_with("%{") ? text.find(closing) : text.npos;
        const auto path = end == text.npos ? std::string() : field_path(text.substr(2, end - 2));
        if (path.empty()) {
            const std::size_t size = is_vector ? 2 : 1;
            out += text.substr(0, size);
            text.remove_prefix(size);
            continue;
        }
        out += "{value." + path + "}";
        text.remove_prefix(end + closing.size());
    }
    return out;
}

}  // namespace weir::connectors::http
