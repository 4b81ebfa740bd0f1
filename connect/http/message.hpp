// message: a request and its response as handlers see them. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/http/access.hpp"

namespace weir::connect::http {

using text_pairs = std::vector<std::pair<std::string, std::string>>;

struct request {
    std::string method;                 // "GET"; a HEAD comes as GET
    std::string path;                   // as it was sent, without the query: "/connectors/a%20b"
    std::vector<std::string> segments;  // of the path, decoded: "connectors", "a b"
    text_pairs query;                   // decoded, in the order given, repeats included
    text_pairs headers;                 // names in lower case
    std::string body;
    std::vector<std::string> parameters;  // what the {...} of the route's pattern stand for
    std::string user;                     // empty without a login
    std::string address;                  // of the client
    std::string local_address;            // that the client connected to
    bool hides_details = false;           // a probe by a client that has not logged in
    bool is_encrypted = false;

    // Whether the query has `name=value`. The case of the value does not matter.
    bool asks(std::string_view name, std::string_view value) const;
    // The first header of that name (lower case).
    std::optional<std::string_view> header(std::string_view name) const;
    // The first value of that name in the query.
    std::optional<std::string_view> query_value(std::string_view name) const;
    // For base::http::decide(). It points into this request.
    base::http::caller caller() const;
};

struct response {
    int status = 200;
    std::string content_type = "application/json";
    std::string body;
    text_pairs headers;  // further ones
};

// Connect's form of an error: {"error_code":404,"message":"..."}.
response error_response(int status, std::string_view message);

}  // namespace weir::connect::http
