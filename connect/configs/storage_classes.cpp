// The tables of the sinks for S3.
#include "connect/configs/connector_classes.hpp"

namespace weir::connect::configs {
namespace rules {
namespace {

constexpr const char* store_retries = "the sink retries while the store is unavailable";
constexpr const char* use_chain =
    "remove it: the sink finds keys, profiles, web identity, container and instance credentials";
constexpr const char* usual_providers =
    "*.defaultawscredentialsproviderchain|*.defaultcredentialsprovider|"
    "*.awsassumerolecredentialsprovider|*.environmentvariablecredentialsprovider|"
    "*.webidentitytoken*credentialsprovider|*.profilecredentialsprovider|"
    "*.containercredentialsprovider|*.instanceprofilecredentialsprovider";
constexpr const char* flat_changes =
    "a change event or tombstone is written as its row with the column _op, not as its envelope";

constexpr key_rule in_name(const char* key) {
    return copy(key, "path").as(value_form::name_part);
}

constexpr key_rule storage_family[] = {
    copy("aws.access.key.id", "s3.access_key"),
    copy("aws.secret.access.key", "s3.secret_key"),
    // Connect has no limit, and this one fits the smallest parts.
    fix("roll.size", "48GiB"),
};

constexpr key_rule confluent_s3[] = {
    copy("s3.region", "s3.region").by_default("us-west-2"),
    copy("store.url", "s3.endpoint"),
    copy("s3.path.style.access.enabled", "s3.path_style"),
    copy("s3.part.size", "s3.part_size").by_default("26214400"),
    copy("s3.ssea.name", "s3.sse"),
    copy("s3.sse.kms.key.id", "s3.kms_key"),
    copy("s3.acl.canned", "s3.acl"),
    copy("s3.credentials.provider.sts.role.arn", "s3.role_arn"),
    refuse("s3.credentials.provider.class", "set s3.credentials.provider.sts.role.arn")
        .when("s3.credentials.provider.class=*assumerole*&s3.credentials.provider.sts.role.arn="),
    copy("s3.credentials.provider.sts.role.external.id", "s3.external_id"),
    copy("s3.credentials.provider.sts.role.session.name", "s3.role_session"),
    refuse("s3.credentials.provider.class", use_chain).unless(usual_providers),
    fix("s3.login_source", "environment")
        .when("s3.credentials.provider.class=*.environment*&aws.access.key.id="),
    fix("s3.login_source", "web_identity")
        .when("s3.credentials.provider.class=*.webidentity*&aws.access.key.id="),
    fix("s3.login_source", "profile")
        .when("s3.credentials.provider.class=*.profilecred*&aws.access.key.id="),
    fix("s3.login_source", "container")
        .when("s3.credentials.provider.class=*.containercred*&aws.access.key.id="),
    fix("s3.login_source", "instance")
        .when("s3.credentials.provider.class=*.instanceprofile*&aws.access.key.id="),
    refuse("s3.sse.customer.key", "use s3.ssea.name, with a key in KMS"),
    refuse("s3.proxy.url", "remove it, and set https_proxy in the worker's environment"),
    refuse("storage.class", "only S3Storage is available").unless("*.s3.storage.s3storage"),
    choose("format.class", "format",
           "io.confluent.connect.s3.format.json.JsonFormat=json|"
           "io.confluent.connect.s3.format.bytearray.ByteArrayFormat=raw|"
           "io.confluent.connect.s3.format.parquet.ParquetFormat=parquet")
        .required(),
    fix("compression", "none"),
    choose("s3.compression.type", "compression", "none=|gzip=gzip|zstd=zstd")
        .when("format.class=*jsonformat|*bytearrayformat"),
    choose("parquet.codec", "compression", "none=|uncompressed=|snappy=snappy|gzip=gzip|zstd=zstd")
        .by_default("snappy")
        .when("format.class=*parquetformat")
        .noting(flat_changes),
    copy("format.bytearray.separator", "delimiter").as(value_form::java_text),
    choose("behavior.on.null.values", "tombstone", "fail=fail|ignore=skip").by_default("fail"),
    refuse("store.kafka.keys|store.kafka.headers", "use weir.fields, or _key in weir.schema")
        .unless("false"),
    choose("json.decimal.format", "json.decimals", "base64=base64|numeric=number")
        .by_default("base64")
        .when("format.class=*jsonformat"),
    ignore("s3.compression.level", "the sink uses the codec's default level").unless("-1"),
    refuse("s3.schema.partition.affix.type", "use a topic for each schema").unless("none"),
    refuse("partition.field.name", "objects are named by topic, partition, offset and time")
        .when("partitioner.class=*fieldpartitioner"),
    refuse("timestamp.extractor", "dates in names are those of the record's timestamp")
        .unless("wallclock|record"),
    refuse("s3.object.tagging", "objects get no tags").unless("false"),
    copy("flush.size", "roll.records").required(),
    fix("roll.every", "3650d"),
    fix("roll.idle", "3650d"),
    // Connect counts flush.size over all directories of a partition, which also ends the old ones.
    fix("roll.idle", "10m").when("partitioner.class=*timebased*|*hourly*|*daily*"),
    copy("rotate.interval.ms", "roll.every")
        .as(value_form::rotation)
        .unless("-1|0")

        .noting("is the age of a file by the clock, not the distance of its records' timestamps"),
    copy("rotate.schedule.interval.ms", "roll.every").as(value_form::rotation).unless("-1|0"),
    copy("timezone", "timezone"),
    ignore("locale", "dates in names have only digits").unless("*"),
    ignore("schema.compatibility", "a new field begins a new Parquet file").unless("none"),
    ignore("s3.part.retries|s3.retry.backoff.ms|retry.backoff.ms", store_retries),
    in_name("topics.dir").by_default("topics"),
    in_name("directory.delim").by_default("/"),
    in_name("file.delim").by_default("+"),
    in_name("filename.offset.zero.pad.width").by_default("10"),
    in_name("format.bytearray.extension").by_default(".bin"),
    in_name("partitioner.class")
        .by_default("io.confluent.connect.storage.partitioner.DefaultPartitioner"),
    in_name("path.format"),
    in_name("partition.duration.ms"),
    copy("s3.bucket.name", "path").as(value_form::confluent_objects).required(),
};

constexpr key_rule aiven_s3[] = {
    copy("aws.s3.region", "s3.region").by_default("us-east-1"),
    copy("aws.s3.endpoint", "s3.endpoint"),
    copy("aws.s3.part.size.bytes", "s3.part_size"),
    copy("aws.s3.sse.algorithm", "s3.sse"),
    copy("aws.sts.role.arn", "s3.role_arn"),
    copy("aws.sts.role.external.id", "s3.external_id"),
    copy("aws.sts.role.session.name", "s3.role_session"),
    ignore("aws.sts.role.session.duration", "sessions last an hour, and are renewed")
        .unless("3600"),
    refuse("aws.sts.config.endpoint", "remove it, and set AWS_ENDPOINT_URL_STS for the worker")
        .unless("*sts.*amazonaws.com*"),
    refuse("aws.credentials.provider", use_chain).unless(usual_providers),
    fix("s3.login_source", "environment")
        .when("aws.credentials.provider=*.environment*&aws.access.key.id="),
    fix("s3.login_source", "web_identity")
        .when("aws.credentials.provider=*.webidentity*&aws.access.key.id="),
    fix("s3.login_source", "profile")
        .when("aws.credentials.provider=*.profilecred*&aws.access.key.id="),
    fix("s3.login_source", "container")
        .when("aws.credentials.provider=*.containercred*&aws.access.key.id="),
    fix("s3.login_source", "instance")
        .when("aws.credentials.provider=*.instanceprofile*&aws.access.key.id="),
    refuse("aws_*|output_compression|output_fields",
           "use its successor, such as aws.s3.bucket.name or file.compression.type"),
    refuse("file.prefix.template", "begin file.name.template with the prefix"),
    choose("format.output.type", "format", "csv=base64|jsonl=json|json=json_array|parquet=parquet")
        .by_default("csv"),
    choose("format.output.fields.value.encoding", "format", "base64=|none=raw")
        .when("format.output.type=csv"),
    choose("format.output.envelope", "fields", "true=|false=").by_default("true"),
    copy("format.output.fields", "fields").by_default("value").when("format.output.type=csv"),
    copy("format.output.fields", "fields").by_default("value").when("format.output.envelope=true"),
    refuse("format.output.fields", "without the envelope, only the value is written")
        .unless("value"),
    fix("json.decimals", "base64").when("format.output.type=json|jsonl"),
    fix("final_delimiter", "false").when("format.output.type=csv|jsonl"),
    choose("file.compression.type", "compression", "none=none|gzip=gzip|zstd=zstd|snappy=snappy")
        .by_default("gzip"),
    fix("roll.every", "1m"),
    copy("file.max.records", "roll.records").unless("0"),
    copy("file.name.timestamp.timezone", "timezone"),
    refuse("file.name.timestamp.source", "dates in names are those of the record's timestamp")
        .unless("wallclock|event"),
    ignore("aws.s3.backoff.*|kafka.retry.backoff.ms", store_retries),
    in_name("file.name.template"),
    in_name("aws.s3.prefix"),
    copy("aws.s3.bucket.name", "path").as(value_form::aiven_objects).required(),
};

constexpr connector_class all_storage_classes[] = {
    {.name = "io.confluent.connect.s3.S3SinkConnector",
     .type = "file",
     .rules = confluent_s3,
     .family_rules = storage_family},
    {.name = "io.aiven.kafka.connect.s3.AivenKafkaConnectS3SinkConnector",
     .type = "file",
     .rules = aiven_s3,
     .family_rules = storage_family},
};

}  // namespace
}  // namespace rules

std::span<const connector_class> storage_classes() {
    return rules::all_storage_classes;
}

}  // namespace weir::connect::configs
