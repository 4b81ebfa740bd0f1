// row_retractor: a stateless transform that can take back the rows that it has made of a table. It
// remembers no rows, so the worker passes it the earlier records again.
#pragma once

#include "connect/data/stream_transform.hpp"

namespace weir::connect::data {

class row_retractor {
  public:
    virtual ~row_retractor() = default;
    enum class truncate_kind : std::uint8_t { none, plain, begins_snapshot };
    // The truncate that apply() has dropped since the last call.
    virtual truncate_kind take_truncate() = 0;
    // Whether a row has stayed in the output since the last call, because its table has no key.
    virtual bool take_keyless_remains() = 0;
    struct lost_column {
        std::string topic;
        std::string reason;
    };
    // The columns that the SQL reads, and that the latest row of an input table lacks. Nothing
    // before the first row.
    virtual std::optional<std::vector<lost_column>> lost_columns() const = 0;
    // As apply(), but appends a tombstone for each row, and nothing else.
    virtual std::expected<void, stream_error> retract(const topic_record& record,
                                                      std::int64_t now_us, arena& memory,
                                                      std::vector<topic_record>& out) = 0;
};

}  // namespace weir::connect::data
