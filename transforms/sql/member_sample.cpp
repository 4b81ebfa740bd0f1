#include "transforms/sql/member_sample.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/sql/syntax/name_suggestion.hpp"

namespace weir::transforms::sql {

void name_sample::take(const json& object) {
    constexpr std::size_t names_max = 1000;
    const auto members = connect::data::items(object);
    for (std::size_t index = 0; index < members.size(); index += 2) {
        const auto name = connect::data::text(members[index]);
        if (names_.size() < names_max && !names_.contains(name)) names_.emplace(name);
    }
}

std::string name_sample::suggestion_for(std::string_view name, std::string_view what) const {
    return name_suggestion(name, {names_.begin(), names_.end()}, what);
}

void member_sample::add(std::vector<std::string> path, int at) {
    constexpr std::size_t members_max = 1000;
    if (members_.size() < members_max && std::ranges::count(members_, path, &member::path) == 0)
        members_.push_back({std::move(path), at});
}

void member_sample::take(const json& value) {
    for (auto& each : members_) {
        const auto* parent = each.was_there ? nullptr : &value;
        for (std::size_t index = 0; parent != nullptr && index + 1 < each.path.size(); ++index)
            parent = json_member(*parent, each.path[index]);
        if (parent == nullptr || parent->kind != WEIR_MAP || parent->count == 0) continue;
        each.had_parent = true;
        each.was_there = json_member(*parent, each.path.back()) != nullptr;
        each.siblings.take(*parent);
    }
}

void member_sample::report(std::string_view column, std::vector<problem>& into) const {
    for (const auto& each : members_) {
        if (!each.had_parent || each.was_there) continue;
        std::string parent(column);
        for (const auto& name : std::span(each.path).first(each.path.size() - 1))
            parent += "." + name;
        const auto& name = each.path.back();
        into.push_back(
            {each.at, fmt::format("no record has a member \"{}\" in {}; {}", name, parent,
                                  each.siblings.suggestion_for(name, "members"))});
    }
}

}  // namespace weir::transforms::sql
