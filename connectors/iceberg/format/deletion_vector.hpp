// deletion_vector: the Puffin files that hold deletes since format version 3. Pure.
#pragma once

#include "connectors/iceberg/format/manifest.hpp"
#include "connectors/iceberg/format/position_set.hpp"

namespace weir::connectors::iceberg {

// Returns a file with one vector for `described.data_path`, and sets the vector's place.
std::string write_deletion_vector(const position_set& deleted, content_file& described);
// Adds the positions. `blob` is the part of the file that its manifest entry names.
result<> read_deletion_vector(std::string_view blob, position_set& into);

}  // namespace weir::connectors::iceberg
