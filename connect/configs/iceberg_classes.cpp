// The tables of Apache's Iceberg sink and of its predecessor by Tabular.
#include "connect/configs/connector_classes.hpp"

namespace weir::connect::configs {
namespace rules {
namespace {

constexpr const char* other_catalog =
    "only REST and Hadoop catalogs are available; use the catalog's REST endpoint, if it has one";
constexpr const char* no_control_topic = "one task writes and commits, without a control topic";
constexpr const char* has_credential = "iceberg.catalog.credential=?*";

constexpr key_rule iceberg_family[] = {
    // The catalog.
    refuse("iceberg.catalog.type", other_catalog).unless("rest|hadoop"),
    refuse("iceberg.catalog.catalog-impl", other_catalog)
        .unless("org.apache.iceberg.rest.restcatalog|org.apache.iceberg.hadoop.hadoopcatalog"),
    // Connect's default is Hive.
    choose("iceberg.catalog.type", "catalog", "rest=|hadoop=")
        .required()
        .when("iceberg.catalog.catalog-impl="),
    copy("iceberg.catalog.uri", "catalog").required().when("iceberg.catalog.type=rest"),
    copy("iceberg.catalog.uri", "catalog")
        .required()
        .when("iceberg.catalog.catalog-impl=*.restcatalog"),
    copy("iceberg.catalog.warehouse", "warehouse"),
    ignore("iceberg.catalog", "a catalog needs no name").unless("*"),
    refuse("iceberg.catalog.io-impl", "tables must be in S3 or in a directory")
        .unless("*.s3fileio|*.hadoopfileio|*.resolvingfileio"),
    refuse("iceberg.catalog.prefix", "the sink uses the prefix that the catalog returns"),
    ignore("iceberg.catalog.header.X-Iceberg-Access-Delegation", "remote signing is not available")
        .unless("*vended-credentials*"),
    refuse("iceberg.catalog.header.*", "the sink sends no headers of yours"),

    // Its login.
    refuse("iceberg.catalog.rest.auth.type", "use none, basic, oauth2 or sigv4")
        .unless("none|basic|oauth2|sigv4"),
    choose("iceberg.catalog.rest.auth.type", "auth.type", "none=|basic=basic|oauth2=|sigv4=aws"),
    copy("iceberg.catalog.rest.auth.basic.username", "auth.user"),
    copy("iceberg.catalog.rest.auth.basic.password", "auth.password"),
    fix("auth.type", "bearer").when("iceberg.catalog.token=?*"),
    copy("iceberg.catalog.token", "auth.token").when("iceberg.catalog.credential="),
    copy("iceberg.catalog.credential", "auth.client_secret").as(value_form::client_credential),
    copy("iceberg.catalog.oauth2-server-uri", "auth.token_url").when(has_credential),
    copy("iceberg.catalog.scope", "auth.scope").by_default("catalog").when(has_credential),
    choose("iceberg.catalog.rest.sigv4-enabled", "auth.type", "true=aws|false="),
    copy("iceberg.catalog.rest.signing-name", "auth.service")
        .by_default("execute-api")
        .when("iceberg.catalog.rest.sigv4-enabled=true"),
    copy("iceberg.catalog.rest.signing-name", "auth.service")
        .by_default("execute-api")
        .when("iceberg.catalog.rest.auth.type=sigv4"),
    copy("iceberg.catalog.rest.signing-region", "s3.region"),
    refuse("iceberg.catalog.rest.*access-key*|iceberg.catalog.rest.session-token",
           "requests are signed with the credentials of iceberg.catalog.s3.*"),

    // S3, by Hadoop's file system or by Iceberg's own client.
    copy("iceberg.hadoop.fs.s3a.endpoint", "s3.endpoint"),
    copy("iceberg.hadoop.fs.s3a.endpoint.region", "s3.region"),
    copy("iceberg.hadoop.fs.s3a.path.style.access", "s3.path_style"),
    copy("iceberg.hadoop.fs.s3a.access.key", "s3.access_key"),
    copy("iceberg.hadoop.fs.s3a.secret.key", "s3.secret_key"),
    copy("iceberg.hadoop.fs.s3a.session.token", "s3.session_token"),
    refuse("iceberg.hadoop-conf-dir|iceberg.hadoop.*encryption*|iceberg.hadoop.*assumed.role*",
           "set the store's options with iceberg.catalog.s3.* and iceberg.catalog.client.*"),
    ignore("iceberg.hadoop.*", "the sink does not use Hadoop"),
    copy("iceberg.catalog.client.assume-role.arn", "s3.role_arn"),
    copy("iceberg.catalog.client.assume-role.external-id", "s3.external_id"),
    copy("iceberg.catalog.client.assume-role.session-name", "s3.role_session"),
    copy("iceberg.catalog.client.assume-role.region", "s3.region"),
    copy("iceberg.catalog.client.region", "s3.region"),
    refuse("iceberg.catalog.client.factory|iceberg.catalog.client.credentials-provider*",
           "remove it: the sink finds credentials as AWS's SDK does")
        .unless("software.amazon.awssdk.*|org.apache.iceberg.aws.assumeroleawsclientfactory"),
    copy("iceberg.catalog.s3.endpoint", "s3.endpoint"),
    copy("iceberg.catalog.s3.path-style-access", "s3.path_style"),
    copy("iceberg.catalog.s3.access-key-id", "s3.access_key"),
    copy("iceberg.catalog.s3.secret-access-key", "s3.secret_key"),
    copy("iceberg.catalog.s3.session-token", "s3.session_token"),
    copy("iceberg.catalog.s3.acl", "s3.acl"),
    choose("iceberg.catalog.s3.sse.type", "s3.sse", "none=|s3=AES256|kms=aws:kms"),
    copy("iceberg.catalog.s3.sse.key", "s3.kms_key").when("iceberg.catalog.s3.sse.type=kms"),
    refuse("iceberg.catalog.s3.remote-signing-enabled", "use keys or vended credentials")
        .unless("false"),

    // The table.
    refuse("iceberg.tables.dynamic-enabled|iceberg.tables.route-field|iceberg.table.*.route-regex",
           "records are not routed by a field; use a topic and a connector for each table")
        .unless("false"),
    refuse("iceberg.tables.default-commit-branch|iceberg.table.*.commit-branch",
           "the sink commits only to the branch main")
        .unless("main"),
    refuse("iceberg.tables.cdc-field|iceberg.tables.upsert-mode-enabled",
           "the table has equality deletes; let the class weir.IcebergSink load a new one")
        .unless("false"),
    refuse("iceberg.tables.schema-case-insensitive", "the names of columns must match exactly")
        .unless("false"),
    copy("iceberg.tables", "table").as(value_form::iceberg_table).required(),
    ignore("iceberg.table*partition-by|iceberg.tables.auto-create-props.*",
           "it applies only to the table of iceberg.tables, with auto-create-enabled"),
    fix("primary.key.mode", "none"),
    fix("timestamp.offset", "ignore"),
    ignore("iceberg.tables.default-id-columns|iceberg.table.*.id-columns",
           "rows are appended, as in Connect; to replace them, set weir.primary.key.mode"),
    choose("iceberg.tables.evolve-schema-enabled", "schema.evolution", "true=basic|false=none")
        .by_default("false"),
    ignore("iceberg.tables.schema-force-optional", "new columns are optional").unless("*"),
    ignore("iceberg.tables.replace-null-with-default", "the sink writes null as null"),
    ignore("iceberg.tables.write-props.*", "the sink writes Parquet with its own settings"),

    // Commits.
    copy("iceberg.control.commit.interval-ms", "commit.every")
        .as(value_form::milliseconds)
        .by_default("300000"),
    ignore("iceberg.control.*|iceberg.coordinator*|iceberg.kafka.*", no_control_topic),
    ignore("iceberg.connect.group-id", "consumer.override.group.id names the group"),
    // The table has the records before the group's offsets, but no offsets of Weir.
    fix("start_offsets", "group"),
    // Connect leaves maintenance to other jobs, and an expired snapshot does not return.
    fix("snapshots.keep", "0s"),
    fix("compaction.files", "0"),
};

constexpr connector_class all_iceberg_classes[] = {
    {.name = "org.apache.iceberg.connect.IcebergSinkConnector",
     .type = "iceberg",
     .family_rules = iceberg_family,
     .has_one_task = true},
    {.name = "io.tabular.iceberg.connect.IcebergSinkConnector",
     .type = "iceberg",
     .family_rules = iceberg_family,
     .has_one_task = true},
};

}  // namespace
}  // namespace rules

std::span<const connector_class> iceberg_classes() {
    return rules::all_iceberg_classes;
}

}  // namespace weir::connect::configs
