// parse_nginx_log and parse_apache_log: access and error logs. The fields have Vector's names, and
// `extra` has whatever follows them. Escapes such as \x22 stay as the server wrote them. Pure.
#include <algorithm>

#include "base/text/ascii.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/functions/line_reader.hpp"
#include "transforms/sql/functions/log_time.hpp"
#include "transforms/sql/values/network_address.hpp"

namespace weir::transforms::sql {
namespace {

// Each read_ function takes one field and the spaces after it, and names the field in its error.
struct web_line : line_reader {
    line_fields fields;
    log_clock clock;

    bool expected_at(std::string_view place, std::string_view what, std::string_view name) {
        rest = place;
        return expected(std::string(what).append(" for ").append(name));
    }

    // Proxies list several values as "a, b", and nginx separates groups of upstreams with " : ".
    std::string_view take_list() {
        const auto all = rest;
        auto last = take_word();
        while (!rest.empty() && (last.ends_with(',') || skip(": ")))
            last = take_word();
        return {all.begin(), last.end()};
    }

    bool read_list(std::string_view name) {
        if (rest.empty()) return expected(name);
        fields.set_text(name, take_list());
        return true;
    }

    // Of a list, the last number counts.
    bool read_number(std::string_view name) {
        const auto place = rest;
        const auto list = take_list();
        return fields.set_number(name, list.substr(list.rfind(' ') + 1)) ||
               expected_at(place, "a number", name);
    }

    // Clients choose the name, so it may contain spaces and brackets, but not a bare quote.
    bool read_user(std::string_view name) {
        const auto time_end = rest.find("] \"");
        const auto end = time_end == rest.npos ? rest.find(' ') : rest.rfind(" [", time_end);
        // More words after "-" mean that the line has another format.
        const auto user = take(end == rest.npos || rest.starts_with("- ") ? rest.find(' ') : end);
        fields.set_text(name, user == "\"\"" ? "" : user);
        skip_spaces();
        return true;
    }

    bool read_bracketed_time() {
        if (skip("[-] ") || skip("- ")) return true;
        const auto place = rest;
        auto text = take_bracketed().value_or("");
        const auto time = take_log_time(in, clock, text);
        if (!time || !text.empty()) return expected_at(place, "a time in brackets", "timestamp");
        fields.set("timestamp", *time);
        return true;
    }

    bool read_bracketed(std::string_view name) {
        const auto text = take_bracketed();
        if (!text) return expected_at(rest, "a text in brackets", name);
        if (!text->empty()) fields.set_text(name, *text);
        return true;
    }

    // The closing quote is the first one that is not escaped and ends a word.
    std::optional<std::string_view> take_quoted() {
        if (rest == "-" || rest.starts_with("- ")) return take_word();
        if (!rest.starts_with('"')) return std::nullopt;
        for (std::size_t at = 1; at < rest.size(); at += rest[at] == '\\' ? 2 : 1) {
            if (rest[at] != '"' || (at + 1 < rest.size() && !base::is_blank(rest[at + 1])))
                continue;
            const auto text = take(at + 1).substr(1, at - 1);
            skip_spaces();
            return text;
        }
        return std::nullopt;
    }

    bool read_quoted(std::string_view name) {
        const auto text = take_quoted();
        if (!text) return expected_at(rest, "a quoted text", name);
        fields.set_text(name, *text);
        return true;
    }

    bool read_dash() { return skip("- ") || expected("\"-\" after the client's address"); }
};

// ---- nginx -------------------------------------------------------------------------------------

constexpr std::string_view nginx_combined_fields[] = {"client",      "user", "timestamp", "request",
                                                      "status",      "size", "referer",   "agent",
                                                      "compression", "extra"};

bool read_nginx_combined(web_line& line) {
    const bool is_read = line.read_list("client") && line.read_dash() && line.read_user("user") &&
                         line.read_bracketed_time() && line.read_quoted("request") &&
                         line.read_number("status") && line.read_number("size") &&
                         line.read_quoted("referer") && line.read_quoted("agent");
    if (!is_read) return false;
    // Many formats have X-Forwarded-For in the place of the compression ratio.
    const auto place = line.rest;
    const auto ratio = line.take_quoted();
    if (!ratio || !line.fields.set_number("compression", *ratio)) line.rest = place;
    return true;
}

bool read_nginx_request(web_line& line) {
    return line.read_list("remote_addr") && line.read_dash() && line.read_user("remote_user") &&
           line.read_bracketed_time() && line.read_quoted("request") &&
           line.read_number("status") && line.read_number("body_bytes_size") &&
           line.read_quoted("http_referer") && line.read_quoted("http_user_agent");
}

constexpr std::string_view nginx_main_fields[] = {
    "remote_addr",  "remote_user",     "timestamp",
    "request",      "status",          "body_bytes_size",
    "http_referer", "http_user_agent", "http_x_forwarded_for",
    "extra"};

bool read_nginx_main(web_line& line) {
    return read_nginx_request(line) && line.read_quoted("http_x_forwarded_for");
}

// clang-format off
constexpr std::string_view nginx_ingress_fields[] = {
    "remote_addr", "remote_user", "timestamp", "request", "status", "body_bytes_size",
    "http_referer", "http_user_agent", "request_length", "request_time", "proxy_upstream_name",
    "proxy_alternative_upstream_name", "upstream_addr", "upstream_response_length",
    "upstream_response_time", "upstream_status", "req_id", "extra"};
// clang-format on

bool read_nginx_ingress(web_line& line) {
    return read_nginx_request(line) && line.read_number("request_length") &&
           line.read_number("request_time") && line.read_bracketed("proxy_upstream_name") &&
           line.read_bracketed("proxy_alternative_upstream_name") &&
           line.read_list("upstream_addr") && line.read_number("upstream_response_length") &&
           line.read_number("upstream_response_time") && line.read_number("upstream_status") &&
           line.read_list("req_id");
}

constexpr std::string_view nginx_error_fields[] = {
    "timestamp", "severity", "pid",     "tid",        "cid",      "message", "excess",  "zone",
    "client",    "server",   "request", "subrequest", "upstream", "host",    "referer", "extra"};

// nginx does not escape quotes here, and cuts long lines off anywhere.
std::string_view take_context_value(web_line& line) {
    if (!line.skip("\"")) return line.take(line.rest.find(", "));
    auto end = line.rest.find("\", ");
    if (end == line.rest.npos && line.rest.ends_with('"')) end = line.rest.size() - 1;
    const auto value = line.take(end);
    line.skip("\"");
    return value;
}

// The rate limiter ends its message with `, excess: 0.5 by zone "name"`.
std::string_view without_excess(web_line& line, std::string_view message) {
    constexpr std::string_view label = ", excess: ";
    const auto at = message.find(label);
    if (at == message.npos || !message.ends_with('"')) return message;
    line_reader part = line;
    part.rest = message.substr(at + label.size());
    const auto excess = part.take_until_any(", ");
    part.skip(",");
    if (!part.skip(" by zone \"") || !line.fields.set_number("excess", excess)) return message;
    line.fields.set_text("zone", part.take_until('"'));
    return message.substr(0, at);
}

// The message may quote a path that contains the label, but the real client has a server after it.
std::size_t find_nginx_context(std::string_view text) {
    constexpr std::string_view label = ", client: ";
    for (auto at = text.find(label); at != text.npos; at = text.find(label, at + 1)) {
        const auto end = text.find(',', at + 1);
        if (end == text.npos || text.substr(end).starts_with(", server: ")) return at;
    }
    return text.npos;
}

bool read_nginx_error(web_line& line) {
    const auto time = take_log_time(line.in, line.clock, line.rest);
    if (!time) return line.expected("a time such as 2026/03/01 10:00:00");
    line.fields.set("timestamp", *time);
    line.skip_spaces();
    if (!line.read_bracketed("severity")) return false;
    const bool has_ids = line.fields.set_number("pid", line.take_digits()) && line.skip("#") &&
                         line.fields.set_number("tid", line.take_digits()) && line.skip(":");
    if (!has_ids) return line.expected("PID#TID:");
    line.skip(" ");
    const auto place = line.rest;
    if (!line.skip("*") || !line.fields.set_number("cid", line.take_word())) line.rest = place;
    const auto message = without_excess(line, line.take(find_nginx_context(line.rest)));
    line.fields.set("message", connect::data::make_string(message));
    constexpr std::pair<std::string_view, std::string_view> labels[] = {
        {", client: ", "client"},         {", server: ", "server"},     {", request: ", "request"},
        {", subrequest: ", "subrequest"}, {", upstream: ", "upstream"}, {", host: ", "host"},
        {", referrer: ", "referer"}};
    for (const auto& [label, name] : labels) {
        if (line.skip(label)) line.fields.set_text(name, take_context_value(line));
    }
    line.skip(", ");
    return true;
}

// ---- Apache ------------------------------------------------------------------------------------

constexpr std::string_view apache_combined_fields[] = {
    "host",     "identity", "user", "timestamp", "message",  "method", "path",
    "protocol", "status",   "size", "extra",     "referrer", "agent"};
constexpr auto apache_common_fields = std::span(apache_combined_fields).first<11>();

// What is not a request, such as a TLS handshake, has no method, path and protocol.
void split_request(std::string_view request, line_fields& into) {
    const auto method = request.substr(0, request.find(' '));
    const auto is_of_method = [](char each) { return base::is_upper(each) || each == '-'; };
    if (method.empty() || method == request || !std::ranges::all_of(method, is_of_method)) return;
    auto path = base::trim(request.substr(method.size()));
    const auto space = path.rfind(' ');
    const auto protocol = space == path.npos ? "" : path.substr(space + 1);
    const bool has_protocol = protocol.contains('/') && base::is_upper(protocol.front());
    if (has_protocol) path = base::trim(path.substr(0, space));
    if (!has_protocol && !path.starts_with('/')) return;
    into.set_text("method", method);
    into.set_text("path", path);
    if (has_protocol) into.set_text("protocol", protocol);
}

bool read_apache_common(web_line& line) {
    if (!line.read_list("host") || !line.read_list("identity")) return false;
    if (!line.read_user("user") || !line.read_bracketed_time()) return false;
    const auto request = line.take_quoted();
    if (!request) return line.expected("a quoted request");
    line.fields.set_text("message", *request);
    split_request(*request, line.fields);
    return line.read_number("status") && line.read_number("size");
}

bool read_apache_combined(web_line& line) {
    return read_apache_common(line) && line.read_quoted("referrer") && line.read_quoted("agent");
}

constexpr std::string_view apache_error_fields[] = {"timestamp", "module", "severity", "pid",
                                                    "thread",    "client", "port",     "message"};

// Apache 2.4 appends the port without brackets around an IPv6 address. 2.2 writes no port.
void set_apache_client(std::string_view client, bool may_have_port, line_fields& into) {
    const auto colon = client.rfind(':');
    const auto host = client.substr(0, colon);
    const bool has_port =
        may_have_port && colon != client.npos &&
        (!host.contains(':') || read_address(host.substr(0, host.find('%')), address_syntax::inet));
    const bool is_split = has_port && into.set_number("port", client.substr(colon + 1));
    into.set_text("client", is_split ? host : client);
}

bool read_apache_error(web_line& line) {
    if (!line.read_bracketed_time()) return false;
    const auto level = line.take_bracketed();
    if (!level) return line.expected("[module:severity]");
    const auto colon = level->find(':');
    if (colon != level->npos && colon > 0) line.fields.set_text("module", level->substr(0, colon));
    line.fields.set_text("severity", level->substr(colon + 1));
    const bool has_pid = line.skip("[pid ");
    if (has_pid) {
        const bool is_read =
            line.fields.set_number("pid", line.take_digits()) &&
            (!line.skip(":tid ") || line.fields.set_number("thread", line.take_digits()));
        if (!is_read || !line.skip("]")) return line.expected("[pid N] or [pid N:tid N]");
        line.skip_spaces();
    }
    // A source position and a system error come before the client. They stay in the message.
    const auto all = line.rest;
    auto cause = line.take_until('[');
    const bool has_client = (cause.empty() || cause.ends_with(": ")) &&
                            line.rest.starts_with("[client ") && line.rest.contains(']');
    if (has_client) {
        const auto client = line.take_bracketed()->substr(std::string_view("client ").size());
        set_apache_client(client, has_pid, line.fields);
    } else {
        cause = "";
        line.rest = all;
    }
    auto message = line.take(line.rest.size());
    if (!cause.empty()) {
        const auto room = line.in.memory.take_array<char>(cause.size() + message.size());
        std::ranges::copy(message, std::ranges::copy(cause, room.begin()).out);
        message = {room.data(), room.size()};
    }
    line.fields.set("message", connect::data::make_string(message));
    return true;
}

// ---- the functions -----------------------------------------------------------------------------

struct web_format {
    std::string_view name;
    std::span<const std::string_view> fields;
    bool (*read)(web_line&);
};
struct web_server {
    std::string_view function;
    std::span<const web_format> formats;
};

constexpr web_format nginx_formats[] = {
    {"combined", nginx_combined_fields, read_nginx_combined},
    {"main", nginx_main_fields, read_nginx_main},
    {"ingress_upstreaminfo", nginx_ingress_fields, read_nginx_ingress},
    {"error", nginx_error_fields, read_nginx_error}};
constexpr web_format apache_formats[] = {{"common", apache_common_fields, read_apache_common},
                                         {"combined", apache_combined_fields, read_apache_combined},
                                         {"error", apache_error_fields, read_apache_error}};
constexpr web_server nginx_server = {"parse_nginx_log", nginx_formats};
constexpr web_server apache_server = {"parse_apache_log", apache_formats};

// Null: `in` has the error.
const web_format* find_web_format(call_context& in, const web_server& server, const datum& name) {
    const auto found = std::ranges::find(server.formats, name.text(), &web_format::name);
    if (found != server.formats.end()) return &*found;
    auto why = std::string(server.function) + ": format must be one of ";
    for (const auto& each : server.formats)
        why.append(each.name).append(", ");
    (void)in.fail(why.append("not \"").append(name.text()).append("\""));
    return nullptr;
}

bool read_web_line(call_context& in, const web_server& server, const datum* of, datum& result) {
    const auto* format = find_web_format(in, server, of[1]);
    if (format == nullptr) return false;
    web_line line{{in, server.function, of[0].text()}, {format->fields, in.memory}, {}};
    line.skip_spaces();
    if (!find_log_zone(in, of[2], line.clock) || !format->read(line)) return false;
    if (const auto extra = base::trim(line.rest); !extra.empty())
        line.fields.set_text("extra", extra);
    return line.fields.give(in, result);
}

template <const web_server& Server>
bool web_log_line(call_context& in, const datum* of, datum& result) {
    return read_web_line(in, Server, of, result);
}
template <const web_server& Server>
bool check_web_options(call_context& in, const datum* of, datum&) {
    log_clock clock;
    return (of[1].is_null || find_web_format(in, Server, of[1]) != nullptr) &&
           find_log_zone(in, of[2], clock);
}
template <const web_server& Server>
bool web_log_members(call_context& in, const datum* of, datum& result) {
    result = null_datum();
    if (of[1].is_null) return true;
    const auto* format = find_web_format(in, Server, of[1]);
    return format != nullptr && give_names(in, format->fields, result);
}

template <const web_server& Server>
constexpr function web_log_function() {
    auto row = make_function(Server.function, {text_type, text_type, text_type}, {type_id::jsonb},
                             web_log_line<Server>);
    row.parameters = "value,format=combined,timezone=UTC";
    row.check = check_web_options<Server>;
    row.members = web_log_members<Server>;
    return row;
}
template <const web_server& Server>
constexpr function trying_web_log_function(std::string_view name) {
    return renamed(web_log_function<Server>(), name,
                   parsed_or_null<web_log_line<Server>, check_web_options<Server>>);
}

}  // namespace

std::span<const function> web_log_functions() {
    static constexpr function rows[] = {
        web_log_function<nginx_server>(),
        web_log_function<apache_server>(),
        trying_web_log_function<nginx_server>("try_parse_nginx_log"),
        trying_web_log_function<apache_server>("try_parse_apache_log"),
    };
    return rows;
}

}  // namespace weir::transforms::sql
