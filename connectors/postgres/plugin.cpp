// plugin: the entry symbol of the Postgres connector.
#include "connect/sdk/plugin.hpp"

#include "connectors/postgres/sink/sink.hpp"
#include "connectors/postgres/source/options.hpp"
#include "connectors/postgres/source/source.hpp"

WEIR_PLUGIN("postgres",
            weir::sdk::source_of<weir::connectors::postgres::postgres_source>(
                "postgres", "1.0",
                "Captures the existing rows and every committed change of a Postgres database.",
                weir::connectors::postgres::option_table()),
            weir::sdk::sink_of<weir::connectors::postgres::postgres_sink>(
                "postgres", "1.0", "Writes changes and rows to Postgres tables, exactly once.",
                weir::connectors::postgres::sink_option_table()))
