#!/usr/bin/env tests/python
"""Goal: the source writes the definitions, truncate events and loading topics that keep a copy
equal, and SQL reads the exact format. Method: real servers; the topics, the cuts and the copy."""
import contextlib
import itertools
import json
import threading

from pipeline_process import weir
from sync_pair import DEBEZIUM, EVOLVING, LARGE, full_scenario, main, scenario


def events(sync, table, operations):
    found = [json.loads(each.value())
             for each in sync.records(f"shop.public.{table}", len(operations))]
    assert "".join(each["op"] for each in found) == operations, [each["op"] for each in found]
    return found


def command(*words):
    done = weir(*words)
    assert done.returncode == 0, done.stderr
    return done.stdout


@contextlib.contextmanager
def writing(sync, statements):
    """Repeats the statements, with a growing number for {n}."""
    stop = threading.Event()

    def work():
        with contextlib.closing(sync.source.connect()) as session:
            for number in itertools.takewhile(lambda _: not stop.wait(0.002), itertools.count(1)):
                session.cursor().execute(statements.format(n=number))
    thread = threading.Thread(target=work)
    thread.start()
    try:
        yield
        assert thread.is_alive()
    finally:
        stop.set()
        thread.join()


@scenario
def definitions_precede_rows(sync):
    sync.source("""create type mood as enum ('a'); create domain moods as mood[];
        create table empty (id int primary key);
        create table t (id int primary key, m moods, n numeric, price money, days date[],
                        grid int[], ratio float8, at timestamptz, span interval, raw bytea);
        insert into t values (1, '{a}', 1.500, -1234.5, '{2024-02-28,null}', '{{1},{2}}', 0.5,
                              '2024-01-31 12:00+00', '1 mon', 'abc')""")
    status, text = sync.check(sync.components(source={"converter": "json_schema"}))
    assert status != 0 and 'needs converter = "auto"' in text, text
    sync.start(EVOLVING, more="""[transform.view]
        sql = 'select id, days, ratio from "shop.public.t"'
        to = "view"\n""")
    events(sync, "empty", "s")
    assert events(sync, "t", "sr")[0]["definition"]["columns"][1] == {
        "name": "m", "attnum": 2, "type": "public.moods", "base": "public.mood[]",
        "enum": "public.mood", "labels": ["a"]}
    selected = """select concat_ws('|', m[1], n * 2, price::numeric, days[1] + 1, grid, ratio * 3,
                                   at + span, length(raw)) as v from """
    shown = command("sql", selected + '"shop.public.t"', "--json",
                    "--bootstrap", sync.weir.address)
    assert json.loads(shown) == {"v": sync.source.value(selected + "t")}, shown
    assert json.loads(sync.records("view", 1)[0].value()) == {
        "id": 1, "days": ["2024-02-28", None], "ratio": 0.5}
    shown = command("tap", "shop.public.t", "--from-beginning", "--count", "1",
                    "--bootstrap", sync.weir.address)
    assert '"n":"1.500"' in shown, shown
    sync.source("alter type mood add value 'b'")
    sync.source("insert into t values (2, '{b}')")
    assert events(sync, "t", "srsc")[2]["definition"]["columns"][1]["labels"] == ["a", "b"]
    sync.source("alter table t add tags text[] default '{x}'; insert into t values (3)")
    assert events(sync, "t", "srscsc")[4]["definition"]["columns"][-1]["missing"] == "{x}"
    sync.source("alter table t alter n type int using id; insert into t values (4)")
    events(sync, "t", "srscscscrrrr")
    sync.equal("t")
    sync.streaming()
    cuts = [json.loads(each.value()) for each in sync.records("weir-cuts", 6)]
    assert (cuts[0]["loading"], cuts[0]["ends"]) == (["shop.public.empty", "shop.public.t"], {})
    retyped = sync.records("shop.public.t", 7)[6].offset()
    cut = next(each for each in cuts if each["ends"].get("shop.public.t", {"0": 0})["0"] > retyped)
    assert cut["loading"] == ["shop.public.t"], cuts


@full_scenario
def busy_tables_are_back_filled(sync):
    sync.source(LARGE + """create table bag (n int); alter table bag replica identity full;
        insert into bag select g % 500 from generate_series(1, 4000) g; analyze bag;
        create table moving (id int primary key, n int, body text);
        insert into moving select g, g, large(g) from generate_series(1, 500) g;
        create table first (id int primary key)""")
    sync.start(source={"tables": ["public.first"]}).streaming()
    with writing(sync, """insert into bag values ({n} % 7); delete from bag where n = {n} * 3 % 500;
            update bag set n = n + 1 where n = {n} * 11 % 500;
            update moving set id = -id where n % 37 = {n} % 37"""):
        sync.reload(sync.components(source={"snapshot.chunk_rows": 100}))
        sync.expect("select count(*) from moving", 500)
        sync.streaming()
    sync.equal("bag", "moving")


@full_scenario
def changes_that_no_row_follows(sync):
    sync.source("""create table t (id int primary key, a int); insert into t values (1, 1), (2, 2);
        create table p (id int primary key) partition by list (id);
        create table p1 partition of p for values in (1);
        create table p2 partition of p for values in (2);
        create table p3 partition of p default; insert into p values (1), (2), (3)""")
    sync.start(EVOLVING, {"publish.via.partition.root": True}).streaming()
    sync.apply("t p", "alter table t rename a to b; alter table t add c int default 5")
    events(sync, "t", "srrs")
    sync.apply("t p", "alter table t alter id type bigint using id + 10; drop table p1",
               "alter table t rename id to k; truncate p2",
               "alter table p add d int default 4; alter table t drop c, add c int default 6",
               "alter table t replica identity full, drop constraint t_pkey; insert into t table t")
    sync.streaming()
    sync.identical("t", "p")


PARTS = """create table p (id int primary key, a text not null) partition by list (id);
    create table p1 partition of p for values in (1, 11); insert into p values (1, 'x');"""
VIA_ROOT = {"publish.via.partition.root": True}


def filled(name, number, kind=""):
    return f"""create {kind} table {name} (id int primary key, a text not null);
        insert into {name} values ({number}, 'x');"""


@full_scenario
def definitions_have_bounds_and_not_null(sync):
    sync.source(PARTS + "create table p2 partition of p default")
    sync.start(EVOLVING, {"columns.mask": ["public.p2.a"]}).streaming()
    first = events(sync, "p1", "sr")[0]["definition"]
    assert first["partition_of"] == {
        "schema": "public", "table": "p", "bound": "FOR VALUES IN (1, 11)"}, first
    assert first["columns"][1]["not_null"], first
    assert "partition_of" not in events(sync, "p2", "s")[0]["definition"]
    sync.source("""alter table p alter a drop not null; insert into p values (11);
                   update p set a = '' where id = 11; alter table p alter a set not null""")
    assert "not_null" not in events(sync, "p1", "srscu")[2]["definition"]["columns"][1]


@full_scenario
def filled_and_attached_in_one_transaction(sync):
    sync.source(PARTS)
    sync.start(EVOLVING, VIA_ROOT | {"tables": ["public.p"]}).streaming()
    sync.apply("p", "create table p4 partition of p for values in (4); insert into p values (4,'')",
               filled("p2", 2) + """alter table p attach partition p2 for values in (2);
        create table mid (like p including all) partition by list (id);
        create table p3 partition of mid default; insert into mid values (3, 'x');
        alter table p attach partition mid for values in (3)""")
    sync.streaming()
    sync.source("update p set a = '' where id = 1")
    events(sync, "p", "srcrru")


@full_scenario
def filled_and_published_in_one_transaction(sync):
    sync.source(PARTS + "create schema stage; create publication own for table p")
    has_schemas = int(sync.source.value("show server_version_num")) >= 150000
    if has_schemas:
        sync.source("create schema s; alter publication own add tables in schema s")
    sync.start(EVOLVING, {"publication.name": "own", "tables": ["public.*", "s.t*"]}).streaming()
    sync.apply("p2 added", filled("p2", 2) + filled("added", 1) + """
        alter table p attach partition p2 default; alter publication own add table added""")
    if has_schemas:
        sync.apply("s.t1 s.t2 s.t3", filled("stage.t1", 1) + filled("s.other", 2) +
                   filled("s.t3", 3, "unlogged") + """alter table stage.t1 set schema s;
                   alter table s.other rename to t2; alter table s.t3 set logged""")


def under_another_name(table, number):
    return f"""alter table {table} rename to away; update away set id = {number};
        alter table away rename to {table};"""


@full_scenario
def renamed_and_back(sync):
    sync.source(PARTS + filled("t", 1))
    sync.start(EVOLVING, VIA_ROOT | {"tables": ["public.p", "public.t"]}).streaming()
    sync.apply("t p", under_another_name("t", 11) + under_another_name("p", 11))
    sync.weir.stop()
    sync.source(under_another_name("t", 3))
    sync.weir.start()
    sync.equal("t")


@full_scenario
def options_change(sync):
    sync.source("""create table t (id text primary key, span interval, a text);
                   insert into t values ('k', '1 mon', 'clear')""")
    masked = {"columns.mask": ["public.t.a"]}
    sync.start(EVOLVING, DEBEZIUM).streaming()
    sync.reload(sync.components(EVOLVING, DEBEZIUM | masked))
    sync.until(lambda: "different column rules" in sync.weir.log(), "the warning")
    sync.reload(sync.components(EVOLVING, masked))
    sync.expect("select span::text, a from t", ("1 mon", "****"))
    sync.reload(sync.components(EVOLVING, {"columns.mask": ["public.t.id"]}))
    sync.expect("select id = 'k', a from t", (False, "clear"))


@full_scenario
def resumed_snapshot(sync):
    """The filter makes the snapshot last long enough to commit a part of `bag`."""
    sync.source("""create table a (id int primary key, n int); insert into a values (1, 1);
        create table bag (n int); alter table bag replica identity full;
        insert into bag select generate_series(1, 9000); analyze bag;
        create table later (n int); alter table later replica identity full""")
    options = {"snapshot.chunk_rows": 200, "snapshot.threads": 1}
    slow = {"snapshot.filter": {"public.bag": "pg_sleep(0.002) is not null"}}
    with writing(sync, """insert into later values ({n}); insert into bag values (-{n});
                          delete from bag where n = {n} * 7"""):
        sync.start(EVOLVING, options | slow)
        sync.expect("select count(*) > 0 from bag", True)
        sync.weir.kill()
        sync.expect("select state from weir.sinks", "loading")
        sync.source("alter table a alter n type bigint using n + 1")
        sync.start(EVOLVING, options).streaming()
        assert sync.target("select n from a") == [(2,)]
    sync.equal("a", "bag", "later")


if __name__ == "__main__":
    main()
