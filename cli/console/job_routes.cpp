#include "cli/console/job_routes.hpp"

#include "base/log.hpp"
#include "base/text/numbers.hpp"
#include "cli/client/job_access.hpp"
#include "cli/console/job_table.hpp"
#include "cli/verbs/trace/worker_plan.hpp"
#include "connect/herder/member.hpp"

namespace weir::cli::console {
namespace {

job_owner job_owner_of(const backend& from, const request& asked) {
    const auto rights = rights_of(from, asked);
    return {
        .user = asked.user, .rights = rights.to_text(), .problem = std::string(rights.problem())};
}

// Adds what the verb would read from --file on the command line.
connect::herder::result<void> add_job_pipeline(const backend& from, std::string_view kind,
                                               json& setup) {
    const bool is_trace = kind == "trace";
    if (!is_trace && kind != "dead-letter-topics") return {};
    const auto all = from.connectors.connectors();
    if (!all) return std::unexpected(all.error());
    if (is_trace) {
        setup.set("pipeline", trace::plan_of(context_of(from).member, *all));
        return {};
    }
    auto list = json::array();
    for (const auto& each : *all) {
        const auto local = context_of(from).member.components.find(each.name);
        if (local && local->component) list.push_back(local->component->errors.dead_letter_topic);
    }
    setup.set("dead_letter_topics", std::move(list));
    return {};
}

}  // namespace

response start_job(const backend& from, const request& asked) {
    const auto& kind = asked.segments.back();
    const auto parsed = parse_job_request(kind, json::parse(asked.body).value_or(json()));
    if (!parsed) return error_response(400, parsed.error());
    const auto& shared = context_of(from);
    const auto owner = job_owner_of(from, asked);
    auto setup = job_setup_of(shared.cluster, shared.settings.registry);
    setup.set("rights", owner.rights);
    setup.set("request", parsed->body);
    setup.set("arguments", json::array_of(parsed->arguments));
    if (const auto added = add_job_pipeline(from, kind, setup); !added)
        return rest::failure_response(added.error());
    if (parsed->style == job_style::change)
        base::log_info("replay of dead letters requested: {:.1000}", parsed->body.dump());
    return shared.jobs->start(owner, parsed->style, std::move(setup));
}

response get_job(const backend& from, const request& asked) {
    const auto cursor = base::parse_number<std::size_t>(asked.query_value("cursor").value_or("0"));
    if (!cursor) return error_response(400, "The cursor must be an integer from 0.");
    return context_of(from).jobs->status(job_owner_of(from, asked), asked.parameters.front(),
                                         *cursor);
}

response get_job_output(const backend& from, const request& asked) {
    return context_of(from).jobs->download(job_owner_of(from, asked), asked.parameters.front());
}

response cancel_job(const backend& from, const request& asked) {
    context_of(from).jobs->cancel({.user = asked.user}, asked.parameters.front());
    return rest::empty_response(204);
}

}  // namespace weir::cli::console
