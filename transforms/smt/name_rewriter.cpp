#include "transforms/smt/name_rewriter.hpp"

namespace weir::transforms::smt {

[[gnu::cold]] name_rewriter::name_rewriter(const making& from, const settings& given,
                                           std::string_view prefix) {
    const auto regex_option = joined({prefix, "regex"});
    const auto replacement_option = joined({prefix, "replacement"});
    const auto text = given.text(regex_option);
    if (!text) return;
    auto pattern = base::java_regex::of_pattern(*text);
    if (!pattern) {
        from.refuse(regex_option, pattern.error());
        return;
    }
    replacement_ = given.text_or_empty(replacement_option);
    if (auto wrong = pattern->check_replacement(replacement_); !wrong.empty())
        from.refuse(replacement_option, std::move(wrong));
    pattern_.emplace(std::move(*pattern));
}

std::optional<std::string_view> name_rewriter::rewrite(std::string_view name, data::arena& memory) {
    if (pattern_ && last_name_ != name) {
        last_name_ = name;
        last_matches_ = pattern_->matches(name);
        last_result_.clear();
        if (last_matches_) pattern_->replace_first(name, replacement_, last_result_);
    }
    return last_matches_ ? std::optional(memory.copy(last_result_)) : std::nullopt;
}

}  // namespace weir::transforms::smt
