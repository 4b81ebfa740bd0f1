// target_check: warns when a view computes its key or topic in a way that the changes of its input
// cannot keep right. README.md has the cases. Pure.
#pragma once

#include "transforms/streams/projection.hpp"

namespace weir::transforms::streams {

class target_check {
  public:
    target_check(const projection& columns, sql::record_row& row);

    bool reads_members() const { return !members_.empty(); }
    // For each change that has a row.
    void take(const sql::decoded_record& change, sql::value_decoder& decoder, data::arena& memory) {
        if (is_computed_ && !has_seen_key_)
            examine(change, decoder.key_columns(*change.record, memory));
        if (depends_on_order_ && change.record->partition > 0) warn_of_partitions();
    }
    void note_unknown_old_target();
    // For a change that yields several records.
    void note_results(std::span<const topic_record> results);

  private:
    struct member {
        std::string name;
        bool is_in_key = false;       // AS _key reads it; otherwise AS _topic
        bool has_plain_form = false;  // a key and a view's row encode it alike
    };

    void examine(const sql::decoded_record& change, const json* key);
    void warn_of_partitions();
    void warn_of_old_rows(std::string_view cause);

    sql::record_row* row_;
    std::vector<member> members_;
    int at_ = -1;
    bool is_computed_ = false;
    bool replaces_key_ = false;  // by a value that does not contain the input's key
    bool key_ignores_row_ = false;
    bool has_warned_of_shared_key_ = false;
    bool has_seen_key_ = false;
    bool depends_on_order_ = false;
    bool has_warned_of_old_rows_ = false;
};

}  // namespace weir::transforms::streams
