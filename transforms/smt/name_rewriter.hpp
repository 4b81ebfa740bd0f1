// name_rewriter: the options PREFIXregex and PREFIXreplacement of a router. Pure.
#pragma once

#include "base/text/java_regex.hpp"
#include "transforms/smt/steps.hpp"

namespace weir::transforms::smt {

class name_rewriter {
  public:
    name_rewriter(const making& from, const settings& given, std::string_view prefix);

    // Nothing unless the pattern matches the whole name.
    std::optional<std::string_view> rewrite(std::string_view name, data::arena& memory);

  private:
    std::optional<base::java_regex> pattern_;
    std::string replacement_;
    // Consecutive records often have the same name.
    std::optional<std::string> last_name_;
    bool last_matches_ = false;
    std::string last_result_;
};

}  // namespace weir::transforms::smt
