"""Goal: configurations of Confluent's and Aiven's S3 sinks give the object names and the contents
that their documentation describes, by REST and by `weir import`.
Method: three records at a fixed time, and a table of configurations."""
import gzip
import json
import urllib.error
import urllib.request

from lake_pipeline import decoded, main

# isort: split
from node import write_text
from object_store import KEY, SECRET
from pipeline_process import weir
from sync_pair import scenario

STRINGS = "org.apache.kafka.connect.storage.StringConverter"
FORMATS = "io.confluent.connect.s3.format."
PARTITIONERS = "io.confluent.connect.storage.partitioner."
BYTES = {"value.converter": "org.apache.kafka.connect.converters.ByteArrayConverter"}
SCHEMAS = {"value.converter.schemas.enable": "true"}
VALUE = json.dumps({"schema": {"type": "struct", "fields": [{"field": "n", "type": "int32"}]},
                    "payload": {"n": 7}}, separators=(",", ":"))
LOGIN = {"topics": "events", "aws.access.key.id": KEY, "aws.secret.access.key": SECRET,
         "key.converter": STRINGS, "value.converter": "org.apache.kafka.connect.json.JsonConverter",
         **SCHEMAS}


def confluent(lake, more):
    return {"connector.class": "io.confluent.connect.s3.S3SinkConnector", **LOGIN,
            "s3.bucket.name": lake.store.bucket, "store.url": lake.store.gateway.url,
            "storage.class": "io.confluent.connect.s3.storage.S3Storage", "flush.size": "3",
            "s3.region": "us-east-1", "format.class": FORMATS + "json.JsonFormat", **more}


def aiven(lake, more):
    return {"connector.class": "io.aiven.kafka.connect.s3.AivenKafkaConnectS3SinkConnector",
            **LOGIN, "aws.s3.bucket.name": lake.store.bucket, "file.max.records": "3",
            "aws.s3.endpoint": lake.store.gateway.url, **more}


def put(lake, name, config):
    request = urllib.request.Request(
        f"http://127.0.0.1:{lake.weir.http_port}/connectors/{name}/config",
        json.dumps(config).encode(), {"Content-Type": "application/json"}, method="PUT")
    try:
        with urllib.request.urlopen(request, timeout=60) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def start(lake):
    lake.create_topic()
    lake.produce(VALUE, VALUE, VALUE, key="k", timestamp=1769902200000,  # 2026-01-31T23:30Z
                 headers=[("h", b"v")])
    lake.weir.start()


def joined(row, between, before="", after=""):
    return (before + between.join([row] * 3) + after).encode()


@scenario
def names_and_contents(lake):
    start(lake)
    line, offsets = '{"n":7}', range(3)
    cases = {
        "topics/events/partition=0/events+0+0000000000.json":
            (confluent(lake, {}), joined(line, "\n", after="\n")),
        "raw/events/partition=0/events-0-000.bin.gz":
            (confluent(lake, {"format.class": FORMATS + "bytearray.ByteArrayFormat", **BYTES,
                              "topics.dir": "raw", "file.delim": "-", "s3.compression.type": "gzip",
                              "filename.offset.zero.pad.width": "3",
                              "format.bytearray.separator": "\\t"}),
             joined(VALUE, "\t", after="\t")),
        "events/year=2026/month=02/day=01/hour=00/events+0+0000000000.zstd.parquet":
            (confluent(lake, {"format.class": FORMATS + "parquet.ParquetFormat", "topics.dir": "",
                              "partitioner.class": PARTITIONERS + "HourlyPartitioner",
                              "timezone": "Europe/Berlin", "locale": "en-US",
                              "parquet.codec": "zstd", "rotate.interval.ms": "-1"}),
             [{"n": 7}] * 3),
        "topics/events/dt=2026-01-31/events+0+0000000000.json":
            (confluent(lake, {"partitioner.class": PARTITIONERS + "TimeBasedPartitioner",
                              "path.format": "'dt'=YYYY-MM-dd", "partition.duration.ms": "3600000",
                              "timestamp.extractor": "Record", "rotate.interval.ms": "100",
                              "rotate.schedule.interval.ms": "3600000", "flush.size": "100"}),
             joined(line, "\n", after="\n")),
        "events-0-0.gz": (aiven(lake, {**BYTES, "format.output.fields": "key,timestamp,headers"}),
                          joined("aw==,1769902200000,aA==:dg==;", "\n")),
        "a/2026-01-31/events-0-00000000000000000000":
            (aiven(lake, {"aws.s3.prefix": "a/{{ utc_date }}/", "format.output.type": "jsonl",
                          "file.compression.type": "none",
                          "format.output.fields": "key,value,offset,timestamp,headers"}),
             "\n".join(f'{{"key":"k","value":{line},"offset":{each},"timestamp":'
                       '"2026-01-31T23:30:00Z","headers":[{"key":"h","value":"v"}]}'
                       for each in offsets).encode()),
        "b/23/0000000000-0.json.gz":
            (aiven(lake, {"format.output.type": "json", "format.output.envelope": "false",
                          "file.name.template": "b/{{timestamp:unit=HH}}/"
                          "{{partition:padding=true}}-{{start_offset}}.json.gz"}),
             joined(line, ",\n", "[\n", "\n]")),
        "c/0-0.parquet":
            (aiven(lake, {"format.output.type": "parquet", "format.output.fields": "offset,value",
                          "file.name.template": "c/{{partition}}-{{start_offset}}.parquet"}),
             [{"offset": each, "value": {"n": 7}} for each in offsets]),
    }
    for number, (config, _) in enumerate(cases.values()):
        status, text = put(lake, f"s{number}", config)
        assert status == 201, text
    lake.until(lambda: len(lake.store.keys()) == len(cases), "an object of each connector")
    assert sorted(lake.store.keys()) == sorted(cases)
    for key, (_, wanted) in cases.items():
        found = lake.store.read(key)
        found = gzip.decompress(found) if key.endswith(".gz") else found
        assert (decoded(key, found) if key.endswith(".parquet") else found) == wanted, (key, found)
    assert SECRET not in lake.weir.page("/connectors?expand=info") + lake.weir.log()


@scenario
def decimals_in_json(lake):
    lake.create_topic()
    field = {"field": "m", "type": "bytes", "name": "org.apache.kafka.connect.data.Decimal",
             "parameters": {"scale": "2"}}
    lake.produce(*[json.dumps({"schema": {"type": "struct", "fields": [field]},
                               "payload": {"m": "BOI="}})] * 3)
    lake.weir.start()
    for name, config, wanted in (
            ("a", confluent(lake, {"topics.dir": "a"}), b'{"m":"BOI="}'),
            ("b", confluent(lake, {"topics.dir": "b", "json.decimal.format": "NUMERIC"}),
             b'{"m":12.50}'),
            ("c", aiven(lake, {"aws.s3.prefix": "c/", "format.output.type": "jsonl",
                               "file.compression.type": "none"}), b'{"value":{"m":"BOI="}}')):
        assert put(lake, name, config)[0] == 201
        key, = lake.until(lambda n=name: [each for each in lake.store.keys()
                                          if each.startswith(n) and ".weir" not in each], name)
        found = lake.store.client.get_object(Bucket=lake.store.bucket, Key=key)["Body"].read()
        assert found.splitlines() == [wanted] * 3, found


@scenario
def refusals(lake):
    start(lake)
    for make, key, value in (
            (confluent, "format.class", FORMATS + "avro.AvroFormat"),
            (confluent, "partitioner.class", PARTITIONERS + "FieldPartitioner"),
            (confluent, "partitioner.class", "com.example.DefaultPartitioner"),
            (confluent, "store.kafka.keys", "true"),
            (confluent, "timestamp.extractor", "RecordField"),
            (confluent, "s3.credentials.provider.class", "com.example.Vault"),
            (confluent, "s3.credentials.provider.class",
             "io.confluent.connect.s3.auth.AwsAssumeRoleCredentialsProvider"),
            (aiven, "aws.credentials.provider", "com.amazonaws.auth.AnonymousAWSCredentials"),
            (confluent, "topics.dir", "{key}"),
            (confluent, "topics.dir", "topics/"),
            (aiven, "file.name.template", "{{key}}"),
            (aiven, "aws.s3.prefix", "/b/"),
            (aiven, "format.output.type", "avro")):
        status, text = put(lake, "refused", make(lake, {key: value}))
        assert status == 400 and key in text, (key, text)
    assert not lake.store.steps


@scenario
def imported(lake):
    start(lake)
    saved = lake.weir.path("lake.json")
    provider = {"aws.access.key.id": "", "aws.secret.access.key": "",
                "s3.credentials.provider.class":
                    "com.amazonaws.auth.InstanceProfileCredentialsProvider"}
    write_text(saved, json.dumps({"name": "lake", "config": confluent(lake, provider)}))
    assert '"s3.login_source" = "instance"' in weir("import", saved).stdout
    write_text(saved, json.dumps({"name": "lake", "config": confluent(lake, {})}))
    done = weir("import", saved)
    assert done.returncode == 0 and SECRET not in done.stdout, done
    lake.weir = lake.pipeline(WEIR_LAKE_S3_ACCESS_KEY=KEY, WEIR_LAKE_S3_SECRET_KEY=SECRET)
    lake.weir.write(done.stdout[done.stdout.index("\n[sink.lake]"):])
    lake.weir.start()
    lake.until(lake.store.keys, "the object")
    assert lake.store.keys() == ["topics/events/partition=0/events+0+0000000000.json"]


main()
