#include "connect/worker/core/offset_note.hpp"

#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"

namespace weir::connect::worker::core {

offset_note offset_note::parse(std::string_view metadata) {
    constexpr std::string_view time_word = "read=";
    constexpr std::string_view filters_word = "filters=";
    offset_note out;
    for (const auto word : base::split(metadata, ' ')) {
        if (word == "stale") out.may_lack_deletes = true;
        if (word.starts_with(filters_word))
            out.filters =
                base::parse_number<std::uint32_t>(word.substr(filters_word.size())).value_or(0);
        if (!word.starts_with(time_word)) continue;
        out.read_at_ms =
            base::parse_number<std::int64_t>(word.substr(time_word.size())).value_or(0);
    }
    return out;
}

std::string offset_note::text() const {
    return " read=" + std::to_string(read_at_ms) + (may_lack_deletes ? " stale" : "") +
           (filters != 0 ? " filters=" + std::to_string(filters) : "");
}

void reading_clock::advance(const progress& now) {
    if (now.offset >= now.end || note_.read_at_ms == 0) {
        note_.read_at_ms = now.now_ms;
    } else if (goal_ && now.offset >= goal_->end) {
        note_.read_at_ms = goal_->now_ms;
    } else if (goal_) {
        return;
    }
    goal_ = now;
}

}  // namespace weir::connect::worker::core
