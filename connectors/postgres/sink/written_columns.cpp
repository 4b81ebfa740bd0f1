#include "connectors/postgres/sink/written_columns.hpp"

#include <algorithm>

namespace weir::connectors::postgres {

written_columns::names written_columns::note_row(const std::string& topic,
                                                 std::span<const std::string_view> columns,
                                                 const hiding_facts& facts) {
    names changed;
    auto& states = topics_[topic];
    const std::set present(columns.begin(), columns.end());
    for (auto& [name, is] : states) {
        if (present.contains(name) ? is != state::absent && is != state::excluded
                                   : is != state::clear)
            continue;
        changed.insert(name);
        if (present.contains(name))
            is = state::clear;
        else
            is = facts.may_exclude(topic, name) ? state::excluded : state::absent;
    }
    for (const auto name : columns) {
        if (states.contains(name)) continue;
        states.emplace(name,
                       facts.step(topic, name) == WEIR_FIELD_CLEAR ? state::clear : state::hidden);
        changed.emplace(name);
    }
    return changed;
}

bool written_columns::note_excluded(const std::string& topic, const std::string& column) {
    auto& states = topics_[topic];
    const auto found = states.find(column);
    if (found == states.end() || found->second != state::absent) return false;
    found->second = state::excluded;
    return true;
}

bool written_columns::note_steps(const hiding_facts& facts) {
    bool has_changed = false;
    for (auto& [topic, states] : topics_) {
        for (auto& [name, is] : states) {
            if (is != state::hidden || facts.step(topic, name) != WEIR_FIELD_CLEAR) continue;
            is = state::clear;
            has_changed = true;
        }
    }
    return has_changed;
}

void written_columns::note_empty(const std::string& column, const hiding_facts& facts) {
    for (auto& [topic, states] : topics_) {
        const auto found = states.find(column);
        if (found == states.end()) continue;
        if (facts.step(topic, column) != WEIR_FIELD_CLEAR)
            found->second = state::hidden;
        else if (found->second != state::clear)
            states.erase(found);
    }
}

clear_value_remedy written_columns::remedy_for(const std::string& column,
                                               const hiding_facts& facts) const {
    bool has_clear_values = false;
    bool is_written = false;
    for (const auto& [topic, states] : topics_) {
        const auto found = states.find(column);
        if (found == states.end()) continue;
        const auto is = found->second;
        const auto step = facts.step(topic, column);
        has_clear_values |=
            is == state::excluded || (is != state::hidden && step != WEIR_FIELD_CLEAR);
        is_written |= (is == state::clear || is == state::hidden) && step != WEIR_FIELD_EXCLUDED;
    }
    if (!has_clear_values) return clear_value_remedy::none;
    return is_written ? clear_value_remedy::reset : clear_value_remedy::drop;
}

bool written_columns::has(const std::string& column) const {
    return std::ranges::any_of(topics_, [&](const auto& each) {
        const auto found = each.second.find(column);
        return found != each.second.end() &&
               (found->second == state::clear || found->second == state::hidden);
    });
}

written_columns::names written_columns::all() const {
    names out;
    for (const auto& [topic, states] : topics_) {
        for (const auto& [name, is] : states)
            out.insert(name);
    }
    return out;
}

written_columns written_columns::from_json(const base::json::value& from) {
    written_columns out;
    for (const auto& [topic, states] : from.members()) {
        for (const auto& [name, letter] : states.members()) {
            if (!letter.string().empty()) out.topics_[topic][name] = state{letter.string().front()};
        }
    }
    return out;
}

base::json::value written_columns::json() const {
    auto out = base::json::value::object();
    for (const auto& [topic, states] : topics_) {
        auto letters = base::json::value::object();
        for (const auto& [name, is] : states)
            letters.set(name, std::string(1, static_cast<char>(is)));
        out.set(topic, std::move(letters));
    }
    return out;
}

}  // namespace weir::connectors::postgres
