#include "transforms/views/plan/window_history.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace weir::transforms::views {
namespace {

bool is_closing_window(const plan_node& node) {
    return node.rejects_late && (node.kind == plan_kind::window || node.kind == plan_kind::session);
}

}  // namespace

window_list windows_of(const plan& of) {
    window_list out;
    for (const auto& each : of.nodes) {
        const auto& spec = each.window.spec;
        if (is_closing_window(each))
            (spec.is_session ? out.moving : out.fixed).push_back(spec.text);
        if (each.kind == plan_kind::join && each.join.method == join_method::interval)
            out.moving.push_back(fmt::format("join {} {}", each.join.low_us, each.join.high_us));
    }
    return out;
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
