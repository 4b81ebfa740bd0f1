// writer: encodes column batches as a Parquet file. It lives in the optional library
// libweir_parquet.so, which is loaded at first use; writer.cpp is the gateway to Arrow's
// libparquet.
#pragma once

#include <expected>
#include <memory>
#include <span>

#include "connect/files/parquet/reader.hpp"

namespace weir::connect::files::parquet {

enum class codec : std::uint8_t { none, snappy, gzip, zstd };

// Each call appends the next bytes of the file to `out`. After an error the file is unusable.
class writer {
  public:
    virtual ~writer() = default;
    virtual std::expected<void, std::string> write_row_group(const column_batch& rows,
                                                             std::string& out) = 0;
    virtual std::expected<void, std::string> finish(std::string& out) = 0;
};

// What the library exports. It is built with the plugins, and shares their C++ types.
struct library {
    const char* version;  // of Weir
    std::unique_ptr<writer> (*make_writer)(std::span<const column> columns, codec packing);
    decltype(parquet::open_reader)* open_reader;
};
inline constexpr const char* library_symbol = "weir_parquet_library";

// Thread safe. The error tells how to add the library.
std::expected<const library*, std::string> load_library();

}  // namespace weir::connect::files::parquet
