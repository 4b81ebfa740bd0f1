// references: rewrites the ${...} of Connect's config providers and of shell templates as
// ${env:...} and ${file:...}. Pure.
#pragma once

#include "connect/configs/migration/section.hpp"

namespace weir::connect::migration {

// Changes the given values. `worker` has the classes of the providers.
void rewrite_references(section& of, const flat_config& worker);

}  // namespace weir::connect::migration
