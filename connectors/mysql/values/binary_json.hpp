// binary_json: writes MySQL's binary JSON as the text that the server gives for it. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace weir::connectors::mysql {

// Applies the changes of a partial update (binlog_row_value_options = PARTIAL_JSON), if there are
// any. Nothing if the input is damaged. Sets `is_lossy` if it replaces invalid UTF-8.
std::optional<std::string> json_text(std::string_view document, std::string_view changes,
                                     bool& is_lossy);

}  // namespace weir::connectors::mysql
