// decoded_record: the names of the record decoder, which SQL shares with the sinks.
#pragma once

#include "connect/converters/decoded_record.hpp"
#include "transforms/sql/values/json_value.hpp"

namespace weir::transforms::sql {

using connect::converters::decoded_record;
using connect::converters::kept_json;
using connect::converters::row_schema;
using connect::converters::schema_pointer;
using connect::converters::value_decoder;
using connect::data::topic_record;

}  // namespace weir::transforms::sql
