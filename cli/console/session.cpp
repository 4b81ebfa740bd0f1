#include "cli/console/session.hpp"

namespace weir::cli::console {
namespace {

json null_if_empty(std::string_view text) {
    return text.empty() ? json() : json(text);
}

json denial_json(const std::expected<void, std::string>& allowed) {
    return allowed ? json() : json(allowed.error());
}

}  // namespace

response get_session(const backend& from, const request& asked) {
    using base::http::access;
    const auto rules = context_of(from).gate->rules();
    const auto refusal = [&](access needed) {
        return null_if_empty(decide(*rules, needed, asked.caller()).message);
    };
    const auto rights = rights_of(from, asked);
    auto topics = json::object();
    for (const auto& [name, topic] : asked.query) {
        if (name != "topic") continue;
        topics.set(topic, json::object({{"read", denial_json(rights.may_read(topic))},
                                        {"write", denial_json(rights.may_write(topic))}}));
    }
    const auto denied = json::object({{"control", refusal(access::control)},
                                      {"change", refusal(access::change)},
                                      {"offsets", refusal(access::records)},
                                      {"records", refusal(access::contents)}});
    return json_response(json::object({{"user", null_if_empty(asked.user)},
                                       {"principal", null_if_empty(rights.principal())},
                                       {"problem", null_if_empty(rights.problem())},
                                       {"denied", denied},
                                       {"topics", topics}}));
}

}  // namespace weir::cli::console
