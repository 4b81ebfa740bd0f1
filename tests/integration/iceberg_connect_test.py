"""Goal: a configuration of Apache's Iceberg sink continues its table at the offsets of its group,
by REST and by `weir import`, and the console shows the commits.
Method: pyiceberg writes the table that Connect has left; a table of configurations."""
import json

from iceberg_pipeline import main

# isort: split
import pyarrow

from iceberg_catalog import OAuth2
from node import write_text
from object_store import KEY, SECRET
from pipeline_process import weir
from sync_pair import scenario
from workers import Rest

STRINGS = "org.apache.kafka.connect.storage.StringConverter"
APACHE = {"connector.class": "org.apache.iceberg.connect.IcebergSinkConnector", "tasks.max": "2",
          "topics": "events", "key.converter": STRINGS,
          "value.converter": "org.apache.kafka.connect.json.JsonConverter",
          "value.converter.schemas.enable": "false", "iceberg.tables": "db.events",
          "iceberg.control.commit.interval-ms": "100", "iceberg.control.topic": "control"}


def start(lake, partitions=1):
    lake.weir.write("")
    lake.weir.start()
    with lake.client() as client:
        client.create_topics({"events": partitions})
    return Rest(lake.weir.http_port)


def commit_offsets(lake, *offsets):
    with lake.client() as client:
        assert client.find_coordinator("connect-lake") == 0
        for partition, offset in enumerate(offsets):
            assert client.commit("connect-lake", "events", partition, offset) == 0


def check_console(lake, rest):
    def commits():
        return rest.get("/pipeline/components/lake")["commits"] or {}
    count = len(lake.snapshots("db.events"))
    lake.until(lambda: [each["snapshots"] for each in commits().get("tables", [])] == [count],
               "the console has the table")
    shown = commits()
    assert shown.pop("tables") == [{
        "name": "db.events", "state": "streaming", "snapshots": count, "delete_files": 0,
        "data_files": int(lake.summary("db.events")["total-data-files"]),
        "snapshot_ms": lake.snapshots("db.events")[-1].timestamp_ms // 1000 * 1000}]
    assert shown.pop("snapshots_added") >= 1
    assert shown == {"conflicts": 0, "merges": 0, "snapshots_expired": 0, "removed_files": 0}


@scenario
def continues_a_table(lake):
    store, catalog = lake.use_bucket(), lake.use_catalog()
    catalog.auth = OAuth2()
    before = pyarrow.table({"id": [1, 2, 3], "kind": ["a", "a", "b"]})
    catalog.client().create_namespace("db")
    table = catalog.client().create_table("db.events", before.schema)
    with table.update_spec() as spec:
        spec.add_identity("kind")
    table.append(before)
    rest = start(lake, 2)
    lake.produce({"id": 1, "kind": "a"}, {"id": 2, "kind": "a"}, ("k", None),
                 {"id": 2, "kind": "c"}, partition=0)
    lake.produce({"id": 3, "kind": "b"}, partition=1)
    commit_offsets(lake, 2, 1)
    status, body = rest.call("PUT", "/connectors/lake/config", {
        **APACHE, "iceberg.tables.default-id-columns": "id", "iceberg.catalog.type": "rest",
        "iceberg.catalog.uri": catalog.url, "iceberg.catalog.credential": "weir:hush-hush",
        "iceberg.catalog.io-impl": "org.apache.iceberg.aws.s3.S3FileIO",
        "iceberg.catalog.s3.endpoint": store.gateway.url, "iceberg.catalog.s3.access-key-id": KEY,
        "iceberg.catalog.s3.secret-access-key": SECRET,
        "iceberg.catalog.client.region": "us-east-1"})[:2]
    assert status == 201, body
    rows = [(1, "a"), (2, "a"), (3, "b"), (2, "c")]
    lake.shows("db.events", rows)
    # The second partition had no record for Weir so far.
    lake.crash_weir()
    lake.produce({"id": 4, "kind": "b"}, partition=1)
    lake.shows("db.events", [*rows, (4, "b")])
    assert [each.name for each in lake.metadata("db.events").spec().fields] == ["kind"]
    assert catalog.auth.forms[0]["scope"] == "catalog"
    shown = lake.weir.page("/connectors?expand=info") + lake.weir.log()
    assert SECRET not in shown and "hush-hush" not in shown
    check_console(lake, rest)


@scenario
def imported(lake):
    start(lake)
    schema = {"type": "struct", "fields": [{"field": "id", "type": "int64"}]}
    lake.produce(*({"schema": schema, "payload": {"id": n}} for n in range(3)))
    commit_offsets(lake, 1)
    saved = lake.weir.path("lake.json")
    write_text(saved, json.dumps({"name": "lake", "config": {
        **APACHE, "connector.class": "io.tabular.iceberg.connect.IcebergSinkConnector",
        "value.converter.schemas.enable": "true", "iceberg.catalog.type": "hadoop",
        "iceberg.catalog.warehouse": "file://" + lake.warehouse,
        "iceberg.tables.auto-create-enabled": "true",
        "iceberg.tables.auto-create-props.write.metadata.previous-versions-max": "7",
        "iceberg.tables.default-partition-by": "id",
        "iceberg.table.db.events.partition-by": "bucket(id, 4)"}}))
    done = weir("import", saved)
    assert done.returncode == 0 and "without a control topic" in done.stdout, done
    lake.reload(done.stdout[done.stdout.index("\n[sink.lake]"):])
    lake.shows("db.events", [(1,), (2,)])
    made = lake.metadata("db.events")
    assert [str(each.transform) for each in made.spec().fields] == ["bucket[4]"]
    assert made.properties["write.metadata.previous-versions-max"] == "7"


@scenario
def refusals(lake):
    rest = start(lake)
    usual = {**APACHE, "iceberg.catalog.type": "rest",
             "iceberg.catalog.uri": lake.use_catalog().url}
    for key, value, text in (
            ("iceberg.catalog.type", "hive", "only REST and Hadoop"),
            ("iceberg.catalog.type", "", "Missing required"),
            ("iceberg.catalog.catalog-impl", "org.apache.iceberg.aws.glue.GlueCatalog", "REST"),
            ("iceberg.catalog.uri", "", "Missing required"),
            ("iceberg.catalog.io-impl", "org.apache.iceberg.gcp.gcs.GCSFileIO", "S3"),
            ("iceberg.catalog.credential", "hush-hush", "CLIENT_ID:SECRET"),
            ("iceberg.tables", "db.a,db.b", "a connector for each table"),
            ("iceberg.tables.dynamic-enabled", "true", "not routed"),
            ("iceberg.table.db.events.commit-branch", "audit", "main"),
            ("iceberg.tables.upsert-mode-enabled", "true", "equality deletes"),
            ("iceberg.tables.auto-create-enabled", "true", "weir.schema")):
        status, body = rest.call("PUT", "/connectors/lake/config", {**usual, key: value})[:2]
        assert status == 400 and key in str(body) and text in str(body), (key, body)
        assert "hush-hush" not in str(body)
    assert not lake.catalog.requests


main()
