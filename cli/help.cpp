#include "cli/help.hpp"

#include <algorithm>

namespace weir::cli {
namespace {

constexpr std::size_t line_width = 80;
constexpr std::size_t text_column_max = 24;
constexpr std::size_t gap = 2;

// Breaks `text` at spaces. The caller has already indented the first line.
std::string wrapped(std::string_view text, std::size_t indent) {
    std::string out;
    const auto width = line_width - indent;
    while (text.size() > width) {
        const auto space = text.rfind(' ', width);
        if (space == std::string_view::npos) break;
        out.append(text.substr(0, space)).append("\n").append(indent, ' ');
        text.remove_prefix(space + 1);
    }
    return out.append(text).append("\n");
}

std::string section(const std::string& title, const std::vector<help_row>& rows) {
    if (rows.empty()) return {};
    std::size_t column = 0;
    for (const auto& row : rows)
        column = std::clamp(gap + row.term.size() + gap, column, text_column_max);
    std::string out = "\n" + title + ":\n";
    for (const auto& row : rows) {
        out.append(gap, ' ').append(row.term);
        const auto used = gap + row.term.size();
        if (used + gap > column) {
            out.append("\n").append(column, ' ');
        } else {
            out.append(column - used, ' ');
        }
        out += wrapped(row.text, column);
    }
    return out;
}

}  // namespace

std::string help_text(help_page page) {
    page.options.push_back({"-h, --help", "Print this help"});
    return "usage: " + page.usage + "\n\n" + wrapped(page.text, 0) + section("Verbs", page.verbs) +
           section("Arguments", page.arguments) + section("Options", page.options) +
           section("Environment", page.environment);
}

}  // namespace weir::cli
