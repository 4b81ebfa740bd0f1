#include "transforms/sql/aliases.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace weir::transforms::sql {
namespace {

// For each output, the columns that it shows.
using column_origins = std::map<std::string, std::set<std::string>>;

bool shows_argument(const syntax_node& node, std::size_t index) {
    constexpr std::string_view functions[] = {"array_agg",
                                              "btrim",
                                              "concat",
                                              "concat_ws",
                                              "initcap",
                                              "json_agg",
                                              "jsonb_agg",
                                              "json_build_object",
                                              "lower",
                                              "ltrim",
                                              "max",
                                              "min",
                                              "jsonb_build_object",
                                              "string_agg",
                                              "rtrim",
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

// It does not recurse, because a chain of || may be very long.
std::set<std::string> shown_columns(const syntax_node& value) {
    std::set<std::string> out;
    for (std::vector pending = {&value}; !pending.empty();) {
        const auto& node = *pending.back();
        pending.pop_back();
        if (node.kind == node_kind::column && !node.names.empty()) out.insert(node.names.back());
        for (std::size_t index = 0; index < node.arguments.size(); ++index) {
            if (shows_argument(node, index)) pending.push_back(&node.arguments[index]);
        }
    }
    return out;
}

void add_origins(const column_origins& from, column_origins& into) {
    for (const auto& [name, columns] : from)
        into[name].insert(columns.begin(), columns.end());
}

class origin_finder {
  public:
    // All references to a query of WITH share its result.
    const column_origins& of_select(const select_statement& select) {
        const auto [place, is_added] = found_.try_emplace(&select);
        auto& out = place->second;
        if (!is_added) return out;
        for (const auto& each : select.branches)
            add_origins(of_select(*each), out);
        column_origins inner;
        add_inputs(select.from, inner);
        for (const auto& output : select.outputs) {
            for (const auto& column : shown_columns(output.value)) {
                if (column == "*") {
                    add_origins(inner, out);
                    continue;
                }
                auto& origins = out[output_name(output)];
                origins.insert(column);
                if (inner.contains(column))
                    origins.insert(inner[column].begin(), inner[column].end());
            }
        }
        return out;
    }

  private:
    void add_inputs(const std::vector<select_origin>& from, column_origins& into) {
        for (const auto& each : from) {
            if (each.select) add_origins(of_select(*each.select), into);
            add_inputs(each.group, into);
        }
    }

    std::map<const select_statement*, column_origins> found_;
};

}  // namespace

std::vector<std::pair<std::string, std::string>> aliases_of(const select_statement& statement) {
    origin_finder finder;
    std::vector<std::pair<std::string, std::string>> out;
    for (const auto& [name, columns] : finder.of_select(statement)) {
        for (const auto& each : columns) {
            if (each != name) out.emplace_back(each, name);
        }
    }
    return out;
}

}  // namespace weir::transforms::sql
