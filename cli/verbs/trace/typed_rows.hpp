// typed_rows: the rows of a change event as SQL prints them. The event itself has decimals as
// base64 and dates as integers. Pure except for the registry.
#pragma once

#include "connect/data/stream_transform.hpp"

namespace weir::cli::trace {

class typed_rows {
  public:
    explicit typed_rows(const connect::data::record_registries& registries);

    // False if the record is no change or cannot be read.
    bool read(const connect::data::topic_record& record);
    // JSON, valid after a successful read(). The row of a delete is its old row.
    std::string_view row() const { return results_.front().value.value_or(""); }
    std::string_view before() const { return results_.back().value.value_or(""); }
    // The key's columns with the row's values; empty if the key is no JSON object.
    std::string typed_key(std::string_view key) const;

  private:
    connect::data::made_stream sql_;
    connect::data::arena memory_;
    std::vector<connect::data::topic_record> results_;
};

}  // namespace weir::cli::trace
