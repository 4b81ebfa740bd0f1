#include "transforms/views/input/row_reader.hpp"

namespace weir::transforms::views {

result<laid_out_row> row_reader::decode(const input_record& record, data::arena& memory) {
    forget_errors();
    const auto& schema = record.value.schema ? record.value.schema : tracker_.shape.schema;
    if (last_ == nullptr || last_->row.schema() != schema) last_ = &reader_for(schema);
    auto& row = last_->row;
    if (auto loaded = row.load(record.value, record.value.row, memory); !loaded)
        return std::unexpected(std::move(loaded.error()));
    for (const auto each : last_->key_cells) {
        if (record.key == nullptr || row.member(each) != nullptr) continue;
        const auto* found = sql::json_member(*record.key, row.column_name(each));
        if (found != nullptr && found->kind != WEIR_NULL)
            row.cells()[each] = sql::json_datum(*found);
    }
    return laid_out_row{last_->layout, row.cells()};
}

std::span<const datum> row_reader::convert(const laid_out_row& row, data::arena& memory) {
    const auto& layout = *row.layout;
    if (layout.is_as_wanted) return row.cells;
    const auto out = memory.take_array<datum>(layout.places.size());
    for (std::size_t index = 0; index < out.size(); ++index) {
        const auto place = layout.places[index];
        const auto& wanted = use_->columns[index];
        if (place >= row.cells.size()) {
            out[index] = absent_cell(wanted, memory);
        } else if (layout.types[place].is == wanted.type.is && !layout.scales[index]) {
            out[index] = row.cells[place];
        } else {
            out[index] = converted_cell(row, index, memory);
        }
    }
    return out;
}

const row_layout* row_reader::layout(std::int64_t number) const {
    const auto index = static_cast<std::size_t>(number);
    return index < layouts_.size() ? &layouts_[index] : nullptr;
}

}  // namespace weir::transforms::views
