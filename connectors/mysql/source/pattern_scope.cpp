#include "connectors/mysql/source/pattern_scope.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include "base/text/unicode_case.hpp"

namespace weir::connectors::mysql {
namespace {

// Splits an expression at each | outside its parentheses, and removes the anchors.
std::vector<std::string> alternatives_of(std::string_view expression) {
    if (expression.starts_with("^(") && expression.ends_with(")$"))
        expression = expression.substr(1, expression.size() - 2);
    if (expression.rfind('(') == 0 && expression.find(')') == expression.size() - 1)
        expression = expression.substr(1, expression.size() - 2);
    if (expression.starts_with("?:")) expression.remove_prefix(2);
    std::vector<std::string> out(1);
    int depth = 0;
    for (std::size_t at = 0; at < expression.size(); ++at) {
        const char each = expression[at];
        if (each == '|' && depth == 0)
            out.emplace_back();
        else if (depth != 0 || (each != '^' && each != '$') || out.back().ends_with('['))
            out.back() += each;
        if (each == '\\') {
            const auto escaped = expression.substr(++at, 1);
            if (escaped == "-" || escaped == "_") out.back().pop_back();
            out.back() += escaped;
        }
        if (each == '(') ++depth;
        if (each == ')') --depth;
    }
    return out;
}

// Users often leave the dot between the names unescaped.
table_name split_expression(const std::string& text) {
    if (!text.contains('.')) return {text, ""};
    if (const auto at = text.find("\\."); at != text.npos)
        return {text.substr(0, at), text.substr(at + 2)};
    if (const auto at = text.find("[.]"); at != text.npos)
        return {text.substr(0, at), text.substr(at + 3)};
    for (auto at = text.find('.'); at != text.npos; at = text.find('.', at + 1)) {
        const bool is_repeated = text.find_first_of("*+?{", at) == at + 1;
        if (!is_repeated) return {text.substr(0, at), text.substr(at + 1)};
    }
    // Any wildcard may match the dot, so only the text before the first one is certain.
    return {text.substr(0, text.find('.')) + ".*", "*"};
}

// Expands the first group of a part, as in shop_(eu|us).
std::vector<std::string> expand_group(const std::string& part) {
    const auto open = part.find('(');
    const auto close = part.find(')', open);
    if (close == part.npos || part.find_first_of("*?+{", close) == close + 1) return {part};
    auto out = alternatives_of(std::string_view(part).substr(open + 1, close - open - 1));
    if (!std::ranges::all_of(out, is_literal_name)) return {part};
    for (auto& each : out)
        each = std::string(part).replace(open, close + 1 - open, each);
    return out;
}

std::vector<table_name> alternative_parts(const connect::cdc::table_filter::entry& entry) {
    const auto& text = entry.pattern.text();
    if (!entry.pattern.is_expression()) {
        const auto dot = std::min(text.find('.'), text.size());
        return {{text.substr(0, dot), text.substr(std::min(dot + 1, text.size()))}};
    }
    std::vector<table_name> out;
    for (const auto& each : alternatives_of(text)) {
        const auto parts = entry.of_schema ? table_name{each, "*"} : split_expression(each);
        for (auto& database : expand_group(parts.database)) {
            if (const auto at = database.find(".*"); at != database.npos) database.erase(at, 1);
            for (auto& table : expand_group(parts.table))
                out.push_back({database, std::move(table)});
        }
    }
    return out;
}

// A grant may cover a pattern of databases. For other patterns, only a global one is certain.
std::vector<std::string> sample_databases(const std::string& part, const std::string& unused) {
    if (is_literal_name(part)) return {part};
    const auto star = part.find('*');
    if (star == part.npos) return {unused};
    const auto shortest = std::string(part).erase(star, 1);
    if (!is_literal_name(shortest)) return {unused};
    return {std::string(part).replace(star, 1, unused), shortest};
}

}  // namespace

bool is_literal_name(const std::string& part) {
    return !part.empty() && part.find_first_of("*?.[(|\\+^${") == std::string::npos;
}

table_name parts_of(const connect::cdc::table_filter::entry& entry) {
    const auto all = alternative_parts(entry);
    return all.size() == 1 ? all.front() : table_name{"*", "*"};
}

bool may_match_database(const connect::cdc::table_filter& filter, const std::string& database) {
    // The parts of a pattern end at its first dot.
    if (database.contains('.')) return true;
    const auto name = base::unicode_lower(database);
    const auto may_match = [&](const table_name& parts) {
        const auto part = base::unicode_lower(parts.database);
        if (is_literal_name(part)) return part == name;
        const auto star = part.find('*');
        return !is_literal_name(part.substr(0, star)) || name.starts_with(part.substr(0, star - 1));
    };
    std::map<bool, bool> lists;  // of databases, and of tables; both must match
    for (const auto& each : filter.entries()) {
        const bool has_all_tables = each.of_schema || each.pattern.text().ends_with(".*");
        if (each.exclude && has_all_tables && each.matches(database, "")) return false;
        if (!each.exclude)
            lists[each.of_schema] |= std::ranges::any_of(alternative_parts(each), may_match);
    }
    return std::ranges::all_of(std::views::values(lists), std::identity());
}

std::string database_prefix(const connect::cdc::table_filter::entry& entry) {
    const auto& text = entry.pattern.text();
    if (!entry.pattern.is_expression() || !text.ends_with(".*")) return "";
    if (entry.of_schema && entry.exclude) return "";  // often a precaution, as in tmp_.*
    const auto prefix = text.substr(0, text.size() - 2);
    return is_literal_name(prefix) ? prefix : "";
}

std::vector<table_name> sample_tables(const connect::cdc::table_filter::entry& entry,
                                      const std::string& unused) {
    std::vector<table_name> out;
    for (const auto& parts : alternative_parts(entry)) {
        for (auto& database : sample_databases(parts.database, unused))
            out.push_back(
                {std::move(database), is_literal_name(parts.table) ? parts.table : unused});
    }
    return out;
}

}  // namespace weir::connectors::mysql
