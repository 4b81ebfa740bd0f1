#include "transforms/views/plan/grouping_sets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace weir::transforms::views {
namespace {

using set_list = std::vector<written_set>;

// As in Postgres.
constexpr std::size_t grouping_sets_max = 4096;

void add_keys_of(const sql::syntax_node& item, written_set& to) {
    if (item.kind != sql::node_kind::row) return to.push_back(&item);
    for (const auto& each : item.arguments)
        add_keys_of(each, to);
}

// It stops early once there are too many.
set_list sets_of(const sql::syntax_node& item) {
    set_list out(item.text == "SETS" && item.kind == sql::node_kind::grouping_set ? 0 : 1);
    if (item.kind != sql::node_kind::grouping_set) {
        add_keys_of(item, out.front());
        return out;
    }
    for (const auto& each : item.arguments) {
        if (out.size() > grouping_sets_max) break;
        auto more = item.text == "SETS"   ? sets_of(each)
                    : item.text == "CUBE" ? out
                                          : set_list{out.back()};
        for (auto& set : more) {
            if (item.text != "SETS") add_keys_of(each, set);
            out.push_back(std::move(set));
        }
    }
    return out;
}

}  // namespace

sql::result<set_list> expand_sets(const std::vector<sql::syntax_node>& items) {
    set_list out(1);
    for (const auto& item : items) {
        const auto factors = sets_of(item);
        if (out.size() * factors.size() > grouping_sets_max)
            return sql::refuse(item.at,
                               fmt::format("GROUP BY has more than {} sets", grouping_sets_max));
        for (const auto& first : std::exchange(out, {})) {
            for (const auto& second : factors)
                std::ranges::copy(second, std::back_inserter(out.emplace_back(first)));
        }
    }
    return out;
}

}  // namespace weir::transforms::views
