// transport: blocking HTTP requests from any number of threads, over kept connections.
#pragma once

#include <atomic>
#include <mutex>

#include "connect/http/client/client.hpp"
#include "connect/sdk/host.hpp"

namespace weir::connect::files::s3 {

// What all requests of a task share.
struct request_watch {
    sdk::host host;                         // hears of a response that is late
    std::atomic<bool> is_stopping = false;  // a request may then take only a few seconds
};

class transport {
  public:
    // `watch` outlives it.
    transport(http::client::client_options options, const request_watch& watch);

    http::client::answer send(http::client::request request);

  private:
    http::client::client_options options_;
    const request_watch& watch_;
    std::mutex mutex_;
    std::vector<std::unique_ptr<http::client::client>> idle_;
};

}  // namespace weir::connect::files::s3
