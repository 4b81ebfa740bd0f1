// stored_lists: names and column types in the description of the state. Pure.
#pragma once

#include "connect/data/column_types.hpp"
#include "transforms/views/state/value_codec.hpp"

namespace weir::transforms::views {

using name_list = std::vector<std::string>;

bool has_name(const name_list& list, std::string_view name);
// Unless it is there.
void add_name(name_list& to, const std::string& name);
// Null if there is none.
const connect::data::typed_column* column_named(const connect::data::typed_columns& columns,
                                                std::string_view name);

void append_names(const name_list& names, std::string& to);
name_list read_names(value_reader& from);
void append_columns(const connect::data::typed_columns& columns, std::string& to);
connect::data::typed_columns read_columns(value_reader& from);

}  // namespace weir::transforms::views
