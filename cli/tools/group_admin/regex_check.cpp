#include "cli/tools/group_admin/regex_check.hpp"

#include <set>

#include "base/text/regex.hpp"

namespace weir::cli::tools::group_admin {

std::optional<std::string> regex_problem(std::string_view text) {
    const auto expression = base::regex::compile(base::with_python_group_names(text));
    if (!expression) {
        const auto& [message, java_message] = expression.error();
        // RE2's own message says more than these two.
        const bool is_vague =
            java_message == "expression too large" || java_message.ends_with("internal error");
        return is_vague ? message : java_message;
    }
    std::set<std::string> names;
    for (const auto& [index, name] : expression->group_names()) {
        if (!names.insert(name).second) return "duplicate capture group name";
    }
    return std::nullopt;
}

}  // namespace weir::cli::tools::group_admin
