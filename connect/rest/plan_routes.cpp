// POST /plan and POST /connectors/NAME/reset.
#include "connect/rest/bodies.hpp"
#include "connect/rest/handlers.hpp"
#include "connect/rest/responses.hpp"

namespace weir::connect::rest {
namespace {

response plan_response(const herder::result<changes::plan>& plan) {
    return plan ? json_response(changes::to_json(*plan)) : failure_response(plan.error());
}

}  // namespace

response plan_change(const backend& from, const request& asked) {
    if (const auto checked = check_object(asked.body); !checked)
        return error_response(400, checked.error());
    const auto body = json::parse(asked.body).value_or(json());
    if (body.find("files") != nullptr && from.plan_files) return from.plan_files(body);
    const std::string name(body["name"].string());
    const auto* config = body.find("config");
    if (name.empty() || config == nullptr || !(config->is_null() || config->is_object())) {
        return error_response(
            400, R"(The body must be {"name": ..., "config": {...}}, with null for a deletion.)");
    }
    if (config->is_null()) return plan_response(from.connectors.plan(name, std::nullopt));
    auto change = parse_change(config->dump(), herder::put_mode::replace, name);
    if (!change) return error_response(400, change.error());
    return plan_response(from.connectors.plan(name, std::move(change->config)));
}

response reset_connector(const backend& from, const request& asked) {
    // A misspelled parameter must not turn a question into a reset.
    const bool is_dry_run = asked.asks("dry_run", "true");
    const bool is_known = is_dry_run || asked.asks("dry_run", "false");
    if (asked.query.size() != (is_known ? 1U : 0U))
        return error_response(400, "The only parameter is dry_run, which is true or false.");
    if (!asked.body.empty() && asked.body != "{}")
        return error_response(400, "This request takes no body; to ask first, add ?dry_run=true.");
    return plan_response(from.connectors.reset(asked.parameters.front(), is_dry_run));
}

}  // namespace weir::connect::rest
