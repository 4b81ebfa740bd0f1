// offsets_json: the bodies of /connectors/NAME/offsets (KIP-875). Pure; requests are untrusted.
#pragma once

#include <map>

#include "base/json/value.hpp"
#include "connect/herder/offsets/failure.hpp"
#include "connect/kafka/client.hpp"

namespace weir::connect::offsets {

// By partition; both are JSON objects. An empty offset deletes the position.
using position_map = std::map<std::string, std::string>;
// An offset of -1 deletes the partition's offset.
using offset_list = std::vector<kafka::group_offset>;

// By topic and partition.
bool is_before(const kafka::group_offset& left, const kafka::group_offset& right);
// Adds the partition, or replaces its offset.
void put_offset(offset_list& sorted, kafka::group_offset added);

// Of several entries for one partition, the last one counts.
result<position_map> parse_positions(const base::json::value& request);
result<offset_list> parse_group_offsets(const base::json::value& request);

// Spells each partition as `stored` does, because clients reorder the members of objects.
position_map with_stored_keys(const position_map& wanted, const position_map& stored);

base::json::value positions_json(const position_map& positions);
base::json::value group_offsets_json(const offset_list& offsets);

}  // namespace weir::connect::offsets
