// connect_keys: Kafka Connect and Debezium keys that Weir does not use, with their replacements.
// Pure.
#pragma once

#include <string_view>
#include <vector>

#include "config/document.hpp"
#include "connect/pipeline/reader.hpp"

namespace weir::connect::pipeline {

struct connect_key {
    std::string_view name;
    bool is_prefix = false;  // also of all keys below it
    bool harmless = false;   // leaving it out changes nothing
    std::string_view instead;
};
// Null when it is none.
const connect_key* find_connect_key(std::string_view name);

// Whether it is a setting of one of those that a component names in a list, as Debezium's
// converters = "isbn", isbn.type = "...".
bool is_of_listed(const std::vector<config::flat_entry>& keys, std::string_view name);

// What replaces this transform of Debezium; empty for any other type.
std::string_view instead_of_transform(std::string_view type);

// transforms, transforms.route.type, predicates, predicates.is_a.pattern.
bool is_transform_key(std::string_view name);
// What to write for the transforms among a component's keys: smt = [...]. Keys of the problems are
// those of the file, without the component's.
std::vector<config::problem> refuse_transforms(const std::vector<config::flat_entry>& keys,
                                               const component_context& context);

}  // namespace weir::connect::pipeline
