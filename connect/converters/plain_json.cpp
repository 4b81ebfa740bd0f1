#include "connect/converters/plain_json.hpp"

#include <array>
#include <bit>
#include <cstring>
#include <vector>

#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"

namespace weir::connect::converters {

// The keys that an object had, which are known to be distinct.
struct object_layout {
    // The text before a value, from the opening brace or the end of the previous value on.
    struct member {
        std::array<std::uint64_t, 2> words = {};  // its first 16 bytes
        std::array<std::uint64_t, 2> masks = {};
        std::uint32_t begin = 0;  // in `text`
        std::uint32_t size = 0;
        std::uint32_t key_begin = 0;  // within it
        std::uint32_t key_size = 0;
    };
    std::vector<member> members;
    std::string text;
    std::uint32_t misses = 0;  // consecutive objects with other keys
};

// By depth, and by a hash of the first key. An object never shares a layout with its parents.
struct object_layouts {
    std::array<std::array<std::unique_ptr<object_layout>, 32>, 4> at;
};

namespace {

using data::value;

constexpr std::size_t depth_max = 32;
constexpr std::size_t open_items_max = 1024;
constexpr std::ptrdiff_t comparisons_max = 8192;  // of keys, in a document
// Records of several kinds may alternate, so a layout is not replaced at once.
constexpr std::uint32_t misses_max = 4;
constexpr std::size_t layout_bytes_max = 16384;

template <class Word>
Word load(const char* at) {
    Word out = 0;
    std::memcpy(&out, at, sizeof out);
    return out;
}

// A Bloom filter of an object's keys, so that few of them need to be compared.
class key_filter {
  public:
    // Returns whether the key may have been added before.
    bool add(std::string_view key) {
        constexpr std::uint64_t factor = 0x9e3779b97f4a7c15ULL;
        std::uint64_t hash = key.size();
        for (; key.size() >= 4; key.remove_prefix(4))
            hash = (std::rotl(hash, 32) ^ load<std::uint32_t>(key.begin())) * factor;
        for (const char each : key)
            hash = (std::rotl(hash, 32) ^ static_cast<unsigned char>(each)) * factor;
        hash >>= 55U;
        const auto bit = std::uint64_t{1} << (hash % 64);
        auto& word = words_[hash / 64];
        const bool was_set = (word & bit) != 0;
        word |= bit;
        return was_set;
    }

  private:
    std::array<std::uint64_t, 8> words_ = {};
};

// Avoids the call of is_utf8() for a short document, such as the key of a record.
bool is_short_ascii(std::string_view text) {
    constexpr std::size_t size_max = 64;
    if (text.size() > size_max || text.size() < 8) return false;
    auto bits = load<std::uint64_t>(text.data() + text.size() - 8);
    for (std::size_t at = 0; at + 8 < text.size(); at += 8)
        bits |= load<std::uint64_t>(text.data() + at);
    return (bits & 0x8080808080808080ULL) == 0;
}

const char* skip_whitespace(const char* at) {
    while (static_cast<unsigned char>(*at) <= ' ' && base::is_whitespace(*at))
        ++at;
    return at;
}

bool take_comma(const char*& at) {
    if (*at != ',') return false;
    at = skip_whitespace(at + 1);
    return true;
}

// The keys of `object` view its text.
[[gnu::cold]] void learn_layout(const value& object, object_layout& into) {
    into.members.clear();
    into.text.clear();
    into.misses = 0;
    const auto pairs = data::items(object);
    for (std::size_t index = 0; index < pairs.size(); index += 2) {
        const auto key = data::text(pairs[index]);
        const auto* begin = key.data() - 2;
        while (base::is_whitespace(*begin))
            --begin;
        while (index > 0 && base::is_whitespace(begin[-1]))
            --begin;
        const auto* const colon = skip_whitespace(key.data() + key.size() + 1);
        const std::string_view text(begin, skip_whitespace(colon + 1));
        if (into.text.size() + text.size() > layout_bytes_max) return into.members.clear();
        auto& added = into.members.emplace_back();
        const auto prefix_size = std::min(text.size(), sizeof added.words);
        std::memcpy(added.words.data(), begin, prefix_size);
        std::memset(added.masks.data(), 0xff, prefix_size);
        added.begin = static_cast<std::uint32_t>(into.text.size());
        added.size = static_cast<std::uint32_t>(text.size());
        added.key_begin = static_cast<std::uint32_t>(key.data() - begin);
        added.key_size = static_cast<std::uint32_t>(key.size());
        into.text += text;
    }
}

// The same as data::make_text(), for text that is known to have an address.
void set_text(value& out, weir_kind kind, const char* text, std::size_t size) {
    out = {static_cast<std::uint8_t>(kind), 0, 0, static_cast<std::uint32_t>(size), {0}, nullptr};
    out.of.data = text;
}

// Each function returns the position after what it has read, or null. The text ends with a bracket,
// so only a string or a closing bracket can reach its end.
class document_reader {
  public:
    document_reader(const char* end, json_numbers numbers, data::arena& memory, value* stack_end,
                    object_layouts& layouts)
        : end_(end), numbers_(numbers), memory_(memory), stack_end_(stack_end), layouts_(layouts) {}

    // The stack is free from `first` on.
    [[gnu::noinline]] const char* read_container(const char* at, value& out, value* first,
                                                 std::size_t depth) {
        if (depth > depth_max) return nullptr;
        if (*at != '{') return read_items<false>(at + 1, out, {first, first}, depth);
        if (depth >= layouts_.at.size() || end_ - at < 6)
            return read_items<true>(at + 1, out, {first, first}, depth);
        auto& layout = layouts_.at[depth][(load<std::uint32_t>(at + 2) * 0x9e3779b1U) >> 27U];
        value* top = first;
        if (layout) at = read_expected(at, *layout, top, depth);
        if (at == nullptr || at == end_) return nullptr;
        at = skip_whitespace(at);
        if (top != first && *at == '}' && top - first == 2 * std::ssize(layout->members)) {
            layout->misses = 0;
            out = data::make_map(keep({first, top}));
            return at + 1;
        }
        at = read_items<true>(top == first ? at + 1 : at, out, {first, top}, depth);
        if (at == nullptr || (layout && ++layout->misses < misses_max)) return at;
        if (!layout) layout = std::make_unique<object_layout>();
        learn_layout(out, *layout);
        return at;
    }

  private:
    // After a match, at least one byte of the document remains.
    [[gnu::always_inline]] bool has_text(const char* at, const object_layout::member& wanted,
                                         const object_layout& layout) const {
        const auto left = static_cast<std::size_t>(end_ - at);
        if (left <= sizeof wanted.words || wanted.size > sizeof wanted.words)
            return left > wanted.size &&
                   std::memcmp(at, layout.text.data() + wanted.begin, wanted.size) == 0;
        return (load<std::uint64_t>(at) & wanted.masks[0]) == wanted.words[0] &&
               (load<std::uint64_t>(at + 8) & wanted.masks[1]) == wanted.words[1];
    }

    // Reads members onto the stack for as long as they have the layout's keys.
    [[gnu::always_inline]] const char* read_expected(const char* at, const object_layout& layout,
                                                     value*& top, std::size_t depth) {
        if (stack_end_ - top < 2 * std::ssize(layout.members)) return at;
        for (const auto& each : layout.members) {
            if (!has_text(at, each, layout)) break;
            set_text(top[0], WEIR_STRING, at + each.key_begin, each.key_size);
            at = read_value(skip_whitespace(at + each.size), top + 1, depth);
            if (at == nullptr) break;
            top += 2;
        }
        return at;
    }

    // Gives up, and returns true, if the comparisons would take too long.
    bool repeats_key(const value* first, const value* key) {
        comparisons_left_ -= (key - first) / 2;
        for (; comparisons_left_ >= 0 && first != key; first += 2) {
            if (data::text(*first) == data::text(*key)) return true;
        }
        return comparisons_left_ < 0;
    }

    std::span<const value> keep(std::span<const value> items) {
        const auto out = memory_.take_array<value>(items.size());
        std::memcpy(out.data(), items.data(), items.size_bytes());
        return out;
    }

    // Continues after the items that are on the stack, or else after the opening bracket.
    template <bool is_object>
    [[gnu::noinline]] const char* read_items(const char* at, value& out, std::span<value> items,
                                             std::size_t depth) {
        constexpr char closing = is_object ? '}' : ']';
        value* const first = items.data();
        value* top = first + items.size();
        key_filter keys;
        for (std::size_t index = 0; index < items.size(); index += 2)
            keys.add(data::text(items[index]));
        at = skip_whitespace(at);
        for (bool has_more = items.empty() ? *at != closing : take_comma(at); has_more;) {
            if (stack_end_ - top < 2) return nullptr;
            if constexpr (is_object) {
                at = read_key(at, *top);
                if (at == nullptr) return nullptr;
                if (keys.add(data::text(*top)) && repeats_key(first, top)) return nullptr;
                ++top;
            }
            at = read_value(at, top++, depth);
            if (at == nullptr || at == end_) return nullptr;
            at = skip_whitespace(at);
            has_more = take_comma(at);
        }
        if (*at != closing) return nullptr;
        const auto kept = keep({first, top});
        out = is_object ? data::make_map(kept) : data::make_array(kept);
        return at + 1;
    }

    [[gnu::always_inline]] const char* skip_plain(const char* at) const {
        return at + base::json::plain_size(at, static_cast<std::size_t>(end_ - at));
    }

    [[gnu::always_inline]] const char* read_key(const char* at, value& out) const {
        if (*at != '"') return nullptr;
        const auto* const quote = skip_plain(++at);
        if (quote == end_ || *quote != '"') return nullptr;
        set_text(out, WEIR_STRING, at, static_cast<std::size_t>(quote - at));
        at = skip_whitespace(quote + 1);
        return *at == ':' ? skip_whitespace(at + 1) : nullptr;
    }

    [[gnu::always_inline]] const char* read_value(const char* at, value* out, std::size_t depth) {
        if (*at == '"') {
            const auto* const stop = skip_plain(++at);
            if (stop == end_) return nullptr;
            if (*stop != '"') return read_escaped(at, stop, *out);
            set_text(*out, WEIR_STRING, at, static_cast<std::size_t>(stop - at));
            return stop + 1;
        }
        if (base::is_digit(*at) || *at == '-') return read_number(at, *out);
        if (*at == '{' || *at == '[') return read_container(at, *out, out + 1, depth + 1);
        if (end_ - at < 5) return nullptr;
        if (std::memcmp(at, "null", 4) == 0) {
            *out = data::make_null();
            return at + 4;
        }
        const bool is_true = std::memcmp(at, "true", 4) == 0;
        if (!is_true && std::memcmp(at, "false", 5) != 0) return nullptr;
        *out = data::make_integer(WEIR_BOOLEAN, is_true ? 1 : 0);
        return at + (is_true ? 4 : 5);
    }

    [[gnu::noinline]] const char* read_escaped(const char* begin, const char* at, value& out) {
        while (end_ - at > 2 && *at == '\\')
            at = skip_plain(at + 2);
        if (at == end_ || *at != '"') return nullptr;
        const std::string_view raw(begin, at);
        auto* const to = memory_.take_text(raw.size());
        const auto size = base::json::unescape(raw, to);
        if (!size) return nullptr;
        out = data::make_string({to, *size});
        return at + 1;
    }

    [[gnu::always_inline]] const char* skip_digits(const char* at) const {
        constexpr std::uint64_t ones = 0x0101010101010101ULL;
        for (; std::endian::native == std::endian::little && end_ - at >= 8; at += 8) {
            const auto word = load<std::uint64_t>(at);
            const auto others = ((word + ones * (0x7f - '9')) | (word - ones * '0')) & ones * 0x80;
            if (others != 0) return at + std::countr_zero(others) / 8;
        }
        while (base::is_digit(*at))
            ++at;
        return at;
    }

    [[gnu::always_inline]] const char* read_number(const char* begin, value& out) const {
        const auto* const digits = *begin == '-' ? begin + 1 : begin;
        const auto* at = skip_digits(digits);
        if (at == digits) return nullptr;
        const auto size = static_cast<std::size_t>(at - begin);
        if (*at == '.' || (*at | 0x20) == 'e') return read_fraction(begin, at, out);
        if (size > json_number_size_max) return nullptr;
        if (numbers_ == json_numbers::raw)
            set_text(out, WEIR_JSON, begin, size);
        else
            out = value_of_number({begin, size}, json_number::whole, numbers_);
        return at;
    }

    [[gnu::noinline]] const char* read_fraction(const char* begin, const char* at,
                                                value& out) const {
        while (*at == '.' || *at == 'e' || *at == 'E' || *at == '+' || *at == '-')
            at = skip_digits(at + 1);
        const auto kind = kind_of_number({begin, at});
        if (kind == json_number::none) return nullptr;
        out = value_of_number({begin, at}, kind, numbers_);
        return at;
    }

    const char* end_;
    json_numbers numbers_;
    data::arena& memory_;
    const value* stack_end_;
    object_layouts& layouts_;
    std::ptrdiff_t comparisons_left_ = comparisons_max;
};

}  // namespace

plain_json_reader::plain_json_reader() = default;
plain_json_reader::~plain_json_reader() = default;

bool plain_json_reader::read(std::string_view text, json_numbers numbers, data::arena& memory,
                             value& out) {
    if (text.size() < 2 || (text.front() != '{' && text.front() != '[')) return false;
    if (text.back() != '}' && text.back() != ']') return false;
    if (!layouts_) layouts_ = std::make_unique<object_layouts>();
    // The items of the open objects and arrays. Each is written before it is read.
    std::array<value, open_items_max> stack;
    const auto* const end = text.data() + text.size();
    document_reader reader(end, numbers, memory, stack.data() + stack.size(), *layouts_);
    if (reader.read_container(text.begin(), out, stack.data(), 0) != end) return false;
    return is_short_ascii(text) || is_utf8(text);
}

}  // namespace weir::connect::converters
