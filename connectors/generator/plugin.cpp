// Entry point of the plugin "generator": declares the generator source and the blackhole sink.
#include "connect/sdk/plugin.hpp"
#include "connectors/generator/blackhole.hpp"
#include "connectors/generator/generator.hpp"

using weir::connectors::generator::blackhole;
using weir::connectors::generator::blackhole_options;
using weir::connectors::generator::generator;
using weir::connectors::generator::generator_options;

WEIR_PLUGIN("generator",
            weir::sdk::source_of<generator>("generator", "1.0",
                                            "Generates reproducible test records.",
                                            generator_options, {.flags = WEIR_DECLARES_FILES}),
            weir::sdk::sink_of<blackhole>("blackhole", "1.0", "Counts records and drops them.",
                                          blackhole_options))
