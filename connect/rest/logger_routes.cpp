// The routes below /admin/loggers.
#include <fmt/format.h>

#include "base/log_levels.hpp"
#include "base/text/ascii.hpp"
#include "base/time/clock.hpp"
#include "connect/rest/bodies.hpp"
#include "connect/rest/handlers.hpp"
#include "connect/rest/responses.hpp"

namespace weir::connect::rest {
namespace {

std::string logger_name(const request& asked) {
    const auto& name = asked.parameters.front();
    return base::equals_ignoring_case(name, base::root_logger) ? base::lower(name) : name;
}

json level_json(const base::logger& logger) {
    return json::object({{"level", logger.level},
                         {"last_modified", logger.modified_ms == 0 ? json() : logger.modified_ms}});
}

bool has_room_for(const std::string& name) {
    const auto loggers = base::loggers();
    for (const auto& each : loggers) {
        if (each.name == name) return true;
    }
    return loggers.size() < base::loggers_max && name.size() <= base::logger_name_bytes_max;
}

// Connect accepts any logger and scope, so these mistakes are not errors. Empty: there is none.
std::string_view logger_warning(const backend& from, const request& asked) {
    const auto name = logger_name(asked);
    if (!base::is_used_logger(name))
        return "the level has no effect; Weir's loggers are root, connector and connector.NAME";
    const auto prefix = base::connector_logger_prefix;
    if (name.starts_with(prefix) && !from.connectors.connector(name.substr(prefix.size())))
        return "there is no connector of this name yet";
    const bool is_known_scope = asked.asks("scope", "worker") || asked.asks("scope", "cluster");
    if (!is_known_scope && value_of(asked.query, "scope") != nullptr)
        return "the scope is neither worker nor cluster; the level applies to this worker";
    return {};
}

}  // namespace

response get_loggers(const backend&, const request&) {
    response out{.body = "{}"};
    for (const auto& each : base::loggers())
        append_member(out.body, each.name, level_json(each));
    return out;
}

response get_logger(const backend&, const request& asked) {
    const auto name = logger_name(asked);
    for (const auto& each : base::loggers()) {
        if (each.name == name) return json_response(level_json(each));
    }
    return error_response(404, fmt::format("Logger {} not found.", name));
}

response put_logger(const backend& from, const request& asked) {
    const auto body = parse_config(asked.body);
    if (!body) return error_response(400, body.error());
    const auto* level = value_of(body->config, "level");
    if (level == nullptr)
        return error_response(400, "Desired 'level' parameter was not specified in request.");
    const base::logger change{
        .name = logger_name(asked), .level = base::upper(*level), .modified_ms = base::wall_ms()};
    if (!base::is_log_level(change.level))
        return error_response(404, fmt::format("invalid log level '{}'.", *level));
    if (!has_room_for(change.name)) {
        return error_response(400, fmt::format("The limits are {} loggers and {} bytes for a name.",
                                               base::loggers_max, base::logger_name_bytes_max));
    }
    auto out = empty_response(204);
    if (asked.asks("scope", "cluster")) {
        const auto done = from.connectors.set_log_level(change.name, change.level);
        if (!done) return failure_response(done.error());
    } else {
        base::log_info("setting the level of logger {} to {}", change.name, change.level);
        out = json_response(json::array_of(base::set_logger(change)));
    }
    if (const auto warning = logger_warning(from, asked); !warning.empty()) {
        base::log_warn("logger {}: {}", change.name, warning);
        add_warning(out, warning);
    }
    return out;
}

}  // namespace weir::connect::rest
