// event_format: writes the results of a statement as Debezium events. Columns that are selected
// unchanged keep their encoding. The event declares its types as the input did: by a schema, by the
// types header, or not at all. Pure.
#pragma once

#include "transforms/streams/projection.hpp"

namespace weir::transforms::streams {

struct row_change {
    std::string_view op;
    json before = data::make_null();
    json after = data::make_null();
};

class event_format {
  public:
    // Marks in `columns` how each is encoded. `avro_types` is empty unless Avro is written.
    static result<event_format> bind(std::vector<output_column>& columns,
                                     const sql::record_row& row,
                                     const data::typed_columns& avro_types);

    // `input` is the event that was read; `source`, `ts_ms` and the like are taken from it.
    void write(const json& input, const row_change& change, data::arena& memory,
               topic_record& into);

  private:
    std::string schema_;
    std::vector<std::string> types_;  // headers
    std::string text_;
};

}  // namespace weir::transforms::streams
