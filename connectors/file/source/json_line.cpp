#include "connectors/file/source/json_line.hpp"

#include <algorithm>
#include <array>

#include "base/json/escape.hpp"
#include "connectors/file/source/log_time.hpp"

namespace weir::connectors::file {
namespace {

constexpr std::size_t depth_max = 200;

bool is_digit(char letter) {
    return letter >= '0' && letter <= '9';
}

// Goes over a text from front to back; each function says whether it was there.
class scanner {
  public:
    explicit scanner(std::string_view text) : at_(text.data()), end_(text.data() + text.size()) {}

    const char* at() const { return at_; }
    void spaces() {
        while (at_ < end_ && (*at_ == ' ' || *at_ == '\t' || *at_ == '\n' || *at_ == '\r'))
            ++at_;
    }
    // Behind white space.
    bool take(char wanted) {
        spaces();
        if (at_ == end_ || *at_ != wanted) return false;
        ++at_;
        return true;
    }
    bool ends() {
        spaces();
        return at_ == end_;
    }
    bool string() {
        if (!take('"')) return false;
        for (;;) {
            at_ += base::json::plain_size(at_, static_cast<std::size_t>(end_ - at_));
            if (at_ == end_ || (*at_ != '"' && *at_ != '\\')) return false;
            if (*at_++ == '"') return true;
            if (!escape()) return false;
        }
    }
    bool value();

  private:
    bool escape() {
        if (at_ == end_) return false;
        const char kind = *at_++;
        if (kind != 'u') return std::string_view("\"\\/bfnrt").find(kind) != std::string_view::npos;
        for (int count = 0; count < 4; ++count, ++at_) {
            const bool fits = at_ < end_ && (is_digit(*at_) || (*at_ >= 'a' && *at_ <= 'f') ||
                                             (*at_ >= 'A' && *at_ <= 'F'));
            if (!fits) return false;
        }
        return true;
    }
    bool some_digits() {
        const auto* from = at_;
        while (at_ < end_ && is_digit(*at_))
            ++at_;
        return at_ > from;
    }
    bool next_is(std::string_view letters) const {
        return at_ < end_ && letters.find(*at_) != letters.npos;
    }
    bool number() {
        if (*at_ == '-') ++at_;
        const bool zero = next_is("0");
        if (zero) {
            ++at_;
        } else if (!some_digits()) {
            return false;
        }
        if (next_is(".")) {
            ++at_;
            if (!some_digits()) return false;
        }
        if (!next_is("eE")) return true;
        ++at_;
        if (next_is("+-")) ++at_;
        return some_digits();
    }
    bool word() {
        for (const std::string_view each : {"true", "false", "null"}) {
            if (!std::string_view(at_, end_).starts_with(each)) continue;
            at_ += each.size();
            return true;
        }
        return false;
    }
    bool name() { return string() && take(':'); }

    const char* at_;
    const char* end_;
};

// Objects and arrays within it are a stack, not calls.
bool scanner::value() {
    std::array<char, depth_max> open;
    std::size_t depth = 0;
    for (;;) {
        spaces();
        if (at_ == end_) return false;
        const char first = *at_;
        if (first == '{' || first == '[') {
            if (depth == depth_max) return false;
            ++at_;
            open[depth++] = first == '{' ? '}' : ']';
            if (!take(open[depth - 1])) {
                if (first == '{' && !name()) return false;
                continue;
            }
            --depth;
        } else if (first == '"') {
            if (!string()) return false;
        } else if (first == '-' || is_digit(first)) {
            if (!number()) return false;
        } else if (!word()) {
            return false;
        }
        // Behind a value: the ends of what it was the last one of.
        while (depth > 0 && take(open[depth - 1]))
            --depth;
        if (depth == 0) return true;
        if (!take(',') || (open[depth - 1] == '}' && !name())) return false;
    }
}

}  // namespace

bool json_line::read(std::string_view line) {
    members_.clear();
    has_own_ = false;
    scanner from(line);
    if (!from.take('{')) return false;
    const auto* begin = from.at();
    const bool empty = from.take('}');
    while (!empty) {
        from.spaces();
        const auto* name = from.at();
        if (!from.string()) return false;
        member each{.name = {name + 1, from.at() - 1}, .value = {}, .whole = {}};
        if (!from.take(':')) return false;
        from.spaces();
        const auto* value = from.at();
        if (!from.value()) return false;
        each.value = {value, from.at()};
        each.whole = {name, from.at()};
        has_own_ = has_own_ || std::ranges::find(own_, each.name) != own_.end();
        members_.push_back(each);
        if (from.take(',')) continue;
        if (!from.take('}')) return false;
        break;
    }
    inside_ = {begin, from.at() - 1};
    return from.ends();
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
