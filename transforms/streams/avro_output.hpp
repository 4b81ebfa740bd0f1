// avro_output: rewrites the JSON results of a transform as Avro. A schema depends only on the topic
// and the column types. Views keep JSON in their state, which therefore has no schema ids. Pure
// except for the writer.
#pragma once

#include "transforms/streams/connect_row.hpp"

namespace weir::transforms::streams {

class avro_output {
  public:
    using outcome = std::expected<void, data::stream_error>;

    // The definition has a writer.
    explicit avro_output(const data::stream_definition& definition);
    ~avro_output();

    // `input` is the record that the result was made from; null for a view.
    // marked_key.hpp describes `types`.
    outcome write_key(topic_record& record, std::string_view types,
                      const sql::decoded_record* input, data::arena& memory);
    // The record's types header has its columns.
    outcome write_value(topic_record& record, const sql::decoded_record* input,
                        data::arena& memory);

  private:
    struct shape {
        connect_row row;
        const data::schema* envelope = nullptr;  // of events
        // The cache is keyed by the addresses of these two.
        sql::schema_pointer types = {};
        sql::schema_pointer input_types = {};
    };

    result<data::value> typed_key(const topic_record& record, std::string_view types,
                                  data::arena& memory);
    static result<data::value> typed_event(const shape& with, const json& event,
                                           data::arena& memory);
    const shape& value_shape(const sql::decoded_record& made, const sql::decoded_record* input);
    shape& add_shape(const data::row_types& types, const std::string& name, bool is_optional);
    const data::schema& input_envelope(const sql::decoded_record& input);
    outcome write(topic_record& record, bool is_key, const result<data::value>& typed,
                  data::arena& memory);

    data::result_writer& writer_;
    sql::value_decoder decoder_;
    data::schema_store schemas_;
    std::map<std::string, shape> shapes_;
    std::string shape_key_;
};

}  // namespace weir::transforms::streams
