#include "transforms/smt/json_text.hpp"

#include <algorithm>
#include <charconv>
#include <vector>

#include "base/json/escape.hpp"
#include "base/json/scanner.hpp"

namespace weir::transforms::smt {

namespace data = connect::data;

namespace {

// Strings and numbers are read more leniently than the scanner would: log lines may have raw tabs
// in strings and leading zeros in numbers.
class json_text_reader {
  public:
    json_text_reader(std::string_view text, data::arena& memory, large_numbers large)
        : in_(text), memory_(memory), large_(large) {}

    std::optional<data::value> read() {
        if (in_.peek() != '{' && in_.peek() != '[') return std::nullopt;
        const auto out = value(0);
        return in_.at_end() ? out : std::nullopt;
    }

  private:
    static constexpr int depth_max = 100;

    std::optional<data::value> value(int depth) {
        if (depth > depth_max) return std::nullopt;
        if (in_.take('{')) return items(depth, '}');
        if (in_.take('[')) return items(depth, ']');
        if (in_.peek() == '"') return string();
        if (!base::is_letter(in_.peek())) return number();
        const auto word = in_.value();
        if (!word) return std::nullopt;
        if (word == "null") return data::make_null();
        return data::make_integer(WEIR_BOOLEAN, word == "true" ? 1 : 0);
    }

    // Of an array, or the names and values of an object.
    std::optional<data::value> items(int depth, char end) {
        const bool named = end == '}';
        std::vector<data::value> found;
        if (!in_.take(end)) {
            do {
                if (named) {
                    const auto name = string();
                    if (!name || !in_.take(':')) return std::nullopt;
                    found.push_back(*name);
                }
                const auto each = value(depth + 1);
                if (!each) return std::nullopt;
                found.push_back(*each);
            } while (in_.take(','));
            if (!in_.take(end)) return std::nullopt;
        }
        const auto kept = memory_.take_array<data::value>(found.size());
        std::ranges::copy(found, kept.begin());
        return named ? data::make_map(kept) : data::make_array(kept);
    }

    std::optional<data::value> string() {
        if (!in_.take('"')) return std::nullopt;
        const auto rest = in_.rest();
        std::size_t end = 0;
        while (end < rest.size() && rest[end] != '"')
            end += rest[end] == '\\' ? 2 : 1;
        if (end >= rest.size()) return std::nullopt;
        in_ = base::json::scanner(rest.substr(end + 1));
        const auto raw = rest.substr(0, end);
        if (!raw.contains('\\')) return data::make_string(raw);
        auto* const room = memory_.take_text(raw.size());
        const auto size = base::json::unescape(raw, room);
        if (!size) return std::nullopt;
        return data::make_string({room, *size});
    }

    std::optional<data::value> number() {
        const auto rest = in_.rest();
        const auto text = rest.substr(0, rest.find_first_not_of("+-.0123456789eE"));
        in_ = base::json::scanner(rest.substr(text.size()));
        const auto* const end = text.data() + text.size();
        std::int64_t whole = 0;
        const auto read = std::from_chars(text.data(), end, whole);
        if (read.ec == std::errc() && read.ptr == end) return data::make_integer(WEIR_INT64, whole);
        double real = 0;
        const auto wide = std::from_chars(text.data(), end, real);
        if (wide.ptr != end || wide.ec == std::errc::invalid_argument) return std::nullopt;
        const bool is_large = read.ptr == end || wide.ec != std::errc();
        if (is_large && large_ == large_numbers::refuse) return std::nullopt;
        return data::make_real(WEIR_FLOAT64, real);
    }

    base::json::scanner in_;
    data::arena& memory_;
    large_numbers large_;
};

}  // namespace

std::optional<data::value> read_json_text(std::string_view text, data::arena& memory,
                                          large_numbers large) {
    return json_text_reader(text, memory, large).read();
}

}  // namespace weir::transforms::smt
