"""Goal: `weir sql --as-of` returns what the database returned at that time, or refuses with a time
that works. Method: answers of Postgres are recorded between transactions, and asked for later."""
import datetime
import json
import re

from confluent_kafka.admin import ConfigResource

from pipeline_process import weir
from sync_pair import LARGE, full_scenario, scenario
from views_bank import Bank
from views_pipeline import bag, main, parse

ROWS = "select id, balance from checking"
MOVES = """select (select sum(moves) from savings) as a, (select sum(moves) from owners) as b,
    (select moves from chained) as c, (select sum(balance) from checking)
    + (select sum(balance) from savings) as total"""


def now():
    return datetime.datetime.now(datetime.UTC).isoformat()


def ask(views, query, time=None):
    options = [] if time is None else ["--as-of", time]
    return weir("sql", "--bootstrap", views.weir.address, "--json", *options, query)


def rows(views, query, time):
    done = ask(views, query, time)
    assert done.returncode == 0 and "as of the cut of 20" in done.stderr, done
    return [parse(each) for each in done.stdout.splitlines()]


def refused(views, query, time, reason):
    """Returns the time that the message names."""
    done = ask(views, query, time)
    assert done.returncode == 1 and reason in done.stderr and not done.stdout, done
    found = re.search(r"the earliest time that works is (\S+)", done.stderr)
    return found and found.group(1)


def recorded(views, query):
    """Waits until the views have caught up, and returns the time and the answer of Postgres."""
    views.agree()
    return now(), bag(parse(each) for each, in views.source(
        f"select to_jsonb(answer)::text from ({query}) answer"))


@full_scenario
def view_that_follows_the_clock(views):
    views.source("create table t(id int primary key, due timestamptz)")
    due = views.add("due", "id", "select id from t where due > now()", stateful=True)
    views.run()
    views.commit("insert into t values (1, now() + interval '1 day')",
                 "insert into t values (2, now() + interval '4 s')")
    views.shows(due, [{"id": 1}])
    done = ask(views, "select id from due", "now")
    assert "due is read at its step of" in done.stderr, done


def configure(views, topic, **settings):
    wanted = ConfigResource("topic", topic, {k.replace("_", "."): v for k, v in settings.items()})
    views.admin.alter_configs([wanted])[wanted].result()


def past_states(views, bank, count):
    out = []
    for _ in range(count):
        views.source(bank.transfer())
        out.append(recorded(views, ROWS))
    return out


@scenario
def rows_of_the_past(views):
    bank = Bank(views, 5)
    before = now()
    views.run()
    states = [recorded(views, ROWS), *past_states(views, bank, 2)]
    views.crash_weir()
    views.source("delete from checking where id = 1; delete from savings where id = 1")
    states += [recorded(views, ROWS), *past_states(views, bank, 1)]
    for time, wanted in [*states, ("now", states[-1][1]), ("0 seconds ago", states[-1][1])]:
        assert bag(rows(views, ROWS, time)) == wanted, time
    assert rows(views, MOVES, states[2][0]) == [{"a": 2, "b": 2, "c": 2, "total": 1000}]
    earliest = refused(views, ROWS, before, "the history of checking begins later")
    assert bag(rows(views, ROWS, earliest)) == states[0][1]
    assert "the source skips truncates" in ask(views, ROWS, "now").stderr
    counted = ask(views, "select count(*) as n from checking")
    assert json.loads(counted.stdout)["n"] > 5 and "--as-of now" in counted.stderr, counted
    assert not ask(views, "select _op, count(*) from checking group by 1").stderr
    for text, reason in (("soon", "cannot read 'soon'"), ("2999-01-01", "in the future"),
                         ("", "needs a time")):
        done = ask(views, ROWS, text)
        assert done.returncode == 2 and reason in done.stderr, done


@scenario
def ddl_without_events(views, other_tables=0):
    """Each transaction changes `items` by DDL, and writes the new total to `totals`."""
    total = "(select sum(n + length(size::text)) from items)"
    views.source(f"""create type size as enum ('s');
        create table items (id int primary key, n int, size size) partition by list (id);
        create table first partition of items for values in (1);
        insert into items values (1, 1, 's');
        create table totals (id int primary key, total int);
        insert into totals select 1, {total}""")
    for number in range(other_tables):
        views.source(f"create table other_{number} (id int primary key)")
    view = views.add("both", "id", f"select id, total, {total} as computed from totals")
    views.run()
    views.agree()
    times = []
    for ddl in ("alter table items alter n type bigint using n * 2",
                "alter type size rename value 's' to 'small'",
                "create table later (like items); insert into later values (2, 5, 'small');"
                "alter table items attach partition later for values in (2)"):
        views.source(f"{ddl}; update totals set total = {total}")
        views.until(lambda: len(ask(views, "select _op from totals").stdout.splitlines())
                    == len(times) + 2, "the update is in its topic")
        times.append(now())
        views.agree()
    assert [each["computed"] - each["total"] for each in view.values()] == [0] * 4, view.values()
    for time in times:
        if ask(views, view.sql, time).returncode != 0:
            time = refused(views, view.sql, time, "was still being loaded")
        row, = rows(views, view.sql, time)
        assert row["computed"] == row["total"], (time, row)


@full_scenario
def ddl_among_many_tables(views):
    ddl_without_events(views, 1100)


@full_scenario
def one_cut_for_tables_and_views(views):
    bank = Bank(views)
    views.run()
    views.agree()
    times = []
    with bank.busy():
        for _ in range(10):
            bank.progress(20)
            times.append(now())
            if len(times) == 5:
                views.crash_weir()
        found = [rows(views, MOVES, each)[0] for each in [*times, "now", "now"]]
        views.turn(views.views["owners"], "pause", "PAUSED")
        notice = "no result of transform.chained, transform.owners"
        views.until(lambda: notice in ask(views, MOVES, "now").stderr, "the notice")
        found += rows(views, MOVES, "now")
    for each in found:
        assert each == {**dict.fromkeys("abc", each["a"]), "total": 10_000}, found
    moves = [each["a"] for each in found]
    assert moves == sorted(moves) and len(set(moves)) >= 10, moves


@full_scenario
def one_change_behind_a_paused_view(views):
    Bank(views, 5)
    views.run()
    views.agree()
    views.turn(views.views["owners"], "pause", "PAUSED")
    views.source("update savings set moves = 1 where id = 1")
    views.agree(views.views["total"])
    views.weir.stop()
    views.weir.start()
    assert rows(views, MOVES, "now") == [{"a": 0, "b": 0, "c": 0, "total": 1000}]


@full_scenario
def history_outlasts_the_cuts(views):
    bank = Bank(views, 5)
    views.run()
    views.agree()
    states = past_states(views, bank, 3)
    views.weir.stop()
    views.weir.start()
    with views.client() as client:
        assert client.delete_topics(["weir-cuts"]) == {"weir-cuts": 0}
    views.crash_weir()
    states += past_states(views, bank, 2)
    for moves, (time, wanted) in enumerate(states, 1):
        assert bag(rows(views, ROWS, time)) == wanted, time
        assert rows(views, MOVES, time) == [{**dict.fromkeys("abc", moves), "total": 1000}]


@full_scenario
def compaction_limits_the_past(views):
    views.weir.broker = '"log.cleaner.backoff.ms" = 100\n'
    bank = Bank(views, 5)
    views.capture = {"compact": True}
    views.run()
    first = recorded(views, ROWS)
    views.commit("insert into checking values (6, 0, 0); insert into savings values (6, 200, 0)")
    past_states(views, bank, 3)
    assert bag(rows(views, ROWS, first[0])) == first[1]
    configure(views, "checking", cleanup_policy="compact", segment_ms="100",
              min_cleanable_dirty_ratio="0")
    views.until(lambda: views.source(bank.transfer()) or ask(views, ROWS, first[0]).returncode,
                "compaction")
    configure(views, "checking", cleanup_policy="compact", min_compaction_lag_ms="3600000")
    last = past_states(views, bank, 8)[-1]
    earliest = refused(views, ROWS, first[0], "compaction has removed")
    assert len(rows(views, ROWS, earliest)) == 6
    assert bag(rows(views, ROWS, last[0])) == last[1]


@full_scenario
def retention_needs_a_new_load(views):
    bank = Bank(views, 5)
    views.capture = {}
    views.run()
    time, _ = past_states(views, bank, 1)[0]
    views.expire("checking")
    for each in time, "now":
        assert refused(views, ROWS, each, "weir snapshot") is None
    done = weir("snapshot", "shop", "public.checking", "--file", views.weir.file)
    assert done.returncode == 0, done
    views.until(lambda: ask(views, ROWS, "now").returncode == 0, "the load has ended")
    earliest = refused(views, ROWS, time, "retention has removed the oldest records of checking")
    assert bag(rows(views, ROWS, earliest)) == recorded(views, ROWS)[1]


@full_scenario
def truncate_with_several_partitions(views):
    bank = Bank(views, 20)
    views.capture["format"] = "exact"
    views.run()
    states = past_states(views, bank, 1)
    for first in 30, 40:
        views.source(f"""truncate checking;
            insert into checking select g, g, 0 from generate_series({first}, {first + 8}) g""")
        states.append(recorded(views, ROWS))
    for time, wanted in states:
        assert bag(rows(views, ROWS, time)) == wanted, time


@full_scenario
def unchanged_large_values(views):
    views.source(LARGE + """create table notes(id int primary key, n int, body text);
        insert into notes values (1, 0, large(1)), (2, 0, 'small')""")
    views.capture["format"] = "exact"
    views.add("total", "", "select sum(n) as n from notes")
    views.run()
    views.agree()
    for count in 1, 20:
        views.commit(*["update notes set n = n + 1 where id = 1"] * count)
        time, wanted = recorded(views, "select * from notes")
        assert bag(rows(views, "select * from notes", time)) == wanted
    for change, values in (("add extra int", ", extra = 5"), ("drop extra", "")):
        views.commit(f"alter table notes {change}",
                     f"update notes set n = n + 1{values} where id = 1")
        time, wanted = recorded(views, "select * from notes")
        assert bag(rows(views, "select * from notes", time)) == wanted
    views.commit("update notes set id = 11 where id = 1", "delete from notes where id = 11")
    time, wanted = recorded(views, "select * from notes where id = 2")
    assert bag(rows(views, "select * from notes where id = 2", time)) == wanted


@full_scenario
def columns_and_logs_of_the_past(views):
    views.source("create table items(id int primary key, name text)")
    views.add("names", "id", "select id, count(*) as n from items group by id")
    views.run()
    views.create("log")
    views.until(lambda: ask(views, "select * from items", "now").returncode == 0, "the table")
    empty = now()
    views.commit("insert into items values (1, 'a')")
    views.send("log", {"id": 1}, counts=False)
    time = now()
    views.commit("alter table items drop name, add size int; insert into items values (2, 3)")
    views.send("log", {"id": 1}, counts=False)
    assert rows(views, "select * from items", time) == [{"id": 1, "name": "a"}]
    assert rows(views, "select count(id) as n from items", empty) == [{"n": 0}]
    joined = ask(views, "select name from items i join log l on l.id = i.id", time)
    assert joined.stdout == '{"name":"a"}\n' and "log has no cuts" in joined.stderr, joined


main()
