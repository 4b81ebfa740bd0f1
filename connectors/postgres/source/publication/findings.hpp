// findings: what is wrong with the captured tables and their publication, with what to do about it;
// `weir check --connect` and a source that starts say the same. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/source/options.hpp"

namespace weir::connectors::postgres {

struct finding {
    bool is_warning = false;
    std::string option;
    std::string reason;
};

struct capture_situation {
    const source_settings& settings;
    const std::vector<table_facts>& tables;  // that are captured, after mark_published()
    const std::optional<publication_facts>& publication;
    const user_rights& rights;
};
std::vector<finding> judge_capture(const capture_situation& now);

// A table can be read if all of its columns can that events have.
void settle_rights(const source_settings& settings, std::vector<table_facts>& tables);

}  // namespace weir::connectors::postgres
