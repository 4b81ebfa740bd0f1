// converter_keys: reads the options that choose and configure a component's converters. Pure.
#pragma once

#include "connect/pipeline/shared_options.hpp"

namespace weir::connect::pipeline {

// Problems have the option's name as their key.
struct converter_problems {
    std::vector<config::problem> errors;
    std::vector<config::problem> warnings;
};

// Sets both converters of `to`. `has_registry`: the pipeline has [registry].
converter_problems apply_converters(const shared_settings& from, bool has_registry, component& to);

// Whether the class is BinaryDataConverter, under either of its names.
bool has_delegate(std::string_view class_name);
// "value.converter.X" for "value.converter.delegate.converter.type.X"; other keys are unchanged.
std::string without_delegate(std::string key);
// Whether an option such as "normalize.schemas" belongs to AvroConverter.
bool is_avro_option(std::string_view option);
// Why an unknown key below key.converter or value.converter is rejected.
std::string_view unknown_converter_option(std::string_view key);
// Adds the registry logins of the component's converters, and their passwords.
void add_converter_secrets(const component& of, std::vector<std::string>& into);

}  // namespace weir::connect::pipeline
