#include "transforms/sql/syntax/aliases.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace weir::transforms::sql {
namespace {

// A column as the statement names it. In a join, the qualifier tells namesakes apart.
struct reference {
    std::string qualifier;  // may be empty
    std::string name;

    auto operator<=>(const reference&) const = default;
    bool may_be(const reference& other) const {
        const bool is_other_table =
            !qualifier.empty() && !other.qualifier.empty() && qualifier != other.qualifier;
        return !is_other_table && (name == other.name || other.name == "*");
    }
};

struct output_origins {
    std::string name;
    std::set<std::string> columns;     // those that the output shows
    std::set<reference> sources = {};  // the same, without the outputs of inner selects
};
using output_list = std::vector<output_origins>;

// Postgres's limit. Nested stars could otherwise double the list at each level.
constexpr std::size_t outputs_max = 1664;

bool builds_object(const syntax_node& node) {
    return node.kind == node_kind::call && !node.names.empty() &&
           node.names.back().ends_with("_build_object");
}

bool shows_argument(const syntax_node& node, std::size_t index) {
    constexpr std::string_view functions[] = {"array_agg",
                                              "btrim",
                                              "concat",
                                              "concat_ws",
                                              "first_value",
                                              "format",
                                              "initcap",
                                              "json_agg",
                                              "json_build_array",
                                              "json_build_object",
                                              "jsonb_agg",
                                              "jsonb_build_array",
                                              "jsonb_build_object",
                                              "lag",
                                              "last_value",
                                              "lead",
                                              "lower",
                                              "ltrim",
                                              "max",
                                              "min",
                                              "nth_value",
                                              "row_to_json",
                                              "rtrim",
                                              "string_agg",
                                              "to_json",
                                              "to_jsonb",
                                              "upper"};
    switch (node.kind) {
        case node_kind::cast:
        case node_kind::collate:
        case node_kind::coalesce:
        case node_kind::greatest:
        case node_kind::least:
        case node_kind::array:
            return true;
        case node_kind::null_if:
            return index == 0;
        case node_kind::operation:
            return node.text == "||";
        case node_kind::call:
            return !node.names.empty() && std::ranges::count(functions, node.names.back()) > 0;
        case node_kind::case_when:
            if (node.has_else && index + 1 == node.arguments.size()) return true;
            return index > 0 && index % 2 == (node.has_value ? 0 : 1);
        default:
            return false;
    }
}

bool is_whole_record(std::string_view column) {
    return column == "_value" || column == "_value_bytes" || column == "_before";
}

reference reference_of(const syntax_node& column) {
    const auto& names = column.names;
    return {names.size() > 1 ? names[names.size() - 2] : "", names.back()};
}

// The column that `_value::jsonb -> 'after' ->> 'email'` shows; empty for other expressions.
std::string member_of_record(const syntax_node& node) {
    const auto is_step = [](const syntax_node& each) {
        return each.kind == node_kind::operation && (each.text == "->" || each.text == "->>") &&
               each.arguments.size() == 2 && each.arguments[1].kind == node_kind::string;
    };
    if (!is_step(node)) return {};
    const auto is_row = [](const syntax_node& step) {
        return step.arguments[1].text == "after" || step.arguments[1].text == "before";
    };
    const auto* base = &node.arguments.front();
    while ((is_step(*base) && is_row(*base)) || base->kind == node_kind::cast)
        base = &base->arguments.front();
    if (base->kind != node_kind::column || !is_whole_record(base->names.back())) return {};
    return is_row(node) ? "*" : node.arguments[1].text;
}

class origin_finder {
  public:
    // All references to a query of WITH share its result.
    const output_list& of_select(const select_statement& select) {
        const auto [place, is_added] = found_.try_emplace(&select);
        auto& out = place->second;
        if (!is_added) return out;
        for (const auto& each : select.branches)
            add_branch(of_select(*each), out);
        from_items from;
        add_items(select.from, from);
        std::set<reference> stars;
        for (const auto& each : select.outputs) {
            const auto& value = each.value;
            if (value.kind == node_kind::column && value.names.back() == "*") {
                if (out.size() < outputs_max)
                    out.insert(out.end(), from.outputs.begin(), from.outputs.end());
                if (from.has_topics) stars.insert(reference_of(value));
            } else if (each.name == "_value" && builds_object(value)) {
                for (std::size_t index = 1; index < value.arguments.size(); index += 2)
                    out.push_back(
                        origins_of(value.arguments[index - 1].text, value.arguments[index], from));
            } else {
                out.push_back(origins_of(output_name(each), value, from));
            }
        }
        out.resize(std::min(out.size(), outputs_max));
        // The columns of topics are not known, so one last output stands for them all.
        if (!stars.empty()) out.push_back({"*", {}, std::move(stars)});
        return out;
    }

  private:
    struct from_items {
        std::set<std::string> names;
        output_list outputs;  // of those that are selects
        bool has_topics = false;
    };

    // A UNION matches its outputs by position.
    static void add_branch(const output_list& branch, output_list& into) {
        for (std::size_t index = 0; index < branch.size() && branch[index].name != "*"; ++index) {
            if (index == into.size()) into.push_back({branch[index].name, {}});
            into[index].columns.insert(branch[index].columns.begin(), branch[index].columns.end());
            if (index + 1 == into.size() && into[index].sources.empty())
                into[index].sources = branch[index].sources;
        }
    }

    void add_items(const std::vector<select_origin>& items, from_items& into) {
        for (const auto& each : items) {
            add_items(each.group, into);
            into.names.insert(each.alias.empty() ? each.name : each.alias);
            into.has_topics |= !each.select && each.group.empty();
            auto outputs = each.select ? of_select(*each.select) : output_list();
            for (std::size_t index = 0; index < std::min(outputs.size(), each.columns.size());
                 ++index)
                outputs[index].name = each.columns[index];
            std::ranges::move(outputs, std::back_inserter(into.outputs));
        }
    }

    // It does not recurse into arguments, because a chain of || may be very long.
    output_origins origins_of(std::string output, const syntax_node& value,
                              const from_items& from) {
        std::set<std::string> out;
        std::set<reference> sources;
        for (std::vector pending = {&value}; !pending.empty();) {
            const auto& node = *pending.back();
            pending.pop_back();
            for (std::size_t index = 0; index < node.arguments.size(); ++index) {
                if (shows_argument(node, index)) pending.push_back(&node.arguments[index]);
            }
            if (node.select && node.kind != node_kind::exists) {
                for (const auto& each : of_select(*node.select))
                    out.insert(each.columns.begin(), each.columns.end());
            }
            if (auto member = member_of_record(node); !member.empty())
                out.insert(std::move(member));
            if (node.kind != node_kind::column) continue;
            const auto& name = node.names.back();
            const bool is_row =
                &node != &value && node.names.size() == 1 && from.names.contains(name);
            out.insert(is_row || is_whole_record(name) ? "*" : name);
            if (std::ranges::count(from.outputs, name, &output_origins::name) == 0)
                sources.insert(reference_of(node));
            for (const auto& each : from.outputs) {
                if (each.name != name) continue;
                out.insert(each.columns.begin(), each.columns.end());
                sources.insert(each.sources.begin(), each.sources.end());
            }
        }
        // The least and the greatest value of a column are not the same value.
        if (value.kind == node_kind::call && !value.names.empty() && value.names.back() == "min")
            sources.clear();
        return {std::move(output), std::move(out), std::move(sources)};
    }

    std::map<const select_statement*, output_list> found_;
};

}  // namespace

std::vector<std::pair<std::string, std::string>> aliases_of(const select_statement& statement) {
    origin_finder finder;
    std::set<std::pair<std::string, std::string>> out;
    const auto& outputs = finder.of_select(statement);
    for (const auto& [name, columns, sources] : outputs) {
        for (const auto& each : columns) {
            if (each != name) out.emplace(each, name);
        }
        if (sources.size() != 1 || name == "*" || name == sources.begin()->name) continue;
        // A sink may know the value only by this alias, so the other outputs with it count too.
        const auto& source = *sources.begin();
        for (const auto& other : outputs) {
            const auto shows_it = [&](const reference& each) { return source.may_be(each); };
            if (other.name == name || std::ranges::none_of(other.sources, shows_it)) continue;
            if (other.name != "*" || !is_whole_record(source.name))
                out.emplace(name, other.name == "*" ? source.name : other.name);
        }
    }
    // Without AS, this is an ordinary field that holds the whole record.
    for (const auto& each : statement.outputs) {
        if (each.name.empty() && output_name(each) == "_value") out.emplace("_value", "_value");
    }
    return {out.begin(), out.end()};
}

std::vector<std::string> passed_columns(const select_statement& statement) {
    const auto& from = statement.from;
    if (from.empty() || from.front().select || !from.front().columns.empty()) return {};
    const auto& table = from.front().alias.empty() ? from.front().name : from.front().alias;
    std::vector<std::string> out;
    for (const auto& each : statement.outputs) {
        if (each.name == "_value") return {};
        const auto& names = each.value.names;
        if (each.value.kind != node_kind::column) continue;
        // Another item of FROM may have a column of that name.
        const bool is_own = from.size() == 1 || (names.size() == 2 && names.front() == table);
        if (is_own && (each.name.empty() || each.name == names.back())) out.push_back(names.back());
    }
    return out;
}

}  // namespace weir::transforms::sql
