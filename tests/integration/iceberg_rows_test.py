"""Goal: Iceberg tables equal captured tables and views, and logs are appended once. Method: change
Postgres, and compare it with what DuckDB and pyiceberg read."""
import datetime
import decimal
import math

from iceberg_pipeline import READERS, bag, main

# isort: split
from iceberg_readers import java_reader, pyiceberg_rows
from lake_types import TEXTS, TYPES, create_types
from postgres_capture import component
from sync_pair import LARGE, exchange, full_scenario, scenario

ITEMS = """create table items (id int primary key, kind text, n int);
    insert into items select g, chr(97 + g % 3), g from generate_series(1, 9) g;"""


@scenario
def changes_of_every_kind(lake, sink=None, source=None):
    lake.source(ITEMS + """create table empty (id bigint primary key);
        create table bare (a int, b text); alter table bare replica identity full;
        insert into bare values (1, 'x'), (1, 'x'), (2, null)""")
    lake.capture(sink, source)
    lake.agree("items", "bare", *([] if source else ["empty"]))
    assert lake.metadata("items").schema().identifier_field_names() == {"id"}
    lake.commit("items bare", "update items set n = 0 where id < 3; delete from items where id = 9;"
                "delete from bare where ctid = (select min(ctid) from bare); update bare set a = 3",
                exchange("items", "id", 1, 4, 0) + "update items set kind = null where id = 5")
    lake.crash_weir()
    lake.commit("items bare", "delete from bare where b is null; update items set n = n + 1",
                "truncate items, bare; insert into items values (1, 'z', 1)")
    assert lake.is_healthy()


@scenario
def changes_as_vectors_in_partitions(lake):
    lake.use_catalog()
    changes_of_every_kind(lake, {"deletes": "vector",
                                 "partition_by": {"public.items": "kind, bucket(2, id)"}})
    assert lake.metadata("items").format_version == 3


@scenario
def changes_of_debezium_by_rewriting(lake):
    changes_of_every_kind(lake, {"deletes": "rewrite"},
                          {"format": "debezium", "skipped.operations": "none", "partitions": 3})
    assert {each.summary["total-delete-files"] for each in lake.snapshots("items")} == {"0"}


@scenario
def unchanged_large_values(lake, **source):
    lake.source(LARGE + """create table docs (id int primary key, n int, a text, b text);
        insert into docs select g, g, large(g), large(-g) from generate_series(1, 30) g""")
    lake.capture({"partition_by": {"*": "truncate(10, n)"}, "memory": "1MiB"}, source)
    lake.agree("docs")
    lake.commit("docs", "update docs set n = n + 7", exchange("docs", "id", 1, 2, 0),
                "update docs set a = large(99) where id = 3; update docs set n = 0 where id = 3;"
                "insert into docs values (40, 1, large(40), null);"
                "update docs set id = 41 where id = 40; update docs set b = 'x' where id > 28")
    lake.crash_weir()
    lake.commit("docs", "update docs set id = id + 100")


@full_scenario
def placeholders_of_debezium(lake):
    unchanged_large_values(lake, format="debezium")


@scenario
def types_and_their_bounds(lake, partitions="", readers=READERS):
    create_types(lake)(1)
    lake.capture({"partition_by": {"*": partitions}})
    names = [f"c{index}" for index in range(len(TYPES) + len(TEXTS))]
    cells = names[:len(TYPES)] + [f"{each}::text" for each in names[len(TYPES):]]
    cells[3] += "::float8"
    cells[-1] = f"abbrev({names[-1]})"
    query = f"select id, {', '.join(cells)} from t"
    lake.shows("t", lake.source(query))
    flat = [name for name, kind in lake.columns("t").items() if not kind.startswith("list")]
    # Wrong bounds and partitions hide rows only from filters.
    for row in lake.rows("t"):
        for name, value in ((each, row[each]) for each in flat):
            for read in readers:
                if (read, value) == (pyiceberg_rows, -math.inf):
                    continue  # it takes that literal for one that no float can equal
                assert row["id"] in [each["id"] for each in lake.rows(
                    "t", read, where=(name, "=", value))], (read.__name__, name, value)
    lake.crash_weir()
    lake.source("update t set id = id + 10")
    lake.shows("t", lake.source(query))


@full_scenario
def partitions_of_every_type(lake):
    """DuckDB fails on a filter for a negative decimal that is truncated."""
    with java_reader() as java:
        types_and_their_bounds(
            lake, "c0, bucket(7, c1), truncate(1000, c2), c5, bucket(5, c8), truncate(50, c10), "
            "month(c11), hour(c12), c13, day(c14), bucket(3, c15), truncate(1, c16)",
            (java, pyiceberg_rows))


@scenario
def columns_follow_their_table(lake):
    lake.use_catalog()
    lake.source("""create table t (id int primary key, a int, b text, f real, d numeric(5,2),
        ts timestamp); insert into t values (1, 1, 'x', 0.5, 1.25, '2026-01-31'),
        (2, 2, '7', 1, 2, null)""")
    lake.capture({"partition_by": {"t": "bucket(2, id), day(ts)"}})
    lake.agree("t")
    ids = {each.name: each.field_id for each in lake.metadata("t").schema().fields}
    lake.commit("t", "alter table t rename a to c; update t set f = 2 where id = 1",
                "alter table t add e int[] default '{1,NULL}', add g text",
                "alter table t alter id type bigint, alter f type float8,"
                "alter d type numeric(20,2)",
                "alter table t drop b; alter table t add b int; update t set b = 5 where id = 2",
                "alter table t alter c type text using 'n' || c")
    lake.crash_weir()
    lake.commit("t", "alter table t drop constraint t_pkey, add primary key (c);"
                "update t set id = 9")
    fields = {each.name: each.field_id for each in lake.metadata("t").schema().fields}
    assert (fields["id"], fields["d"]) == (ids["id"], ids["d"]) and fields["b"] > max(ids.values())
    assert lake.columns("t")["d"] == "decimal(20, 2)"
    # Postgres rewrites no row for this, so no back-fill follows.
    lake.source("alter table t alter ts type timestamptz; insert into t values (3, 'new')")
    lake.source("update t set ts = '2026-02-01Z' where c = 'new'; alter table t add tmp int;"
                "update t set tmp = 1 where c = 'n1'; alter table t drop tmp")
    lake.until(lambda: len(lake.rows("t")) == 3, "the new row")
    lake.crash_weir()
    lake.source("alter table t add later text; insert into t values (4, 'last')")
    lake.until(lambda: len(lake.rows("t")) == 4, "the last row")
    assert {each["later"] for each in lake.rows("t")} == {None}
    assert bag((each["c"], each["ts"]) for each in lake.rows("t")) == bag(
        lake.source("select c, ts from t"))
    assert lake.is_healthy()


@scenario
def evolution_can_wait_or_keep(lake):
    tables = lake.use_catalog().client()
    lake.source(ITEMS)
    lake.capture({"schema.evolution": "none"})
    lake.agree("items")
    lake.source("alter table items rename n to m; update items set m = 0 where id = 1")
    lake.problem("rename column n to m")
    with tables.load_table("public.items").update_schema() as update:
        update.rename_column("n", "m")
    lake.agree("items")
    lake.reload(lake.pipeline({"schema.evolution": "basic"}))
    lake.source("alter table items drop kind; delete from items where id > 2;"
                "update items set m = 5 where id = 1")
    lake.shows("items", [(1, None, 5), (2, "c", 2)])


@scenario
def a_rename_without_definitions_is_a_problem(lake):
    lake.source(ITEMS)
    lake.capture(source={"format": "debezium"})
    lake.agree("items")
    lake.source("alter table items rename n to m; update items set m = 0 where id = 1")
    lake.problem("was renamed")
    lake.crash_weir()
    lake.problem("was renamed")
    lake.weir.ask("POST", "/connectors/shop/snapshot", {"tables": ["public.items"]})
    lake.shows("items", lake.source("select id, kind, null, m from items"))
    lake.until(lambda: "was renamed" not in lake.weir.page("/health"), "the problem ends")


@full_scenario
def keys_from_values_and_keys_with_nulls(lake):
    lake.source("""create table t (id int primary key, code text);
        alter table t replica identity full; insert into t values (1, 'a'), (2, null), (3, null)""")
    changes = ("update t set code = 'b' where id = 2", "update t set code = null where id = 1",
               "delete from t where id = 3", "delete from t where id = 2; update t set id = 5")
    lake.capture({"primary.key.mode": "record_value", "primary.key.fields": ["code"]},
                 more=lake.lake({"table": "other.{table}"}, "other"),
                 source={"message.key.columns": "public.t:code"})
    for each in ("select", *changes):
        lake.commit("t", each)
        lake.shows("other.t", lake.source("select * from t"))


@scenario
def excluded_columns(lake):
    lake.source(ITEMS)
    lake.capture({"field.exclude.list": ["n"]})
    lake.shows("items", lake.source("select id, kind from items"))
    lake.source("alter table items rename n to m; update items set m = 0 where id = 1")
    assert 'the excluded column "n" was renamed to "m"' in lake.failure()
    lake.reload(lake.pipeline())
    lake.problem("which the options had left out")
    lake.weir.ask("POST", "/connectors/shop/snapshot", {"tables": ["public.items"]})
    lake.agree("items")
    lake.until(lambda: "left out" not in lake.weir.page("/health"), "the problem ends")


@scenario
def views_are_tables(lake):
    days = "select day, sum(price) as total from t group by day"
    lake.source("""create table t (id int primary key, day date, price numeric(5,2));
        insert into t values (1, '2026-01-01', 1.5), (2, '2026-01-02', 2), (3, null, 3)""")
    more = component("transform", "days", {"sql": days.replace("from t", 'from "shop.public.t"'),
                                           "to": "shop.days"}, None)
    lake.capture({"numeric": "decimal(12,2)"}, more=more)
    lake.shows("default.shop_days", lake.source(days))
    lake.crash_weir()
    for each in ("delete from t where id = 2", "update t set day = '2026-01-01' where id = 3"):
        lake.source(each)
        lake.shows("default.shop_days", lake.source(days))


@full_scenario
def json_null_of_a_view(lake):
    lake.source("""create table t (id int primary key, doc jsonb);
        insert into t values (1, '{"a": null}'), (2, '{}')""")
    lake.capture(more=component("transform", "a", {
        "sql": """select id, doc->'a' as a from "shop.public.t" """, "to": "shop.a"}, None))
    lake.shows("default.shop_a", [(1, "null"), (2, None)])


@scenario
def logs_are_appended(lake):
    lake.use_bucket()
    lake.logs({"schema": "seq bigint, ts timestamptz, context jsonb, price numeric(5,2), "
                         "_offset bigint",
               "table": "app.logs.{topic}", "partition_by": {"*": "day(ts)"}, "dlq": "dead"})
    lake.produce({"seq": 1, "ts": "1969-12-31T23:00:00Z", "context": "x", "price": 1.5},
                 {"seq": 1.5}, {"seq": 2, "context": {"a": 1}})
    before = datetime.datetime(1969, 12, 31, 23, tzinfo=datetime.UTC)
    rows = [(1, before, '"x"', decimal.Decimal("1.5"), 0), (2, None, '{"a":1}', None, 2)]
    lake.shows("app.logs.events", rows)
    lake.crash_weir()
    lake.produce({"seq": 3, "context": "y"})
    lake.shows("app.logs.events", [*rows, (3, None, '"y"', None, 3)])
    assert len(lake.rows("app.logs.events", where=("ts", "<=", before))) == 1
    assert len(lake.records("dead", 1)) == 1


@scenario
def nested_records_by_key(lake):
    def struct(**fields):
        return {"type": "struct", "optional": True,
                "fields": [{"field": name, **each} for name, each in fields.items()]}
    number, text = {"type": "int32", "optional": True}, {"type": "string"}
    first = struct(id=number, pets={"type": "array", "optional": True, "items": struct(name=text)},
                   scores={"type": "map", "optional": True, "keys": text, "values": number})
    second = struct(id=number, pets={"type": "array", "items": struct(name=text, age=number)})
    lake.logs({"primary.key.mode": "record_key", "compaction.files": 2})
    lake.produce(*(({"id": n}, {"schema": first, "payload": {"id": n, "pets": pets, "scores": of}})
                   for n, pets, of in ((1, [{"name": "a"}, None], {"x": 1, "y": None}),
                                        (2, [], {}), (3, None, None), (4, None, None))))
    lake.until(lambda: len(lake.rows("default.events") or []) == 4, "the first rows")
    lake.produce(({"id": 5}, {"schema": second,
                              "payload": {"id": 5, "pets": [{"name": "b", "age": 3}]}}),
                 ({"id": 4}, None))
    lake.until(lambda: lake.summary("default.events")["operation"] == "replace", "a merge")
    # pyiceberg reads a null list of structs as an empty one.
    lake.shows("default.events", [(1, [("a", None), None], [("x", 1), ("y", None)]), (2, [], []),
                                  (3, None, None), (5, [("b", 3)], None)], READERS[:1])


main()
