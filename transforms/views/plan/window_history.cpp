#include "transforms/views/plan/window_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "base/text/numbers.hpp"

namespace weir::transforms::views {
namespace {

bool is_closing_window(const plan_node& node) {
    return node.rejects_late && (node.kind == plan_kind::window || node.kind == plan_kind::session);
}

// FORMAT.md specifies it. Empty for any other node.
std::string moving_text(const plan_node& node) {
    if (is_interval_join(node))
        return fmt::format("join {} {}", node.join.low_us, node.join.high_us);
    if (!is_closing_window(node) || !node.window.spec.is_session) return {};
    std::string out = "session";
    for (const auto& each : node.window.former_gaps)
        out += fmt::format(" {} {}", each.gap_us, each.until_us);
    return fmt::format("{} {}", out, node.window.spec.size_us);
}

// Never empty.
std::vector<std::int64_t> numbers_of(std::string_view text) {
    std::vector<std::int64_t> out;
    for (const auto word : std::views::split(text, ' ')) {
        const auto number = base::parse_number<std::int64_t>({word.begin(), word.end()});
        if (number) out.push_back(*number);
    }
    if (out.empty()) out.push_back(0);
    return out;
}

bool is_session_text(std::string_view text) {
    return !text.starts_with("join");
}

bool has_same_bounds(const plan_node& node, std::string_view text) {
    if (is_interval_join(node)) return text == moving_text(node);
    return is_session_text(text) && numbers_of(text).back() == node.window.spec.size_us;
}

bool contains_node(const plan_node& tree, const plan_node& node) {
    return &tree == &node || std::ranges::any_of(tree.inputs, [&](const plan_node* each) {
        return contains_node(*each, node);
    });
}

bool feeds_stream(const plan& in, const plan_node& node) {
    return std::ranges::any_of(in.roots, [&](const plan_node* each) {
        return each->output->kind == data::result_kind::stream && contains_node(*each, node);
    });
}

void take_former_bounds(plan_node& node, std::string_view text, std::int64_t closed_us) {
    const auto numbers = numbers_of(text);
    if (is_interval_join(node)) {
        // An inner join publishes nothing that depends on earlier matches.
        if (node.join.kind == join_kind::inner) return;
        node.is_edited = !has_same_bounds(node, text);
        node.join.former_low_us = numbers.front();
        node.join.former_high_us = numbers.back();
        return;
    }
    auto& gaps = node.window.former_gaps;
    for (std::size_t index = 0; index + 1 < numbers.size(); index += 2)
        gaps.push_back({numbers[index], numbers[index + 1]});
    node.is_edited = !has_same_bounds(node, text) && closed_us != data::no_time;
    if (node.is_edited) gaps.push_back({numbers.back(), closed_us});
}

}  // namespace

bool is_interval_join(const plan_node& node) {
    return node.kind == plan_kind::join && node.join.method == join_method::interval;
}

std::ptrdiff_t window_list::session_count() const {
    return std::ranges::count_if(moving, is_session_text);
}

window_list windows_of(const plan& of) {
    window_list out;
    for (const auto& each : of.nodes) {
        if (auto text = moving_text(each); !text.empty()) {
            out.moving.push_back(std::move(text));
        } else if (is_closing_window(each)) {
            out.fixed.push_back(each.window.spec.text);
        }
    }
    return out;
}

std::vector<std::string> added_windows(const plan& of, const window_list& before) {
    std::vector<std::string> out;
    for (const auto& each : of.nodes) {
        const auto& spec = each.window.spec;
        const auto count =
            spec.is_session ? before.session_count() : std::ranges::count(before.fixed, spec.text);
        if (is_closing_window(each) && count == 0) out.push_back(spec.text);
    }
    return out;
}

std::int64_t published_until(const plan& of, const std::vector<std::string>& added,
                             const std::map<std::string, std::int64_t>& former) {
    auto out = INT64_MAX;
    for (const auto& each : of.nodes) {
        const auto& text = each.window.spec.text;
        if (!is_closing_window(each) || std::ranges::count(added, text) == 0) continue;
        const auto found = former.find(text);
        if (found == former.end() || !feeds_stream(of, each)) return data::no_time;
        out = std::min(out, found->second);
    }
    return out == INT64_MAX ? data::no_time : out;
}

// Edited nodes are paired with the former bounds of their kind in the order of the SQL.
void set_former_bounds(plan& of, const window_list& before, std::int64_t closed_us) {
    auto unpaired = before.moving;
    const auto pair_with = [&](plan_node& node, const auto& fits) {
        const auto found = std::ranges::find_if(unpaired, fits);
        if (found == unpaired.end()) return false;
        if (feeds_stream(of, node)) take_former_bounds(node, *found, closed_us);
        unpaired.erase(found);
        return true;
    };
    std::vector<plan_node*> edited;
    for (auto& each : of.nodes) {
        each.is_edited = false;
        each.window.former_gaps.clear();
        each.join.former_low_us = each.join.low_us;
        each.join.former_high_us = each.join.high_us;
        if (moving_text(each).empty()) continue;
        if (!pair_with(each, [&](const auto& text) { return has_same_bounds(each, text); }))
            edited.push_back(&each);
    }
    for (auto* each : edited) {
        pair_with(*each, [&](const auto& text) {
            return is_session_text(text) == each->window.spec.is_session;
        });
    }
}

std::int64_t earliest_open_time(const plan& of, std::int64_t watermark_us) {
    auto out = INT64_MAX;
    if (watermark_us <= -time_us_max || watermark_us >= time_us_max) return out;
    for (const auto& each : of.nodes) {
        const auto& spec = each.window.spec;
        if (!is_closing_window(each) || spec.is_session) continue;
        const auto last = spec.last_window(watermark_us);
        const auto earlier =
            spec.size_us <= spec.every_us ? 0 : (last.end_us - watermark_us - 1) / spec.every_us;
        out = std::min(out, last.start_us - earlier * spec.every_us);
    }
    return out;
}

}  // namespace weir::transforms::views
