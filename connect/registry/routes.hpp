// routes: Confluent's Schema Registry API as a table. The arguments must outlive the server.
#pragma once

#include "connect/http/router.hpp"

namespace weir::connect::registry {

class connection;
class store;

// The routes of the registry's own port.
std::vector<http::route> routes(store& schemas, std::function<std::string()> cluster_id);

// The reads below /registry on the worker's port, with which `weir sql` and others decode records.
// One argument is null.
std::vector<http::route> worker_routes(store* embedded, connection* external);

}  // namespace weir::connect::registry
