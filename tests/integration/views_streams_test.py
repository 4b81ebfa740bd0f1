"""Goal: windows and joins of streams give Postgres's answer, and the watermark follows its rules.
Method: events with chosen times; with idle = "0s", only they move the watermark."""
import json
import signal
import time

from confluent_kafka.admin import NewPartitions

from node import Node, wait_for
from pipeline_process import weir
from sync_pair import full_scenario, scenario
from views_clicks import COUNTS, EVENT, MATCHES, Clicks
from views_pipeline import ORIGIN, at, main


def start(views, sql=COUNTS, partitions=1, **options):
    views.capture = None
    view = views.add("counts", None, sql, **{"emit": "final", "idle": "0s", **options})
    views.run()
    views.create("clicks", partitions, EVENT)
    return view


def click(views, *seconds, page="/", topic="clicks", **options):
    views.send(topic, *({"id": int(each), "page": page, "who": 1, "ts": at(each)}
                        for each in seconds), **options)


def watermark(views, view, seconds):
    views.reaches(view, "watermark_seconds", ORIGIN.timestamp() + seconds)


def closed(views, view, seconds):
    views.agree(view, where=f"window_start < '{at(seconds)}'")


def now():
    return time.time() - ORIGIN.timestamp()


@scenario
def every_kind_of_window_and_join(views):
    clicks = Clicks(views)
    views.run()
    clicks.create()
    for _ in range(3):
        clicks.send()
    clicks.check()
    for name in "enriched", "converted", "unbounded":
        for each in views.views[name].records:
            assert each.key().decode() == str(json.loads(each.value())["id"]), name
    for name, policy in (("changing", "compact,delete"), ("lifetime", "compact"),
                         ("hopping", "delete"), ("enriched", "delete"), ("matched", "delete")):
        assert views.settings(name)["cleanup.policy"] == policy, name
    assert json.loads(views.views["hopping"].records[0].key()).keys() == {"page", "window_end"}
    for name in "changing", "hopping", "sessions", "converted":
        watermark(views, views.views[name], clicks.sent + 999 - 10)
        views.until(lambda of=views.views[name]: 0 < views.metric(of, "state_keys") < 15,
                    f"{name} removes the state of closed windows")


@scenario
def slowest_partition_and_late_records(views):
    view = start(views, COUNTS.replace("group", "where page = '/' group"), 2, late="late")
    click(views, 1, 59, 60, 200)
    views.reaches(view, "watermark_holder", 1, topic="clicks", partition=1)
    click(views, 69, 2, partition=1)
    watermark(views, view, 59)
    assert not view.records
    click(views, 70, page="rejected", partition=1)
    closed(views, view, 60)
    top = weir("top", "--once", "--http", f"127.0.0.1:{views.weir.http_port}").stdout
    assert "clicks-1" in top, top
    views.crash_weir()
    late = b'{"page": "/",  "ts": "%s"}' % at(30).encode()
    views.produce(("key", late), topic="clicks", partition=1, headers={"h": "v"}, timestamp=12345)
    copy, = views.records("late", 1)
    assert (copy.key(), copy.value(), copy.headers(), copy.timestamp()[1]) == (
        b"key", late, [("h", b"v")], 12345)
    views.reaches(view, "late_records_total", 1)
    views.until(lambda: "grace" in views.weir.log(), "a warning")
    click(views, 61, 300, partition=1)
    closed(views, view, 180)
    views.reaches(view, "watermark_holder", 1, topic="clicks", partition=0)


@full_scenario
def wrong_clocks(views):
    view = start(views, COUNTS.replace("1 minute", "1 second"), grace="0s")
    changing = views.add("changing", "page window_start", COUNTS, idle="0s")
    views.run()
    click(views, 0, now() + 86400, 1, 2)
    watermark(views, view, 2)
    closed(views, view, 2)
    views.agree(changing)
    ahead = now() + 50
    click(views, ahead)
    views.until(lambda: len(view.records) >= 3, "the clock closes windows")
    assert views.metric(view, "watermark_seconds") <= time.time()


@full_scenario
def silence_closes_the_last_window(views):
    view = start(views, COUNTS.replace("1 minute", "1 second"), 3, grace="500ms", idle="300ms")
    click(views, 0.5, 1.5)
    views.agree()
    views.silent(seconds=1.5)
    watermark(views, view, 2)
    click(views, 2.1, partition=1)
    views.agree()
    assert views.metric(view, "late_records_total") == 0


@full_scenario
def silence_ends_sessions_and_joins(views):
    options = {"grace": "500ms", "idle": "500ms"}
    sessions = start(views, """select window_end, count(*) as n
        from clicks, session(ts, '1 second') group by window_end""", **options)
    unmatched = views.add("unmatched", None, MATCHES.format("left").replace("9 s", "1 s"),
                          **options)
    views.create("buys", 1, EVENT)
    views.run()
    click(views, 0.5, 1)
    views.shows(sessions, [{"window_end": at(2), "n": 2}])
    views.agree(unmatched)


@full_scenario
def time_of_the_record(views):
    view = start(views, """select window_start, count(*) as n
        from clicks, tumble(_timestamp, '1 second') group by window_start""", grace="1s", idle="1s")
    views.produce({"page": "/"}, {"page": "/"}, topic="clicks")
    views.until(lambda: sum(each["n"] for each in view.values()) == 2, "the window closes")


@full_scenario
def open_transaction_is_not_idleness(views):
    view = start(views, partitions=2, idle="200ms")
    with views.holding("clicks", 1):
        click(views, 5, partition=1)
        # The transform must have seen the open transaction before the other partition runs ahead.
        views.crash_weir()
        click(views, 1, 600)
        views.silent(seconds=1.5)
    closed(views, view, 60)


@full_scenario
def backlog_and_pause_are_not_idleness(views):
    view = start(views, partitions=2, idle="200ms")
    click(views, 0)
    views.turn(view, "pause", "PAUSED")
    click(views, 6000)
    click(views, *(n / 20 for n in range(100_000)), partition=1)
    views.silent()
    views.turn(view, "resume", "RUNNING")
    closed(views, view, 6000)
    assert views.metric(view, "late_records_total") == 0


@full_scenario
def lost_broker_is_not_idleness(views):
    with Node() as broker:
        views.weir.bootstrap = broker.address
        view = start(views, COUNTS.replace("1 minute", "1 second"), 2, grace="0s", idle="4s")
        for number, process in enumerate((broker.process, views.weir.process)):
            for partition in range(2):
                click(views, number + 0.5, partition=partition)
            watermark(views, view, number + 0.5)
            closed(views, view, number)
            process.send_signal(signal.SIGSTOP)
            end = now() + 5
            wait_for(lambda end=end: now() > end, 60, "the outage is longer than `idle`")
            process.send_signal(signal.SIGCONT)
            views.silent()
            click(views, number + 0.6)
        views.agree()


@full_scenario
def late_for_some_windows(views):
    view = start(views, """select window_start, count(*) as n
        from clicks, hop(ts, '2 minutes', '1 minute') group by window_start""", grace="0s")
    sessions = views.add("sessions", None, """select window_start, count(*) as n
        from clicks, session(ts, '1 minute') group by window_start""", **view.options)
    views.run()
    click(views, 10, 70)
    for each in view, sessions:
        watermark(views, each, 70)
    click(views, 50, 999)
    views.shows(view, [{"window_start": at(s), "n": n} for s, n in ((-60, 1), (0, 3), (60, 1))])
    views.shows(sessions, [{"window_start": at(s), "n": 1} for s in (10, 70)])
    for each in view, sessions:
        views.reaches(each, "late_records_total", 1)


@full_scenario
def bad_events(views):
    view = start(views, COUNTS.replace("count(*)", "sum(6 / who::int)"))
    click(views, 1)
    views.produce({"page": "/", "who": 1}, "{", {"page": "/", "who": 0, "ts": at(2)},
                  {"page": "/", "who": 1, "ts": "soon"}, topic="clicks")
    click(views, 2, 99)
    views.fails(view, "clicks-0@1")
    view.options["dlq"] = "bad"
    views.run()
    closed(views, view, 60)
    assert len(views.records("bad", 4)) == 4


@full_scenario
def edited_sql(views):
    view = start(views)
    total = views.add("total", "", "select count(*) as n from clicks")
    changing = views.add("changing", "page window_start", COUNTS, idle="0s")
    views.run()
    click(views, 5, 65, 80)
    closed(views, view, 60)
    views.agree(total, changing)
    for each in view, total, changing:
        each.sql = each.sql.replace("count(*)", "sum(id::int)")
    view.options["grace"] = "1m"
    views.run()
    click(views, 200)
    rows = [{"page": "/", "window_start": at(s), "n": n}
            for s, n in ((0, 1), (60, 145), (180, 200))]
    views.shows(view, rows[:2])
    views.shows(changing, rows)
    views.agree(total)
    assert views.metric(view, "late_records_total") == 0
    views.expire("clicks")
    total.sql += " where page = '/'"
    later = views.add("later", None, COUNTS, **view.options)
    views.run()
    views.fails(total, "on_gap")
    click(views, 300, 999)
    views.shows(later, [{"page": "/", "window_start": at(300), "n": 1}])


@full_scenario
def lookups(views):
    views.source("""create table users(id int primary key, name text);
        insert into users select g, 'Ann' from generate_series(30000, 1, -1) g""")
    views.capture = None
    view = views.add("named", None,
                     "select c.id, u.name from clicks c join users u on u.id = c.who")
    views.run()
    views.create("clicks", 1, EVENT)
    click(views, 1)
    views.capture = {"snapshot.chunk_rows": 1000}
    views.run()
    views.agree()
    views.source("update users set name = 'Bo' where id = 1; delete from users where id = 2")
    views.reaches(view, "state_keys", 29999, operator="table users")
    click(views, 2)
    rows = [{"id": 1, "name": "Ann"}, {"id": 2, "name": "Bo"}]
    views.shows(view, rows)
    view.sql = view.sql.replace("u.name", "upper(u.name) as name")
    views.run()
    click(views, 3)
    views.shows(view, rows + [{"id": 3, "name": "BO"}])


@full_scenario
def duplicates_and_a_stream_as_a_table(views):
    views.capture = None
    views.run()
    for topic in "clicks", "buys":
        views.create(topic, 1, EVENT)
    for page in "a", "b":
        click(views, 1, 2, 1, page=page)
    click(views, 2, 3, topic="buys")
    unique = "select distinct on (id) id, page from clicks order by id, _offset"
    first = views.add("earliest", "id", unique)
    found = views.add("found", None, f"""select b.id, c.page from buys b
        left join ({unique} desc) c on c.id = b.id""")
    views.run()
    views.shows(found, [{"id": 2, "page": "b"}, {"id": 3, "page": None}])
    click(views, 1, 3, page="c")
    views.shows(first, [{"id": 1, "page": "a"}, {"id": 2, "page": "a"}, {"id": 3, "page": "c"}])
    assert len(first.records) == 3
    views.silent()


@full_scenario
def interval_join(views):
    view = start(views, MATCHES.format("left"), emit="changes", grace="0s", late="late")
    views.create("buys", 1, EVENT)
    click(views, 0, 20, 99)
    click(views, 9, topic="buys")
    views.shows(view, [{"id": 0, "bought": 9}])
    views.send("buys", {"who": 2, "ts": at(29)})
    watermark(views, view, 29)
    views.silent()
    click(views, 30, topic="buys")
    views.agree(where="id < 99")
    click(views, 25, topic="buys")
    views.records("late", 1)
    views.silent()


@full_scenario
def added_partition(views):
    view = start(views, "select count(*) as n from clicks", emit="changes")
    view.key = ""
    click(views, 1)
    views.agree()
    views.admin.create_partitions([NewPartitions("clicks", 2)])["clicks"].result()
    views.produce({"id": 2}, topic="clicks", partition=1)
    views.shows(view, [{"n": 2}])


main()
