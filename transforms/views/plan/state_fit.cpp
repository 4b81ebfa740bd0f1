#include "transforms/views/plan/state_fit.hpp"

#include <algorithm>
#include <ranges>

namespace weir::transforms::views {
namespace {

using node_list = std::vector<const plan_node*>;

void add_storing_nodes(const plan_node& node, node_list& to) {
    if (node.stores(1) || node.kind == plan_kind::output) to.push_back(&node);
    for (const auto* each : node.inputs)
        add_storing_nodes(*each, to);
}

node_list storing_nodes(const plan& of) {
    node_list out;
    for (const auto* each : of.roots)
        add_storing_nodes(*each, out);
    return out;
}

std::vector<std::string> split_labels(const std::string& labels) {
    std::vector<std::string> out;
    for (const auto each : std::views::split(labels, ','))
        out.emplace_back(each.begin(), each.end());
    return out;
}

bool is_wider_integer(sql::type before, sql::type now) {
    using enum sql::type_id;
    if (before.is_array || now.is_array) return false;
    return (before.id == int2 && (now.id == int4 || now.id == int8)) ||
           (before.id == int4 && now.id == int8);
}

class state_comparison {
  public:
    state_comparison(const plan_change& change, key_label_map& labels)
        : change_(change),
          labels_(labels),
          was_empty_(change.before.inputs[change.input].shape.kind == input_kind::empty) {}

    bool fits(const plan_node& before, const plan_node& now) {
        if (before.kind != now.kind || before.join.method != now.join.method) return false;
        if (before.kind == plan_kind::output) return has_same_output(before, now);
        if (is_vacant(before)) return !is_total(now) && is_vacant(now);
        if (before.emits_at_close != now.emits_at_close || before.join.kind != now.join.kind)
            return false;
        const bool orders = before.kind == plan_kind::rank || before.kind == plan_kind::over ||
                            before.kind == plan_kind::first_event;
        for (std::size_t side = 0; side < before.inputs.size(); ++side) {
            if (!before.stores(side)) continue;
            const auto& [one, two] = std::pair(before.inputs[side], now.inputs[side]);
            if (one->yields.is_stream != two->yields.is_stream) return false;
            if (!fits(one->needed, two->needed, orders)) return false;
            if (!fits(before.join.keys[side], now.join.keys[side], false)) return false;
        }
        if (!fits(before.group, now.group, orders)) return false;
        return std::ranges::equal(
            before.aggregates, now.aggregates,
            [this](const auto& one, const auto& two) { return fits(one, two); });
    }

  private:
    static bool is_total(const plan_node& node) {
        return node.kind == plan_kind::aggregate && node.group.empty();
    }

    // Without the rows of the changed input.
    bool yields_nothing(const plan_node& node) const {
        if (node.kind == plan_kind::scan) {
            return node.scan.input == change_.input &&
                   (was_empty_ || !change_.before.inputs[change_.input].is_stream);
        }
        if (node.inputs.empty() || is_total(node) || node.expand.is_one_row || has_empty_set(node))
            return false;
        const auto is_empty = [this](const plan_node* each) { return yields_nothing(*each); };
        const bool is_join = node.kind == plan_kind::join;
        if (node.kind == plan_kind::union_all || (is_join && node.join.kind == join_kind::full))
            return std::ranges::all_of(node.inputs, is_empty);
        const bool needs_match =
            node.join.kind == join_kind::inner || node.join.kind == join_kind::semi;
        // The results of a lookup outlast the rows of its table.
        if (is_join && needs_match && (was_empty_ || node.join.method != join_method::lookup))
            return std::ranges::any_of(node.inputs, is_empty);
        return is_empty(node.inputs.front());
    }

    bool is_vacant(const plan_node& node) const {
        for (std::size_t side = 0; side < node.inputs.size(); ++side) {
            if (node.stores(side) && !yields_nothing(*node.inputs[side])) return false;
        }
        return !is_total(node);
    }

    bool has_same_output(const plan_node& before, const plan_node& now) const {
        if (yields_nothing(before)) return true;
        const auto& [one, two] = std::tie(*before.output, *now.output);
        const auto name = &named_slot::name;
        return one.kind == two.kind && one.key_prefix == two.key_prefix &&
               std::ranges::equal(one.key_columns, two.key_columns, {}, name, name);
    }

    bool fits(const aggregate_plan& before, const aggregate_plan& now) {
        const auto fits_order = [this](const ordered_slot& one, const ordered_slot& two) {
            return fits(slots{one.by}, slots{two.by}, true);
        };
        const auto has_same_type = [this](slot one, slot two) {
            return change_.before.places[one].type.is == change_.now.places[two].type.is;
        };
        const bool is_computed =
            before.method == aggregate_method::sum || before.method == aggregate_method::collect;
        if (is_computed && !std::ranges::equal(before.arguments, now.arguments, has_same_type))
            return false;
        return before.method == now.method && fits(before.arguments, now.arguments, true) &&
               fits(slots{before.into}, slots{now.into}, true) &&
               std::ranges::equal(before.order, now.order, fits_order);
    }

    bool fits(const slots& before, const slots& now, bool needs_order) {
        return std::ranges::equal(before, now, [&](slot one, slot two) {
            const auto& [was, is] = std::tie(change_.before.places[one], change_.now.places[two]);
            if (was.name != is.name) return false;
            // Null has the same bytes in every type.
            const bool was_null = was_empty_ && was.origin != nullptr &&
                                  was.origin->kind == plan_kind::scan &&
                                  yields_nothing(*was.origin);
            if (was_null || is_wider_integer(was.type.is, is.type.is)) return true;
            if (was.type.is.id != is.type.is.id || was.type.is.is_array != is.type.is.is_array)
                return false;
            if (was.type.labels == nullptr || is.type.labels == nullptr)
                return was.type.labels == is.type.labels;
            return fits_labels(*was.type.labels, *is.type.labels, needs_order);
        });
    }

    bool fits_labels(const std::string& before, const std::string& now, bool needs_order) {
        if (before == now) return true;
        if (needs_order && !now.starts_with(before + ',')) return false;
        const auto [known, current] = std::pair(split_labels(before), split_labels(now));
        auto stored = labels_.contains(before) ? labels_[before] : before;
        std::size_t kept = 0;
        for (const auto& each : current) {
            if (kept < known.size() && known[kept] == each) {
                ++kept;
            } else {
                stored += ',' + each;
            }
        }
        if (kept < known.size()) return false;
        const bool is_in_use = std::ranges::any_of(change_.before.places, [&](const auto& each) {
            return each.type.labels != nullptr && *each.type.labels == now;
        });
        return labels_.try_emplace(now, is_in_use ? now : stored).first->second == stored;
    }

    const plan_change& change_;
    key_label_map& labels_;
    const bool was_empty_;
};

// The first record of an input can change which input an unqualified name belongs to.
bool reads_same_columns(const plan_change& change) {
    const auto name = &input_column::name;
    for (std::size_t index = 0; index < change.before.inputs.size(); ++index) {
        const auto& [one, two] = std::tie(change.before.inputs[index], change.now.inputs[index]);
        if (index == change.input) continue;
        if (!std::ranges::is_permutation(one.columns, two.columns, {}, name, name)) return false;
    }
    return true;
}

}  // namespace

std::optional<key_label_map> fit_state(const plan_change& change, key_label_map labels) {
    state_comparison states(change, labels);
    const auto fits = [&](const plan_node* one, const plan_node* two) {
        return states.fits(*one, *two);
    };
    if (!reads_same_columns(change) ||
        !std::ranges::equal(storing_nodes(change.before), storing_nodes(change.now), fits))
        return std::nullopt;
    return labels;
}

}  // namespace weir::transforms::views
