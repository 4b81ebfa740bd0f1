#include "transforms/views/input/time_marks.hpp"

#include <algorithm>

#include "connect/data/stateful_transform.hpp"

namespace weir::transforms::views {

void time_marks::write(std::string& to) const {
    append_number(std::ssize(marks_), to);
    for (const auto& each : marks_) {
        append_number(each.offset, to);
        append_number(each.time_us, to);
    }
}

void time_marks::read(value_reader& from) {
    marks_.clear();
    for (auto count = from.count(); count > 0; --count)
        marks_.push_back({from.number(), from.number()});
}

void time_marks::start_at(std::int64_t offset) {
    marks_ = {{offset, connect::data::no_time}};
}

void time_marks::add(mark next) {
    constexpr std::size_t count_max = 24;
    if (next.time_us == connect::data::no_time) return start_at(next.offset);
    marks_.push_back(next);
    if (marks_.size() <= count_max) return;
    // The distance between a mark's neighbours, relative to their age.
    const auto worth = [&](std::size_t index) {
        const auto later = static_cast<double>(marks_[index + 1].time_us);
        return (later - static_cast<double>(marks_[index - 1].time_us)) /
               (static_cast<double>(next.time_us) - later + 1);
    };
    std::size_t least = 1;
    for (std::size_t index = 2; index + 1 < marks_.size(); ++index) {
        if (worth(index) < worth(least)) least = index;
    }
    marks_.erase(marks_.begin() + static_cast<std::ptrdiff_t>(least));
}

std::optional<std::int64_t> time_marks::time_below(std::int64_t offset) const {
    const auto found = std::ranges::lower_bound(marks_, offset, {}, &mark::offset);
    return found == marks_.end() ? std::nullopt : std::optional(found->time_us);
}

}  // namespace weir::transforms::views
