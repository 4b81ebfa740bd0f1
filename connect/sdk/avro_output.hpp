// avro_output: settings that the host adds for a source whose converters do not write plain JSON.
//
// With Avro, a source must give every struct, map and array a schema. Each further schema of a
// topic becomes a version in the registry, which may refuse it.
#pragma once

namespace weir::sdk {

inline constexpr const char* avro_keys_setting = "node.avro_keys";
inline constexpr const char* avro_values_setting = "node.avro_values";
// The following settings repeat other options, so they are neither shown nor compared.
inline constexpr const char* key_settings_prefix = "node.key_";
// For any source: a text, the name of its key converter, unless that is `auto` or `json`.
inline constexpr const char* key_converter_setting = "node.key_converter";
// For a source whose `smt` changes keys or leaves out data: a JSON array with an object per step.
// A step has the checksum `key` if it changes keys, and `omits` if it hides values or drops
// records. It has the checksum `field` if it changes a field that a later step copies to the key.
// `deletes` is true if the step drops deletes, and `routes` if it may change the topic. `topics`
// and `negate` come from its TopicNameMatches predicate. `hides` lists the columns that it hides.
// `keeps` lists the only ones that it keeps, and `conditional` says that it has another predicate.
// `outbox` is the column by which an EventRouter routes. `copies` is true if the step makes the key
// or chooses the partition from the value.
inline constexpr const char* key_steps_setting = "node.key_steps";
// For a sink that writes files: checksums of the steps that choose a record's topic, and of the
// steps and the converter that make its key. Absent without such steps.
inline constexpr const char* topic_routing_setting = "node.key_topic_routing";
inline constexpr const char* key_routing_setting = "node.key_routing";
// For any source: present if its key converter writes decimals as JSON numbers.
inline constexpr const char* key_decimals_setting = "node.key_decimals";
// For any source: present if it has start_offsets, so that its keys must equal Connect's.
inline constexpr const char* key_takeover_setting = "node.key_takeover";
// For any source: present if readers cannot order the records of a topic's partitions.
inline constexpr const char* unordered_setting = "node.key_unordered";

}  // namespace weir::sdk
