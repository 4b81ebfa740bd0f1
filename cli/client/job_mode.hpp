// job_mode: what a verb needs when it runs as a job of the console (cli/console/job_child.hpp).
// A process runs at most one job, so its setup is a global that is set before the verb starts.
#pragma once

#include "base/json/value.hpp"

namespace weir::cli {

void enter_job_mode(base::json::value setup);
bool is_job();
// A member of the document that the server passed; null outside a job.
const base::json::value& job_setting(std::string_view name);

// In lists of records, a job cuts longer keys and values.
inline constexpr std::size_t job_data_bytes_max = 32 * 1024;

// Starts a line of standard error that holds members of the job's status, as a JSON object.
inline constexpr char job_report_mark = '\x1e';

// Sets a member of the job's status. Like the next function, it does nothing outside a job.
void report_to_job(std::string_view name, base::json::value content);
// `done` is between 0 and 1. Calls before the end are limited to five a second.
void report_job_progress(std::size_t records, double done);

}  // namespace weir::cli
