// job_request: translates the body of POST /jobs/KIND into the arguments of a verb. A user's text
// is joined to its option or follows "--", so it never becomes an option. Pure.
#pragma once

#include "base/json/value.hpp"

namespace weir::cli::console {

enum class job_style : std::uint8_t {
    items,   // stops when it has enough items
    live,    // has no end; items that were received are dropped
    change,  // continues when nobody polls it
    csv_file,
    json_file,
};

constexpr bool is_download(job_style style) {
    return style == job_style::csv_file || style == job_style::json_file;
}

struct job_request {
    base::json::value body;
    std::vector<std::string> arguments;
    job_style style = job_style::items;
};

std::expected<job_request, std::string> parse_job_request(std::string_view kind,
                                                          base::json::value body);

}  // namespace weir::cli::console
