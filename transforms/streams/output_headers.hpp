// output_headers: the headers of a result: those that AS _headers sets, and the types header. Pure.
#pragma once

#include "transforms/sql/records/record_row.hpp"

namespace weir::transforms::streams {

using header_list = std::span<const connect::data::record_header>;

// `selected` has each name once. Where it has the last value that `input` has for a name, the
// result keeps all headers of that name, in their order.
header_list with_repeated_headers(header_list selected, header_list input,
                                  connect::data::arena& memory);
header_list without_types(header_list headers, connect::data::arena& memory);
header_list with_header(header_list headers, const connect::data::record_header& added,
                        connect::data::arena& memory);
header_list with_types(header_list headers, std::string_view types, connect::data::arena& memory);

// How a computed column of this type is declared in the types header.
connect::data::column_type declared_type(sql::type of, const sql::record_row& row);
// Adds what the input says about unchanged TOAST values.
connect::data::row_types output_types(connect::data::typed_columns columns,
                                      const sql::record_row& row);

}  // namespace weir::transforms::streams
