#include "connectors/iceberg/table/file_writer.hpp"

namespace weir::connectors::iceberg {

file_writer::file_writer(const table_io& io, const row_codec& codec, content_file described)
    : io_(io),
      codec_(codec),
      described_(std::move(described)),
      bounds_(codec),
      group_(codec.empty_batch()),
      encoder_(io.library->make_writer(codec.columns(), parquet::codec::zstd)) {}

result<> file_writer::append(sink_row row) {
    group_bytes_ += codec_.append(row, group_);
    return group_bytes_ < io_.group_bytes ? result<>() : write_group();
}

result<> file_writer::write_group() {
    if (group_.row_count == 0) return {};
    bounds_.add(group_);
    described_.rows += static_cast<std::int64_t>(group_.row_count);
    if (described_.rows > UINT32_MAX)
        return refuse("a file would have more than 4 billion rows; lower compaction.size");
    // The first group follows Parquet's magic.
    described_.split_offsets.push_back(std::max<std::int64_t>(described_.bytes, 4));
    auto done = send(encoder_->write_row_group(group_, encoded_));
    for (auto& each : group_.leaves) {
        each.levels.clear();
        each.values.clear();
    }
    group_.row_count = group_bytes_ = 0;
    return done;
}

result<> file_writer::send(const std::expected<void, std::string>& encoded) {
    if (!encoded) return restart_for(encoded.error());
    if (!output_) {
        auto created = io_.files->create(described_.path);
        if (!created) return std::unexpected(created.error());
        output_ = std::move(*created);
    }
    described_.bytes += std::ssize(encoded_);
    auto done = output_->append(encoded_);
    encoded_.clear();
    return done;
}

result<file_pointer> file_writer::finish() {
    auto done = write_group();
    if (done && described_.rows == 0) return nullptr;
    if (done) done = send(encoder_->finish(encoded_));
    if (done) done = output_->finish();
    if (!done) return std::unexpected(done.error());
    bounds_.write(described_);
    return std::make_shared<const content_file>(std::move(described_));
}

}  // namespace weir::connectors::iceberg
