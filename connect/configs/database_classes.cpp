// The tables of Debezium's sources and of the JDBC sinks.
#include "connect/configs/connector_classes.hpp"

namespace weir::connect::configs {
namespace rules {
namespace {

// Debezium 1 has no topic.prefix. Later versions ignore its other names.
constexpr const char* debezium_1 = "topic.prefix=";

// The source itself has Debezium's options, so these are only the exceptions.
constexpr key_rule debezium_postgres[] = {
    keep("database.hostname").required().when("dsn="),
    keep("database.user").required().when("dsn="),
    keep("database.dbname").required().when("dsn="),
    keep("topic.prefix").required().when("database.server.name="),
    keep("slot.name").by_default("debezium"),
    keep("publication.name").by_default("dbz_publication"),
    keep("publication.autocreate.mode").by_default("all_tables").when("publication.mode="),
    keep("include.unknown.datatypes").by_default("false").when("format=|debezium|flat"),
    keep("event.converting.failure.handling.mode").by_default("warn"),
    keep("columns.distinct_keys").by_default("false"),
    keep("snapshot.repair").by_default("false").when("format=|debezium|flat"),
    copy("database.server.name", "topic.prefix").when(debezium_1),
    copy("schema.whitelist", "schema.include.list").when(debezium_1),
    copy("schema.blacklist", "schema.exclude.list").when(debezium_1),
    copy("table.whitelist", "table.include.list").when(debezium_1),
    copy("table.blacklist", "table.exclude.list").when(debezium_1),
    copy("column.whitelist", "column.include.list").when(debezium_1),
    copy("column.blacklist", "column.exclude.list").when(debezium_1),
    copy("heartbeat.topics.prefix", "topic.heartbeat.prefix").when(debezium_1),
    copy("toasted.value.placeholder", "unavailable.value.placeholder").when(debezium_1),
    refuse("truncate.handling.mode|sanitize.field.names|transaction.topic",
           "use skipped.operations, field.name.adjustment.mode and topic.transaction")
        .unless("skip|false")
        .when(debezium_1),
    refuse("column.whitelist|column.blacklist", "use column.include.list or column.exclude.list"),
    refuse("topic.heartbeat.name", "use topic.heartbeat.prefix"),
    refuse("database.ssl|driver.ssl*", "use database.sslmode").unless("false"),
    refuse("sourceinfo.struct.maker|transaction.metadata.factory|snapshot.query.mode",
           "Java classes cannot be loaded")
        .unless("*.postgressourceinfostructmaker|*.defaulttransactionmetadatafactory|select_all"),
    refuse("snapshot.mode.configuration.based.*", "use snapshot.mode").unless("false"),
    refuse("converters|post.processors", "Java classes cannot be loaded; use transforms"),
    ignore("plugin.name", "pgoutput is always used").unless("pgoutput"),
    ignore("schema.whitelist|schema.blacklist|table.whitelist|table.blacklist",
           "Debezium 2 replaced it by include.list and exclude.list, so it filters nothing"),
    ignore("database.history*|schema.history.*|include.schema.changes",
           "Postgres needs no schema history"),
    ignore("signal.consumer.*", "the signal topic is read with the worker's client settings"),
    ignore("signal.file", "signals are read only from a table or a topic"),
    ignore("snapshot.tables.order.by.row.count|snapshot.max.threads.multiplier|"
           "legacy.snapshot.max.threads|streaming.delay.ms|guardrail.*|openlineage.*",
           "Weir has no such setting"),
};

constexpr const char* no_history = "the binlog has the names and types of the columns";

// For MySQL and MariaDB. This source has Debezium's options too.
constexpr key_rule debezium_binlog[] = {
    keep("database.hostname").required().when("dsn="),
    keep("database.user").required().when("dsn="),
    keep("topic.prefix").required().when("database.server.name="),
    keep("event.converting.failure.handling.mode").by_default("warn"),
    keep("columns.distinct_keys").by_default("false"),
    keep("snapshot.repair").by_default("false").when("format=|debezium|flat"),
    choose("snapshot.mode", "snapshot.mode",
           "schema_only=no_data|schema_only_recovery=no_data|recovery=no_data")
        .when("snapshot.mode=schema_only|*recovery"),
    keep("snapshot.mode")
        .when("snapshot.mode=never")
        .noting("without an offset, the source starts at the end of the binlog, and not at its "
                "beginning"),
    copy("database.server.name", "topic.prefix").when(debezium_1),
    copy("database.whitelist", "database.include.list").when(debezium_1),
    copy("database.blacklist", "database.exclude.list").when(debezium_1),
    copy("table.whitelist", "table.include.list").when(debezium_1),
    copy("table.blacklist", "table.exclude.list").when(debezium_1),
    copy("column.whitelist", "column.include.list").when(debezium_1),
    copy("column.blacklist", "column.exclude.list").when(debezium_1),
    copy("heartbeat.topics.prefix", "topic.heartbeat.prefix").when(debezium_1),
    refuse("sanitize.field.names|transaction.topic",
           "use field.name.adjustment.mode and topic.transaction")
        .unless("false")
        .when(debezium_1),
    refuse("column.whitelist|column.blacklist", "use column.include.list or column.exclude.list"),
    refuse("topic.heartbeat.name", "use topic.heartbeat.prefix"),
    refuse("database.ssl.*store*|driver.*ssl*|driver.*SSL*|driver.*Store*|database.requireSSL|"
           "database.useSSL|database.sslMode|database.verifyServerCertificate",
           "use database.ssl.mode, or dsn with PEM files in ssl-ca, ssl-cert and ssl-key")
        .unless("false|disable*"),
    refuse("gtid.source.includes|gtid.source.excludes",
           "the transactions of all servers are captured"),
    refuse("include.query",
           "events never contain the statement. On MariaDB it also changes the offset, so switch "
           "it off in Debezium, and let that deliver a later change")
        .unless("false"),
    refuse("table.ignore.builtin", "system databases are never captured").unless("true"),
    refuse("sourceinfo.struct.maker|transaction.metadata.factory|snapshot.query.mode",
           "Java classes cannot be loaded")
        .unless(
            "io.debezium.*sourceinfostructmaker|*.defaulttransactionmetadatafactory|select_all"),
    refuse("snapshot.mode.configuration.based.*", "use snapshot.mode").unless("false"),
    refuse("converters|post.processors", "Java classes cannot be loaded; use transforms"),
    ignore("database.whitelist|database.blacklist|table.whitelist|table.blacklist",
           "Debezium 2 replaced it by include.list and exclude.list, so it filters nothing"),
    ignore("include.schema.changes", "no topic of schema changes is written")
        .by_default("true")
        .unless("false"),
    ignore("enable.time.adjuster",
           "years below 100 stay as they are, also in keys; Debezium turns 0001 into 2001")
        .by_default("true")
        .unless("false"),
    ignore("database.history*|schema.history.*|inconsistent.schema.handling.mode", no_history),
    ignore("database.connectionTimeZone|database.serverTimezone|driver.connectionTimeZone",
           "TIMESTAMP values are always read in UTC"),
    ignore("database.allowPublicKeyRetrieval|database.protocol|database.jdbc.driver|"
           "connector.adapter|driver.*",
           "Weir uses no JDBC driver"),
    ignore("heartbeat.action.query", "the position advances without writes to the server"),
    ignore("signal.consumer.*", "the signal topic is read with the worker's client settings"),
    ignore("signal.file", "signals are read only from a table or a topic"),
    ignore("snapshot.tables.order.by.row.count|snapshot.max.threads.multiplier|"
           "legacy.snapshot.max.threads|streaming.delay.ms|guardrail.*|openlineage.*|"
           "database.server.id.offset|gtid.source.filter.dml.events|gtid.new.channel.position|"
           "binlog.buffer.size|connect.keep.alive*|connect.timeout.ms|use.nongraceful.disconnect|"
           "min.row.count.to.stream.results|event.deserialization.failure.handling.mode|"
           "snapshot.lock.timeout.ms|incremental.snapshot.watermarking.strategy",
           "Weir has no such setting"),
};

constexpr const char* key_modes =
    "none=none|kafka=kafka|record_key=record_key|record_value=record_value";
constexpr const char* position_columns = "__connect_topic,__connect_partition,__connect_offset";
constexpr const char* only_utc = "times are written in UTC";
constexpr const char* utc_names = "utc|etc/utc|gmt|z";
constexpr const char* needs_record_key = "deletes require the key mode record_key";
constexpr const char* database_retries = "the sink retries until the database accepts the rows";

// Aiven's connector began as a copy of Confluent's.
constexpr key_rule jdbc_family[] = {
    keep("connection.url").required(),
    copy("connection.user", "connection.username"),
    keep("connection.password"),
    copy("table.name.format", "table").by_default("${topic}"),
    choose("insert.mode", "insert.mode", "insert=insert|multi=insert|upsert=upsert|update=update")
        .by_default("insert"),
    choose("pk.mode", "primary.key.mode", key_modes).by_default("none"),
    fix("primary.key.fields", position_columns).when("pk.mode=kafka"),
    copy("pk.fields", "primary.key.fields").when("pk.mode=kafka|record_key|record_value"),
    refuse("delete.enabled", needs_record_key)
        .when("delete.enabled=true&pk.mode=none|kafka|record_value"),
    keep("delete.enabled").by_default("false"),
    fix("truncate.enabled", "false"),
    choose("auto.create", "schema.evolution", "true=tables|false=none").by_default("false"),
    choose("auto.evolve", "schema.evolution", "true=columns|false=").by_default("false"),
    fix("schema.evolution", "basic").when("auto.create=true&auto.evolve=true"),
    copy("fields.whitelist", "field.include.list"),
    keep("field.include.list"),
    keep("field.exclude.list"),
    keep("batch.size").by_default("3000"),
    refuse("db.timezone", only_utc).unless(utc_names),
    refuse("dialect.name", "the sink writes only to PostgreSQL").unless("postgresql*"),
    ignore("max.retries|retry.backoff.ms|connection.attempts|connection.backoff.ms",
           database_retries),
};

constexpr key_rule confluent_jdbc[] = {
    fix("topic_names", "qualified"),
    choose("quote.sql.identifiers", "quote.identifiers", "always=|never=false"),
    refuse("timestamp.fields.list", "use a TimestampConverter transform"),
    refuse("string.output.value.column.name", "use a HoistField transform"),
    refuse("replace.null.with.default", "the sink writes null as null").unless("false"),
    refuse("connection.ssl*|jdbc.credentials.provider.class",
           "put TLS settings and credentials into connection.url"),
};

constexpr key_rule aiven_jdbc[] = {
    choose("table.name.normalize", "topic_names", "true=normalized|false=qualified")
        .by_default("false"),
    copy("sql.quote.identifiers", "quote.identifiers"),
    refuse("topics.to.tables.mapping", "use table.name.format or a RegexRouter transform"),
};

constexpr key_rule debezium_jdbc[] = {
    keep("connection.url").required(),
    keep("connection.username"),
    keep("connection.password"),
    copy("collection.name.format", "table").by_default("${topic}"),
    copy("table.name.format", "table").when("collection.name.format=${topic}"),
    keep("quote.identifiers").by_default("false"),
    keep("insert.mode").by_default("insert"),
    choose("primary.key.mode", "primary.key.mode", key_modes).by_default("none"),
    fix("primary.key.fields", position_columns).when("primary.key.mode=kafka"),
    keep("primary.key.fields").when("primary.key.mode=record_key|record_value"),
    refuse("delete.enabled", needs_record_key)
        .when("delete.enabled=true&primary.key.mode=none|kafka"),
    keep("delete.enabled").by_default("false"),
    keep("truncate.enabled").by_default("false"),
    choose("schema.evolution", "schema.evolution", "none=none|basic=basic").by_default("none"),
    keep("field.include.list"),
    keep("field.exclude.list"),
    keep("batch.size"),
    refuse("use.time.zone|database.time_zone", only_utc).unless(utc_names),
    refuse("*.naming.strategy", "use collection.name.format or a ReplaceField transform")
        .unless("io.debezium.*.default*"),
    refuse("hibernate.default_schema|hibernate.connection.*", "put it into connection.url"),
    ignore("flush.*|connection.restart.on.errors", database_retries),
    ignore("connection.pool.*", "the sink has one connection"),
};

constexpr connector_class all_classes[] = {
    {.name = "io.debezium.connector.postgresql.PostgresConnector",
     .kind = plugin::connector_kind::source,
     .type = "postgres",
     .rules = debezium_postgres,
     .shares_options = true},
    {.name = "io.confluent.connect.jdbc.JdbcSinkConnector",
     .type = "postgres",
     .rules = confluent_jdbc,
     .family_rules = jdbc_family},
    {.name = "io.debezium.connector.jdbc.JdbcSinkConnector",
     .type = "postgres",
     .rules = debezium_jdbc,
     .has_one_task = true},
    {.name = "io.aiven.connect.jdbc.JdbcSinkConnector",
     .type = "postgres",
     .rules = aiven_jdbc,
     .family_rules = jdbc_family},
    {.name = "io.debezium.connector.mysql.MySqlConnector",
     .kind = plugin::connector_kind::source,
     .type = "mysql",
     .rules = debezium_binlog,
     .shares_options = true},
    {.name = "io.debezium.connector.mariadb.MariaDbConnector",
     .kind = plugin::connector_kind::source,
     .type = "mysql",
     .rules = debezium_binlog,
     .shares_options = true},
};

}  // namespace
}  // namespace rules

std::span<const connector_class> database_classes() {
    return rules::all_classes;
}

}  // namespace weir::connect::configs
