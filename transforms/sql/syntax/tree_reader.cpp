#include "transforms/sql/syntax/tree_reader.hpp"

#include <algorithm>
#include <charconv>

#include "base/text/ascii.hpp"
#include "transforms/sql/syntax/row_comparison.hpp"
#include "transforms/sql/syntax/stack_room.hpp"

namespace weir::transforms::sql {
namespace {

syntax_node make_node(node_kind kind, int at, std::string text = {}) {
    return {.kind = kind, .at = at, .text = std::move(text)};
}

syntax_node node_over(node_kind kind, int at, std::string text, syntax_node&& argument) {
    auto out = make_node(kind, at, std::move(text));
    out.arguments.push_back(std::move(argument));
    return out;
}

// CURRENT_DATE and the like, as calls of a function of that name.
syntax_node value_function(const parse_tree& of, int at) {
    auto name = string_of(of, "op").substr(std::string_view("SVFOP_").size());
    if (name.ends_with("_N")) name.resize(name.size() - 2);
    return {.kind = node_kind::call, .at = at, .names = {base::lower(name)}};
}

std::size_t node_count(const syntax_node& of) {
    std::size_t out = 1;
    for (const auto& each : of.arguments)
        out += node_count(each);
    return out;
}

node_kind logic_kind(const parse_tree& of) {
    const auto name = of["boolop"].string();
    if (name == "AND_EXPR") return node_kind::logic_and;
    return name == "OR_EXPR" ? node_kind::logic_or : node_kind::logic_not;
}

}  // namespace

tree_reader::tree_reader(const parsed_text& text, int begin) : text_(text) {
    const auto tokens = tokens_from(begin);
    begin_ = tokens.empty() ? begin : tokens.front().at;
}

syntax_node tree_reader::refused(int at, std::string text) {
    if (!wrong_) wrong_ = {.at = at, .text = std::move(text)};
    return {};
}

void tree_reader::refuse_keyword(std::string_view keyword, int from, std::string text) {
    if (wrong_) return;
    const auto tokens = tokens_from(from);
    const auto found =
        std::ranges::find_if(tokens, [&](const token& each) { return each.is(keyword); });
    refused(found == tokens.end() ? from : found->at, std::move(text));
}

std::span<const token> tree_reader::tokens_from(int at) const {
    return {std::ranges::lower_bound(text_.tokens, at, {}, &token::at), text_.tokens.end()};
}

bool tree_reader::reaches(int levels) {
    deepest_ = std::max(deepest_, depth_ + levels);
    // These levels are read without recursion, but later walks of the tree recurse.
    constexpr std::size_t level_bytes = 1024;
    const bool has_room = stack_room_bytes() > static_cast<std::size_t>(levels) * level_bytes;
    if (depth_ + levels <= depth_max && has_room) return true;
    refused(begin_, too_deep);
    return false;
}

const parse_tree& tree_reader::member(const parse_tree& of, std::string_view name) const {
    const auto part = of[name]["part"].integer();
    return part ? text_.parts[static_cast<std::size_t>(*part)] : of[name];
}

tree_reader::tagged_node tree_reader::only_member(const parse_tree& tagged) const {
    if (tagged.members().empty()) return {"an empty expression", tagged};
    const auto& tag = tagged.members().front().name;
    return {tag, member(tagged, tag)};
}

std::vector<std::string> tree_reader::strings(const parse_tree& list) const {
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

std::vector<std::string> tree_reader::names(const parse_tree& list) const {
    auto out = strings(list);
    if (out.size() > 1 && out.front() == "pg_catalog") out.erase(out.begin());
    return out;
}

syntax_node tree_reader::expression(const parse_tree& tagged) {
    constexpr std::size_t node_bytes = 100;
    const bool fits = reaches(1);
    ++depth_;
    auto out = fits ? without_rows(plain_expression(tagged)) : node();
    --depth_;
    size_ += 1 + out.text.size() / node_bytes;
    return out;
}

// An order repeats each item, and IN repeats its left row.
syntax_node tree_reader::without_rows(node of) {
    constexpr std::size_t row_nodes_max = 1'000'000;
    const auto& items = (of.kind == node_kind::negated ? of.arguments.front() : of).arguments;
    if (items.empty() || items.front().kind != node_kind::row) return of;
    const auto size = node_count(items.front()) * items.size() + node_count(of);
    row_nodes_ += size;
    size_ += size;
    if (row_nodes_ > row_nodes_max) return refused(of.at, "the row comparisons are too large");
    const bool is_order = of.kind == node_kind::between ||
                          (is_comparison(of.text) && of.text != "=" && of.text != "<>");
    if (is_order && !reaches(2 * static_cast<int>(items.front().arguments.size()))) return {};
    auto out = expand_rows(std::move(of));
    return out ? std::move(*out) : refused(out.error().at, out.error().text);
}

std::optional<syntax_node> tree_reader::optional(const parse_tree& of) {
    if (of.is_null()) return std::nullopt;
    return expression(of);
}

syntax_node tree_reader::plain_expression(const parse_tree& tagged) {
    const auto [tag, of] = only_member(tagged);
    const int at = place_of(of);
    if (tag == "ColumnRef") return column(of, at);
    if (tag == "A_Const") return constant(of, at);
    if (tag == "A_Expr") return operation(of, at);
    if (tag == "BoolExpr") return over_all(logic_kind(of), member(of, "args"), at);
    if (tag == "FuncCall") return call(of, at);
    if (tag == "NamedArgExpr") return named_argument(of, at);
    if (tag == "SubLink") return subquery(of, at);
    if (tag == "TypeCast") return cast(of, at);
    if (tag == "CollateClause") return collate(of, at);
    if (tag == "CaseExpr") return choice(of, at);
    if (tag == "NullTest" || tag == "BooleanTest") return test(tag, of, at);
    if (tag == "A_Indirection") return indirection(of);
    if (tag == "SQLValueFunction") return value_function(of, at);
    if (tag == "CoalesceExpr") return over_all(node_kind::coalesce, member(of, "args"), at);
    if (tag == "A_ArrayExpr") return over_all(node_kind::array, member(of, "elements"), at);
    if (tag == "MinMaxExpr") {
        const bool is_greatest = string_of(of, "op") == "IS_GREATEST";
        return over_all(is_greatest ? node_kind::greatest : node_kind::least, member(of, "args"),
                        at);
    }
    if (tag == "RowExpr") return over_all(node_kind::row, member(of, "args"), at);
    if (tag == "GroupingSet") {
        auto out = over_all(node_kind::grouping_set, member(of, "content"), at);
        out.text = string_of(of, "kind").substr(sizeof "GROUPING_SET");
        return out;
    }
    if (tag == "GroupingFunc") {
        auto out = over_all(node_kind::call, member(of, "args"), at);
        out.names = {"grouping"};
        return out;
    }
    return refused(at, described(tag) + " is not supported");
}

syntax_node tree_reader::over_all(node_kind kind, const parse_tree& list, int at) {
    auto out = make_node(kind, at);
    for (const auto& each : list.items())
        out.arguments.push_back(expression(each));
    return out;
}

syntax_node tree_reader::column(const parse_tree& of, int at) {
    auto out = make_node(node_kind::column, at);
    out.names = strings(member(of, "fields"));
    // Each name may be a member of the one before it.
    (void)reaches(static_cast<int>(out.names.size()) - 1);
    return out;
}

// libpg_query leaves zero and negative numbers out of its tree: those are read from the text.
int tree_reader::integer(const parse_tree& constant) const {
    const auto number = member(constant, "ival")["ival"].integer();
    if (number) return static_cast<int>(*number);
    int out = 0;
    for (const auto& each : tokens_from(place_of(constant))) {
        if (each.is("-") || each.is("(")) continue;
        const auto digits = text_.sql.substr(static_cast<std::size_t>(each.at));
        std::from_chars(digits.data(), digits.data() + digits.size(), out);
        break;
    }
    return -out;
}

syntax_node tree_reader::constant(const parse_tree& of, int at) {
    if (of["isnull"].is_true()) return make_node(node_kind::null, at);
    if (of.find("boolval") != nullptr) {
        const bool is_true = member(of, "boolval")["boolval"].is_true();
        return make_node(node_kind::boolean, at, is_true ? "true" : "false");
    }
    if (of.find("ival") != nullptr)
        return make_node(node_kind::integer, at, std::to_string(integer(of)));
    if (of.find("fval") != nullptr)
        return make_node(node_kind::number, at, string_of(member(of, "fval"), "fval"));
    if (of.find("sval") != nullptr)
        return make_node(node_kind::string, at, string_of(member(of, "sval"), "sval"));
    return refused(at, "bit strings are not supported");
}

syntax_node tree_reader::operation(const parse_tree& of, int at) {
    const auto kind = string_of(of, "kind");
    const auto signs = names(member(of, "name"));
    const bool has_left = of.find("lexpr") != nullptr;
    auto out = make_node(node_kind::operation, at, signs.empty() ? "" : signs.back());
    if (has_left) out.arguments.push_back(expression(member(of, "lexpr")));
    if (kind == "AEXPR_IN" || kind == "AEXPR_BETWEEN" || kind == "AEXPR_NOT_BETWEEN" ||
        kind == "AEXPR_BETWEEN_SYM" || kind == "AEXPR_NOT_BETWEEN_SYM") {
        out.kind = kind == "AEXPR_IN" ? node_kind::in_list : node_kind::between;
        for (const auto& each : member(member(of, "rexpr"), "List")["items"].items())
            out.arguments.push_back(expression(each));
        return out;
    }
    out.arguments.push_back(expression(member(of, "rexpr")));
    if (kind == "AEXPR_OP_ANY") out.kind = node_kind::any_of;
    if (kind == "AEXPR_OP_ALL") out.kind = node_kind::all_of;
    if (kind == "AEXPR_NULLIF") out.kind = node_kind::null_if;
    if (kind == "AEXPR_DISTINCT") out.kind = node_kind::is_distinct;
    if (kind == "AEXPR_NOT_DISTINCT") {
        out.kind = node_kind::is_distinct;
        return node_over(node_kind::negated, at, {}, std::move(out));
    }
    return out;
}

syntax_node tree_reader::named_argument(const parse_tree& of, int at) {
    return node_over(node_kind::named_argument, at, string_of(of, "name"),
                     expression(member(of, "arg")));
}

written_type tree_reader::type(const parse_tree& of) {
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

syntax_node tree_reader::cast(const parse_tree& of, int at) {
    auto out = node_over(node_kind::cast, at, {}, expression(member(of, "arg")));
    out.into = type(member(of, "typeName"));
    out.is_try = std::ranges::binary_search(text_.try_casts, at);
    if (out.at < 0) out.at = out.into.at;
    return out;
}

syntax_node tree_reader::collate(const parse_tree& of, int at) {
    const auto name = names(member(of, "collname")).back();
    if (name != "C" && name != "POSIX" && name != "ucs_basic")
        return refused(at, "COLLATE is supported only with \"C\"");
    return node_over(node_kind::collate, at, {}, expression(member(of, "arg")));
}

syntax_node tree_reader::choice(const parse_tree& of, int at) {
    auto out = make_node(node_kind::case_when, at);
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

syntax_node tree_reader::test(const std::string& tag, const parse_tree& of, int at) {
    auto argument = expression(member(of, "arg"));
    auto kind = string_of(of, tag == "NullTest" ? "nulltesttype" : "booltesttype");
    const bool is_negated = kind.starts_with("IS_NOT_");
    const auto what = kind.substr(is_negated ? 7 : 3);
    auto out = node_over(tag == "NullTest" ? node_kind::is_null : node_kind::is_true, at,
                         tag == "NullTest" ? std::string() : what, std::move(argument));
    return is_negated ? node_over(node_kind::negated, at, {}, std::move(out)) : out;
}

syntax_node tree_reader::indirection(const parse_tree& of) {
    const auto steps = member(of, "indirection").items();
    const auto count = static_cast<int>(steps.size());
    if (!reaches(count)) return {};
    depth_ += count;
    auto out = expression(member(of, "arg"));
    const int at = out.at;
    for (const auto& each : steps) {
        const auto& bounds = member(each, "A_Indices");
        if (bounds.is_null()) {
            auto name =
                each.find("A_Star") != nullptr ? "*" : string_of(member(each, "String"), "sval");
            out = node_over(node_kind::field, at, std::move(name), std::move(out));
            continue;
        }
        const bool is_slice = bounds["is_slice"].is_true();
        out = node_over(is_slice ? node_kind::slice : node_kind::subscript, at, {}, std::move(out));
        for (const std::string_view name : {"lidx", "uidx"}) {
            if (name == "lidx" && !is_slice) continue;
            const auto& bound = member(bounds, name);
            out.arguments.push_back(bound.is_null() ? make_node(node_kind::null, at)
                                                    : expression(bound));
        }
    }
    depth_ -= count;
    return out;
}

// x IN (SELECT ...) is x = ANY (ARRAY(SELECT ...)).
syntax_node tree_reader::subquery(const parse_tree& of, int at) {
    const auto kind = string_of(of, "subLinkType");
    auto rows = make_node(kind == "EXPR_SUBLINK"     ? node_kind::scalar_select
                          : kind == "EXISTS_SUBLINK" ? node_kind::exists
                                                     : node_kind::array_select,
                          at);
    rows.select = inner_select(member(of, "subselect"), at);
    if (of.find("testexpr") == nullptr) return rows;
    const auto signs = names(member(of, "operName"));
    auto out = node_over(kind == "ALL_SUBLINK" ? node_kind::all_of : node_kind::any_of, at,
                         signs.empty() ? "=" : signs.back(), expression(member(of, "testexpr")));
    out.arguments.push_back(std::move(rows));
    return out;
}

}  // namespace weir::transforms::sql
