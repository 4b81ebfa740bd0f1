// key_headers: a result keeps the key of its input, which may encode a column otherwise than the
// result's row, or have another value under that name. These headers say so to the sinks that find
// a row by its key; connect/data/FORMAT.md specifies them. Pure.
#pragma once

#include "transforms/streams/output_headers.hpp"
#include "transforms/streams/projection.hpp"

namespace weir::transforms::streams {

class key_headers {
  public:
    // Call it for each record, before added_to().
    void take(const sql::decoded_record& record, sql::value_decoder& decoder, projection& columns,
              const sql::record_row& row, connect::data::arena& memory);
    // An event keeps the encoding of its input, so it needs no types.
    header_list added_to(header_list headers, const sql::decoded_record& record, bool is_event,
                         connect::data::arena& memory) const;

  private:
    // Of the latest row, which the rest describes.
    std::string topic_;
    sql::schema_pointer schema_;
    std::vector<std::string> members_;

    std::string types_;  // empty: not needed
    std::vector<std::string> computed_;
};

}  // namespace weir::transforms::streams
