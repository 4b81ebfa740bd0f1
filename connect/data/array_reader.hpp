// array_reader: reads an array as Postgres writes it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "connect/data/arena.hpp"

namespace weir::connect::data {

// Reads the quoted text that begins at text[at], with backslash escapes, and moves `at` behind it.
std::optional<std::string_view> read_quoted(std::string_view text, std::size_t& at, arena& memory);

inline constexpr int array_dimensions_max = 6;  // Postgres's MAXDIM

// {1,2,NULL}, {{1,2},{3,4}}, [0:1]={a,"b c"}: from its begin to its end, one step a part.
class array_reader {
  public:
    enum class part : std::uint8_t { open, close, element, null, end, wrong };

    // box[] has ; between its elements.
    explicit array_reader(std::string_view text, char delimiter = ',');
    // How many braces it begins with; 0: it is no array.
    int dimensions() const { return dimensions_; }
    bool is_empty() const { return empty_; }
    // `element` is the text of an element.
    part next(arena& memory, std::string_view& element);
    // How many parts follow in the braces just opened, itself not moved; for arrays in the arena.
    std::size_t count() const;

  private:
    part quoted(arena& memory, std::string_view& element);

    std::string_view text_;
    std::size_t at_ = 0;
    char delimiter_;
    int dimensions_ = 0;
    int depth_ = 0;
    bool empty_ = false;
    bool behind_part_ = false;  // an element or closed braces
};

}  // namespace weir::connect::data
