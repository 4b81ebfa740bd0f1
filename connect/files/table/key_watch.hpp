// key_watch: finds the members of a topic's keys that its rows have unchanged. The row of a
// tombstone may show only those, because a mask or SQL may have changed the others. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "connect/files/table/shredder.hpp"

namespace weir::connect::files {

using member_names = std::set<std::string, std::less<>>;

class key_watch {
  public:
    // Whether the next row belongs to a sample: the first ones of a schema, and then a few.
    bool samples(const weir_schema* schema);
    // `key` is from key_object(). Returns whether the row has shown that the member differs.
    bool compare(const weir_value& key, const weir_value& row, const column_plan& plan);

    // Nothing before the first comparison.
    std::optional<member_names> findings() const;
    // The findings of earlier tasks count until then, as far as they agree.
    void add_earlier(const member_names& shown);

    bool hides_any(const weir_value& key) const;
    weir_value without_hidden(const weir_value& key, data::arena& memory) const;

  private:
    struct member {
        bool was_equal = false;
        bool has_differed = false;

        bool is_shown() const { return was_equal && !has_differed; }
    };

    bool shows(std::string_view name) const;

    std::map<std::string, member, std::less<>> members_;
    std::optional<member_names> earlier_;
    const weir_schema* schema_ = nullptr;
    std::uint64_t rows_ = 0;
    value_converter converter_;
    std::string of_key_;
    std::string of_row_;
};

}  // namespace weir::connect::files
