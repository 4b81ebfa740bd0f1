#include "transforms/sql/tree_reader.hpp"

#include <array>
#include <charconv>

#include "base/json/scanner.hpp"
#include "base/json/value.hpp"
#include "base/text/ascii.hpp"

namespace weir::transforms::sql {
namespace {

using parse_tree = base::json::value;
using node = syntax_node;

constexpr int expression_depth_max = 500;

// A chain of operators is as deep as it is long, but a tree is parsed and destroyed recursively. So
// a deeply nested member is parsed separately and replaced by {"part": index}. The last part is the
// root. Empty if the text is invalid.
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

std::string string_of(const parse_tree& of, std::string_view name) {
    return std::string(of[name].string());
}
int place_of(const parse_tree& of) {
    return static_cast<int>(of["location"].integer().value_or(0));
}

// "SubLink" -> "a subquery": what a user has written.
std::string described(const std::string& tag) {
    static constexpr std::array<std::pair<std::string_view, std::string_view>, 16> words = {{
        {"SubLink", "a subquery"},
        {"RangeSubselect", "a subquery in FROM"},
        {"JoinExpr", "JOIN"},
        {"RangeTableSample", "TABLESAMPLE"},
        {"ParamRef", "a parameter ($1)"},
        {"RowExpr", "ROW(...)"},
        {"CollateClause", "COLLATE"},
        {"GroupingFunc", "GROUPING"},
        {"GroupingSet", "GROUPING SETS"},
        {"XmlExpr", "XML"},
        {"NamedArgExpr", "a named argument"},
        {"UpdateStmt", "UPDATE"},
        {"DeleteStmt", "DELETE"},
        {"CreateStmt", "CREATE TABLE"},
        {"CurrentOfExpr", "CURRENT OF"},
        {"SetToDefault", "DEFAULT"},
    }};
    for (const auto& [name, text] : words) {
        if (name == tag) return std::string(text);
    }
    return tag;
}

// Skips white space and comments.
std::size_t skip_blanks(std::string_view sql, std::size_t at) {
    for (int depth = 0; at < sql.size(); ++at) {
        const auto rest = sql.substr(at);
        if (rest.starts_with("/*") || (depth > 0 && rest.starts_with("*/"))) {
            depth += rest.front() == '/' ? 1 : -1;
            ++at;
        } else if (depth == 0 && rest.starts_with("--")) {
            at += std::min(rest.find('\n'), rest.size() - 1);
        } else if (depth == 0 && static_cast<unsigned char>(rest.front()) > ' ') {
            break;
        }
    }
    return std::min(at, sql.size());
}

// Goes on behind what it refuses: the first problem counts.
class tree_reader {
  public:
    // `begin` is where the statement starts in `sql`.
    tree_reader(std::span<const parse_tree> parts, std::string_view sql, std::size_t begin)
        : parts_(parts), sql_(sql), begin_(static_cast<int>(skip_blanks(sql, begin))) {}

    result<select_statement> statement(const parse_tree& tagged) {
        const auto [tag, of] = only_member(tagged);
        if (tag != "SelectStmt" && tag != "InsertStmt")
            return refuse(begin_, described(tag) + " is not supported: write SELECT");
        auto out = tag == "SelectStmt" ? select(of) : insert(of);
        out.at = begin_;
        if (wrong_) return std::unexpected(*wrong_);
        return out;
    }

  private:
    node refused(int at, std::string text) {
        if (!wrong_) wrong_ = {.at = at, .text = std::move(text)};
        return {};
    }

    // Members that are objects must be read with this function; see parse_in_parts().
    const parse_tree& member(const parse_tree& of, std::string_view name) const {
        const auto part = of[name]["part"].integer();
        return part ? parts_[static_cast<std::size_t>(*part)] : of[name];
    }

    struct tagged_node {
        std::string tag;
        const parse_tree& of;
    };
    // {"ColumnRef": {...}}
    tagged_node only_member(const parse_tree& tagged) const {
        if (tagged.members().empty()) return {"an empty expression", tagged};
        const auto& tag = tagged.members().front().name;
        return {tag, member(tagged, tag)};
    }

    std::vector<std::string> strings(const parse_tree& list) const {
        std::vector<std::string> out;
        for (const auto& each : list.items()) {
            if (each.find("A_Star") != nullptr) {
                out.emplace_back("*");
            } else if (each.find("String") != nullptr) {
                out.push_back(string_of(member(each, "String"), "sval"));
            }
        }
        return out;
    }
    std::vector<std::string> names(const parse_tree& list) const {
        auto out = strings(list);
        if (out.size() > 1 && out.front() == "pg_catalog") out.erase(out.begin());
        return out;
    }
    // The sign of an operator.
    std::string sign(const parse_tree& of) const {
        const auto found = names(member(of, "name"));
        return found.empty() ? std::string() : found.back();
    }

    static node make(node_kind kind, int at, std::string text = {}) {
        node out;
        out.kind = kind;
        out.at = at;
        out.text = std::move(text);
        return out;
    }
    template <class... Arguments>
    static node make_over(node_kind kind, int at, std::string text, Arguments... arguments) {
        auto out = make(kind, at, std::move(text));
        (out.arguments.push_back(std::move(arguments)), ...);
        return out;
    }

    void add_all(const parse_tree& list, node& into) {
        for (const auto& each : list.items())
            into.arguments.push_back(expression(each));
    }
    // The items of {"List": {"items": [...]}}.
    void add_list(const parse_tree& of, node& into) {
        const auto& list = member(of, "List");
        if (list.is_null()) {
            into.arguments.push_back(expression(of));
        } else {
            add_all(member(list, "items"), into);
        }
    }

    node expression(const parse_tree& tagged) {
        if (depth_ >= expression_depth_max)
            return refused(begin_, "the expression is nested too deep");
        ++depth_;
        auto out = plain_expression(tagged);
        --depth_;
        return out;
    }

    node plain_expression(const parse_tree& tagged) {
        const auto [tag, of] = only_member(tagged);
        const int at = place_of(of);
        if (tag == "ColumnRef") {
            auto out = make(node_kind::column, at);
            out.names = strings(member(of, "fields"));
            return out;
        }
        if (tag == "A_Const") return constant(of, at);
        if (tag == "A_Expr") return operation(of, at);
        if (tag == "BoolExpr") return logic(of, at);
        if (tag == "FuncCall") return call(of, at);
        if (tag == "TypeCast") return cast(of, at);
        if (tag == "CaseExpr") return choice(of, at);
        if (tag == "NullTest" || tag == "BooleanTest") return test(tag, of, at);
        if (tag == "A_Indirection") return indirection(of);
        if (tag == "SQLValueFunction") return value_function(of, at);
        if (tag == "CoalesceExpr") return over_all(node_kind::coalesce, member(of, "args"), at);
        if (tag == "A_ArrayExpr") return over_all(node_kind::array, member(of, "elements"), at);
        if (tag == "MinMaxExpr") {
            const bool is_greatest = string_of(of, "op") == "IS_GREATEST";
            return over_all(is_greatest ? node_kind::greatest : node_kind::least,
                            member(of, "args"), at);
        }
        return refused(at, described(tag) + " is not supported");
    }

    node over_all(node_kind kind, const parse_tree& list, int at) {
        auto out = make(kind, at);
        add_all(list, out);
        return out;
    }

    // libpg_query leaves zero and negative numbers out of its tree: those are read from the text.
    int integer(const parse_tree& constant) const {
        const auto number = member(constant, "ival")["ival"].integer();
        if (number) return static_cast<int>(*number);
        auto at = static_cast<std::size_t>(place_of(constant));
        while (at < sql_.size() && (sql_[at] == '-' || sql_[at] == '('))
            at = skip_blanks(sql_, at + 1);
        int out = 0;
        if (at < sql_.size()) std::from_chars(sql_.data() + at, sql_.data() + sql_.size(), out);
        return -out;
    }

    node constant(const parse_tree& of, int at) {
        if (of["isnull"].is_true()) return make(node_kind::null, at);
        if (of.find("boolval") != nullptr) {
            const bool is_true = member(of, "boolval")["boolval"].is_true();
            return make(node_kind::boolean, at, is_true ? "true" : "false");
        }
        if (of.find("ival") != nullptr)
            return make(node_kind::integer, at, std::to_string(integer(of)));
        if (of.find("fval") != nullptr)
            return make(node_kind::number, at, string_of(member(of, "fval"), "fval"));
        if (of.find("sval") != nullptr)
            return make(node_kind::string, at, string_of(member(of, "sval"), "sval"));
        return refused(at, "bit strings are not supported");
    }

    node operation(const parse_tree& of, int at) {
        const auto kind = string_of(of, "kind");
        const auto name = sign(of);
        const bool has_left = of.find("lexpr") != nullptr;
        auto out = make(node_kind::operation, at, name);
        if (has_left) out.arguments.push_back(expression(member(of, "lexpr")));
        if (kind == "AEXPR_IN" || kind == "AEXPR_BETWEEN" || kind == "AEXPR_NOT_BETWEEN" ||
            kind == "AEXPR_BETWEEN_SYM" || kind == "AEXPR_NOT_BETWEEN_SYM") {
            out.kind = kind == "AEXPR_IN" ? node_kind::in_list : node_kind::between;
            add_list(member(of, "rexpr"), out);
            return out;
        }
        out.arguments.push_back(expression(member(of, "rexpr")));
        if (kind == "AEXPR_OP_ANY") out.kind = node_kind::any_of;
        if (kind == "AEXPR_OP_ALL") out.kind = node_kind::all_of;
        if (kind == "AEXPR_NULLIF") out.kind = node_kind::null_if;
        if (kind == "AEXPR_DISTINCT") out.kind = node_kind::is_distinct;
        if (kind == "AEXPR_NOT_DISTINCT") {
            out.kind = node_kind::is_distinct;
            return make_over(node_kind::negated, at, {}, std::move(out));
        }
        return out;
    }

    node logic(const parse_tree& of, int at) {
        const auto name = string_of(of, "boolop");
        const auto kind = name == "AND_EXPR"  ? node_kind::logic_and
                          : name == "OR_EXPR" ? node_kind::logic_or
                                              : node_kind::logic_not;
        return over_all(kind, member(of, "args"), at);
    }

    node call(const parse_tree& of, int at) {
        for (const auto& [name, text] :
             {std::pair("over", "OVER (...)"), std::pair("agg_filter", "FILTER (...)"),
              std::pair("agg_order", "ORDER BY within a call"),
              std::pair("agg_within_group", "WITHIN GROUP"),
              std::pair("func_variadic", "VARIADIC")}) {
            if (of.find(name) != nullptr) refused(at, std::string(text) + " is not supported");
        }
        auto out = over_all(node_kind::call, member(of, "args"), at);
        out.names = names(member(of, "funcname"));
        out.is_star = of["agg_star"].is_true();
        out.is_distinct = of["agg_distinct"].is_true();
        return out;
    }

    written_type type(const parse_tree& of) {
        written_type out;
        out.at = place_of(of);
        out.names = names(member(of, "names"));
        const auto bounds = of["arrayBounds"].items();
        if (bounds.size() > 1) refused(out.at, "nested arrays are not supported");
        out.is_array = !bounds.empty();
        for (const auto& each : member(of, "typmods").items()) {
            const auto& number = member(each, "A_Const");
            if (number.find("ival") == nullptr) refused(out.at, "type modifiers must be integers");
            out.modifiers.push_back(integer(number));
        }
        return out;
    }

    node cast(const parse_tree& of, int at) {
        auto out = make_over(node_kind::cast, at, {}, expression(member(of, "arg")));
        out.into = type(member(of, "typeName"));
        if (out.at < 0) out.at = out.into.at;
        return out;
    }

    node choice(const parse_tree& of, int at) {
        auto out = make(node_kind::case_when, at);
        out.has_value = of.find("arg") != nullptr;
        if (out.has_value) out.arguments.push_back(expression(member(of, "arg")));
        for (const auto& each : member(of, "args").items()) {
            const auto& when = member(each, "CaseWhen");
            out.arguments.push_back(expression(member(when, "expr")));
            out.arguments.push_back(expression(member(when, "result")));
        }
        out.has_else = of.find("defresult") != nullptr;
        if (out.has_else) out.arguments.push_back(expression(member(of, "defresult")));
        return out;
    }

    node test(const std::string& tag, const parse_tree& of, int at) {
        auto argument = expression(member(of, "arg"));
        auto kind = string_of(of, tag == "NullTest" ? "nulltesttype" : "booltesttype");
        const bool is_negated = kind.starts_with("IS_NOT_");
        const auto what = kind.substr(is_negated ? 7 : 3);
        auto out = make_over(tag == "NullTest" ? node_kind::is_null : node_kind::is_true, at,
                             tag == "NullTest" ? std::string() : what, std::move(argument));
        return is_negated ? make_over(node_kind::negated, at, {}, std::move(out)) : out;
    }

    node indirection(const parse_tree& of) {
        auto out = expression(member(of, "arg"));
        int steps = depth_;
        for (const auto& each : member(of, "indirection").items()) {
            const int at = out.at;
            if (++steps > expression_depth_max)
                return refused(at, "the expression is nested too deep");
            if (each.find("A_Indices") == nullptr) {
                auto name = each.find("A_Star") != nullptr
                                ? "*"
                                : string_of(member(each, "String"), "sval");
                out = make_over(node_kind::field, at, std::move(name), std::move(out));
                continue;
            }
            const auto& bounds = member(each, "A_Indices");
            const auto bound = [&](const char* name) {
                const auto& written = member(bounds, name);
                return written.is_null() ? make(node_kind::null, at) : expression(written);
            };
            out = bounds["is_slice"].is_true()
                      ? make_over(node_kind::slice, at, {}, std::move(out), bound("lidx"),
                                  bound("uidx"))
                      : make_over(node_kind::subscript, at, {}, std::move(out), bound("uidx"));
        }
        return out;
    }

    // CURRENT_DATE and the like, as calls of a function of that name.
    static node value_function(const parse_tree& of, int at) {
        auto name = string_of(of, "op").substr(std::string_view("SVFOP_").size());
        if (name.ends_with("_N")) name.resize(name.size() - 2);
        auto out = make(node_kind::call, at);
        out.names = {base::lower(name)};
        return out;
    }

    select_origin range_function(const parse_tree& of) {
        select_origin out;
        const auto list = of["functions"].items();
        const auto first = list.size() == 1 ? member(list.front(), "List")["items"].items()
                                            : std::span<const parse_tree>();
        if (first.empty()) {
            refused(begin_, "ROWS FROM is not supported");
            return out;
        }
        out.function = expression(first.front());
        out.at = out.function->at;
        if (of.find("coldeflist") != nullptr)
            refused(out.at, "a column definition list is not supported");
        out.has_ordinality = of["ordinality"].is_true();
        return out;
    }

    // shop.orders is the topic "shop.orders".
    std::string topic_name(const parse_tree& of) const {
        std::string out;
        for (const char* part : {"catalogname", "schemaname"}) {
            if (const auto name = string_of(of, part); !name.empty()) out += name + ".";
        }
        out += string_of(of, "relname");
        // Postgres cuts names at 63 bytes; those of topics may be longer.
        const auto written = sql_.substr(std::min<std::size_t>(place_of(of), sql_.size()));
        const auto quoted = written.substr(0, written.find('"', 1));
        return quoted.starts_with('"' + out) ? std::string(quoted.substr(1)) : out;
    }

    // A join with a function and without a condition is the same as a comma.
    void add_origins(const parse_tree& tagged, std::vector<select_origin>& into) {
        const auto& join = member(tagged, "JoinExpr");
        if (join.is_null()) return into.push_back(origin(tagged));
        add_origins(member(join, "larg"), into);
        auto right = origin(member(join, "rarg"));
        const auto on = optional(member(join, "quals"));
        right.is_outer = string_of(join, "jointype") == "JOIN_LEFT";
        const bool is_plain = (right.is_outer || string_of(join, "jointype") == "JOIN_INNER") &&
                              join.find("usingClause") == nullptr && !join["isNatural"].is_true() &&
                              (!on || (on->kind == node_kind::boolean && on->text == "true"));
        if (!right.function) refused(right.at, "JOIN is not supported");
        if (!is_plain) refused(right.at, "join a function by CROSS JOIN or LEFT JOIN ... ON true");
        into.push_back(std::move(right));
    }

    select_statement insert(const parse_tree& of) {
        for (const auto& [name, text] :
             {std::pair("withClause", "WITH"), std::pair("cols", "a column list in INSERT"),
              std::pair("onConflictClause", "ON CONFLICT"),
              std::pair("returningList", "RETURNING")}) {
            if (of.find(name) != nullptr) refused(begin_, std::string(text) + " is not supported");
        }
        const auto& rows = member(member(of, "selectStmt"), "SelectStmt");
        if (rows.is_null()) refused(begin_, "DEFAULT VALUES is not supported");
        auto out = rows.is_null() ? select_statement() : select(rows);
        out.into = topic_name(member(of, "relation"));
        return out;
    }

    select_origin origin(const parse_tree& tagged) {
        const auto [tag, of] = only_member(tagged);
        select_origin out;
        if (tag == "RangeVar") {
            out.at = place_of(of);
            out.name = topic_name(of);
        } else if (tag == "RangeFunction") {
            out = range_function(of);
        } else {
            refused(begin_, described(tag) + " is not supported");
        }
        const auto& alias = member(of, "alias");
        if (alias.is_null()) return out;
        out.alias = string_of(alias, "aliasname");
        out.columns = strings(member(alias, "colnames"));
        return out;
    }

    void refuse_parts(const parse_tree& of) {
        for (const auto& [name, text] :
             {std::pair("withClause", "WITH"), std::pair("windowClause", "WINDOW"),
              std::pair("lockingClause", "FOR UPDATE"), std::pair("intoClause", "SELECT INTO"),
              std::pair("valuesLists", "VALUES")}) {
            if (of.find(name) != nullptr) refused(begin_, std::string(text) + " is not supported");
        }
        if (string_of(of, "limitOption") == "LIMIT_OPTION_WITH_TIES")
            refused(begin_, "WITH TIES is not supported");
        if (string_of(of, "op") != "SETOP_NONE")
            refused(begin_,
                    string_of(of, "op").substr(6) + " is not supported: write two statements");
    }

    std::optional<node> optional(const parse_tree& of) {
        if (of.is_null()) return std::nullopt;
        return expression(of);
    }

    select_statement select(const parse_tree& of) {
        refuse_parts(of);
        select_statement out;
        for (const auto& each : member(of, "targetList").items()) {
            const auto& target = member(each, "ResTarget");
            out.outputs.push_back(
                {.value = expression(member(target, "val")), .name = string_of(target, "name")});
        }
        for (const auto& each : member(of, "fromClause").items())
            add_origins(each, out.from);
        out.where = optional(member(of, "whereClause"));
        for (const auto& each : member(of, "groupClause").items())
            out.group_by.push_back(expression(each));
        out.having = optional(member(of, "havingClause"));
        for (const auto& each : member(of, "sortClause").items())
            out.order_by.push_back(sort_key(member(each, "SortBy")));
        out.limit = optional(member(of, "limitCount"));
        out.offset = optional(member(of, "limitOffset"));
        const auto distinct = of["distinctClause"].items();
        out.is_distinct = !distinct.empty();
        if (out.is_distinct && !distinct.front().members().empty())
            refused(begin_, "DISTINCT ON is not supported");
        return out;
    }

    select_order sort_key(const parse_tree& of) {
        select_order out{.by = expression(member(of, "node")), .nulls_first = {}};
        out.is_descending = string_of(of, "sortby_dir") == "SORTBY_DESC";
        if (of.find("useOp") != nullptr) refused(out.by.at, "ORDER BY ... USING is not supported");
        const auto nulls = string_of(of, "sortby_nulls");
        if (nulls != "SORTBY_NULLS_DEFAULT") out.nulls_first = nulls == "SORTBY_NULLS_FIRST";
        return out;
    }

    std::span<const parse_tree> parts_;
    std::string_view sql_;
    int begin_;
    int depth_ = 0;
    std::optional<problem> wrong_;
};

}  // namespace

result<std::vector<select_statement>> read_tree(const char* text, std::string_view sql) {
    const auto parts = parse_in_parts(text);
    if (parts.empty()) return refuse(-1, "the statement is not valid UTF-8");
    std::vector<select_statement> out;
    for (const auto& each : parts.back()["stmts"].items()) {
        const auto begin = static_cast<std::size_t>(each["stmt_location"].integer().value_or(0));
        auto made = tree_reader(parts, sql, begin).statement(each["stmt"]);
        if (!made) return std::unexpected(made.error());
        out.push_back(std::move(*made));
    }
    return out;
}

}  // namespace weir::transforms::sql
