// value: a JSON document as a tree, for positions, settings and replies. Records use scanner.hpp.
// Objects keep the order of their members. Reading a value of the wrong kind is not an error: the
// result is null or empty. Pure.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/json/escape.hpp"

namespace weir::base::json {

struct member;
enum class parse_error : std::uint8_t { invalid, too_deep };

struct dump_options {
    std::size_t indent = 0;  // 0 writes one line without spaces
    escape_style escapes = escape_style::standard;
};

class value {
  public:
    // Not explicit, so that documents can be written as object({{"id", 1}, {"name", name}}).
    value();
    value(std::string text);
    value(std::string_view text) : value(std::string(text)) {}
    value(const char* text) : value(std::string(text)) {}
    template <std::same_as<bool> Bool>
    value(Bool truth) : value(kind::boolean, truth ? "true" : "false") {}
    template <std::integral Integer>
        requires(!std::same_as<Integer, bool>)
    value(Integer number) : value(kind::number, std::to_string(number)) {}
    // Null for NaN and the infinities.
    static value of_real(double number);
    static value object(std::initializer_list<member> members = {});
    static value array();
    template <class Range>
    static value array_of(const Range& range) {
        auto out = array();
        for (const auto& each : range)
            out.push_back(each);
        return out;
    }

    // Defined in the source file, so that they are compiled once.
    value(const value& other);
    value(value&& other) noexcept;
    value& operator=(const value& other);
    value& operator=(value&& other) noexcept;
    ~value();

    // Skips a byte order mark. Of members with the same name, the last value is kept. A value may
    // be inside at most `depth_max` objects and arrays; parsing and destruction recurse that far.
    static std::expected<value, parse_error> parse(std::string_view text,
                                                   std::size_t depth_max = 64);
    std::string dump(const dump_options& options = {}) const;

    bool is_null() const { return kind_ == kind::null; }
    bool is_boolean() const { return kind_ == kind::boolean; }
    bool is_number() const { return kind_ == kind::number; }
    bool is_string() const { return kind_ == kind::string; }
    bool is_array() const { return kind_ == kind::array; }
    bool is_object() const { return kind_ == kind::object; }

    bool is_true() const { return is_boolean() && text_ == "true"; }
    // Nothing for a number with a fraction or an exponent, or beyond the type's range.
    std::optional<std::int64_t> integer() const;
    std::optional<double> real() const;
    std::string_view string() const { return is_string() ? text_ : std::string_view(); }
    std::span<const value> items() const;
    std::span<const member> members() const;
    // Linear in the number of members.
    const value* find(std::string_view name) const;
    const value& operator[](std::string_view name) const;

    // Of an object: adds the member, or replaces its value.
    void set(std::string_view name, value content);
    // Of an array.
    void push_back(value item);

  private:
    enum class kind : std::uint8_t { null, boolean, number, string, array, object };
    class parser;
    value(kind type, std::string text);
    void write(std::string& out, const dump_options& options, std::size_t depth) const;

    kind kind_ = kind::null;
    std::string text_;  // a string's content, or the JSON text of a number or boolean
    std::vector<value> items_;
    std::vector<member> members_;
};

struct member {
    std::string name;
    value content;
};

}  // namespace weir::base::json
