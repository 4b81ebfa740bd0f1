#include "connect/data/array_reader.hpp"

#include <utility>

namespace weir::connect::data {

std::optional<std::string_view> read_quoted(std::string_view text, std::size_t& at, arena& memory) {
    const auto begin = at + 1;
    bool escaped = false;
    std::size_t end = begin;
    for (; end < text.size() && text[end] != '"'; ++end) {
        if (text[end] == '\\') {
            escaped = true;
            ++end;
        }
    }
    if (end >= text.size()) return std::nullopt;
    at = end + 1;
    const auto raw = text.substr(begin, end - begin);
    if (!escaped) return raw;
    char* const out = memory.take_text(raw.size());
    char* to = out;
    for (std::size_t index = 0; index < raw.size(); ++index) {
        if (raw[index] == '\\') ++index;
        *to++ = raw[index];
    }
    memory.shrink(to);
    return std::string_view(out, to);
}

array_reader::array_reader(std::string_view text, char delimiter)
    : text_(text), delimiter_(delimiter) {
    if (text_.starts_with('[')) {
        const auto bounds = text_.find("]={");
        text_ = bounds == text_.npos ? std::string_view() : text_.substr(bounds + 2);
    }
    while (static_cast<std::size_t>(dimensions_) < text_.size() &&
           text_[static_cast<std::size_t>(dimensions_)] == '{' &&
           dimensions_ <= array_dimensions_max)
        ++dimensions_;
    if (dimensions_ > array_dimensions_max) dimensions_ = 0;
    empty_ = text_ == "{}";
}

array_reader::part array_reader::quoted(arena& memory, std::string_view& element) {
    const auto read = read_quoted(text_, at_, memory);
    if (!read) return part::wrong;
    element = *read;
    return part::element;
}

array_reader::part array_reader::next(arena& memory, std::string_view& element) {
    if (at_ == text_.size()) return depth_ == 0 && at_ != 0 ? part::end : part::wrong;
    if (depth_ == 0 && at_ != 0) return part::wrong;
    const bool behind_part = std::exchange(behind_part_, true);
    if (text_[at_] == '}') {
        ++at_;
        --depth_;
        return part::close;
    }
    // A delimiter between two parts, and nowhere else.
    if (behind_part != (text_[at_] == delimiter_)) return part::wrong;
    if (behind_part && ++at_ == text_.size()) return part::wrong;
    if (text_[at_] == '{') {
        if (depth_ == dimensions_) return part::wrong;
        ++at_;
        ++depth_;
        behind_part_ = false;
        return part::open;
    }
    // Elements are at the deepest level alone.
    if (depth_ != dimensions_) return part::wrong;
    if (text_[at_] == '"') return quoted(memory, element);
    const auto begin = at_;
    while (at_ < text_.size() && text_[at_] != delimiter_ && text_[at_] != '}')
        ++at_;
    element = text_.substr(begin, at_ - begin);
    if (element.empty()) return part::wrong;
    return element == "NULL" ? part::null : part::element;
}

std::size_t array_reader::count() const {
    std::size_t out = 1;
    int depth = 0;
    bool quoted = false;
    if (at_ < text_.size() && text_[at_] == '}') return 0;
    for (std::size_t at = at_; at < text_.size(); ++at) {
        const char each = text_[at];
        if (each == '\\') ++at;
        if (each == '"') quoted = !quoted;
        if (quoted) continue;
        if (each == '{') ++depth;
        if (each == '}' && depth-- == 0) return out;
        if (each == delimiter_ && depth == 0) ++out;
    }
    return out;
}

}  // namespace weir::connect::data
