// topic_hint: SQL that was written for Postgres names a table without the prefix of its topic, or
// with a schema that the topic lacks. Pure.
#pragma once

#include <string>
#include <string_view>

namespace weir::connect::kafka {

// What to add to the message about a missing topic; empty if none of `topics` has a similar name.
std::string topic_hint(std::string_view missing, const auto& topics) {
    const auto ends_with_part = [](std::string_view name, std::string_view part) {
        return name.ends_with(part) && name.substr(0, name.size() - part.size()).ends_with('.');
    };
    for (const auto& each : topics) {
        if (!ends_with_part(each.name, missing) && !ends_with_part(missing, each.name)) continue;
        return "; did you mean " + each.name + "? For the names that Postgres uses, set topic = " +
               (missing.contains('.') ? "\"{schema}.{table}\"" : "\"{table}\"") + " on the source";
    }
    return {};
}

}  // namespace weir::connect::kafka
