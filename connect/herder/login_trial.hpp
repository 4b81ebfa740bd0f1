// login_trial: tries the server of a connector that a request is about to store.
#pragma once

#include "connect/configs/loader.hpp"

namespace weir::connect::herder {

struct login_trial {
    // The server has answered, and does not admit the connector.
    bool is_rejected = false;
    std::vector<config::problem> problems;  // without secrets
};

// Waits for a few seconds at most. Only a connector with the option `dsn` is tried; the checks
// of the others do not log in.
login_trial try_login(const configs::loaded_connector& loaded);

}  // namespace weir::connect::herder
