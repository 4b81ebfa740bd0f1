// from_connect: the Avro schema that Confluent's AvroConverter writes for a Connect schema. The
// order of properties matters: another text has another id, and the id is part of a key. Pure.
#pragma once

#include "connect/avro/schema.hpp"
#include "connect/data/value.hpp"

namespace weir::connect::avro {

struct mapping_options {
    bool writes_metadata = true;  // the properties connect.*
    bool scrubs_names = false;
};

std::expected<schema, std::string> from_connect(const data::schema& type,
                                                const mapping_options& options = {});

}  // namespace weir::connect::avro
