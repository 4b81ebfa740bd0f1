#include "connect/http/router.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>

#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"
#include "connect/http/target.hpp"

namespace weir::connect::http {

bool request::asks(std::string_view name, std::string_view value) const {
    return std::ranges::any_of(query, [&](const auto& each) {
        return each.first == name && base::equals_ignoring_case(each.second, value);
    });
}

std::optional<std::string_view> request::header(std::string_view name) const {
    const auto found =
        std::ranges::find(headers, name, [](const auto& each) { return each.first; });
    if (found == headers.end()) return std::nullopt;
    return found->second;
}

std::optional<std::string_view> request::query_value(std::string_view name) const {
    for (const auto& [key, value] : query) {
        if (key == name) return value;
    }
    return std::nullopt;
}

base::http::caller request::caller() const {
    return {.address = address,
            .local_address = local_address,
            .is_encrypted = is_encrypted,
            .host = header("host").value_or(""),
            .origin = header("origin"),
            .authorization = header("authorization"),
            .fetch_site = header("sec-fetch-site").value_or("")};
}

response error_response(int status, std::string_view message) {
    response out{.status = status, .body = fmt::format(R"({{"error_code":{},"message":)", status)};
    base::json::append_quoted(out.body, message, base::json::escape_style::jackson);
    out.body += '}';
    return out;
}

router::router(const std::vector<route>& routes) {
    for (const auto& each : routes) {
        compiled made{.method = std::string(each.method),
                      .segments = {},
                      .needs = each.needs,
                      .answer = each.answer,
                      .runs_in = each.runs_in};
        if (const auto parsed = parse_target(each.pattern)) made.segments = parsed->segments;
        for (auto& segment : made.segments) {
            if (segment.starts_with('{')) segment.clear();
        }
        routes_.push_back(std::move(made));
    }
}

bool router::fits(const compiled& route, request& asked) {
    if (route.segments.size() != asked.segments.size()) return false;
    asked.parameters.clear();
    for (std::size_t index = 0; index < route.segments.size(); ++index) {
        const auto& wanted = route.segments[index];
        const auto& given = asked.segments[index];
        if (wanted.empty() ? given.empty() : wanted != given) return false;
        if (wanted.empty()) asked.parameters.push_back(given);
    }
    return true;
}

const router::compiled* router::find(request& asked) const {
    for (const auto& each : routes_) {
        if (each.method == asked.method && fits(each, asked)) return &each;
    }
    return nullptr;
}

access router::needed_by(request& asked) const {
    if (const auto* found = find(asked)) return found->needs;
    return asked.method == "GET" ? access::view : access::control;
}

lane router::lane_of(request& asked) const {
    const auto* found = find(asked);
    return found != nullptr ? found->runs_in : lane::server;
}

response router::answer(request& asked) const {
    try {
        if (const auto* found = find(asked)) return found->answer(asked);
    } catch (const std::exception& error) {
        return error_response(500, error.what());
    }
    std::string allowed;
    for (const auto& each : routes_) {
        if (!fits(each, asked)) continue;
        if (allowed.find(each.method) != std::string::npos) continue;
        if (!allowed.empty()) allowed += ", ";
        allowed += each.method;
        if (each.method == "GET") allowed += ", HEAD";
    }
    if (allowed.empty()) return error_response(404, "HTTP 404 Not Found");
    auto out = error_response(405, "HTTP 405 Method Not Allowed");
    if (asked.method == "OPTIONS") {
        allowed += ", OPTIONS";
        out = {.content_type = "text/plain", .body = allowed};
    }
    out.headers.emplace_back("Allow", allowed);
    return out;
}

}  // namespace weir::connect::http
