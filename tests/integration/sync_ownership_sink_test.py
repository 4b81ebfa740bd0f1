"""Goal: after an edit, a reset or a loss at a Postgres sink, its copy equals the source, or a
problem names a remedy that makes it so; and a sink leaves alone the rows of other writers.
Method: short scenarios (sync_pair.py) that compare the copy with the source's own tables."""
import contextlib

from node import wait_for
from postgres_capture import component
from sync_edits import (ITEMS, PLAIN, TOPIC, await_idle_slots, other_database, problem, recovers,
                        refused_reset, reset, snapshot, start_items, stopped)
from sync_pair import SECONDS, full_scenario, main, scenario


@full_scenario
def copy_reports_the_rows_of_a_topic_that_it_no_longer_reads(sync):
    start_items(sync, source=PLAIN)
    sync.reload(component("source", "shop", {"dsn": sync.source.dsn, "slot.name": sync.name}))
    sync.source("delete from items where id = 1")
    sync.records(TOPIC, 4)
    sync.reload(sync.components({"from": ["next.*"]}, {**PLAIN, "topic.prefix": "next"}))
    problem(sync, "copy", "no longer reads.*weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def rewritten_former_rows_stay_a_problem_until_a_load_finds_none(sync):
    start_items(sync, source=PLAIN)
    sync.reload(component("source", "shop", {"dsn": sync.source.dsn, "slot.name": sync.name}))
    sync.source("delete from items where id = 1")
    sync.records(TOPIC, 4)
    sync.reload(sync.components({"from": ["next.*"]}, {**PLAIN, "topic.prefix": "next"}))
    problem(sync, "copy", "no longer reads")
    sync.target("update items set n = n")
    sync.crash_weir()
    sync.source("insert into items values (4)")
    sync.expect("select id from items", 1, 2, 3, 4)
    assert "no longer reads" in sync.weir.trace("copy")
    sync.target("delete from items where id = 1")
    snapshot(sync, "shop")
    recovers(sync, "copy")


@full_scenario
def reset_remembers_the_table_that_the_sink_has_left(sync):
    start_items(sync, source=PLAIN)
    sync.reload(sync.components({"table": "other"}, PLAIN))
    problem(sync, "copy", "public.other was emptied or replaced")
    reset(sync, "copy")
    sync.source("delete from items where id = 1")
    sync.expect("select id from other", 2, 3)
    assert not sync.weir.trace("copy")
    sync.reload(sync.components(source=PLAIN))
    problem(sync, "copy", "wrote to another table.*weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def exact_source_with_a_new_prefix_is_no_second_writer(sync):
    source = {"topic": "shop.${schema}.${table}"}
    start_items(sync, source=source)
    sync.reload(sync.components(source=source | {"topic.prefix": "next"}))
    sync.apply("items", "alter table items add a int; insert into items values (4)")
    sync.apply("items", "truncate items; insert into items values (5)")
    assert not sync.weir.trace("copy")


@full_scenario
def plan_of_a_reset_does_not_take_the_sink_for_another(sync):
    start_items(sync)
    sync.reload(sync.components({"state_schema": "apart"}))
    sync.expect("select distinct sink from apart.notes where topic > ''", "copy")
    assert "3 rows of table public.items are deleted" in reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def copy_that_is_right_after_a_new_prefix_has_no_problem(sync):
    start_items(sync, source=PLAIN)
    sync.reload(sync.components({"from": ["next.*"]}, {**PLAIN, "topic.prefix": "next"}))
    sync.records("next.public.items", 3)
    sync.apply("items", "delete from items where id = 1")
    sync.expect("select definition->>'former_before_xid', definition->>'written' from weir.notes "
                "where topic > ''", (None, "true"), (None, "false"))
    sync.crash_weir()
    # The former topic no longer counts as a second writer of the table.
    with stopped(sync, "shop"):
        sync.source("delete from items where id = 2")
        reset(sync, "shop")
    sync.equal("items")
    assert not sync.weir.trace("copy")


@full_scenario
def return_to_a_table_is_a_problem_only_if_it_missed_changes(sync):
    start_items(sync, source=PLAIN)
    sync.reload(sync.components({"table": "empty"}, PLAIN))
    problem(sync, "copy", "public.empty was emptied or replaced")
    sync.reload(sync.components(source=PLAIN))
    sync.apply("items", "insert into items values (4)")
    assert not sync.weir.trace("copy")
    sync.target("create table other(like items including all); insert into other table items")
    sync.reload(sync.components({"table": "other"}, PLAIN))
    sync.source("delete from items where id = 1")
    sync.expect("select id from other", 2, 3, 4)
    assert not sync.weir.trace("copy")
    sync.reload(sync.components(source=PLAIN))
    problem(sync, "copy", "wrote to another table.*weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def truncate_of_one_exact_source_keeps_the_rows_of_another(sync):
    start_items(sync)
    # A table that replaces another one is no second writer.
    sync.apply("items", "drop table items;" + ITEMS + "delete from items where id = 3")
    sync.apply("items", "truncate items; insert into items values (1), (2), (3)")
    assert not sync.weir.trace("copy")
    with other_database(sync) as other:
        sync.reload(sync.components() + component(
            "source", "east", {"dsn": other.dsn, "format": "exact", "topic.prefix": "shop"}))
        sync.expect("select id from items", 1, 2, 3, 11, 12)
        sync.crash_weir()
        with stopped(sync, "shop"):
            sync.source("delete from items where id = 1; insert into items values (4)")
            await_idle_slots(sync, sync.name)
            sync.weir.ask("DELETE", "/connectors/shop/offsets")
        problem(sync, "copy", "several sources.*delete the topic.*weir snapshot.*weir reset copy")
        other("truncate items; insert into items values (13)")
        sync.expect("select id from items", 1, 2, 3, 4, 11, 12, 13)
        with sync.client() as client:
            assert client.delete_topics([TOPIC]) == {TOPIC: 0}
        for each in ("shop", "east"):
            snapshot(sync, each)
        reset(sync, "copy")
        sync.expect("select id from items", 2, 3, 4, 13)
        sync.until(lambda: not any(map(sync.weir.trace, ("shop", "east", "copy"))), "no problem")


def copy_has_key(sync, columns):
    sync.expect("select pg_get_constraintdef(oid) from pg_constraint "
                "where conrelid = to_regclass('items')", f"PRIMARY KEY ({columns})")


@full_scenario
def reset_sink_passes_the_events_with_a_former_key(sync):
    sync.source(ITEMS + "update items set n = 10 * id; alter table items replica identity full")
    sync.start(source=PLAIN).equal("items")
    sync.reload(sync.components(source=PLAIN | {"message.key.columns": "public.items:n"}))
    reset(sync, "shop")
    sync.apply("items", "update items set id = 7 where id = 1")
    copy_has_key(sync, "n")
    sync.target("insert into items values (99, 99)")
    reset(sync, "copy")
    recovers(sync, "copy")
    copy_has_key(sync, "n")


@full_scenario
def reset_sink_follows_a_primary_key_that_old_rows_lack(sync):
    start_items(sync, source=PLAIN)
    sync.source("alter table items drop constraint items_pkey, add uid serial primary key;"
                "insert into items values (1, 5)")
    problem(sync, "copy", "no unique constraint.*weir reset copy")
    reset(sync, "copy")
    problem(sync, "copy", "only with a former key.*weir snapshot")
    reset(sync, "shop")
    recovers(sync, "copy")
    sync.target("delete from items where uid = 1")
    reset(sync, "copy")
    recovers(sync, "copy")
    copy_has_key(sync, "uid")


@full_scenario
def reset_of_a_sink_needs_its_start_and_names_earlier_rows(sync):
    sync.target("create table items(id int primary key, n int); insert into items values (9)")
    sync.source(ITEMS)
    sync.start().expect("select id from items", 1, 2, 3, 9)
    sync.reload(sync.components({"start": "end"}))
    assert 'set start = "beginning"' in refused_reset(sync, "copy")
    sync.expect("select id from items", 1, 2, 3, 9)
    sync.reload(sync.components())
    assert "rows from before this sink began" in reset(sync, "copy")
    recovers(sync, "copy")
    assert "rows from before" not in reset(sync, "copy")


@full_scenario
def copy_that_skips_the_truncate_of_a_reset_has_a_problem(sync):
    unwraps = {"table": "flat", "primary.key.mode": "record_key", "insert.mode": "upsert",
               "transforms": "u", "transforms.u.type": "ExtractNewRecordState"}
    more = sync.sink("flat", unwraps)
    sync.source(ITEMS)
    sync.start({"truncate.enabled": False}, PLAIN, more).equal("items")
    with stopped(sync, "shop"):
        sync.source("delete from items where id = 1")
        reset(sync, "shop")
    problem(sync, "copy", "set truncate.enabled = true and run `weir reset copy`")
    problem(sync, "flat", "may keep rows that its source lacks")
    sync.reload(sync.components(source=PLAIN) + more)
    reset(sync, "copy")
    recovers(sync, "copy")


@scenario
def emptied_copy_is_a_problem_until_a_reset(sync):
    start_items(sync)
    sync.target("create table others(n int); insert into others values (1); delete from items")
    problem(sync, "copy", "was emptied.*weir reset copy")
    sync.source("insert into items values (4)")
    sync.expect("select id from items", 4)
    sync.target("insert into items values (99)")
    sync.crash_weir()
    problem(sync, "copy", "weir reset copy")
    assert "2 rows of table public.items are deleted, whoever wrote them" in reset(sync, "copy")
    recovers(sync, "copy")
    assert sync.target("select n from others") == [(1,)]
    # The source may empty its table.
    sync.apply("items", "delete from items", "insert into items values (5)")
    assert not sync.weir.trace("copy")


@full_scenario
def only_a_whole_snapshot_mends_an_emptied_copy(sync):
    start_items(sync)
    sync.streaming()
    sync.target("delete from items")
    problem(sync, "copy", "was emptied")
    for condition in ("id = 9", "id = 2"):
        snapshot(sync, "shop", "--where", condition)
    sync.source("insert into items values (4)")
    sync.expect("select id from items", 2, 4)
    assert "was emptied" in sync.weir.trace("copy")
    snapshot(sync, "shop")
    recovers(sync, "copy")


def unwrapping_sink_notices_a_reset(sync, source, change):
    unwraps = {"table": "flat", "insert.mode": "upsert", "transforms": "u,r",
               "transforms.u.type": "ExtractNewRecordState", "transforms.r.type": "RegexRouter",
               "transforms.r.regex": "shop.*", "transforms.r.replacement": "flat"}
    sync.source(ITEMS)
    sync.start(unwraps, source).expect("select id from flat", 1, 2, 3)
    sync.crash_weir()
    with stopped(sync, "shop"):
        sync.source(change)
        reset(sync, "shop")
    problem(sync, "copy", "may keep rows.*delete the topics and reset their source")
    with stopped(sync, "shop"), sync.client() as client:
        assert client.delete_topics([TOPIC]) == {TOPIC: 0}
        reset(sync, "shop")
    reset(sync, "copy")
    sync.source("insert into items values (4)")
    sync.expect("select id from flat", *sync.source("select id from items"))
    # If the deleted topic has failed the sink, that problem ends just after its first commit.
    sync.until(lambda: not sync.weir.trace("copy"), "the copy has no problem")


@full_scenario
def unwrapping_sink_notices_the_reset_of_an_empty_table(sync):
    unwrapping_sink_notices_a_reset(sync, PLAIN, "delete from items")


@full_scenario
def unwrapping_sink_notices_the_reset_of_an_exact_source(sync):
    unwrapping_sink_notices_a_reset(sync, {}, "delete from items where id = 1")


@full_scenario
def reset_sink_reports_what_retention_has_removed(sync):
    start_items(sync)
    with sync.client() as client:
        client.delete_records(TOPIC, 0, 3)
    reset(sync, "copy")
    problem(sync, "copy", "retention has removed.*weir snapshot")
    snapshot(sync, "shop", "--where", "id = 9")
    sync.streaming()
    sync.source("insert into items values (4)")
    sync.expect("select id from items where id = 4", 4)
    assert "retention has removed" in sync.weir.trace("copy")
    snapshot(sync, "shop")
    recovers(sync, "copy")


@full_scenario
def reset_sink_empties_only_its_own_tables(sync):
    sync.target("create table own(n int); create table used(n int); insert into used values (0)")
    sync.start_sink({"table": "own"}, sync.sink("guest", {"from": ["events"], "table": "used"}))
    sync.produce({"n": 1})
    sync.expect("select n from used", 0, 1)
    sync.expect("select n from own", 1)
    sync.target("insert into own values (7)")
    reset(sync, "copy")
    assert "may not all be this sink's" in reset(sync, "guest")
    sync.expect("select n from own", 1)
    sync.expect("select n from used", 0, 1, 1)


@full_scenario
def reset_sink_keeps_the_rows_of_a_running_sink_with_the_same_topic(sync):
    sync.target("create table events(n int)")
    sync.start_sink()
    sync.produce({"n": 1})
    sync.expect("select n from events", 1)
    sync.reload("".join(sync.sink(name, {"from": ["events"]}) for name in ("copy", "twin")))
    sync.expect("select n from events", 1, 1)
    assert "the sink twin also writes it" in reset(sync, "copy")
    sync.expect("select n from events", 1, 1, 1)
    with stopped(sync, "twin"):
        assert "the sink twin also writes it" in reset(sync, "copy")


@full_scenario
def reset_keeps_the_rows_of_a_sink_with_an_application_name(sync):
    start_items(sync)
    sync.target("insert into items values (99)")
    for name, schema in (("far", "apart"), ("near", "weir")):
        sync.reload(sync.components() + sync.sink(name, {
            "dsn": sync.target.dsn + "?application_name=mine", "state_schema": schema}))
        sync.expect(f"select distinct sink from {schema}.notes where sink = '{name}' "
                    "and topic > ''", name)
        assert f"the sink {name} also writes it" in reset(sync, "copy")
        sync.expect("select id from items", 1, 2, 3, 99)


@full_scenario
def reset_sink_names_the_rows_of_a_sink_that_is_gone(sync):
    start_items(sync)
    sync.reload(sync.components().replace("[sink.copy]", "[sink.next]"))
    sync.expect("select distinct sink from weir.notes where topic > ''", "copy", "next")
    assert "includes the rows of the sink copy" in reset(sync, "next")
    recovers(sync, "next")


@scenario
def reset_of_the_group_moves_the_sink(sync):
    sync.target("create table events(n int)")
    sync.start_sink()
    sync.produce({"n": 0}, {"n": 1})
    sync.expect("select n from events", 0, 1)
    with stopped(sync, "copy"), sync.client() as client:
        wait_for(lambda: client.committed("connect-copy", "events", 0) == (0, 2), SECONDS, "offset")
        client.commit("connect-copy", "events", 0, 1)
    sync.expect("select n from events", 0, 1, 1)
    sync.crash_weir()
    sync.produce({"n": 2})
    sync.expect("select n from events", 0, 1, 1, 2)


@full_scenario
def delete_that_compaction_may_have_removed(sync):
    sync.start_sink()
    with sync.client() as client:
        client.create_topics({TOPIC: 1}, configs=(
            ("cleanup.policy", "compact"), ("delete.retention.ms", "1")))
    sync.weir.stop()
    start_items(sync, source={**PLAIN, "compact": True})
    with stopped(sync, "copy"):
        sync.source("delete from items where id = 1")
        sync.captured("items", '"op":"d"')
    problem(sync, "copy", "delete.retention.ms.*weir reset copy")
    sync.crash_weir()
    problem(sync, "copy", "weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def missing_topic_and_lock_holder_are_named(sync):
    sync.target("create table events(n int)")
    sync.start_sink({"from": ["events", "evnets"],
                     "dsn": sync.target.dsn + "?options=-clock_timeout%3D200"})
    problem(sync, "copy", "does not exist.*evnets")
    sync.reload(sync.sink("copy", {"from": ["events"],
                                   "dsn": sync.target.dsn + "?options=-clock_timeout%3D200"}))
    with contextlib.closing(sync.target.connect()) as session, session.cursor() as blocker:
        blocker.execute("begin; lock events")
        sync.produce({"n": 1})
        problem(sync, "copy", f"lock timeout.*process {session.get_backend_pid()} ")
    sync.expect("select n from events", 1)


if __name__ == "__main__":
    main()
