#include "transforms/views/plan/window_spec.hpp"

#include <fmt/format.h>

#include "transforms/sql/values/moment.hpp"

namespace weir::transforms::views {
namespace {

// 2001-01-01, a Monday.
constexpr std::int64_t window_origin_us = 978'307'200 * sql::second_us;
constexpr std::int64_t windows_per_row_max = 100'000;

std::int64_t binned(std::int64_t time_us, std::int64_t stride_us) {
    const auto rest = (time_us - window_origin_us) % stride_us;
    return time_us - (rest < 0 ? rest + stride_us : rest);
}

sql::result<sql::datum> bind_window_constant(const sql::syntax_node& of, std::string_view name,
                                             sql::type is, sql::binder& with) {
    if (of.kind == sql::node_kind::named_argument && of.text != name)
        return sql::refuse(of.at,
                           fmt::format("this argument is \"{}\", not \"{}\"", name, of.text));
    const auto what = fmt::format("the argument \"{}\" of a window", name);
    const auto bound = with.bind_as(of, is, what);
    if (!bound) return std::unexpected(bound.error());
    if (!bound->is_constant() || bound->constant.is_null)
        return sql::refuse(of.at, what + " must be a constant");
    return bound->constant;
}

sql::result<std::int64_t> bind_length(const sql::syntax_node& of, std::string_view name,
                                      sql::binder& with) {
    const auto value = bind_window_constant(of, name, {sql::type_id::interval}, with);
    if (!value) return std::unexpected(value.error());
    if (value->months != 0)
        return sql::refuse(of.at, "a window of months or years is not supported; use days");
    const auto length = sql::interval_length(*value);
    if (length <= 0 || length > time_us_max)
        return sql::refuse(of.at, fmt::format("the argument \"{}\" of a window must be {}", name,
                                              length <= 0 ? "greater than zero" : "shorter"));
    return static_cast<std::int64_t>(length);
}

sql::result<window_spec> with_zone(window_spec out, const sql::syntax_node& of, sql::binder& with) {
    const auto name = bind_window_constant(of, "zone", sql::text_type, with);
    if (!name) return std::unexpected(name.error());
    out.zone = sql::zone_named(name->text());
    if (!out.zone)
        return sql::refuse(of.at, fmt::format("time zone \"{}\" not recognized", name->text()));
    if (out.size_us % sql::day_us != 0)
        return sql::refuse(of.at, "with a zone, the size of a window must be whole days");
    out.text += name->text();
    return out;
}

}  // namespace

window_bounds window_spec::last_window(std::int64_t time_us) const {
    if (!zone) {
        const auto start = binned(time_us, every_us);
        return {start, start + size_us};
    }
    const auto utc_of = [&](std::int64_t local_us) {
        return local_us - zone->offset_of_local(local_us / sql::second_us) * sql::second_us;
    };
    const auto offset_s = zone->offset_at(binned(time_us, sql::second_us) / sql::second_us);
    const auto start = binned(time_us + offset_s * sql::second_us, size_us);
    return {utc_of(start), utc_of(start + size_us)};
}

bool is_window_call(const sql::syntax_node& of) {
    if (of.kind != sql::node_kind::call) return false;
    const auto& name = of.names.back();
    return name == "tumble" || name == "hop" || name == "session";
}

sql::result<window_spec> bind_window_spec(const sql::syntax_node& call, sql::binder& with) {
    const auto& name = call.names.back();
    const auto& arguments = call.arguments;
    const bool is_hop = name == "hop";
    const bool is_session = name == "session";
    if (arguments.size() < (is_hop ? 3U : 2U) || (arguments.size() > 3 && !is_session)) {
        const auto* usage = is_hop       ? "size, every"
                            : is_session ? "gap [, key, ...]"
                                         : "size [, zone => 'Europe/Berlin']";
        return sql::refuse(call.at, fmt::format("write FROM topic, {}(time, {})", name, usage));
    }
    const auto size = bind_length(arguments[1], is_session ? "gap" : "size", with);
    const auto every = size && is_hop ? bind_length(arguments[2], "every", with) : size;
    if (!every) return std::unexpected(every.error());
    if (*size / *every > windows_per_row_max)
        return sql::refuse(call.at, fmt::format("hop puts each row into more than {} windows",
                                                windows_per_row_max));
    window_spec out{.is_session = is_session,
                    .size_us = *size,
                    .every_us = *every,
                    .text = is_session ? "" : std::to_string(*size)};
    if (name == "tumble" && arguments.size() == 3)
        return with_zone(std::move(out), arguments[2], with);
    return out;
}

}  // namespace weir::transforms::views
