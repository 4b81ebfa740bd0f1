"""Goal: the Postgres sink preserves values and names, creates tables and follows ALTER.
Method: short scenarios between two private servers (sync_pair.py)."""
import os
import re
import signal
import subprocess
import tempfile
from unittest import mock

from postgres_server import Postgres
from sync_follow import wait_for_problem
from sync_pair import DEBEZIUM, EVOLVING, full_scenario, main, scenario
from sync_values import COMMON, EXACT, MOOD, OWN_TYPES, TYPED, Samples

ITEMS = "create table items(id int primary key, a text not null, b int);"
ROWS = "insert into items values (1, 'one', 10), (2, 'two', 20);"


def copy_samples(sync, table, source=None, creates=True):
    sync.both(OWN_TYPES)
    (sync.source if creates else sync.both)(table.create())
    sync.source(table.insert(0))
    sync.start(source=source)
    table.exercise(sync)


@scenario
def exact_values_despite_session_defaults(sync):
    for side, order, style in ((sync.source, "DMY", "sql_standard"),
                               (sync.target, "MDY", "iso_8601")):
        for setting in (f"datestyle = 'SQL, {order}'", f"intervalstyle = {style}",
                        "timezone = 'Asia/Kolkata'", "search_path = nowhere",
                        "extra_float_digits = -3", "bytea_output = escape"):
            side(f"alter database {sync.name} set {setting}")
    copy_samples(sync, Samples("samples", COMMON, TYPED, EXACT))
    sync.identical("samples")


@scenario
def default_format_creates_coarse_types(sync):
    copy_samples(sync, Samples("samples", COMMON), DEBEZIUM)
    types = sync.target.columns("samples")
    assert [types[name] for name in ("date", "bytea", "inet")] == ["date", "bytea", "text"], types
    assert sync.target.key("samples") == sync.source.key("samples")


@full_scenario
def default_format_into_existing_types(sync):
    copy_samples(sync, Samples("samples", COMMON, TYPED), DEBEZIUM, creates=False)


@full_scenario
def connect_schemas_into_existing_types(sync):
    converters = {"converter": "json_schema", "key_converter": "json_schema"}
    copy_samples(sync, Samples("samples", COMMON, TYPED), DEBEZIUM | converters, creates=False)


@full_scenario
def other_modes_of_the_default_format(sync):
    modes = {"decimal.handling.mode": "string", "time.precision.mode": "isostring",
             "interval.handling.mode": "string"}
    copy_samples(sync, Samples("samples", COMMON), DEBEZIUM | modes, creates=False)


@scenario
def keyless_rows_of_every_type(sync):
    table = Samples("samples", COMMON, TYPED, EXACT)
    sync.both(OWN_TYPES)
    sync.source(table.create(key="") + "alter table samples replica identity full;"
                + table.insert(0))
    table.exercise(sync.start())


@scenario
def missing_schemas_and_types(sync):
    sync.source(OWN_TYPES + """create schema sales; create type sales.size as enum ('s', 'it''s');
        create table sales.items(id int primary key, m mood, s sales.size[], d short, e short[],
                                 p pair);
        insert into sales.items values (1, 'sad', '{s}', 'abc', '{a}', '(1,x)');
        create table empty(a int, b text, c int unique, primary key (b, a))""")
    sync.start().equal("sales.items")
    assert sync.target.columns("sales.items") == {
        "id": "integer", "m": "mood", "s": "sales.size[]", "d": "character varying(5)",
        "e": "character varying(5)[]", "p": "text"}
    assert re.search(r" W .*pair", sync.weir.log()), "no warning about the missing type"
    sync.identical("empty")
    sync.expect("select count(*) from pg_indexes where tablename = 'empty'", 1)
    sync.expect("select count(*) from weir.tables", 2)
    sync.source("alter type mood add value 'fine' before 'happy'")
    sync.apply("sales.items", "insert into sales.items values (2, 'fine')")
    sync.expect_same("select enum_range(null::mood)::text, enum_range(null::sales.size)::text")


@scenario
def odd_names(sync):
    tables = ['"Odd; Schema"."a""b\'; drop table x; --"', '"select"', '"größe.x"', "t" * 63,
              '"Case"', '"case"', '"{topic}"']
    sync.source('create schema "Odd; Schema"')
    for table in tables:
        sync.source(f'''create table {table}("Key ""1""" text primary key, "from" int, "a.b" text,
            "$1 %s\\" text, {"c" * 63} int, "☃" int, op text, _topic text, "A" int, a int);
            insert into {table} values ('x''); --', 1, '$1', '\\', 2, 3, 'd', 'mine', 4, 5)''')
    sync.start(EVOLVING).identical(*tables)
    for table in tables:
        sync.source(f'''alter table {table} rename "a.b" to "it's ""new""";
            update {table} set "Key ""1""" = '"', "from" = 2;
            insert into {table} select g from generate_series(1, 600) g''')
    sync.identical(*tables)


@scenario
def full_evolution(sync):
    sync.source(ITEMS + ROWS)
    # Without repairs, only the definition can give the old rows their values.
    sync.start(EVOLVING, {"snapshot.repair": False}).identical("items")
    for number, clause in enumerate((
            "add c varchar(5) default 'it''s'", "add d int[] default '{1,2}'", "rename b to n",
            "alter c type varchar(9)", "drop d", "drop n, add n int", "rename id to key"), 3):
        sync.source(f"alter table items {clause}; insert into items values ({number}, 'x')")
        sync.identical("items")
    sync.target("alter table items add own int default 7")
    sync.apply("items", """alter table items drop n; alter table items rename a to x;
        alter table items rename c to a; alter table items rename x to c;
        insert into items values (20, 'y')""")
    assert set(sync.target.columns("items")) == {"key", "a", "c", "own"}


@full_scenario
def rewritten_tables_are_back_filled(sync):
    sync.source(ITEMS + ROWS)
    sync.start(EVOLVING).identical("items")
    for number, clause in enumerate((
            "alter b type bigint using b * 2", "add r float8 default random()",
            "alter a type int using length(a)", "alter id type bigint",
            "alter b type date using date '2024-01-01' + b::int"), 3):
        sync.source(f"alter table items {clause}; insert into items values ({number}, '5')")
        sync.identical("items")
        sync.streaming()


@full_scenario
def newer_catalog_is_back_filled(sync):
    sync.source(ITEMS + ROWS)
    sync.start(EVOLVING).identical("items")
    sync.streaming()
    sync.weir.stop()
    for number, clause in enumerate(("rename b to c", "add b int default 5", "rename c to d",
                                     "drop b", "add b text default 'new'"), 3):
        sync.source(f"alter table items {clause}; insert into items values ({number}, 'x', 1)")
    sync.weir.start()
    sync.identical("items")


@full_scenario
def another_key_is_back_filled(sync):
    sync.source(ITEMS + ROWS)
    sync.start(EVOLVING).identical("items")
    sync.source("""alter table items drop constraint items_pkey, add primary key (id, a);
        insert into items values (1, 'again', 5)""")
    sync.identical("items")


@full_scenario
def renamed_label_is_back_filled(sync):
    sync.source(MOOD + """create table items(id int primary key, m mood);
        insert into items values (1, 'sad')""")
    sync.start(EVOLVING).identical("items")
    sync.apply("items", """alter type mood rename value 'sad' to 'blue';
        insert into items values (2, 'blue')""")


@full_scenario
def renamed_label_in_a_range_is_back_filled(sync):
    sync.source("""create type e as enum ('a', 'b'); create type e_range as range (subtype = e);
        create table one(id int primary key, v e_range); insert into one values (1, '[a,b]');
        create table many(id int primary key, v e_multirange);
        insert into many values (1, '{[a,b]}')""")
    sync.start(EVOLVING).expect("select v from many", "{[a,b]}")
    sync.source("alter type e rename value 'a' to 'z'")
    sync.expect("select v from one", "[z,b]")
    sync.expect("select v from many", "{[z,b]}")
    sync.verb("verify", 0)


@full_scenario
def a_column_that_parses_the_new_text_is_a_problem(sync):
    types = ("int[]", "jsonb[]", "bytea[]", "uuid", "boolean", "char(5)")
    for at, each in enumerate(types):
        sync.source(f"create table t{at}(id int primary key, a {each})")
    sync.start().streaming()
    for at, each in enumerate(types):
        text = "text[]" if each.endswith("[]") else "text"
        sync.source(f"alter table t{at} alter a type {text}; insert into t{at} values (1)")
    sync.expect("select count(*) from weir.notes where definition->>'difference' ~ 'alters'", 6)
    sync.problem("which rounds or alters")


@full_scenario
def added_and_recreated_tables_are_back_filled(sync):
    sync.source(ITEMS + ROWS + "create table gone(id int primary key); insert into gone values (1)")
    sync.start(EVOLVING).identical("items", "gone")
    sync.source("""drop table gone, items; create table items(b int, id int primary key, z date);
        insert into items values (5, 7, '2024-01-01');
        create table later(id int primary key); insert into later values (1)""")
    sync.identical("items", "later")
    sync.expect("select id from gone", 1)


@full_scenario
def enum_is_created_and_extended_in_one_backlog(sync):
    sync.source(ITEMS + ROWS + MOOD)
    sync.start().streaming()
    sync.weir.ask("PUT", "/connectors/copy/stop")
    sync.source("alter table items add m mood; update items set m = 'sad'")
    sync.captured("items", '"m":"sad"')
    sync.source("alter type mood add value 'fine'")
    sync.source("update items set m = 'fine' where id = 1")
    sync.captured("items", '"m":"fine"')
    sync.weir.ask("PUT", "/connectors/copy/resume")
    sync.identical("items")


@scenario
def basic_evolution_keeps_columns(sync):
    sync.both(ITEMS)
    sync.source(ROWS)
    sync.start().equal("items")
    sync.apply("items", "alter table items drop a, add c int; insert into items values (3, 30, 4)")
    sync.expect("select id, a from items", (1, "one"), (2, "two"), (3, None))


@full_scenario
def default_format_adds_columns(sync):
    sync.source(ITEMS + ROWS)
    sync.start(source=DEBEZIUM).equal("items")
    sync.apply("items", "alter table items add c date; update items set c = '2024-02-03'",
               "alter table items drop a; insert into items values (3)")


@scenario
def no_evolution_prints_the_sql(sync):
    sync.source(ITEMS + ROWS)
    sync.start({"schema.evolution": "none", "dlq": "bad"})
    text = sync.problem("CREATE TABLE")
    assert not sync.target.columns("items")
    sync.run_remedy(text)
    sync.identical("items")
    sync.source("alter table items add c numeric(5,2); update items set c = 1.5")
    sync.run_remedy(sync.problem("ALTER TABLE"))
    sync.identical("items")


@full_scenario
def partitioned_tables_and_masks(sync):
    sync.both("""create table items(id int primary key, pin text) partition by range (id);
        create table low partition of items for values from (0) to (10);
        create table high partition of items default""")
    sync.source("insert into items values (1, 'secret'), (11, 'secret')")
    sync.start(source={"publish.via.partition.root": True, "columns.mask": ["public.items.pin"]})
    sync.streaming()
    sync.source("update items set id = 12 where id = 1")
    sync.expect("select * from items", (11, "****"), (12, "****"))


@full_scenario
def asynchronous_commit_brings_no_early_definition(sync):
    """The catalog shows the new column before the WAL has the row that precedes it."""
    sync.source("create table items(id int primary key)")
    sync.start(EVOLVING).streaming()
    sync.weir.stop()
    writer = sync.source.value("select pid from pg_stat_activity where backend_type = 'walwriter'")
    os.kill(writer, signal.SIGSTOP)
    try:
        sync.source("set synchronous_commit = off; insert into items values (1);"
                    "alter table items add n int default 7; insert into items values (2)")
        sync.weir.start()
        sync.until(lambda: sync.weir.metric("debezium_metrics_Connected"), "the source streams")
    finally:
        os.kill(writer, signal.SIGCONT)
    sync.identical("items")
    assert "DROP COLUMN" not in sync.weir.log()


@scenario
def column_added_during_a_survey_is_not_dropped(sync):
    """A lock on pg_attrdef holds the source between the publication and the columns."""
    sync.source("create table items(id int primary key)")
    sync.start(EVOLVING).streaming()
    sync.weir.stop()
    sync.source("begin; lock pg_attrdef")
    sync.weir.start()
    sync.until(lambda: sync.source("select from pg_locks where not granted"), "the source waits")
    sync.source("alter table items add n int; insert into items values (1, 1); commit")
    sync.apply("items", "insert into items values (2, 2)")
    assert "DROP COLUMN" not in sync.weir.log()


@full_scenario
def money_without_two_decimals_is_a_problem_without_exact(sync):
    with tempfile.TemporaryDirectory() as locales:
        os.chmod(locales, 0o755)
        subprocess.run(["localedef", "-i", "ja_JP", "-f", "UTF-8", locales + "/yen"], check=True)
        with mock.patch.dict(os.environ, LOCPATH=locales), Postgres(lc_monetary="'yen'") as server:
            server.sql("""create domain price as money; create type span as range (subtype = price);
                create table t(id int primary key, m price, s span_multirange)""")
            server.sql("insert into t values (1, 1234)")
            sync.start(source={"dsn": server.dsn()})
            sync.expect("select m::numeric * 100 from t", 1234)
            assert "problems" not in sync.weir.page("/health")
            assert "money (lc_monetary) of m: the source has 0" in sync.verb("cutover", 1)
            sync.reload(sync.components(source={"dsn": server.dsn(), "format": "debezium"}))
            wait_for_problem(sync, "column m of public.t has money with 0 decimals")
            server.sql("alter table t drop m")
            wait_for_problem(sync, "column s of public.t has money with 0 decimals")
            server.sql("drop table t; create table masked(m money primary key)")
            sync.reload(sync.components(source={
                "dsn": server.dsn(), "format": "debezium", "columns.plain_keys": True,
                "columns.distinct_keys": False, "column.mask.with.3.chars": "public.masked.m"}))
            wait_for_problem(sync, "column m of public.masked has money with 0 decimals")


@full_scenario
def an_index_function_that_needs_a_search_path_is_named(sync):
    sync.source("""create function f(int) returns int language sql immutable as 'select $1';
        create function g(int) returns bool language sql immutable as 'select public.f($1) > 0';
        create table t(id int primary key, v int); insert into t values (1, 1)""")
    sync.start().equal("t")
    # Postgres 17 and later do not build an index with the second body.
    sync.source("""create index on t(v) where g(v); create or replace function g(int)
        returns bool language sql immutable as 'select f($1) > 0'""")
    assert re.search('function "g" during inlining.*ALTER FUNCTION', sync.verb("verify", 2))


if __name__ == "__main__":
    main()
