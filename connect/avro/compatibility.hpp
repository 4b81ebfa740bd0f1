// compatibility: whether one schema can read all data written with another, by the resolution rules
// of Avro's specification. Logical types are ignored. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "connect/avro/schema.hpp"

namespace weir::connect::avro {

struct incompatibility {
    std::string_view type;  // such as TYPE_MISMATCH; Java's name where Java has one
    std::string path;       // field names from the root, such as "/after/price"
    std::string description;
};

struct schema_pair {
    const schema& reader;
    const schema& writer;
    // What the descriptions call the two.
    std::string_view reader_name = "the reader";
    std::string_view writer_name = "the writer";
};

inline constexpr std::size_t incompatibilities_max = 20;

// Empty if the reader can read the writer. A type that is used twice is reported at one path.
std::vector<incompatibility> find_incompatibilities(const schema_pair& schemas);

}  // namespace weir::connect::avro
