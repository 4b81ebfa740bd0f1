// local_steps: runs a component's converters and smt steps on one record, for `test` and `trace`.
// Pure except for the registry.
#pragma once

#include "connect/kafka/consumer.hpp"
#include "connect/pipeline/pipeline.hpp"

namespace weir::cli::verbs {

struct smt_result {
    std::optional<connect::data::topic_record> record = {};  // none: dropped, or an error
    std::string error = {};
    bool is_bad_record = false;  // otherwise the configuration or the registry caused the error
};

// Input and output are in the form of the component's converters, but Avro becomes JSON. The result
// views `memory`. `registry` may be null.
smt_result run_smt(const connect::pipeline::component& component,
                   const connect::data::topic_record& record,
                   const std::shared_ptr<connect::data::schema_registry>& registry,
                   connect::data::arena& memory);

// The record as a consumer would return it. Views `record` and `memory`.
connect::kafka::message message_of(const connect::data::topic_record& record,
                                   connect::data::arena& memory);

}  // namespace weir::cli::verbs
