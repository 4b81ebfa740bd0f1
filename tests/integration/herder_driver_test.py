"""Goal: connectors and target states survive restarts, moves, reloads and outages, and every worker
gives the same answer. Method: real workers, alone and in groups, operated by REST and signals."""
import collections
import concurrent.futures
import json
import os
import signal
import time

from node import Node, read_text, wait_for, write_text
from pipeline_process import weir
from postgres_server import Postgres
from workers import SECONDS, Worker, Workers, run_scenarios

CLOCK = '[source.clock]\ntype = "generator"\ntopic = "ticks"\nrate = 20\n'
SOURCE = {"connector.class": "generator", "topic": "made", "rate": "20"}
SINK = {"connector.class": "blackhole", "topics": "made"}
READ_WAIT_SECONDS = 2  # read_wait_max in connect/herder/requests.hpp


def topics_tool(address, *arguments):
    done = weir("tool", "kafka-topics.sh", "--bootstrap-server", address, *arguments)
    assert done.returncode == 0, done.stderr
    return done.stdout


def restart(worker):
    worker.stop()
    worker.start()


def at_once(call, count):
    """How often each status occurs."""
    with concurrent.futures.ThreadPoolExecutor(count) as pool:
        return collections.Counter(each.status for each in pool.map(call, range(count)))


def current_answer(worker, path):
    """Repeats only a read that took so long that the worker may have answered from memory."""
    def read():
        began = time.monotonic()
        answer = worker.rest.call("GET", path)
        return time.monotonic() - began < READ_WAIT_SECONDS and answer

    return wait_for(read, SECONDS, f"a timely answer to {path}")


def states_last():
    with Worker(CLOCK) as worker:
        rest = worker.rest
        rest.ok("POST", "/connectors/clock/restart")
        assert rest.call("PUT", "/connectors/nobody/pause").status == 404
        assert worker.file in rest.call("DELETE", "/connectors/clock").body["message"]
        assert "__weir" not in topics_tool(worker.address, "--list")
        assert "\nkafka_connect_worker_rebalance_epoch 0\n" in worker.page("/metrics")
        assert "\nkafka_connect_worker_rebalancing 0\n" in worker.page("/metrics")

        rest.ok("PUT", "/connectors/clock/pause")
        rest.create("made", SOURCE)
        rest.await_state("made")
        worker.kill()
        worker.start()
        rest.await_state("made")
        assert "pipeline file" not in worker.log(), "a stored connector counts as removed"
        worker.reload_with(CLOCK.replace("20", "30"))
        rest.await_state("clock", "PAUSED")
        assert not worker.metric("kafka_connect_source_task_source_record_poll_total",
                                 connector="clock")
        worker.reload_with("")
        worker.reload_with(CLOCK)
        rest.await_state("clock")

        assert rest.ok("PUT", "/connectors/made/config", SINK)["type"] == "sink"
        worker.await_log("sink.made: started")
        clash = '[sink.twin]\ntype = "blackhole"\nfrom = ["ticks"]\ngroup = "connect-made"\n'
        assert "refused" in worker.reload_with(CLOCK + clash)
        worker.reload_with(CLOCK.replace("clock", "made"))
        assert rest.await_state("made")["type"] == "source"
        worker.reload_with("")
        assert rest.await_state("made")["type"] == "sink"
        worker.stop()


def unloadable_connector():
    with Worker() as worker:
        rest, secret = worker.rest, os.path.join(worker.files, "token")
        write_text(secret, "first-secret-1")
        rest.create("x", {"connector.class": "ticks", "topic": "t", "word": "fail",
                          "token": f"${{file:{secret}}}"})
        assert "token ****" in rest.await_state("x", "FAILED")["tasks"][0]["trace"]
        worker.reload_with("", "rest_paths = []")
        assert "rest_paths" in rest.await_state("x", "FAILED")["tasks"][0]["trace"]
        worker.await_problem("source.x-0: this worker cannot load")
        assert worker.metric("kafka_connect_worker_connector_failed_task_count", connector="x") == 1
        worker.reload_with("")
        worker.await_problem("the word is fail")
        # A restart reads the reference again.
        os.remove(secret)
        rest.ok("POST", "/connectors/x/restart")
        worker.await_problem("cannot load")
        write_text(secret, "second-secret-2")
        rest.ok("POST", "/connectors/x/restart")
        worker.await_problem("token ****")
        assert "-secret-" not in worker.log()


def restart_sees_other_connectors():
    with Worker() as worker:
        rest, path = worker.rest, os.path.join(worker.files, "out.log")
        write_text(path, "line\n")
        rest.create("out", {"connector.class": "file", "topics": "none", "path": path},
                    initial_state="STOPPED")
        rest.create("in", {"connector.class": "file", "topic": "t",
                           "paths": os.path.join(worker.files, "*.log")})
        rest.await_state("in")
        rest.ok("DELETE", "/connectors/out")
        rest.ok("POST", "/connectors/in/restart")
        wait_for(lambda: rest.get("/connectors/in/topics")["in"]["topics"], SECONDS, "the line")


def lone_workers():
    with Node() as broker, Worker("", broker.address) as first:
        first.rest.create("made", SOURCE)
        wait_for(lambda: first.rest.get("/")["kafka_cluster_id"], SECONDS, "the cluster's id")
        first.stop()
        with Worker("", broker.address) as second:
            assert second.rest.get("/connectors") == []
            second.stop()
            identity = second.path("data/worker/identity.json")
            write_text(identity, '{"version": 2}')
            assert "identity.json" in weir("run", second.file).stderr
            os.rename(first.path("data/worker/identity.json"), identity)
            second.start().rest.await_state("made")
            second.stop()
            first.settings = f'group = "{json.loads(read_text(identity))["scope"]}"'
        first.write("")
        first.start().rest.await_state("made")
        for settings, text in (('group = "other"', "kafka.group needs a restart"),
                               ('group = "a b"', "kafka.group: must be"),
                               ('group = "a"\nsession_timeout = "5ms"', "kafka.session_timeout: "),
                               ('session_timeout = "5s"', "no effect without kafka.group")):
            first.settings = settings
            assert text in first.reload_with("")


def concurrent_changes(group):
    def call(at, *request):
        return group[at % 2].rest.call(*request)

    def create(at, name, config):
        return call(at, "POST", "/connectors", {"name": name, "config": config})

    assert at_once(lambda at: create(at, "made", SOURCE), 4) == {201: 1, 409: 3}
    assert at_once(lambda at: create(at, f"s{at}", SINK | {"group": "g"}), 4) == {201: 1, 400: 3}
    patches = [{"rate": "7"}, {"partitions": "2"}, {"commit_interval": "1s"}, {"topic": "u"}]
    assert at_once(lambda at: call(at, "PATCH", "/connectors/made/config", patches[at]),
                   4) == {200: 4}
    config = current_answer(group[0], "/connectors/made/config").body
    assert all(each.items() <= config.items() for each in patches), config
    group[0].rest.ok("DELETE", "/connectors/made")
    assert current_answer(group[1], "/connectors/made").status == 404


def is_snapshot_refused_alike(group):
    first, *others = (each.rest.call("GET", "/connectors/clock/snapshot") for each in group)
    return first.status < 500 and all(each.body == first.body for each in others)


def one_answer(on="weir", count=2):
    with Workers(CLOCK, count, on, session_ms=60_000 if on == "weir" else 6000) as group:
        group.await_joined()
        concurrent_changes(group)
        owner, = group.owners("clock")
        other = group.others(owner)[0]
        wait_for(lambda: is_snapshot_refused_alike(group), SECONDS, "the owner's answer")
        other.rest.ok("PUT", "/admin/loggers/connector.x?scope=cluster", {"level": "ERROR"})
        wait_for(lambda: "connector.x" in owner.page("/admin/loggers"), SECONDS, "the level")

        other.reload_with(CLOCK + CLOCK.replace("clock", "own"))
        assert group.owners("own") == [other]
        assert owner.metric("weir_worker_differing_components") == 1
        assert "other workers have them: own" in current_answer(owner, "/export").body

        other.rest.ok("PUT", "/connectors/clock/pause")
        other.rest.await_state("clock", "PAUSED")
        group.await_in_sync()
        owner.stop()
        wait_for(lambda: other.rest.tasks("clock")[0]["worker_id"] != owner.worker_id, SECONDS,
                 "the source moves")
        other.rest.await_state("clock", "PAUSED")


def one_answer_embedded():
    one_answer("embedded", 3)


def outage_alone():
    with Node() as broker, Worker(CLOCK, broker.address) as worker:
        worker.rest.await_state("clock")
        broker.kill()
        worker.rest.ok("PUT", "/connectors/clock/pause")
        worker.await_log("not stored yet")
        assert worker.rest.call("PUT", "/connectors/made/config", SOURCE).status == 500
        broker.start()
        wait_for(lambda: os.path.exists(worker.path("data/worker/identity.json")), SECONDS,
                 "the pause is stored")
        worker.kill()
        broker.kill()
        worker.start().await_problem("__weir-configs")
        assert worker.rest.tasks("clock")[0]["state"] == "UNASSIGNED"
        assert worker.rest.call("GET", "/connectors").status == 500
        broker.start()
        worker.rest.await_state("clock", "PAUSED")
        wait_for(lambda: not worker.metric("weir_worker_problem"), SECONDS, "no problem")


def outage_of_group():
    with Workers(CLOCK, 2, "weir") as group:
        rest = group[0].rest
        rest.create("made", SOURCE)
        group.owners("made")
        group.broker.kill()
        group[0].await_problem("runs no tasks")
        assert rest.get("/connectors") == ["clock", "made"]
        assert rest.get("/cluster")["problem"]
        group.broker.start()
        group.owners("made")
        topics_tool(group.address, "--delete", "--topic", "__weir-status.test")
        group[0].await_log("__weir-status.test was")
        group.owners("made")
        topics_tool(group.address, "--delete", "--topic", "__weir-configs.test")
        wait_for(lambda: rest.call("GET", "/connectors").body == ["clock"], SECONDS, "it is lost")
        group[0].await_problem("config topic was deleted")
        rest.create("made", SOURCE)
        group.owners("made")
        group.owners("clock")
        group.stop()


def stuck_task_delays_nothing():
    with Worker('[source.stuck]\ntype = "ticks"\ntopic = "t"\nword = "stuck"\n') as worker:
        worker.await_log("it is stuck")
        worker.write(CLOCK)
        worker.process.send_signal(signal.SIGHUP)
        worker.rest.create("made", SOURCE)
        worker.rest.await_state("made")
        worker.rest.await_state("clock")
        assert "reload: done" not in worker.log()
        worker.await_log("reload: done")
        worker.stop()


def growth_keeps_connectors():
    group = Workers()
    with group.cleanup:
        first, settings = group[0], group[0].settings
        first.settings = settings.splitlines()[0]  # only the cluster's id
        first.write("")
        first.start().rest.create("made", SOURCE, initial_state="PAUSED")
        first.stop()
        first.settings = settings
        first.write("")
        group.start()[1].rest.await_state("made", "PAUSED")
        group[1].await_problem("__weir-configs has one replica")
        answer = group[1].rest.call("GET", "/ready/cluster")
        assert answer.status == 503 and "has one replica" in answer.body, answer


def tasks_avoid_a_worker_that_cannot_load_them():
    with Workers("", 2, "weir") as group:
        group[0].rest.create("in", {"connector.class": "file", "topic": "t",
                                    "paths": os.path.join(group.files, "*.log")})
        owner, = group.owners("in")
        owner.reload_with("", "rest_paths = []")
        group.owners("in", group.others(owner))


def slots():
    """Only the removal from the last file drops a slot."""
    with Postgres() as server, Workers("", 2, "weir") as group:
        def await_slots(*names):
            query = "select slot_name from pg_replication_slots order by 1"
            wait_for(lambda: server.psql(query, "postgres", "-At").split() == list(names), SECONDS,
                     f"the slots are {names}")

        server.sql("create table t (id int primary key)")
        dsn = server.dsn()
        for each in group:
            each.reload_with(f'[source.a]\ntype = "postgres"\ndsn = "{dsn}"\n'
                             '"slot.drop_on_delete" = true\n')
        group[0].rest.create("b", {"connector.class": "postgres", "dsn": dsn,
                                   "slot.drop_on_delete": "true"})
        await_slots("weir_a", "weir_b")
        owner, = group.owners("a")
        other, = group.others(owner)
        wait_for(lambda: other.rest.call("GET", "/connectors/a/snapshot").status == 200, SECONDS,
                 "another worker reports the progress")
        other.rest.ok("PUT", "/connectors/b/stop")
        for slot, kept in (("x", "weir_b"), (None, "x")):
            answer = other.rest.call("PATCH", "/connectors/b/config", {"slot.name": slot})
            said = " ".join(answer.headers.get_all("Warning"))
            assert f"the slot {kept}," in said and "drop_on_delete: has no effect" in said, said
        assert "slot weir_b" in other.rest.call("DELETE", "/connectors/b").headers["Warning"]
        other.await_log("slot weir_b is kept")
        assert "cleaned up when no other node" in owner.reload_with("")
        assert group.owners("a", [other]) == [other]
        for each in group:
            restart(each)
        group.owners("a")
        await_slots("weir_a", "weir_b")
        other.reload_with("")
        await_slots("weir_b")
        other.reload_with(f'[source.c]\ntype = "postgres"\ndsn = "{dsn}"\n')
        group.owners("c")
        other.stop()
        owner.await_problem("c: no running worker")
        assert "slot weir_c" in owner.rest.call("DELETE", "/connectors/c").headers["Warning"]


def shared_slot_survives_a_removal_while_stopped():
    with Postgres() as server, Workers("", 1, "weir") as group:
        worker = group[0]
        server.sql("create table t (id int primary key)")
        source = (f'type = "postgres"\ndsn = "{server.dsn()}"\n"slot.name" = "shared"\n'
                  '"slot.drop_on_delete" = true\n')
        worker.reload_with("[source.a]\n" + source)
        worker.await_log("streaming from")
        worker.stop()
        write_text(worker.file, read_text(worker.file).replace("[source.a]", "[source.b]"))
        worker.start()
        worker.await_log("source.a: its replication slot stays, because source.b uses it")


if __name__ == "__main__":
    run_scenarios([states_last, unloadable_connector, restart_sees_other_connectors,
                   lone_workers, one_answer],
                  [one_answer_embedded, outage_alone, outage_of_group,
                   stuck_task_delays_nothing, growth_keeps_connectors,
                   tasks_avoid_a_worker_that_cannot_load_them, slots,
                   shared_slot_survives_a_removal_while_stopped])
