#include "connect/rest/responses.hpp"

#include "base/text/ascii.hpp"

namespace weir::connect::rest {
namespace {

// Proxies commonly accept 4 KiB of response headers.
constexpr std::size_t warning_headers_max = 10;
constexpr std::size_t warning_bytes_max = 300;

int status_of(herder::errc code) {
    using enum herder::errc;
    switch (code) {
        case invalid:
            return 400;
        case not_found:
        case task_not_found:
            return 404;
        case read_only:
            return 405;  // not 409, which clients take for a rebalance and retry
        case already_exists:
        case conflict:
            return 409;
        case denied:
        case unavailable:
            break;
    }
    return 500;
}

// Clients read the trace of every FAILED connector or task.
void set_trace(json& status, const std::string& trace) {
    if (!trace.empty() || status["state"].string() == "FAILED") status.set("trace", trace);
}

// Kafka's clients know no other types, and reject unknown members. As its class in the list of
// plugins says, a transform is a sink to them.
std::string_view connect_type(const herder::connector_view& connector) {
    return connector.type == "transform" ? std::string_view("sink") : connector.type;
}

}  // namespace

response json_response(const json& body, int status) {
    return {.status = status, .body = body.dump()};
}

response text_response(std::string body, int status) {
    return {.status = status, .content_type = "text/plain; charset=utf-8", .body = std::move(body)};
}

response empty_response(int status) {
    return {.status = status, .content_type = ""};
}

response console_redirect() {
    auto out = empty_response(302);
    out.headers.emplace_back("Location", "console/");
    return out;
}

response failure_response(const herder::error& error) {
    auto out = error_response(status_of(error.code), error.message);
    if (error.code == herder::errc::read_only) out.headers.push_back({"Allow", "GET, HEAD"});
    return out;
}

void add_warning(response& to, std::string_view text) {
    if (to.headers.size() > warning_headers_max) return;
    if (to.headers.size() == warning_headers_max) text = "see the log for further warnings";
    std::string value = "299 - \"";
    for (const char letter : text) {
        if (value.size() >= warning_bytes_max) {
            value += "...";
            break;
        }
        if (letter == '"' || letter == '\\') value += '\\';
        const bool is_ascii = static_cast<unsigned char>(letter) < 0x80;
        value += is_ascii && !base::is_control(letter) ? letter : '?';
    }
    to.headers.push_back({"Warning", value + '"'});
}

std::span<const herder::task_view> listed_tasks(const herder::connector_view& connector) {
    if (connector.state == "STOPPED" && connector.file.empty()) return {};
    return connector.tasks;
}

json config_json(const text_pairs& config) {
    auto out = json::object();
    for (const auto& [key, value] : config)
        out.set(key, value);
    return out;
}

json task_id_json(const herder::connector_view& connector, const herder::task_view& task) {
    return json::object({{"connector", connector.name}, {"task", task.id}});
}

json info_json(const herder::connector_view& connector) {
    auto tasks = json::array();
    for (const auto& each : listed_tasks(connector))
        tasks.push_back(task_id_json(connector, each));
    return json::object({{"name", connector.name},
                         {"config", config_json(connector.config)},
                         {"tasks", tasks},
                         {"type", connect_type(connector)}});
}

json task_status_json(const herder::connector_view& connector, const herder::task_view& task) {
    auto out =
        json::object({{"id", task.id}, {"state", task.state}, {"worker_id", task.worker_id}});
    set_trace(out, task.trace);
    if (!connector.version.empty()) out.set("version", connector.version);
    return out;
}

json status_json(const herder::connector_view& connector, status_form form) {
    const bool is_extended = form == status_form::extended;
    auto own = json::object({{"state", connector.state}, {"worker_id", connector.worker_id}});
    set_trace(own, connector.trace);
    if (!connector.version.empty()) own.set("version", connector.version);
    auto tasks = json::array();
    for (const auto& each : is_extended ? std::span(connector.tasks) : listed_tasks(connector)) {
        auto task = task_status_json(connector, each);
        if (is_extended) task.set("figures", json::parse(each.figures).value_or(json::object()));
        tasks.push_back(std::move(task));
    }
    auto out = json::object(
        {{"name", connector.name},
         {"connector", own},
         {"tasks", tasks},
         {"type", is_extended ? std::string_view(connector.type) : connect_type(connector)}});
    if (is_extended && !connector.file.empty()) out.set("file", connector.file);
    return out;
}

void append_member(std::string& object, std::string_view name, const json& content) {
    object.pop_back();
    if (object.size() > 1) object += ',';
    base::json::append_quoted(object, name);
    object.append(":").append(content.dump()).append("}");
}

}  // namespace weir::connect::rest
