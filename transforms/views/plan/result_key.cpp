#include "transforms/views/plan/result_key.hpp"

#include <algorithm>

#include "transforms/views/plan/scan_columns.hpp"

namespace weir::transforms::views {
namespace {

struct key_choice {
    plan& all;
    planned_select& rows;
    result_plan& out;
    int at;
    const relation& yields = rows.root->yields;

    std::optional<std::string> selected_name(slot wanted) const {
        for (const auto& each : out.projection->columns()) {
            if (each.value.columns.front() == wanted) return each.name;
        }
        const auto& [type, name, origin] = all.places[wanted];
        const bool is_replaced =
            std::ranges::count(rows.columns, name, &sql::table_column::name) > 0;
        for (const auto& each : rows.columns) {
            const bool is_member =
                each.source != nullptr && each.source == origin->scan.source.get();
            if (is_member && !is_system_name(name) && !is_replaced) return name;
        }
        return std::nullopt;
    }

    // Published rows are stored by their window, so a key must not pass from one to another.
    result<void> choose_window_order(const slots& key) {
        if (out.kind != data::result_kind::windowed) return {};
        const auto& window = *yields.window;
        const auto reads = [&](const slots& bounds) {
            return std::ranges::any_of(key,
                                       [&](slot each) { return all.depends_on(each, bounds); });
        };
        out.window_order = reads(window.starts) ? window.starts.front() : window.end;
        const auto* part = out.projection->key_part();
        if (part == nullptr || window.ends.empty() || reads(window.starts) || reads(window.ends))
            return {};
        return refuse(part->at,
                      "with emit = \"changes\", _key must contain window_start or window_end");
    }

    // A column such as coalesce(a.id, b.id) stands for the key columns that it reads. Whether it
    // keeps the rows apart is checked while they are written, though only within one window.
    bool take_computed_key(const slots& key) {
        slots covered;
        for (const auto each : key) {
            const auto name = selected_name(each);
            if (name) out.key_columns.push_back({*name, each});
            if (name) covered.push_back(each);
        }
        for (const auto& column : out.projection->columns()) {
            const auto place = column.value.columns.front();
            const auto& computed = all.places[place].origin->assignments;
            const auto found = std::ranges::find(computed, place, &assignment::into);
            const auto reads = found == computed.end() ? slots() : slots_read(found->value);
            if (column.is_all || !contains_all(key, reads) || contains_all(covered, reads))
                continue;
            if (out.kind == data::result_kind::windowed &&
                (all.depends_on(place, yields.window->starts) ||
                 all.depends_on(place, yields.window->ends)))
                continue;
            out.key_columns.push_back({column.name, place});
            add_slots(covered, reads);
        }
        if (!contains_all(covered, key)) out.key_columns.clear();
        return !out.key_columns.empty();
    }

    // Such a key may repeat, so only SQL that release 96351ac has accepted gets one.
    bool may_compute_key() const {
        return std::ranges::none_of(all.nodes, [](const plan_node& each) {
            return each.kind >= plan_kind::over || each.join.is_lateral ||
                   each.join.kind == join_kind::mark;
        });
    }

    // A hash of the key that is not selected, or else of the row, with a number for each copy.
    // Events need no key, so those without one get null.
    result<void> make_up_key() {
        const bool has_key = !yields.keys.empty() && !yields.key_may_repeat;
        out.key_may_repeat = false;
        if (!has_key && out.kind == data::result_kind::stream) {
            out.record_key = all.compute(
                rows.root, sql::constant_expression(sql::text_type, at, sql::null_datum()));
            return {};
        }
        auto& node = all.add_above(rows.root, plan_kind::row_key, at);
        node.details = row_key_plan{.statement = out.number, .counts_copies = !has_key};
        node.group = has_key ? yields.keys.front() : out.columns;
        node.into = out.record_key = all.add_slot(sql::text_type, "_key", node);
        return choose_window_order({});
    }

    result<void> choose_key() {
        if (const auto* part = out.projection->key_part())
            return choose_window_order(part->columns);
        if (out.kind == data::result_kind::stream) out.record_key = yields.record_key;
        if (out.record_key != no_slot) return {};
        const auto is_selected = [&](slot each) { return selected_name(each).has_value(); };
        for (const auto& key : yields.keys) {
            if (!std::ranges::all_of(key, is_selected)) continue;
            for (const auto each : key)
                out.key_columns.push_back({*selected_name(each), each});
            out.key_may_repeat = yields.key_may_repeat;
            return choose_window_order(key);
        }
        for (const auto& key : yields.keys) {
            if (may_compute_key() && take_computed_key(key)) return choose_window_order(key);
        }
        return make_up_key();
    }
};

}  // namespace

result<void> choose_result_key(plan& in, planned_select& rows, result_plan& into, int at) {
    return key_choice{in, rows, into, at}.choose_key();
}

}  // namespace weir::transforms::views
