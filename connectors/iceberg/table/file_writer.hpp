// file_writer: writes rows to one Parquet file, and describes it for a manifest. Calls block.
#pragma once

#include "connectors/iceberg/rows/column_bounds.hpp"
#include "connectors/iceberg/table/table_io.hpp"

namespace weir::connectors::iceberg {

class file_writer {
  public:
    // `described` has the kind, the path and the partition. `io` and `codec` outlive it.
    file_writer(const table_io& io, const row_codec& codec, content_file described);

    [[nodiscard]] result<> append(sink_row row);
    // Without the row group that is not complete yet.
    std::int64_t written_bytes() const { return described_.bytes; }
    // Null if it has no rows; there is no file then.
    result<file_pointer> finish();

  private:
    result<> write_group();
    result<> send(const std::expected<void, std::string>& encoded);

    const table_io& io_;
    const row_codec& codec_;
    content_file described_;
    column_bounds bounds_;
    column_batch group_;
    std::size_t group_bytes_ = 0;
    std::unique_ptr<parquet::writer> encoder_;
    std::string encoded_;
    std::unique_ptr<file_output> output_;
};

}  // namespace weir::connectors::iceberg
