#include "connect/rest/openapi.hpp"

#include <array>
#include <utility>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "connect/rest/responses.hpp"

namespace weir::connect::rest {
namespace {

struct typed_name {
    std::string_view name;
    std::string_view type;
};

constexpr auto schemas = std::to_array<typed_name>({
    {"Error", "error_code:integer message:string"},
    {"Message", "message:string"},
    {"ServerInfo", "version:string commit:string kafka_cluster_id:string weir_version:string"},
    {"Health", "status:string message:string problems?:[string]"},
    {"Cluster",
     "group:string files_agree:boolean workers:[Worker] differing?:[string] "
     "problem?:string connectors?:[Status]"},
    {"Worker",
     "id:string worker_id:string file:string checksum:string live:boolean self:boolean "
     "tasks:integer"},
    {"Creation", "name:string config:{string} initial_state?:string"},
    {"Connector", "name:string config:{string} tasks:[TaskId] type:string"},
    {"Expansion", "status?:Status info?:Connector"},
    {"Status", "name:string connector:State tasks:[TaskState] type:string file?:string"},
    {"State", "state:string worker_id:string trace?:string version?:string"},
    {"TaskState",
     "id:integer state:string worker_id:string trace?:string version?:string figures?:object"},
    {"TaskId", "connector:string task:integer"},
    {"Task", "id:TaskId config:{string}"},
    {"Topics", "topics:[string]"},
    {"Offsets", "offsets:[Offset]"},
    {"Offset", "partition:object offset:object?"},
    {"PlanRequest", "name?:string config?:object? files?:[object] key?:string"},
    {"Plan",
     "result:string components:[ComponentPlan] errors:[string] warnings:[string] "
     "needs_restart:[string] settings:[string]"},
    {"ComponentPlan",
     "kind:string name:string action:string records:integer? changes:[string] effects:[Effect]"},
    {"Effect", "kind:string text:string remedy:string"},
    {"Plugin", "class:string type:string version:string"},
    {"Validation",
     "name:string error_count:integer groups:[string] configs:[CheckedKey] warnings?:[string]"},
    {"CheckedKey", "definition:Key value:Value"},
    {"Key",
     "name:string type:string required:boolean default_value:string? importance:string "
     "documentation:string group:string? order_in_group:integer width:string display_name:string "
     "dependents:[string]"},
    {"Value",
     "name:string value:string? recommended_values:[string] errors:[string] visible:boolean"},
    {"Level", "level:string last_modified?:integer?"},
});

// In the order of `access`.
constexpr std::array access_names{"probe", "view", "records", "control", "change", "contents"};

// A login is needed only if the port has users.
constexpr std::string_view document_head =
    R"({"openapi":"3.0.3","servers":[{"url":"."}],"security":[{},{"login":[]}]})";

json single(std::string_view name, json content) {
    auto out = json::object();
    out.set(name, std::move(content));
    return out;
}

typed_name take_field(std::string_view& fields) {
    const auto field = fields.substr(0, fields.find(' '));
    fields = base::trim(fields.substr(field.size()));
    const auto colon = field.find(':');
    return {.name = field.substr(0, colon), .type = field.substr(colon + 1)};
}

bool take_question_mark(std::string_view& text) {
    if (!text.ends_with('?')) return false;
    text.remove_suffix(1);
    return true;
}

json schema_of(std::string_view type) {
    if (type.contains('|')) {
        auto choices = json::array();
        for (const auto each : base::split(type, '|'))
            choices.push_back(schema_of(each));
        return single("oneOf", choices);
    }
    if (base::is_upper(type.front()))
        return single("$ref", std::string("#/components/schemas/").append(type));
    auto out = json::object();
    if (take_question_mark(type)) out.set("nullable", true);
    if (base::is_lower(type.front())) {
        out.set("type", type);
        if (type == "integer") out.set("format", "int64");
        return out;
    }
    const bool is_array = type.starts_with('[');
    out.set("type", is_array ? "array" : "object");
    out.set(is_array ? "items" : "additionalProperties",
            schema_of(type.substr(1, type.size() - 2)));
    return out;
}

json object_schema(std::string_view fields) {
    auto properties = json::object();
    auto required = json::array();
    while (!fields.empty()) {
        auto [name, type] = take_field(fields);
        if (!take_question_mark(name)) required.push_back(name);
        properties.set(name, schema_of(type));
    }
    auto out = single("type", "object");
    out.set("properties", properties);
    if (!required.items().empty()) out.set("required", required);
    return out;
}

json content_of(std::string_view type) {
    if (type == "rows") {
        const auto text = single("schema", schema_of("string"));
        return json::object({{"text/csv", text}, {"application/x-ndjson", text}});
    }
    const bool is_text = type == "text";
    return single(is_text ? "text/plain" : "application/json",
                  single("schema", schema_of(is_text ? "string" : type)));
}

json parameter_of(typed_name field, std::string_view place) {
    return json::object({{"name", field.name},
                         {"in", place},
                         {"required", place == "path"},
                         {"schema", schema_of(field.type)}});
}

json parameters_of(const operation& row) {
    auto out = json::array();
    for (const auto segment : base::split(row.pattern, '/')) {
        if (!segment.starts_with('{')) continue;
        const auto name = base::trim(segment, "{}");
        out.push_back(parameter_of({name, name == "task" ? "integer" : "string"}, "path"));
    }
    for (auto fields = row.query; !fields.empty();)
        out.push_back(parameter_of(take_field(fields), "query"));
    return out;
}

json responses_of(const operation& row) {
    auto out = json::object();
    const auto all = std::string(row.responses) + " default:Error";
    for (std::string_view fields = all; !fields.empty();) {
        const auto [status, type] = take_field(fields);
        auto described = single("description", status.starts_with('2') ? "Success" : "Failure");
        if (!type.empty()) described.set("content", content_of(type));
        out.set(status, std::move(described));
    }
    return out;
}

json operation_json(const operation& row) {
    auto out = json::object({{"operationId", row.id},
                             {"summary", row.summary},
                             {"x-access", access_names.at(std::to_underlying(row.needs))},
                             {"parameters", parameters_of(row)},
                             {"responses", responses_of(row)}});
    if (!row.body.empty())
        out.set("requestBody",
                json::object({{"required", true}, {"content", content_of(row.body)}}));
    return out;
}

}  // namespace

std::string openapi_document(std::span<const operation> operations, std::string_view version) {
    auto paths = json::object();
    for (const auto& each : operations) {
        auto methods = paths.find(each.pattern) != nullptr ? paths[each.pattern] : json::object();
        methods.set(base::lower(each.method), operation_json(each));
        paths.set(each.pattern, std::move(methods));
    }
    auto named = json::object();
    for (const auto& each : schemas)
        named.set(each.name, object_schema(each.type));
    auto components = single("schemas", named);
    components.set("securitySchemes",
                   single("login", json::object({{"type", "http"}, {"scheme", "basic"}})));
    std::string out(document_head);
    append_member(out, "info", json::object({{"title", "Weir"}, {"version", version}}));
    append_member(out, "paths", paths);
    append_member(out, "components", components);
    return out;
}

}  // namespace weir::connect::rest
