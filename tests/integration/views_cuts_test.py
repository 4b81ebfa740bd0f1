"""Goal: every record of a view, and of a view of it, shows a state that the database had.
Method: transfers keep a total constant (views_bank.py), while parts of the input are delayed."""
import contextlib

from pipeline_process import weir
from postgres_capture import source
from sync_pair import full_scenario, scenario
from views_bank import Bank
from views_pipeline import main

EVERYONE = """update checking set balance = balance - 1;
    update savings set balance = balance + 1, moves = moves + 1"""
GATED = {"snapshot.chunk_rows": 100,
         "snapshot.filter": {"public.savings": "id < 1500 or public.gate()"}}


@contextlib.contextmanager
def stalled_load(views):
    """The body starts a load of `savings`, and nothing may be published until that ends."""
    views.source("select pg_advisory_lock(1)")
    yield
    views.until(lambda: views.source("select from pg_locks where locktype = 'advisory' "
                                     "and not granted"), "the load reaches the gate")
    views.source(EVERYONE)
    views.silent(seconds=1)
    views.crash_weir()
    views.silent(seconds=1)
    views.source("select pg_advisory_unlock(1)")


@scenario
def partition_held_back(views):
    bank = Bank(views)
    views.run()
    views.agree()
    for topic, waiting in ("savings", bank.total), ("owners", bank.chained):
        with views.holding(topic, 1):
            views.source(EVERYONE)
            with bank.busy():
                views.silent(waiting)
        with bank.busy():
            bank.progress()
        bank.check()


@full_scenario
def start_while_held_back(views):
    bank = Bank(views)
    views.run()
    views.agree()
    for topic in "checking", "weir-cuts":
        with views.holding(topic):
            views.source(EVERYONE)
            with bank.busy():
                views.silent(bank.total)
                views.crash_weir()
                views.silent(bank.total, seconds=1)
        bank.check()


@full_scenario
def snapshot_under_writes(views):
    bank = Bank(views, 20_000)
    views.capture["snapshot.chunk_rows"] = 1000
    with bank.busy():
        views.run()
        bank.progress()
    bank.check()


@full_scenario
def interrupted_snapshot_and_back_fill(views):
    bank = Bank(views, 2000)
    views.capture.update(GATED)
    with stalled_load(views):
        views.run()
    views.agree()
    with stalled_load(views):
        done = weir("snapshot", "shop", "public.savings", "--no-wait", "--file", views.weir.file)
        assert done.returncode == 0, done
    with bank.busy():
        bank.progress()
    bank.check()


@full_scenario
def added_table(views):
    bank = Bank(views, 2000)
    views.capture.update(GATED, tables=["public.checking"])
    views.run()
    views.records("checking", 2000)
    with stalled_load(views):
        views.capture["tables"] = ["public.*"]
        views.run()
    bank.check()


@full_scenario
def two_sources_are_right_once_quiet(views):
    bank = Bank(views)
    views.capture["tables"] = ["public.checking"]
    views.more = source("other", {
        "dsn": views.source.dsn, "slot.name": "other", "publication.name": "other",
        "topic": "{table}", "tables": ["public.savings"]})
    views.add("with_its_view", "id", """select c.id, o.moves from checking c
        join owners o on o.branch = c.id % 10""")
    views.run()
    with bank.busy():
        bank.progress()
        views.crash_weir()
        bank.progress()
    views.agree()


@full_scenario
def large_transaction(views):
    bank = Bank(views, 60_000)
    views.run()
    views.agree()
    views.commit(EVERYONE)
    read = "kafka_connect_sink_task_sink_record_read_total"
    before = views.weir.metric(read, connector="owners")
    views.source(EVERYONE)
    views.until(lambda: views.weir.metric(read, connector="owners") > before + 40_000,
                "a part of the transaction is read")
    views.crash_weir()
    bank.check()
    assert len(bank.total.records) == 3, bank.total.values()


@full_scenario
def one_row_joins_many(views):
    views.source("""create table rates(id int primary key, rate int);
        create table prices(id int primary key, currency int); insert into rates values (1, 2);
        insert into prices select g, 1 from generate_series(1, 30000) g""")
    converted = views.add("converted", "id", """select p.id, r.rate from prices p
        join rates r on r.id = p.currency""")
    views.run()
    views.agree()
    views.commit("update rates set rate = 3", "delete from rates")
    assert len(converted.steps) == 3


main()
