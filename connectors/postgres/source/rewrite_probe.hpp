// rewrite_probe: notices at once that a captured table has a new file. A transaction may rewrite
// one table without events and change another one, and its cut must list the first as loading.
// Blocks.
#pragma once

#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/source/commit_wait.hpp"

namespace weir::connectors::postgres {

class rewrite_probe {
  public:
    // Whether the tables' files differ from those of the survey, after the stream has delivered
    // `transaction`. False if that cannot be found out, or takes too long.
    bool finds_new_file(sql_session& on, const std::vector<table_facts>& tables,
                        std::uint32_t transaction);

  private:
    commit_wait commit_;
};

}  // namespace weir::connectors::postgres
