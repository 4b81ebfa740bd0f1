// value_codec: SQL values as bytes of the store. FORMAT.md specifies both forms. Neither can hold
// an unchanged TOAST value. Pure.
#pragma once

#include <string>
#include <string_view>

#include "connect/data/arena.hpp"
#include "transforms/sql/values/datum.hpp"
#include "transforms/sql/values/type.hpp"

namespace weir::transforms::views {

struct value_type {
    sql::type is;
    const std::string* labels = nullptr;  // of an enum or an array of one; replaces the datum's
};

struct sort_order {
    bool is_descending = false;
    bool nulls_first = false;

    bool operator==(const sort_order&) const = default;
};

// The ordered form: bytes compare like sql::order_of(), equal values have equal bytes, and no value
// is a prefix of another. The three integer types share one form, as do the two floats.
void append_ordered(const sql::datum& value, const value_type& type, sort_order order,
                    connect::data::arena& memory, std::string& to);
// Eight bytes that compare like the numbers.
void append_ordered_time(std::int64_t time_us, std::string& to);

// The exact form: a value that is read back behaves and prints the same, and has the same bytes.
void append_value(const sql::datum& value, const value_type& type, std::string& to);
void append_number(std::int64_t number, std::string& to);
void append_bytes(std::string_view bytes, std::string& to);

// Results view the bytes. Damaged bytes give zeros and nulls, and set `is_damaged`.
class value_reader {
  public:
    value_reader(std::string_view bytes, bool& is_damaged)
        : rest_(bytes), is_damaged_(is_damaged) {}

    sql::datum value(const value_type& type, connect::data::arena& memory);
    std::int64_t number();
    // A number of items that follow, each of at least one byte.
    std::size_t count();
    std::string_view bytes();
    std::int64_t ordered_time();
    std::string_view rest() const { return rest_; }
    // For a caller that finds the values themselves impossible.
    void mark_damaged();

  private:
    std::uint64_t varint();
    std::string_view take(std::uint64_t size);
    std::size_t checked_count(std::uint64_t count);
    sql::datum decimal(std::uint64_t head, connect::data::arena& memory);
    connect::data::value json(std::uint64_t head, std::size_t depth, connect::data::arena& memory);

    std::string_view rest_;
    bool& is_damaged_;
};

// One of the values that are equal, the same for all: 1.5 for 1.50, 0 for -0.
sql::datum canonical_value(const sql::datum& value, sql::type is, connect::data::arena& memory);

}  // namespace weir::transforms::views
