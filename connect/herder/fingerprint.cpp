#include "connect/herder/fingerprint.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "config/substitution.hpp"
#include "connect/configs/connector_classes.hpp"

namespace weir::connect::herder {
namespace {

constexpr std::string_view selecting_keys =
    "sql|smt*|transforms*|predicates*|column*|table*|schema*|from|topics*|was";

void add_lines(const config::document_value& value, const std::string& key,
               std::vector<std::string>& lines) {
    for (const auto& each : value.entries)
        add_lines(each.value, key.empty() ? each.key : key + '.' + each.key, lines);
    for (std::size_t index = 0; index < value.items.size(); ++index)
        add_lines(value.items[index], fmt::format("{}[{}]", key, index), lines);
    if (!value.entries.empty() || !value.items.empty()) return;
    const auto option = std::string_view(key).substr(0, key.find('['));
    const bool may_vary = value.written.contains("${env:") && !value.written.contains("${file:") &&
                          !configs::matches_any(selecting_keys, option);
    lines.push_back(fmt::format("{}={}\n", key, may_vary ? value.written : value.text));
}

}  // namespace

std::string fingerprint_of(std::string_view kind, const config::document_value& table,
                           const std::vector<std::string>& secrets) {
    std::vector<std::string> lines = {fmt::format("[{}]\n", kind)};
    add_lines(table, {}, lines);
    std::ranges::sort(lines);
    const auto text = config::without_secrets(fmt::to_string(fmt::join(lines, "")), secrets);
    return fmt::format("{:08x}", base::crc32c(base::as_bytes(text)));
}

}  // namespace weir::connect::herder
