#include "connect/herder/changes/shared_outputs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "connect/herder/changes/outline.hpp"

namespace weir::connect::changes {
namespace {

struct named_output {
    std::string text;    // "the topic T" or "the table T"
    std::string server;  // of a table

    auto operator<=>(const named_output&) const = default;
};

// Only those that the definition spells out.
std::set<named_output> outputs_of(const pipeline::component* writer) {
    std::set<named_output> out;
    if (writer == nullptr) return out;
    for (const auto& each : writer->routes) {
        if (!each.to.empty()) out.insert({"the topic " + each.to, {}});
    }
    if (!writer->traits.keeps_tables) return out;
    const std::string table(writer->settings.text("table"));
    if (!table.empty() && !table.contains('{'))
        out.insert({"the table " + table, std::string(writer->settings.text("dsn"))});
    return out;
}

}  // namespace

void add_shared_outputs(const pipeline::component_list& all, const writer_edit& edit,
                        component_plan& into) {
    const auto before = outputs_of(edit.before);
    const auto now = outputs_of(edit.now);
    if (before == now) return;
    for (const auto* other : all) {
        if (other == edit.now) continue;
        const auto name = fmt::format("{}.{}", table_of(other->kind), other->name);
        for (const auto& each : outputs_of(other)) {
            if (before.contains(each) == now.contains(each)) continue;
            if (now.contains(each)) {
                into.add(
                    {effect_kind::loss,
                     fmt::format("{} writes {} too, so rows with the same key overwrite each other",
                                 name, each.text),
                     "if both have the same keys, choose another output"});
                continue;
            }
            into.add({effect_kind::leftover,
                      fmt::format("its rows stay in {}, which {} writes, and may have replaced "
                                  "rows of that component",
                                  each.text, name),
                      "if they have the same keys, afterwards " + reset_command(*other) +
                          " and follow its plan, because a reset alone repeats the records of a "
                          "stream"});
        }
    }
}

}  // namespace weir::connect::changes
