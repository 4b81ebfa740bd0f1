#include "connect/files/parquet/reader.hpp"

#include <arrow/buffer.h>
#include <arrow/io/interfaces.h>
#include <arrow/memory_pool.h>
#include <parquet/column_reader.h>
#include <parquet/file_reader.h>

#include <algorithm>
#include <map>
#include <stdexcept>

namespace weir::connect::files::parquet {
namespace {

namespace pq = ::parquet;
using file_node = pq::schema::Node;

constexpr std::int64_t decoded_entries = 2048;
constexpr std::int64_t batch_rows_max = 4096;
constexpr std::int64_t batch_bytes = 4 << 20;

class function_file final : public arrow::io::RandomAccessFile {
  public:
    function_file(read_function read, std::uint64_t size)
        : read_(std::move(read)), size_(static_cast<std::int64_t>(size)) {}

    arrow::Result<std::shared_ptr<arrow::Buffer>> Read(std::int64_t size) override {
        size = std::min(size, size_ - position_);
        if (size <= 0) return arrow::Buffer::FromString({});
        auto bytes = read_(static_cast<std::uint64_t>(position_), static_cast<std::uint64_t>(size));
        if (!bytes) return arrow::Status::IOError(bytes.error());
        position_ += size;
        return arrow::Buffer::FromString(std::move(*bytes));
    }
    arrow::Result<std::int64_t> Read(std::int64_t size, void* out) override {
        const auto bytes = Read(size);
        if (!bytes.ok()) return bytes.status();
        std::copy_n((*bytes)->data(), (*bytes)->size(), static_cast<std::uint8_t*>(out));
        return (*bytes)->size();
    }
    arrow::Status Seek(std::int64_t position) override {
        position_ = position;
        return arrow::Status::OK();
    }
    arrow::Result<std::int64_t> GetSize() override { return size_; }
    arrow::Result<std::int64_t> Tell() const override { return position_; }
    arrow::Status Close() override { return arrow::Status::OK(); }
    bool closed() const override { return false; }

  private:
    read_function read_;
    std::int64_t size_;
    std::int64_t position_ = 0;
};

// How the entries of a leaf in the file become those of a leaf in a batch.
struct leaf_plan {
    column to;
    std::vector<char> levels = {};  // by the file's definition level
    bool repeats = false;
    // Below the maximum if the leaf is missing, and only the levels of a sibling are read.
    int repetition_max = INT16_MAX;
    bool has_values = true;
};

class leaf_reader {
  public:
    virtual ~leaf_reader() = default;
    virtual void read(std::int64_t rows, leaf_values& out) = 0;
};

class null_reader final : public leaf_reader {
  public:
    explicit null_reader(bool repeats) : entry_bytes_(repeats ? 2 : 1) {}
    void read(std::int64_t rows, leaf_values& out) override {
        out.levels.append(static_cast<std::size_t>(rows) * entry_bytes_, '\0');
    }

  private:
    std::size_t entry_bytes_;
};

void append_bytes(std::string_view bytes, const column& to, std::string& out) {
    if (to.kind != column_kind::decimal) return append_sized(bytes, out);
    if (bytes.empty() || bytes.size() > sizeof(__int128))
        throw std::runtime_error("a decimal of column " + to.name + " has an invalid size");
    append_unscaled(unscaled_of(bytes), to.precision, out);
}

template <class Value>
void append_value(const Value& value, int size, const column& to, std::string& out) {
    if constexpr (std::is_same_v<Value, pq::ByteArray>) {
        append_bytes({reinterpret_cast<const char*>(value.ptr), value.len}, to, out);
    } else if constexpr (std::is_same_v<Value, pq::FixedLenByteArray>) {
        append_bytes({reinterpret_cast<const char*>(value.ptr), static_cast<std::size_t>(size)}, to,
                     out);
    } else if constexpr (std::is_same_v<Value, float>) {
        to.kind == column_kind::float64 ? append_number(double{value}, out)
                                        : append_number(value, out);
    } else if constexpr (std::is_same_v<Value, double> || std::is_same_v<Value, bool>) {
        append_number(value, out);
    } else if (to.kind == column_kind::decimal) {
        append_unscaled(value, to.precision, out);
    } else {
        to.kind == column_kind::int64 ? append_number(std::int64_t{value}, out)
                                      : append_number(value, out);
    }
}

template <class Reader>
class typed_reader final : public leaf_reader {
  public:
    typed_reader(std::shared_ptr<pq::ColumnReader> from, leaf_plan plan)
        : from_(std::move(from)), plan_(std::move(plan)) {}

    void read(std::int64_t rows, leaf_values& out) override {
        const int present = from_->descr()->max_definition_level();
        const int size = from_->descr()->type_length();
        for (; entry_ < entry_count_ || decode(); ++entry_) {
            const auto repetition = repetitions_[entry_];
            if (repetition == 0 && rows-- == 0) return;
            const auto definition = definitions_[entry_];
            if (repetition > plan_.repetition_max) continue;
            out.levels += plan_.levels.at(static_cast<std::size_t>(definition));
            if (plan_.repeats) out.levels += static_cast<char>(repetition);
            if (plan_.has_values && definition == present)
                append_value(values_.at(value_++), size, plan_.to, out.values);
        }
        if (rows > 0) throw std::runtime_error("column " + plan_.to.name + " ends early");
    }

  private:
    // The library leaves the levels of a required column at 0.
    bool decode() {
        std::int64_t value_count = 0;
        entry_count_ = static_cast<std::size_t>(static_cast<Reader&>(*from_).ReadBatch(
            decoded_entries, definitions_.data(), repetitions_.data(), values_.data(),
            &value_count));
        entry_ = value_ = 0;
        return entry_count_ > 0;
    }

    std::shared_ptr<pq::ColumnReader> from_;
    leaf_plan plan_;
    std::array<std::int16_t, decoded_entries> definitions_{};
    std::array<std::int16_t, decoded_entries> repetitions_{};
    std::array<typename Reader::T, decoded_entries> values_{};
    std::size_t entry_ = 0;
    std::size_t entry_count_ = 0;
    std::size_t value_ = 0;
};

template <class Reader>
std::unique_ptr<leaf_reader> make_reader(std::shared_ptr<pq::ColumnReader> from, leaf_plan plan) {
    return std::make_unique<typed_reader<Reader>>(std::move(from), std::move(plan));
}

// By parquet::Type.
constexpr decltype(&make_reader<pq::BoolReader>) reader_makers[] = {
    make_reader<pq::BoolReader>,      make_reader<pq::Int32Reader>,
    make_reader<pq::Int64Reader>,     nullptr,
    make_reader<pq::FloatReader>,     make_reader<pq::DoubleReader>,
    make_reader<pq::ByteArrayReader>, make_reader<pq::FixedLenByteArrayReader>};

bool can_read(const pq::ColumnDescriptor& from, const column& to) {
    const auto type = from.physical_type();
    const auto& logical = *from.logical_type();
    switch (to.kind) {
        case column_kind::boolean:
            return type == pq::Type::BOOLEAN;
        case column_kind::int32:
        case column_kind::date:
            return type == pq::Type::INT32;
        case column_kind::int64:
            return type == pq::Type::INT32 || type == pq::Type::INT64;
        case column_kind::float32:
            return type == pq::Type::FLOAT;
        case column_kind::float64:
            return type == pq::Type::FLOAT || type == pq::Type::DOUBLE;
        case column_kind::decimal:
            return logical.is_decimal() && from.type_scale() == to.scale;
        case column_kind::timestamp:
        case column_kind::timestamptz:
            return logical.is_timestamp() &&
                   static_cast<const pq::TimestampLogicalType&>(logical).time_unit() ==
                       pq::LogicalType::TimeUnit::MICROS;
        default:
            return type == pq::Type::BYTE_ARRAY;
    }
}

// For each definition level of the node in the file, the level that a batch has. The size is the
// file's maximum plus one.
std::vector<char> levels_of(const file_node& node) {
    if (node.parent() == nullptr) return {0};
    auto out = levels_of(*node.parent());
    if (!node.is_required()) out.push_back(out.back());
    const auto* outer = node.parent()->parent();
    const bool is_key =
        node.is_required() && outer != nullptr && outer->logical_type()->is_map() &&
        static_cast<const pq::schema::GroupNode*>(node.parent())->field(0).get() == &node;
    if (!is_key) ++out.back();
    return out;
}

class arrow_reader final : public reader {
  public:
    explicit arrow_reader(std::unique_ptr<pq::ParquetFileReader> file) : file_(std::move(file)) {
        for (int index = 0; index < schema().num_columns(); ++index) {
            const auto* node = schema().Column(index)->schema_node().get();
            for (; node->parent() != nullptr; node = node->parent())
                nodes_.try_emplace(node->field_id(), node, index);
        }
        nodes_.erase(-1);
        if (nodes_.empty()) throw std::runtime_error("its columns have no field IDs");
    }

    std::vector<std::uint64_t> group_sizes() const override {
        std::vector<std::uint64_t> out(
            static_cast<std::size_t>(file_->metadata()->num_row_groups()));
        for (int index = 0; auto& each : out)
            each = static_cast<std::uint64_t>(file_->metadata()->RowGroup(index++)->num_rows());
        return out;
    }

    std::expected<void, std::string> select(std::size_t group,
                                            std::span<const column> columns) override try {
        leaves_.clear();
        group_ = file_->RowGroup(static_cast<int>(group));
        rows_left_ = group_->metadata()->num_rows();
        const auto row_bytes =
            group_->metadata()->total_byte_size() / std::max<std::int64_t>(rows_left_, 1);
        batch_rows_ = std::clamp<std::int64_t>(batch_bytes / std::max<std::int64_t>(row_bytes, 1),
                                               1, batch_rows_max);
        for (const auto& each : columns)
            add_leaves(each, {});
        return {};
    } catch (const std::exception& thrown) {
        return std::unexpected(thrown.what());
    }

    std::expected<void, std::string> next(column_batch& into) override try {
        const auto rows = std::clamp<std::int64_t>(rows_left_, 0, batch_rows_);
        rows_left_ -= rows;
        into.row_count = static_cast<std::uint64_t>(rows);
        into.leaves.resize(leaves_.size());
        for (std::size_t index = 0; index < leaves_.size(); ++index) {
            into.leaves[index].levels.clear();
            into.leaves[index].values.clear();
            leaves_[index]->read(rows, into.leaves[index]);
        }
        return {};
    } catch (const std::exception& thrown) {
        return std::unexpected(thrown.what());
    }

  private:
    struct found_node {
        const file_node* node = nullptr;
        int first_leaf = 0;
    };
    struct ancestry {
        found_node nearest;  // the innermost ancestor that the file has
        int nearest_depth = 0;
        int depth = 0;  // the lists and maps around a column
    };

    const pq::SchemaDescriptor& schema() const { return *file_->metadata()->schema(); }

    void add_leaves(const column& to, ancestry above) {
        const auto found = nodes_.find(to.id);
        if (found != nodes_.end()) above = {found->second, above.depth, above.depth};
        if (to.kind == column_kind::list || to.kind == column_kind::map) ++above.depth;
        for (const auto& each : to.children)
            add_leaves(each, above);
        if (!to.children.empty()) return;
        if (above.nearest.node == nullptr)
            return leaves_.push_back(std::make_unique<null_reader>(above.depth > 0));
        const auto& from = *schema().Column(above.nearest.first_leaf);
        leaf_plan plan{to, levels_of(*from.schema_node()), above.depth > 0};
        if (found == nodes_.end()) {
            plan.repetition_max = above.nearest_depth;
            plan.has_values = false;
            for (const char level_max = levels_of(*above.nearest.node).back();
                 auto& each : plan.levels)
                each = std::min(each, level_max);
        }
        const auto make = from.physical_type() <= pq::Type::FIXED_LEN_BYTE_ARRAY
                              ? reader_makers[from.physical_type()]
                              : nullptr;
        const bool has_shape =
            above.nearest.node->is_primitive() && from.max_repetition_level() == above.depth;
        if (make == nullptr || (plan.has_values && !(has_shape && can_read(from, to))))
            throw std::runtime_error("column " + to.name + " is not stored as " + type_name(to));
        leaves_.push_back(make(group_->Column(above.nearest.first_leaf), std::move(plan)));
    }

    std::unique_ptr<pq::ParquetFileReader> file_;
    std::map<int, found_node> nodes_;  // by field ID
    std::shared_ptr<pq::RowGroupReader> group_;
    std::vector<std::unique_ptr<leaf_reader>> leaves_;
    std::int64_t rows_left_ = 0;
    std::int64_t batch_rows_ = 0;
};

}  // namespace

std::expected<std::unique_ptr<reader>, std::string> open_reader(read_function read,
                                                                std::uint64_t size_bytes) try {
    return std::make_unique<arrow_reader>(
        pq::ParquetFileReader::Open(std::make_shared<function_file>(std::move(read), size_bytes),
                                    pq::ReaderProperties(arrow::system_memory_pool())));
} catch (const std::exception& thrown) {
    return std::unexpected(thrown.what());
}

}  // namespace weir::connect::files::parquet
