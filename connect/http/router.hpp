// router: a table of routes, and which of them answers a request. Pure but for the handlers.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/http/access.hpp"
#include "connect/http/message.hpp"

namespace weir::connect::http {

using base::http::access;
using handler = std::function<response(const request&)>;

// The threads on which a handler runs. Handlers that wait for the same thing share a lane.
enum class lane : std::uint8_t {
    read,       // waits briefly for the cluster
    write,      // waits until the cluster has stored a change
    configure,  // checks a configuration, then writes
    validate,   // waits for a connector's own server
    task,       // waits for a task or its offsets
    console,    // waits for brokers or a job, for the console
    server,     // the server's own thread; the handler must not wait
};

// `pattern` has {names} for segments that may be anything but empty:
// "/connectors/{connector}/status". A route of GET answers HEAD too.
struct route {
    std::string_view method;
    std::string_view pattern;
    access needs;
    handler answer;
    lane runs_in = lane::server;
};

class router {
  public:
    router() = default;
    explicit router(const std::vector<route>& routes);

    // The class of the route that answer() would choose. The server checks it first.
    access needed_by(request& asked) const;
    lane lane_of(request& asked) const;

    // The answer to `asked`, whose `parameters` are filled in: that of the first route that fits;
    // 404 when no pattern does, 405 with an Allow header when only the method is another one, 500
    // when the handler throws. OPTIONS lists the methods. Any thread may call this.
    response answer(request& asked) const;

  private:
    struct compiled {
        std::string method;
        std::vector<std::string> segments;  // empty: anything
        access needs;
        handler answer;
        lane runs_in;
    };
    static bool fits(const compiled& route, request& asked);
    const compiled* find(request& asked) const;

    std::vector<compiled> routes_;
};

}  // namespace weir::connect::http
