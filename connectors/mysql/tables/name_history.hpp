// name_history: the earlier names of one table and its columns. It ends with the table or column,
// so a rule that includes these names does not reveal a later one of the same name. Pure.
#pragma once

#include <map>

#include "connect/cdc/model/relation.hpp"
#include "connectors/mysql/binlog/statement.hpp"

namespace weir::connectors::mysql {

// By the present names of the columns in lower case.
using former_column_names = std::map<std::string, std::vector<std::string>>;

struct name_history {
    std::vector<table_name> tables = {};  // also those that it was created LIKE
    former_column_names columns = {};

    // The table continues or copies the table `name`, whose history is `former`.
    void inherit(const table_name& name, const name_history& former);
    void follow_alter(const statement& parsed);
    // Whether the column that is named `now` has had the name `alias`.
    bool has(const cdc::column_name& now, const cdc::column_name& alias) const;
};

}  // namespace weir::connectors::mysql
