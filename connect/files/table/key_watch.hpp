// key_watch: finds the members of a topic's keys that its rows have with other values, as after a
// mask, or in another encoding, as after SQL. The row of a tombstone must not show those. Pure.
#pragma once

#include <map>

#include "connect/files/table/shredder.hpp"

namespace weir::connect::files {

class key_watch {
  public:
    // Whether the next row belongs to a sample: the first ones of a schema, and then a few.
    bool samples(const weir_schema* schema);
    // `key` is from key_object(). Returns whether the column's member is hidden from now on.
    bool compare(const weir_value& key, const weir_value& row, const column_plan& plan);
    void hide(std::string_view name) { members_[std::string(name)].has_differed = true; }

    bool hides_any() const;
    weir_value without_hidden(const weir_value& key, data::arena& memory) const;

  private:
    struct member {
        bool was_equal = false;
        bool has_differed = false;

        bool is_hidden() const { return has_differed || !was_equal; }
    };

    std::map<std::string, member, std::less<>> members_;
    const weir_schema* schema_ = nullptr;
    std::uint64_t rows_ = 0;
    value_converter converter_;
    std::string of_key_;
    std::string of_row_;
};

}  // namespace weir::connect::files
