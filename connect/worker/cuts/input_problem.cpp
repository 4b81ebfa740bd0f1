#include "connect/worker/cuts/input_problem.hpp"

#include <fmt/format.h>

namespace weir::connect::worker {
namespace {

constexpr std::int64_t error_age_ms_max = 5000;
constexpr std::int64_t silent_wait_ms_max = 5000;

}  // namespace

void input_problem::note_error(std::string text, std::int64_t now_ms) {
    error_ = std::move(text);
    error_at_ms_ = now_ms;
}

std::string input_problem::text(const core::cut_reader& cuts, std::int64_t now_ms) {
    if (!error_.empty() && now_ms - error_at_ms_ < error_age_ms_max) return error_;
    const auto* behind = cuts.awaited_transform();
    const bool has_stepped = std::exchange(moment_, cuts.moment()) != cuts.moment();
    if (behind == nullptr || has_stepped || !waits_since_ms_) waits_since_ms_ = now_ms;
    if (behind == nullptr || now_ms - *waits_since_ms_ <= silent_wait_ms_max) return {};
    const auto* cause = cuts.cause_of_wait(*behind);
    return fmt::format(
        "waiting for {}, whose topic {} {}; see {}, or set align_inputs = false here to read each "
        "input as it arrives",
        behind->by, behind->outputs.front(),
        behind->moment.is_partial ? "ends within a database transaction"
                                  : "is behind the other inputs",
        cause == nullptr ? "its status" : "the status of " + cause->by + ", which it depends on");
}

}  // namespace weir::connect::worker
