// Forward declarations.
#pragma once

namespace weir::connect::stores {

class owner_store;

}  // namespace weir::connect::stores
