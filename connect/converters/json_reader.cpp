#include "connect/converters/json_reader.hpp"

#include <simdjson.h>

#include <algorithm>
#include <charconv>
#include <cstring>
#include <numeric>
#include <utility>
#include <vector>

#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"
#include "connect/converters/plain_json.hpp"
#include "connect/data/decimal.hpp"
#include "connect/data/number_text.hpp"

namespace weir::connect::converters {
namespace {

namespace ondemand = simdjson::ondemand;
using data::value;

constexpr std::size_t padding = simdjson::SIMDJSON_PADDING;

#if defined(__SANITIZE_ADDRESS__) || __has_feature(address_sanitizer) || \
    __has_feature(thread_sanitizer) || __has_feature(memory_sanitizer)
constexpr bool is_sanitized = true;
#else
constexpr bool is_sanitized = false;
#endif

// simdjson reads up to `padding` bytes past a document, which is safe within the same memory page.
// If the document is truncated, it also parses the first of these bytes, so that must be blank.
bool can_read_beyond(std::string_view text) {
    constexpr std::uintptr_t page = 4096;
    const auto last = reinterpret_cast<std::uintptr_t>(text.data() + text.size() - 1) % page;
    return !is_sanitized && last + padding < page &&
           static_cast<unsigned char>(text.data()[text.size()]) <= ' ';
}

std::size_t skip_digits(std::string_view text, std::size_t at) {
    while (at < text.size() && base::is_digit(text[at]))
        ++at;
    return at;
}

std::uint64_t bit_of_key(std::string_view key) {
    if (key.empty()) return 1;
    const std::size_t first = static_cast<unsigned char>(key.front());
    const std::size_t last = static_cast<unsigned char>(key.back());
    return std::uint64_t{1} << ((key.size() * 31 + first * 7 + last) % 64);
}

// Of two pairs with the same key the later one counts, in the earlier one's place.
std::size_t drop_repeated(std::span<value> pairs) {
    const auto count = pairs.size() / 2;
    const auto key = [&](std::size_t pair) { return data::text(pairs[pair * 2]); };
    const auto replace = [&](std::size_t first, std::size_t with) {
        pairs[first * 2 + 1] = pairs[with * 2 + 1];
        pairs[with * 2].kind = WEIR_NULL;  // no key of an object: gone
    };
    bool repeated = false;
    if (count <= 16) {
        std::uint64_t seen = 0;  // a Bloom filter, so that few keys need to be compared
        for (std::size_t pair = 0; pair < count; ++pair) {
            const auto bit = bit_of_key(key(pair));
            if ((std::exchange(seen, seen | bit) & bit) == 0) continue;
            for (std::size_t earlier = 0; earlier < pair; ++earlier) {
                if (key(earlier) != key(pair)) continue;
                if (pairs[earlier * 2].kind == WEIR_NULL) continue;
                repeated = true;
                replace(earlier, pair);
                break;
            }
        }
    } else {
        std::vector<std::uint32_t> order(count);
        std::iota(order.begin(), order.end(), 0U);
        std::ranges::sort(order, [&](std::uint32_t left, std::uint32_t right) {
            const auto compared = key(left).compare(key(right));
            return compared != 0 ? compared < 0 : left < right;
        });
        for (std::size_t at = 1, first = 0; at < count; ++at) {
            if (key(order[at]) != key(order[first])) {
                first = at;
                continue;
            }
            repeated = true;
            replace(order[first], order[at]);
        }
    }
    if (!repeated) return count;
    std::size_t kept = 0;
    for (std::size_t pair = 0; pair < count; ++pair) {
        if (pairs[pair * 2].kind == WEIR_NULL) continue;
        pairs[kept * 2] = pairs[pair * 2];
        pairs[kept * 2 + 1] = pairs[pair * 2 + 1];
        ++kept;
    }
    return kept;
}

// Read like Jackson does, but not passed on to other readers.
bool has_leading_zero(std::string_view number) {
    if (number.starts_with('-')) number.remove_prefix(1);
    return number.size() > 1 && number[0] == '0' && base::is_digit(number[1]);
}

}  // namespace

json_number kind_of_number(std::string_view token) {
    if (token.size() > json_number_size_max) return json_number::none;
    std::size_t at = token.starts_with('-') ? 1 : 0;
    const auto whole = skip_digits(token, at);
    if (whole == at) return json_number::none;
    at = whole;
    if (at == token.size()) return json_number::whole;
    if (token[at] == '.') {
        const auto end = skip_digits(token, at + 1);
        if (end == at + 1) return json_number::none;
        at = end;
    }
    if (at < token.size() && (token[at] == 'e' || token[at] == 'E')) {
        ++at;
        if (at < token.size() && (token[at] == '+' || token[at] == '-')) ++at;
        const auto end = skip_digits(token, at);
        if (end == at) return json_number::none;
        at = end;
    }
    return at == token.size() ? json_number::fraction : json_number::none;
}

value value_of_number(std::string_view token, json_number kind, json_numbers numbers) {
    if (numbers == json_numbers::raw) return data::make_text(WEIR_JSON, token);
    if (kind == json_number::fraction)
        return data::make_real(WEIR_FLOAT64, data::decimal_to_double(token));
    std::int64_t number = 0;
    const auto done = std::from_chars(token.data(), token.data() + token.size(), number);
    if (done.ec != std::errc()) {
        if (numbers == json_numbers::exact) return data::make_text(WEIR_JSON, token);
        number = data::number_to_long(token);
    }
    return data::make_integer(WEIR_INT64, number);
}

bool is_utf8(std::string_view text) {
    return simdjson::validate_utf8(text.data(), text.size());
}

std::string_view minified_json(std::string_view text, data::arena& memory) {
    auto* const to = static_cast<char*>(memory.take(text.size() + padding, 1));
    std::size_t size = 0;
    const auto error = simdjson::minify(text.data(), text.size(), to, size);
    return error == simdjson::SUCCESS ? std::string_view(to, size) : text;
}

struct json_reader::state {
    plain_json_reader plain;
    // While documents do not suit `plain`, it is tried less and less often.
    std::uint32_t plain_failures = 0;
    std::uint32_t plain_skips = 0;
    ondemand::parser parser;
    std::vector<char> padded;
    std::vector<value> stack;  // items of the arrays and objects that are being read

    // Of the document that is being read.
    const char* begin = nullptr;  // where simdjson reads it
    std::string_view text;
    bool may_have_escapes = true;
    data::arena* memory = nullptr;
    json_numbers numbers = json_numbers::typed;
    const char* problem = nullptr;

    bool read_plain(std::string_view document, json_numbers kind, data::arena& into, value& out) {
        constexpr std::uint32_t skips_max = 64;
        if (plain_skips > 0) {
            --plain_skips;
            return false;
        }
        if (!document.starts_with('{') || !document.ends_with('}')) document = base::trim(document);
        if (plain.read(document, kind, into, out)) {
            plain_failures = 0;
            return true;
        }
        plain_skips = plain_failures;
        plain_failures = std::min(plain_failures + 1, skips_max);
        return false;
    }

    bool fail(const char* why) {
        if (problem == nullptr) problem = why;
        return false;
    }
    bool fail(simdjson::error_code code) { return fail(simdjson::error_message(code)); }

    std::unexpected<std::string> sentence() const {
        return std::unexpected(std::string("The bytes are not valid JSON: ") +
                               (problem == nullptr ? "unexpected content" : problem));
    }

    // The same characters in the caller's text.
    std::string_view in_text(std::string_view part) const {
        return text.substr(static_cast<std::size_t>(part.data() - begin), part.size());
    }

    bool start(std::string_view document, ondemand::document& out) {
        text = document;
        may_have_escapes = text.contains('\\');
        problem = nullptr;
        stack.clear();
        begin = text.data();
        if (!can_read_beyond(text)) {
            padded.resize(text.size() + padding);
            std::memcpy(padded.data(), text.data(), text.size());
            padded[text.size()] = ' ';  // not what a longer document left there
            begin = padded.data();
        }
        const auto error = parser.iterate(begin, text.size(), text.size() + padding).get(out);
        return error == simdjson::SUCCESS || fail(error);
    }

    bool is_finished(ondemand::document& document) {
        return document.current_location().error() == simdjson::OUT_OF_BOUNDS ||
               fail("unexpected content after the document");
    }

    // What is between the quotes, its escapes resolved.
    template <bool build>
    bool read_string(std::string_view raw, value& out) {
        if (!may_have_escapes || !raw.contains('\\')) {
            if constexpr (build) out = data::make_string(in_text(raw));
            return true;
        }
        if constexpr (build) {
            auto* const to = static_cast<char*>(memory->take(raw.size(), 1));
            const auto size = base::json::unescape(raw, to);
            if (!size) return fail("invalid escape sequence in a string");
            out = data::make_string({to, *size});
            return true;
        }
        return base::json::is_string_content(raw) || fail("invalid escape sequence in a string");
    }

    template <bool build>
    bool read_scalar(std::string_view token, value& out) {
        while (!token.empty() && base::is_whitespace(token.back()))
            token.remove_suffix(1);
        if (token.empty()) return fail("a value is missing");
        if (token.front() == '"') {
            if (token.size() < 2 || token.back() != '"') return fail("unterminated string");
            return read_string<build>(token.substr(1, token.size() - 2), out);
        }
        if (token == "null") {
            if constexpr (build) out = data::make_null();
        } else if (token == "true" || token == "false") {
            if constexpr (build)
                out = data::make_integer(WEIR_BOOLEAN, token.front() == 't' ? 1 : 0);
        } else {
            const auto kind = kind_of_number(token);
            if (kind == json_number::none) return fail("invalid value");
            if constexpr (build) {
                out = value_of_number(in_text(token), kind, numbers);
            } else if (has_leading_zero(token)) {
                return fail("a number has a leading zero");
            }
        }
        return true;
    }

    template <bool build>
    bool read_key(ondemand::field& of, value& out) {
        const auto* const raw = of.key().raw();
        const auto* end = may_have_escapes ? raw : static_cast<const char*>(rawmemchr(raw, '"'));
        while (*end != '"')
            end += *end == '\\' ? 2 : 1;
        return read_string<build>({raw, static_cast<std::size_t>(end - raw)}, out);
    }

    template <bool build>
    bool read_array(ondemand::value& in, std::size_t depth, value& out) {
        ondemand::array array;
        if (const auto error = in.get_array().get(array)) return fail(error);
        const auto first = stack.size();
        for (auto each : array) {
            ondemand::value item;
            if (const auto error = std::move(each).get(item)) return fail(error);
            if (!read_item<build>(item, depth + 1)) return false;
        }
        if constexpr (build) out = data::make_array(taken(first, stack.size() - first));
        return true;
    }

    template <bool build>
    bool read_object(ondemand::value& in, std::size_t depth, value& out) {
        ondemand::object object;
        if (const auto error = in.get_object().get(object)) return fail(error);
        const auto first = stack.size();
        for (auto each : object) {
            ondemand::field field;
            if (const auto error = std::move(each).get(field)) return fail(error);
            value made = {};
            if (!read_key<build>(field, build ? stack.emplace_back() : made)) return false;
            if (!read_item<build>(field.value(), depth + 1)) return false;
        }
        if constexpr (build) {
            const auto kept = drop_repeated(std::span(stack).subspan(first));
            out = data::make_map(taken(first, kept * 2));
        }
        return true;
    }

    // The items of the array or object that ends, off the stack.
    std::span<value> taken(std::size_t first, std::size_t count) {
        const auto items = memory->take_array<value>(count);
        std::copy_n(stack.begin() + static_cast<std::ptrdiff_t>(first), count, items.begin());
        stack.resize(first);
        return items;
    }

    // simdjson takes a string with a colon behind it for a key, and goes on as if it were one: an
    // array that holds a member is not noticed. Behind a token there is always a character.
    static bool is_key(std::string_view token) {
        return token.front() == '"' && token.data()[token.size()] == ':';
    }

    template <bool build>
    bool read_value(ondemand::value& in, std::size_t depth, value& out) {
        const auto token = in.raw_json_token();
        if (token.empty()) return fail("a value is missing");
        if (is_key(token)) return fail("unexpected colon after a value");
        if (token.front() != '[' && token.front() != '{') return read_scalar<build>(token, out);
        if (depth >= json_depth_max) return fail("the document is nested too deeply");
        return token.front() == '[' ? read_array<build>(in, depth, out)
                                    : read_object<build>(in, depth, out);
    }

    // Reads a value onto the stack. A scalar is built in place, because copying a value that was
    // just written stalls the processor. An object or array may move the stack.
    template <bool build>
    bool read_item(ondemand::value& in, std::size_t depth) {
        const auto token = in.raw_json_token();
        if (build && !token.starts_with('[') && !token.starts_with('{'))
            return read_value<build>(in, depth, stack.emplace_back());
        value made = {};
        if (!read_value<build>(in, depth, made)) return false;
        if constexpr (build) stack.push_back(made);
        return true;
    }

    // An object or array that is the whole document.
    template <bool build>
    bool read_whole(std::string_view document_text, value& out) {
        ondemand::document document;
        if (!start(document_text, document)) return false;
        ondemand::value root;
        if (const auto error = document.get_value().get(root)) return fail(error);
        if (!read_value<build>(root, 0, out)) return false;
        return is_finished(document);
    }

    bool read_members(std::string_view document_text, json_envelope& out, std::size_t& members) {
        ondemand::document document;
        if (!start(document_text, document)) return false;
        ondemand::object object;
        if (const auto error = document.get_object().get(object)) return fail(error);
        bool has_payload = false;
        for (auto each : object) {
            ondemand::field field;
            if (const auto error = std::move(each).get(field)) return fail(error);
            value key = {};
            if (!read_key<true>(field, key)) return false;
            if (data::text(key) == "schema") {
                if (out.schema.empty()) ++members;
                if (!read_raw(field.value(), out.schema)) return false;
            } else {
                const bool is_payload = data::text(key) == "payload";
                if (!is_payload || !has_payload) ++members;
                has_payload = has_payload || is_payload;
                value made = {};
                if (!read_value<true>(field.value(), 1, made)) return false;
                if (is_payload) out.payload = made;
            }
        }
        if (!has_payload) members = 0;
        return is_finished(document);
    }

    // The text of a value, which is looked at only as far as finding its end needs.
    bool read_raw(ondemand::value& in, std::string_view& out) {
        const auto token = in.raw_json_token();
        if (token.empty()) return fail("a value is missing");
        if (is_key(token)) return fail("unexpected colon after a value");
        std::string_view raw = base::trim(token);
        if (token.front() == '{') {
            ondemand::object object;
            if (const auto error = in.get_object().get(object)) return fail(error);
            if (const auto error = object.raw_json().get(raw)) return fail(error);
        } else if (token.front() == '[') {
            ondemand::array array;
            if (const auto error = in.get_array().get(array)) return fail(error);
            if (const auto error = array.raw_json().get(raw)) return fail(error);
        }
        out = in_text(raw);
        return !out.empty() || fail("a value is missing");
    }
};

json_reader::json_reader() : state_(std::make_unique<state>()) {}
json_reader::~json_reader() = default;

std::expected<value, std::string> json_reader::read(std::string_view text, data::arena& memory,
                                                    json_numbers numbers) {
    std::expected<value, std::string> out;
    if (!state_->read_plain(text, numbers, memory, *out)) out = read_general(text, memory, numbers);
    return out;
}

std::expected<value, std::string> json_reader::read_general(std::string_view text,
                                                            data::arena& memory,
                                                            json_numbers numbers) {
    auto& at = *state_;
    at.memory = &memory;
    at.numbers = numbers;
    const auto document = base::trim(text);
    value out = data::make_null();
    if (document.empty()) return out;
    if (document.front() == '{' || document.front() == '[') {
        if (!at.read_whole<true>(document, out)) return at.sentence();
        return out;
    }
    // One scalar: the few rules that the structure of a document would have seen to are looked at
    // here.
    at.problem = nullptr;
    at.text = document;
    at.may_have_escapes = true;
    at.begin = document.data();
    const auto inner =
        document.substr(1, document.size() - std::min<std::size_t>(2, document.size()));
    if (document.front() == '"' && !base::json::is_string_content(inner)) at.fail("invalid string");
    if (!is_utf8(document)) at.fail("invalid UTF-8");
    if (at.problem != nullptr || !at.read_scalar<true>(document, out)) return at.sentence();
    return out;
}

std::expected<json_envelope, std::string> json_reader::read_envelope(std::string_view text,
                                                                     data::arena& memory) {
    static constexpr const char* refused =
        "JsonConverter with schemas.enable requires \"schema\" and \"payload\" fields and may not "
        "contain additional fields. If you are trying to deserialize plain JSON data, set "
        "schemas.enable=false in your converter configuration.";
    auto& at = *state_;
    at.memory = &memory;
    at.numbers = json_numbers::raw;
    const auto document = base::trim(text);
    if (document.empty() || document.front() != '{') {
        const auto other = read(text, memory);
        if (!other) return std::unexpected(other.error());
        return std::unexpected(refused);
    }
    json_envelope out = {{}, data::make_null()};
    std::size_t members = 0;
    if (!at.read_members(document, out, members)) return at.sentence();
    if (members != 2 || out.schema.empty()) return std::unexpected(refused);
    return out;
}

bool json_reader::is_document(std::string_view text) {
    const auto document = base::trim(text);
    if (document.empty() || (document.front() != '{' && document.front() != '[')) return false;
    value nothing = {};
    return state_->read_whole<false>(document, nothing);
}

}  // namespace weir::connect::converters
