// plugin: the entry symbol of the Postgres connector.
#include "connect/sdk/plugin.hpp"

#include "connectors/postgres/sink/sink.hpp"
#include "connectors/postgres/source/options.hpp"
#include "connectors/postgres/source/source.hpp"

namespace {

using weir::sdk::text;

const weir_resource replication_slot = {.size = sizeof(weir_resource),
                                        .default_port = 5432,
                                        .kind = text("replication slot"),
                                        .option = text("slot.name"),
                                        .prefix = text("weir_"),
                                        .server = text("Postgres"),
                                        .log = text("WAL"),
                                        .drop = text("pg_drop_replication_slot()")};

}  // namespace

WEIR_PLUGIN("postgres",
            weir::sdk::source_of<weir::connectors::postgres::postgres_source>(
                "postgres", "1.0",
                "Captures the existing rows and every committed change of a Postgres database.",
                weir::connectors::postgres::option_table(),
                {.flags = WEIR_CAPTURES_DATABASE | WEIR_DECLARES_FILES,
                 .topic_option = "topic",
                 .resource = &replication_slot}),
            weir::sdk::sink_of<weir::connectors::postgres::postgres_sink>(
                "postgres", "1.0", "Writes changes and rows to Postgres tables, exactly once.",
                weir::connectors::postgres::sink_option_table(),
                {.flags = WEIR_KEEPS_TABLES | WEIR_DECLARES_FILES}))
