// compressor: gzip or zstd as a stream. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace weir::base {

class compressor {
  public:
    virtual ~compressor() = default;
    // Appends to `out` what is ready. False: the library has no memory.
    [[nodiscard]] virtual bool append(std::string_view data, std::string& out) = 0;
    // Appends the rest; what was appended is a whole gzip member or zstd frame then.
    [[nodiscard]] virtual bool finish(std::string& out) = 0;
};

// Null when there is no memory. The levels are those of the libraries.
std::unique_ptr<compressor> make_gzip_compressor(int level);
std::unique_ptr<compressor> make_zstd_compressor(int level);

}  // namespace weir::base
