// row_flaws: what the cells of some rows fail to show of the server's values. Pure data.
#pragma once

#include <cstdint>
#include <set>

namespace weir::connectors::mysql {

struct row_flaws {
    bool has_ambiguous_key = false;            // another row may have the same cells in its key
    std::set<std::size_t> lossy_columns = {};  // their text has characters that Unicode lacks

    bool is_any() const { return has_ambiguous_key || !lossy_columns.empty(); }
};

}  // namespace weir::connectors::mysql
