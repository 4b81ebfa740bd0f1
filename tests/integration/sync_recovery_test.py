"""Goal: the Postgres sink writes each record once through faults, and says what is in its way.
Method: short scenarios (sync_pair.py). Tables without a key reveal duplicates, and the tests run
the SQL that Weir prints."""
import contextlib
import re

from cut_proxy import CutProxy
from node import wait_for
from sync_pair import full_scenario, main, scenario

EVENTS = "create table events(n int);"
ITEMS = "create table items(id serial primary key, n int);"
WAITING = "select count(*) from pg_locks where not granted"


def deliver(sync, number):
    sync.produce({"n": number})
    sync.expect("select n from events", *range(number + 1))


def start_events(sync, sink=None):
    sync.target(EVENTS)
    sync.start_sink(sink)
    deliver(sync, 0)


@scenario
def restored_target_catches_up(sync):
    sync.source(EVENTS + "alter table events replica identity full; insert into events values (0)")
    sync.start().streaming()
    server = sync.target.server
    backup = f"{server.directory}/backup"
    server.run("pg_dump", "-Fc", "-f", backup, sync.target.dsn)
    sync.apply("events", "alter table events add m int; insert into events values (1, 1)")
    # The source stays idle, so no write reveals the restore to the sink.
    server.sql("create database restored")
    server.run("pg_restore", "-d", server.dsn("restored"), backup)
    sync.target.close()
    server.sql(f"drop database {sync.name} with (force)")
    server.sql(f"alter database restored rename to {sync.name}")
    sync.equal("events")
    sync.apply("events", "insert into events values (2, 2)")


@scenario
def stored_offsets_decide(sync):
    start_events(sync)
    deliver(sync, 1)
    sync.expect("select sink, topic, partition, topic_id is null, next_offset from weir.offsets",
                ("copy", "events", 0, False, 2))
    with sync.client() as client:
        sync.until(lambda: client.committed("connect-copy", "events", 0) == (0, 2), "group offset")
    sync.target("delete from events where n = 1; update weir.offsets set next_offset = 1")
    deliver(sync, 2)
    sync.reload("")
    sync.produce({"n": 3})
    sync.reload(sync.sink("copy", {"from": ["events"], "group": "other", "start": "end"}))
    deliver(sync, 4)


@full_scenario
def start_applies_without_stored_offsets(sync):
    start_events(sync)
    sync.reload("")
    sync.target("drop schema weir cascade; delete from events")
    sync.reload(sync.sink("copy", {"from": ["events"]})
                + sync.sink("late", {"from": ["events"], "table": "late", "start": "end"}))
    sync.expect("select n from events", 0)
    sync.until(lambda: sync.produce({"n": 1}) or sync.target.columns("late"), "a late record")
    sync.expect("select min(_offset) > 0 from late", True)


def fails_until_offsets_are_deleted(sync, *rows):
    text = sync.failure()
    assert "offsets" in text and "events" in text, text
    assert sync.target("select n from events") == [(0,)]
    sync.run_remedy(text)
    sync.restart_sink()
    sync.expect("select n from events", *rows)


@scenario
def expired_offset_fails(sync):
    start_events(sync)
    sync.reload("")
    sync.produce({"n": 1}, {"n": 2})
    with sync.client() as client:
        assert client.delete_records("events", 0, 2) == (0, 2)
    sync.reload(sync.sink("copy", {"from": ["events"]}))
    fails_until_offsets_are_deleted(sync, 0, 2)


def recreate_topic(sync):
    with sync.client() as client:
        assert client.delete_topics(["events"]) == {"events": 0}
        client.create_topics({"events": 1})
    sync.produce({"n": 1}, {"n": 2})


@scenario
def recreated_topic_fails(sync):
    start_events(sync)
    sync.reload("")
    recreate_topic(sync)
    sync.reload(sync.sink("copy", {"from": ["events"]}))
    fails_until_offsets_are_deleted(sync, 0, 1, 2)


@full_scenario
def recreated_topic_fails_a_running_sink(sync):
    start_events(sync)
    recreate_topic(sync)
    fails_until_offsets_are_deleted(sync, 0, 1, 2)


@full_scenario
def one_remedy_covers_topics_that_are_recreated_later(sync):
    both = sync.sink("copy", {"from": ["events", "later"], "table": "events"})
    start_events(sync)
    sync.reload(both)
    sync.produce({"n": 3}, topic="later")
    sync.expect("select n from events", 0, 3)
    sync.reload("")
    with sync.client() as client:
        assert client.delete_topics(["later"]) == {"later": 0}
    recreate_topic(sync)
    sync.reload(sync.sink("copy", {"from": ["events"]}))
    sync.run_remedy(sync.failure())
    sync.produce({"n": 4}, topic="later")
    sync.reload(both)
    sync.expect("select n from events", 0, 1, 2, 3, 4)


@full_scenario
def remedy_keeps_the_offsets_of_intact_topics(sync):
    both = sync.sink("copy", {"from": ["events", "intact"], "table": "events"})
    start_events(sync)
    sync.reload(both)
    sync.produce({"n": 3}, topic="intact")
    sync.expect("select n from events", 0, 3)
    sync.reload("")
    recreate_topic(sync)
    sync.reload(both)
    sync.run_remedy(sync.failure())
    sync.restart_sink()
    sync.produce({"n": 4}, topic="intact")
    sync.expect("select n from events", 0, 1, 2, 3, 4)


@full_scenario
def snapshot_after_a_gap_removes_deleted_rows(sync):
    sync.source(ITEMS + "insert into items values (1), (2)")
    sync.start(source={"on_gap": "resnapshot", "partitions": 3}).streaming()
    sync.weir.stop()
    sync.drop_slots()
    sync.source("update items set id = 3 where id = 1")
    sync.weir.start()
    sync.equal("items")


@scenario
def passing_faults_are_retried(sync):
    with contextlib.closing(CutProxy(sync.target.server.port)) as proxy:
        start_events(sync, {"dlq": "bad",
                            "dsn": sync.target.server.dsn(sync.name, port=proxy.port)})
        proxy.cut()
        deliver(sync, 1)
        sync.target(f"alter database {sync.name} set default_transaction_read_only = on")
        proxy.cut()
        sync.produce({"n": 2})
        sync.problem("read-only")
        sync.target(f"alter database {sync.name} reset all")
        deliver(sync, 3)
        # A sequence counts the attempts, because a rollback does not reset it.
        sync.target("""create sequence attempt;
            create function fail() returns trigger language plpgsql as $$
            declare code text := (array['53100', '40P01', '40001'])[nextval('public.attempt')];
            begin if code is not null then raise using errcode = code; end if; return new; end $$;
            create trigger fail before insert on events for each row execute function fail()""")
        deliver(sync, 4)


@full_scenario
def commit_with_a_lost_response(sync):
    with contextlib.closing(CutProxy(sync.target.server.port)) as proxy:
        start_events(sync, {"dsn": sync.target.server.dsn(sync.name, port=proxy.port)})
        sync.target("""create function pause() returns trigger language plpgsql as
                $$ begin perform pg_advisory_xact_lock(1); return new; end $$;
            create constraint trigger pause after update on weir.offsets initially deferred
                for each row execute function pause();
            select pg_advisory_lock(1)""")
        sync.produce({"n": 1})
        sync.expect(WAITING, 1)
        accepted = proxy.accepted
        proxy.cut()
        sync.until(lambda: proxy.accepted > accepted, "the sink reconnects")
        sync.target("select pg_advisory_unlock(1)")
        deliver(sync, 2)


@full_scenario
def stop_cancels_a_blocked_write(sync):
    start_events(sync, {"dsn": sync.target.dsn + "?options=-clock_timeout%3D0"})
    with contextlib.closing(sync.target.connect()) as session, session.cursor() as blocker:
        blocker.execute("begin; lock events")
        sync.produce({"n": 1})
        sync.expect(WAITING, 1)
        sync.weir.stop()
        wait_for(lambda: sync.target.value(WAITING) == 0, 60, "the statement is cancelled")
    sync.weir.start()
    deliver(sync, 2)


def heals(sync):
    """Runs each new remedy once, until the rows arrive."""
    done = set()

    def has_arrived():
        text = sync.weir.trace("copy").split(" (for ")[0]
        if re.search("GRANT|ALTER", text) and text not in done:
            done.add(text)
            sync.run_remedy(text)
        query = "select * from items order by id"
        return sync.target.columns("items") and sync.target(query) == sync.source(query)
    sync.until(has_arrived, "the printed SQL lets the rows arrive")
    assert done


@scenario
def missing_grants_heal(sync):
    sync.both(ITEMS)
    sync.source("insert into items values (1, 1)")
    sync.start({"dsn": sync.role(), "dlq": "bad", "triggers": "skip"})
    heals(sync)


@full_scenario
def missing_rights_to_create_and_alter_heal(sync):
    sync.source(ITEMS + "insert into items values (1, 1)")
    sync.start({"dsn": sync.role(), "dlq": "bad"})
    heals(sync)
    sync.target("alter table items owner to postgres")
    sync.source("alter table items add m int; update items set m = 2")
    heals(sync)


@scenario
def check_prints_grants(sync):
    sync.both(ITEMS)
    sync.source("insert into items values (1, 1)")
    sink = {"dsn": sync.role(), "triggers": "skip"}
    code, text = sync.check(sync.components(sink), "--connect")
    assert code != 0, text
    assert sync.target.value("select to_regnamespace('weir')") is None, "check has written"
    sync.run_remedy(text)
    code, text = sync.check(sync.components(sink), "--connect")
    assert code == 0, text
    sync.start(sink).equal("items")


@scenario
def check_finds_constraints_and_tables(sync):
    sync.both(ITEMS + "create table lines(id int primary key, item int)")
    for clause, fits in (("", False), ("on delete cascade deferrable", False),
                         ("deferrable", True)):
        sync.target(f"""alter table lines drop constraint if exists to_item,
            add constraint to_item foreign key (item) references items {clause}""")
        code, text = sync.check(sync.components(), "--connect")
        assert (code == 0) == fits and (fits or "to_item" in text), text
        assert sync.check(sync.components({"triggers": "skip"}), "--connect")[0] == 0
    strict = sync.components({"schema.evolution": "none"})
    for damage in ("drop table lines", "alter table items drop n",
                   "alter table items drop constraint items_pkey"):
        sync.target(damage)
        code, text = sync.check(strict, "--connect")
        assert code != 0, (damage, text)
        sync.run_remedy(text)
        code, text = sync.check(strict, "--connect")
        assert code == 0, (damage, text)


@scenario
def check_reads_options(sync):
    code, text = sync.check(sync.components())
    assert code == 0 and "warning" not in text, text
    code, text = sync.check(sync.components({"dlq": "bad"}))
    assert code == 0 and "warning" in text and "dlq" in text, text
    for name, value in (("tasks", 2), ("dsn", None), ("insert.mode", "merge"), ("batch.size", 0),
                        ("table", "{unknown}"), ("schema.evolution", "all"), ("triggers", "off")):
        code, text = sync.check(sync.components({name: value}))
        assert code == 2 and name in text, (name, text)
    code, text = sync.check(sync.components(source={"converter": "json_schema"}))
    assert code == 2 and "converter" in text, text


if __name__ == "__main__":
    main()
