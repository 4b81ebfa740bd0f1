"""Goal: a requested read delivers what was asked for, or fails, and ends no problem that remains.
Method: queue, pause and resume requests while the table, its topic or its copy changes."""
import glob
import json
import os

from mysql_pipeline import GATE, ITEMS, main, numbers, only_on
from node import WEIR
from pipeline_process import weir
from postgres_capture import component
from reading import read_to_end
from sync_edits import problem
from sync_pair import EVOLVING, scenario

SIGNALS = "create table signals(id varchar(42) primary key, type varchar(32), data text);"
LACKS_RECORDS = "it lacks the records"


def lake_scenario(function):
    """The Iceberg sink is optional."""
    has_plugin = os.path.exists(os.path.join(os.path.dirname(WEIR), "connectors/iceberg.so"))
    return scenario(function) if has_plugin else function


def signal(name, condition):
    data = {"data-collections": ["shop.items"],
            "additional-conditions": [{"data-collection": "shop.items", "filter": condition}]}
    return f"insert into signals values ('{name}', 'execute-snapshot', '{json.dumps(data)}');"


def request(shop, *flags):
    done = weir("snapshot", "shop", "shop.big", "--no-wait", *flags, "--file", shop.weir.file)
    assert done.returncode == 0, done


@scenario
def a_condition_fails_if_the_table_has_lost_its_key(shop):
    shop.source(ITEMS + SIGNALS)
    shop.capture = {"signal.data.collection": "shop.signals"}
    shop.after_backlog(signal("a", "n >= 20") + "alter table items drop primary key", "items")
    shop.until(lambda: "has lost its key" in shop.weir.log(), "the request fails")
    shop.apply("items", "insert into items(id) values (4)")


@scenario
def a_second_request_does_not_end_the_first(shop):
    shop.source(SIGNALS + "create table filler(id int primary key)")
    shop.capture = {"signal.data.collection": "shop.signals", "snapshot.mode": "no_data"}
    shop.run()
    shop.until(lambda: "streaming from" in shop.weir.log(), "the source has a position")
    shop.settle()
    shop.weir.stop()
    # The first request needs the definition, whose read cannot end within the backlog.
    shop.source(f"set sql_log_bin = 0; {ITEMS} set sql_log_bin = 1;" + signal("a", "n = 20") +
                "".join(f"insert into filler select g + {10000 * each} from {numbers(10000)};"
                        for each in range(6)) + signal("b", "n = 30"))
    shop.run()
    shop.await_events("items", 2)
    shop.until(lambda: shop.ids("items") == [2, 3], "both requests are read")


def pause_midway(shop):
    shop.source("do get_lock('gate', 60)")
    request(shop)
    shop.await_events("big", 700)
    request(shop, "--action", "pause")
    shop.source("do release_lock('gate')")
    shop.settle()


def resume_after(shop, lose_rows, words):
    """Only a whole read ends the problem of the rows that were lost during a pause."""
    def is_reported():
        return words in shop.weir.page("/health")

    pause_midway(shop)
    lose_rows()
    shop.until(is_reported, "the loss is a problem")
    shop.restart()
    shop.until(is_reported, "the problem outlasts a restart")
    request(shop, "--action", "resume")
    shop.until(lambda: 500 in shop.ids("big")[-1:], "the read has ended")
    shop.settle()
    shop.restart()
    shop.settle()
    shop.until(is_reported, "the problem outlasts the rest of the read")
    request(shop)
    shop.until(lambda: not is_reported(), "a whole read ends the problem")


def create_big(shop):
    shop.source(f"""create table big(id int primary key);
        insert into big select g from {numbers(500)}""")
    shop.capture = {"snapshot.chunk_rows": 100, "snapshot.filter": {"shop.big": GATE}}


@scenario
def a_resumed_read_does_not_restore_a_deleted_topic(shop):
    def delete_topic():
        with shop.client() as client:
            client.delete_topics(["shop.shop.big"])
    create_big(shop)
    shop.run()
    shop.await_events("big", 500)
    resume_after(shop, delete_topic, "lacks the rows")


@scenario
def a_resumed_read_does_not_restore_an_emptied_copy(shop):
    def empty_copy():
        shop.apply("big", "insert into big values (0)")
        shop.target("delete from shop.big")
    create_big(shop)
    shop.start_copy("big")
    resume_after(shop, empty_copy, "was emptied")
    shop.equal("big")


@scenario
def a_resumed_read_starts_over_if_the_key_is_gone(shop):
    create_big(shop)
    shop.start_copy("big")
    pause_midway(shop)
    shop.capture = {}  # A table without a key cannot have a filter.
    shop.restart()
    shop.source("alter table big drop primary key")
    shop.until(lambda: shop.events("big", "t"), "the table is read again")
    shop.settle()
    shop.equal("big")
    count = len(shop.events("big"))
    request(shop, "--action", "resume")
    shop.until(lambda: len(shop.events("big")) >= count + 500, "the request has ended")
    shop.apply("big", "insert into big values (0)")


@scenario
def a_condition_has_the_escapes_of_mysql(shop):
    strings = [r"'C:\\dir'", r"'a\nb\t\r\b\Z\0'", r"'it\'s '' \q'", r"'5\%'", r"'\\'"]
    shop.source("create table big(id int primary key, s text); insert into big values " +
                ", ".join(f"({key}, {each})" for key, each in enumerate([*strings, "'5%'"])))
    shop.start_copy("marks")
    shop.await_events("big", 6)
    for each in strings:
        request(shop, "--where", f"s = {each}")
    request(shop, "--where", r"s like '_\%'")
    shop.until(lambda: shop.ids("big") == 2 * list(range(6)), "each request has its row")


@scenario
@only_on("mariadb")  # MySQL accepts the setting only for a new data directory.
def a_signal_table_whose_name_cannot_match_is_reported(shop):
    shop.use_own_server("--lower-case-table-names=1")
    shop.source(SIGNALS)
    shop.capture = {"signal.data.collection": "signals", "dsn": shop.server.dsn(database="")}
    assert "must be DATABASE.TABLE" in shop.check(shop.text())[1]
    shop.capture = {"signal.data.collection": "shop.Signals"}
    shop.run()
    shop.reports("set signal.data.collection to shop.signals")


def add_late_lake(shop, *topics, change="insert into big values (0)"):
    """Trims the topic of `big`, and adds a sink that writes it and these topics to one table."""
    with shop.client() as client:
        assert client.delete_records("shop.shop.big", 0, -1)[0] == 0
    shop.more = component("sink", "lake", {
        "from": ["shop.shop.big", *topics], "table": "lake.big", "commit.every": "100ms",
        "warehouse": shop.weir.path("lake")}, "iceberg")
    shop.run()
    if topics:
        shop.until(lambda: glob.glob(shop.weir.path("lake/**/*.metadata.json"), recursive=True),
                   "the lake has its table")
    shop.source(change)
    shop.until(lambda: LACKS_RECORDS in shop.weir.page("/health"), "the lake's problem")


def outlasts_load(shop):
    """`weir verify` waits until the lake has the end of the load."""
    weir("verify", "lake", "--file", shop.weir.file)
    shop.restart()
    shop.until(lambda: LACKS_RECORDS in shop.weir.page("/health"), "the problem remains")
    request(shop)
    shop.until(lambda: LACKS_RECORDS not in shop.weir.page("/health"), "the problem ends")


@lake_scenario
def a_resumed_read_does_not_complete_a_lake(shop):
    create_big(shop)
    shop.run()
    shop.await_events("big", 500)
    resume_after(shop, lambda: add_late_lake(shop), LACKS_RECORDS)


@lake_scenario
def the_rest_of_a_running_read_does_not_complete_a_lake(shop):
    create_big(shop)
    shop.source("do get_lock('gate', 60)")
    shop.run()
    shop.await_events("big", 200)
    add_late_lake(shop)
    shop.source("do release_lock('gate')")
    outlasts_load(shop)


def start_two_tables(shop):
    create_big(shop)
    shop.capture["format"] = "debezium"  # With `exact`, two topics cannot share a table.
    shop.source("create table small like big; insert into small values (-1)")
    shop.run()
    shop.await_events("big", 500)
    shop.await_events("small", 1)


@lake_scenario
def the_read_of_another_topic_does_not_complete_a_lake(shop):
    start_two_tables(shop)
    add_late_lake(shop, "shop.shop.small", change="delete from big where id = 1")
    assert weir("snapshot", "shop", "shop.small", "--file", shop.weir.file).returncode == 0
    outlasts_load(shop)


@lake_scenario
def only_the_trimmed_topic_of_a_lake_needs_a_read(shop):
    start_two_tables(shop)
    add_late_lake(shop, "shop.shop.small")
    outlasts_load(shop)


@scenario
def the_position_keeps_a_pause_but_not_a_former_hidden_key(shop):
    def positions():
        records = read_to_end(shop.weir.address, "connect-offsets", 1, fetch_wait_max_ms=10)
        return [json.loads(each.value()) for each in records if b'"big"' in each.key()]
    create_big(shop)
    shop.source("alter table big add n int not null; update big set n = id")
    shop.capture.update({"columns.hash": ["big.id"], "columns.hash_salt": "salt"})
    shop.run()
    shop.await_events("big", 500)
    pause_midway(shop)
    assert positions()[-1]["unfinished"]
    shop.source("alter table big drop primary key, add primary key (n)")
    shop.await_events("big", 1200)
    shop.settle()
    paused = [read for each in positions() for read in each.get("reads", []) if read["kind"] == "p"]
    assert paused and not any(each["after"] for each in paused), paused


@scenario
def a_signal_during_a_pause_waits_for_its_end(shop):
    shop.source(ITEMS + SIGNALS + "create table big like items")
    shop.capture = {"signal.data.collection": "shop.signals"}
    data = json.dumps({"data-collections": ["shop.big"]})
    shop.after_backlog(f"""insert into signals values ('a', 'execute-snapshot', '{data}'),
        ('b', 'pause-snapshot', null), ('c', 'log', '{{"message": "paused at {{}}"}}');"""
                       + signal("d", "n = 20"), "items")
    assert "shop.items was requested; it waits" in shop.weir.log()
    assert "paused at binlog.0" in shop.weir.log() and shop.ids("items") == [1, 2, 3]
    shop.source("insert into signals values ('e', 'resume-snapshot', null)")
    shop.until(lambda: shop.ids("items") == [1, 2, 3, 2], "the request is read")


@scenario
def a_waiting_signal_does_not_delay_a_repair(shop):
    shop.source(ITEMS + SIGNALS + "create table big like items")
    shop.capture = {"signal.data.collection": "shop.signals"}
    data = json.dumps({"data-collections": ["shop.big"]})
    shop.after_backlog(f"""insert into signals values ('a', 'execute-snapshot', '{data}'),
        ('b', 'pause-snapshot', null); alter table items drop s, add s varchar(20);"""
                       + signal("c", "n = 20"), "items")


@lake_scenario
def a_read_is_a_problem_if_the_sinks_ignore_the_key(shop):
    shop.source("create table big(id int primary key); insert into big values (1)")
    keyless = {"from": ["shop.shop.big"], "primary.key.mode": "none"}
    shop.more = shop.sink("copy", {**EVOLVING, **keyless}) + component(
        "sink", "lake", {**keyless, "commit.every": "100ms", "warehouse": shop.weir.path("lake")},
        "iceberg")
    shop.run()
    shop.expect("select id from shop.big", 1)
    assert "record key" not in shop.weir.page("/health")
    request(shop)
    for each in "copy", "lake":
        problem(shop, each, "may have repeated .* without their record key")


@lake_scenario
def a_truncate_of_another_source_is_a_problem_for_a_lake(shop):
    east = shop.add_server()
    east.sql(f"create database shop; use shop; {ITEMS} update items set id = id + 10")
    shop.source(ITEMS)
    shop.capture = {"tables": ["items"], "topic": "all.{database}.{table}"}
    shop.more = component("source", "east", {"dsn": east.dsn(), "format": "exact",
                                             **shop.capture}, "mysql")
    shop.more += component("sink", "lake", {"from": ["all.*"], "commit.every": "100ms",
                                            "warehouse": shop.weir.path("lake")}, "iceberg")
    shop.run()
    with shop.weir.reader(topics={"all.shop.items"}, keep=False) as reader:
        shop.until(lambda: reader.poll() is not None and reader.count >= 8, "both snapshots")
    shop.source("truncate items")
    shop.reports("has also erased the rows", "sink.lake")


main()
