// column_bounds: the counts and bounds of a file's columns, by which readers skip it. Pure.
#pragma once

#include "connectors/iceberg/format/manifest.hpp"
#include "connectors/iceberg/rows/row_codec.hpp"

namespace weir::connectors::iceberg {

class column_bounds {
  public:
    // Covers the first 100 columns and the required ones, unless they are nested. `codec` outlives
    // it.
    explicit column_bounds(const row_codec& codec);

    void add(const column_batch& rows);
    // The file has its number of rows. Strings are shortened, except in a delete file.
    void write(content_file& into) const;

  private:
    struct figures {
        std::size_t column = 0;
        std::int64_t nulls = 0;
        std::int64_t nans = 0;
        scalar lower = {};
        scalar upper = {};
    };

    const row_codec& codec_;
    std::vector<figures> figures_;
};

}  // namespace weir::connectors::iceberg
