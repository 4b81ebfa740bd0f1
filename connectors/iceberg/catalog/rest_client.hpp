// rest_client: requests to a REST catalog, with its login. Calls block. Thread safe.
#pragma once

#include "connect/files/s3/credential_chain.hpp"
#include "connectors/iceberg/format/schema.hpp"

namespace weir::connectors::iceberg {

namespace web = connect::http::client;

struct rest_options {
    web::url root;  // its target has no final slash, and may be empty
    std::string warehouse;
    web::auth_options auth;
    std::string aws_service;  // not empty: requests are signed with `aws_login`
    s3::login_options aws_login;
    web::client_options client;
};

struct rest_call {
    const char* method = "GET";
    std::string path;  // from /v1 on, encoded
    json body = {};
};

struct rest_reply {
    int status = 0;  // 0: none came
    json body = {};
    std::string error = {};  // for people; empty after a success

    std::string_view error_type() const { return body["error"]["type"].string(); }
};

class rest_client {
  public:
    rest_client(rest_options options, const sdk::host& host);

    const rest_options& options() const { return options_; }
    // Repeats the request once if the catalog refuses a login that can be renewed.
    rest_reply send(const rest_call& call);
    void request_stop() { watch_.is_stopping = true; }

  private:
    rest_reply attempt(const rest_call& call);
    std::expected<void, std::string> authorize(web::request& request);
    std::expected<std::string, std::string> access_token();

    rest_options options_;
    s3::request_watch watch_;
    s3::transport transport_;
    s3::credential_chain credentials_;
    std::mutex mutex_;
    std::string token_;
    std::atomic<std::int64_t> renew_at_ms_ = 0;  // by the steady clock
};

}  // namespace weir::connectors::iceberg
