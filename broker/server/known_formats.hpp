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

struct starting_node {
    node_id id;
    bool is_alone = false;  // no other node can reach it
    bool has_authorizer = false;
};
// Calls cut_client_records() first.
// The error says what of the cluster's metadata node `self` cannot serve.
std::expected<void, std::string> check_metadata(io::disk& disk, const starting_node& self);

}  // namespace weir::broker::server
