#include "cli/verbs/sql/csv_spool.hpp"

#include <cerrno>
#include <system_error>

namespace weir::cli::verbs {
namespace {

std::unexpected<std::string> spool_error() {
    return std::unexpected(
        "cannot keep the rows in a temporary file: " + std::generic_category().message(errno) +
        "; list the columns instead of *, or use --json");
}

}  // namespace

std::expected<void, std::string> csv_spool::add(std::string_view rows) {
    if (rows.empty()) return {};
    if (!file_) file_.reset(std::tmpfile());
    if (!file_ || std::fwrite(rows.data(), rows.size(), 1, file_.get()) != 1) return spool_error();
    return {};
}

std::expected<void, std::string> csv_spool::replay(
    std::size_t columns, const std::function<void(std::string_view)>& write) {
    if (!file_) return {};
    if (std::fseek(file_.get(), 0, SEEK_SET) != 0) return spool_error();
    std::string row;
    std::size_t cells = 1;
    bool is_quoted = false;
    for (int letter = 0; (letter = getc_unlocked(file_.get())) != EOF;) {
        if (letter == '"') is_quoted = !is_quoted;
        if (letter == ',' && !is_quoted) ++cells;
        if (letter != '\n' || is_quoted) {
            row += static_cast<char>(letter);
            continue;
        }
        write(row.append(columns - cells, ',') += '\n');
        row.clear();
        cells = 1;
    }
    if (std::ferror(file_.get()) != 0) return spool_error();
    return {};
}

}  // namespace weir::cli::verbs
