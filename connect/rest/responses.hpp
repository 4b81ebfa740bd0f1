// responses: the parts of responses that several handlers share. Pure.
#pragma once

#include "base/json/value.hpp"
#include "connect/herder/error.hpp"
#include "connect/herder/views.hpp"
#include "connect/http/message.hpp"

namespace weir::connect::rest {

using http::error_response;
using http::request;
using http::response;
using http::text_pairs;

using json = base::json::value;

response json_response(const json& body, int status = 200);
response text_response(std::string body, int status = 200);
response empty_response(int status);
// For / and /console. The address is relative, so it also works below a proxy's path.
response console_redirect();
response failure_response(const herder::error& error);
// Adds a Warning header, so that the body stays Connect's. Their number and size are limited.
void add_warning(response& to, std::string_view text);

// Connect lists no tasks for a stopped connector. A component of the file keeps its STOPPED tasks,
// as in released versions.
std::span<const herder::task_view> listed_tasks(const herder::connector_view& connector);

json config_json(const text_pairs& config);
json task_id_json(const herder::connector_view& connector, const herder::task_view& task);
json info_json(const herder::connector_view& connector);
json task_status_json(const herder::connector_view& connector, const herder::task_view& task);

// `extended` adds what `weir top` needs. Strict clients of Connect would reject those fields.
enum class status_form : std::uint8_t { connect, extended };
json status_json(const herder::connector_view& connector, status_form form = status_form::connect);

// Adds a member to the text of an object, such as "{}". Unlike json::set(), it does not search.
void append_member(std::string& object, std::string_view name, const json& content);

}  // namespace weir::connect::rest
