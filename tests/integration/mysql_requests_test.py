"""Goal: a requested read delivers what was asked for, or fails, and ends no problem that remains.
Method: queue, pause and resume requests while the table, its topic or its copy changes."""
import json

from mysql_pipeline import GATE, ITEMS, main, numbers
from pipeline_process import weir
from sync_pair import scenario

SIGNALS = "create table signals(id varchar(42) primary key, type varchar(32), data text);"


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


def resume_after(shop, lose_rows, words):
    """Only a whole read ends the problem of the rows that were lost during a pause."""
    def is_reported():
        return words in shop.weir.page("/health")

    shop.source("do get_lock('gate', 60)")
    request(shop)
    shop.await_events("big", 700)
    request(shop, "--action", "pause")
    shop.source("do release_lock('gate')")
    shop.settle()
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


main()
