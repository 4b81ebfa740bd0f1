"""Goal: everything that is derived from one source is read at one moment of the database.
Method: transfers run while a Postgres sink copies the tables, views of them, views of those, and
the results of stateless SQL. Each read of the copy computes the results again from its tables."""
import contextlib
import threading

import psycopg2

from pipeline_process import weir
from postgres_capture import component
from reading import read_to_end
from sync_pair import full_scenario, scenario
from views_bank import Bank
from views_pipeline import main, parse

TOPICS = ["checking", "savings", "owners", "chained", "shares", "halves", "doubled"]
DOUBLED = "select id, balance * 2 as twice from checking"
# `wrong` is 0 only if the view and its tables are read at one moment.
SHARES = """select count(*) filter (where o.balance <> t.balance) as wrong, sum(t.moves) as moves
    from owners o join (select c.id % 10 as branch, sum(c.balance + s.balance) as balance,
        sum(s.moves) as moves from checking c join savings s on s.id = c.id group by 1) t
    on t.branch = o.branch"""
HALVES = """select sum(d.twice) / 2 + (select sum(balance) from savings) as total,
    (select sum(moves) from savings) as moves from doubled d"""
MOVES = """select (select sum(moves) from savings), (select sum(moves) from owners),
    (select moves from chained), (select moves from halves), (select moves from shares),
    (select count(*) from checking c full join doubled d using (id)
     where d.twice is distinct from c.balance * 2),
    (select sum(balance) from checking) + (select sum(balance) from savings)"""


class Graph:
    def __init__(self, views, accounts=50, **sink):
        self.views, self.bank = views, Bank(views, accounts)
        views.source(f"create view doubled as {DOUBLED}")
        self.shares = views.add("shares", "", SHARES)
        self.halves = views.add("halves", "", HALVES)
        self.configure(**sink)
        views.run()
        views.agree()
        views.until(lambda: self.read() == (0,) * 6 + (accounts * 200,), "the copy is loaded")

    def configure(self, doubled=(), **sink):
        self.views.more = self.views.sink("copy", {"from": TOPICS, **sink}) + component(
            "transform", "doubled", {"sql": DOUBLED, "to": "doubled", "compact": True,
                                     **dict(doubled)}, None)

    def read(self):
        with contextlib.suppress(psycopg2.errors.UndefinedTable):
            return self.views.target(MOVES)[0]
        return None

    def copied_moves(self):
        return self.read()[0]

    def progress(self, steps=3):
        for _ in range(steps):
            before = self.copied_moves()
            self.views.until(lambda n=before: self.copied_moves() > n, "the copy advances")

    def source_advances(self, count):
        moves = "select sum(moves) from savings"
        wanted = self.views.source.value(moves) + count
        self.views.until(lambda: self.views.source.value(moves) >= wanted, "further transfers")

    def catches_up(self):
        moves = self.views.source.value("select sum(moves) from savings")
        self.views.until(lambda: self.read()[:5] == (moves,) * 5, "the copy is complete")

    @contextlib.contextmanager
    def watched(self):
        """Reads the copy as often as it can."""
        def watch():
            with contextlib.closing(self.views.target.connect()) as session:
                cursor = session.cursor()
                while not stopping.wait(0.002):
                    cursor.execute(MOVES)
                    seen.add(cursor.fetchone())

        seen, stopping = set(), threading.Event()
        thread = threading.Thread(target=watch)
        thread.start()
        try:
            yield
            self.catches_up()
        finally:
            stopping.set()
            thread.join()
        total = self.bank.accounts * 200
        torn = [each for each in seen if each != (each[0],) * 5 + (0, total)]
        assert len(seen) > 1 and not torn, (len(seen), torn[:3])
        self.views.agree()
        assert {each["wrong"] for each in self.shares.values()} == {0}, self.shares.values()
        assert {each["total"] for each in self.halves.values()} == {total}, self.halves.values()

    def turn(self, name, action, state):
        self.views.weir.ask("PUT", f"/connectors/{name}/{action}")
        self.views.until(lambda: self.views.weir.state(name) == state, f"{name} is {state}")

    def waits(self, reader, text):
        self.views.until(lambda: text in self.views.weir.trace(reader), f"{reader}: {text}")


@scenario
def kills_and_a_paused_view(views):
    graph = Graph(views)
    with graph.watched(), graph.bank.busy():
        graph.progress(10)
        for _ in range(2):
            views.crash_weir()
            graph.progress()
        graph.turn("owners", "pause", "PAUSED")
        graph.waits("shares", "waiting for transform.owners, whose topic owners is behind")
        graph.waits("copy", "transform.owners")
        graph.turn("owners", "resume", "RUNNING")
        graph.progress()
    views.until(lambda: not views.weir.trace("copy"), "the problem ends")


@full_scenario
def each_input_held_back(views):
    graph = Graph(views)
    with graph.watched():
        for topic in "owners", "doubled", "checking", "weir-cuts":
            with graph.bank.busy():
                graph.progress()
                with views.holding(topic):
                    graph.source_advances(200)
                    views.crash_weir()
                graph.progress()
        with graph.bank.busy():
            graph.turn("doubled", "pause", "PAUSED")
            graph.waits("halves", "waiting for transform.doubled")
            graph.turn("doubled", "resume", "RUNNING")
            graph.progress()


@full_scenario
def resets_hold_the_readers(views):
    graph = Graph(views, 2000)
    with graph.watched(), graph.bank.busy():
        for name in "owners", "doubled":
            graph.progress()
            done = weir("reset", name, "--yes", "--file", views.weir.file)
            assert done.returncode == 0, done
        graph.progress()


@full_scenario
def reset_that_deletes_rows(views):
    bank = Bank(views)
    views.more = views.sink("copy", {"from": ["savings", "odd"]}) + component("transform", "odd", {
        "sql": "select id, moves from savings where moves % 2 = 1", "to": "odd"}, None)
    views.source("update savings set moves = 1")
    views.run()
    counts = "select (select count(*) from savings where moves % 2 = 1), count(*) from odd"
    views.until(lambda: views.target.value("select to_regclass('odd')")
                and views.target(counts) == [(50, 50)], "the copy")
    views.weir.ask("PUT", "/connectors/odd/stop")
    views.until(lambda: views.weir.status("odd")["connector"]["state"] == "STOPPED", "the stop")
    views.source(bank.transfer() + "update savings set moves = 2")
    views.agree()
    done = weir("reset", "odd", "--yes", "--file", views.weir.file)
    assert done.returncode == 0, done
    seen = set()
    views.until(lambda: seen.update(views.target(counts)) or (0, 0) in seen, "the copy advances")
    assert seen <= {(50, 50), (0, 0)}, seen
    cuts = [parse(each.value()) for each in read_to_end(views.weir.address, "weir-cuts", 1)]
    # One precedes the deletions, and one the next run. A commit within a step has a moment.
    marks = [each for each in cuts if "partial" in each and "moment" not in each]
    assert [each["ends"] for each in marks] == [{}, {}], cuts


@full_scenario
def a_clock_does_not_hide_the_wait(views):
    views.source("""create table due(at timestamptz primary key); insert into due
        select now() + g * interval '1 second' from generate_series(1, 600) g""")
    views.add("left_over", "", "select count(*) as n from due where at > now()")
    bank = Bank(views)
    views.more = views.sink("copy", {"from": ["savings", "total", "left_over"]})
    views.run()
    views.agree(bank.total)
    views.turn(bank.total, "pause", "PAUSED")
    views.source(bank.transfer())
    views.until(lambda: "waiting for transform.total" in views.weir.trace("copy"), "the problem")


@full_scenario
def views_that_merge_steps_meet_at_stops(views):
    graph = Graph(views, 300)
    with graph.watched(), graph.bank.busy("""update checking set balance = balance - 1;
            update savings set balance = balance + 1, moves = moves + 1"""):
        graph.progress(5)


@full_scenario
def only_a_changed_input_is_waited_for(views):
    views.source("create table notes(id int primary key)")
    graph = Graph(views, **{"from": [*TOPICS, "notes"]})
    graph.turn("owners", "pause", "PAUSED")
    views.source("insert into notes values (1)")
    views.until(lambda: views.target.value("select to_regclass('notes')"), "the note is copied")


@full_scenario
def the_wait_ends_with_the_option_or_the_writer(views):
    graph = Graph(views)
    graph.turn("chained", "pause", "PAUSED")
    views.source(graph.bank.transfer())
    graph.waits("copy", "waiting for transform.chained")
    graph.configure(align_inputs=False)
    views.run()
    views.until(lambda: graph.copied_moves() == 1, "the sink does not wait")
    del views.views["chained"]
    graph.configure({"tasks": 2})
    views.run()
    views.source(graph.bank.transfer())
    views.until(lambda: graph.read()[:2] == (2, 2), "removed writers are not waited for")


@full_scenario
def removed_stateless_transform_is_not_waited_for(views):
    bank = Bank(views)
    views.more = component("transform", "doubled", {"sql": DOUBLED, "to": "doubled"}, None)
    views.run()
    views.records("doubled", 50)
    copy = views.sink("copy", {"from": ["savings", "doubled"]})
    views.more += copy
    views.run()
    views.until(lambda: b"connect-transform-connect-doubled" in [
        each.key() for each in read_to_end(views.weir.address, "weir-cuts", 1)], "its first cut")
    views.more = copy
    views.run()
    views.source(bank.transfer())
    views.until(lambda: views.target.value("select to_regclass('savings')")
                and views.target.value("select sum(moves) from savings") == 1, "the transfer")


@full_scenario
def held_records_survive_a_rebalance_with_librdkafka(views):
    views.node = 'consumer = "librdkafka"\n'
    views.source("create table t(id int primary key, x text); insert into t values (1, '')")
    first = views.add("first", "", "select count(*) as n from t")
    views.more = component("transform", "copies", {"compact": True, "sql": """
        insert into ids select id from t; insert into counts select * from first;
        insert into lines select * from log"""}, None)
    views.add("second", "", "select count(*) as n from ids", first.sql)
    views.run()
    views.agree()
    views.turn(first, "pause", "PAUSED")
    views.source("insert into t select g, repeat('x', 1000) from generate_series(2, 8000) g")
    views.until(lambda: "waiting for transform.first" in views.weir.trace("copies"), "the wait")
    views.create("log")
    views.until(lambda: views.weir.metric("kafka_connect_sink_task_partition_count",
                                          connector="copies") == 3, "the rebalance")
    views.turn(first, "resume", "RUNNING")
    views.agree()


@full_scenario
def a_sink_of_an_earlier_release_does_not_wait(views):
    graph = Graph(views)
    graph.turn("copy", "stop", "STOPPED")
    with views.client() as client:
        for topic in TOPICS:
            for partition in range(3):
                client.commit("connect-copy", topic, partition, 1, "weir:3")
    graph.turn("chained", "pause", "PAUSED")
    graph.turn("copy", "resume", "RUNNING")
    for moves in 1, 2:
        views.source(graph.bank.transfer())
        views.until(lambda n=moves: graph.copied_moves() == n, "the sink does not wait")
        views.crash_weir()


@full_scenario
def transforms_that_read_each_other(views):
    bank = Bank(views)
    views.more = component("transform", "there", {"compact": True, "sql": """
        insert into first select id, balance from checking;
        insert into third select id, balance from second"""}, None) + component(
        "transform", "back", {"sql": "select id, balance from first", "to": "second",
                              "compact": True}, None)
    last = views.add("last", "", "select sum(balance) as total from third",
                     "select sum(balance) as total from checking")
    views.run()
    with bank.busy():
        bank.progress()
        views.crash_weir()
        bank.progress()
    views.agree(last)


main()
