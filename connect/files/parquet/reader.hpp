// reader: decodes a Parquet file with field IDs into column batches. It lives in the optional
// library; reader.cpp is a gateway to Arrow's libparquet. One thread at a time.
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <span>

#include "connect/files/table/column.hpp"
#include "connect/files/table/column_batch.hpp"

namespace weir::connect::files::parquet {

// Returns exactly these bytes of the file, or why it cannot.
using read_function = std::function<std::expected<std::string, std::string>(std::uint64_t offset,
                                                                            std::uint64_t size)>;

class reader {
  public:
    virtual ~reader() = default;

    // The number of rows in each row group.
    virtual std::vector<std::uint64_t> group_sizes() const = 0;
    // Begins to read these columns of a row group. They are found by their IDs, and may have wider
    // types than in the file. Those that the file lacks are null.
    virtual std::expected<void, std::string> select(std::size_t group,
                                                    std::span<const column> columns) = 0;
    // Replaces the batch with the group's next rows; with none at its end.
    virtual std::expected<void, std::string> next(column_batch& into) = 0;
};

// Plugins call it through `library`.
std::expected<std::unique_ptr<reader>, std::string> open_reader(read_function read,
                                                                std::uint64_t size_bytes);

}  // namespace weir::connect::files::parquet
