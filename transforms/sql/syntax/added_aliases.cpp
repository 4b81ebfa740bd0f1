#include "transforms/sql/syntax/added_aliases.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/numbers.hpp"

namespace weir::transforms::sql {
namespace {

// Each one costs a run of the parser.
constexpr std::size_t aliases_max = 99;
constexpr int alias_size = std::size(" subquery_00 ") - 1;

}  // namespace

bool added_aliases::add(std::span<const token> tokens, int at, std::string& text) {
    if (places_.size() == aliases_max) return false;
    int depth = 0;
    for (auto each = std::ranges::lower_bound(tokens, at, {}, &token::at); each != tokens.end();
         ++each) {
        if (each->is("(")) ++depth;
        if (!each->is(")") || --depth > 0) continue;
        const auto place =
            places_.insert(std::ranges::upper_bound(places_, each->at + 1), each->at + 1);
        text.insert(static_cast<std::size_t>(*place + (place - places_.begin()) * alias_size),
                    fmt::format(" subquery_{:02} ", places_.size()));
        return true;
    }
    return false;
}

int added_aliases::former_place(int at) const {
    for (const int each : places_) {
        if (at > each) at = std::max(each, at - alias_size);
    }
    return at;
}

// The quotes within a string are escaped, so the pattern matches only the names of members.
std::string added_aliases::with_former_locations(std::string_view tree) const {
    constexpr std::string_view name = "location\":";
    std::string out;
    for (auto at = tree.find(name); !places_.empty() && at != tree.npos; at = tree.find(name)) {
        out += tree.substr(0, at + name.size());
        tree.remove_prefix(at + name.size());
        if (const auto place = base::take_number<int>(tree))
            out += std::to_string(former_place(*place));
    }
    return out.append(tree);
}

}  // namespace weir::transforms::sql
