// chain: the single message transforms of one component, in order. They have the names, options and
// behaviour of Kafka's (4.3), Debezium's (3.7) and Confluent's classes. Pure; one thread at a time.
#pragma once

#include <expected>
#include <memory>
#include <vector>

#include "connect/data/transform.hpp"

namespace weir::transforms::smt {

// All problems of all steps at once. No steps: a chain that keeps every record as it is.
std::expected<std::unique_ptr<connect::data::record_transform>,
              std::vector<connect::data::transform_problem>>
make_chain(const std::vector<connect::data::transform_step>& steps);

// All transforms and predicates, under their full names.
const std::vector<connect::data::step_description>& describe_steps();

}  // namespace weir::transforms::smt
