"""Goal: after an edit of a Postgres source, its topics equal their tables, or a problem names a
remedy that makes them so; and a harmless edit is no problem.
Method: short scenarios (sync_pair.py) that compare a copy with the source's own tables."""
import contextlib
import re

from node import wait_for
from pipeline_process import weir
from postgres_capture import component
from sync_pair import EVOLVING, SECONDS, full_scenario, main

TABLES = """create table items(id int primary key, n int); insert into items values (1), (2), (3);
    create table other(id int primary key); insert into other values (1), (2);"""
PLAIN = {"format": "debezium"}
NO_REPAIR = PLAIN | {"snapshot.repair": False}


def start(sync, source, sink=None):
    sync.source(TABLES)
    sync.start(sink, source).equal("items", "other")


def problem(sync, pattern, name="shop"):
    wait_for(lambda: re.search(pattern, sync.weir.trace(name)), SECONDS, f"{name}: {pattern}")


def tool(sync, *arguments):
    return weir(*arguments, "--file", sync.weir.file)


def is_right(sync, name="shop"):
    """A change that arrives shows that the source streams, so it has decided about problems."""
    sync.apply("other items", "insert into other select max(id) + 1 from other")
    sync.until(lambda: not sync.weir.trace(name), f"{name} has no problem")


def reset(sync, name="shop"):
    done = tool(sync, "reset", name, "--yes")
    assert done.returncode == 0, done
    is_right(sync, name)


def edit(sync, source, sink=None):
    sync.reload(sync.components(sink, source))


def await_idle_slots(sync):
    wait_for(lambda: not sync.source("select from pg_replication_slots where active"), SECONDS,
             "idle slots")


@contextlib.contextmanager
def stopped(sync):
    sync.weir.ask("PUT", "/connectors/shop/stop")
    wait_for(lambda: sync.weir.state("shop") in ("STOPPED", "none"), SECONDS, "the source stops")
    await_idle_slots(sync)
    yield
    sync.weir.ask("PUT", "/connectors/shop/resume")


@full_scenario
def successor_with_another_spelling_of_the_host_reports_the_gap(sync):
    start(sync, PLAIN)
    sync.reload(sync.sink("copy", {}))
    sync.source("delete from items where id = 1")
    dsn = sync.source.dsn.replace("127.0.0.1", "localhost")
    assert dsn != sync.source.dsn
    sync.reload(component("source", "next", {"dsn": dsn, "topic.prefix": "shop"}) +
                sync.sink("copy", {}))
    problem(sync, "had records before.*weir reset next", "next")
    reset(sync, "next")


def partial_snapshots_skip_nothing(sync, source):
    start(sync, source)
    for row, partial in enumerate(({"snapshot.include.collection.list": ["public.other"]},
                                   {"snapshot.filter": {"public.other": "true"}}), 1):
        edit(sync, source | partial | {"snapshot.mode": "always"})
        is_right(sync)
        sync.weir.kill()
        sync.source(f"insert into items values ({row + 10}); update items set n = {row};"
                    f"delete from items where id = {row}; delete from other where id = {row}")
        sync.target("delete from other where id = 3")  # only a snapshot brings it back
        sync.weir.start()
        is_right(sync)
    sync.until(lambda: len(sync.source("select from pg_replication_slots")) == 1, "one slot")


@full_scenario
def partial_snapshot_at_each_start_skips_nothing(sync):
    partial_snapshots_skip_nothing(sync, PLAIN)


@full_scenario
def partial_exact_snapshot_at_each_start_skips_nothing(sync):
    partial_snapshots_skip_nothing(sync, {})


@full_scenario
def gap_is_a_problem_without_repairs_until_it_is_accepted(sync):
    start(sync, NO_REPAIR)
    for row in (1, 2):
        with stopped(sync):
            sync.source(f"delete from items where id = {row}")
            sync.weir.ask("DELETE", "/connectors/shop/offsets")
        problem(sync, 'deleted before a new snapshot.*weir reset shop.*on_difference = "accept"')
        if row == 1:
            reset(sync)
    sync.target("delete from items where id = 2")
    for options in ({"on_difference": "accept"}, {}):
        edit(sync, NO_REPAIR | options)
        is_right(sync)


@full_scenario
def rows_that_changed_without_events_are_a_problem_without_repairs(sync):
    start(sync, NO_REPAIR, EVOLVING)
    remedy = "weir snapshot shop public.items`, or set snapshot.repair = true"
    sync.source("alter table items add a int default 7")
    problem(sync, remedy)
    assert tool(sync, "snapshot", "shop", "public.items", "--where", "id = 1").returncode == 0
    sync.crash_weir()
    problem(sync, remedy)
    assert tool(sync, "snapshot", "shop", "public.items").returncode == 0
    is_right(sync)
    sync.source("alter table items add b int default 8")
    problem(sync, remedy)
    edit(sync, PLAIN, EVOLVING)
    is_right(sync)
    edit(sync, NO_REPAIR, EVOLVING)
    is_right(sync)
    sync.source("alter table items alter id type bigint using id + 10")
    problem(sync, "public.items have changed without events.*weir reset shop")
    reset(sync)


@full_scenario
def reset_keeps_a_slot_that_another_consumer_has_recreated(sync):
    start(sync, PLAIN)
    drop = f"pg_drop_replication_slot('{sync.name}')"
    place = "select confirmed_flush_lsn from pg_replication_slots"
    with stopped(sync):
        sync.source(f"select {drop}")
        sync.source("delete from items where id = 1")
        sync.source(f"select pg_create_logical_replication_slot('{sync.name}', 'pgoutput')")
        before = sync.source(place)
    problem(sync, f"recreated or advanced.*{re.escape(drop)}.*weir reset")
    done = tool(sync, "reset", "shop", "--yes")
    assert done.returncode != 0 and drop in done.stdout, done
    assert sync.source(place) == before
    edit(sync, PLAIN | {"slot.name": "second"})
    reset(sync)
    assert sync.source(f"{place} where slot_name = '{sync.name}'") == before


@full_scenario
def reset_of_a_busy_source_drops_its_own_slot(sync):
    start(sync, PLAIN)
    for _ in range(3):
        sync.source("insert into other select max(id) + 1 from other")
        reset(sync)


@full_scenario
def undone_edit_is_no_problem_if_no_row_was_affected(sync):
    start(sync, PLAIN)
    for options in ({"skipped.operations": "d"}, {"columns.exclude": ["public.items.n"]},
                    {"message.key.columns": "public.items:n,id"}):
        edit(sync, PLAIN | options)
        sync.apply("other", "insert into other select max(id) + 1 from other")
        if "message.key.columns" in options:
            problem(sync, "record keys of public.items")
        edit(sync, PLAIN)
        is_right(sync)


@full_scenario
def undone_edit_of_the_keys_is_a_problem_after_a_change(sync):
    start(sync, NO_REPAIR)
    edit(sync, NO_REPAIR | {"key_converter": "json_schema"})
    sync.apply("items", "insert into items values (4)")
    sync.weir.kill()
    sync.weir.write(sync.components(source=NO_REPAIR))
    sync.weir.start()
    problem(sync, "record keys of public.items.*weir reset shop")
    reset(sync)


if __name__ == "__main__":
    main()
