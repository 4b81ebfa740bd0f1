// row_form: the fields of a key or value in the form WEIR_FORM_ROWS. FORMAT.md specifies them.
#pragma once

#include "connect/data/value.hpp"

namespace weir::connect::data {

class row_form {
  public:
    static constexpr std::string_view field_names[] = {
        "op", "row", "before", "event", "bytes", "is_text", "is_of_view", "is_captured"};

    explicit row_form(const value& of) : fields_(of.of.items) {}

    // 0 if it is not a change.
    char op() const { return fields_[0].count == 0 ? '\0' : fields_[0].of.data[0]; }
    const value& row() const { return fields_[1]; }
    const value& before() const { return fields_[2]; }
    const value& event() const { return fields_[3]; }
    const value& bytes() const { return fields_[4]; }
    bool is_text() const { return fields_[5].of.integer != 0; }
    bool is_of_view() const { return fields_[6].of.integer != 0; }
    bool is_captured() const { return fields_[7].of.integer != 0; }

    bool is_event() const { return !is_null(event()); }
    // The row of a captured table, after a step such as ExtractNewRecordState.
    bool is_unwrapped() const {
        return is_captured() && !is_event() && !is_null(row()) && row().schema != nullptr;
    }
    bool is_absent() const { return is_null(row()) && !is_event(); }

  private:
    const value* fields_;
};

}  // namespace weir::connect::data
