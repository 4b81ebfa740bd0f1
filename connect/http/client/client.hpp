// client: concurrent HTTP requests over kept connections; HTTP/2 if a TLS server offers it.
// client.cpp is the gateway to libcurl.
//
// - All I/O happens in wait(), in the calling thread. Only interrupt() may be called from another.
// - A request ends in one answer: a response, or the reason why there is none. Requests have a
//   deadline, and response bodies are limited.
// - If a kept connection fails before the response begins, the request is repeated once on a new
//   connection.
// - If an address refuses or exceeds its share of the time, the name's next address is tried.
// - Redirects (307 and 308; for GET all) are followed up to three times, on the same host.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "connect/http/client/proxy.hpp"
#include "connect/http/client/url.hpp"

namespace weir::connect::http::client {

struct client_options {
    std::string tls_ca;  // a PEM file; empty: those of the system
    // A PEM file with the only certificate that the server may have, under whatever name.
    std::string tls_server_cert = {};
    std::string tls_ca_text = {};  // authorities in PEM, instead of `tls_ca`
    bool tls_verify = true;
    std::string tls_cert;  // a PEM file with the client's chain
    std::string tls_key;
    std::int64_t connect_ms = 10'000;  // connection and TLS together
    std::int64_t request_ms = 30'000;  // from the first byte sent to the last received
    // A body is kept up to here; what goes beyond is read and dropped, or ends the connection.
    std::size_t body_bytes_max = 64 * 1024;  // after decompression
    bool follows_redirects = true;
    proxy_settings proxies = proxies_from_environment();
    // The addresses of a host name; none: the system is asked.
    std::function<std::vector<std::string>(const std::string& host)> look_up = {};
};

struct request {
    std::uint64_t id = 0;
    std::string method;
    url to;
    std::vector<std::pair<std::string, std::string>> headers;
    std::shared_ptr<const std::string> body;       // null: none
    std::vector<std::string> wanted_headers = {};  // of the response
};

enum class phase : std::uint8_t { resolve, connect, handshake, receive };

struct answer {
    std::uint64_t id = 0;
    int status = 0;            // 0: none came
    bool has_reached = false;  // there was a connection
    std::string failure;       // why none came, or why its body is unreadable; without secrets
    std::string cause;         // `failure` without the phase and the server
    phase last_phase = phase::resolve;
    std::string body;
    bool is_cut = false;  // the body was longer
    std::string note;     // why a redirect was not followed, or which proxy an error came through
    std::string retry_after;
    std::string content_type;
    std::vector<std::string>
        headers;  // the value of each of `wanted_headers`; empty if it is absent
    std::int64_t took_ms = 0;
};

class client {
  public:
    // The error says which TLS file cannot be used.
    static std::expected<std::unique_ptr<client>, std::string> make(client_options options);
    ~client();
    client(const client&) = delete;
    client& operator=(const client&) = delete;

    // Begins with the next wait().
    void start(request what);
    // Works until there is an answer, `timeout_ms` has passed, or interrupt() was called. The
    // answers live until the next call.
    const std::vector<answer>& wait(std::int64_t timeout_ms);
    // What is under way will have no answer; its connections are closed.
    void abandon();
    // From any thread: the wait() under way returns, or the next one does at once.
    void interrupt();

  private:
    struct state;
    explicit client(std::unique_ptr<state> with);
    std::unique_ptr<state> state_;
};

}  // namespace weir::connect::http::client
