"""Goal: Parquet files have the columns, values and statistics of what was captured or logged.
Method: pyarrow and DuckDB read the files, and Postgres is the referee."""
import datetime
import decimal
import glob
import json
import math
import os
import pathlib
import shutil
import subprocess

from lake_python import peer

# isort: split
import duckdb
import pyarrow.parquet
from confluent_kafka.admin import AdminClient, NewPartitions

from lake_types import TEXTS, TYPES, create_types
from node import WEIR, wait_for
from postgres_capture import component
from schema_registry import Registry
from sync_pair import LARGE, SECONDS, Sync, full_scenario, main, scenario


def current_rows(key):
    """The manual's query."""
    manual = pathlib.Path(__file__).parents[2] / "docs/LAKE.md"
    query = manual.read_text().split("```sql")[1].split("```")[0]
    query = query.replace("BY _key", f"BY {key}")
    return query.replace("'out/shop.public.orders/*.parquet'", "files")


class Files(Sync):
    """The sink `lake` writes to a directory."""
    has_one_server = True

    def files(self, options, topics="shop.*"):
        return component("sink", "lake", {
            "from": [topics], "path": "{directory}/out/{topic}/{partition}-{offset:6}.parquet",
            "roll.idle": "200ms", **options}, "file")

    def capture(self, source=None, sink=None, more="", topics="shop.*"):
        self.weir.write(component("source", "shop", {
            "dsn": self.source.dsn, "slot.name": self.name, **(source or {})
        }) + more + self.files(sink or {}, topics))
        self.weir.start()

    def logs(self, options):
        self.weir.write("")
        self.weir.start()
        with self.client() as client:
            client.create_topics({"events": 1})
        self.reload(self.files(options, "events"))

    def paths(self, topic):
        return sorted(glob.glob(self.weir.path(f"out/{topic}/*.parquet")))

    def tables(self, topic, count):
        def are_there():
            self.check_running()
            return sum(pyarrow.parquet.read_metadata(each).num_rows
                       for each in self.paths(topic)) >= count
        self.until(are_there, f"{count} rows of {topic}")
        return [pyarrow.parquet.read_table(each) for each in self.paths(topic)]

    def rows(self, topic, count):
        rows = [row for table in self.tables(topic, count) for row in table.to_pylist()]
        assert len(rows) == count, rows
        return rows

    def duck(self, topic, query):
        """`files` stands for the topic's files."""
        files = self.weir.path(f"out/{topic}/*.parquet")
        connection = duckdb.connect(config={"autoinstall_known_extensions": False})
        return connection.sql(query.replace("files", f"'{files}'")).fetchall()

    def has_state(self, topic, columns, query, key="_key"):
        """Waits until the latest changes in the files are the rows of the query."""
        latest = f"select {columns} from ({current_rows(key)}) order by 1"
        self.until(lambda: self.paths(topic) and self.duck(topic, latest) == self.source(query),
                   f"the rows of {query}")


def check_statistics(path):
    file = pyarrow.parquet.ParquetFile(path)
    for group in range(file.num_row_groups):
        table = file.read_row_group(group)
        for at in range(file.metadata.num_columns):
            chunk = file.metadata.row_group(group).column(at)
            if chunk.path_in_schema not in table.column_names:
                continue
            column = table[chunk.path_in_schema]
            values = [each for each in column.to_pylist() if each is not None]
            if any(isinstance(each, float) and math.isnan(each) for each in values):
                assert not chunk.is_stats_set, chunk
                continue
            assert chunk.statistics.null_count == column.null_count, chunk
            if values:
                assert (chunk.statistics.min, chunk.statistics.max) == (min(values), max(values))


def check_types(files, source):
    insert = create_types(files)
    insert(1)
    files.capture(source)
    files.rows("shop.public.t", 3)
    insert(4)
    rows = files.rows("shop.public.t", 6)
    names = [f"c{at}" for at in range(len(TYPES + TEXTS))]
    for table in files.tables("shop.public.t", 6):
        assert "c0" in table.column_names, table.to_pylist()[0]
        assert [str(table.schema.field(each).type) for each in names] == [
            each[3] for each in TYPES] + ["string"] * len(TEXTS), table.schema
    casts = {"real": "::float8", "inet": ""} | {each[0]: "::text" for each in TEXTS[:-1]}
    wanted = files.source("select " + ", ".join(
        name + casts.get(each[0], "") for name, each in zip(names, TYPES + TEXTS, strict=True))
        + " from t order by id")
    for row, values in zip(sorted(rows, key=lambda each: each["id"]), wanted, strict=True):
        for name, value in zip(names, values, strict=True):
            assert row[name] == (bytes(value) if isinstance(value, memoryview) else value), (
                name, row[name], value)
    assert [each["_op"] for each in rows] == list("rrrccc")
    for path in files.paths("shop.public.t"):
        check_statistics(path)
    assert files.duck("shop.public.t", "select count(*) from files where c8 < -1") == [(2,)]
    assert 'column "c21" is a numeric without a precision' in files.weir.log()


@scenario
def types_of_debezium(files):
    check_types(files, {})


@scenario
def types_of_exact(files):
    check_types(files, {"format": "exact"})


@full_scenario
def types_of_other_modes(files):
    check_types(files, {"decimal.handling.mode": "string", "time.precision.mode": "isostring",
                        "binary.handling.mode": "hex", "interval.handling.mode": "string"})


@full_scenario
def types_with_schemas(files):
    check_types(files, {"converter": "json_schema"})


@scenario
def values_that_do_not_fit(files):
    files.source("""create table t(id int primary key, d date, ts timestamptz, n numeric(5,2),
        a int[], free numeric, b bit(1)); insert into t values (1, 'infinity', '-infinity', 'NaN',
        '{{1,2},{3,4}}', 1.005, '1'), (2, null, null, null, '[0:0]={5}', null, '0');
        create table keyed(d date primary key); insert into keyed values ('infinity')""")
    files.capture({"format": "exact"}, {"numeric": "decimal(6,2)", "tolerance": "all"})
    first, second = files.rows("shop.public.t", 2)
    assert [first[each] for each in ("d", "ts", "n", "a", "free")] == [
        datetime.date(9999, 12, 31), datetime.datetime(1, 1, 1, tzinfo=datetime.UTC), None,
        [1, 2, 3, 4], decimal.Decimal("1.01")], first
    assert (second["a"], first["b"], second["b"]) == ([5], True, False)
    files.until(lambda: files.weir.metric("weir_file_sink_unfit_values_total") == 6, "the count")
    assert files.weir.log().count('column "a"') == 1
    assert not files.paths("shop.public.keyed")
    files.reload(files.components().split("[sink")[0] + files.files({"unfit": "reject"}))
    files.source("insert into t (id, d) values (3, 'infinity')")
    wait_for(lambda: "is infinite" in files.weir.page("/health"), SECONDS, "a bad record")


@scenario
def dimensions_in_debezium_events(files):
    files.source("create table t(id int primary key, a numeric(3,1)[]);"
                 "insert into t values (1, '{{1.5},{2}}'), (2, '{3}')")
    files.capture()
    assert [row["a"] for row in files.rows("shop.public.t", 2)] == [[1.5, 2], [3]]
    assert len(files.paths("shop.public.t")) == 1


@scenario
def changes_and_views(files):
    files.source(LARGE + """create table t(id int primary key, day date not null, body text);
        insert into t values (1, '2026-01-01', large(1)), (2, '2026-01-02', 'b'),
        (3, '2026-01-02', 'c')""")
    view = ("[transform.days]\nto = 'shop.days'\n"
            "sql = 'select day, count(*) as n from \"shop.public.t\" group by day'\n")
    files.capture({"format": "exact"}, more=view)
    files.rows("shop.public.t", 3)
    files.rows("shop.days", 2)
    files.weir.stop()
    # The new task begins with records that lack columns.
    files.source("""update t set day = '2026-01-02' where id = 1; delete from t where id = 2;
        insert into t values (4, '2026-01-03', 'd')""")
    files.weir.start()
    files.has_state("shop.public.t", "id, day", "select id, day from t order by 1")
    files.has_state("shop.days", "day, n", "select day, count(*) from t group by 1 order by 1")
    assert [(row["_op"], row["id"], row["_unchanged"]) for row in files.rows("shop.public.t", 6)][
        3:] == [("u", 1, ["body"]), ("d", 2, None), ("c", 4, None)]
    assert files.duck("shop.days", "select day from files where _op = 'd'") == [
        (datetime.date(2026, 1, 1),)]
    assert len({table.schema for table in files.tables("shop.public.t", 6)}) == 1
    files.source("""insert into t values (5, '2026-01-03'); alter table t add extra int;
        insert into t values (6, '2026-01-03', 'f', 7); truncate t""")
    *_, before, after = files.tables("shop.public.t", 9)
    assert after.column_names == [*before.column_names, "extra"]
    assert after["_op"].to_pylist() == ["c", "t"]
    files.has_state("shop.days", "day, n", "select day, count(*) from t group by 1")
    files.source("insert into t values (7, '2026-01-04')")
    files.has_state("shop.public.t", "id, day", "select id, day from t")


@scenario
def unwrapped_rows_and_their_deletes(files):
    files.source("create table t(id int primary key, v int, i interval, n numeric(4,2));"
                 "insert into t values (1, 1, '1 mon', 1), (2, 2, null, 1), (3, 3, null, 1)")
    unwrap = {"type": "ExtractNewRecordState"}
    files.capture(sink={"smt": [unwrap]}, more=files.files({
        "path": "{directory}/out/masked/{partition}-{offset}.parquet", "tolerance": "all",
        "smt": [unwrap, {"type": "MaskField$Value", "fields": ["n"]}]}).replace(".lake", ".masked"))
    files.rows("shop.public.t", 3)
    files.rows("masked", 3)
    files.source("update t set v = 10 where id = 1; delete from t where id = 2")
    files.has_state("shop.public.t", "id, v", "select id, v from t order by 1")
    assert 'column "i" is an interval of which' in files.weir.log()
    assert 'column "n" has no known type' in files.weir.log()


@scenario
def members_that_steps_copy_keep_their_types(files):
    # In base64, this amount is 1234.
    files.source("""create table t(id int primary key, amount numeric(10,2), _day date);
        alter table t replica identity full; insert into t values (1, -26588.24, '2026-03-04')""")

    def sink(name, *steps, **options):
        path = f"{{directory}}/out/{name}/{{partition}}-{{offset}}.parquet"
        return files.files({"path": path, "smt": list(steps), **options}, "shop.public.t").replace(
            "sink.lake", "sink." + name)
    unwrap = {"type": "ExtractNewRecordState", "add.fields": "op,source.ts_ms,lsn,txId"}
    flatten = {"type": "Flatten$Value", "delimiter": "_"}
    files.capture(sink={"smt": [unwrap]}, more="".join((
        sink("flat", flatten), sink("listed", flatten, schema='after_amount text, _op text'),
        sink("cast", unwrap, {"type": "Cast$Value", "spec": "id:string"}, schema="id text"))))
    row = files.rows("shop.public.t", 1)[0]
    assert [type(row[each]) for each in ("__lsn", "__source_ts_ms", "__txId")] == [int] * 3, row
    assert files.rows("listed", 1)[0]["after_amount"] == "-26588.24"
    files.source("update t set amount = 1")
    row = files.rows("flat", 2)[1]
    assert (row["before_amount"], row["after_amount"]) == (decimal.Decimal("-26588.24"), 1), row
    assert row["after__day"] == datetime.date(2026, 3, 4) and row["source_lsn"] > 0, row
    files.rows("cast", 2)
    log = files.weir.log()
    assert "cannot give a column the requested type" in log and '"id" has no known type' in log
    assert log.count("has no known type") == 1, log
    assert "lake-0: a step turns" not in log and "flat-0: a step turns the change events" in log


@scenario
def timestamp_of_connect_is_an_instant(files):
    files.logs({"converter": "json_schema",
                "smt": [{"type": "InsertField$Value", "timestamp.field": "sent"}]})
    at = {"field": "at", "type": "int64", "name": "org.apache.kafka.connect.data.Timestamp"}
    fields = [at, {"field": "inner", "type": "struct", "fields": [at]}]
    files.produce({"schema": {"type": "struct", "fields": fields},
                   "payload": {"at": 1000, "inner": {"at": 1000}}}, timestamp=1000)
    instant = datetime.datetime.fromtimestamp(1, datetime.UTC)
    assert files.rows("events", 1) == [{"at": instant, "inner": {"at": instant}, "sent": instant}]


@full_scenario
def column_that_gets_another_type(files):
    files.source("""create table t(id int primary key, d date);
        insert into t values (1, '2026-01-02')""")
    files.capture()
    files.rows("shop.public.t", 1)
    files.source("alter table t alter d type timestamp; insert into t values (2, '2026-01-03')")
    files.until(lambda: '"d" is now timestamp' in files.weir.log(), "the warning")


@full_scenario
def directory_with_the_name_of_a_column(files):
    files.logs({"schema": "dt date", "path": "{directory}/out/DT=x/{partition}-{offset}.parquet"})
    files.produce({"dt": "2019-05-06"})
    files.until(lambda: '"dt" has the name of a directory' in files.weir.log(), "the warning")


@full_scenario
def flattened_event_without_a_large_value(files):
    files.source(LARGE + """create table t(id int primary key, tax numeric(4,1), after_tax date,
        body text); insert into t values (1, 0, '2026-03-04', large(1))""")
    rename = {"type": "ReplaceField$Value", "renames": "after_body:body_text"}
    files.capture({"format": "exact"},
                  {"smt": [{"type": "Flatten$Value", "delimiter": "_"}, rename]})
    files.rows("shop.public.t", 1)
    files.source("update t set tax = 1.5")
    row = files.rows("shop.public.t", 2)[1]
    assert (row["after_tax"], row["_unchanged"]) == (decimal.Decimal("1.5"), ["body_text"]), row
    assert row["after_after_tax"] == datetime.date(2026, 3, 4), row


@scenario
def masked_key_column_stays_out_of_deletes(files):
    files.source("create table u(email text primary key, id int); insert into u values ('b@x', 1)")
    steps = [{"type": "ExtractNewRecordState", "delete.tombstone.handling.mode": "tombstone"},
             {"type": "MaskField$Value", "fields": "email", "replacement": "***",
              "predicate": {"type": "RecordIsTombstone"}, "negate": True}]
    files.capture(sink={"smt": steps}, more=files.files({
        "path": "{directory}/out/keyless/{partition}-{offset}.parquet", "tolerance": "all",
        "smt": steps, "schema": "email text, _op text"}).replace(".lake", ".keyless"))
    files.rows("shop.public.u", 1)
    files.source("delete from u; insert into u values ('c@x', 2)")
    assert [each["email"] for each in files.rows("shop.public.u", 3)] == ["***", None, "***"]
    assert [each["email"] for each in files.rows("keyless", 2)] == ["***", "***"]
    assert 'column "email" may have other values' in files.weir.log()
    files.weir.stop()
    files.source("delete from u; insert into u values ('d@x', 3)")
    files.weir.start()
    assert [each["email"] for each in files.rows("shop.public.u", 5)[3:]] == [None, "***"]
    assert [each["email"] for each in files.rows("keyless", 3)] == ["***"] * 3


@scenario
def first_record_after_a_restart_is_a_tombstone(files):
    files.source("""create table u(email text primary key, id int);
        insert into u values ('b@x', 1), ('c@x', 2)""")
    unwrap = {"type": "ExtractNewRecordState", "delete.tombstone.handling.mode": "tombstone"}
    listed = {"schema": "email text, _op text"}

    def sink(name, options):
        path = f"{{directory}}/out/{name}/{{partition}}-{{offset}}.parquet"
        return files.files({"path": path, **options}).replace("sink.lake", "sink." + name)
    files.capture(more=component("transform", "hashed", {
        "sql": 'select md5(email) as email, id from "shop.public.u"', "to": "hashed"}, None)
        + sink("secret", {**listed, "from": ["hashed"], "tolerance": "all"})
        + sink("clear", {**listed, "smt": [unwrap]})
        + sink("nested", {"fields": ["value"], "smt": [unwrap]})
        + sink("automatic", {"smt": [unwrap]}))
    for each in ("secret", "clear", "nested", "automatic"):
        files.rows(each, 2)
    files.weir.stop()
    files.source("delete from u where id = 1")
    files.weir.start()
    assert files.rows("clear", 3)[2] == {"email": "b@x", "_op": "d"}
    assert "b@x" not in str(files.rows("nested", 3)[2])
    files.until(lambda: "their keys are only in _key" in files.weir.log(), "a warning")
    files.source("insert into u values ('d@x', 3)")
    assert "@x" not in str(files.rows("secret", 3))
    assert "the delete would match no row" in files.weir.log()


@scenario
def deletes_after_sql(files):
    files.source("""create table u(email text, at timestamp, id int, primary key (email, at, id));
        insert into u values ('b@x', '2020-01-01 01:02:03', 1)""")
    files.capture(sink={"from": ["hashed"]}, more=component("transform", "hashed", {
        "sql": 'select md5(email) as email, at, id from "shop.public.u"', "to": "hashed"}, None))
    files.rows("hashed", 1)
    files.source("delete from u")
    row = files.rows("hashed", 2)[1]
    assert (row["_op"], row["email"], row["at"], row["id"]) == ("d", None, None, 1), row


@scenario
def delete_that_no_column_identifies(files):
    files.source("create table t(id int primary key); insert into t values (1)")
    files.capture(sink={"from": ["q"], "schema": "user_id int, _op text"}, more=component(
        "transform", "q", {"sql": 'select id as user_id from "shop.public.t"', "to": "q"}, None))
    files.rows("q", 1)
    files.source("delete from t")
    wait_for(lambda: "the delete would match no row" in files.weir.log(), SECONDS, "the error")


@full_scenario
def deletes_that_a_schema_would_hide(files):
    files.source("create table t(id int, day date, name text, primary key (id, day));"
                 "insert into t values (1, '2026-01-01', 'a')")
    unwrap = {"type": "ExtractNewRecordState"}
    rewrite = {**unwrap, "delete.tombstone.handling.mode": "rewrite"}
    whole = "id int, day date, _op text"
    sinks = {"half": ({"schema": "id int, _op text"}, "the delete would match no row"),
             "marked": ({"schema": whole, "smt": [rewrite]}, "__deleted text"),
             "first": ({"schema": whole, "smt": [unwrap]}, "the delete would match no row")}
    files.capture(more="".join(files.files({
        "path": f"{{directory}}/out/{name}/{{partition}}-{{offset}}.parquet", **options
    }).replace(".lake", "." + name) for name, (options, _) in sinks.items()))
    for name in sinks:
        files.rows(name, 1)
    files.weir.stop()
    files.weir.start()
    files.source("delete from t")
    for name, (_, text) in sinks.items():
        wait_for(lambda n=name, t=text: t in files.weir.trace(n), SECONDS, name)


@scenario
def line_that_is_not_utf8(files):
    log = files.weir.path("in.log")
    pathlib.Path(log).write_bytes(b"caf\xe9\n")
    files.weir.write(component("source", "log", {"paths": [log], "topic": "lines"}, "file")
                     + files.files({"schema": "message text"}, "lines"))
    files.weir.start()
    assert files.rows("lines", 1) == [{"message": "caf\ufffd"}]
    assert "is not UTF-8" in files.weir.log()


@full_scenario
def sql_over_a_table_without_a_key_warns(files):
    files.source("create table t(n int); alter table t replica identity full;"
                 "insert into t values (1)")
    files.capture(sink={"from": ["q"]}, more=component(
        "transform", "q", {"sql": 'select * from "shop.public.t"', "to": "q"}, None))
    files.rows("q", 1)
    files.source("delete from t")
    wait_for(lambda: "its deletes are left out" in files.weir.log(), SECONDS, "the warning")


@full_scenario
def flat_delete_is_one_row(files):
    files.source("create table t(id int primary key); insert into t values (1)")
    files.capture({"format": "flat"})
    files.rows("shop.public.t", 1)
    files.source("delete from t; insert into t values (2)")
    assert [each["id"] for each in files.rows("shop.public.t", 3)] == [1, 1, 2]


@scenario
def tombstones_before_typed_rows(files):
    files.logs({})
    files.produce(("1", None))
    assert files.rows("events", 1)[0]["_op"] == "d"
    files.until(lambda: "their keys are only in _key" in files.weir.log(), "a warning")
    schema = {"type": "struct", "fields": [{"field": "n", "type": "int32"}]}
    files.produce(("2", {"schema": schema, "payload": {"n": 5}}))
    assert "_value" not in files.tables("events", 2)[1].column_names
    files.has_state("events", "n", "select 5")


@scenario
def fields_are_all_columns(files):
    files.logs({"fields": ["value"]})
    schema = {"type": "struct", "fields": [{"field": "n", "type": "int32"}]}
    files.produce(("1", {"schema": schema, "payload": {"n": 5}}), ("1", None))
    assert files.rows("events", 2) == [{"value": {"n": 5}}, {"value": None}]


@scenario
def keys_that_change_their_text_and_partition(files):
    files.source("create table t (id timestamp primary key, n int);"
                 "insert into t select '2026-01-01'::date + g, g from generate_series(1, 9) g")
    files.capture({"format": "exact"})
    files.rows("shop.public.t", 9)
    admin = AdminClient({"bootstrap.servers": files.weir.address, "log_level": 0})
    admin.create_partitions([NewPartitions("shop.public.t", 3)])["shop.public.t"].result()
    files.crash_weir()
    files.source("update t set n = n + 100 where n > 1")
    files.has_state("shop.public.t", "n", "select n from t order by 1")
    files.source("set timezone = 'UTC'; alter table t alter id type timestamptz;"
                 "delete from t where n = 1; update t set n = n + 10")
    files.has_state("shop.public.t", "n", "select n from t order by 1", "id")
    assert 'key column "id" has changed its type' in files.weir.log()


@scenario
def placeholders_in_untyped_rows(files):
    files.logs({"schema": "n int, doc text, _unchanged text[]"})
    files.produce({"n": 1, "doc": "__debezium_unavailable_value"})
    assert files.rows("events", 1) == [{"n": 1, "doc": None, "_unchanged": ["doc"]}]
    files.produce(({"n": 1}, None))
    assert files.rows("events", 2)[1]["n"] is None, "a tombstone must not look like an update"


@scenario
def names_that_differ_in_case(files):
    files.source('create table t(id int primary key, "_Offset" int, "Name" text, name text);'
                 "insert into t values (1, 50, 'U', 'l')")
    files.capture({"format": "exact"})
    row, = files.rows("shop.public.t", 1)
    assert (row["_Offset"], row["Name"], row["name"]) == (50, "U", "l") and "__offset" in row
    files.until(lambda: "only in case" in files.weir.log(), "a warning")


@scenario
def unchanged_values_and_masks(files):
    files.source(LARGE + """create table t(id int primary key, n int, body bytea, secret text);
        insert into t values (1, 0, large(1)::bytea, 'private')""")

    def sink(name, options):
        path = f"{{directory}}/out/{name}/{{partition}}-{{offset}}.parquet"
        return files.files({"path": path, "tolerance": "all", **options}, "shop.public.t").replace(
            "sink.lake", "sink." + name)
    unwrap = {"type": "ExtractNewRecordState"}
    mask = {"type": "MaskField$Value", "fields": ["secret"]}
    files.capture({"converter": "avro"}, more=Registry().table + "".join((
        sink("unwrapped", {"smt": [unwrap]}), sink("nested", {"fields": ["value"]}),
        sink("listed", {"schema": "id int, body bytea, _op text"}),
        sink("masked", {"smt": [unwrap, mask], "schema": "_value bytea"}))))
    files.rows("listed", 1)
    files.source("update t set n = 1")
    row = files.rows("unwrapped", 2)[1]
    assert (row["body"], row["_unchanged"]) == (None, ["body"])
    row = files.rows("nested", 2)[1]
    assert (row["value"]["body"], row["_unchanged"]) == (None, ["body"])
    files.until(lambda: 'add "_unchanged text[]" to schema' in files.weir.log(), "a bad record")
    assert json.loads(files.rows("masked", 2)[0]["_value"])["secret"] == ""


@scenario
def plain_json(files):
    schema = ('seq bigint, ts timestamp with time zone, "a b" text, context jsonb, tags text[], '
              "price numeric(5,2), absnet text, _offset bigint, _key text")
    files.logs({"schema": schema, "dlq": "dead", "compression": "snappy"})
    files.produce(
        ("k", {"seq": 1, "ts": "2026-01-31T10:00:00.1234567+0100", "a b": 5, "context": "x",
               "tags": ["a", None], "price": 1e2, "other": 1}),
        {"seq": "2", "ts": "2026-01-31 09:00", "context": {"a": [1]}, "tags": [], "price": "-.5"},
        {"seq": 1.5}, {"seq": 2**63}, {"ts": 1769850000}, {"ts": "2026-02-30T00:00:00Z"},
        {"tags": "a"}, {"tags": ["a"], "price": 1000}, '{"seq": ', {"seq": None})
    at = datetime.datetime(2026, 1, 31, 9, tzinfo=datetime.UTC)
    assert [tuple(row.values()) for row in files.rows("events", 3)] == [
        (1, at.replace(microsecond=123456), "5", '"x"', ["a", None], 100, None, 0, "k"),
        (2, at, None, '{"a":[1]}', [], decimal.Decimal("-0.5"), None, 1, None),
        (None,) * 7 + (9, None)]
    assert len(files.records("dead", 7)) == 7
    files.until(lambda: 'no record has had the member "absnet"' in files.weir.log(), "a warning")
    chunk = pyarrow.parquet.read_metadata(files.paths("events")[0]).row_group(0).column(0)
    assert chunk.compression == "SNAPPY"
    files.reload(files.files({}, "events"))
    files.produce(("k", None), "line", {"a": 1}, timestamp=1769850000000)
    assert [tuple(row.values()) for row in files.rows("events", 6)[3:]] == [
        ("events", 0, 10, at, "k", None), ("events", 0, 11, at, None, "line"),
        ("events", 0, 12, at, None, '{"a": 1}')]


@scenario
def nested_schemas(files):
    def struct(**fields):
        return {"type": "struct", "optional": True,
                "fields": [{"field": name, **each} for name, each in fields.items()]}
    number, text = {"type": "int32", "optional": True}, {"type": "string"}
    day = {**number, "name": "org.apache.kafka.connect.data.Date"}
    fields = {"owner": struct(name=text, born=day, scores={"type": "array", "items": number}),
              "grid": {"type": "array", "items": {"type": "array", "items": number}},
              "by_name": {"type": "map", "keys": text, "values": struct(n=number)},
              "by_number": {"type": "map", "keys": number, "values": text}}
    full = {"owner": {"name": "a", "born": 1, "scores": [1, None]}, "grid": [[1, 2], [], [3]],
            "by_name": {"x": {"n": 1}, "y": None}, "by_number": [[1, "one"]]}
    empty = {"owner": None, "grid": [], "by_name": {}, "by_number": []}
    files.logs({})
    files.produce(*({"schema": struct(**fields), "payload": each} for each in (full, empty)),
                  {"schema": struct(owner=struct(age=number)), "payload": {"owner": {"age": 3}}},
                  {"schema": struct(**fields), "payload": empty})
    first, second = files.tables("events", 4)
    assert first.to_pylist() == [
        {**full, "owner": {**full["owner"], "born": datetime.date(1970, 1, 2)},
         "by_name": [("x", {"n": 1}), ("y", None)], "by_number": [(1, "one")]},
        {**empty, "by_name": []}]
    assert second["owner"].to_pylist() == [
        {"name": None, "born": None, "scores": None, "age": 3}, None]


@scenario
def row_groups_under_little_memory(files):
    files.logs({"schema": "n bigint, tags text[], x float8", "memory": "1MiB", "roll.idle": "1h",
                "roll.records": 4000, "path": "{directory}/out/{key}/{partition}-{offset}.parquet"})
    rows = [{"n": n, "tags": [str(n)] * (n % 7), "x": "NaN" if n == 39_990 else n}
            for n in range(40_000)]
    files.produce(*((f"k{row['n'] % 10}", row) for row in rows))
    for key in range(10):
        found = files.rows(f"k{key}", 4000)
        assert [(row["n"], row["tags"]) for row in found] == [
            (row["n"], row["tags"]) for row in rows[key::10]]
        assert pyarrow.parquet.read_metadata(files.paths(f"k{key}")[0]).num_row_groups in (2, 3)
    check_statistics(files.paths("k0")[0])
    assert files.duck("k0", "select n from files where isnan(x)") == [(39_990,)]
    assert files.duck("k0", "select count(*) from files where x < 1e6") == [(3999,)]


@scenario
def first_record_is_corrected(files):
    files.logs({"schema": "n int", "roll.records": 2})
    files.produce({"n": 0.5}, *({"n": n} for n in range(1, 6)))
    wait_for(lambda: "is not an integer" in files.weir.page("/health"), SECONDS, "a bad record")
    files.reload(files.files({"schema": "n float8", "roll.records": 2}, "events"))
    assert sorted(row["n"] for row in files.rows("events", 6)) == [0.5, 1, 2, 3, 4, 5]


@scenario
def check_explains(files):
    for options, code, text in (
            ({"schema": "a bigitn"}, 2, "did you mean bigint?"),
            ({"schema": "a numeric"}, 0, 'column "a" is a numeric without a precision'),
            ({"numeric": "decimal(39,2)"}, 2, "must be string, double, or"),
            ({"path": "{partition}-{offset}.parquet.gz"}, 0, "gets JSON Lines"),
            ({"path": "{partition}-{offset}.jsonl.zstd"}, 0, "is not compressed"),
            ({"path": "out.jsonl", "unfit": "reject"}, 0, "has no effect; it is for Parquet"),
            ({"delimiter": ";"}, 0, "has no effect; it is for formats of text"),
            ({"path": "out.parquet"}, 2, "cannot append to a Parquet file"),
            ({"path": "out.jsonl", "schema": "a int"}, 2, "is only for Parquet")):
        found = files.check(files.files(options))
        assert found[0] == code and text in found[1], found
    for options in ({"path": "out.jsonl"}, {"path": "{partition}-{offset}.csv"}, {}):
        assert "no effect" not in files.check(files.files(options))[1]
    copy = files.weir.path("bin")
    shutil.copytree(os.path.dirname(WEIR), copy, symlinks=True,
                    ignore=shutil.ignore_patterns("lib*.so*", "connector_check", "embedded"))
    done = subprocess.run([f"{copy}/weir", "check", files.weir.file], capture_output=True,
                          text=True, check=False)
    assert done.returncode == 2 and "run tests/setup.sh --with lake &&" in done.stdout + done.stderr


SPARK = """
import json, sys
from pyspark.sql import SparkSession
spark = (SparkSession.builder.master("local[1]").config("spark.ui.enabled", "false")
         .config("spark.driver.bindAddress", "127.0.0.1").config("spark.driver.host", "127.0.0.1")
         .config("spark.sql.session.timeZone", "UTC").getOrCreate())
table = spark.read.parquet(sys.argv[1])
print(json.dumps([dict(table.dtypes), table.where("c8 < -1").toJSON().collect(), table.count()]))
"""


@full_scenario
def spark_reads_them(files):
    python = peer("lake.sh", "--spark")
    create_types(files)(1)
    files.capture({"format": "exact"})
    files.rows("shop.public.t", 3)
    done = subprocess.run([python, "-c", SPARK, files.weir.path("out/shop.public.t")], text=True,
                          stdout=subprocess.PIPE, check=True, cwd=files.weir.directory,
                          env={**os.environ, "SPARK_LOCAL_IP": "127.0.0.1"})
    types, (row,), count = json.loads(done.stdout.splitlines()[-1])
    assert [types[each] for each in ("c8", "c12", "c14", "c19")] == [
        "decimal(38,10)", "timestamp_ntz", "timestamp", "array<decimal(5,1)>"], types
    row = json.loads(row, parse_float=str)
    assert (row["c7"], row["c11"], row["c17"], count) == ("-1.5000", "0001-01-01", [1, None, 3], 3)


main(Files)
