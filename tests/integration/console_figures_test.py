"""Goal: GET /pipeline reports the right graph, counters and problems on any worker. Method: known
records and faults on a worker with real Postgres, and on groups of workers."""
import time
import urllib.parse

from console_shop import MARKUP, Shop
from http_stub import Reply
from node import wait_for
from workers import SECONDS, Worker, Workers, run_scenarios

ROUTED = """
[source.numbers]
type = "generator"
rate = 0
count = 600
fields = { id = "seq" }
topic = "numbers"

[transform.route]
sql = "SELECT id, 'part.' || (id % TOPICS)::text AS _topic FROM numbers"

[sink.drain]
type = "blackhole"
from = ["part.*", "none.*", "typo"]
tasks = 2
"""


def component(rest, name):
    return rest.get("/pipeline/components/" + urllib.parse.quote(name, safe=""))


def await_row(rest, part, path="/pipeline", **wanted):
    """Returns the first row of this list that has the wanted fields."""
    rows = []

    def found():
        rows[:] = rest.get(path)[part]
        return next((each for each in rows if wanted.items() <= each.items()), None)

    try:
        return wait_for(found, SECONDS, f"{part} has {wanted}")
    except AssertionError as error:
        raise AssertionError(f"{error}; it has {rows}") from None


def await_no_problem(rest):
    wait_for(lambda: not rest.get("/pipeline")["problems"], SECONDS, "no problem is left")


def check_graph_and_details(shop):
    rest = shop.rest
    shop.produce("clicks", {"page": "/", "ms": "slow"})
    # The snapshot of each table begins with its definition.
    for name, kind, topic, records in [
            ("shop", "writes", "shop.public.orders", 21), ("paid", "writes", "orders.paid", 6),
            ("paid", "reads", "shop.public.orders", 21), ("hook", "reads", "orders.paid", 6),
            ("copy", "reads", "shop.public.customers", 4), ("hook", "dead_letters", "hook.dlq", 0),
            ("spent", "reads", "shop.public.customers", 4),
            ("timings", "dead_letters", "clicks.dlq", 1)]:
        await_row(rest, "edges", component=name, kind=kind, topic=topic, records=records)
    await_row(rest, "components", name="timings", skipped=0, dead_letters=1)
    await_row(rest, "tables", "/pipeline/components/shop", name="public.orders", rows=20)
    wait_for(lambda: (component(rest, "shop")["capture"] or {}).get("slot_lag_bytes") is not None,
             SECONDS, "the slot has a lag")
    wait_for(lambda: (component(rest, "spent")["view"] or {}).get("operators"), SECONDS,
             "the view has state")
    assert component(rest, "paid")["view"] is None
    assert rest.call("GET", "/pipeline/components/none").status == 404


def check_problems(shop):
    rest, began_ms = shop.rest, int(time.time()) * 1000
    await_no_problem(rest)
    shop.hook_reply = Reply(503, b"busy")
    shop.source("insert into orders values (1, 1, 'paid', 1)")
    rest.ok("PUT", "/connectors/archive/pause")
    waiting = await_row(rest, "problems", component="hook", kind="waiting")
    assert "503" in waiting["reason"] and "since" not in waiting["reason"], waiting
    assert began_ms <= waiting["since_ms"] <= time.time() * 1000, waiting
    assert await_row(rest, "problems", component="archive", kind="paused")["since_ms"] >= began_ms
    shop.hook_reply = Reply()
    rest.ok("PUT", "/connectors/archive/resume")
    started_ms = component(rest, "paid")["tasks"][0]["started_ms"]
    rest.ok("POST", "/connectors/paid/restart")
    wait_for(lambda: (component(rest, "paid")["tasks"][0]["started_ms"] or 0) > started_ms, SECONDS,
             "the restart is visible")
    await_no_problem(rest)

    shop.produce("broken", b"not json")
    rest.create(MARKUP, {"connector.class": "FileStreamSink", "topics": "broken",
                         "file": shop.weir.files + "/broken.txt",
                         "value.converter": "org.apache.kafka.connect.json.JsonConverter"})
    assert "restart" in await_row(rest, "problems", component=MARKUP, kind="failed")["advice"]
    assert component(rest, MARKUP)["tasks"][0]["status"] == "failed"


def one_worker():
    with Shop() as shop:
        check_graph_and_details(shop)
        # A worker that runs alone forgets which topics its source has written.
        shop.weir.stop()
        shop.weir.start()
        await_row(shop.rest, "edges", component="shop", topic="shop.public.customers")
        check_problems(shop)


def check_routed(group, topics):
    group.await_joined()
    for each in group:
        each.reload_with(ROUTED.replace("TOPICS", str(topics)))
    for each in group:
        await_row(each.rest, "topics", name="part.0", count=topics, prefix="part.")
        await_row(each.rest, "topics", name="none.*", count=0)
        await_row(each.rest, "topics", name="typo", count=0)
        await_row(each.rest, "edges", component="route", topic="numbers", lag=0)
    # Counts begin again when a task moves, so compare the workers with each other.
    def counts(worker):
        return [each["records"] for each in worker.rest.get("/pipeline")["edges"]
                if each["component"] == "route"]
    wait_for(lambda: all(counts(each) == counts(group[0]) for each in group), SECONDS, "all agree")


def group_on_kafka():
    with Workers(count=2, on="weir") as group:
        check_routed(group, 30)


def cluster_loses_a_node():
    with Workers() as group:
        check_routed(group, 200)
        owner, = group.owners("route")
        other = group.others(owner)[0]
        assert not component(owner.rest, "route")["partial"]
        owner.reload_with('[sink.alone]\ntype = "blackhole"\nfrom = ["numbers"]')
        await_row(other.rest, "edges", component="alone", topic="numbers", records=600)
        group.await_in_sync()
        owner.kill()
        await_row(other.rest, "problems", kind="node")
        wait_for(lambda: await_row(other.rest, "problems", component="alone",
                                   kind="unassigned")["since_ms"], SECONDS, "its start is known")


def history_needs_no_open_page():
    with Worker('[source.s]\ntype = "generator"\nrate = 100\ntopic = "t"') as worker:
        written = "kafka_connect_source_task_source_record_write_total"
        wait_for(lambda: worker.metric(written) > 1500, SECONDS, "three points are due")
        assert any(worker.rest.get("/pipeline")["history"]["in"])
        assert any(component(worker.rest, "s")["history"]["out"])


if __name__ == "__main__":
    run_scenarios([one_worker, group_on_kafka], [cluster_loses_a_node, history_needs_no_open_page])
