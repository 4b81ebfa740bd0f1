#include "connect/herder/output_history.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "base/json/value.hpp"

namespace weir::connect::herder {
namespace {

using json = base::json::value;

constexpr std::int64_t output_history_version = 1;

std::string options_of(const pipeline::component& writer) {
    auto text = writer.type + '\n' + writer.stream.sql;
    for (const auto& each : writer.settings.all())
        text += fmt::format("\n{}={}{}", each.name, each.text, fmt::join(each.items, ","));
    return fmt::format("{:08x}", base::crc32c(base::as_bytes(text)));
}

}  // namespace

output_history::output_history(std::string_view saved) {
    const auto content = json::parse(saved).value_or(json());
    if (content["version"].integer() == output_history_version && content["writers"].is_object()) {
        for (const auto& [name, stored] : content["writers"].members()) {
            entries_[name].options = stored["options"].string();
            if (!stored["topics"].is_object()) continue;
            for (const auto& [topic, former_name] : stored["topics"].members())
                entries_[name].topics[topic] = former_name.string();
        }
    }
    (void)take_changed_text();
}

void output_history::note_outputs(const pipeline::component& writer, const writer_map& present) {
    const auto [place, is_added] = entries_.try_emplace(writer.state_name());
    auto& own = place->second;
    own.options = options_of(writer);
    if (is_added) {
        for (auto& [name, other] : entries_) {
            if (other.options != own.options || present.contains(name)) continue;
            for (const auto& [topic, former_name] : std::exchange(other.topics, {}))
                own.topics[topic] = former_name.empty() ? name : former_name;
        }
    }
    // A capture reports its own former topics itself.
    if (writer.traits.captures_database)
        std::erase_if(own.topics, [](const auto& each) { return each.second.empty(); });
    for (const auto& topic : pipeline::output_patterns(writer)) {
        if (!topic.starts_with('*')) own.topics[topic] = "";
    }
}

std::vector<std::string> output_history::review(const pipeline::component_list& all,
                                                bool is_complete) {
    writer_map present;
    for (const auto* each : all) {
        if (each->kind != pipeline::component_kind::sink) present[each->state_name()] = each;
    }
    for (const auto& [name, writer] : present)
        note_outputs(*writer, present);
    std::vector<std::string> out;
    for (auto& [name, own] : entries_) {
        const auto* writer = present.contains(name) ? present.at(name) : nullptr;
        const auto written = writer ? output_patterns(*writer) : std::vector<std::string>();
        std::erase_if(own.topics, [&](const auto& each) {
            const auto& [topic, former_name] = each;
            if (std::ranges::count(written, topic) > 0) return false;
            const auto readers =
                stale_readers(all, {.names = {&topic, 1},
                                    .written = written,
                                    .are_results = writer && !writer->routes.empty()});
            // A removal stops the readers on purpose, as a pause does.
            if (writer == nullptr || readers.empty()) return readers.empty() && is_complete;
            out.push_back(fmt::format(
                "{}.{}: {}, which this component no longer writes, so those rows are no longer "
                "updated; {}, or change or remove the reader",
                table_of(writer->kind), writer->name, readers.front(),
                former_name.empty()
                    ? "write that topic again"
                    : fmt::format("if it is renamed, set was = \"{}\"", former_name)));
            return false;
        });
    }
    std::erase_if(entries_, [&](const auto& each) {
        return each.second.topics.empty() && !present.contains(each.first);
    });
    return out;
}

std::optional<std::string> output_history::take_changed_text() {
    auto writers = json::object();
    for (const auto& [name, each] : entries_) {
        auto topics = json::object();
        for (const auto& [topic, former_name] : each.topics)
            topics.set(topic, former_name);
        writers.set(name, json::object({{"options", each.options}, {"topics", topics}}));
    }
    auto text = json::object({{"version", output_history_version}, {"writers", writers}}).dump();
    if (text == saved_) return std::nullopt;
    return saved_ = std::move(text);
}

}  // namespace weir::connect::herder
