#include "transforms/sql/syntax/parse_tree.hpp"

#include "base/json/scanner.hpp"

namespace weir::transforms::sql {

std::vector<parse_tree> parse_in_parts(std::string_view text) {
    constexpr int part_depth = 32;
    struct open_part {
        std::string text;
        int depth = 0;
    };
    std::vector<open_part> open(1);
    std::vector<parse_tree> parts;
    for (base::json::scanner in(text); !open.empty();) {
        const char first = in.peek();
        if (first == '{' && open.back().depth >= part_depth && open.back().text.ends_with(':'))
            open.emplace_back();
        auto& part = open.back();
        if (!std::string_view("{}[],:").contains(first)) {
            const auto scalar = in.value();
            if (!scalar) return {};
            part.text += *scalar;
            continue;
        }
        in.take(first);
        part.text += first;
        if (first == '{' || first == '[') ++part.depth;
        if (first == '}' || first == ']') --part.depth;
        if (part.depth > 0) continue;
        auto parsed = parse_tree::parse(part.text);
        if (!parsed) return {};
        open.pop_back();
        if (!open.empty()) open.back().text += parse_tree::object({{"part", parts.size()}}).dump();
        parts.push_back(std::move(*parsed));
    }
    return parts;
}

std::string described(const std::string& tag) {
    static constexpr std::pair<std::string_view, std::string_view> words[] = {
        {"RangeTableSample", "TABLESAMPLE"},
        {"ParamRef", "a parameter ($1)"},
        {"XmlExpr", "XML"},
        {"InsertStmt", "INSERT"},
        {"UpdateStmt", "UPDATE"},
        {"DeleteStmt", "DELETE"},
        {"CreateStmt", "CREATE TABLE"},
        {"CreateTableAsStmt", "CREATE ... AS"},
        {"ViewStmt", "CREATE VIEW"},
        {"CurrentOfExpr", "CURRENT OF"},
        {"SetToDefault", "DEFAULT"},
    };
    for (const auto& [name, text] : words) {
        if (name == tag) return std::string(text);
    }
    return tag;
}

}  // namespace weir::transforms::sql
