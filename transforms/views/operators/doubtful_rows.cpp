#include "transforms/views/operators/doubtful_rows.hpp"

namespace weir::transforms::views {
namespace {

// Both begin like a null, which no stored key has. The join's own rows have their side, 0 or 1,
// before the row.
constexpr std::string_view doubtful_part = "\xff\x02";
constexpr std::string_view count_part = "\xff\xff";

}  // namespace

doubtful_rows::doubtful_rows(run_context& in, const plan_node& join, std::string_view prefix,
                             raiser raise)
    : in_(in),
      join_(join.join),
      count_key_(std::string(prefix).append(count_part)),
      raise_(std::move(raise)),
      may_exist_(in.store.get(count_key_).has_value()) {}

void doubtful_rows::add(const datum& error, std::int64_t weight, std::string key) {
    for (const auto each : join_.keys[1]) {
        if (is_failed(in_.row[each])) break;
        in_.append_key({each}, key);
    }
    // A lookup stores no left rows.
    range_scan neighbours(in_.store);
    if (join_.method == join_method::stored) neighbours.start({key});
    while (const auto* each = neighbours.next()) {
        const auto row = read_counted(*each, in_.is_damaged);
        if (row.row_at > 0 && row.key[row.row_at - 1] == 0) raise_(error, weight * row.count);
    }
    const auto row_at = key.append(doubtful_part).size();
    append_deferred(error, key);
    const int at = error_of(error, in_.is_damaged).problem.at;
    add_counted(in_.store, {key, row_at, weight, at}, in_.is_damaged);
    add_counted(in_.store, {count_key_, count_key_.size(), weight}, in_.is_damaged);
    may_exist_ = true;
}

void doubtful_rows::meet(std::int64_t weight, std::string key) {
    const auto raise_all = [&] {
        range_scan rows(in_.store, {key + std::string(doubtful_part)});
        while (const auto* each = rows.next()) {
            const auto row = read_counted(*each, in_.is_damaged);
            value_reader error(row.row(), in_.is_damaged);
            raise_(read_deferred(error, static_cast<int>(row.note)), weight * row.count);
        }
    };
    if (join_.keys[0].empty()) raise_all();
    for (const auto each : join_.keys[0]) {
        in_.append_key({each}, key);
        raise_all();
    }
}

}  // namespace weir::transforms::views
