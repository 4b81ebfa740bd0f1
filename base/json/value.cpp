#include "base/json/value.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>
#include <utility>

#include "base/json/scanner.hpp"
#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"

namespace weir::base::json {
namespace {

// The shortest digits, with a fraction or an exponent.
std::string real_text(double number) {
    const auto size = std::fabs(number);
    const bool is_plain = size == 0 || (size >= 1e-4 && size < 1e15);
    const auto format = is_plain ? std::chars_format::fixed : std::chars_format::scientific;
    std::array<char, 32> buffer{};
    std::string out(buffer.data(), std::to_chars(buffer.begin(), buffer.end(), number, format).ptr);
    return is_plain && !out.contains('.') ? out + ".0" : out;
}

// Stored position keys are compared as text, so a number has one spelling: as an integer of 64
// bits, or else as a double. Nothing if it is too large for a double.
std::optional<std::string> canonical_number(std::string_view text) {
    if (text == "-0") return "0";
    if (parse_number<std::int64_t>(text) || parse_number<std::uint64_t>(text))
        return std::string(text);
    const auto number = parse_number<double>(text);
    if (number) return real_text(*number);
    if (!text.contains("e-") && !text.contains("E-")) return std::nullopt;
    return real_text(text.starts_with('-') ? -0.0 : 0.0);
}

std::optional<std::string> unescaped(std::string_view raw) {
    std::string out;
    if (!append_unescaped(out, raw, lone_surrogate::reject)) return std::nullopt;
    return out;
}

}  // namespace

class value::parser {
  public:
    parser(std::string_view text, std::size_t depth_max) : in_(text), depth_max_(depth_max) {}

    std::expected<value, parse_error> document() {
        value out;
        if (read(out, 0) && in_.at_end()) return out;
        return std::unexpected(error_);
    }

  private:
    bool read(value& into, std::size_t depth) {
        if (depth > depth_max_) {
            error_ = parse_error::too_deep;
            return false;
        }
        if (in_.peek() == '{') return read_object(into, depth);
        if (in_.peek() != '[') return read_scalar(into);
        into.kind_ = kind::array;
        return in_.items([&] { return read(into.items_.emplace_back(), depth + 1); });
    }

    bool read_object(value& into, std::size_t depth) {
        into.kind_ = kind::object;
        std::map<std::string, std::size_t> places;
        return in_.members([&](std::string_view raw) {
            const auto name = unescaped(raw);
            if (!name) return false;
            const auto place = places.try_emplace(*name, into.members_.size()).first;
            if (place->second == into.members_.size()) into.members_.emplace_back();
            auto& added = into.members_[place->second];
            added = {.name = place->first, .content = {}};
            return read(added.content, depth + 1);
        });
    }

    bool read_scalar(value& into) {
        const auto text = in_.value();
        if (!text) return false;
        if (text->starts_with('"')) {
            auto content = unescaped(text->substr(1, text->size() - 2));
            if (!content) return false;
            into = std::move(*content);
        } else if (text == "true" || text == "false") {
            into = text == "true";
        } else if (text != "null") {
            auto number = canonical_number(*text);
            if (!number) return false;
            into = value(kind::number, std::move(*number));
        }
        return true;
    }

    scanner in_;
    std::size_t depth_max_;
    parse_error error_ = parse_error::invalid;
};

value::value() = default;
value::value(std::string text) : value(kind::string, std::move(text)) {}
value::value(kind type, std::string text) : kind_(type), text_(std::move(text)) {}
value::value(const value& other) = default;
value::value(value&& other) noexcept = default;
value& value::operator=(const value& other) = default;
value& value::operator=(value&& other) noexcept = default;
value::~value() = default;

value value::object(std::initializer_list<member> members) {
    value out(kind::object, {});
    out.members_ = members;
    return out;
}

value value::of_real(double number) {
    return std::isfinite(number) ? value(kind::number, real_text(number)) : value();
}

value value::array() {
    return {kind::array, {}};
}

std::expected<value, parse_error> value::parse(std::string_view text, std::size_t depth_max) {
    if (!is_utf8(text)) return std::unexpected(parse_error::invalid);
    if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
    return parser(text, depth_max).document();
}

std::string value::dump(const dump_options& options) const {
    std::string out;
    write(out, options, 0);
    return out;
}

void value::write(std::string& out, const dump_options& options, std::size_t depth) const {
    if (is_string()) return append_quoted(out, text_, options.escapes);
    if (!is_array() && !is_object()) {
        out += is_null() ? "null" : text_;
        return;
    }
    const auto break_line = [&](std::size_t level) {
        if (options.indent > 0) out.append("\n").append(level * options.indent, ' ');
    };
    const auto count = is_array() ? items_.size() : members_.size();
    out += is_array() ? '[' : '{';
    for (std::size_t index = 0; index < count; ++index) {
        if (index > 0) out += ',';
        break_line(depth + 1);
        if (is_object()) {
            append_quoted(out, members_[index].name, options.escapes);
            out += options.indent > 0 ? ": " : ":";
        }
        (is_array() ? items_[index] : members_[index].content).write(out, options, depth + 1);
    }
    if (count > 0) break_line(depth);
    out += is_array() ? ']' : '}';
}

std::optional<std::int64_t> value::integer() const {
    return is_number() ? parse_number<std::int64_t>(text_) : std::nullopt;
}

std::optional<double> value::real() const {
    return is_number() ? parse_number<double>(text_) : std::nullopt;
}

std::span<const value> value::items() const {
    return items_;
}

std::span<const member> value::members() const {
    return members_;
}

const value* value::find(std::string_view name) const {
    const auto found = std::ranges::find(members_, name, &member::name);
    return found == members_.end() ? nullptr : &found->content;
}

const value& value::operator[](std::string_view name) const {
    static const value missing;
    const auto* found = find(name);
    return found == nullptr ? missing : *found;
}

void value::set(std::string_view name, value content) {
    auto found = std::ranges::find(members_, name, &member::name);
    if (found == members_.end()) found = members_.insert(found, {std::string(name), {}});
    found->content = std::move(content);
}

void value::push_back(value item) {
    items_.push_back(std::move(item));
}

}  // namespace weir::base::json
