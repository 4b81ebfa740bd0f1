// running_connect: reads the connectors of a Kafka Connect cluster and the offsets of its sources.
// Sends only GET requests, and blocks.
#pragma once

#include "connect/configs/migration/saved_connectors.hpp"

namespace weir::cli::verbs {

struct connect_login {
    std::string user;  // the password is in WEIR_HTTP_PASSWORD
    std::string tls_ca;
};

// Returns the error, which is empty if there is none. It never contains the URL's password.
std::string read_running_connect(std::string_view url, const connect_login& login,
                                 std::vector<connect::migration::saved_connector>& into);

}  // namespace weir::cli::verbs
