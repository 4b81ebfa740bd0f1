// signature: AWS Signature Version 4. signature.cpp is the gateway to OpenSSL's SHA-256. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "connect/http/client/client.hpp"

namespace weir::connect::files::s3 {

namespace web = http::client;

struct credentials {
    std::string access_key;
    std::string secret_key;
    std::string session_token = {};
    std::int64_t expires_ms = INT64_MAX;  // by the wall clock
    std::string source = {};              // for messages, such as "the profile default"
};

struct signing_scope {
    std::string_view region;
    std::string_view service;
    std::int64_t now_ms = 0;
    // Leaves the body out of the signature. The request should then have Content-MD5.
    bool skips_body = false;
};

// Adds Host, the date, the token and Authorization, and signs all headers. The path and the query
// of the target must be percent-encoded.
void sign(web::request& request, const credentials& login, const signing_scope& scope);

}  // namespace weir::connect::files::s3
