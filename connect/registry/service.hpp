// service: [registry] in a running worker: the store and its port, or the external registry.
// One thread starts and stops it; any thread may call the const members.
#pragma once

#include "base/metrics.hpp"
#include "connect/http/server.hpp"
#include "connect/pipeline/pipeline.hpp"
#include "connect/registry/directory.hpp"
#include "connect/stores/compacted_log.hpp"

namespace weir::connect::registry {

class connection;
class store;

class service {
  public:
    // `cluster` has the client settings for the topic. `security` is that of the worker's port.
    service(const pipeline::registry_config& config, stores::log_options cluster,
            base::http::policy security);
    ~service();

    // Opens the port of the embedded registry.
    std::expected<void, std::string> listen(std::function<std::string()> cluster_id);
    void replace_users(std::vector<base::http::user> users);
    void stop();

    const std::shared_ptr<directory>& registries() const { return directory_; }
    // For the worker's port. None of these blocks.
    std::vector<http::route> routes() const;
    std::vector<std::string> problems() const;
    std::vector<base::metric_family> metrics() const;

  private:
    std::string url_of(const std::string& address) const;

    http::server_options port_;
    std::shared_ptr<store> store_;
    std::unique_ptr<connection> external_;
    std::shared_ptr<directory> directory_;
    std::unique_ptr<http::server> server_;
};

}  // namespace weir::connect::registry
