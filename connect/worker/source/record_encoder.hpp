// record_encoder: applies transforms and converters to source records and their headers. Owned by
// the task's thread. Its input and output must stay valid until clear().
#pragma once

#include <deque>
#include <expected>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "connect/converters/converter.hpp"
#include "connect/converters/json_reader.hpp"
#include "connect/data/transform.hpp"
#include "connect/kafka/producer.hpp"
#include "connect/worker/core/barrier_marks.hpp"
#include "connect/worker/cuts/cut_writer.hpp"
#include "connect/worker/errors/dead_letter.hpp"
#include "connect/worker/task/record_tools.hpp"
#include "connect/worker/topics/topic_writer.hpp"

namespace weir::connect::worker {

class record_encoder {
  public:
    record_encoder(const task_setup& setup, record_tools tools, topic_writer& topics,
                   cut_writer& cuts)
        : component_(*setup.component),
          connector_type_(data::view(setup.connector->type)),
          task_(setup.task),
          tools_(std::move(tools)),
          topics_(topics),
          cuts_(cuts),
          writes_types_(component_.writes_types()),
          writes_avro_(component_.key_converter.is_avro() || component_.value_converter.is_avro()) {
    }

    // Adds the record to out(), or nothing when the transforms drop it. One that is too large is
    // cut or left out, if its value says so.
    std::expected<void, errors::failure> encode(const weir_record& from);
    // Adds the record, as it came from the connector, to out() as a dead letter.
    void add_dead_letter(const weir_record& from, const errors::failure& why);
    void drop_last();
    // Where it was meant to go.
    errors::origin origin_of(const weir_record& from) const;
    // The name that the transforms give a topic; empty if they drop its records.
    std::string_view routed_topic(weir_text topic);

    const std::vector<kafka::record>& out() const { return out_; }
    // For each record of out(), the schema of its key after the transforms, or null.
    const std::vector<const weir_schema*>& key_schemas() const { return key_schemas_; }
    std::uint64_t out_bytes() const { return out_bytes_; }
    // Records that were too large, since clear().
    std::uint64_t left_out() const { return left_out_; }
    void clear();
    void release_memory();

  private:
    using bytes_result = std::expected<std::optional<base::bytes_view>, std::string>;
    bytes_result bytes_of(const weir_value& from, converters::converter& with,
                          const pipeline::converter_config& config);
    bytes_result plain_bytes_of(const weir_value& from);
    std::expected<std::span<const kafka::header>, std::string> headers_of(const weir_record& from);
    // Adds the column types of a captured table.
    std::span<const kafka::header> with_types(std::span<const kafka::header> headers,
                                              const weir_value& value);
    std::span<const kafka::header> with_order(std::span<const kafka::header> headers);
    std::span<const kafka::header> with_barrier(const kafka::record& record, bool is_definition);
    std::span<const kafka::header> with_schema_ids(std::span<const kafka::header> headers);
    std::span<const kafka::header> with_header(std::span<const kafka::header> headers,
                                               const kafka::header& added);
    // The record of the topic; nothing when the transforms drop it.
    using encoded = std::expected<std::optional<kafka::record>, errors::failure>;
    encoded make(const weir_record& from);
    encoded make_cut(const weir_record& from, std::size_t size, std::size_t bytes_max);
    encoded conversion_failure(errors::stage at, const std::string& reason) const;
    void push(const kafka::record& what, const weir_schema* key_schema);

    const pipeline::component& component_;
    std::string connector_type_;
    std::int32_t task_;
    record_tools tools_;
    topic_writer& topics_;
    cut_writer& cuts_;
    core::barrier_marks barriers_;
    bool writes_types_;
    bool writes_avro_;
    // The values of the types headers; empty: not a table.
    std::unordered_map<const weir_schema*, std::vector<std::string>> types_;
    std::int64_t now_ms_ = 0;  // at the beginning of a batch
    converters::json_reader json_;
    data::arena memory_;
    std::vector<kafka::record> out_;
    std::vector<const weir_schema*> key_schemas_;
    const weir_schema* made_key_schema_ = nullptr;  // of the last result of make()
    std::uint64_t out_bytes_ = 0;
    std::uint64_t left_out_ = 0;
    std::deque<std::vector<kafka::header>> headers_;
    std::deque<errors::dead_letter> dead_letters_;
};

}  // namespace weir::connect::worker
