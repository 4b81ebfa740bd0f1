// avro_converter: the converters that use a schema registry. `options.registry` must be set. Pure
// except for the registry; one thread at a time.
#pragma once

#include "connect/converters/converter.hpp"

namespace weir::connect::converters {

std::unique_ptr<converter> make_avro_converter(const converter_options& options);

// `auto` with a registry. `plain` reads the records of other formats, and writes all values.
std::unique_ptr<converter> make_detecting_converter(const converter_options& options,
                                                    std::unique_ptr<converter> plain);

}  // namespace weir::connect::converters
