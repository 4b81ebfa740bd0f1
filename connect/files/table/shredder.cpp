#include "connect/files/table/shredder.hpp"

#include <algorithm>

#include "connect/data/array_reader.hpp"

namespace weir::connect::files {
namespace {

constexpr std::string_view has_dimensions = "has several dimensions or another lower bound than 1";

void plan_children(column_plan& plan, const value_source& from) {
    const auto kind = plan.to->kind;
    const bool repeats = kind != column_kind::record;
    plan.from = {.is = from.is, .scale = from.scale, .is_exact = from.is_exact};
    // A nested value that is written as JSON needs the types of its parts.
    if (plan.to->children.empty()) plan.from = from;
    plan.end_leaf = plan.first_leaf + (plan.to->children.empty() ? 1 : 0);
    for (const auto& each : plan.to->children) {
        const auto source = std::ranges::find(from.children, each.name, &value_source::name);
        column_plan child{
            .to = &each,
            .first_leaf = plan.end_leaf,
            .null_level = static_cast<std::uint8_t>(plan.null_level + (repeats ? 2 : 1)),
            .depth = static_cast<std::uint8_t>(plan.depth + (repeats ? 1 : 0)),
            .is_required = kind == column_kind::map && plan.children.empty()};
        plan_children(child, source != from.children.end() ? *source : plan.from);
        plan.end_leaf = child.end_leaf;
        plan.children.push_back(std::move(child));
    }
}

}  // namespace

column_plan plan_column(const column& to, const value_source& from, std::size_t first_leaf) {
    column_plan out{.to = &to, .first_leaf = first_leaf};
    plan_children(out, from);
    return out;
}

value_fit shredder::append(const column_plan& plan, const weir_value& value, column_batch& into) {
    into_ = &into;
    fit_ = value_fit::exact;
    if (!plan.children.empty()) {
        write(plan, value, 0);
        return fit_;
    }
    // Most columns are flat.
    auto& leaf = into.leaves[plan.first_leaf];
    const bool is_null = is_null_in(*plan.to, value);
    const auto fit =
        is_null ? value_fit::exact : converter_.append(value, plan.from, *plan.to, leaf.values);
    leaf.levels += static_cast<char>(!is_null && fit != value_fit::absent);
    why_ = converter_.why();
    return fit;
}

// Returns whether to continue.
bool shredder::note(value_fit fit, std::string_view why) {
    if (fit > fit_) {
        fit_ = fit;
        why_ = why;
    }
    return fit != value_fit::invalid;
}

void shredder::write_levels(const column_plan& plan, levels entry) {
    if (!plan.children.empty()) {
        for (const auto& each : plan.children)
            write_levels(each, entry);
        return;
    }
    auto& out = into_->leaves[plan.first_leaf].levels;
    out += static_cast<char>(entry.definition);
    if (plan.depth > 0) out += static_cast<char>(entry.repetition);
}

bool shredder::write(const column_plan& plan, const weir_value& value, std::uint8_t repetition) {
    if (value.kind == WEIR_NULL) {
        write_levels(plan, {plan.null_level, repetition});
        return !plan.is_required || note(value_fit::invalid, "has a null key");
    }
    if (plan.children.empty()) return write_scalar(plan, value, repetition);
    if (plan.to->kind == column_kind::list) return write_list(plan, value, repetition);
    return plan.to->kind == column_kind::map ? write_map(plan, value, repetition)
                                             : write_record(plan, value, repetition);
}

bool shredder::write_scalar(const column_plan& plan, const weir_value& value,
                            std::uint8_t repetition) {
    auto fit = converter_.append(value, plan.from, *plan.to, into_->leaves[plan.first_leaf].values);
    if (fit == value_fit::absent && plan.is_required) fit = value_fit::invalid;
    const int present = fit == value_fit::absent || plan.is_required ? 0 : 1;
    write_levels(plan, {static_cast<std::uint8_t>(plan.null_level + present), repetition});
    return fit == value_fit::exact || note(fit, converter_.why());
}

bool shredder::write_record(const column_plan& plan, const weir_value& value,
                            std::uint8_t repetition) {
    if (value.kind != WEIR_MAP) return note(value_fit::invalid, "is not an object");
    for (std::size_t index = 0; index < plan.children.size(); ++index) {
        const auto& child = plan.children[index];
        const bool is_in_order =
            index < value.count && data::text(value.of.items[2 * index]) == child.to->name;
        const auto* member =
            is_in_order ? &value.of.items[2 * index + 1] : data::find_field(value, child.to->name);
        if (!write(child, member != nullptr ? *member : data::make_null(), repetition))
            return false;
    }
    return true;
}

bool shredder::write_list(const column_plan& plan, const weir_value& value,
                          std::uint8_t repetition) {
    std::size_t count = 0;
    if (value.kind == WEIR_ARRAY) {
        if (!write_items(plan, value, repetition, count)) return false;
    } else if (value.kind != WEIR_STRING || !plan.from.is_exact ||
               !write_literal(plan, data::text(value), repetition, count)) {
        return note(value_fit::invalid, "is not an array");
    }
    if (count == 0)
        write_levels(plan, {static_cast<std::uint8_t>(plan.null_level + 1), repetition});
    return true;
}

bool shredder::write_items(const column_plan& list, const weir_value& array,
                           std::uint8_t& repetition, std::size_t& count) {
    const auto& element = list.children.front();
    const bool holds_arrays = !element.children.empty() || element.to->kind == column_kind::json;
    for (const auto& each : data::items(array)) {
        if (each.kind == WEIR_ARRAY && !holds_arrays) {
            note(value_fit::nearest, has_dimensions);
            if (!write_items(list, each, repetition, count)) return false;
            continue;
        }
        ++count;
        if (!write(element, each, std::exchange(repetition, element.depth))) return false;
    }
    return true;
}

bool shredder::write_literal(const column_plan& list, std::string_view text,
                             std::uint8_t& repetition, std::size_t& count) {
    using part = data::array_reader::part;
    const data::arena::scope freed(memory_);
    const auto& element = list.children.front();
    data::array_reader items(text);
    if (items.dimensions() > 1 || text.starts_with('[')) note(value_fit::nearest, has_dimensions);
    for (std::string_view item;;) {
        const auto next = items.next(memory_, item);
        if (next == part::end || next == part::wrong) return next == part::end;
        if (next == part::open || next == part::close) continue;
        ++count;
        const auto value = next == part::null ? data::make_null() : data::make_string(item);
        if (!write(element, value, std::exchange(repetition, element.depth))) return false;
    }
}

// A map whose keys are not strings is an array of pairs.
bool shredder::write_map(const column_plan& plan, const weir_value& value,
                         std::uint8_t repetition) {
    constexpr std::string_view no_map = "is not a map";
    if (value.kind != WEIR_MAP && value.kind != WEIR_ARRAY) return note(value_fit::invalid, no_map);
    if (value.count == 0)
        write_levels(plan, {static_cast<std::uint8_t>(plan.null_level + 1), repetition});
    for (std::size_t index = 0; index < value.count; ++index) {
        const auto* pair = value.of.items + (value.kind == WEIR_MAP ? 2 * index : index);
        if (value.kind == WEIR_ARRAY) {
            if (pair->kind != WEIR_ARRAY || pair->count != 2)
                return note(value_fit::invalid, no_map);
            pair = pair->of.items;
        }
        if (!write(plan.children[0], pair[0], repetition) ||
            !write(plan.children[1], pair[1], repetition))
            return false;
        repetition = plan.children[0].depth;
    }
    return true;
}

}  // namespace weir::connect::files
