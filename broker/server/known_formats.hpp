// known_formats: whether this program knows the formats of all that is in a data directory, and can
// serve what Kafka has left there. Asked at the start, before anything is written. Only reads.
#pragma once

#include <expected>
#include <string>

#include "broker/io/disk.hpp"
#include "broker/protocol/ids.hpp"

namespace weir::broker::server {

// The error names the first file whose format is of a later release. What is missing, or says no
// version, is of the first one; damage is for those who read the file.
std::expected<void, std::string> check_formats(io::disk& disk);
// The error says what of the cluster's metadata node `self` cannot serve.
std::expected<void, std::string> check_metadata(io::disk& disk, node_id self, bool is_alone = true);

}  // namespace weir::broker::server
