// typed_rows: a record's rows as `weir sql --json` prints them, for the console. Debezium's own
// form has decimals in base64 and dates as numbers.
#pragma once

#include "connect/converters/decoded_record.hpp"

namespace weir::cli {

// `row` is record.row or record.before. Empty if it is null or the record has no column types. A
// value that does not fit its type stays as it is.
std::string typed_row_text(const connect::converters::decoded_record& record,
                           const connect::data::value* row, connect::data::arena& memory);

}  // namespace weir::cli
