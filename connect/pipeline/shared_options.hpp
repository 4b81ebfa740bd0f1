// shared_options: the options that components have whatever their connector is, under Weir's names
// and under Connect's; one table (shared_options.tbl). Pure.
//
// A key belongs to the connector if its table has it, and else to these; so a connector may have
// options of its own below `retry.`. Only `type` and `smt` are never the connector's, and `topic`
// of a source is both: the connector may take it for a template.
#pragma once

#include <span>

#include "connect/pipeline/pipeline.hpp"
#include "connect/plugin/option_row.hpp"

namespace weir::connect::pipeline {

// One bit for each component_kind.
enum class option_use : std::uint8_t {
    source = 1,
    sink = 2,
    transform = 4,
    connector = source | sink,
    writer = source | transform,
    reader = sink | transform,
    all = connector | transform
};

struct shared_option {
    plugin::option_row row;
    option_use use = option_use::all;
    std::string_view same_as;  // of one of Connect's names: ours
};

// Connect's converters and their names in Weir.
inline constexpr std::pair<std::string_view, std::string_view> converter_classes[] = {
    {"org.apache.kafka.connect.json.JsonConverter", "json_schema"},
    {"org.apache.kafka.connect.storage.StringConverter", "string"},
    {"org.apache.kafka.connect.converters.ByteArrayConverter", "bytes"},
    {"io.confluent.connect.avro.AvroConverter", "avro"},
    {"io.debezium.converters.BinaryDataConverter", "bytes"},
    {"io.debezium.converters.ByteBufferConverter", "bytes"},  // its earlier name
};
// BinaryDataConverter's option for the converter of values other than bytes, and the prefix of
// that converter's options.
inline constexpr std::string_view delegate_option = "delegate.converter.type";

std::span<const shared_option> shared_options();
// Null when there is none for this kind.
const shared_option* find_shared(component_kind kind, std::string_view name);

// The options that only stateful transforms have, with their values.
std::vector<std::pair<std::string, std::string>> state_options(const component& of);

// What was read by the table, with the place of each.
struct shared_setting {
    plugin::component_setting value;
    std::string place;
};
using shared_settings = std::vector<shared_setting>;

// Takes them over into `to`; problems have the option's name as their key.
void apply_shared(const shared_settings& from, component& to, std::vector<config::problem>& errors);

}  // namespace weir::connect::pipeline
