// id_watch: caches the schemas that converters use, and notices if the registry was emptied or
// replaced. A thread compares a few of the cached ids with the registry every 5 seconds.
//
// If an id is gone, readers keep its cached schema and writers register theirs again. If an id has
// another schema, its records are ambiguous, so each call for that id fails.
//
// The thread also asks for the newest version of a few subjects, which may have been deleted.
#pragma once

#include "connect/data/schema_registry.hpp"

namespace weir::connect::registry {

// `next` must not cache the results of find(). The checks pause while only the directory holds it.
std::shared_ptr<data::schema_registry> with_id_watch(std::shared_ptr<data::schema_registry> next);

}  // namespace weir::connect::registry
