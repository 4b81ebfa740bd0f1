// connect_row: converts result rows with the same column types from JSON to Connect structs, which
// the Avro converter needs. docs/AVRO.md lists the types. Pure.
//
// Every field is optional, so adding or removing a column gives a compatible schema.
#pragma once

#include "connect/data/schema.hpp"
#include "connect/data/toast_placeholder.hpp"
#include "transforms/streams/projection.hpp"

namespace weir::transforms::streams {

class connect_row {
  public:
    // `parts` has the struct's name and whether it is optional.
    connect_row(const data::row_types& types, data::schema_parts parts, data::schema_store& store);

    const data::schema* schema() const { return schema_; }
    // The values of the types header for the converted rows.
    const std::vector<std::string>& headers() const { return headers_; }
    // `row` is an object with the columns in order.
    result<data::value> convert(const json& row, data::arena& memory) const;

  private:
    struct column {
        sql::column_decoder decoder;
        data::encoding written;
        weir_kind kind;
        std::int16_t scale;
    };

    bool convert_cell(sql::call_context& in, const column& how, const json& cell,
                      data::value& into) const;
    static bool convert_item(sql::call_context& in, const column& how, const sql::datum& item,
                             data::value& into);

    std::vector<column> columns_;
    data::toast_placeholder placeholder_;
    const data::schema* schema_ = nullptr;
    std::vector<std::string> headers_;
};

}  // namespace weir::transforms::streams
