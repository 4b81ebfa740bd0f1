// text_nested: values with parts as Postgres writes them: arrays, hstore, geometric types. They are
// taken apart to views; what has escapes is copied to the batch's memory. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "connect/data/arena.hpp"

namespace weir::connectors::postgres {

using connect::data::arena;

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

struct hstore_pair {
    std::string_view key;
    std::optional<std::string_view> value;
};
// "a"=>"1", "b"=>NULL
std::optional<std::span<const hstore_pair>> parse_hstore(std::string_view text, arena& memory);
// {"a":"1","b":null}
std::string_view json_of(std::span<const hstore_pair> pairs, arena& memory);

// The numbers of (1,2), [(0,0),(1,1)], {1,2,3}, <(1,2),3> ...; nothing when there is anything else.
std::optional<std::span<const double>> parse_numbers(std::string_view text, arena& memory);

// Well-known binary, little-endian, of points x1, y1, x2, y2 ...
enum class wkb_shape : std::uint32_t { point = 1, line = 2, polygon = 3 };
std::string_view wkb_of(wkb_shape shape, std::span<const double> numbers, arena& memory);

}  // namespace weir::connectors::postgres
