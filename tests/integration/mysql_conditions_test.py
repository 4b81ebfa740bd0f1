"""Goal: a filter or condition selects the rows that the user's own sessions would, and their times
stay in UTC. Method: read tables from a server whose zone has daylight saving time."""
import os
from unittest import mock

from mysql_pipeline import GATE, ITEMS, main, numbers
from pipeline_process import weir
from sync_pair import scenario

SECONDS_IN_COPY = "select id, extract(epoch from ts) from shop.{} where isfinite(ts)"


def use_server_in_new_york(shop):
    with mock.patch.dict(os.environ, TZ="America/New_York"):
        shop.use_own_server("--default-time-zone=SYSTEM")


@scenario
def a_filter_has_the_servers_time_zone(shop):
    use_server_in_new_york(shop)
    keys = {"by_id": "id", "by_time": "ts, id", "newest_first": "ts desc, id", "later": "n, ts"}
    # The rows pass through the hour that the clock repeats on that day.
    for name, key in keys.items():
        shop.source(f"""set sql_mode = '';
            create table {name}(id int, n int, ts timestamp(3) not null default 0,
                other timestamp null, primary key ({key}));
            insert into {name} select g, g % 2, from_unixtime(1730610000.25 + 45 * g), null
                from {numbers(400)};
            insert into {name}(id, n, other) values (0, 0, 0)""")
    shop.source("create table whole like by_id; insert into whole select * from by_id")
    condition = "ts < '2024-11-03 03:00'"
    shop.capture = {"snapshot.chunk_rows": 100,
                    "snapshot.filter": {f"shop.{name}": condition for name in keys}}
    shop.start_copy("marks")
    seconds = "select id, unix_timestamp(ts) from {} where id > 0"
    shop.expect(SECONDS_IN_COPY.format("whole"), *shop.source(seconds.format("whole")))
    for name in keys:
        rows = shop.server.sql(
            f"set time_zone = default; {seconds.format(name)} and {condition}", "shop")
        assert len(rows) == 239, len(rows)
        shop.expect(SECONDS_IN_COPY.format(name), *rows)
        shop.expect(f"select id, ts::text, other::text from shop.{name} where other is not null",
                    (0, "-infinity", "-infinity"))
        assert len(shop.events(name)) == 240, name


@scenario
def a_chunk_continues_by_the_index_beside_a_change_of_the_clock(shop):
    use_server_in_new_york(shop)
    # A chunk ends a day after or before the hour that the clock skips, or at the type's limits.
    tables = {"spring": ("ts", 1710120000), "eve": ("ts desc", 1709938000), "first": ("ts", 0),
              "last": ("ts desc", 2147460000), "years": ("n, ts", 1500000000)}
    for name, (key, start) in tables.items():
        step = 864000 if name == "years" else 45
        shop.source(f"""create table {name}(id int, n int, ts timestamp not null,
                primary key ({key}));
            insert into {name} select g, 0, from_unixtime({start} + {step} * g)
                from {numbers(400)}""")
    shop.capture = {"snapshot.chunk_rows": 100,
                    "snapshot.filter": {f"shop.{name}": "id > 0" for name in tables}}
    shop.start_copy("marks")
    for name in tables:
        shop.expect(f"select count(*) from shop.{name}", 400)
        assert len(shop.events(name)) == 400, name
    if not shop.server.is_mariadb:
        [(reads,)] = shop.source("""select count_fetch
            from performance_schema.table_io_waits_summary_by_table where object_name = 'years'""")
        assert reads < 500, reads


@scenario
def a_condition_compares_with_the_local_time(shop):
    use_server_in_new_york(shop)
    shop.source("""set time_zone = default; create table visits(id int primary key, at datetime);
        insert into visits values (1, now()), (2, now() - interval 3 hour)""")
    shop.start_copy("visits")
    done = weir("snapshot", "shop", "shop.visits", "--where", "at > now() - INTERVAL 2 hour",
                "--file", shop.weir.file)
    assert done.returncode == 0, done
    shop.settle()
    assert shop.ids("visits") == [1, 2, 1]
    done = weir("snapshot", "shop", "shop.visits", "--where", "at > now() - interval id hour",
                "--file", shop.weir.file)
    assert done.returncode != 0 and "INTERVAL needs" in done.stderr, done


@scenario
def each_function_of_the_manual_works_in_a_condition(shop):
    shop.source("create table t(id int primary key, s text); insert into t values (1, 'a')")
    shop.start_copy("t")
    calls = """coalesce(s) nullif(id,0) greatest(id,0) least(id,0) abs(id) ceil(id) floor(id)
        mod(id,2) round(id) length(s) char_length(s) lower(s) upper(s) left(s,1) right(s,1)
        substr(s,1) now() date(now()) year(now()) month(now())"""
    condition = " and ".join(f"{each} is not null" for each in calls.split())
    done = weir("snapshot", "shop", "shop.t", "--where", condition, "--file", shop.weir.file)
    assert done.returncode == 0, done
    shop.settle()
    assert shop.ids("t") == [1, 1]


@scenario
def a_swap_under_a_filter_is_a_problem(shop):
    shop.source("create table items(id int primary key); insert into items values (1)")
    shop.capture = {"snapshot.filter": {"shop.items": "id <= 1"}}
    shop.start_copy("items")
    shop.apply("items", "insert into items values (9)")
    shop.source("""create table _items_old like items; insert into _items_old select * from items;
        rename table items to _items_del, _items_old to items""")
    shop.reports("shop.items", "snapshot.filter")
    shop.source("drop table items; create table items(id int primary key)")
    shop.until(lambda: not shop.source_problems(), "the new table has no problem")


@scenario
def a_failed_request_leaves_no_dropped_column(shop):
    shop.source(ITEMS + f"""create table big(id int primary key);
        insert into big select g from {numbers(500)}""")
    shop.capture = {"snapshot.chunk_rows": 100, "snapshot.filter": {"shop.big": GATE}}
    shop.start_copy("items", "big", **{"schema.evolution": "mirror"})
    shop.source("do get_lock('gate', 60)")
    flags = "--no-wait", "--file", shop.weir.file
    assert weir("snapshot", "shop", "shop.big", *flags).returncode == 0
    shop.await_events("big", 700)
    assert weir("snapshot", "shop", "shop.items", "--where", "n > 0", *flags).returncode == 0
    shop.source("alter table items drop n")
    shop.settle()
    shop.source("do release_lock('gate')")
    shop.expect("select column_name from information_schema.columns where table_name = 'items'",
                "id", "s")


main()
