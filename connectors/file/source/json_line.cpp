#include "connectors/file/source/json_line.hpp"

#include <algorithm>

#include "base/json/scanner.hpp"
#include "connectors/file/source/log_time.hpp"

namespace weir::connectors::file {

bool json_line::read(std::string_view line) {
    constexpr std::size_t depth_max = 200;
    members_.clear();
    has_own_ = false;
    base::json::scanner from(line, depth_max);
    from.peek();
    const auto* begin = from.rest().data();
    const bool is_object = from.members([&](std::string_view name) {
        const auto value = from.value();
        if (!value) return false;
        const std::string_view whole(name.begin() - 1, value->end());
        members_.push_back({.name = name, .value = *value, .whole = whole});
        has_own_ = has_own_ || std::ranges::find(own_, name) != own_.end();
        return true;
    });
    if (!is_object) return false;
    inside_ = {begin + 1, from.rest().data() - 1};
    return from.at_end();
}

const json_line::member* json_line::find(std::string_view name) const {
    const auto found = std::ranges::find(members_, name, &member::name);
    return found == members_.end() ? nullptr : &*found;
}

std::optional<std::int64_t> json_line::time_ms() const {
    for (const auto& name : times_) {
        const auto* found = find(name);
        const auto time = found == nullptr ? std::nullopt : time_of_json(found->value);
        if (time) return time;
    }
    return std::nullopt;
}

void json_line::append(std::string& out, std::string_view without) const {
    const auto begin = out.size();
    if (!has_own_ && (without.empty() || find(without) == nullptr)) {
        out += members_.empty() ? std::string_view() : inside_;
    } else {
        for (const auto& each : members_) {
            if (each.name == without || std::ranges::find(own_, each.name) != own_.end()) continue;
            if (out.size() > begin) out += ',';
            out += each.whole;
        }
    }
    // Between members only: within a text they are escaped.
    const bool has_break = out.find('\n', begin) != out.npos || out.find('\r', begin) != out.npos;
    if (!has_break) return;
    std::replace_if(
        out.begin() + static_cast<std::ptrdiff_t>(begin), out.end(),
        [](char each) { return each == '\n' || each == '\r'; }, ' ');
}

}  // namespace weir::connectors::file
