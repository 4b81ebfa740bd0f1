"""Goal: the DDL of one shard keeps the values of another in their common copy, or is a problem.
Method: merge two servers through one topic or two sinks, and migrate one after the other."""
import re
import signal

from mysql_pipeline import ITEMS, main, numbers
from pipeline_process import weir
from postgres_capture import component
from sync_edits import problem, reset
from sync_pair import EVOLVING, scenario

MERGED = {**EVOLVING, "table": "shop.items"}
ROUTER = {"type": "ByLogicalTableRouter", "topic.regex": r"shop\..*\.items",
          "topic.replacement": "shop.items"}


def create_shards(shop, change="do 0", **options):
    """Returns the second server, and the text of its source."""
    east = shop.add_server()
    east.sql(f"create database shop; use shop; {ITEMS} update items set id = id + 100; {change}")
    shop.source(ITEMS)
    shop.capture = {"tables": ["items"], **options}
    return east, component("source", "east", {"dsn": east.dsn(), "format": "exact", **options},
                           "mysql")


def start_two_sinks(shop):
    east, source = create_shards(shop)
    shop.more = (source + shop.sink("copy", MERGED) +
                 shop.sink("east_copy", {**MERGED, "from": ["east.*"]}))
    shop.run()
    shop.expect("select count(*) from shop.items", 6)
    return east


def reports_column(shop, name):
    shop.until(lambda: f"column {name} of table shop.items may have wrong values"
               in shop.weir.page("/health"), "the sink's problem")


@scenario
def a_rename_on_each_shard_keeps_all_values(shop):
    east = start_two_sinks(shop)
    shop.source("alter table items rename column s to t")
    shop.expect("select id from shop.items where t = 'a'", 1)
    east.sql("alter table shop.items rename column s to t")
    shop.expect("select id from shop.items where t = 'a'", 1, 101)
    assert "wrong values" not in shop.weir.page("/health")


@scenario
def a_column_that_one_shard_drops_and_adds_is_a_problem(shop):
    start_two_sinks(shop)
    shop.source("alter table items drop n; insert into items(id) values (4)")
    shop.expect("select count(*) from shop.items", 7)
    shop.restart()
    shop.source("alter table items add n int")
    reports_column(shop, "n")
    for source in "shop", "east":
        assert weir("snapshot", source, "shop.items", "--file", shop.weir.file).returncode == 0
    shop.expect("select n from shop.items where id = 101", 10)
    [statement] = re.findall("UPDATE .*?;", shop.weir.trace("copy"))
    shop.weir.stop()
    shop.target(statement)
    shop.run()
    shop.source("insert into items(id) values (5)")
    shop.expect("select id, n from shop.items where id in (1, 5, 101)",
                (1, None), (5, None), (101, 10))
    assert "wrong values" not in shop.weir.page("/health")


def start_one_topic(shop, east_change="do 0", own_change="do 0"):
    """The second source joins after the first has had its change."""
    east, source = create_shards(shop, east_change, topic="all.{table}")
    shop.more = shop.sink("copy", {**MERGED, "from": ["all.*"]})
    shop.run()
    shop.expect("select count(*) from shop.items", 3)
    shop.source(f"{own_change}; insert into items(id) values (4)")
    shop.expect("select count(*) from shop.items", 4)
    shop.more += source
    shop.run()
    shop.expect("select count(*) from shop.items", 7)
    return east


@scenario
def a_column_that_one_source_of_a_topic_drops_is_a_problem(shop):
    east = start_one_topic(shop)
    shop.source("alter table items drop s; insert into items values (5, 5)")
    shop.expect("select count(*) from shop.items", 8)
    east.sql("insert into shop.items values (104, 4, 'd')")
    reports_column(shop, "s")


@scenario
def a_further_source_with_fewer_columns_is_a_problem(shop):
    start_one_topic(shop, "alter table items drop s")
    shop.source("insert into items values (5, 5, 'e')")
    reports_column(shop, "s")


@scenario
def the_sources_of_a_topic_may_number_columns_differently(shop):
    change = "alter table items add x int after id"
    start_one_topic(shop, change, change)
    shop.expect("select x, n, s from shop.items where id in (1, 101)", *2 * [(None, 10, "a")])


@scenario
def a_source_that_lags_narrows_no_type(shop):
    start_one_topic(shop, "alter table items modify n decimal(14, 2)",
                    "alter table items modify n decimal(16, 4); update items set n = 1.2345")
    shop.expect("select n::text from shop.items where id = 1", "1.2345")


@scenario
def a_type_that_may_lose_the_values_of_a_shard_is_a_problem(shop):
    start_two_sinks(shop)
    shop.source("update items set s = null; alter table items modify s date")
    reports_column(shop, "s")


@scenario
def a_shared_copy_follows_a_wider_type_and_a_new_column(shop):
    east = start_two_sinks(shop)
    for server, key in (shop.server, 1), (east, 101):
        server.sql(f"""alter table items modify n decimal(9, 4), add m int;
            update items set n = 1.2345, m = id where id = {key}""", "shop")
        shop.expect(f"select n::text from shop.items where id = {key}", "1.2345")
    shop.expect("select m from shop.items where m is not null", 1, 101)


def merge_databases(shop, source, sink):
    """Copies shop.items and the empty west.items through one topic."""
    shop.source(ITEMS + "create database west; create table west.items like items")
    shop.cleanup.callback(shop.server.sql, "drop database west")
    shop.capture = {"format": "debezium", "tables": ["*.items"], **source}
    shop.more = shop.sink("copy", {**EVOLVING, **sink})
    shop.run()
    shop.expect("select id from public.items", 1, 2, 3)
    assert not shop.weir.trace("copy")


def reports_equal_keys(shop):
    shop.restart()
    shop.source("insert into west.items values (1, 0, 'z')")
    problem(shop, "copy", "tables of several databases")


@scenario
def two_databases_in_one_topic_do_not_merge_in_silence(shop):
    merge_databases(shop, {"topic": "shop.{table}"}, {})
    shop.reports("shop.items and west.items share the topic")
    reports_equal_keys(shop)


@scenario
def a_sink_that_ignores_the_key_of_a_router_is_a_problem(shop):
    merge_databases(shop, {"smt": [ROUTER]},
                    {"primary.key.mode": "record_key", "primary.key.fields": ["id"]})
    reports_equal_keys(shop)


@scenario
def a_truncate_of_one_shard_is_a_problem_until_a_read(shop):
    router = {**ROUTER, "key.field.name": "shard", "key.field.regex": r"shop\.(.).*",
              "key.field.replacement": "$1"}
    merge_databases(shop, {"smt": [router], "skipped.operations": "none"}, {})
    shop.source("insert into west.items values (1, 0, 'z')")
    shop.expect("select id from public.items", 1, 1, 2, 3)
    assert not shop.weir.trace("copy") and not shop.source_problems()
    shop.source("truncate west.items")
    shop.reports("has also erased the rows", "sink.copy")
    done = weir("snapshot", "shop", "shop.items", "--file", shop.weir.file)
    assert done.returncode == 0, done
    shop.expect("select id from public.items", 1, 2, 3)
    shop.until(lambda: not shop.source_problems(), "the problem has ended")


@scenario
def a_reset_replaces_the_rows_of_all_shards(shop):
    merge_databases(shop, {"smt": [ROUTER]}, {})
    shop.source("insert into west.items values (4, 0, 'z'), (5, 0, 'z')")
    shop.expect("select id from public.items", 1, 2, 3, 4, 5)
    shop.source("set sql_log_bin = 0; delete from west.items where id = 5; set sql_log_bin = 1")
    reset(shop, "shop")
    shop.expect("select id from public.items", 1, 2, 3, 4)
    assert not shop.weir.trace("copy") and not shop.source_problems()


@scenario
def two_truncates_in_one_batch_do_not_hide_an_erasure(shop):
    shop.source("create table other(id int primary key); insert into other values (9)")
    shop.capture = {"format": "debezium", "topic": "shop.all", "skipped.operations": "none"}
    shop.source(ITEMS + "drop table marks")
    shop.more = """[transform.total]
sql = 'select count(*) as n from "shop.all"'
to = "total"
"""
    shop.run()
    with shop.weir.reader(topics={"shop.all"}, keep=False) as reader:
        shop.until(lambda: reader.poll() is not None and reader.count >= 4, "the snapshot")
    shop.weir.stop()
    shop.source("truncate items; truncate items")
    shop.run()
    shop.reports("has also erased the rows")


@scenario
def the_truncate_of_a_new_shard_before_a_large_insert(shop):
    merge_databases(shop, {"smt": [ROUTER], "skipped.operations": "none", "max.batch.size": 100},
                    {})
    shop.cleanup.callback(shop.server.sql, "drop database if exists east")
    shop.weir.process.send_signal(signal.SIGSTOP)
    shop.source(f"""create database east; create table east.items like items;
        insert into east.items(id) values (1); truncate east.items;
        insert into east.items(id) select g from {numbers(1000)}""")
    shop.weir.process.send_signal(signal.SIGCONT)
    shop.reports("has also erased the rows")


@scenario
def a_truncate_spares_a_shard_with_the_same_prefix(shop):
    east, source = create_shards(shop, tables=["items"], **{"topic.prefix": "shop"})
    east.sql(f"set global server_id = {shop.source('select @@server_id')[0][0]}")
    shop.more = source + shop.sink("copy", EVOLVING)
    shop.run()
    shop.expect("select count(*) from shop.items", 6)
    shop.source("truncate items; insert into items(id) values (4)")
    problem(shop, "copy", "several sources")
    shop.expect("select id from shop.items where id > 3", 4, 101, 102, 103)


main()
