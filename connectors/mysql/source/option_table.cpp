#include "connectors/mysql/source/option_table.hpp"

#include <deque>

#include "connect/cdc/options/shared_options.hpp"

namespace weir::connectors::mysql {
namespace {

using cdc::shared_option;

constexpr sdk::option rows[] = {
    {.name = "dsn",
     .type = WEIR_OPTION_SECRET,
     .text = "mysql://USER:PASSWORD@HOST:PORT/DATABASE, or mariadb://. Of several hosts with "
             "commas between them, the first writable one is used. Parameters: ssl-mode, ssl-ca, "
             "ssl-cert and ssl-key.",
     .content = WEIR_OPTION_ADDRESS},
    {.name = "tables",
     .type = WEIR_OPTION_LIST,
     .text = "Tables to capture, such as \"shop.orders\" or \"shop.*\". A leading ! excludes "
             "tables. Default: the database of dsn, or else all but the system databases."},
    {.name = "topic",
     .initial = "{prefix}.{database}.{table}",
     .text = "Topic for a table's events. May contain {prefix}, {database} and {table}."},
    {.name = "format",
     .initial = "debezium",
     .valid = "debezium|flat|exact",
     .text = "Event format. debezium: an envelope with before and after; flat: the row plus __op, "
             "__table, __lsn, __source_ts_ms and __deleted; exact: the envelope with Postgres's "
             "types and text, and with table definitions."},
    {.name = "snapshot.mode",
     .initial = "initial",
     .valid = "initial|always|never|no_data|schema_only|initial_only|when_needed",
     .text = "When to read existing rows. initial: if no position is stored; always: at every "
             "start; never (or no_data, schema_only): capture changes only; initial_only: stop "
             "after the snapshot; when_needed: like initial, and also after lost changes."},
    {.name = "snapshot.chunk_rows",
     .type = WEIR_OPTION_INTEGER,
     .initial = "100000",
     .valid = "100..",
     .text = "Maximum number of rows per chunk. A chunk also ends at about 4 MiB."},
    shared_option("snapshot.filter"),
    {.name = "snapshot.repair",
     .type = WEIR_OPTION_BOOLEAN,
     .initial = "true",
     .text = "Whether a table is read again when DDL has changed its rows. If false, Weir reports "
             "a problem."},
    {.name = "columns.include",
     .type = WEIR_OPTION_LIST,
     .text = "Columns to include in events, such as \"shop.users.*\" or \"*.*.id\"."},
    shared_option("columns.exclude"),
    shared_option("columns.mask"),
    shared_option("columns.hash"),
    shared_option("columns.hash_salt"),
    shared_option("columns.hash_algorithm"),
    {.name = "columns.truncate",
     .type = WEIR_OPTION_MAP,
     .text = "Maximum number of characters per column: \"shop.notes.body\" = 100."},
    {.name = "columns.distinct_keys",
     .type = WEIR_OPTION_BOOLEAN,
     .text = "Whether a masked, truncated or excluded key column appears in the record key as a "
             "salted hash. Default: true."},
    shared_option("columns.plain_keys"),
    shared_option("transaction.memory"),
    // Without a default, so that only a value that the user has set can contradict snapshot.mode.
    {.name = "on_gap",
     .valid = "refuse|resnapshot|accept",
     .text = "Action when the binlog lacks changes. refuse: stop with an error; resnapshot: read "
             "the tables again; accept: continue without the lost changes. Default: refuse, or "
             "resnapshot with snapshot.mode = when_needed."},
    {.name = "on_cascade",
     .initial = "warn",
     .valid = "warn|reread",
     .text =
         "Action when a foreign key may have changed a table without events. warn: show a problem; "
         "reread: read the table again after a truncate event, at most once a minute."},
    {.name = "on_locked_write",
     .initial = "warn",
     .valid = "warn|ignore",
     .text = "Action when a transaction looks like one whose rows MySQL has lost under LOCK "
             "TABLES, but may be harmless. warn: show a problem; ignore: do nothing."},
    shared_option("on_difference"),

    // ---- Debezium's names
    shared_option("database.hostname"),
    {.name = "database.port",
     .type = WEIR_OPTION_INTEGER,
     .valid = "1..65535",
     .text = "Port of the server. Default: 3306."},
    {.name = "database.user",
     .text = "User name. It needs SELECT, REPLICATION SLAVE and REPLICATION CLIENT."},
    shared_option("database.password"),
    {.name = "database.ssl.mode",
     .text = "TLS mode: disabled, preferred (default), required, verify_ca or verify_identity."},
    {.name = "database.server.id",
     .type = WEIR_OPTION_INTEGER,
     .valid = "1..4294967295",
     .text = "The reader's id, which no other reader of the server may have. Default: a random one "
             "above 2^30."},
    {.name = "database.include.list",
     .type = WEIR_OPTION_LIST,
     .text = "Databases to capture, as regular expressions."},
    {.name = "database.exclude.list",
     .type = WEIR_OPTION_LIST,
     .text = "Databases to exclude, as regular expressions."},
    shared_option("table.include.list"),
    shared_option("table.exclude.list"),
    shared_option("column.include.list"),
    shared_option("column.exclude.list"),
    shared_option("column"),
    shared_option("topic.prefix"),
    shared_option("topic.delimiter"),
    shared_option("topic.naming.strategy"),
    shared_option("topic.heartbeat.prefix"),
    shared_option("topic.transaction"),
    shared_option("signal.enabled.channels"),
    shared_option("signal.data.collection"),
    shared_option("signal.kafka.topic"),
    shared_option("signal.kafka.groupId"),
    shared_option("incremental.snapshot.chunk.size"),
    shared_option("snapshot.include.collection.list"),
    {.name = "message.key.columns",
     .text = "Columns of the record key per table: \"shop.orders:a,b;shop.lines:c\". Table names "
             "are regular expressions."},
    {.name = "skip.messages.without.change",
     .type = WEIR_OPTION_BOOLEAN,
     .initial = "false",
     .text = "Whether to skip updates that change no captured column."},
    shared_option("skipped.operations"),
    shared_option("tombstones.on.delete"),
    {.name = "decimal.handling.mode",
     .initial = "precise",
     .valid = "precise|double|string",
     .text = "Representation of DECIMAL values. precise: Connect's Decimal; double: a "
             "floating-point number, which may be rounded; string: the digits as text."},
    {.name = "bigint.unsigned.handling.mode",
     .initial = "long",
     .valid = "long|precise",
     .text = "Representation of BIGINT UNSIGNED values. long cannot represent those from 2^63; "
             "precise is Connect's Decimal."},
    {.name = "time.precision.mode",
     .initial = "adaptive_time_microseconds",
     .valid = "adaptive_time_microseconds|connect|isostring|microseconds|nanoseconds",
     .text = "Representation of DATE, TIME and DATETIME values."},
    {.name = "binary.handling.mode",
     .initial = "bytes",
     .valid = "bytes|base64|base64-url-safe|hex",
     .text = "Representation of BINARY, VARBINARY and BLOB values."},
    shared_option("event.converting.failure.handling.mode"),
    shared_option("schema.name.adjustment.mode"),
    shared_option("field.name.adjustment.mode"),
    shared_option("provide.transaction.metadata"),
    shared_option("heartbeat.interval.ms"),
    shared_option("max.batch.size"),

    // ---- without effect
    {.name = "connector.class", .accepted = true, .text = "type = \"mysql\" selects the connector"},
    shared_option("name"),
    {.name = "tasks.max",
     .type = WEIR_OPTION_INTEGER,
     .accepted = true,
     .text = "a binlog is always read by one task"},
    {.name = "schema.history.internal",
     .type = WEIR_OPTION_MAP,
     .accepted = true,
     .text = "the binlog has each row's columns, so no history is needed"},
    {.name = "include.schema.changes",
     .type = WEIR_OPTION_BOOLEAN,
     .accepted = true,
     .text = "no topic of schema changes is written"},
    {.name = "database.connectionTimeZone",
     .accepted = true,
     .text = "TIMESTAMP values are always read in UTC"},
    {.name = "snapshot.locking.mode", .accepted = true, .text = "a snapshot needs no global lock"},
    {.name = "snapshot.threads",
     .type = WEIR_OPTION_INTEGER,
     .valid = "1..64",
     .accepted = true,
     .text = "one connection reads the chunks, ahead of their delivery"},
    {.name = "snapshot.max.threads",
     .type = WEIR_OPTION_INTEGER,
     .valid = "1..64",
     .accepted = true,
     .text = "see snapshot.threads"},
    {.name = "snapshot.fetch.size",
     .type = WEIR_OPTION_INTEGER,
     .accepted = true,
     .text = "see snapshot.chunk_rows"},
    {.name = "read.only",
     .type = WEIR_OPTION_BOOLEAN,
     .accepted = true,
     .text = "Weir never writes to the server"},
    shared_option("max.queue.size"),
    shared_option("max.queue.size.in.bytes"),
    shared_option("poll.interval.ms"),
    shared_option("topic.cache.size"),
    shared_option("retriable.restart.connector.wait.ms"),
    shared_option("errors.max.retries"),
    shared_option("event.processing.failure.handling.mode"),
    shared_option("connection.validation.timeout.ms"),
    shared_option("executor.shutdown.timeout.ms"),
    shared_option("extended.headers.enabled"),
    shared_option("signal.kafka.bootstrap.servers"),
    shared_option("signal.kafka.poll.timeout.ms"),
    shared_option("signal.poll.interval.ms"),
    shared_option("incremental.snapshot.allow.schema.changes"),
    shared_option("custom.metric.tags"),
    shared_option("exactly.once.support"),
    shared_option("transaction.boundary"),
    shared_option("producer.override"),
    shared_option("header.converter"),
};

constexpr refused_option refusals[] = {
    {"converters", "write a transform ([[source.NAME.smt]] or SQL) instead"},
    {"heartbeat.action.query",
     "remove it; Weir never writes to the server, and its position advances without that"},
    {"snapshot.select.statement", "use snapshot.filter instead", WEIR_OPTION_MAP},
    {"gtid.source.includes", "remove it; the position has the GTIDs of all servers"},
    {"gtid.source.excludes", "remove it; the position has the GTIDs of all servers"},
    {"database.ssl.truststore", "give a PEM file as the parameter ssl-ca of dsn"},
    {"database.ssl.keystore", "give PEM files as the parameters ssl-cert and ssl-key of dsn"},
    {"column.propagate.source.type",
     "remove it; schemas have no __debezium.source.column.* parameters"},
    {"datatype.propagate.source.type",
     "remove it; schemas have no __debezium.source.column.* parameters"},
};

}  // namespace

std::span<const refused_option> refused_options() {
    return refusals;
}

std::span<const sdk::option> option_table() {
    static std::deque<std::string> texts;
    static const auto all = [] {
        std::vector<sdk::option> out(std::begin(rows), std::end(rows));
        for (const auto& each : refusals)
            out.push_back(
                {.name = each.name,
                 .type = each.type,
                 .text = texts.emplace_back("Not supported: " + std::string(each.instead) + ".")});
        return out;
    }();
    return all;
}

}  // namespace weir::connectors::mysql
