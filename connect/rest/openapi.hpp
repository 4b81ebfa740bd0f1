// openapi: describes the table of operations as an OpenAPI 3.0 document. Pure.
//
// The tables write a type as `string`, `integer`, `boolean`, `object`, the name of a schema in
// openapi.cpp, `[TYPE]` for an array or `{TYPE}` for a map. `TYPE?` may be null. `text` is a body
// that is not JSON, and `A|B` is one of two types. Fields are `NAME:TYPE` with spaces between them;
// `NAME?:TYPE` is optional. `rows` is a body in CSV or JSON lines.
#pragma once

#include <span>

#include "connect/rest/handlers.hpp"

namespace weir::connect::rest {

struct operation {
    std::string_view method;
    std::string_view pattern;
    access needs;
    lane runs_in;
    route_handler* answer;
    std::string_view id;  // names the function in a generated client
    std::string_view summary;
    std::string_view responses;   // as fields: "200:TYPE 204:"; any other status is an Error
    std::string_view body = {};   // its type
    std::string_view query = {};  // as fields, all optional
};

std::string openapi_document(std::span<const operation> operations, std::string_view version);

}  // namespace weir::connect::rest
