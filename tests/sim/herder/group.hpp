// group: the processes of one run, and what operators do with them.
#pragma once

#include "tests/sim/herder/file_editor.hpp"

namespace weir::sim::herder {

struct group {
    cluster kafka;
    std::list<process> processes = {};
    referee judge{kafka, processes};
    file_editor files{kafka, processes, judge};
    std::int32_t serial = 0;  // makes incarnations and configurations unique

    process& start(const std::string& id, const pipeline_file& file);
    void kill(const process& victim);
    // Null if no process has the id.
    process* find(const std::string& id);
    process& any();
    // A connector with a random number of tasks and a configuration of its own.
    definition make_connector();

    void run_for(time_ms duration_ms);
    // Runs until the group is as its users asked. Fails after `time_ms_max`.
    void settle(std::string_view after, time_ms time_ms_max);
};

// Random faults and requests, and then the recovery from them.
void run_storm(group& workers);
// Single changes to a healthy group, whose cost and duration are checked.
void run_calm(group& workers);

}  // namespace weir::sim::herder
