#include "connect/files/parquet/writer.hpp"

#include <arrow/io/interfaces.h>
#include <arrow/memory_pool.h>
#include <parquet/column_writer.h>
#include <parquet/file_writer.h>

#include <cmath>
#include <cstring>

#include "base/version.hpp"

namespace weir::connect::files::parquet {
namespace {

namespace pq = ::parquet;
using pq::LogicalType;
using pq::schema::GroupNode;
using pq::schema::NodePtr;

// The entries of a leaf that are converted at once.
constexpr std::size_t chunk_entries = 4096;
constexpr std::int64_t dictionary_bytes_max = 256 << 10;

NodePtr node_of(const column& of, pq::Repetition::type repetition = pq::Repetition::OPTIONAL) {
    const int id = of.id > 0 ? of.id : -1;
    const auto leaf = [&](pq::Type::type type, std::shared_ptr<const LogicalType> logical = nullptr,
                          int size = -1) {
        return pq::schema::PrimitiveNode::Make(of.name, repetition,
                                               logical ? std::move(logical) : LogicalType::None(),
                                               type, size, id);
    };
    pq::schema::NodeVector children;
    for (const auto& each : of.children) {
        const bool is_key = of.kind == column_kind::map && children.empty();
        children.push_back(is_key ? node_of(each, pq::Repetition::REQUIRED) : node_of(each));
    }
    const auto repeated = [&](const char* name, std::shared_ptr<const LogicalType> logical) {
        return GroupNode::Make(of.name, repetition,
                               {GroupNode::Make(name, pq::Repetition::REPEATED, children)},
                               std::move(logical), id);
    };
    switch (of.kind) {
        case column_kind::boolean:
            return leaf(pq::Type::BOOLEAN);
        case column_kind::int32:
            return leaf(pq::Type::INT32);
        case column_kind::int64:
            return leaf(pq::Type::INT64);
        case column_kind::float32:
            return leaf(pq::Type::FLOAT);
        case column_kind::float64:
            return leaf(pq::Type::DOUBLE);
        case column_kind::decimal: {
            const auto logical = LogicalType::Decimal(of.precision, of.scale);
            const auto size = static_cast<int>(decimal_bytes(of.precision));
            if (size > 8) return leaf(pq::Type::FIXED_LEN_BYTE_ARRAY, logical, size);
            return leaf(size == 4 ? pq::Type::INT32 : pq::Type::INT64, logical);
        }
        case column_kind::date:
            return leaf(pq::Type::INT32, LogicalType::Date());
        case column_kind::timestamp:
        case column_kind::timestamptz:
            // Older readers know only the converted type.
            return leaf(pq::Type::INT64,
                        LogicalType::Timestamp(of.kind == column_kind::timestamptz,
                                               LogicalType::TimeUnit::MICROS, false, true));
        case column_kind::string:
        case column_kind::json:
            return leaf(pq::Type::BYTE_ARRAY, LogicalType::String());
        case column_kind::binary:
            return leaf(pq::Type::BYTE_ARRAY);
        case column_kind::list:
            return repeated("list", LogicalType::List());
        case column_kind::map:
            return repeated("key_value", LogicalType::Map());
        case column_kind::record:
            break;
    }
    return GroupNode::Make(of.name, repetition, children, nullptr, id);
}

template <class Value>
const char* read_value(const char* from, int, Value& into) {
    std::memcpy(&into, from, sizeof(into));
    return from + sizeof(into);
}

const char* read_value(const char* from, int, pq::ByteArray& into) {
    from = read_value(from, 0, into.len);
    into.ptr = reinterpret_cast<const std::uint8_t*>(from);
    return from + into.len;
}

const char* read_value(const char* from, int size, pq::FixedLenByteArray& into) {
    into.ptr = reinterpret_cast<const std::uint8_t*>(from);
    return from + size;
}

template <class Writer>
void write_leaf(pq::ColumnWriter& untyped, const leaf_values& leaf) {
    struct cell {
        typename Writer::T value;  // std::vector<bool> has no array
    };
    const auto& type = *untyped.descr();
    const bool repeats = type.max_repetition_level() > 0;
    const auto present = std::max<std::int16_t>(type.max_definition_level(), 1);
    const int size = type.type_length();
    std::vector<std::int16_t> definitions;
    std::vector<std::int16_t> repetitions;
    std::vector<cell> values;
    const char* from = leaf.values.data();
    const auto& levels = leaf.levels;
    for (std::size_t at = 0; at < levels.size();) {
        definitions.clear();
        repetitions.clear();
        values.clear();
        // A chunk ends with a row.
        do {
            definitions.push_back(static_cast<std::uint8_t>(levels[at++]));
            if (repeats) repetitions.push_back(static_cast<std::uint8_t>(levels[at++]));
            if (definitions.back() == present)
                from = read_value(from, size, values.emplace_back().value);
        } while (at < levels.size() &&
                 (definitions.size() < chunk_entries || (repeats && levels[at + 1] != 0)));
        static_cast<Writer&>(untyped).WriteBatch(std::ssize(definitions), definitions.data(),
                                                 repeats ? repetitions.data() : nullptr,
                                                 values.empty() ? nullptr : &values.front().value);
    }
}

// By parquet::Type.
constexpr void (*leaf_writers[])(pq::ColumnWriter&, const leaf_values&) = {
    write_leaf<pq::BoolWriter>,      write_leaf<pq::Int32Writer>,
    write_leaf<pq::Int64Writer>,     nullptr,
    write_leaf<pq::FloatWriter>,     write_leaf<pq::DoubleWriter>,
    write_leaf<pq::ByteArrayWriter>, write_leaf<pq::FixedLenByteArrayWriter>};

template <class Real>
bool has_nan(const leaf_values& leaf) {
    Real value = 0;
    for (std::size_t at = 0; at < leaf.values.size() && !std::isnan(value); at += sizeof(value))
        read_value(&leaf.values[at], 0, value);
    return std::isnan(value);
}

class string_stream final : public arrow::io::OutputStream {
  public:
    std::string* out = nullptr;  // null: the file is abandoned

    arrow::Status Write(const void* data, std::int64_t size) override {
        if (out != nullptr)
            out->append(static_cast<const char*>(data), static_cast<std::size_t>(size));
        position_ += size;
        return arrow::Status::OK();
    }
    arrow::Result<std::int64_t> Tell() const override { return position_; }
    arrow::Status Close() override { return arrow::Status::OK(); }
    bool closed() const override { return false; }

  private:
    std::int64_t position_ = 0;
};

class arrow_writer final : public writer {
  public:
    arrow_writer(std::span<const column> columns, codec packing)
        : columns_(columns.begin(), columns.end()), packing_(packing) {}

    std::expected<void, std::string> write_row_group(const column_batch& rows,
                                                     std::string& out) override {
        return guarded(out, [&] {
            omit_statistics_with_nan(rows);
            auto& group = *file_->AppendRowGroup();
            for (const auto& leaf : rows.leaves) {
                auto& next = *group.NextColumn();
                leaf_writers[next.type()](next, leaf);
            }
            group.Close();
        });
    }
    std::expected<void, std::string> finish(std::string& out) override {
        return guarded(out, [&] { file_->Close(); });
    }

  private:
    std::expected<void, std::string> guarded(std::string& out, const auto& work) {
        std::expected<void, std::string> outcome;
        stream_->out = &out;
        try {
            if (!file_) open();
            work();
        } catch (const std::exception& thrown) {
            outcome = std::unexpected(std::string("cannot write Parquet: ") + thrown.what());
        }
        stream_->out = nullptr;
        return outcome;
    }

    // Minimum and maximum leave out NaN, so DuckDB would skip its rows. The library has no setting
    // for one row group, but reads the file's properties again for each.
    void omit_statistics_with_nan(const column_batch& rows) {
        auto properties = usual_properties();
        for (std::size_t index = 0; index < rows.leaves.size(); ++index) {
            const auto& leaf = rows.leaves[index];
            const auto& type = *file_->schema()->Column(static_cast<int>(index));
            if ((type.physical_type() == pq::Type::FLOAT && has_nan<float>(leaf)) ||
                (type.physical_type() == pq::Type::DOUBLE && has_nan<double>(leaf)))
                properties.disable_statistics(type.path());
        }
        *file_->properties() = *properties.build();
    }

    pq::WriterProperties::Builder usual_properties() const {
        constexpr pq::Compression::type codecs[] = {pq::Compression::UNCOMPRESSED,
                                                    pq::Compression::SNAPPY, pq::Compression::GZIP,
                                                    pq::Compression::ZSTD};
        pq::WriterProperties::Builder properties;
        // Arrow's allocator would keep freed memory apart from the program's.
        properties.memory_pool(arrow::system_memory_pool());
        properties.compression(codecs[static_cast<std::size_t>(packing_)]);
        // Each row group fills a dictionary in vain if a column's values do not repeat.
        properties.dictionary_pagesize_limit(dictionary_bytes_max);
        if (packing_ == codec::gzip) properties.compression_level(6);
        return properties;
    }

    void open() {
        pq::schema::NodeVector fields;
        for (const auto& each : std::exchange(columns_, {}))
            fields.push_back(each.is_required && each.children.empty()
                                 ? node_of(each, pq::Repetition::REQUIRED)
                                 : node_of(each));
        const auto root = GroupNode::Make("schema", pq::Repetition::REQUIRED, fields);
        file_ = pq::ParquetFileWriter::Open(stream_, std::static_pointer_cast<GroupNode>(root),
                                            usual_properties().build());
    }

    std::vector<column> columns_;
    codec packing_;
    std::shared_ptr<string_stream> stream_ = std::make_shared<string_stream>();
    std::unique_ptr<pq::ParquetFileWriter> file_;
};

std::unique_ptr<writer> make_writer(std::span<const column> columns, codec packing) {
    return std::make_unique<arrow_writer>(columns, packing);
}

}  // namespace

extern "C" [[gnu::visibility("default")]] const library weir_parquet_library = {
    base::version, make_writer, open_reader};

}  // namespace weir::connect::files::parquet
