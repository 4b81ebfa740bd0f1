#include "connectors/postgres/source/slot/json.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace weir::connectors::postgres {
namespace {

constexpr int depth_max = 16;

void put_utf8(std::string& into, std::uint32_t code) {
    const auto put = [&](std::uint32_t byte) { into.push_back(static_cast<char>(byte)); };
    if (code < 0x80) {
        put(code);
    } else if (code < 0x800) {
        put(0xc0 | (code >> 6));
        put(0x80 | (code & 0x3f));
    } else if (code < 0x10000) {
        put(0xe0 | (code >> 12));
        put(0x80 | ((code >> 6) & 0x3f));
        put(0x80 | (code & 0x3f));
    } else {
        put(0xf0 | (code >> 18));
        put(0x80 | ((code >> 12) & 0x3f));
        put(0x80 | ((code >> 6) & 0x3f));
        put(0x80 | (code & 0x3f));
    }
}

// Reads one JSON text from front to back.
class reader {
  public:
    explicit reader(std::string_view text) : rest_(text) {}

    bool take(char wanted) {
        if (!next_is(wanted)) return false;
        rest_.remove_prefix(1);
        return true;
    }
    bool next_is(char wanted) {
        blanks();
        return !rest_.empty() && rest_[0] == wanted;
    }
    bool at_end() {
        blanks();
        return rest_.empty();
    }
    bool string(std::string& into);
    // A number, true, false or null.
    bool word(std::string& into) {
        blanks();
        const auto size = std::min(rest_.find_first_of(",}] \t\r\n"), rest_.size());
        into.assign(rest_.substr(0, size));
        rest_.remove_prefix(size);
        return !into.empty() && into.find_first_not_of("0123456789+-.eEtrufalsn") == into.npos;
    }
    bool skip(int depth);

  private:
    void blanks() {
        while (!rest_.empty() && std::string_view(" \t\r\n").find(rest_[0]) != rest_.npos)
            rest_.remove_prefix(1);
    }
    bool escape(std::string& into);
    bool code_unit(std::uint32_t& into) {
        if (rest_.size() < 4) return false;
        const auto* end = rest_.data() + 4;
        if (std::from_chars(rest_.data(), end, into, 16).ptr != end) return false;
        rest_.remove_prefix(4);
        return true;
    }

    std::string_view rest_;
};

bool reader::escape(std::string& into) {
    if (rest_.empty()) return false;
    const auto which = rest_[0];
    rest_.remove_prefix(1);
    constexpr std::string_view names = "\"\\/bfnrt";
    constexpr std::string_view means = "\"\\/\b\f\n\r\t";
    if (const auto at = names.find(which); at != names.npos) {
        into.push_back(means[at]);
        return true;
    }
    std::uint32_t code = 0;
    if (which != 'u' || !code_unit(code)) return false;
    if (code >= 0xd800 && code < 0xdc00 && rest_.starts_with("\\u")) {
        rest_.remove_prefix(2);
        std::uint32_t low = 0;
        if (!code_unit(low) || low < 0xdc00 || low > 0xdfff) return false;
        code = 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00);
    }
    if (code >= 0xd800 && code < 0xe000) return false;
    put_utf8(into, code);
    return true;
}

bool reader::string(std::string& into) {
    into.clear();
    if (!take('"')) return false;
    while (!rest_.empty()) {
        const auto each = rest_[0];
        rest_.remove_prefix(1);
        if (each == '"') return true;
        if (static_cast<unsigned char>(each) < ' ') return false;
        if (each != '\\') {
            into.push_back(each);
        } else if (!escape(into)) {
            return false;
        }
    }
    return false;
}

// Any value; of arrays and objects also what is in them.
bool reader::skip(int depth) {
    std::string ignored;
    if (next_is('"')) return string(ignored);
    const bool object = next_is('{');
    if (!object && !next_is('[')) return word(ignored);
    if (depth == 0) return false;
    (void)take(object ? '{' : '[');
    const char close = object ? '}' : ']';
    if (take(close)) return true;
    do {
        if (object && (!string(ignored) || !take(':'))) return false;
        if (!skip(depth - 1)) return false;
    } while (take(','));
    return take(close);
}

// A list of texts; false for another list, which is not taken then.
bool take_texts(reader& in, std::vector<std::string>& into) {
    if (!in.take('[')) return false;
    if (in.take(']')) return true;
    do {
        if (!in.string(into.emplace_back())) return false;
    } while (in.take(','));
    return in.take(']');
}

}  // namespace

std::optional<json_object> json_object::parse(std::string_view text) {
    reader in(text);
    json_object out;
    if (!in.take('{')) return std::nullopt;
    if (in.take('}')) return in.at_end() ? std::optional(std::move(out)) : std::nullopt;
    do {
        std::string key;
        if (!in.string(key) || !in.take(':')) return std::nullopt;
        member value;
        if (in.next_is('"')) {
            value.is = member::kind::text;
            if (!in.string(value.value)) return std::nullopt;
        } else if (in.next_is('[')) {
            auto ahead = in;
            if (take_texts(ahead, value.items)) {
                value.is = member::kind::list;
                in = ahead;
            } else if (!in.skip(depth_max)) {
                return std::nullopt;
            }
        } else if (in.next_is('{')) {
            if (!in.skip(depth_max)) return std::nullopt;
        } else if (!in.word(value.value)) {
            return std::nullopt;
        }
        out.members_.insert_or_assign(std::move(key), std::move(value));
    } while (in.take(','));
    if (!in.take('}') || !in.at_end()) return std::nullopt;
    return out;
}

std::optional<std::string> json_object::text(std::string_view key) const {
    const auto found = members_.find(key);
    if (found == members_.end() || found->second.is != member::kind::text) return std::nullopt;
    return found->second.value;
}

std::optional<std::int64_t> json_object::number(std::string_view key) const {
    const auto found = members_.find(key);
    if (found == members_.end() || found->second.is == member::kind::list) return std::nullopt;
    const auto& digits = found->second.value;
    std::int64_t out = 0;
    const auto* end = digits.data() + digits.size();
    const auto read = std::from_chars(digits.data(), end, out);
    if (read.ec != std::errc() || read.ptr != end) return std::nullopt;
    return out;
}

std::optional<std::vector<std::string>> json_object::list(std::string_view key) const {
    const auto found = members_.find(key);
    if (found == members_.end() || found->second.is != member::kind::list) return std::nullopt;
    return found->second.items;
}

void json_writer::put_text(std::string_view text) {
    out_ += '"';
    for (const auto each : text) {
        if (each == '"' || each == '\\') {
            (out_ += '\\') += each;
        } else if (static_cast<unsigned char>(each) < ' ') {
            constexpr std::string_view digits = "0123456789abcdef";
            out_ += "\\u00";
            out_ += digits[static_cast<unsigned char>(each) >> 4];
            out_ += digits[static_cast<unsigned char>(each) & 15];
        } else {
            out_ += each;
        }
    }
    out_ += '"';
}

void json_writer::put_key(std::string_view key) {
    if (out_.size() > 1) out_ += ',';
    put_text(key);
    out_ += ':';
}

void json_writer::put(std::string_view key, std::string_view text) {
    put_key(key);
    put_text(text);
}

void json_writer::put(std::string_view key, std::int64_t number) {
    put_key(key);
    out_ += std::to_string(number);
}

void json_writer::put(std::string_view key, const std::vector<std::string>& texts) {
    put_key(key);
    out_ += '[';
    for (std::size_t index = 0; index < texts.size(); ++index) {
        if (index > 0) out_ += ',';
        put_text(texts[index]);
    }
    out_ += ']';
}

std::string json_writer::take() {
    out_ += '}';
    return std::move(out_);
}

}  // namespace weir::connectors::postgres
