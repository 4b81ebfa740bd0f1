// tree_reader's statements and clauses. A name of WITH is replaced here by its select. Pure.
#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/text/ascii.hpp"
#include "base/text/nearest_name.hpp"
#include "transforms/sql/syntax/tree_reader.hpp"

namespace weir::transforms::sql {
namespace {

// Binding and running a select needs about as much stack as this many levels of an expression.
constexpr int select_depth = 5;
constexpr std::size_t common_tables_max = 1000;

struct unsupported_clause {
    std::string_view member;
    std::string_view keyword;
    std::string_view name;
};
constexpr unsupported_clause insert_clauses[] = {{"cols", "insert", "a column list in INSERT"},
                                                 {"onConflictClause", "conflict", "ON CONFLICT"},
                                                 {"returningList", "returning", "RETURNING"}};
constexpr unsupported_clause select_clauses[] = {{"lockingClause", "for", "FOR UPDATE"},
                                                 {"intoClause", "into", "SELECT INTO"}};

std::string too_many_origins() {
    return fmt::format("FROM has more than {} items", from_items_max);
}

}  // namespace

result<select_statement> tree_reader::statement(const parse_tree& tagged) {
    const auto [tag, of] = only_member(tagged);
    if (tag != "SelectStmt" && tag != "InsertStmt")
        return refuse(begin_, described(tag) + " is not supported: write SELECT");
    auto out = tag == "SelectStmt" ? select(of, begin_) : insert(of);
    if (out.branches.empty()) out.at = begin_;
    if (wrong_) return std::unexpected(*wrong_);
    return out;
}

select_statement tree_reader::insert(const parse_tree& of) {
    for (const auto& each : insert_clauses) {
        if (of.find(each.member) != nullptr)
            refuse_keyword(each.keyword, begin_, fmt::format("{} is not supported", each.name));
    }
    add_common_tables(member(of, "withClause"));
    const auto& rows = member(member(of, "selectStmt"), "SelectStmt");
    if (rows.is_null()) refuse_keyword("default", begin_, "DEFAULT VALUES is not supported");
    auto out = rows.is_null() ? select_statement() : select(rows, begin_);
    out.into = topic_name(member(of, "relation"));
    drop_common_tables(0);
    return out;
}

tree_reader::select_pointer tree_reader::inner_select(const parse_tree& tagged, int at) {
    const auto [tag, of] = only_member(tagged);
    if (tag != "SelectStmt") refused(at, described(tag) + " is not supported: write SELECT");
    return nested_select(of, at);
}

tree_reader::select_pointer tree_reader::nested_select(const parse_tree& of, int at) {
    if (wrong_ || !reaches(select_depth)) return nullptr;
    depth_ += select_depth;
    auto out = std::make_shared<const select_statement>(select(of, at));
    depth_ -= select_depth;
    return out;
}

select_statement tree_reader::select(const parse_tree& of, int at) {
    const auto outer_size = std::exchange(size_, 0);
    const auto outer_tables = common_tables_.size();
    auto outer_windows = std::exchange(windows_, {});
    select_statement out;
    out.level = ++level_;
    const auto targets = member(of, "targetList").items();
    out.at = targets.empty() ? at : place_of(member(targets.front(), "ResTarget"));
    refuse_clauses(of, out.at);
    add_common_tables(member(of, "withClause"));
    add_windows(member(of, "windowClause"));
    if (of.find("larg") != nullptr) read_union(of, out);
    for (const auto& each : targets) {
        const auto& target = member(each, "ResTarget");
        out.outputs.push_back(
            {.value = expression(member(target, "val")), .name = string_of(target, "name")});
    }
    read_values(member(of, "valuesLists"), out);
    for (const auto& each : member(of, "fromClause").items())
        add_origins(each, out);
    read_clauses(of, out);
    drop_common_tables(outer_tables);
    windows_ = std::move(outer_windows);
    --level_;
    out.size = std::exchange(size_, outer_size);
    return out;
}

void tree_reader::refuse_clauses(const parse_tree& of, int at) {
    for (const auto& each : select_clauses) {
        if (of.find(each.member) != nullptr)
            refuse_keyword(each.keyword, at, fmt::format("{} is not supported", each.name));
    }
    if (string_of(of, "limitOption") == "LIMIT_OPTION_WITH_TIES")
        refuse_keyword("ties", at, "WITH TIES is not supported");
    if (of["groupDistinct"].is_true())
        refuse_keyword("group", at, "GROUP BY DISTINCT is not supported");
}

void tree_reader::read_clauses(const parse_tree& of, select_statement& into) {
    into.where = optional(member(of, "whereClause"));
    for (const auto& each : member(of, "groupClause").items()) {
        auto key = expression(each);
        if (key.kind == node_kind::row) {
            std::ranges::move(key.arguments, std::back_inserter(into.group_by));
        } else {
            into.group_by.push_back(std::move(key));
        }
    }
    into.having = optional(member(of, "havingClause"));
    for (const auto& each : member(of, "sortClause").items())
        into.order_by.push_back(sort_key(member(each, "SortBy")));
    into.limit = optional(member(of, "limitCount"));
    into.offset = optional(member(of, "limitOffset"));
    for (const auto& each : of["distinctClause"].items()) {
        into.is_distinct = each.members().empty();
        if (!into.is_distinct) into.distinct_on.push_back(expression(each));
    }
}

// The position of a UNION is that of its keyword.
void tree_reader::read_union(const parse_tree& of, select_statement& into) {
    into.is_distinct = !of["all"].is_true();
    const auto name = string_of(of, "op").substr(sizeof "SETOP");
    if (name == "INTERSECT") into.combination = set_operator::intersect;
    if (name == "EXCEPT") into.combination = set_operator::except;
    for (const std::string_view side : {"larg", "rarg"})
        into.branches.push_back(nested_select(member(of, side), into.at));
    if (wrong_) return;
    const auto* right = into.branches.back().get();
    while (!right->branches.empty())
        right = right->branches.front().get();
    for (const auto& each : tokens_from(into.branches.front()->at)) {
        if (each.at >= right->at) break;
        if (each.is(base::lower(name))) into.at = each.at;
    }
}

// VALUES (a, b), (c, d) is SELECT unnest(ARRAY[a, c]) AS column1, unnest(ARRAY[b, d]) AS column2.
void tree_reader::read_values(const parse_tree& rows, select_statement& into) {
    auto& outputs = into.outputs;
    for (const auto& row : rows.items()) {
        auto cells = over_all(node_kind::array, member(member(row, "List"), "items"), into.at);
        if (outputs.empty()) outputs.resize(cells.arguments.size());
        if (outputs.size() != cells.arguments.size()) {
            refused(cells.arguments.front().at, "VALUES lists must all be the same length");
            return;
        }
        for (std::size_t index = 0; index < outputs.size(); ++index)
            outputs[index].value.arguments.push_back(std::move(cells.arguments[index]));
    }
    for (std::size_t index = 0; !rows.is_null() && index < outputs.size(); ++index) {
        auto cells = std::move(outputs[index].value.arguments);
        const int at = cells.front().at;
        outputs[index].name = fmt::format("column{}", index + 1);
        auto& value = outputs[index].value;
        if (cells.size() == 1) {
            value = std::move(cells.front());
            continue;
        }
        value = {.kind = node_kind::call, .at = at, .names = {"unnest"}};
        value.arguments.push_back(
            {.kind = node_kind::array, .at = at, .arguments = std::move(cells)});
    }
}

select_order tree_reader::sort_key(const parse_tree& of) {
    select_order out{.by = expression(member(of, "node")), .nulls_first = {}};
    out.is_descending = string_of(of, "sortby_dir") == "SORTBY_DESC";
    if (of.find("useOp") != nullptr) refused(out.by.at, "ORDER BY ... USING is not supported");
    const auto nulls = string_of(of, "sortby_nulls");
    if (nulls != "SORTBY_NULLS_DEFAULT") out.nulls_first = nulls == "SORTBY_NULLS_FIRST";
    return out;
}

// ---- WITH --------------------------------------------------------------------------------------

void tree_reader::add_common_tables(const parse_tree& with) {
    if (with["recursive"].is_true()) refused(place_of(with), "WITH RECURSIVE is not supported");
    const auto first = common_tables_.size();
    for (const auto& each : with["ctes"].items()) {
        const auto& of = member(each, "CommonTableExpr");
        select_origin made{.alias = string_of(of, "ctename"),
                           .columns = strings(member(of, "aliascolnames")),
                           .outer_level = level_ - 1,
                           .at = place_of(of)};
        if (common_tables_.size() >= common_tables_max)
            refused(made.at, fmt::format("WITH has more than {} queries", common_tables_max));
        if (wrong_) return;
        for (const auto& other : std::span(common_tables_).subspan(first)) {
            if (other.origin.alias != made.alias) continue;
            refused(made.at,
                    fmt::format("WITH query name \"{}\" specified more than once", made.alias));
        }
        const int outer_deepest = std::exchange(deepest_, depth_);
        made.select = inner_select(member(of, "ctequery"), made.at);
        const int height = std::exchange(deepest_, outer_deepest) - depth_;
        common_tables_.push_back({.origin = std::move(made), .height = height});
    }
}

// A misspelt name of WITH would be taken for a topic that never has records.
void tree_reader::drop_common_tables(std::size_t kept) {
    for (const auto& each : std::span(common_tables_).subspan(kept)) {
        if (!each.is_used && each.misspelt) refused(each.misspelt->at, each.misspelt->text);
    }
    common_tables_.resize(kept);
}

select_origin tree_reader::named_origin(const parse_tree& of) {
    select_origin out{.name = topic_name(of), .at = place_of(of)};
    if (of.find("schemaname") != nullptr || wrong_) return out;
    for (auto& each : std::views::reverse(common_tables_)) {
        if (each.origin.alias != out.name) continue;
        each.is_used = true;
        (void)reaches(each.height);
        out = each.origin;
        out.at = place_of(of);
        return out;
    }
    for (auto& each : common_tables_) {
        const std::string_view name = each.origin.alias;
        if (each.is_used || base::nearest_of({&name, 1}, out.name).empty()) continue;
        each.misspelt = {
            out.at, fmt::format("WITH has no query \"{}\"; did you mean \"{}\"?", out.name, name)};
    }
    return out;
}

// ---- FROM --------------------------------------------------------------------------------------

// JOIN binds more tightly than a comma. That matters only for RIGHT, FULL and USING.
void tree_reader::add_origins(const parse_tree& tagged, select_statement& into) {
    auto& from = into.from;
    auto chain = join_chain(tagged, from.empty() ? into.at : from.back().at);
    const bool needs_brackets = std::ranges::any_of(chain, [](const select_origin& each) {
        return each.is_preserved || !each.using_columns.empty();
    });
    if (needs_brackets && !from.empty()) {
        from.push_back({.at = chain.front().at});
        from.back().group = std::move(chain);
    } else {
        std::ranges::move(chain, std::back_inserter(from));
    }
    if (from.size() > from_items_max) refused(from.back().at, too_many_origins());
}

// A chain of joins nests to the left, so it is a list.
std::vector<select_origin> tree_reader::join_chain(const parse_tree& tagged, int at) {
    std::vector<const parse_tree*> joins;
    const auto* first = &tagged;
    while (first->find("JoinExpr") != nullptr) {
        joins.push_back(&member(*first, "JoinExpr"));
        first = &member(*joins.back(), "larg");
    }
    std::vector<select_origin> out;
    out.push_back(origin(*first, at));
    for (const auto* join : std::views::reverse(joins)) {
        if ((*join)["isNatural"].is_true())
            refuse_keyword("natural", out.back().at,
                           "NATURAL JOIN is not supported: write USING or ON");
        auto right = origin(member(*join, "rarg"), out.back().at);
        right.on = optional(member(*join, "quals"));
        right.using_columns = strings(member(*join, "usingClause"));
        size_ += right.using_columns.size();
        const auto kind = string_of(*join, "jointype").substr(sizeof "JOIN");
        right.is_outer = kind == "LEFT" || kind == "FULL";
        right.is_preserved = kind == "RIGHT" || kind == "FULL";
        if (join->find("alias") != nullptr || join->find("join_using_alias") != nullptr)
            refused(right.at, "an alias for a JOIN is not supported");
        out.push_back(std::move(right));
        if (out.size() > from_items_max) refused(out.back().at, too_many_origins());
        if (wrong_) break;
    }
    return out;
}

select_origin tree_reader::origin(const parse_tree& tagged, int at) {
    const auto [tag, of] = only_member(tagged);
    select_origin out{.at = at};
    if (tag == "RangeVar") {
        out = named_origin(of);
    } else if (tag == "RangeFunction") {
        out = range_function(of, at);
    } else if (tag == "JoinExpr") {
        if (wrong_ || !reaches(select_depth)) return out;
        depth_ += select_depth;
        out.group = join_chain(tagged, at);
        depth_ -= select_depth;
        out.at = out.group.front().at;
    } else if (tag == "RangeSubselect") {
        out.select = inner_select(member(of, "subquery"), at);
        out.outer_level = of["lateral"].is_true() ? level_ : level_ - 1;
        if (out.select) out.at = out.select->at;
    } else {
        refused(std::max(place_of(of), at), described(tag) + " is not supported");
    }
    const auto& alias = member(of, "alias");
    if (alias.is_null()) return out;
    out.alias = string_of(alias, "aliasname");
    const auto columns = strings(member(alias, "colnames"));
    out.columns.resize(std::max(out.columns.size(), columns.size()));
    std::ranges::copy(columns, out.columns.begin());
    return out;
}

select_origin tree_reader::range_function(const parse_tree& of, int at) {
    select_origin out{.at = at};
    const auto list = of["functions"].items();
    if (list.size() != 1 || of["is_rowsfrom"].is_true()) {
        refuse_keyword("rows", at, "ROWS FROM is not supported");
        return out;
    }
    out.function = expression(member(list.front(), "List")["items"].items().front());
    out.at = out.function->at;
    for (const auto& each : of["coldeflist"].items()) {
        const auto& definition = member(each, "ColumnDef");
        out.columns.push_back(string_of(definition, "colname"));
        out.column_types.push_back(type(member(definition, "typeName")));
        if (definition.find("collClause") != nullptr)
            refused(place_of(definition), "COLLATE is not supported");
    }
    size_ += out.columns.size();
    out.has_ordinality = of["ordinality"].is_true();
    return out;
}

// shop.orders is the topic "shop.orders".
std::string tree_reader::topic_name(const parse_tree& of) const {
    std::string out;
    for (const char* part : {"catalogname", "schemaname"}) {
        if (const auto name = string_of(of, part); !name.empty()) out += name + ".";
    }
    out += string_of(of, "relname");
    // Postgres cuts names at 63 bytes; those of topics may be longer.
    const auto written = text_.sql.substr(std::min<std::size_t>(place_of(of), text_.sql.size()));
    if (!written.starts_with('"' + out)) return out;
    return std::string(written.substr(1, written.find('"', 1) - 1));
}

}  // namespace weir::transforms::sql
