// client_names: makes the names of connect/http/client available to the HTTP connectors.
#pragma once

#include "connect/http/client/client.hpp"

namespace weir::connectors::http {

using namespace connect::http::client;

}  // namespace weir::connectors::http
