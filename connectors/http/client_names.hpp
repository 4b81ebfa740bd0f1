// client_names: the names of connect/http/client that the HTTP connectors use.
#pragma once

#include "connect/http/client/access_options.hpp"
#include "connect/http/client/client.hpp"
#include "connect/http/client/oauth.hpp"

namespace weir::connectors::http {

using connect::http::client::access_option_table;
using connect::http::client::answer;
using connect::http::client::auth_kind;
using connect::http::client::auth_options;
using connect::http::client::basic_credentials;
using connect::http::client::client;
using connect::http::client::client_options;
using connect::http::client::has_dot_segment;
using connect::http::client::joined;
using connect::http::client::log_proxies;
using connect::http::client::parse_token_reply;
using connect::http::client::parse_url;
using connect::http::client::percent_encode;
using connect::http::client::read_auth;
using connect::http::client::read_client;
using connect::http::client::report_function;
using connect::http::client::request;
using connect::http::client::token_reply;
using connect::http::client::url;

}  // namespace weir::connectors::http
