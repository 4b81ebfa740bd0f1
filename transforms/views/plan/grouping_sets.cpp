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

// A name may lack its qualifier.
bool is_written_alike(const sql::syntax_node& left, const sql::syntax_node& right) {
    if (sql::is_same_head(left, right))
        return std::ranges::equal(left.arguments, right.arguments, is_written_alike);
    return left.kind == sql::node_kind::column && right.kind == left.kind &&
           left.names.back() == right.names.back() && left.names.size() != right.names.size();
}

bool is_repeated_output(const sql::syntax_node& key, const sql::select_statement& select) {
    bool has_occurred = false;
    for (const auto& each : select.outputs) {
        if (&each.value == &key) return has_occurred;
        has_occurred |= is_written_alike(each.value, key);
    }
    return false;
}

}  // namespace

bool reads_no_column(const sql::syntax_node& key) {
    return key.kind != sql::node_kind::column && !key.select &&
           std::ranges::all_of(key.arguments, reads_no_column);
}

bool are_one_key(const sql::syntax_node& left, const sql::syntax_node& right,
                 const sql::select_statement& select) {
    return &left == &right || (is_written_alike(left, right) && !is_repeated_output(left, select) &&
                               !is_repeated_output(right, select));
}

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
