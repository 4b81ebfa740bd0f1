#include "connect/registry/routes.hpp"

#include "base/log.hpp"
#include "base/text/ascii.hpp"
#include "connect/registry/connection.hpp"
#include "connect/registry/refusal.hpp"
#include "connect/registry/store.hpp"

namespace weir::connect::registry {
namespace {

constexpr std::chrono::seconds request_write_timeout{20};
constexpr const char* registry_media_type = "application/vnd.schemaregistry.v1+json";

enum class effect : std::uint8_t {
    read,
    read_by_id,  // the result never changes, so a hit needs no request to the cluster
    write,
};

struct operation {
    const char* method;
    const char* pattern;
    core::handler* answer;
    effect kind = effect::read;
    const char* worker_pattern = nullptr;
};

constexpr operation operations[] = {
    {"GET", "/subjects", core::list_subjects},
    {"POST", "/subjects/{subject}", core::look_up_schema},
    {"DELETE", "/subjects/{subject}", core::delete_subject, effect::write},
    {"GET", "/subjects/{subject}/versions", core::list_versions},
    {"POST", "/subjects/{subject}/versions", core::register_schema, effect::write},
    {"GET", "/subjects/{subject}/versions/{version}", core::get_version, effect::read,
     "/registry/subjects/{subject}/versions/{version}"},
    {"DELETE", "/subjects/{subject}/versions/{version}", core::delete_version, effect::write},
    {"GET", "/subjects/{subject}/versions/{version}/schema", core::get_version_text},
    {"GET", "/subjects/{subject}/versions/{version}/referencedby", core::list_referrers},

    {"GET", "/schemas", core::list_schemas, effect::read, "/registry/schemas"},
    {"GET", "/schemas/types", core::list_types, effect::read_by_id, "/registry/schemas/types"},
    {"GET", "/schemas/ids/{id}", core::get_schema, effect::read_by_id,
     "/registry/schemas/ids/{id}"},
    {"GET", "/schemas/ids/{id}/schema", core::get_schema_text, effect::read_by_id},
    {"GET", "/schemas/ids/{id}/subjects", core::list_schema_subjects},
    {"GET", "/schemas/ids/{id}/versions", core::list_schema_versions, effect::read,
     "/registry/schemas/ids/{id}/versions"},
    {"GET", "/schemas/guids/{id}", core::get_schema_by_guid, effect::read_by_id,
     "/registry/schemas/guids/{id}"},

    {"POST", "/compatibility/subjects/{subject}/versions", core::check_compatibility},
    {"POST", "/compatibility/subjects/{subject}/versions/{version}", core::check_compatibility},

    {"GET", "/config", core::get_level},
    {"PUT", "/config", core::set_level, effect::write},
    {"DELETE", "/config", core::delete_level, effect::write},
    {"GET", "/config/{subject}", core::get_level},
    {"PUT", "/config/{subject}", core::set_level, effect::write},
    {"DELETE", "/config/{subject}", core::delete_level, effect::write},

    {"GET", "/mode", core::get_mode},
    {"PUT", "/mode", core::set_mode, effect::write},
    {"DELETE", "/mode", core::delete_mode, effect::write},
    {"GET", "/mode/{subject}", core::get_mode},
    {"PUT", "/mode/{subject}", core::set_mode, effect::write},
    {"DELETE", "/mode/{subject}", core::delete_mode, effect::write},
};

http::response respond(std::string body, int status = 200) {
    return {.status = status, .content_type = registry_media_type, .body = std::move(body)};
}

http::handler constant(const char* body) {
    return [body](const http::request&) { return respond(body); };
}

// The types that Confluent accepts. An HTML form can send none of them.
bool has_json_type(const http::request& asked) {
    const auto header = asked.header("content-type").value_or(registry_media_type);
    const auto type = base::lower(base::trim(header.substr(0, header.find(';'))));
    return type == registry_media_type || type == "application/vnd.schemaregistry+json" ||
           type == "application/json" || type == "application/octet-stream";
}

core::result<core::reply> perform(const operation& row, store& schemas,
                                  const http::request& asked) {
    core::request call{.body = asked.body};
    for (const auto& [name, value] : asked.query) {
        if (const auto set = call.set_parameter(name, value); !set)
            return std::unexpected(set.error());
    }
    const auto& parts = asked.parameters;
    const bool has_id = std::string_view(row.pattern).contains("{id}");
    if (!parts.empty()) (has_id ? call.id : call.subject) = parts[0];
    if (parts.size() > 1) call.version = parts[1];
    if (row.kind == effect::write) return schemas.write(*row.answer, call, request_write_timeout);
    core::result<core::reply> reply;
    const auto ask = [&](const core::state& known) {
        reply = row.answer(known, call);
        return reply.has_value();
    };
    if (const auto done = schemas.read(ask, row.kind == effect::read_by_id); !done)
        return std::unexpected(done.error());
    return reply;
}

http::handler handler_of(const operation& row, store& schemas) {
    return [&row, &schemas](const http::request& asked) {
        if (!asked.body.empty() && !has_json_type(asked))
            return http::error_response(415, "The Content-Type must be application/json.");
        auto reply = perform(row, schemas, asked);
        if (!reply) return respond(reply.error().body(), reply.error().http_status());
        // Quotes within a schema's text are escaped, so only the member can match.
        const bool wants_resolved = row.kind != effect::write && asked.asks("format", "resolved");
        if (wants_resolved && reply->body.contains(R"("references":[{)"))
            return http::error_response(422,
                                        "format=resolved is not supported; fetch each reference.");
        if (!reply->records.empty()) {
            base::log_info("registry: {} {}{}{}", asked.method, asked.path,
                           asked.user.empty() ? "" : " by HTTP user ", asked.user);
        }
        return respond(std::move(reply->body));
    };
}

// The target is built again, so that the worker's login reaches only the routes of the table.
http::response forward_read(connection& external, const http::request& asked) {
    std::string target;
    for (const auto& each : std::span(asked.segments).subspan(1))
        target += "/" + path_segment(each);
    if (http::client::has_dot_segment(http::client::percent_decode(target)))
        return http::error_response(404, "HTTP 404 Not Found");
    target += asked.asks("deleted", "true") ? "?deleted=true" : "?deleted=false";
    for (const auto& [name, value] : asked.query) {
        if (name == "offset") target += "&offset=" + path_segment(value);
    }
    const auto answer = external.send(target);
    if (!answer) return http::error_response(502, answer.error());
    if (answer->status == 200) return respond(answer->body.dump());
    return respond(http::error_response(static_cast<int>(answer->code()), answer->message).body,
                   answer->status);
}

}  // namespace

std::vector<http::route> routes(store& schemas, std::function<std::string()> cluster_id) {
    using enum http::access;
    auto identify = [cluster_id = std::move(cluster_id)](const http::request&) {
        return respond(fmt::format(
            R"({{"id":{0},"scope":{{"path":[],"clusters":{{"kafka-cluster":{0},{1}}}}}}})",
            base::json::value(cluster_id()).dump(),
            R"("schema-registry-cluster":"schema-registry")"));
    };
    std::vector<http::route> out;
    out.push_back({"GET", "/", probe, constant("{}")});
    out.push_back({"GET", "/contexts", view, constant(R"(["."])")});
    out.push_back({"GET", "/v1/metadata/id", view, std::move(identify)});
    for (const auto& row : operations) {
        // Reads by id have a separate lane, since they also work while the other reads time out.
        const auto read_lane = row.kind == effect::read ? http::lane::read : http::lane::task;
        const bool writes = row.kind == effect::write;
        out.push_back({row.method, row.pattern, writes ? change : view, handler_of(row, schemas),
                       writes ? http::lane::write : read_lane});
    }
    return out;
}

// These count as records, because the registry itself may be closed to this port's clients.
std::vector<http::route> worker_routes(store* embedded, connection* external) {
    const http::handler forward = [external](const http::request& asked) {
        return forward_read(*external, asked);
    };
    std::vector<http::route> out;
    out.push_back({"GET", "/registry", http::access::view, constant("{}")});
    for (const auto& row : operations) {
        if (row.worker_pattern == nullptr) continue;
        out.push_back({row.method, row.worker_pattern, http::access::records,
                       embedded != nullptr ? handler_of(row, *embedded) : forward,
                       http::lane::validate});
    }
    return out;
}

}  // namespace weir::connect::registry
