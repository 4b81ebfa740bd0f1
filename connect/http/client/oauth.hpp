// oauth: the request and the reply of OAuth2's client credentials grant (RFC 6749, 4.4). Pure.
#pragma once

#include "connect/http/client/client.hpp"

namespace weir::connect::http::client {

enum class auth_kind : std::uint8_t { none, basic, bearer, oauth2 };

struct auth_options {
    auth_kind kind = auth_kind::none;
    std::string user;
    std::string password;
    std::string token;
    url token_url;
    std::string client_id;
    std::string client_secret;
    std::string scope;
    bool credentials_in_body = false;  // else in the Authorization header of the token request
};

// The value of an Authorization header: "Basic ...".
std::string basic_credentials(std::string_view user, std::string_view password);

struct oauth_client {
    std::string_view id;
    std::string_view secret;
    std::string_view scope;
    bool credentials_in_body = false;  // instead of the Authorization header
    // RFC 6749, 2.3.1 percent-encodes id and secret in the header. Kafka's clients do not.
    bool encodes_header = true;
};

request token_request(url endpoint, const oauth_client& login);

struct token_reply {
    std::string access_token;
    std::int64_t expires_in_s = 0;  // 0: not stated
};

// RFC 6749, 5.1. The error has nothing of the text in it.
std::expected<token_reply, std::string> parse_token_reply(std::string_view text);

}  // namespace weir::connect::http::client
