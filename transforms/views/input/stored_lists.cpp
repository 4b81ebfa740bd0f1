#include "transforms/views/input/stored_lists.hpp"

#include <algorithm>
#include <utility>

namespace weir::transforms::views {

namespace data = connect::data;

bool has_name(const name_list& list, std::string_view name) {
    return std::ranges::find(list, name) != list.end();
}

void add_name(name_list& to, const std::string& name) {
    if (!has_name(to, name)) to.push_back(name);
}

const data::typed_column* column_named(const data::typed_columns& columns, std::string_view name) {
    const auto found = std::ranges::find(columns, name, &data::typed_column::name);
    return found == columns.end() ? nullptr : &*found;
}

void append_names(const name_list& names, std::string& to) {
    append_number(std::ssize(names), to);
    for (const auto& each : names)
        append_bytes(each, to);
}

name_list read_names(value_reader& from) {
    name_list out(from.count());
    for (auto& each : out)
        each = from.bytes();
    return out;
}

void append_columns(const data::typed_columns& columns, std::string& to) {
    append_number(std::ssize(columns), to);
    for (const auto& [name, type] : columns) {
        append_bytes(name, to);
        append_number(std::to_underlying(type.is), to);
        append_number(type.scale, to);
        append_number(type.is_array ? 1 : 0, to);
        append_number(std::to_underlying(type.differs), to);
        append_bytes(type.labels, to);
    }
}

data::typed_columns read_columns(value_reader& from) {
    data::typed_columns out(from.count());
    for (auto& [name, type] : out) {
        name = from.bytes();
        type = {static_cast<data::encoding>(from.number()),
                static_cast<std::int16_t>(from.number()), from.number() != 0,
                static_cast<data::caveat>(from.number()), std::string(from.bytes())};
    }
    return out;
}

}  // namespace weir::transforms::views
