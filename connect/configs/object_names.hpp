// object_names: the file sink's `path` that gives the object names of an S3 sink of Connect. Pure.
#pragma once

#include "connect/configs/table_draft.hpp"

namespace weir::connect::configs {

// The part after s3://BUCKET/. Problems are reported under the keys that cause them.
std::string confluent_object_names(table_draft& draft);
std::string aiven_object_names(table_draft& draft);

}  // namespace weir::connect::configs
