"""Goal: no option, edit, restore or rollback leaves an Iceberg table wrong in silence.
Method: each scenario causes one such case, and expects a refusal or a lasting problem."""
import datetime
import os
import shutil

from iceberg_pipeline import main

# isort: split
import pyarrow
from confluent_kafka.admin import AdminClient, ConfigResource
from pyiceberg.types import StringType

from pipeline_process import weir
from postgres_capture import component
from sync_pair import full_scenario, scenario

PEOPLE = "create table t (id int primary key, ssn text); insert into t values (1, 'secret')"


@scenario
def misspelt_exclusion(lake, entry="SSN"):
    lake.source(PEOPLE)
    lake.capture({"field.exclude.list": [entry]})
    assert f"field.exclude.list has {entry}" in lake.failure()
    assert not lake.rows("t")


@full_scenario
def exclusion_with_the_name_of_the_table(lake):
    misspelt_exclusion(lake, "t.ssn")


@scenario
def column_that_is_replaced_by_a_copy(lake, is_one_transaction=True):
    lake.source("""create table t (id int primary key, d date, r int);
        insert into t values (1, '2026-01-02', 1)""")
    lake.capture({"partition_by": {"public.t": "day(d), bucket(2, r)"}})
    lake.shows("t", lake.source("select id, d, r from t"))
    lake.source("alter table t rename r to region; update t set region = 2")
    lake.until(lambda: "names the column r, which" in lake.weir.log(), "the warning")
    steps = ["alter table t add tmp timestamp", "update t set tmp = d", "alter table t drop d",
             "alter table t rename tmp to d", "insert into t values (2, 2, '2026-01-03')"]
    for each in [";".join(steps)] if is_one_transaction else steps:
        lake.source(each)
    lake.until(lambda: len(lake.rows("t")) == 2, "the insert")
    table = lake.metadata("t")
    names = {each.field_id: each.name for each in table.schema().fields}
    assert sorted(names.values()) == ["d", "d_former_2", "id", "region"], names
    assert [names[each.source_id] for each in table.spec().fields] == ["d", "region"]


@full_scenario
def column_that_is_replaced_in_several_transactions(lake):
    column_that_is_replaced_by_a_copy(lake, False)


@full_scenario
def two_tables_in_one_copy(lake):
    lake.source("""create table a (id int primary key); create table b (id int primary key);
        insert into a values (1); insert into b values (2)""")
    lake.capture({"table": "public.all"}, {"format": "debezium"})
    lake.shows("all", [(1,), (2,)])
    assert "rows with equal keys replace and delete each other" in lake.weir.log()


@scenario
def keys_that_would_be_rounded(lake):
    lake.source("""create table t (id numeric primary key, n int);
        insert into t values (0.1, 1), (9007199254740992, 2)""")
    lake.capture({"numeric": "double"})
    lake.until(lambda: len(lake.rows("t") or ()) == 2, "the load")
    lake.source("insert into t values (9007199254740993, 3)")
    assert "too precise for that type" in lake.failure()


@full_scenario
def edit_of_numeric(lake, row_format="exact"):
    digits = "12345678901234567.891"
    lake.source(f"""create table t(id int primary key, x numeric);
        insert into t values (1, {digits}), (2, 0.1)""")
    source = {"format": row_format}
    lake.capture({"numeric": "double"}, source)
    lake.shows("t", [(1, float(digits)), (2, 0.1)])
    done = weir("verify", "lake", "--file", lake.weir.file)
    assert done.returncode != 0 and "too precise" in done.stdout, done
    lake.may_fail = ("lake",)
    lake.reload(lake.pipeline({"numeric": "string"}, source))
    lake.source("insert into t values (3, 3)")
    assert "undo that edit" in lake.failure()
    lake.reload(lake.pipeline({"numeric": "double"}, source))
    lake.shows("t", [(1, float(digits)), (2, 0.1), (3, 3.0)])
    lake.reload(lake.pipeline({"numeric": "string"}, source))
    lake.verb_output("reset", 0, "--yes")
    lake.shows("t", [(1, digits), (2, "0.1"), (3, "3")])


@full_scenario
def edit_of_numeric_without_definitions(lake):
    edit_of_numeric(lake, "debezium")


@scenario
def timestamp_key_in_a_date_column(lake):
    lake.source("create table t (id timestamp primary key); insert into t values (now())")
    lake.capture({"schema": "id date"})
    assert "too precise for that type" in lake.failure()


@full_scenario
def values_that_the_first_type_would_cut(lake):
    lake.source("""create table t (id int primary key, d date, r real, z int);
        insert into t values (1, '2024-01-01', 1.5, 1)""")
    lake.capture({"primary.key.mode": "record_key", "table": "public.t", "dlq": "dead"},
                 {"format": "flat", "snapshot.repair": False})
    lake.until(lambda: lake.rows("t"), "the load")
    lake.source("""alter table t alter id type text, alter d type timestamp,
            alter r type numeric(12, 2), alter z type text;
        insert into t values ('01', null, null, null), ('3', '2024-01-02 10:30', null, null),
            ('4', null, 1234567.89, null), ('5', null, null, '00710'), ('6', null, 2.5, '7')""")
    lake.until(lambda: len(lake.rows("t")) > 1, "the last row")
    assert sorted((each["id"], each["r"], each["z"]) for each in lake.rows("t")) == [
        (1, 1.5, 1), (6, 2.5, 7)]


@scenario
def column_with_the_name_of_a_partition_field(lake):
    lake.source("create table t (id int primary key, c int); insert into t values (1, 1)")
    lake.capture({"partition_by": {"t": "c"}})
    lake.agree("t")
    lake.source("alter table t alter c type text; update t set id = 2")
    assert "has the name of a partition field" in lake.failure()
    lake.shows("t", [(1, 1)])


@scenario
def restored_topic_stays_refused(lake):
    lake.logs({"schema": "n int"})
    lake.produce({"n": 1})
    lake.shows("default.events", [(1,)])
    lake.weir.stop()
    data = lake.weir.path("data")
    shutil.copytree(data, data + ".backup")
    lake.weir.start()
    lake.produce({"n": 2}, {"n": 3})
    lake.shows("default.events", [(1,), (2,), (3,)])
    lake.weir.stop()
    shutil.rmtree(data)
    os.rename(data + ".backup", data)
    lake.weir.start()
    assert "stored offset 3" in lake.failure()
    lake.produce(*({"n": each} for each in range(10, 15)))
    lake.weir.stop()
    lake.weir.start()
    assert "other records have those offsets now" in lake.failure()


@full_scenario
def rollback_over_a_compacted_topic(lake):
    tables = lake.use_catalog().client()
    lake.source(PEOPLE)
    lake.capture(source={"compact": True})
    lake.agree("t")
    early = lake.snapshots("t")[-1].snapshot_id
    lake.commit("t", "insert into t values (2, null)", "delete from t where id = 1")
    admin = AdminClient({"bootstrap.servers": lake.weir.address})
    topic = ConfigResource("topic", "shop.public.t",
                           {"cleanup.policy": "compact", "delete.retention.ms": "0"})
    admin.alter_configs([topic])[topic].result()
    lake.roll_back(tables, "public.t", early)
    lake.problem("compaction may have removed deletes")


@scenario
def removed_mask_is_a_problem(lake):
    unwrap = {"type": "ExtractNewRecordState"}
    sink = {"primary.key.mode": "record_key", "table": "public.t"}
    source = {"format": "debezium"}
    lake.source(PEOPLE)
    lake.capture({**sink, "smt": [unwrap, {"type": "MaskField$Value", "fields": "ssn",
                                           "replacement": "x"}]}, source)
    lake.shows("t", [(1, "x")])
    lake.reload(lake.pipeline({**sink, "smt": [unwrap]}, source))
    lake.problem("its former `smt`")


@full_scenario
def rollback_ends_the_problem_of_foreign_rows(lake):
    tables = lake.use_catalog().client()
    lake.source(PEOPLE + ", (2, null)")
    lake.capture()
    lake.agree("t")
    early = lake.snapshots("t")[-1].snapshot_id
    lake.commit_beside_sink(lambda: tables.load_table("public.t").delete("id = 2"))
    lake.source("update t set ssn = 'a' where id = 1")
    lake.until(lambda: "weir.problem" in lake.summary("t"), "a snapshot with the problem")
    lake.roll_back(tables, "public.t", early)
    lake.commit("t", "update t set ssn = 'b' where id = 1")
    lake.until(lambda: "weir.problem" not in lake.metadata("t").properties
               and "lake" not in lake.weir.page("/health"), "no problem")


@full_scenario
def column_that_another_engine_drops(lake, adds_it=False, change=""):
    tables = lake.use_catalog().client()
    lake.source(PEOPLE + ", (2, 'other')")
    lake.capture()
    lake.agree("t")
    tables.load_table("public.t").update_schema().delete_column("ssn").commit()
    if adds_it:
        tables.load_table("public.t").update_schema().add_column("ssn", StringType()).commit()
    lake.source(change or "update t set ssn = 'a' where id = 1")
    lake.problem("another program has dropped or renamed its column")
    done = weir("snapshot", "shop", "public.t", "--file", lake.weir.file)
    assert done.returncode == 0, done
    lake.agree("t")
    lake.until(lake.is_healthy, "the problem ends")


@full_scenario
def column_that_another_engine_replaces(lake):
    column_that_another_engine_drops(lake, adds_it=True)


@full_scenario
def dropped_column_that_the_source_renames(lake):
    column_that_another_engine_drops(lake, change="""alter table t rename ssn to code;
        update t set code = 'a' where id = 1""")


@scenario
def key_column_that_another_engine_renames(lake):
    tables = lake.use_catalog().client()
    lake.source(PEOPLE + ", (2, 'other')")
    lake.capture()
    lake.agree("t")
    tables.load_table("public.t").update_schema().rename_column("id", "number").commit()
    lake.source("delete from t where id = 1")
    assert 'renamed its key column "id"' in lake.failure()
    tables.load_table("public.t").update_schema().rename_column("number", "id").commit()
    lake.weir.ask("POST", "/connectors/lake/restart?includeTasks=true")
    lake.agree("t")


@full_scenario
def renamed_key_column_of_keyed_records(lake):
    tables = lake.use_catalog().client()
    lake.logs({"schema": "id int, n int", "primary.key.mode": "record_value",
               "primary.key.fields": ["id"]})
    lake.produce({"id": 1, "n": 1})
    lake.shows("default.events", [(1, 1)])
    tables.load_table("default.events").update_schema().rename_column("id", "number").commit()
    lake.produce({"id": 1, "n": 2})
    assert 'renamed its key column "id"' in lake.failure()


@full_scenario
def key_column_that_is_renamed_without_definitions(lake):
    lake.source(PEOPLE + ", (2, 'other')")
    lake.capture(source={"format": "debezium"})
    lake.agree("t")
    lake.source("alter table t rename id to i; update t set ssn = 'a' where i = 1")
    lake.until(lambda: len(lake.rows("t")) == 4, "the back-fill")
    lake.problem("older rows lack the new key column")
    done = weir("reset", "shop", "--yes", "--file", lake.weir.file)
    assert done.returncode == 0, done
    lake.until(lambda: len(lake.rows("t")) == 2 and lake.is_healthy(), "the new load")


@full_scenario
def reset_of_several_partitions_behind_an_unwrap(lake):
    """The first row's header must not discard the rows that other partitions have brought."""
    lake.source("create table t(id int primary key, n int);"
                "insert into t select g, 0 from generate_series(100, 1, -1) g")
    lake.capture({"primary.key.mode": "record_key", "table": "public.t",
                  "smt": [{"type": "ExtractNewRecordState"}]},
                 {"format": "debezium", "delivery": "at_least_once", "partitions": 4,
                  "skipped.operations": "u"})
    lake.shows("t", [(each, 0) for each in range(1, 101)])
    lake.source("update t set n = 1")
    done = weir("reset", "shop", "--yes", "--file", lake.weir.file)
    assert done.returncode == 0, done
    lake.shows("t", [(each, 1) for each in range(1, 101)])


@full_scenario
def reset_is_a_problem_with_a_table_per_row(lake):
    lake.source("""create table t(id int primary key, kind text);
        insert into t values (1, 'tool'), (2, 'tool')""")
    lake.capture({"primary.key.mode": "record_key", "table": "public.{topic}",
                  "smt": [{"type": "ExtractNewRecordState", "route.by.field": "kind"}]},
                 {"format": "debezium"})
    lake.shows("tool", [(1, "tool"), (2, "tool")])
    assert lake.is_healthy()
    done = weir("reset", "shop", "--yes", "--file", lake.weir.file)
    assert done.returncode == 0, done
    lake.problem("may keep rows that the new snapshot")


def truncate_after_a_restart(lake, other, pattern):
    """`pattern` merges public.t and `other` into public.t."""
    lake.source(f"""create schema shard; create table t(id int primary key);
        create table {other}(like t including all);
        insert into t values (1); insert into {other} values (2)""")
    lake.capture({"table": pattern, "from": ["all"]},
                 {"format": "debezium", "topic": "all", "skipped.operations": "none",
                  "tables": ["public.t", other]})
    lake.shows("t", [(1,), (2,)])
    lake.crash_weir()
    lake.source(f"truncate {other}")
    lake.problem("has also erased the rows .* sink.lake")


@full_scenario
def truncate_of_one_of_two_tables_after_a_restart(lake):
    truncate_after_a_restart(lake, "public.u", "public.t")


@full_scenario
def truncate_of_a_table_merged_by_schema(lake):
    truncate_after_a_restart(lake, "public.u", "{schema}.t")


@full_scenario
def truncate_of_a_table_merged_by_name(lake):
    truncate_after_a_restart(lake, "shard.t", "public.{table}")


@full_scenario
def key_with_fewer_columns(lake):
    def typed(**row):
        fields = [{"field": each, "type": "int32"} for each in row]
        return {"schema": {"type": "struct", "fields": fields}, "payload": row}
    lake.logs({"primary.key.mode": "record_key"})
    lake.produce(*((typed(**key), typed(a=1, b=1)) for key in ({"a": 1, "b": 1}, {"a": 1})))
    lake.until(lambda: 'key lacks the column "b"' in lake.weir.log(), "a warning")


@scenario
def later_column_that_resembles_an_excluded_one(lake):
    lake.source(PEOPLE)
    lake.capture({"field.exclude.list": ["user_name"]})
    lake.commit("t", "update t set id = 2", "alter table t add username text; update t set id = 3")
    lake.crash_weir()
    lake.commit("t", "alter table t add n int; update t set id = 4")


@scenario
def table_of_connect(lake):
    tables = lake.use_catalog().client()
    tables.create_namespace("default")
    schema = pyarrow.schema([("name", pyarrow.string()), ("at", pyarrow.timestamp("us"))])
    table = tables.create_table("default.events", schema, properties={
        "schema.name-mapping.default": '[{"field-id": 1, "names": ["name", "nm"]}]'})
    table.append(pyarrow.table({"name": ["a"], "at": [None]}, schema))
    early = table.current_snapshot().snapshot_id
    lake.logs({"timestamp.offset": "ignore"})
    lake.produce({"nm": "b", "at": "2024-11-13T00:30:00+02:00"})
    lake.shows("default.events", [("a", None), ("b", datetime.datetime(2024, 11, 13, 0, 30))])
    lake.roll_back(tables, "default.events", early)
    lake.produce({"name": "c"})
    lake.problem("before the sink's first commit")


def through_sql(lake, source, *statements, sinks=(), transforms=()):
    """Copies the result of the last statement to `default.q0`, and to `q0` in Postgres."""
    more = "".join(component("transform", f"q{number}",
                             {"sql": each, "to": f"q{number}", **dict(transforms)}, None)
                   for number, each in enumerate(reversed(statements)))
    options = {"from": ["q0"], **dict(sinks)}
    lake.capture(options, source, more + lake.sink("copy", options))


def both_refuse(lake, text):
    lake.may_fail = ("lake", "copy")
    for sink in lake.may_fail:
        lake.until(lambda s=sink: text in lake.weir.trace(s), f"{sink} refuses")


@scenario
def keys_after_stateless_sql(lake, source=(("format", "debezium"),), sinks=()):
    lake.source("""create table t (at timestamp, n numeric(6, 2), b bytea, id int, v int,
        primary key (at, n, b, id)); insert into t
        select '2024-01-01'::timestamp + g * interval '1h', g * 1.5, 'x', g, g
        from generate_series(1, 3) g""")
    through_sql(lake, dict(source), 'select at, n, b, id::bigint as id, v from "shop.public.t"',
                "select * from q1", sinks=sinks)
    for change in ("select", "update t set v = 0 where id = 1; delete from t where id = 2"):
        lake.source(change)
        rows = lake.source("select at, n::text, b, id, v from t order by id")
        lake.until(lambda r=rows: [(each["at"], each["n"], each["v"]) for each in sorted(
            lake.rows("default.q0") or (), key=lambda each: each["id"])] == [
                (each[0], each[1], each[4]) for each in r], "the rows in Iceberg")
        lake.until(lambda r=rows: lake.target.value("select to_regclass('q0')") and lake.target(
            "select at, n::text, b, id, v from q0 order by id") == r, "the rows in Postgres")


@full_scenario
def keys_of_exact_after_stateless_sql(lake):
    keys_after_stateless_sql(lake, {})


@scenario
def key_column_that_sql_hashes(lake, **options):
    lake.source("create table t (email text primary key); insert into t values ('a@x')")
    through_sql(lake, {}, 'select md5(email) as email from "shop.public.t"', **options)
    both_refuse(lake, "select a key with AS _key")


@full_scenario
def hashed_column_in_key_fields(lake):
    key_column_that_sql_hashes(lake, sinks={"primary.key.mode": "record_key",
                                            "primary.key.fields": ["email"]})


@full_scenario
def hashed_key_column_in_events(lake):
    key_column_that_sql_hashes(lake, transforms={"format": "debezium"})


@full_scenario
def timestamp_key_that_a_step_renames(lake):
    lake.source("create table t (k timestamp primary key); insert into t values (now())")
    through_sql(lake, {"format": "debezium"}, 'select k from "shop.public.t"', sinks={"smt": [
        {"type": f"ReplaceField${each}", "renames": "k:at"} for each in ("Key", "Value")]})
    both_refuse(lake, "the units of its times")


@full_scenario
def timestamp_that_joins_the_key(lake):
    lake.source("create table t (id int primary key, k timestamp not null)")
    lake.source("insert into t values (1, '2024-01-01')")
    through_sql(lake, {"format": "debezium"}, 'select * from "shop.public.t"')
    lake.until(lambda: lake.rows("default.q0"), "the load")
    lake.may_fail = ("copy",)  # its table needs a constraint for the new key
    lake.source("alter table t drop constraint t_pkey, add primary key (id, k);"
                "insert into t values (2, '2024-01-02')")
    lake.shows("default.q0", lake.source("select * from t"))


@full_scenario
def keys_of_unwrapped_rows_after_stateless_sql(lake):
    keys_after_stateless_sql(
        lake, {"format": "debezium", "smt": [{"type": "ExtractNewRecordState"}]},
        {"primary.key.mode": "record_key"})


@full_scenario
def key_column_that_a_step_masks(lake):
    lake.source("create table t (email text primary key); insert into t values ('a@x')")
    lake.capture({"primary.key.mode": "record_key"}, {"format": "debezium", "smt": [
        {"type": "ExtractNewRecordState"}, {"type": "MaskField$Value", "fields": "email"}]})
    assert "a mask or step must change both or neither" in lake.failure()


@full_scenario
def properties_that_the_sink_does_not_follow(lake):
    lake.source(PEOPLE)
    options = {"properties": {"write.parquet.compression-codec": "snappy", "format-version": "3"}}
    assert "the sink does not follow it" in lake.check(lake.pipeline(options))[1]
    lake.capture(options)
    lake.agree("t")
    lake.reload(lake.pipeline({"properties": {"gc.enabled": "false"}}))
    lake.until(lambda: "has another value of gc.enabled" in lake.weir.log(), "the warning")
    assert "so it gets deletion vectors" in lake.weir.log()


main()
