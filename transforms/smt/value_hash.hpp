// value_hash: the two hash functions of Debezium's PartitionRouting. Pure.
#pragma once

#include "transforms/smt/step.hpp"

namespace weir::transforms::smt {

// hashCode() of the Java object that Debezium has for the value. Java's hash of a struct differs
// between processes; here it is that of the list of its fields.
std::uint32_t java_hash_of(const data::value& value);
std::uint32_t murmur_hash_of(const data::value& value);

}  // namespace weir::transforms::smt
