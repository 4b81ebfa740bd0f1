// job_result: collects what a job prints, within limits, and returns it in pages. Each line of
// standard output is an item. Standard error has warnings and the reports of job_mode.hpp. Pure.
#pragma once

#include "cli/console/job_request.hpp"

namespace weir::cli::console {

inline constexpr std::size_t job_output_bytes_max = 32 << 20;
inline constexpr std::string_view job_too_large =
    "the result is larger than 32 MiB; select less, or use the command line";

class job_result {
  public:
    explicit job_result(job_style style) : style_(style) {}

    void add_output(std::string_view bytes);
    void add_errors(std::string_view bytes);
    // Only the first end counts; a limit may have come earlier. `failure` is empty after a success.
    // An error that the verb has reported takes its place.
    void end(std::string_view failure);

    job_style style() const { return style_; }
    bool has_ended() const { return has_ended_; }
    bool has_succeeded() const { return has_ended_ && status_["error"].is_null(); }
    // False while a live job must wait for its client.
    bool wants_output() const;
    const std::string& output() const { return output_; }

    // The status as JSON, with the items after `cursor`. Empty if the cursor is invalid.
    std::string page(std::string_view id, std::size_t cursor);

  private:
    void add_error_line(std::string_view line);

    job_style style_;
    std::string output_;
    std::size_t dropped_ = 0;   // bytes that were before output_
    std::size_t complete_ = 0;  // bytes of output_ in whole items
    std::size_t items_ = 0;
    std::string error_line_;
    base::json::value status_ = base::json::value::object();
    base::json::value messages_ = base::json::value::array();
    bool has_ended_ = false;
};

}  // namespace weir::cli::console
