#include "connectors/mysql/binlog/statement_maps.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace weir::connectors::mysql {

void statement_maps::add(std::uint64_t table_id, std::shared_ptr<const table_interest> table) {
    if (new_ids_.empty()) add_wanted(unended_);
    new_ids_.push_back(table_id);
    tables_[table_id] = std::move(table);
}

std::shared_ptr<const table_interest> statement_maps::find_for_rows(std::uint64_t table_id,
                                                                    bool ends_statement) {
    if (has_repeated_maps()) add_wanted(repeated_);
    new_ids_.clear();
    const auto found = tables_.find(table_id);
    auto out = found == tables_.end() ? nullptr : found->second;
    if (ends_statement) tables_.clear();
    return out;
}

doubtful_tables statement_maps::take_doubts(bool has_gtid) {
    add_wanted(unended_);
    doubtful_tables out = {.suspected = std::exchange(repeated_, {})};
    (has_gtid ? out.damaged : out.suspected).merge(std::exchange(unended_, {}));
    for (const auto& each : out.damaged)
        out.suspected.erase(each);
    return out;
}

void statement_maps::clear() {
    tables_.clear();
    new_ids_.clear();
    unended_.clear();
    repeated_.clear();
}

bool statement_maps::has_repeated_maps() const {
    const auto count = new_ids_.size();
    for (std::size_t period = 1; period <= count / 2; ++period) {
        if (count % period == 0 && std::ranges::equal(new_ids_ | std::views::drop(period),
                                                      new_ids_ | std::views::take(count - period)))
            return true;
    }
    return false;
}

void statement_maps::add_wanted(std::set<table_name>& into) const {
    for (const auto& table : std::views::values(tables_)) {
        if (table->is_wanted) into.insert(table->name);
    }
}

}  // namespace weir::connectors::mysql
