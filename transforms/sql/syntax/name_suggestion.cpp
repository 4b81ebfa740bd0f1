#include "transforms/sql/syntax/name_suggestion.hpp"

#include <fmt/format.h>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/nearest_name.hpp"

namespace weir::transforms::sql {

std::string name_suggestion(std::string_view name, std::vector<std::string_view> names,
                            std::string_view what) {
    constexpr std::size_t listed_max = 20;
    for (const auto each : names) {
        if (base::lower(each) == name)
            return fmt::format("did you mean \"{}\"? Capital letters need double quotes", each);
    }
    const auto nearest = base::nearest_of(names, name);
    if (!nearest.empty()) return fmt::format("did you mean \"{}\"?", nearest);
    if (names.size() > listed_max) {
        names.resize(listed_max);
        names.emplace_back("...");
    }
    return fmt::format("the {} are: {}", what, base::join(names, ", "));
}

}  // namespace weir::transforms::sql
