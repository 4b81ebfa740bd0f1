#include "connectors/postgres/source/rules/column_rules.hpp"

#include <algorithm>
#include <array>

namespace weir::connectors::postgres {

bool column_rules::captures(std::string_view schema, std::string_view table,
                            std::string_view column) const {
    const std::array<std::string_view, 3> name = {schema, table, column};
    const auto matches = [&name](const name_pattern& each) { return each.matches(name); };
    if (!included.empty() && std::ranges::none_of(included, matches)) return false;
    return std::ranges::none_of(excluded, matches);
}

const column_change* column_rules::change_of(std::string_view schema, std::string_view table,
                                             std::string_view column) const {
    const std::array<std::string_view, 3> name = {schema, table, column};
    const column_change* out = nullptr;
    for (const auto& each : changes) {
        const bool hides_more = out == nullptr || each.change.is < out->is;
        if (hides_more && each.pattern.matches(name)) out = &each.change;
    }
    return out;
}

}  // namespace weir::connectors::postgres
