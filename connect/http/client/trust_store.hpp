// trust_store: the certificate authorities that all connections of a client share; gateway to
// OpenSSL. libcurl would find an invalid file only at the first handshake, and would read the
// system's authorities again for each connection.
#pragma once

#include <expected>
#include <memory>
#include <string>

#include "connect/http/client/client.hpp"

struct ssl_ctx_st;

namespace weir::connect::http::client {

class trust_store {
  public:
    // Also checks the client's certificate and key. The error begins with the option's name.
    static std::expected<trust_store, std::string> open(const client_options& options);

    // `context` is the SSL_CTX of a new connection.
    void install(void* context);

  private:
    std::shared_ptr<ssl_ctx_st> context_;
    bool has_authorities_ = false;
};

}  // namespace weir::connect::http::client
