#include "connect/pipeline/mask_history.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/json/value.hpp"
#include "connect/pipeline/reader_masks.hpp"

namespace weir::connect::pipeline {
namespace {

using json = base::json::value;

constexpr std::int64_t mask_history_version = 1;

std::string history_key(const component& of) {
    return fmt::format("{}.{}", table_of(of.kind), of.state_name());
}

// Calls visit(name, list) for each stored member.
void for_lists(auto& entry, const auto& visit) {
    visit("reached", entry.masks.reached);
    visit("missed", entry.masks.missed);
    visit("unused", entry.masks.unused);
    visit("fields", entry.masks.fields);
    visit("inputs", entry.masks.inputs);
    visit("outputs", entry.outputs);
    visit("aliases", entry.aliases);
}

}  // namespace

mask_history::mask_history(std::string_view saved) {
    const auto content = json::parse(saved).value_or(json());
    if (content["version"].integer() != mask_history_version) return;
    if (!content["components"].is_object()) return;
    for (const auto& [key, stored] : content["components"].members()) {
        for_lists(entries_[key], [&](const char* name, std::vector<std::string>& list) {
            if (!stored[name].is_array()) return;
            for (const auto& each : stored[name].items())
                list.emplace_back(each.string());
        });
    }
}

mask_history::entry mask_history::entry_of(const component& of) {
    entry out{.masks = list_masks(of), .outputs = {}, .aliases = list_aliases(of)};
    for (auto& each : named_outputs(of))
        out.outputs.push_back(std::move(each.topic));
    return out;
}

// A writer that is renamed without `was` is a new component, but its readers stay the same.
const mask_history::entry* mask_history::find_former(const component_list& all,
                                                     const component& now) const {
    const auto own = entries_.find(history_key(now));
    if (own != entries_.end() && !removed_.contains(own->first)) return &own->second;
    const auto outputs = entry_of(now).outputs;
    for (const auto& [key, other] : entries_) {
        if (std::ranges::find_first_of(other.outputs, outputs) == other.outputs.end()) continue;
        const auto is_it = [&](const component* each) { return history_key(*each) == key; };
        if (std::ranges::none_of(all, is_it)) return &other;
    }
    return nullptr;
}

std::string mask_history::check(const component_list& all, const component& now) const {
    const auto* former = find_former(all, now);
    if (former == nullptr || *former == entry_of(now)) return {};
    if (auto why = check_masks(former->masks, now); !why.empty()) return why;
    former_output output{.aliases = former->aliases};
    for (const auto& each : former->outputs)
        output.topics.push_back({each, each});
    return check_reader_masks(all, now, output);
}

void mask_history::put(const component& of, entry what) {
    const auto [place, is_added] = entries_.try_emplace(history_key(of));
    has_changed_ |= is_added || place->second != what;
    place->second = std::move(what);
    removed_.erase(place->first);
}

void mask_history::note_removal(const component& former) {
    removed_.insert(history_key(former));
}

std::string mask_history::admit(const component_list& all, const component& now) {
    auto why = check(all, now);
    put(now, why.empty() ? entry_of(now) : *find_former(all, now));
    return why;
}

void mask_history::review(const component_list& all, bool is_complete) {
    std::set<std::string> present;
    for (const auto* each : all)
        present.insert(history_key(*each));
    const auto is_awaited = [&](const auto& each) {
        return !is_complete && !present.contains(each.first) && !removed_.contains(each.first);
    };
    // A sink that is still being loaded may have a mask that refuses the edit of a writer.
    const bool lacks_readers = std::ranges::any_of(entries_, [&](const auto& each) {
        return is_awaited(each) && each.second.masks != mask_list();
    });
    for (const auto* each : all) {
        const auto* former = find_former(all, *each);
        if (former != nullptr && lacks_readers && each->kind != component_kind::sink) {
            put(*each, *former);
        } else {
            (void)admit(all, *each);
        }
    }
    has_changed_ |= std::erase_if(entries_, [&](const auto& each) {
                        return !present.contains(each.first) && !is_awaited(each);
                    }) > 0;
    removed_.clear();
}

std::optional<std::string> mask_history::take_changed_text() {
    if (!std::exchange(has_changed_, false)) return std::nullopt;
    auto components = json::object();
    for (const auto& [key, each] : entries_) {
        auto stored = json::object();
        for_lists(each, [&](const char* name, const std::vector<std::string>& list) {
            if (!list.empty()) stored.set(name, json::array_of(list));
        });
        components.set(key, std::move(stored));
    }
    return json::object({{"version", mask_history_version}, {"components", components}}).dump();
}

}  // namespace weir::connect::pipeline
