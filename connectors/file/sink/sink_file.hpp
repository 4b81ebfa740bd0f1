// sink_file: one file that a sink is writing, in any format. A call that fails in a way that
// heals can be made again: nothing is lost or written twice.
#pragma once

#include <vector>

#include "connect/files/disk.hpp"

namespace weir::connectors::file::sink {

using namespace connect::files;

class sink_file {
  public:
    enum class verdict : std::uint8_t {
        added,
        empty,       // the record has no data that could be lost
        bad,         // see reason()
        other_file,  // it needs a file with more columns
    };

    virtual ~sink_file() = default;
    // Only buffers the record.
    virtual verdict append(const weir_record& record) = 0;
    virtual std::string_view reason() const = 0;
    virtual std::uint64_t row_count() const = 0;

    // Whether it is time for write(). `bytes_max` is the host's limit for a buffer.
    virtual bool is_full(std::size_t bytes_max) const = 0;
    [[nodiscard]] virtual result<> write() = 0;
    // Hands all bytes to the writable, and with `sync` to the medium. Only an uncompressed text
    // file takes more records afterwards.
    [[nodiscard]] virtual result<> finish(bool sync) = 0;
    // The bytes that this object has handed to its writable.
    virtual std::uint64_t written_bytes() const = 0;
    // The same, plus those of buffered rows whose size in the file is known.
    virtual std::uint64_t size_bytes() const = 0;

    // Roughly what release_memory() frees, by writing or by spilling.
    virtual std::size_t memory_bytes() const = 0;
    [[nodiscard]] virtual result<> release_memory() = 0;
};

}  // namespace weir::connectors::file::sink
