#include "connectors/file/source/unfinished.hpp"

#include <algorithm>

namespace weir::connectors::file {
namespace {

constexpr int buffered_wait_factor = 60;

bool is_open_object(std::string_view text) {
    if (!text.starts_with("{\"") && text != "{") return false;
    int depth = 0;
    bool in_string = false;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] == '"') in_string = !in_string;
        if (in_string && text[at] == '\\') ++at;
        if (in_string) continue;
        if (text[at] == '{') ++depth;
        if (text[at] == '}' && --depth == 0) return false;
    }
    return true;
}

file_rest::time events_due(const file_rest& rest, const rest_context& file) {
    if (rest.has_partial) return rest.seen_at + std::max(file.join_timeout, file.line_wait);
    return (file.is_current ? file.grown_at : rest.seen_at) + file.join_timeout;
}

rest_plan plan_for_current(const file_rest& rest, const rest_context& file) {
    const bool has_timer = file.line_wait.count() > 0;
    // Nothing will close an object at the end of a complete compressed file.
    const bool is_line =
        rest.half == half_line::plain || (file.is_complete && rest.half == half_line::open);
    if (has_timer && is_line) {
        // The line may belong to the event before it, so that event waits too.
        const auto due = rest.seen_at + file.line_wait;
        return {unfinished::give_all, rest.has_lines ? std::max(due, events_due(rest, file)) : due};
    }
    if (rest.has_lines) return {unfinished::give_events, events_due(rest, file)};
    if (has_timer && rest.half == half_line::buffered)
        return {unfinished::give_all, rest.seen_at + buffered_wait_factor * file.line_wait};
    return {};
}

}  // namespace

half_line half_line_of(std::string_view text) {
    if (text.empty()) return half_line::none;
    // Zeros at the end are space that a writer has reserved and will overwrite.
    return text.back() == '\0' || is_open_object(text) ? half_line::open : half_line::plain;
}

rest_plan plan_for(const file_rest& rest, const rest_context& file, file_rest::time now) {
    if (rest.bytes == 0) return {};
    if (file.is_current) return plan_for_current(rest, file);
    if (rest.half != half_line::none)
        return {unfinished::give_all, file.is_complete ? now : file.grown_at + file.rotate_wait};
    // The writer may still have the rotated file open.
    const auto silent_at =
        file.is_complete ? now : file.grown_at + std::min(file.rotate_wait, file.join_timeout);
    const auto last_at = std::max(silent_at, events_due(rest, file));
    if (now >= last_at) return {unfinished::give_joined, last_at};
    return {unfinished::join_next, std::min(std::max(silent_at, rest.retry_at), last_at)};
}

}  // namespace weir::connectors::file
