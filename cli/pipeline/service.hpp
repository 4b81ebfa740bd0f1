// service: the herder, the schema registry and the HTTP server of `weir run`. One thread starts,
// reloads and stops it.
#pragma once

#include <memory>

#include "cli/client/loading.hpp"
#include "cli/pipeline/file_planner.hpp"
#include "cli/pipeline/node_link.hpp"
#include "connect/herder/requests.hpp"
#include "connect/http/server.hpp"
#include "connect/registry/service.hpp"

namespace weir::cli {
namespace console {
struct context;
}

class pipeline_service {
  public:
    // `node` is null with [kafka]; it and `loader` outlive this.
    pipeline_service(broker::node* node, pipeline_loader& loader);
    ~pipeline_service();

    // The error is a sentence.
    std::expected<void, std::string> start(connect::pipeline::reading read);
    // Reads the files again and logs the outcome. An error changes nothing.
    void reload();
    void stop();
    // Whether threads of a connector may still run after stop(). Nothing may be destroyed then.
    bool has_abandoned() const;

  private:
    connect::herder::file_content adopt(connect::pipeline::reading read);
    std::expected<void, std::string> start_server();
    std::expected<void, std::string> replace_users(const connect::pipeline::pipeline& next);

    broker::node* node_;
    pipeline_loader& loader_;
    connect::pipeline::pipeline current_;
    std::unique_ptr<node_link> link_;  // in an embedded cluster
    std::unique_ptr<connect::registry::service> registry_;
    std::unique_ptr<connect::herder::member> member_;
    std::unique_ptr<connect::herder::requests> requests_;
    std::unique_ptr<file_planner> planner_;
    std::unique_ptr<console::context> console_;
    std::shared_ptr<base::http::gate> gate_;  // null without an HTTP port
    std::unique_ptr<connect::http::server> server_;
};

}  // namespace weir::cli
