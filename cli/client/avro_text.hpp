// avro_text: shows the Avro keys and values of records as JSON, for `tap` and `dlq`.
#pragma once

#include "cli/client/registry_search.hpp"
#include "connect/converters/avro_input.hpp"
#include "connect/converters/decoded_record.hpp"

namespace weir::cli {

class avro_text {
  public:
    avro_text(const broker_choice& choice, const cluster_access& cluster);
    ~avro_text();

    // Call it before each poll that may return records written since the last call.
    void start_batch();
    // Valid until the next call. Undecodable bytes stay as they are; the first reason of each kind
    // is printed to standard error.
    connect::kafka::message decode(const connect::kafka::message& record);
    // In a job: the JSON members "row" and "previous_row" (typed_rows.hpp), each after a comma. A
    // row above `bytes_max` is left out. Call it after decode(), with the same record.
    std::string typed_members(const connect::kafka::message& record, std::size_t bytes_max);
    // The registry has failed, and is not asked again in this batch.
    bool has_trouble() const { return has_trouble_; }

  private:
    connect::data::record_registries registries_;
    connect::converters::value_decoder decoder_;
    connect::converters::avro_input input_;
    connect::converters::json_writer writer_{connect::converters::readable_json};
    connect::data::arena memory_;
    bool has_trouble_ = false;
    bool has_reported_trouble_ = false;
    bool has_reported_record_ = false;
};

}  // namespace weir::cli
