#include "connectors/mysql/binlog/computed_columns.hpp"

#include "base/text/ascii.hpp"
#include "base/text/unicode_case.hpp"

namespace weir::connectors::mysql {
namespace {

// Takes parentheses, a call, a CASE, a name or a constant. MariaDB's defaults need no parentheses.
void read_term(token_reader& tokens, computed_column& into) {
    using enum token_reader::kind;
    const int level = tokens.depth();
    int open_cases = 0;
    for (bool has_more = true; has_more && !tokens.at_end();) {
        if (tokens.depth() == level && tokens.is("case end"))
            open_cases += tokens.is("case") ? 1 : -1;
        const bool is_keyword = tokens.is("null") || into.expression.ends_with(" as ") ||
                                into.expression.ends_with(" extract ( ");
        const bool is_dot = tokens.is(".");
        const auto [is, text] = tokens.take();
        into.expression.append(is == word || is == symbol ? base::lower(text) : "'" + text + "'")
            .append(" ");
        const bool is_prefix = tokens.is("( .");
        if ((is == word || is == quoted_name) && !is_keyword && !is_prefix)
            into.operands.insert(text);
        has_more = tokens.depth() > level || open_cases > 0 || is_prefix || is_dot;
    }
}

}  // namespace

void read_computed_column(token_reader tokens, std::string name,
                          std::vector<computed_column>& into) {
    if (!tokens.find("as default , )") || !tokens.accept("as default")) return;
    computed_column column = {std::move(name)};
    read_term(tokens, column);
    if (!column.operands.empty()) into.push_back(std::move(column));
}

std::vector<computed_column> read_computed_columns(token_reader tokens) {
    std::vector<computed_column> out;
    std::set<std::string> columns;
    for (tokens.find("("); tokens.accept("( ,"); tokens.find(", )")) {
        if (tokens.is("( select with")) break;
        auto name = tokens.take_column();
        columns.insert(base::unicode_lower(name));
        read_computed_column(tokens, std::move(name), out);
    }
    const auto is_keyword = [&](const std::string& each) {
        return !columns.contains(base::unicode_lower(each));
    };
    for (auto& each : out)
        std::erase_if(each.operands, is_keyword);
    std::erase_if(out, [](const auto& each) { return each.operands.empty(); });
    return out;
}

}  // namespace weir::connectors::mysql
