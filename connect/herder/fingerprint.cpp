#include "connect/herder/fingerprint.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "base/text/lists.hpp"
#include "config/substitution.hpp"
#include "connect/configs/connector_classes.hpp"

namespace weir::connect::herder {
namespace {

constexpr std::string_view selecting_keys =
    "sql|smt*|transforms*|predicates*|column*|field*.*list|table*|schema*|from|topics*|was";
// These are secrets as a whole, but they also name a database.
constexpr std::string_view database_keys = "dsn|connection.url";

struct table_lines {
    std::vector<std::string> all;
    std::vector<std::string> selecting;
    bool may_hide_an_edit = false;
};

std::string checksum_of_lines(std::vector<std::string> lines,
                              const std::vector<std::string>& secrets) {
    std::ranges::sort(lines);
    const auto text = config::without_secrets(fmt::to_string(fmt::join(lines, "")), secrets);
    return fmt::format("{:08x}", base::crc32c(base::as_bytes(text)));
}

// "HOST:PORT/DATABASE" of a URL, or the sorted words with these `keys`. Logins and certificates
// may differ from worker to worker.
std::string parts_of(std::string_view dsn, std::string_view keys) {
    if (const auto scheme = dsn.find("://"); scheme < dsn.find('=')) {
        dsn = dsn.substr(scheme + 3, dsn.find('?', scheme) - scheme - 3);
        dsn.remove_prefix(dsn.rfind('@') + 1);
        if (!keys.contains("host")) dsn.remove_prefix(std::min(dsn.find('/'), dsn.size()));
        return std::string(dsn);
    }
    std::vector<std::string_view> parts;
    for (const auto each : base::split(dsn, ' ')) {
        if (configs::matches_any(keys, each)) parts.push_back(each);
    }
    std::ranges::sort(parts);
    return fmt::to_string(fmt::join(parts, " "));
}

void add_lines(const config::document_value& value, const std::string& key, table_lines& lines) {
    for (const auto& each : value.entries)
        add_lines(each.value, key.empty() ? each.key : key + '.' + each.key, lines);
    for (std::size_t index = 0; index < value.items.size(); ++index)
        add_lines(value.items[index], fmt::format("{}[{}]", key, index), lines);
    if (!value.entries.empty() || !value.items.empty()) return;
    const auto option = std::string_view(key).substr(0, key.find('['));
    const bool is_selecting = configs::matches_any(selecting_keys, option);
    const bool may_vary =
        value.written.contains("${env:") && !value.written.contains("${file:") && !is_selecting;
    lines.all.push_back(fmt::format("{}={}\n", key, may_vary ? value.written : value.text));
    if (configs::matches_any(database_keys, option)) {
        lines.selecting.push_back(
            fmt::format("database={}\n", parts_of(config::written_form(value), "dbname=*")));
        lines.may_hide_an_edit = true;
    } else if (is_selecting) {
        lines.selecting.push_back(lines.all.back());
        lines.may_hide_an_edit |= value.written.contains("${");
    }
}

}  // namespace

std::string fingerprint_of(std::string_view kind, const config::document_value& table,
                           const std::vector<std::string>& secrets) {
    table_lines lines{.all = {fmt::format("[{}]\n", kind)}};
    add_lines(table, {}, lines);
    auto out = checksum_of_lines(std::move(lines.all), secrets);
    // An edit of a mask, of SQL or of a database must count, also where the value is taken for a
    // secret.
    const auto selection = checksum_of_lines(lines.selecting, {});
    const bool is_hidden = selection != checksum_of_lines(lines.selecting, secrets);
    out += ":" + selection;
    return is_hidden || lines.may_hide_an_edit ? out + "/" + selection : out;
}

std::string server_of(const config::document_value& table) {
    std::vector<std::string> lines;
    for (const auto& each : config::flattened(table)) {
        const auto& text = each.value->text;
        if (configs::matches_any(database_keys, each.name))
            lines.push_back(parts_of(text, "host=*|hostaddr=*|port=*|dbname=*|service=*"));
        if (configs::matches_any("database.hostname|database.port|database.dbname", each.name))
            lines.push_back(fmt::format("{}={}\n", each.name, text));
    }
    return lines.empty() ? "" : checksum_of_lines(std::move(lines), {});
}

}  // namespace weir::connect::herder
