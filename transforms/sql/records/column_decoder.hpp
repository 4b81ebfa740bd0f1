// column_decoder: reads a typed column from the JSON that Debezium and Kafka Connect write for it
// (connect/data/FORMAT.md). Pure.
#pragma once

#include "connect/data/column_types.hpp"
#include "transforms/sql/values/json_value.hpp"

namespace weir::transforms::sql {

class column_decoder {
  public:
    // `labels` order the values of an enum, and must outlive them.
    explicit column_decoder(const connect::data::column_type& of = {},
                            const std::string* labels = nullptr);

    type result() const { return result_; }
    // `from` is not JSON's null. False: `in` has the error.
    bool decode(call_context& in, const json& from, datum& into) const;
    // For a reader that expects another type, as after ALTER COLUMN.
    bool decode_as(call_context& in, const json& from, type wanted, datum& into) const;

  private:
    bool decode_item(call_context& in, const json& from, datum& into) const;
    bool decode_time(call_context& in, std::string_view digits, datum& into) const;

    connect::data::encoding encoding_;
    std::int16_t scale_;
    const std::string* labels_;
    type result_ = {type_id::dynamic};
    std::int64_t unit_ns_ = 0;  // of a time that is written as a number; 0: it is no time
    call_function from_text_ = nullptr;
};

// How to_json() encodes a value of that type.
connect::data::column_type encoding_in_json(type of);
// As in CREATE TABLE: integer, numeric(10, 2), text[]. Of the modifiers, only a scale matters.
std::optional<connect::data::column_type> column_type_named(std::string_view written);

}  // namespace weir::transforms::sql
