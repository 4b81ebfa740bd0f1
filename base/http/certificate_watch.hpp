// certificate_watch: reloads an HTTP port's certificate every second, and logs a warning before it
// expires. A separate thread reads the files, so a blocked read does not delay HTTP requests.
#pragma once

#include <memory>
#include <string>
#include <thread>

#include "base/tls/context.hpp"
#include "base/tls/validity.hpp"

namespace weir::base::http {

tls::expiry_notices certificate_notices(const tls::context& context, std::int64_t now_ms);

class certificate_watch {
  public:
    explicit certificate_watch(std::shared_ptr<tls::context> context);
    // Abandons a read that does not end within a second.
    ~certificate_watch();

    void start();
    // Whether a read has lasted for seconds. Any thread may ask.
    bool is_hung() const;

  private:
    struct state;

    std::shared_ptr<state> state_;
    std::thread thread_;
};

}  // namespace weir::base::http
