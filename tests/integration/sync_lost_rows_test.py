"""Goal: a topic, a view or a copy that has lost rows is a problem until they are all read again.
Method: short scenarios (sync_pair.py) that stop a load, share a topic, or lose the positions."""
import re

from postgres_capture import component
from sync_edits import (ITEMS, PLAIN, ROUTER, TOPIC, await_idle_slots, other_database, problem,
                        recovers, reset, snapshot, start_items, stopped)
from sync_pair import DEBEZIUM, SECONDS, full_scenario, main

# While the test holds advisory lock 1, a load stops after its first chunk.
GATE = """create function gate(id int) returns boolean language plpgsql set lock_timeout = 0 as
    $$ begin if id > 150 then perform pg_advisory_xact_lock_shared(1); end if; return true; end $$;
    create table items(id int primary key, n int);
    insert into items select generate_series(1, 300)"""
GATED = {**PLAIN, "snapshot.chunk_rows": 100,
         "snapshot.filter": {"public.items": "public.gate(id)"}}


def interrupt_a_load(sync, action, has_first_row):
    sync.source("select pg_advisory_lock(1)")
    snapshot(sync, "shop", "--no-wait")
    sync.until(has_first_row, "the first row of the load")
    snapshot(sync, "shop", "--action", action)
    sync.source("select pg_advisory_unlock(1)")


def start_gated(sync, sink=None):
    sync.source(GATE)
    sync.start(sink, GATED).equal("items")
    sync.streaming()


def emptied_copy_outlasts_an_unfinished_load(sync, action):
    start_gated(sync)
    sync.target("delete from items")
    problem(sync, "copy", "was emptied")
    interrupt_a_load(sync, action, lambda: sync.target("select from items"))
    sync.streaming()
    sync.crash_weir()
    sync.source("insert into items values (400)")
    sync.expect("select id from items where id > 150", 400)
    problem(sync, "copy", "was emptied")
    snapshot(sync, "shop", "--no-wait")
    recovers(sync, "copy")


@full_scenario
def stopped_load_does_not_mend_a_copy(sync):
    emptied_copy_outlasts_an_unfinished_load(sync, "stop")


@full_scenario
def paused_load_does_not_mend_a_copy(sync):
    emptied_copy_outlasts_an_unfinished_load(sync, "pause")


@full_scenario
def resumed_load_does_not_mend_a_loss_during_its_pause(sync):
    start_gated(sync, {"transforms": "r", "transforms.r.type": "RegexRouter",
                       "transforms.r.regex": "shop.*", "transforms.r.replacement": "routed"})
    interrupt_a_load(sync, "pause", lambda: sync.records(TOPIC, 400))
    sync.apply("items", "insert into items values (400)")
    sync.target("delete from items")
    problem(sync, "copy", "was emptied")
    snapshot(sync, "shop", "--action", "resume")
    sync.expect("select id from items where id >= 300", 300, 400)
    sync.streaming()
    assert "was emptied" in sync.weir.trace("copy")
    snapshot(sync, "shop")
    recovers(sync, "copy")


@full_scenario
def stopped_load_does_not_mend_a_deleted_topic(sync):
    sync.source(GATE)
    sync.weir.write(component("source", "shop", {"dsn": sync.source.dsn, "slot.name": sync.name,
                                                 **GATED}))
    sync.weir.start()
    with sync.weir.reader(topics={"connect-offsets"}) as reader:
        reader.until(lambda: any(re.search(rb'"id":[1-9]', each.value() or b"")
                                 for each in reader.of("connect-offsets")), SECONDS, "an id")
    with sync.client() as client:
        assert client.delete_topics([TOPIC]) == {TOPIC: 0}
    problem(sync, "shop", "lacks the rows")
    interrupt_a_load(sync, "stop", lambda: sync.records(TOPIC, 1))
    problem(sync, "shop", "lacks the rows")
    snapshot(sync, "shop")
    sync.until(lambda: not sync.weir.trace("shop"), "no problem")


@full_scenario
def truncate_erases_the_rows_of_another_source(sync):
    start_items(sync, source=DEBEZIUM)
    with other_database(sync) as other:
        sync.reload(sync.components(source=DEBEZIUM) + component(
            "source", "east", {"dsn": other.dsn, **ROUTER}))
        sync.expect("select id from items", 1, 2, 3, 11, 12)
        sync.source("truncate items; insert into items values (4)")
        problem(sync, "shop", "sink.copy may lack them.*weir snapshot east")
        sync.crash_weir()
        problem(sync, "shop", "weir snapshot east")
        snapshot(sync, "east")
        sync.expect("select id from items", 4, 11, 12)
        sync.until(lambda: not sync.weir.trace("shop"), "no problem")


@full_scenario
def truncate_erases_the_rows_of_a_merged_table_in_a_view(sync):
    merged = {**DEBEZIUM, **ROUTER, "transforms.merge.replacement": "shop.all"}
    view = ("[transform.ids]\nsql = 'SELECT count(*) AS n FROM \"shop.all\"'\nto = 'total'\n" +
            sync.sink("total", {"from": ["total"]}))
    sync.source("create table extra(id int primary key, n int); insert into extra values (11)")
    start_items(sync, source=merged)
    sync.source("truncate extra; insert into extra values (12)")
    sync.equal("items", "extra")
    assert not sync.weir.trace("shop")
    sync.reload(sync.components(source=merged) + view)
    problem(sync, "shop", "transform.ids may lack them.*weir snapshot shop")
    snapshot(sync, "shop")
    sync.expect("select n from total", 4)
    sync.until(lambda: not sync.weir.trace("shop"), "no problem")


@full_scenario
def source_that_has_lost_all_positions_doubts_its_topic(sync):
    start_items(sync, source=PLAIN)
    with stopped(sync, "shop"):
        with sync.weir.reader(topics={"connect-offsets"}) as reader:
            def keys():
                return {each.key() for each in reader.of("connect-offsets")}
            reader.until(lambda: len(keys()) >= 5, SECONDS, "the partitions of the source")
            sync.produce(*((each, None) for each in keys()), topic="connect-offsets")
        await_idle_slots(sync)
        sync.source(f"select pg_drop_replication_slot('{sync.name}')")
        sync.source("delete from items where id = 1")
    problem(sync, "shop", "had records before.*weir reset shop")
    reset(sync, "shop")
    recovers(sync, "shop")


@full_scenario
def sink_with_a_topic_per_row_notices_a_reset(sync):
    spreads = {"table": "${topic}", "insert.mode": "upsert", "transforms": "u",
               "transforms.u.type": "ExtractNewRecordState", "transforms.u.route.by.field": "kind"}
    sync.source("""create table items(id int primary key, kind text);
        insert into items values (1, 'tool'), (2, 'tool')""")
    sync.start(spreads, PLAIN).expect("select id from tool", 1, 2)
    with stopped(sync, "shop"):
        sync.source("delete from items where id = 1")
        reset(sync, "shop")
    problem(sync, "copy", "may keep rows.*delete the topics and reset their source")
    with stopped(sync, "shop"), sync.client() as client:
        assert client.delete_topics([TOPIC]) == {TOPIC: 0}
        reset(sync, "shop")
    reset(sync, "copy")
    sync.source("insert into items values (4, 'tool')")
    sync.expect("select id from tool", 2, 4)
    assert not sync.weir.trace("copy")


@full_scenario
def pattern_that_matches_the_topic_of_a_former_router_is_a_problem(sync):
    start_items(sync, source=PLAIN)
    moved = {**PLAIN, **ROUTER, "transforms.merge.replacement": "shop.moved.$1"}
    sync.reload(sync.components(source=moved))
    problem(sync, "shop", "weir snapshot shop")
    snapshot(sync, "shop")
    problem(sync, "shop", "now has another topic.*leave that topic out")
    sync.reload(sync.components({"from": ["shop.moved.*"]}, moved))
    reset(sync, "copy")
    recovers(sync, "shop")


@full_scenario
def table_that_a_router_moves_back_needs_a_reset(sync):
    start_items(sync, {"from": [TOPIC]}, PLAIN)
    moved = {**PLAIN, **ROUTER, "transforms.merge.replacement": "moved.$1"}
    sync.reload(sync.components({"from": [TOPIC]}, moved))
    sync.source("delete from items where id = 1")
    sync.records("moved.public.items", 1)
    sync.reload(sync.components({"from": [TOPIC]}, PLAIN))
    problem(sync, "shop", "had records before.*weir reset shop")
    reset(sync, "shop")
    recovers(sync, "shop")


@full_scenario
def topic_that_a_merged_table_has_left_needs_a_reset(sync):
    sync.source("create table extra(id int primary key, n int); insert into extra values (11)")
    start_items(sync, source={**PLAIN, **ROUTER, "transforms.merge.replacement": TOPIC})
    sync.reload(sync.components(source=PLAIN))
    problem(sync, "shop", f"{TOPIC} had records.*routed elsewhere.*weir reset shop")
    reset(sync, "shop")
    recovers(sync, "shop")


@full_scenario
def copy_that_moves_to_another_view_reports_the_rows_of_the_first(sync):
    def file(topic):
        views = (component("transform", name, {"sql": 'SELECT id, count(*) AS n FROM "shop.public.'
                                               f'items" WHERE id > {low} GROUP BY id', "to": name},
                           None) for name, low in (("blue", 0), ("green", 1)))
        return sync.components({"from": [topic], "table": "report"}, PLAIN) + "".join(views)
    sync.source(ITEMS)
    sync.weir.write(file("blue"))
    sync.weir.start()
    sync.expect("select id from report", 1, 2, 3)
    sync.reload(file("green"))
    problem(sync, "copy", "no longer reads.*weir reset copy")
    reset(sync, "copy")
    sync.expect("select id from report", 2, 3)
    assert not sync.weir.trace("copy")


@full_scenario
def sink_with_a_router_notices_a_dropped_copy(sync):
    start_items(sync, ROUTER | {"transforms.merge.replacement": "routed.$1"}, PLAIN)
    sync.streaming()
    with stopped(sync, "copy"):
        sync.target("drop table items")
    problem(sync, "copy", "was emptied or replaced.*weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


if __name__ == "__main__":
    main()
