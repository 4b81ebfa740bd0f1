// directory: finds the schema registry of a converter. Converters that name the same registry share
// its client and cache. Any thread may call.
#pragma once

#include <memory>
#include <string>

#include "connect/data/schema_registry.hpp"

namespace weir::connect::registry {

// A converter's schema.registry.url and basic.auth.user.info.
struct location {
    std::string urls = {};       // separated by commas; empty means [registry]
    std::string user_info = {};  // USER:PASSWORD
};

class directory {
  public:
    virtual ~directory() = default;

    // Null if `urls` is empty and there is no [registry]. Sends no request.
    virtual std::shared_ptr<data::schema_registry> find(const location& wanted) = 0;
};

}  // namespace weir::connect::registry
