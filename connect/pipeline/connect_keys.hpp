// connect_keys: Kafka Connect and Debezium keys that a pipeline file does not use, with their
// replacements. connect/configs applies these to the configurations that REST receives. Pure.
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

// The items of a comma-separated list, trimmed and without empty ones. A separator in braces, as in
// ${env:A:-a,b} or \d{1,2}, separates nothing.
std::vector<std::string> connect_list(std::string_view text, std::string_view separator = ",");

// The keys below `name`, such as "transforms.route", as a step of smt = [...] with its predicate.
config::document_value step_of(const std::vector<config::flat_entry>& keys,
                               const std::string& name);

// transforms, transforms.route.type, predicates, predicates.is_a.pattern.
bool is_transform_key(std::string_view name);
// The steps that these keys of the component `key` describe, checked as read_steps() does.
std::vector<data::transform_step> read_transform_keys(const std::vector<config::flat_entry>& keys,
                                                      const std::string& key,
                                                      const component_context& context);

}  // namespace weir::connect::pipeline
