// text_file: a sink_file of rows in JSON, CSV or raw bytes. Rows gather in a buffer and are
// written in large pieces of whole rows.
#pragma once

#include <algorithm>

#include "base/compress/compressor.hpp"
#include "connectors/file/sink/options.hpp"
#include "connectors/file/sink/sink_file.hpp"

namespace weir::connectors::file::sink {

inline constexpr std::size_t buffer_bytes = std::size_t{256} << 10;

class text_file final : public sink_file {
  public:
    text_file(std::unique_ptr<writable> at, compression kind, const row_options& rows)
        : at_(std::move(at)), kind_(kind), rows_(rows) {}

    verdict append(const weir_record& record) override;
    std::string_view reason() const override { return reason_; }
    std::uint64_t row_count() const override { return row_count_; }
    bool is_full(std::size_t bytes_max) const override {
        return buffer_.size() >= std::min(buffer_bytes, bytes_max);
    }
    result<> write() override;
    result<> finish(bool sync) override;
    std::uint64_t written_bytes() const override { return written_bytes_; }
    std::uint64_t size_bytes() const override {
        return written_bytes_ + packed_.size() + (kind_ == compression::none ? buffer_.size() : 0);
    }
    std::size_t memory_bytes() const override;
    // Ends the gzip member or zstd frame; the file continues with another.
    result<> release_memory() override;

    row_writer& rows() { return rows_; }

  private:
    result<> write_packed();
    result<> end_frame();
    result<> remember(result<> done);

    std::unique_ptr<writable> at_;
    compression kind_;
    row_writer rows_;
    std::string buffer_;  // rows
    std::string packed_;  // compressed, and not written yet
    std::unique_ptr<base::compressor> compressor_;
    std::string_view reason_;
    std::uint64_t row_count_ = 0;
    std::uint64_t written_bytes_ = 0;
    bool synced_ = true;
    result<> state_;  // the first failure that does not heal
};

}  // namespace weir::connectors::file::sink
