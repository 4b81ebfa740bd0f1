"""Goal: `weir verify` finds each difference between Postgres and Iceberg tables, and no other.
Method: change Postgres in ways that the source does not capture, or while the sink is writing."""
import glob
import json
import os
import threading

from iceberg_pipeline import main

# isort: split
from lake_types import TEXTS, TYPES, create_types
from postgres_capture import component
from sync_pair import full_scenario, scenario, weir

ITEMS = """create table items (id int primary key, kind text, n int);
    insert into items select g, chr(97 + g % 3), g from generate_series(1, 3000) g;"""


def verify(lake, code, *options):
    done = weir("verify", "lake", "--file", lake.weir.file, *options)
    assert done.returncode == code, (done.returncode, done.stdout[-3000:], done.stderr)
    return done.stdout + done.stderr


def unseen(lake, statements):
    """Runs them while the source skips all changes."""
    with open(lake.weir.file) as running:
        text = running.read()
    lake.weir.stop()
    with open(lake.weir.file, "w") as skipping:
        skipping.write(text.replace("[source.shop]", '[source.shop]\nskipped.operations = "c,u,d"'))
    lake.source(statements)
    (end,), = lake.source("select pg_current_wal_lsn()")
    lake.weir.start()
    lake.until(lambda: lake.source(f"""select 1 from pg_replication_slots
        where slot_name = '{lake.name}' and confirmed_flush_lsn >= '{end}'"""), "they are skipped")
    lake.weir.stop()
    with open(lake.weir.file, "w") as restored:
        restored.write(text)
    lake.weir.start()


def loaded(lake, *tables):
    lake.until(lambda: all(lake.summary(each).get("weir.state") == "streaming" for each in tables),
               f"{tables} are loaded")


def stored(lake):
    return {each: os.stat(each).st_mtime_ns
            for each in glob.glob(lake.warehouse + "/**", recursive=True)}


@scenario
def differences_of_each_kind(lake, sink=None):
    lake.source(ITEMS + """create table empty (id bigint primary key);
        create table bare (a int, b text); alter table bare replica identity full;
        insert into bare values (1, 'x'), (1, 'x'), (1, 'x'), (2, null), (3, '')""")
    lake.capture(sink)
    loaded(lake, "items")
    lake.source("update items set n = 0 where id < 3; delete from items where id = 9")
    text = verify(lake, 0)
    assert "public.items: 2999 rows, 0 differences" in text and "empty: 0 rows" in text, text
    unseen(lake, """insert into items values (4000, 'a', 1); delete from items where id = 5;
        update items set kind = null, n = -1 where id = 7; update bare set b = '' where a = 2;
        delete from bare where ctid in (select ctid from bare where a = 1 limit 2)""")
    text = verify(lake, 1)
    assert sorted(each for each in text.splitlines() if not each.startswith("note: ")) == [
        "public.bare: 3 rows, 3 differences", "public.bare: extra (1,x) (2 times)",
        "public.bare: extra (2,)", "public.bare: missing (2,)",
        "public.empty: 0 rows, 0 differences", "public.items: 2999 rows, 3 differences",
        "public.items: different id=7: kind, n", "public.items: extra id=5",
        "public.items: missing id=4000"], text
    assert {"table": "public.items", "kind": "different", "key": {"id": "7"},
            "columns": ["kind", "n"]} in map(json.loads, verify(lake, 1, "--json").splitlines())
    assert "raise --limit" in verify(lake, 1, "--limit", "1")


@full_scenario
def differences_with_vectors_in_a_catalog(lake):
    lake.use_bucket()
    lake.use_catalog()
    differences_of_each_kind(lake, {"deletes": "vector", "partition_by": {"items": "kind"}})


@scenario
def all_types(lake):
    create_types(lake)(1)
    lake.capture()
    loaded(lake, "t")
    assert verify(lake, 0) == "public.t: 3 rows, 0 differences\n"
    names = [f"c{at}" for at in range(len(TYPES + TEXTS))]
    listed = ", ".join(names)
    unseen(lake, f"update t set ({listed}) = (select {listed} from t where id = 2) where id = 1")
    assert f"different id=1: {listed}\n" in verify(lake, 1)


@full_scenario
def a_lossy_format_is_incomplete(lake):
    create_types(lake)(1)
    lake.source("create table empty (id int primary key); insert into t (id, c21) values (9, 1.50)")
    lake.capture(source={"format": "debezium"})
    text = verify(lake, 2)
    assert "4 rows, 0 differences" in text and "type interval in another form" in text, text
    assert "empty: note: it is empty" in text, text


@full_scenario
def a_log_is_incomplete(lake):
    create_types(lake)(1)
    lake.capture(source={"format": "flat"})
    loaded(lake, "default.shop_public_t")
    assert "as a log of records" in verify(lake, 2)


@full_scenario
def unusual_and_unfit_values(lake):
    lake.source(r"""create type pair as (a int, b text);
        create table t (id int[] primary key, m money, p pair, b bit(3), j json, c char(3),
                        f float8, d date, n numeric(5,2), a int[], x box[], z timetz);
        insert into t values ('{1}', 1.5, (1, 'a b'), '101', '{ "a":  1}', 'a', 'NaN',
            '0044-03-15 BC', 1, '{1}', array[box '(1,1),(0,0)', '(2,2),(0,0)'], '10:00+02')""")
    lake.capture()
    verify(lake, 0)
    lake.source("insert into t (id, d, n, a) values ('{2,3}', 'infinity', 'NaN', '{{1},{2}}')")
    text = verify(lake, 2)
    assert text.count("compared as the nearest") == 3 and "0 differences" in text, text
    unseen(lake, "delete from t where id = '{2,3}'")
    assert "extra id={2,3}" in verify(lake, 1)


@full_scenario
def decimals_in_arrays_of_doubles(lake):
    lake.source("""create table t (id int primary key, a numeric[]);
        insert into t values (1, '{12345678901234567890.123}')""")
    lake.capture({"numeric": "double"})
    loaded(lake, "t")
    assert "keeps its digits" in verify(lake, 2)


@scenario
def masks_and_exclusions(lake):
    lake.source(ITEMS + """create table t (id int primary key, a text);
        insert into t values (1, 'a')""")
    lake.capture({"field.exclude.list": ["n"]},
                 {"column.mask.with.3.chars": "public.items.kind",
                  "column.mask.hash.SHA-256.with.salt.pepper": "public.t.a"})
    text = verify(lake, 2)
    assert "items: 3000 rows, 0 differences" in text and "options leave out n" in text, text
    assert "column a is not compared" in text, text


@full_scenario
def views_are_compared_with_their_sql(lake):
    lake.source(ITEMS)
    sql = 'select kind, sum(n) as total, count(*) as rows from "shop.public.items" group by kind'
    lake.capture(more=component("transform", "kinds", {"sql": sql, "to": "shop.kinds"}, None))
    assert "default.shop_kinds: 3 rows, 0 differences" in verify(lake, 0)
    unseen(lake, "update items set n = 0 where id = 3")
    assert "default.shop_kinds: different kind=a: total" in verify(lake, 1)


@full_scenario
def a_busy_source_has_no_false_difference(lake):
    lake.source(ITEMS)
    lake.capture({"commit.every": "500ms", "deletes": "rewrite"})
    loaded(lake, "items")
    unseen(lake, "update items set n = -1 where id = 1")
    is_done = threading.Event()

    def write():
        count = 0
        while not is_done.wait(0.005):
            count += 1
            lake.source(f"""update items set n = n + 1 where id = {2 + count % 2000};
                insert into items values ({3000 + count}, 'z', 0);
                delete from items where id = {2700 + count}""")
    writer = threading.Thread(target=write)
    writer.start()
    try:
        for _ in range(3):
            text = verify(lake, 1)
            assert "different id=1: n" in text and " 1 difference\n" in text, text
    finally:
        is_done.set()
        writer.join()


@full_scenario
def a_wait_that_is_shorter_than_a_commit(lake):
    lake.source(ITEMS)
    lake.capture({"commit.every": "1h"})
    loaded(lake, "items")
    verify(lake, 0)
    lake.source("delete from items where id = 1")
    assert "commits only every 3600s" in verify(lake, 2, "--wait", "3s")


@full_scenario
def a_stopped_pipeline_is_read_but_not_written(lake):
    lake.source(ITEMS + "create table gone (id int primary key); insert into gone values (1)")
    lake.capture()
    loaded(lake, "items", "gone")
    lake.weir.stop()
    lake.source("""delete from items where id = 1; alter table items add more int;
        drop table gone; create table later (id int primary key)""")
    os.remove(lake.directory("public.items") + "/metadata/version-hint.text")
    before = stored(lake)
    text = verify(lake, 1)
    for each in ("extra id=1", "lacks the column more", "public.gone: extra", "is not running",
                 "has no table public.later"):
        assert each in text, text
    assert stored(lake) == before
    lake.weir.start()


if __name__ == "__main__":
    main()
