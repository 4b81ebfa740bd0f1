// certificate_watch: reads the certificate of an HTTP port again every second, and warns of its
// end. It has a thread of its own, so that a file that hangs does not stop the port.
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
