// The routes below /connectors.
#include <fmt/format.h>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "connect/configs/definitions.hpp"
#include "connect/http/client/url.hpp"
#include "connect/rest/bodies.hpp"
#include "connect/rest/handlers.hpp"
#include "connect/rest/responses.hpp"

namespace weir::connect::rest {
namespace {

using herder::errc;

// Connect's message for a missing connector depends on the route.
constexpr std::string_view missing_connector = "Connector {} not found";
constexpr std::string_view missing_status = "No status found for connector {}";
constexpr std::string_view missing_target = "Unknown connector {}";
constexpr std::string_view missing_restart = "Unknown connector: {}";

constexpr std::size_t task_configs_bytes_max = 16 * 1024 * 1024;

const std::string& connector_name(const request& asked) {
    return asked.parameters.front();
}

response refusal(const request& asked, const herder::error& error,
                 std::string_view missing = missing_connector) {
    if (error.code != errc::not_found || asked.parameters.empty()) return failure_response(error);
    return error_response(404, fmt::format(fmt::runtime(missing), connector_name(asked)));
}

response missing_task(const request& asked, std::string_view words) {
    return error_response(
        404, fmt::format("{} {}-{}", words, connector_name(asked), asked.parameters[1]));
}

// Each task repeats the configuration, so a thousand tasks could need a gigabyte.
json task_config(const herder::connector_view& connector, response& out) {
    auto config = config_json(connector.config);
    if (config.dump().size() * connector.tasks.size() <= task_configs_bytes_max) return config;
    add_warning(out, "the configuration is too large to repeat for each task; see /config");
    return json::object();
}

std::string location_of(const request& asked, const std::string& name) {
    std::string out;
    if (const auto host = asked.header("host"); host && !host->empty())
        out.append(asked.is_encrypted ? "https://" : "http://").append(*host);
    out += "/connectors/";
    http::client::percent_encode(name, out);
    return out;
}

response store(const backend& from, const request& asked,
               const parsed<herder::put_request>& change) {
    if (!change) return error_response(400, change.error());
    // kcctl recognises this error by its first words, so it is not one of a list.
    if (const auto* name = value_of(change->config, "connector.class")) {
        const auto plugin =
            configs::find_plugin(base::trim(*name), change->config, *from.connectors.plugins());
        if (!plugin) return error_response(400, plugin.error());
    }
    const auto stored = from.connectors.put(*change);
    if (!stored) {
        const auto& error = stored.error();
        if (error.code == errc::already_exists)
            return error_response(409, fmt::format("Connector {} already exists", change->name));
        if (error.code == errc::read_only && change->mode == herder::put_mode::create)
            return error_response(409, error.message);
        return refusal(asked, error);
    }
    auto out = json_response(info_json(stored->connector), stored->was_created ? 201 : 200);
    for (const auto& each : stored->warnings)
        add_warning(out, each);
    if (stored->was_created) out.headers.push_back({"Location", location_of(asked, change->name)});
    return out;
}

response set_target(const backend& from, const request& asked, herder::target_state target) {
    const auto done = from.connectors.set_target(connector_name(asked), target);
    if (!done) return refusal(asked, done.error(), missing_target);
    return empty_response(target == herder::target_state::stopped ? 204 : 202);
}

response change_offsets(const backend& from, const request& asked,
                        const std::optional<std::string>& body) {
    const auto message = from.connectors.alter_offsets(connector_name(asked), body);
    if (!message) return refusal(asked, message.error());
    return json_response(json::object({{"message", *message}}));
}

response call_snapshot(const backend& from, const request& asked, const std::string& body) {
    const auto progress = from.connectors.snapshot(connector_name(asked), body);
    if (progress) return {.status = body.empty() ? 200 : 202, .body = *progress};
    // `weir snapshot` keeps waiting after a 503.
    if (progress.error().code == errc::unavailable)
        return error_response(503, progress.error().message);
    return refusal(asked, progress.error(), missing_target);
}

}  // namespace

response list_connectors(const backend& from, const request& asked) {
    const auto listed = from.connectors.connectors();
    if (!listed) return failure_response(listed.error());
    const auto& connectors = *listed;
    if (value_of(asked.query, "expand") == nullptr) {
        auto names = json::array();
        for (const auto& each : connectors)
            names.push_back(each.name);
        return json_response(names);
    }
    response out{.body = "{}"};
    for (const auto& each : connectors) {
        auto parts = json::object();
        if (asked.asks("expand", "status")) parts.set("status", status_json(each));
        if (asked.asks("expand", "info")) parts.set("info", info_json(each));
        append_member(out.body, each.name, parts);
    }
    return out;
}

response get_connector(const backend& from, const request& asked) {
    const auto found = from.connectors.connector(connector_name(asked));
    return found ? json_response(info_json(*found)) : refusal(asked, found.error());
}

response get_config(const backend& from, const request& asked) {
    const auto found = from.connectors.connector(connector_name(asked));
    return found ? json_response(config_json(found->config)) : refusal(asked, found.error());
}

response get_status(const backend& from, const request& asked) {
    const auto found = from.connectors.connector(connector_name(asked));
    if (!found) return refusal(asked, found.error(), missing_status);
    return json_response(status_json(*found));
}

response get_tasks(const backend& from, const request& asked) {
    const auto found = from.connectors.connector(connector_name(asked));
    if (!found) return refusal(asked, found.error());
    response out;
    const auto config = task_config(*found, out);
    auto tasks = json::array();
    for (const auto& each : listed_tasks(*found))
        tasks.push_back(json::object({{"id", task_id_json(*found, each)}, {"config", config}}));
    out.body = tasks.dump();
    return out;
}

response get_task_configs(const backend& from, const request& asked) {
    const auto found = from.connectors.connector(connector_name(asked));
    if (!found) return refusal(asked, found.error());
    response out{.body = "{}"};
    const auto config = task_config(*found, out);
    for (const auto& each : listed_tasks(*found))
        append_member(out.body, fmt::format("{}-{}", found->name, each.id), config);
    return out;
}

response get_task_status(const backend& from, const request& asked) {
    const auto found = from.connectors.connector(connector_name(asked));
    if (found) {
        const auto task = base::parse_number<std::int32_t>(asked.parameters[1]);
        for (const auto& each : listed_tasks(*found)) {
            if (each.id == task) return json_response(task_status_json(*found, each));
        }
    } else if (found.error().code != errc::not_found) {
        return failure_response(found.error());
    }
    return missing_task(asked, "No status found for task");
}

response create_connector(const backend& from, const request& asked) {
    return store(from, asked, parse_creation(asked.body));
}

response put_config(const backend& from, const request& asked) {
    return store(from, asked,
                 parse_change(asked.body, herder::put_mode::replace, connector_name(asked)));
}

response patch_config(const backend& from, const request& asked) {
    return store(from, asked,
                 parse_change(asked.body, herder::put_mode::patch, connector_name(asked)));
}

response delete_connector(const backend& from, const request& asked) {
    const auto warning = from.connectors.remove(connector_name(asked));
    if (!warning) return refusal(asked, warning.error());
    auto out = empty_response(204);
    if (!warning->empty()) add_warning(out, *warning);
    return out;
}

response pause_connector(const backend& from, const request& asked) {
    return set_target(from, asked, herder::target_state::paused);
}

response resume_connector(const backend& from, const request& asked) {
    return set_target(from, asked, herder::target_state::running);
}

response stop_connector(const backend& from, const request& asked) {
    return set_target(from, asked, herder::target_state::stopped);
}

// A connector consists only of its tasks, so they restart even without includeTasks.
response restart_connector(const backend& from, const request& asked) {
    const bool only_failed = asked.asks("onlyFailed", "true");
    auto after = from.connectors.restart(connector_name(asked), {.only_failed = only_failed});
    if (!after) return refusal(asked, after.error(), missing_restart);
    if (!only_failed && !asked.asks("includeTasks", "true")) return empty_response(204);
    if (only_failed ? after->state == "FAILED" : after->state != "STOPPED")
        after->state = "RESTARTING";
    return json_response(status_json(*after), 202);
}

response restart_task(const backend& from, const request& asked) {
    const auto task = base::parse_number<std::int32_t>(asked.parameters[1]);
    if (task && *task >= 0) {
        const auto after = from.connectors.restart(connector_name(asked), {.task = task});
        if (after) return empty_response(204);
        if (after.error().code != errc::task_not_found)
            return refusal(asked, after.error(), missing_restart);
    }
    return missing_task(asked, "Unknown task:");
}

// In Connect, the two routes for topics succeed for a missing connector too.
response get_topics(const backend& from, const request& asked) {
    const auto topics = from.connectors.topics(connector_name(asked));
    if (!topics && topics.error().code != errc::not_found) return failure_response(topics.error());
    const auto used = json::object({{"topics", topics ? json::array_of(*topics) : json::array()}});
    return json_response(json::object({{connector_name(asked), used}}));
}

response promote_connector(const backend& from, const request& asked) {
    const auto done = from.connectors.promote(connector_name(asked));
    return done ? empty_response(204) : refusal(asked, done.error());
}

response reset_topics(const backend& from, const request& asked) {
    const auto done = from.connectors.reset_topics(connector_name(asked));
    if (!done && done.error().code != errc::not_found) return failure_response(done.error());
    return empty_response(202);
}

response get_offsets(const backend& from, const request& asked) {
    const auto offsets = from.connectors.offsets(connector_name(asked));
    return offsets ? response{.body = *offsets} : refusal(asked, offsets.error());
}

response take_over_offsets(const backend& from, const request& asked) {
    const auto done = from.connectors.take_over(connector_name(asked));
    return done ? empty_response(204) : refusal(asked, done.error());
}

response alter_offsets(const backend& from, const request& asked) {
    const auto checked = check_object(asked.body);
    return checked ? change_offsets(from, asked, asked.body) : error_response(400, checked.error());
}

response reset_offsets(const backend& from, const request& asked) {
    return change_offsets(from, asked, std::nullopt);
}

response get_snapshot(const backend& from, const request& asked) {
    return call_snapshot(from, asked, {});
}

response start_snapshot(const backend& from, const request& asked) {
    if (asked.body.empty()) return error_response(400, "The request has no body.");
    return call_snapshot(from, asked, asked.body);
}

}  // namespace weir::connect::rest
