// shredder: takes the values of a row apart into the leaves of a column_batch. Pure.
#pragma once

#include "connect/files/table/column_batch.hpp"
#include "connect/files/table/value_converter.hpp"

namespace weir::connect::files {

// How to write the values of one source to a column, which must outlive it.
struct column_plan {
    const column* to = nullptr;
    value_source from;  // has children only if `to` has none
    std::size_t first_leaf = 0;
    std::size_t end_leaf = 0;
    std::uint8_t null_level = 0;  // the definition level of a null
    std::uint8_t depth = 0;       // the lists and maps around it
    bool is_required = false;
    std::vector<column_plan> children;
};

column_plan plan_column(const column& to, const value_source& from, std::size_t first_leaf);

class shredder {
  public:
    // Appends one top-level value. If it is invalid, the leaves may have a part of it.
    value_fit append(const column_plan& plan, const weir_value& value, column_batch& into);
    // After another result than `exact`.
    std::string_view why() const { return why_; }

  private:
    bool write(const column_plan& plan, const weir_value& value, std::uint8_t repetition);
    bool write_scalar(const column_plan& plan, const weir_value& value, std::uint8_t repetition);
    bool write_record(const column_plan& plan, const weir_value& value, std::uint8_t repetition);
    bool write_list(const column_plan& plan, const weir_value& value, std::uint8_t repetition);
    bool write_map(const column_plan& plan, const weir_value& value, std::uint8_t repetition);
    bool write_items(const column_plan& list, const weir_value& array, std::uint8_t& repetition,
                     std::size_t& count);
    bool write_literal(const column_plan& list, std::string_view text, std::uint8_t& repetition,
                       std::size_t& count);
    struct levels {
        std::uint8_t definition = 0;
        std::uint8_t repetition = 0;
    };
    void write_levels(const column_plan& plan, levels entry);
    bool note(value_fit fit, std::string_view why);

    value_converter converter_;
    data::arena memory_;
    column_batch* into_ = nullptr;
    value_fit fit_ = value_fit::exact;
    std::string_view why_;
};

}  // namespace weir::connect::files
