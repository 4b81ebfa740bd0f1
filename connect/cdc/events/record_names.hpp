// record_names: the names of topics, schemas and fields, as Debezium makes them of those of the
// database. Pure.
#pragma once

#include <string>
#include <string_view>

#include "connect/cdc/events/event_options.hpp"
#include "connect/cdc/model/relation.hpp"

namespace weir::connect::cdc {

// What a topic's name may have is kept; what stands for the rest is counted in UTF-16, as Java
// does: one _ for most characters, two for those beyond U+FFFF.
std::string topic_name(std::string_view name, const event_options& by);
// "prefix.public.orders", from which schemas are named, too.
std::string full_name(const relation& of, const event_options& by);
// By the option `topic`.
std::string topic_of(const relation& of, const event_options& by);
// A message if the option `topic` has a placeholder that topic_of() takes for text; else empty.
std::string topic_pattern_flaw(const event_options& by);
// Of logical messages: Debezium's has a dot whatever topic.delimiter is.
std::string message_topic(const event_options& by);

// These apply field.name.adjustment.mode and schema.name.adjustment.mode.
std::string field_name_of(std::string_view column, const event_options& options);
std::string struct_name_of(std::string_view name, const event_options& options);

}  // namespace weir::connect::cdc
