// record_tools: makes the converters and the transforms of a component.
#pragma once

#include "connect/converters/converter.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

// The result views `component`. `registries` may be null.
converters::converter_options converter_options_of(const pipeline::component& component,
                                                   bool is_key, registry::directory* registries);

// The converters and transforms of a component; an error is permanent.
struct record_tools {
    std::unique_ptr<converters::converter> key;
    std::unique_ptr<converters::converter> value;
    std::unique_ptr<data::record_transform> transform;  // null: none
    bool routes_by_content = false;                     // a step takes the topic from the record
    std::string registry_topic;
};
std::expected<record_tools, std::string> make_tools(const task_setup& setup);

}  // namespace weir::connect::worker
