#include "connect/pipeline/mask_history.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/json/value.hpp"
#include "connect/pipeline/reader_masks.hpp"

namespace weir::connect::pipeline {
namespace {

using json = base::json::value;

constexpr std::int64_t mask_history_version = 1;
constexpr std::size_t entries_max = 10'000;  // above it, removed sinks are forgotten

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

void read_entry(const json& stored, auto& into) {
    for_lists(into, [&](const char* name, std::vector<std::string>& list) {
        if (!stored[name].is_array()) return;
        for (const auto& each : stored[name].items())
            list.emplace_back(each.string());
    });
    into.is_untyped = stored["untyped"].is_true();
}

json write_entry(const auto& entry) {
    auto out = json::object();
    for_lists(entry, [&](const char* name, const std::vector<std::string>& list) {
        if (!list.empty()) out.set(name, json::array_of(list));
    });
    if (entry.is_untyped) out.set("untyped", true);
    return out;
}

bool is_untyped_capture(const component& of) {
    return of.traits.captures_database && !of.writes_types() &&
           of.value_converter.name != "json_schema";
}

// SQL would take the encoding of a decimal or a time for its value.
std::string check_typed_readers(const component_list& all, const component& capture) {
    const auto readers = transforms_after(all, capture);
    if (readers.empty()) return {};
    return fmt::format(
        "transform.{} reads the column types that this source would no longer write; set "
        "types_header = true, or remove the transform before this edit",
        readers.front()->name);
}

}  // namespace

mask_history::mask_history(std::string_view saved) {
    const auto content = json::parse(saved).value_or(json());
    if (content["version"].integer() != mask_history_version) return;
    if (!content["components"].is_object()) return;
    for (const auto& [key, stored] : content["components"].members())
        read_entry(stored, entries_[key]);
}

mask_history::entry mask_history::entry_of(const component& of) {
    entry out{.masks = list_masks(of), .outputs = {}, .aliases = list_aliases(of)};
    out.is_untyped = is_untyped_capture(of);
    for (auto& each : named_outputs(of))
        out.outputs.push_back(std::move(each.topic));
    return out;
}

// A sink that returns under its name continues at its offsets, so that is an edit too.
bool mask_history::outlives_removal(const entry_map::value_type& stored) const {
    return stored.first.starts_with("sink.") && !stored.second.masks.fields.empty() &&
           entries_.size() <= entries_max;
}

// A writer that is renamed without `was` is a new component, but its readers stay the same.
const mask_history::entry* mask_history::find_former(const component_list& all,
                                                     const component& now) const {
    const auto own = entries_.find(history_key(now));
    if (own != entries_.end() && (!removed_.contains(own->first) || outlives_removal(*own)))
        return &own->second;
    const auto outputs = entry_of(now).outputs;
    for (const auto& [key, other] : entries_) {
        if (std::ranges::find_first_of(other.outputs, outputs) == other.outputs.end()) continue;
        const auto is_it = [&](const component* each) { return history_key(*each) == key; };
        if (std::ranges::none_of(all, is_it)) return &other;
    }
    return nullptr;
}

std::optional<mask_history::entry> mask_history::former_of(const component_list& all,
                                                           const component& now,
                                                           std::string_view shared) const {
    const auto stored = json::parse(shared).value_or(json());
    if (stored.is_object()) {
        entry out;
        read_entry(stored, out);
        return out;
    }
    const auto* own = find_former(all, now);
    return own == nullptr ? std::nullopt : std::optional(*own);
}

std::string mask_history::compare(const component_list& all, const component& now,
                                  const entry& former) {
    if (auto why = check_masks(former.masks, now); !why.empty()) return why;
    if (!former.is_untyped && is_untyped_capture(now)) {
        if (auto why = check_typed_readers(all, now); !why.empty()) return why;
    }
    former_output output{.aliases = former.aliases};
    for (const auto& each : former.outputs)
        output.topics.push_back({each, each});
    return check_reader_masks(all, now, output);
}

std::string mask_history::check(const component_list& all, const component& now,
                                std::string_view shared) const {
    const auto former = former_of(all, now, shared);
    return !former || *former == entry_of(now) ? "" : compare(all, now, *former);
}

std::string mask_history::text_to_share(const component& now, std::string_view shared) {
    const auto latest = entry_of(now);
    if (shared.empty() && latest == entry()) return {};
    auto text = write_entry(latest).dump();
    return text == shared ? "" : text;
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

std::string mask_history::admit(const component_list& all, const component& now,
                                std::string_view shared) {
    auto latest = entry_of(now);
    auto former = former_of(all, now, shared).value_or(latest);
    auto why = former == latest ? "" : compare(all, now, former);
    put(now, why.empty() ? std::move(latest) : std::move(former));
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
    has_changed_ |=
        std::erase_if(entries_, [&](const auto& each) {
            return !present.contains(each.first) && !is_awaited(each) && !outlives_removal(each);
        }) > 0;
    removed_.clear();
}

std::optional<std::string> mask_history::take_changed_text() {
    if (!std::exchange(has_changed_, false)) return std::nullopt;
    auto components = json::object();
    for (const auto& [key, each] : entries_)
        components.set(key, write_entry(each));
    return json::object({{"version", mask_history_version}, {"components", components}}).dump();
}

}  // namespace weir::connect::pipeline
