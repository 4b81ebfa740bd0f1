#include "connect/worker/core/offset_note.hpp"

#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"

namespace weir::connect::worker::core {

offset_note offset_note::parse(std::string_view metadata) {
    offset_note out;
    for (const auto word : base::split(metadata, ' ')) {
        const auto number =
            base::parse_number<std::int64_t>(word.substr(word.find('=') + 1)).value_or(0);
        if (word == "stale") out.may_lack_deletes = true;
        if (word == "rerouted") out.is_rerouted = true;
        if (word == "no_tombstone") out.lacks_tombstone = true;
        if (word.starts_with("decoding=")) out.decoding = static_cast<std::uint32_t>(number);
        if (word.starts_with("ahead=")) out.ahead = number;
        if (word.starts_with("read=")) out.read_at_ms = number;
        if (word.starts_with("filters=")) out.filters = static_cast<std::uint32_t>(number);
        if (word.starts_with("route=")) out.route = static_cast<std::uint32_t>(number);
    }
    return out;
}

std::string offset_note::text() const {
    auto out = " read=" + std::to_string(read_at_ms) + (may_lack_deletes ? " stale" : "");
    if (filters != 0) out += " filters=" + std::to_string(filters);
    if (route != 0) out += " route=" + std::to_string(route);
    if (decoding != 0) out += " decoding=" + std::to_string(decoding);
    if (ahead != 0) out += " ahead=" + std::to_string(ahead);
    if (lacks_tombstone) out += " no_tombstone";
    return is_rerouted ? out + " rerouted" : out;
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
