// key_headers: a result keeps the key of its input, which may encode a column otherwise than the
// result's row, or have another value under that name. These headers say so to the sinks that find
// a row by its key; connect/data/FORMAT.md specifies them. Pure.
#pragma once

#include "transforms/streams/output_headers.hpp"
#include "transforms/streams/projection.hpp"

namespace weir::transforms::streams {

class key_headers {
  public:
    // Call it for each change, before added_to().
    void take(const sql::decoded_record& record, sql::value_decoder& decoder, projection& columns,
              const sql::record_row& row, connect::data::arena& memory);
    header_list added_to(header_list headers, const sql::decoded_record& record,
                         connect::data::arena& memory) const;

  private:
    std::string topic_;
    std::uint32_t records_ = 0;
    std::string types_;  // empty: not needed
    std::vector<std::string> computed_;
};

}  // namespace weir::transforms::streams
