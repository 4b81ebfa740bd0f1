// position_set: positions of rows in one data file. position_set.cpp is the gateway to CRoaring.
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

struct roaring_bitmap_s;

namespace weir::connectors::iceberg {

class position_set {
  public:
    position_set();
    position_set(const position_set& other);
    position_set& operator=(const position_set&) = delete;
    ~position_set();

    void add(std::uint32_t position);
    void clear();
    bool contains(std::uint32_t position) const;
    std::int64_t size() const;
    // In ascending order.
    std::vector<std::uint32_t> positions() const;

    // Roaring's portable form.
    std::string bytes() const;
    // False if the bytes are not in that form.
    bool add_bytes(std::string_view bytes);

  private:
    roaring_bitmap_s* bits_;
};

}  // namespace weir::connectors::iceberg
