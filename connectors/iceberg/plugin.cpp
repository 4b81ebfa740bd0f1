// Entry point of the plugin "iceberg".
#include "connectors/iceberg/sink.hpp"

namespace iceberg = weir::connectors::iceberg;

WEIR_PLUGIN("iceberg", weir::sdk::sink_of<iceberg::iceberg_sink>("iceberg", "1.0",
                                                                 "Keeps Apache Iceberg tables.",
                                                                 iceberg::option_table(),
                                                                 {.flags = WEIR_KEEPS_ROWS |
                                                                           WEIR_DECLARES_FILES}))
