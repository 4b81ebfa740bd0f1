#include "cli/verbs/plan_text.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/lists.hpp"
#include "cli/client/text_form.hpp"

namespace weir::cli::verbs {
namespace {

using json = base::json::value;

std::string_view label_of(std::string_view word) {
    constexpr std::pair<std::string_view, std::string_view> labels[] = {
        {"reloaded", "loaded again"},
        {"leftover", "left behind"},
        {"loss", "lost"},
        {"refusal", "cause"},
        {"unknown", "not checked"}};
    for (const auto& [name, label] : labels) {
        if (name == word) return label;
    }
    return word;
}

void add_line(std::string& to, std::string_view label, const json& text) {
    to += fmt::format("{}{}\n", label, escaped(text.string()));
}

void add_component(std::string& to, const json& component) {
    to += escaped(fmt::format("{}.{}: {}", component["kind"].string(), component["name"].string(),
                              label_of(component["action"].string())));
    if (const auto records = component["records"].integer()) {
        to += *records == 0
                  ? ", with no records to read"
                  : fmt::format(", from up to {} record{}", *records, *records == 1 ? "" : "s");
    }
    to += '\n';
    for (const auto& each : component["changes"].items())
        add_line(to, "    ", each);
    for (const auto& each : component["effects"].items()) {
        add_line(to, fmt::format("    {}: ", escaped(label_of(each["kind"].string()))),
                 each["text"]);
        if (!each["remedy"].string().empty()) add_line(to, "      remedy: ", each["remedy"]);
    }
}

}  // namespace

std::string plan_text(const json& plan) {
    std::string out;
    for (const auto& each : plan["components"].items())
        add_component(out, each);
    for (const auto& [list, label] : {std::pair("settings", "changed: "),
                                      {"needs_restart", "needs a restart: "},
                                      {"warnings", "warning: "},
                                      {"errors", "error: "}}) {
        for (const auto& each : plan[list].items())
            add_line(out, label, each);
    }
    return out;
}

std::string plan_summary(const json& plan) {
    if (!plan["errors"].items().empty()) return "refused: the file has errors";
    if (plan["result"].string() == "unchanged") return "no changes";
    std::vector<std::string> counts;
    for (const std::string_view action :
         {"refused", "added", "restarted", "rebuilt", "reloaded", "removed", "kept"}) {
        const auto count = std::ranges::count_if(plan["components"].items(), [&](const json& each) {
            return each["action"].string() == action;
        });
        if (count > 0) counts.push_back(fmt::format("{} {}", count, label_of(action)));
    }
    auto out = counts.empty() ? "no components" : base::join(counts, ", ");
    if (!plan["needs_restart"].items().empty()) out += "; a reload is refused, so restart the node";
    return out;
}

}  // namespace weir::cli::verbs
