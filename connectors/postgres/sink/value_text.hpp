// value_text: converts a JSON value to Postgres's text for a target column. Pure.
#pragma once

#include <expected>

#include "connect/data/column_types.hpp"
#include "connectors/postgres/sink/target_table.hpp"

namespace weir::connectors::postgres {

// What is known about the encoding of a value.
struct value_source {
    connect::data::encoding is = connect::data::encoding::untyped;
    std::int16_t scale = 0;
    bool is_exact = false;  // a string is Postgres's text
};

inline bool is_json_family(type_family family) {
    return family == type_family::json || family == type_family::jsonb;
}

// The encoding that Debezium gives a column of this type. Unless `assumes_defaults`, only encodings
// that do not depend on its options or on the source column's modifier.
value_source debezium_encoding(const target_column& column, bool assumes_defaults);

// Appends the text in double quotes, as an element of an array or an hstore.
void append_element(std::string& out, std::string_view text);
// Writes the element to `out`, at most twice its size plus 2 bytes, and returns the end.
char* write_element(std::string_view text, char* out);

// Replaces each NUL character, which Postgres cannot store, by U+FFFD.
std::string without_nuls(std::string_view text);

class value_writer {
  public:
    explicit value_writer(connect::data::arena& memory) : memory_(&memory) {}

    // The value is not null. The result views the value or the arena.
    std::expected<std::string_view, std::string_view> text_of(const weir_value& value,
                                                              value_source from,
                                                              const target_column& to);
    std::uint64_t replaced_nuls() const { return replaced_nuls_; }
    // The last `timestamp` column for which a value had a UTC offset; empty if there was none.
    const std::string& column_without_zone() const { return column_without_zone_; }

  private:
    void append_value(const weir_value& value, value_source from, const target_column& to);
    void append_array(const weir_value& array, value_source from, const target_column& to);
    void append_string(std::string_view text, value_source from, const target_column& to);
    void append_counted(std::string_view digits, value_source from, const target_column& to);
    void append_object(const weir_value& object, value_source from, const target_column& to);
    void append_decimal(std::string_view base64, std::int16_t scale);
    void append_json(const weir_value& value);
    void replace_escaped_nuls(std::size_t begin);
    std::string_view bytes_of(std::string_view text, connect::data::encoding is);

    connect::data::arena* memory_;
    std::string out_;
    std::string_view error_;
    std::uint64_t replaced_nuls_ = 0;
    std::string column_without_zone_;
};

}  // namespace weir::connectors::postgres
