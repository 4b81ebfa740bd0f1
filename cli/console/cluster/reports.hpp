// reports: a survey as the JSON of docs/CONSOLE_API.md, without the topics and groups that the user
// may not describe. Pure.
#pragma once

#include "cli/client/topic_rights.hpp"
#include "cli/console/cluster/survey.hpp"

namespace weir::cli::console::cluster {

using json = base::json::value;

// The report of one topic or group is null if the survey has not found it.
using report = json(const survey& state, const topic_rights& rights);
report topics_report, topic_report, groups_report, group_report, nodes_report;

// The partition's leader and replicas.
json placement_json(std::string_view topic, const partition_state& partition);

// The result is unknown if an operand is.
void add_figure(std::int64_t& sum, std::int64_t figure);
std::int64_t distance(std::int64_t from, std::int64_t to);  // 0 if `from` is larger

void set_figure(json& object, const char* name, std::int64_t figure);  // null if unknown
void set_text(json& object, const char* name, std::string_view text);  // null if empty
void set_flag(json& object, const char* name, bool flag);

}  // namespace weir::cli::console::cluster
