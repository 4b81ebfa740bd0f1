#include "connect/rest/bodies.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/json/escape.hpp"
#include "base/json/scanner.hpp"
#include "base/text/utf8.hpp"

namespace weir::connect::rest {
namespace {

using base::json::scanner;
using herder::put_mode;
using herder::put_request;

constexpr std::string_view creation_form = R"({"name": "NAME", "config": {...}})";

std::string_view without_byte_order_mark(std::string_view body) {
    return body.substr(body.starts_with(base::byte_order_mark) ? base::byte_order_mark.size() : 0);
}

std::string unescaped(std::string_view raw) {
    std::string out;
    base::json::append_unescaped(out, raw);
    return out;
}

bool is_scalar(std::string_view json_text) {
    return !json_text.starts_with('{') && !json_text.starts_with('[');
}

// A number keeps its spelling, since it may be a version or a password.
std::string scalar_text(const std::string& json_text) {
    const auto content = scanner(json_text).string();
    return content ? unescaped(*content) : json_text;
}

// The name and the JSON text of each member.
parsed<herder::text_pairs> members_of(std::string_view body) {
    if (const auto checked = check_object(body); !checked) return std::unexpected(checked.error());
    herder::text_pairs out;
    std::size_t count = 0;
    scanner in(without_byte_order_mark(body));
    const bool is_complete = in.members([&](std::string_view raw) {
        auto name = unescaped(raw);
        std::erase_if(out, [&](const auto& each) { return each.first == name; });
        out.emplace_back(std::move(name), std::string(in.value().value_or("null")));
        return ++count <= config_keys_max;
    });
    if (is_complete) return out;
    return std::unexpected(fmt::format("The body has more than {} keys.", config_keys_max));
}

// `rest` is where the scanner stopped. In an invalid string, that is after the opening quote.
std::string syntax_error(std::string_view text, std::string_view rest) {
    const auto read = text.substr(0, text.size() - rest.size());
    const auto before_quote = base::trim(read.substr(0, read.size() - 1));
    const bool is_in_string =
        read.ends_with('"') && before_quote.find_last_of("{[,:") == before_quote.size() - 1;
    std::string_view reason = "unexpected character; check the commas and the double quotes";
    if (rest.empty()) {
        reason = "it ends too early";
    } else if (is_in_string) {
        reason = R"(a string needs a closing quote, \\ for a backslash and \n for a line break)";
    } else if (base::trim(read).ends_with(',') && (rest[0] == '}' || rest[0] == ']')) {
        reason = "remove the comma before it";
    }
    const auto line_start = read.contains('\n') ? read.rfind('\n') + 1 : 0;
    return fmt::format("The body is not valid JSON at line {}, column {}: {}.",
                       std::ranges::count(read, '\n') + 1, read.size() - line_start + 1, reason);
}

std::optional<herder::target_state> initial_state_of(std::string_view text) {
    const auto state = base::upper(text);
    if (state == "RUNNING") return herder::target_state::running;
    if (state == "PAUSED") return herder::target_state::paused;
    if (state == "STOPPED") return herder::target_state::stopped;
    return std::nullopt;
}

}  // namespace

parsed<void> check_object(std::string_view body) {
    const auto text = without_byte_order_mark(body);
    scanner in(text);
    if (in.at_end()) return std::unexpected("The request has no body.");
    if (!base::is_utf8(text)) return std::unexpected("The body is not UTF-8.");
    if (in.peek() != '{') return std::unexpected("The body must be a JSON object.");
    if (!in.value() || !in.at_end()) return std::unexpected(syntax_error(text, in.rest()));
    if (scanner(text, body_depth_max).value()) return {};
    return std::unexpected(
        fmt::format("The body is nested more than {} levels deep.", body_depth_max));
}

parsed<put_request> parse_config(std::string_view body) {
    auto members = members_of(body);
    if (!members) return std::unexpected(members.error());
    put_request out;
    for (auto& [key, value] : *members) {
        if (value == "null") {
            out.removed_keys.push_back(std::move(key));
        } else if (is_scalar(value)) {
            out.config.emplace_back(std::move(key), scalar_text(value));
        } else if (key == "config") {
            return std::unexpected(R"(Send the configuration itself, not inside {"config": ...}.)");
        } else {
            return std::unexpected(fmt::format(
                "The value of {} must be a string, a number or a boolean; write a list as \"a,b\".",
                key));
        }
    }
    return out;
}

parsed<put_request> parse_change(std::string_view body, put_mode mode, const std::string& name) {
    auto out = parse_config(body);
    if (!out) return out;
    out->name = name;
    out->mode = mode;
    std::erase(out->removed_keys, "name");
    if (mode != put_mode::patch && !out->removed_keys.empty()) {
        return std::unexpected(
            fmt::format("The value of {} is null; give it a value or omit the key.",
                        out->removed_keys.front()));
    }
    const auto* given = value_of(out->config, "name");
    if (given == nullptr) {
        out->config.emplace_back(std::string("name"), std::string(name));
    } else if (*given != name) {
        return std::unexpected(fmt::format(
            "Connector name configuration ({}) doesn't match connector name in the URL ({})",
            *given, name));
    }
    return out;
}

parsed<put_request> parse_creation(std::string_view body) {
    const auto members = members_of(body);
    if (!members) return std::unexpected(members.error());
    std::string name;
    std::string_view config;
    std::optional state = herder::target_state::running;
    for (const auto& [field, value] : *members) {
        // The answer of GET /connectors/NAME can be sent back as it is.
        if (value == "null" || field == "tasks" || field == "type") continue;
        if (field == "name") {
            if (!is_scalar(value)) return std::unexpected("The name must be a string.");
            name = base::java_trim(scalar_text(value));
        } else if (field == "config") {
            config = value;
        } else if (field == "initial_state") {
            state = initial_state_of(scalar_text(value));
        } else {
            return std::unexpected(
                fmt::format("Unknown field {}; the body must be {}.", field, creation_form));
        }
    }
    if (!state) return std::unexpected("initial_state must be RUNNING, PAUSED or STOPPED.");
    if (!config.starts_with('{'))
        return std::unexpected(fmt::format("The body must be {}.", creation_form));
    auto out = parse_change(config, put_mode::create, name);
    if (out) out->initial_state = *state;
    return out;
}

const std::string* value_of(const herder::text_pairs& pairs, std::string_view key) {
    for (const auto& [name, value] : pairs) {
        if (name == key) return &value;
    }
    return nullptr;
}

}  // namespace weir::connect::rest
