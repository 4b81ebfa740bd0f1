#include "connectors/iceberg/rows/cell_maker.hpp"

namespace weir::connectors::iceberg {
namespace {

bool is_flat_list(const column& of) {
    return of.kind == column_kind::list && of.children.front().children.empty();
}

}  // namespace

std::vector<std::optional<std::string>> element_texts(const column& list, std::string_view cell) {
    const auto& element = list.children.front();
    const auto levels = take_value(cell, 0);
    auto values = take_value(cell, 0);
    std::vector<std::optional<std::string>> out;
    // Level 1 is an empty list, 2 a null element, and 3 a value.
    for (std::size_t at = 0; at < levels.size() && levels[at] > 1; at += 2) {
        auto& text = out.emplace_back();
        if (levels[at] > 2) text = cell_text(element, take_value(values, fixed_bytes(element)));
    }
    return out;
}

value_fit cell_maker::make(const column_plan& plan, const weir_value& value, data::arena& memory,
                           sink_cell& out) {
    out = null_cell;
    if (is_null_in(*plan.to, value)) return value_fit::exact;
    if (plan.children.empty()) {
        flat_.clear();
        const auto fit = converter_.append(value, plan.from, *plan.to, flat_);
        why_ = converter_.why();
        const auto skipped = plan.to->kind >= column_kind::string ? sizeof(std::uint32_t) : 0;
        if (fit <= value_fit::nearest)
            out = sink_cell::of(memory.copy(std::string_view(flat_).substr(skipped)));
        return fit;
    }
    nested_.leaves.resize(plan.end_leaf);
    for (auto& each : nested_.leaves) {
        each.levels.clear();
        each.values.clear();
    }
    const auto fit = shredder_.append(plan, value, nested_);
    why_ = shredder_.why();
    if (fit != value_fit::invalid) out = nested_cell(nested_.leaves, memory);
    return fit;
}

value_fit cell_maker::make_exact(const column_plan& plan, const weir_value& value,
                                 data::arena& memory, sink_cell& out) {
    const auto fit = make(plan, value, memory, out);
    if (fit != value_fit::exact || data::is_null(value) ||
        !converter_.loses_digits(value, plan.from, *plan.to))
        return fit;
    why_ = converter_.why();
    return value_fit::nearest;
}

value_fit cell_maker::parse(std::string_view text, const column& to, data::arena& memory,
                            sink_cell& out) {
    const value_source source{.is = data::encoding::json_text, .is_exact = true};
    return make(plan_column(to, source, 0), data::make_string(text), memory, out);
}

value_fit cell_maker::convert(sink_cell cell, const column& from, const column& to,
                              data::arena& memory, sink_cell& out) {
    out = null_cell;
    if (cell.is != cell_state::text) return value_fit::exact;
    if (from.children.empty()) return parse(cell_text(from, cell.text()), to, memory, out);
    why_ = "has another structure";
    if (!is_flat_list(from) || !is_flat_list(to)) return value_fit::invalid;
    const auto texts = element_texts(from, cell.text());
    std::vector<weir_value> items;
    items.reserve(texts.size());
    for (const auto& each : texts)
        items.push_back(each ? data::make_string(*each) : data::make_null());
    return make(plan_column(to, {.is = data::encoding::json_text, .is_exact = true}, 0),
                data::make_array(items), memory, out);
}

}  // namespace weir::connectors::iceberg
