#include "config/substitution.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/log_hiding.hpp"
#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"

namespace weir::config {
namespace {

bool is_variable_name(std::string_view name) {
    const auto fits = [](char each) {
        return base::is_upper(each) || base::is_digit(each) || each == '_';
    };
    return !name.empty() && std::ranges::all_of(name, fits);
}

std::expected<std::string, std::string> variable(std::string_view written,
                                                 const substitution_sources& from) {
    const auto dash = written.find(":-");
    const std::string name(written.substr(0, dash));
    auto found = from.environment ? from.environment(name) : std::nullopt;
    if (dash != std::string_view::npos) {
        if (found && !found->empty()) return std::move(*found);
        return std::string(written.substr(dash + 2));
    }
    if (found) return std::move(*found);
    return std::unexpected(fmt::format(
        "the environment variable {0} is not set; set it, or write a default: ${{env:{0}:-...}}",
        name));
}

std::expected<std::string, std::string> file_content(std::string_view path,
                                                     const substitution_sources& from) {
    if (!from.file) return std::unexpected("files cannot be read here");
    auto content = from.file(std::string(path));
    // A file whose name has a colon comes first, as in earlier releases.
    if (!content && path.contains(':')) {
        content = read_property(path, from);
        if (content) return content;
    }
    if (!content) {
        return std::unexpected(fmt::format("{}: {}; the path is relative to the pipeline file",
                                           path, content.error()));
    }
    if (content->starts_with(base::byte_order_mark))
        content->erase(0, base::byte_order_mark.size());
    if (content->ends_with('\n')) content->pop_back();
    if (content->ends_with('\r')) content->pop_back();
    return content;
}

// "sink.hook.auth.password" without the table and the component's name, which may be anything.
std::string_view option_of(std::string_view key) {
    const bool is_component =
        key.starts_with("source.") || key.starts_with("sink.") || key.starts_with("transform.");
    for (int names = is_component ? 2 : 1; names > 0; --names)
        key = key.substr(std::min(key.find('.'), key.size() - 1) + 1);
    return key;
}

}  // namespace

std::expected<std::string, std::string> read_property(std::string_view reference,
                                                      const substitution_sources& from) {
    const auto colon = reference.find(':');
    const std::string path(reference.substr(0, colon));
    auto text = from.file(path);
    if (!text) return text;
    settings properties;
    read_properties(*text, path, properties);
    if (const auto* found = properties.find(reference.substr(colon + 1))) return found->value;
    return std::unexpected("the file has no such key");
}

std::expected<substituted, std::string> substitute(std::string_view written,
                                                   const substitution_sources& from) {
    substituted out;
    while (true) {
        const auto at = written.find("${");
        if (at == std::string_view::npos) break;
        if (at > 0 && written[at - 1] == '$') {
            out.text += written.substr(0, at - 1);
            out.text += "${";
            written.remove_prefix(at + 2);
            continue;
        }
        out.text += written.substr(0, at);
        const auto end = written.find('}', at);
        if (end == std::string_view::npos) {
            return std::unexpected("${ without }; write $${ for a literal ${");
        }
        const auto inside = written.substr(at + 2, end - at - 2);
        const auto colon = inside.find(':');
        if (colon == std::string_view::npos) {
            if (is_variable_name(inside)) {
                return std::unexpected(
                    fmt::format("${{{0}}}: write ${{env:{0}}} for the environment variable, or "
                                "$${{{0}}} for literal text",
                                inside));
            }
            out.text += written.substr(at, end + 1 - at);
        } else {
            const auto provider = inside.substr(0, colon);
            const auto rest = inside.substr(colon + 1);
            auto value =
                provider == "env" ? variable(rest, from)
                : provider == "file"
                    ? file_content(rest, from)
                    : std::unexpected(fmt::format(
                          "${{{}:...}} is not supported; use ${{env:NAME}} or ${{file:path}}",
                          provider));
            if (!value) return std::unexpected(std::move(value.error()));
            out.parts.push_back({.begin = out.text.size(),
                                 .size = value->size(),
                                 .from = std::string(inside.substr(0, inside.find(":-")))});
            out.text += *value;
        }
        written.remove_prefix(end + 1);
    }
    out.text += written;
    return out;
}

void substitute_all(document_value& value, const std::string& key, const substitution_sources& from,
                    std::vector<problem>& errors) {
    for (auto& each : value.items)
        substitute_all(each, key, from, errors);
    for (auto& each : value.entries) {
        substitute_all(each.value, key.empty() ? each.key : key + "." + each.key, from, errors);
    }
    const bool is_number = value.kind == value_kind::integer || value.kind == value_kind::real;
    if (value.kind != value_kind::text && !is_number) return;
    // The types of a component's options are known only when its connector is loaded.
    const auto type = type_of_node_key(key);
    const auto option = type == value_type::password ? "password" : option_of(key);
    if (value.text.contains("${")) {
        value.written = value.text;
        auto made = substitute(value.written, from);
        if (!made) {
            errors.push_back({.place = value.place, .key = key, .reason = std::move(made.error())});
            const bool is_named = type == value_type::other && names_secret(option);
            return check_secret(value, key, is_named ? value_type::password : type, errors);
        }
        value.text = std::move(made->text);
        value.parts = std::move(made->parts);
        check_secret(value, key, type, errors);
    }
    value.secrets = secrets_of(value.text, option, value.parts);
    if (type == value_type::other) return;
    for (auto& each : secret_texts({key, value.text, type}))
        value.secrets.push_back(std::move(each));
}

void check_secret(const document_value& value, const std::string& key, value_type type,
                  std::vector<problem>& errors) {
    auto reason = check_references({key, value.written, type});
    if (type == value_type::password && !value.parts.empty() && is_one_reference(value.text))
        reason = "the variable or file contains a ${...} in place of the secret; expand it there";
    if (!reason) return;
    const auto earlier = std::ranges::find_if(errors, [&](const problem& each) {
        return each.place == value.place && each.reason.contains("${");
    });
    if (earlier == errors.end()) {
        errors.push_back({.place = value.place, .key = key, .reason = std::move(*reason)});
        return;
    }
    // A reference in place of a whole secret, as in password=${PASSWORD}, may be quoted.
    for (const auto [begin, size] : literal_secrets({key, value.written, type})) {
        auto secret = std::string_view(value.written).substr(begin, size);
        if (secret.starts_with("Bearer ")) secret.remove_prefix(secret.find(' ') + 1);
        if (secret.contains("${") && !is_one_reference(secret)) earlier->reason = *reason;
    }
}

std::vector<std::string> hidden_texts(std::vector<std::string> secrets) {
    constexpr std::size_t shortest = 3;
    std::erase_if(secrets, [](const auto& each) { return each.size() < shortest; });
    std::ranges::sort(secrets, [](const auto& left, const auto& right) {
        return left.size() != right.size() ? left.size() > right.size() : left < right;
    });
    const auto same = std::ranges::unique(secrets);
    secrets.erase(same.begin(), same.end());
    return secrets;
}

std::string without_secrets(std::string text, const std::vector<std::string>& secrets) {
    return base::without_texts(std::move(text), hidden_texts(secrets));
}

}  // namespace weir::config
