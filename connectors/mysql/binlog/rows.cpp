#include "connectors/mysql/binlog/rows.hpp"

#include <algorithm>
#include <bit>

#include "connectors/mysql/binlog/compression.hpp"
#include "connectors/mysql/values/binary_json.hpp"
#include "connectors/mysql/values/packed.hpp"

namespace weir::connectors::mysql {
namespace {

// The first of each three types that stand for write, update and delete; nothing for other events.
std::optional<event_type> first_of_family(event_type type) {
    using enum event_type;
    for (const auto first :
         {write_rows, write_rows_1, compressed_write_rows_1, compressed_write_rows}) {
        if (type >= first && std::to_underlying(type) < std::to_underlying(first) + 3) return first;
    }
    return type == partial_update_rows ? std::optional(write_rows) : std::nullopt;
}

bool has_all_bits(std::string_view bitmap, std::uint64_t count) {
    for (std::uint64_t index = 0; index < count; ++index) {
        if (!has_bit(bitmap, index)) return false;
    }
    return true;
}

}  // namespace

bool is_rows_event(event_type type) {
    return first_of_family(type).has_value();
}

std::optional<rows_event> read_rows_event(const event& from) {
    using enum event_type;
    constexpr cdc::operation operations[] = {cdc::operation::create, cdc::operation::update,
                                             cdc::operation::remove};
    constexpr unsigned logged_cascades_flag = 16;  // from MySQL 9.6; replicas keep it
    const auto family = first_of_family(from.type);
    if (!family) return std::nullopt;
    rows_event out;
    out.has_json_changes = from.type == partial_update_rows;
    out.op = operations[out.has_json_changes
                            ? 1
                            : std::to_underlying(from.type) - std::to_underlying(*family)];
    out.is_compressed = *family >= compressed_write_rows_1;
    byte_reader body(from.body);
    out.table_id = body.little(table_id_size);
    const auto flags = body.little(2);
    out.ends_statement = (flags & 1U) != 0;
    // The flag for foreign_key_checks = 0 is ignored, because a trigger may change that variable.
    out.may_omit_cascades = (flags & logged_cascades_flag) == 0;
    // The size of the extra data includes its own two bytes.
    if (*family == write_rows || *family == compressed_write_rows) body.take(body.little(2) - 2);
    out.column_count = body.packed();
    for (int image = out.op == cdc::operation::update ? 2 : 1; image > 0; --image)
        out.has_all_columns &=
            has_all_bits(body.take((out.column_count + 7) / 8), out.column_count);
    out.rows = body.rest();
    return body.has_failed() ? std::nullopt : std::optional(out);
}

bool row_cursor::open(const rows_event& rows, const row_layout& layout) {
    layout_ = &layout;
    event_ = rows;
    from_ = byte_reader({});
    if (rows.column_count != layout.stored.size() || !rows.has_all_columns) return false;
    if (rows.is_compressed && !inflate_sized(rows.rows, inflated_)) return false;
    from_ = byte_reader(rows.is_compressed ? inflated_ : rows.rows);
    const auto count = layout.definition.columns.size();
    before_.resize(rows.op == cdc::operation::create ? 0 : count);
    after_.resize(rows.op == cdc::operation::remove ? 0 : count);
    documents_.assign(layout.stored.size(), {});
    stored_texts_.assign(count, {});
    former_texts_.assign(count, {});
    return true;
}

bool row_cursor::next() {
    memory_.clear();
    flaws_.has_ambiguous_key = false;
    if (event_.op != cdc::operation::create) read_image(before_, false);
    stored_texts_.swap(former_texts_);
    if (!flaws_.lossy_columns.empty()) flaws_.lossy_columns.clear();
    if (event_.op != cdc::operation::remove) read_image(after_, event_.has_json_changes);
    return !from_.has_failed();
}

bool row_cursor::has_changed(std::size_t column) const {
    const auto& before = before_[column];
    const auto& after = after_[column];
    if (before.is != after.is || before.data != after.data) return true;
    return after.is == cdc::cell::kind::text && former_texts_[column] != stored_texts_[column];
}

void row_cursor::read_image(std::vector<cdc::cell>& into, bool may_have_changes) {
    const auto& stored = layout_->stored;
    // A bit for each JSON column says whether it has changes in place of its value.
    std::string_view changed;
    if (may_have_changes && (from_.packed() & 1U) != 0)
        changed = from_.take(
            (std::ranges::count(stored, storage_type::json, &mapped_column::type) + 7) / 8);
    const auto nulls = from_.take((stored.size() + 7) / 8);
    for (std::size_t index = 0, json_count = 0; index < stored.size(); ++index) {
        const bool is_change =
            stored[index].type == storage_type::json && has_bit(changed, json_count++);
        const bool is_null = has_bit(nulls, index);
        if (index >= into.size())
            from_.take(is_null ? 0 : stored[index].size);
        else if (is_null)
            into[index] = {};
        else
            into[index] = {cdc::cell::kind::text, read_value(index, is_change)};
    }
}

std::string_view row_cursor::read_value(std::size_t index, bool is_change) {
    using enum storage_type;
    const auto& stored = layout_->stored[index];
    const auto& column = layout_->definition.columns[index];
    switch (stored.type) {
        case tiny:
        case small:
        case medium:
        case integer:
        case big: {
            const auto sign = column.is_unsigned ? 0 : std::uint64_t{1} << (8 * stored.size - 1);
            return integer_text((from_.little(stored.size) ^ sign) - sign, column.is_unsigned,
                                memory_);
        }
        case year: {
            const auto since_1900 = from_.byte();
            return integer_text(since_1900 == 0 ? 0 : 1900U + since_1900, true, memory_);
        }
        case float32:
        case float64: {
            const double value =
                stored.type == float32
                    ? std::bit_cast<float>(static_cast<std::uint32_t>(from_.little(4)))
                    : std::bit_cast<double>(from_.little(8));
            const bool drops_sign = value == 0 && !layout_->keeps_negative_zero;
            return real_text(drops_sign ? 0 : value, column.kind, memory_);
        }
        case decimal:
            return read_decimal(from_, stored.size, stored.scale, memory_);
        case bit:
            return bit_text(from_.big((stored.size + 7) / 8), stored.size, memory_);
        case date:
            return moment_text(read_date(from_), column.kind, memory_);
        case time:
            return moment_text(read_time(from_, stored.scale), column.kind, memory_);
        case datetime:
            return moment_text(read_datetime(from_, stored.scale), column.kind, memory_);
        case timestamp:
            return moment_text(read_timestamp(from_, stored.scale), column.kind, memory_);
        case enumeration:
        case set:
            return read_labels(index);
        case json:
            return read_json(index, is_change);
        default:
            return read_string(index);
    }
}

std::string_view row_cursor::read_string(std::size_t index) {
    using enum storage_type;
    const auto& stored = layout_->stored[index];
    const bool is_short =
        stored.type == varchar || stored.type == fixed_string || stored.type == compressed_varchar;
    auto bytes = from_.take(from_.little(!is_short ? stored.size : stored.size < 256 ? 1 : 2));
    if ((stored.type == compressed_varchar || stored.type == compressed_blob) && !bytes.empty()) {
        std::string plain;
        if (bytes.front() != 0 && !inflate_sized(bytes, plain)) from_.fail();
        bytes = bytes.front() == 0 ? bytes.substr(1) : memory_.copy(plain);
    }
    if (const auto* letters = layout_->charsets[index]) {
        stored_texts_[index] = bytes;
        bool is_lossy = false;
        const auto converted = letters->to_utf8(bytes, memory_, &is_lossy);
        if (is_lossy) flaws_.lossy_columns.insert(index);
        if (converted.data() != bytes.data() && std::ranges::count(layout_->record_key, index) > 0)
            flaws_.has_ambiguous_key |= letters->is_ambiguous(bytes);
        return converted;
    }
    // The binlog omits the zeros at the end of BINARY(n).
    if (stored.type == fixed_string && bytes.size() < stored.size)
        bytes = memory_.copy(std::string(bytes).append(stored.size - bytes.size(), '\0'));
    const auto text = bytes_text(bytes, layout_->definition.columns[index].kind, memory_);
    if (!text) from_.fail();
    return text.value_or("");
}

std::string_view row_cursor::read_json(std::size_t index, bool is_change) {
    const auto bytes = from_.take(from_.little(layout_->stored[index].size));
    if (!is_change) documents_[index] = bytes;
    bool is_lossy = false;
    const auto text = json_text(documents_[index], is_change ? bytes : "", is_lossy);
    if (!text) from_.fail();
    if (is_lossy) flaws_.lossy_columns.insert(index);
    return text ? memory_.copy(*text) : "";
}

std::string_view row_cursor::take_label(std::size_t index, std::size_t label) {
    const auto& text = layout_->definition.columns[index].labels[label];
    const auto& stored = layout_->stored[index].labels;
    const auto* letters = layout_->charsets[index];
    // The last byte of U+FFFD is BD.
    if (letters == nullptr || label >= stored.size() || text.find_first_of("?\xbd") == text.npos)
        return text;
    bool is_lossy = false;
    (void)letters->to_utf8(stored[label], memory_, &is_lossy);
    if (is_lossy) flaws_.lossy_columns.insert(index);
    return text;
}

std::string_view row_cursor::read_labels(std::size_t index) {
    const auto& stored = layout_->stored[index];
    const auto& labels = layout_->definition.columns[index].labels;
    auto number = from_.little(stored.size);
    if (stored.type == storage_type::enumeration) {
        if (number > labels.size()) from_.fail();
        // An invalid value has the number 0, and the same text as an empty label.
        if (number == 0 && std::ranges::count(layout_->record_key, index) > 0)
            flaws_.has_ambiguous_key |= std::ranges::count(labels, "") > 0;
        return number == 0 || number > labels.size() ? "" : take_label(index, number - 1);
    }
    std::string out;
    for (std::size_t bit = 0; bit < labels.size() && number != 0; ++bit, number >>= 1U) {
        if ((number & 1U) != 0) out.append(out.empty() ? "" : ",").append(take_label(index, bit));
    }
    return memory_.copy(out);
}

}  // namespace weir::connectors::mysql
