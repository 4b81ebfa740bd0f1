// parquet_file: a sink_file in Parquet. Rows gather by column until they fill a row group, in
// memory or in the spill file, so that many open files still get large row groups.
#pragma once

#include "connect/files/parquet/writer.hpp"
#include "connect/files/spill_file.hpp"
#include "connectors/file/sink/options.hpp"
#include "connectors/file/sink/sink_file.hpp"

namespace weir::connectors::file::sink {

// What the Parquet files of a task share.
struct parquet_format {
    parquet_format(const parquet::library& library, const sink_options& options);

    const parquet::library& library;
    parquet::codec packing;
    std::size_t group_bytes;  // before compression
    record_table table;
};

class parquet_file final : public sink_file {
  public:
    // `format` and `spill` outlive it.
    parquet_file(std::unique_ptr<writable> at, parquet_format& format, spill_file& spill)
        : at_(std::move(at)), format_(format), spilled_(spill) {}

    verdict append(const weir_record& record) override;
    std::string_view reason() const override { return format_.table.reason(); }
    std::uint64_t row_count() const override { return row_count_; }
    bool is_full(std::size_t bytes_max) const override;
    result<> write() override;
    result<> finish(bool sync) override;
    std::uint64_t written_bytes() const override { return written_bytes_; }
    std::uint64_t size_bytes() const override { return written_bytes_ + encoded_.size(); }
    std::size_t memory_bytes() const override;
    result<> release_memory() override;

  private:
    verdict hold(const weir_record& record);
    void choose_columns(const weir_record* complete);
    void count_batch();
    result<> encode_group();
    result<> write_encoded();
    result<> remember(result<> done);

    std::unique_ptr<writable> at_;
    parquet_format& format_;
    record_table::columns_pointer columns_;  // null while records are only held
    // Records that came before the topic's columns were known, and the memory of their values.
    std::vector<weir_record> held_;
    connect::data::arena held_values_;
    spilled_bytes spilled_;
    column_batch batch_;  // follows `spilled_`
    std::size_t batch_bytes_ = 0;
    std::size_t kept_bytes_ = 0;  // of an earlier row group, whose memory `batch_` still has
    std::unique_ptr<parquet::writer> writer_;
    std::string encoded_;  // and not written yet
    std::uint64_t row_count_ = 0;
    std::uint64_t written_bytes_ = 0;
    bool has_footer_ = false;
    result<> state_;  // the first failure that does not heal
};

}  // namespace weir::connectors::file::sink
