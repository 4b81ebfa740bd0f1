// value_converter: converts a JSON value to that of a column without children. It never guesses:
// a number becomes a time only if its source has a unit. Pure.
#pragma once

#include <optional>

#include "connect/data/json_null.hpp"
#include "connect/files/table/typed_field.hpp"

namespace weir::connect::files {

enum class value_fit : std::uint8_t {
    exact,
    nearest,  // another value was appended
    absent,   // the nearest value is null; nothing was appended
    invalid,  // nothing was appended
};

// JSON's null is a value in a column that can hold its text.
inline bool is_null_in(const column& to, const weir_value& value) {
    const bool holds_text = to.kind == column_kind::string || to.kind == column_kind::json;
    return data::is_null(value) && !(holds_text && data::is_json_null(value));
}

class value_converter {
  public:
    // Appends the value, which is not null, as leaf_values::values has it.
    value_fit append(const weir_value& value, const value_source& from, const column& to,
                     std::string& out);
    // Whether a number or a date column may have one value for this one and others. Call it after
    // append() has returned `exact`.
    bool loses_digits(const weir_value& value, const value_source& from, const column& to);
    // After another result than `exact`, as in "the value is infinite".
    std::string_view why() const { return why_; }

  private:
    value_fit append_boolean(const weir_value& value, std::string& out);
    template <class Integer>
    value_fit append_integer(const weir_value& value, const value_source& from, std::string& out);
    template <class Real>
    value_fit append_real(const weir_value& value, const value_source& from, std::string& out);
    value_fit append_decimal(const weir_value& value, const value_source& from, const column& to,
                             std::string& out);
    value_fit append_moment(const weir_value& value, const value_source& from, const column& to,
                            std::string& out);
    value_fit append_string(const weir_value& value, const value_source& from, const column& to,
                            std::string& out);
    value_fit append_binary(const weir_value& value, const value_source& from, std::string& out);
    // Appends to `json_`.
    bool append_decoded_json(const weir_value& value, const value_source& from, bool is_pair);

    // The results view the value or `scratch_`.
    std::optional<std::string_view> number_text(const weir_value& value, const value_source& from);
    std::optional<std::string_view> bytes_of(const weir_value& value, data::encoding is);
    std::optional<std::string_view> postgres_text(const weir_value& value,
                                                  const value_source& from);
    std::optional<std::string_view> time_text(const weir_value& value, data::encoding is);

    value_fit fail(std::string_view why) {
        why_ = why;
        return value_fit::invalid;
    }

    std::string scratch_;
    std::string json_;
    std::string_view why_;
};

}  // namespace weir::connect::files
