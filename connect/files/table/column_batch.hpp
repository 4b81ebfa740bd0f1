// column_batch: rows by column, as Parquet stores them: for each leaf of the columns, the levels of
// all entries and the values of those that are not null. Pure.
//
// Every column is nullable, except the key of a map. A list or map adds two definition levels.
#pragma once

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

namespace weir::connect::files {

struct leaf_values {
    // A byte with the definition level of each entry. Within a list or map, a byte with the
    // repetition level follows it.
    std::string levels;
    // Numbers in the machine's order, booleans as bytes, and long decimals in big-endian order. A
    // string is its size in 32 bits, and then its bytes.
    std::string values;
};

template <class Number>
void append_number(Number number, std::string& values) {
    values.append(reinterpret_cast<const char*>(&number), sizeof(number));
}

inline void append_sized(std::string_view bytes, std::string& values) {
    append_number(static_cast<std::uint32_t>(bytes.size()), values);
    values += bytes;
}

template <class Number>
Number number_at(const char* values) {
    Number out;
    std::memcpy(&out, values, sizeof(out));
    return out;
}

struct column_batch {
    std::vector<leaf_values> leaves;
    std::uint64_t row_count = 0;

    // Appends the rows to `out` in a form that only restore() reads.
    void save(std::string& out) const;
    // Adds the rows of any number of save() calls on batches with the same leaves.
    void restore(std::string_view saved);
    // Removes the rows and frees their memory.
    void clear();
};

}  // namespace weir::connect::files
