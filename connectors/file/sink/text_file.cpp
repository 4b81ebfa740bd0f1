#include "connectors/file/sink/text_file.hpp"

namespace weir::connectors::file::sink {
namespace {

std::unexpected<failure> no_memory() {
    return std::unexpected(failure{"out of memory during compression"});
}

// These levels cost little time.
std::unique_ptr<base::compressor> make_compressor(compression kind) {
    return kind == compression::gzip ? base::make_gzip_compressor(6)
                                     : base::make_zstd_compressor(3);
}

}  // namespace

// After such a failure the file's content is unknown, even if the same call then succeeds.
result<> text_file::remember(result<> done) {
    if (!done && !done.error().heals) state_ = done;
    return done;
}

sink_file::verdict text_file::append(const weir_record& record) {
    reason_ = rows_.append(buffer_, record);
    if (reason_.empty()) ++row_count_;
    if (reason_.empty()) return verdict::added;
    if (rows_.last_refusal() == row_writer::refusal::extra_field) return verdict::other_file;
    return rows_.last_refusal() == row_writer::refusal::bad ? verdict::bad : verdict::empty;
}

// Buffers may have twice their size, so a compressor's state counts half.
std::size_t text_file::memory_bytes() const {
    const std::size_t state = kind_ == compression::zstd ? 1800 << 10 : 140 << 10;
    return (buffer_.capacity() + packed_.capacity()) / 2 + (compressor_ ? state : 0) +
           at_->memory_bytes();
}

result<> text_file::write_packed() {
    if (packed_.empty()) return {};
    if (const auto done = remember(at_->append(packed_)); !done) return done;
    written_bytes_ += packed_.size();
    packed_.clear();
    synced_ = false;
    return {};
}

result<> text_file::write() {
    if (!state_) return state_;
    if (kind_ == compression::none) {
        if (buffer_.empty()) return {};
        if (const auto done = remember(at_->append(buffer_)); !done) return done;
        written_bytes_ += buffer_.size();
        buffer_.clear();
        synced_ = false;
        return {};
    }
    // What could not be written the last time comes first: memory stays bounded by it.
    if (const auto done = write_packed(); !done) return done;
    if (buffer_.empty()) return {};
    if (!compressor_) compressor_ = make_compressor(kind_);
    if (!compressor_ || !compressor_->append(buffer_, packed_)) return no_memory();
    buffer_.clear();
    return write_packed();
}

result<> text_file::end_frame() {
    if (const auto done = write(); !done) return done;
    buffer_.shrink_to_fit();  // a file that is appended to stays open, even if it is idle
    if (compressor_ && !std::exchange(compressor_, nullptr)->finish(packed_))
        return remember(no_memory());
    if (const auto done = write_packed(); !done) return done;
    packed_.shrink_to_fit();
    return {};
}

result<> text_file::release_memory() {
    const auto done = end_frame();
    return done ? at_->release_memory() : done;
}

result<> text_file::finish(bool sync) {
    rows_.end(buffer_);
    if (const auto done = end_frame(); !done) return done;
    if (synced_ || !sync) return {};
    if (const auto done = remember(at_->sync()); !done) return done;
    synced_ = true;
    return {};
}

}  // namespace weir::connectors::file::sink
