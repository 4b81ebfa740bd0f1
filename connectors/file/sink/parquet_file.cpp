#include "connectors/file/sink/parquet_file.hpp"

#include <algorithm>

#include "connect/data/row_form.hpp"

namespace weir::connectors::file::sink {
namespace {

namespace data = connect::data;

constexpr std::size_t group_bytes_min = std::size_t{64} << 10;
constexpr std::size_t group_bytes_max = std::size_t{256} << 20;

parquet::codec codec_of(compression packing) {
    if (packing == compression::zstd) return parquet::codec::zstd;
    if (packing == compression::snappy) return parquet::codec::snappy;
    return packing == compression::gzip ? parquet::codec::gzip : parquet::codec::none;
}

}  // namespace

// A file exceeds roll.size by at most one row group.
parquet_format::parquet_format(const parquet::library& library, const sink_options& options)
    : library(library),
      packing(codec_of(options.packing)),
      group_bytes(std::clamp<std::size_t>(
          std::min<std::uint64_t>(options.memory_bytes / 8, options.roll_size_bytes / 2),
          group_bytes_min, group_bytes_max)),
      table(*options.table) {}

sink_file::verdict parquet_file::append(const weir_record& record) {
    auto& table = format_.table;
    if (!columns_ && table.is_premature(record)) return hold(record);
    if (!columns_ || row_count_ == 0) choose_columns(&record);
    const auto added = table.append(record, *columns_, batch_);
    if (added == record_table::verdict::bad) return verdict::bad;
    if (added == record_table::verdict::needs_columns) return verdict::other_file;
    ++row_count_;
    count_batch();
    return verdict::added;
}

// After a restart, the first records may be deletes, which do not have the table's columns.
sink_file::verdict parquet_file::hold(const weir_record& record) {
    auto& table = format_.table;
    if (!table.accepts(record)) return verdict::bad;
    auto& kept = held_.emplace_back(record);
    kept.topic = data::text_of(held_values_.copy(data::view(record.topic)));
    kept.key = data::deep_copy(record.key, held_values_);
    kept.value = data::deep_copy(record.value, held_values_);
    kept.header_count = 0;
    // The parsed value is several times the size of its bytes.
    batch_bytes_ += sizeof(kept) +
                    8 * (std::size_t{data::row_form(record.value).bytes().count} + kept.key.count);
    ++row_count_;
    return verdict::added;
}

void parquet_file::choose_columns(const weir_record* complete) {
    auto& table = format_.table;
    if (complete != nullptr) columns_ = table.columns_for(*complete);
    for (const auto& each : held_)
        columns_ = table.columns_for(each);
    batch_ = record_table::empty_batch(*columns_);
    for (const auto& each : std::exchange(held_, {})) {
        if (table.append(each, *columns_, batch_) == record_table::verdict::added) continue;
        // The next task reads it again, and has a chance to know the columns by then.
        state_ = restart_for("the record at offset " + std::to_string(each.offset) +
                             " does not fit the columns of later ones: " + table.reason());
    }
    held_values_ = {};
    count_batch();
}

void parquet_file::count_batch() {
    batch_bytes_ = 0;
    for (const auto& each : batch_.leaves)
        batch_bytes_ += each.levels.size() + each.values.size();
}

bool parquet_file::is_full(std::size_t) const {
    return !state_ || !encoded_.empty() || spilled_.size() + batch_bytes_ >= format_.group_bytes;
}

std::size_t parquet_file::memory_bytes() const {
    return std::max(batch_bytes_, kept_bytes_) + encoded_.size() + at_->memory_bytes();
}

result<> parquet_file::remember(result<> done) {
    if (!done && !done.error().heals) state_ = done;
    return done;
}

result<> parquet_file::release_memory() {
    if (!held_.empty()) choose_columns(nullptr);
    if (auto done = write_encoded(); !done) return done;
    if (batch_.row_count > 0) {
        std::string saved;
        saved.reserve(batch_bytes_ + 16 * batch_.leaves.size() + 8);
        batch_.save(saved);
        if (auto done = spilled_.append(saved); !done) return done;
    }
    batch_.clear();
    batch_bytes_ = kept_bytes_ = 0;
    return at_->release_memory();
}

result<> parquet_file::encode_group() {
    if (!held_.empty()) choose_columns(nullptr);
    if (!state_) return state_;
    const auto group_bytes = spilled_.size() + batch_bytes_;
    if (spilled_.size() > 0) {
        std::string saved;
        saved.reserve(spilled_.size() + batch_bytes_ + 16 * batch_.leaves.size() + 8);
        if (auto done = remember(spilled_.append_to(saved)); !done) return done;
        spilled_.clear();
        batch_.save(saved);
        batch_.clear();
        batch_.restore(saved);
    }
    if (batch_.row_count == 0) return {};
    if (!writer_)
        writer_ = format_.library.make_writer(record_table::layout_of(*columns_).columns,
                                              format_.packing);
    const auto done = writer_->write_row_group(batch_, encoded_);
    // The next row group reuses the memory.
    for (auto& each : batch_.leaves) {
        each.levels.clear();
        each.values.clear();
    }
    batch_.row_count = 0;
    kept_bytes_ = std::max(kept_bytes_, group_bytes);
    batch_bytes_ = 0;
    return done ? result<>{} : remember(restart_for(done.error()));
}

result<> parquet_file::write_encoded() {
    if (!state_ || encoded_.empty()) return state_;
    if (auto done = remember(at_->append(encoded_)); !done) return done;
    written_bytes_ += encoded_.size();
    std::string().swap(encoded_);
    return {};
}

// What could not be written the last time comes first, and does not make a small row group.
result<> parquet_file::write() {
    if (!encoded_.empty()) return write_encoded();
    const auto done = encode_group();
    return done ? write_encoded() : done;
}

result<> parquet_file::finish(bool sync) {
    if (auto done = encode_group(); !done) return done;
    if (!std::exchange(has_footer_, true)) {
        if (const auto done = writer_->finish(encoded_); !done)
            return remember(restart_for(done.error()));
        writer_.reset();
        batch_.clear();
        kept_bytes_ = 0;
        format_.table.note_missing_members();
    }
    const auto done = write_encoded();
    return done && sync ? remember(at_->sync()) : done;
}

}  // namespace weir::connectors::file::sink
