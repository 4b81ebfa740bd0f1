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
            for (const auto& each : stored["topics"].items())
                entries_[name].topics.emplace(each.string());
        }
    }
    (void)take_changed_text();
}

std::vector<std::string> output_history::review(const pipeline::component_list& all,
                                                bool is_complete) {
    std::map<std::string, const pipeline::component*> by_name;
    std::map<std::string, const pipeline::component*> by_options;
    for (const auto* each : all) {
        if (each->kind == pipeline::component_kind::sink) continue;
        auto& own = entries_[each->state_name()];
        own.options = options_of(*each);
        by_name[each->state_name()] = by_options[own.options] = each;
        // A Postgres source reports its former topics itself.
        if (each->type == "postgres") own.topics.clear();
        for (auto& topic : pipeline::output_patterns(*each)) {
            if (!topic.starts_with('*')) own.topics.insert(std::move(topic));
        }
    }
    std::vector<std::string> out;
    for (auto& [name, own] : entries_) {
        const auto* writer = by_name[name] != nullptr ? by_name[name] : by_options[own.options];
        const auto written = writer ? output_patterns(*writer) : std::vector<std::string>();
        std::erase_if(own.topics, [&](const std::string& topic) {
            if (by_name[name] != nullptr && std::ranges::count(written, topic) > 0) return false;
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
                by_name[name] != nullptr
                    ? "write that topic again"
                    : fmt::format("if it is renamed, set was = \"{}\"", name)));
            return false;
        });
    }
    std::erase_if(entries_, [](const auto& each) { return each.second.topics.empty(); });
    return out;
}

std::optional<std::string> output_history::take_changed_text() {
    auto writers = json::object();
    for (const auto& [name, each] : entries_) {
        const std::vector topics(each.topics.begin(), each.topics.end());
        writers.set(name,
                    json::object({{"options", each.options}, {"topics", json::array_of(topics)}}));
    }
    auto text = json::object({{"version", output_history_version}, {"writers", writers}}).dump();
    if (text == saved_) return std::nullopt;
    return saved_ = std::move(text);
}

}  // namespace weir::connect::herder
