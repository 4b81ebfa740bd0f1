// table_binder: decides how the rows after a table map are read, and remembers that. It queries the
// catalog for a map that it has not seen.
#pragma once

#include <unordered_map>

#include "connectors/mysql/binlog/rows.hpp"
#include "connectors/mysql/source/task_state.hpp"
#include "connectors/mysql/tables/cascades.hpp"

namespace weir::connectors::mysql {

struct bound_table : table_interest {
    std::optional<row_layout> layout = {};  // only a parent that is not captured may lack it
    bool is_signal_table = false;
    bool is_parent = false;
    bool has_checked_virtual_columns = false;
    std::vector<std::size_t> referenced = {};   // the columns whose updates cascade
    std::vector<std::size_t> referencing = {};  // the columns of its cascading foreign keys
    // Set once its definition is adopted.
    table_state* state = nullptr;
    std::shared_ptr<const cdc::relation> relation = {};
};

class table_binder {
  public:
    table_binder(task_state& task, const cascade_graph& cascades)
        : task_(task), cascades_(cascades) {}

    // Takes a table map without its prefix.
    result<std::shared_ptr<bound_table>> bind(std::string_view body);
    void forget(const table_name& name);
    void forget_all() { tables_.clear(); }

  private:
    result<> read_layout(std::string_view body, bound_table& into);
    result<> add_catalog_facts(const table_name& name, table_definition& into);

    task_state& task_;
    const cascade_graph& cascades_;
    std::unordered_map<std::string, std::shared_ptr<bound_table>> tables_;  // by their maps
    std::string key_;
};

}  // namespace weir::connectors::mysql
