#include "connect/avro/schema.hpp"

#include <array>

namespace weir::connect::avro {

std::string_view name_of(kind type) {
    static constexpr std::array words = {"null",   "boolean", "int",    "long",   "float",
                                         "double", "bytes",   "string", "record", "enum",
                                         "fixed",  "array",   "map",    "union"};
    return words[static_cast<std::size_t>(type)];
}

std::optional<kind> kind_named(std::string_view word) {
    for (int index = 0; index <= static_cast<int>(kind::union_of); ++index)
        if (name_of(static_cast<kind>(index)) == word) return static_cast<kind>(index);
    return std::nullopt;
}

name_parts split_name(std::string_view full_name) {
    const auto dot = full_name.rfind('.');
    if (dot == std::string_view::npos) return {.space = {}, .simple = full_name};
    return {.space = full_name.substr(0, dot), .simple = full_name.substr(dot + 1)};
}

std::string_view node::simple_name() const {
    return split_name(name).simple;
}

std::string_view node::name_space() const {
    return split_name(name).space;
}

std::string_view node::label() const {
    return is_named(type) ? name : name_of(type);
}

schema::schema() = default;
schema::schema(schema&& other) noexcept = default;
schema& schema::operator=(schema&& other) noexcept = default;
schema::~schema() = default;

}  // namespace weir::connect::avro
