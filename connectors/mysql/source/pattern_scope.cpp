#include "connectors/mysql/source/pattern_scope.hpp"

#include <algorithm>

namespace weir::connectors::mysql {
namespace {

// Whether the expression has a | outside its parentheses.
bool has_alternatives(std::string_view expression) {
    int depth = 0;
    for (std::size_t at = 0; at < expression.size(); ++at) {
        const char each = expression[at];
        if (each == '|' && depth == 0) return true;
        if (each == '\\') ++at;
        if (each == '(') ++depth;
        if (each == ')') --depth;
    }
    return false;
}

// Users often leave the dot between the names unescaped.
table_name split_expression(const std::string& text) {
    if (!text.contains('.')) return {text, ""};
    if (const auto at = text.find("\\."); at != text.npos)
        return {text.substr(0, at), text.substr(at + 2)};
    for (auto at = text.find('.'); at != text.npos; at = text.find('.', at + 1)) {
        const bool is_repeated = text.find_first_of("*+?{", at) == at + 1;
        if (!is_repeated) return {text.substr(0, at), text.substr(at + 1)};
    }
    // Any wildcard may match the dot, so only the text before the first one is certain.
    return {text.substr(0, text.find('.')) + ".*", "*"};
}

}  // namespace

bool is_literal_name(const std::string& part) {
    return !part.empty() && part.find_first_of("*?.[(|\\+^${") == std::string::npos;
}

table_name parts_of(const connect::cdc::table_filter::entry& entry) {
    const auto& text = entry.pattern.text();
    if (!entry.pattern.is_expression()) {
        const auto dot = std::min(text.find('.'), text.size());
        return {text.substr(0, dot), text.substr(std::min(dot + 1, text.size()))};
    }
    if (has_alternatives(text)) return {"*", "*"};
    auto out = entry.of_schema ? table_name{text, "*"} : split_expression(text);
    if (const auto at = out.database.find(".*"); at != std::string::npos) out.database.erase(at, 1);
    return out;
}

std::string database_prefix(const connect::cdc::table_filter::entry& entry) {
    const auto& text = entry.pattern.text();
    if (!entry.pattern.is_expression() || !text.ends_with(".*")) return "";
    if (entry.of_schema && entry.exclude) return "";  // often a precaution, as in tmp_.*
    const auto prefix = text.substr(0, text.size() - 2);
    return is_literal_name(prefix) ? prefix : "";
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

}  // namespace weir::connectors::mysql
