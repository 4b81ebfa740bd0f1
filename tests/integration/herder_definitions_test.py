"""Goal: only the newest definition of a component runs, two groups of workers share no offsets, and
a request does not replace a working connector by one that cannot log in. Each remedy works.
Method: real workers whose files differ, and two groups on one broker."""
import json
import re
import shutil

from connector_data import await_lines, produce
from node import Node, free_port, read_text, wait_for, write_text
from pipeline_process import weir
from postgres_server import Postgres, needs_postgres
from workers import SECONDS, Worker, Workers, run_scenarios

SOURCE = {"connector.class": "generator", "topic": "ticks", "rate": "20"}
TRANSFORM = {"connector.class": "sql", "sql": "SELECT * FROM ticks", "to": "copy"}
STRINGS = {"value.converter": "org.apache.kafka.connect.storage.StringConverter"}


def clock(topic, name="clock", more=""):
    return f'[source.{name}]\ntype = "generator"\ntopic = "{topic}"\nrate = 20\n{more}\n'


def await_no_problem(worker):
    wait_for(lambda: "problems" not in worker.rest.get("/health"), SECONDS, "no problem")


def newest_definition_runs():
    with Workers(clock("clear"), 2, "weir", session_ms=60_000) as group:
        group.await_joined()
        first, second = group
        first.reload_with(clock("masked"))
        assert group.owners("clock", [first]) == [first]
        second.await_problem(f"clock: it cannot run on {second.worker_id}")
        group.stop()
        shutil.rmtree(second.path("data"))
        second.write(clock("clear"))
        second.start().await_problem("no running worker has its newest definition")
        second.rest.await_trace("clock", "newest definition")
        assert "clock: started" not in second.log()[second.log_begin:]
        second.rest.ok("POST", "/connectors/clock/promote")
        assert group.owners("clock", [second]) == [second]
        await_no_problem(second)


def an_undo_and_a_removal_are_edits():
    with Workers(clock("clear"), 3) as group:
        group.await_joined()
        for each in group:
            each.reload_with(clock("masked"))
        group[2].reload_with(clock("clear"))
        assert group.owners("clock", [group[2]]) == [group[2]]
        group[2].reload_with("")
        group[0].await_problem("has removed it from its pipeline file")
        group[0].rest.await_state("clock", "UNASSIGNED")
        for each in group.others(group[2]):
            each.reload_with("")
        await_no_problem(group[0])


def only_the_new_name_runs():
    with Workers(clock("ticks"), 2, "weir", session_ms=60_000) as group:
        group.await_joined()
        owner, = group.owners("clock")
        other, = group.others(owner)
        wait_for(lambda: owner.rest.get("/connectors/clock/offsets")["offsets"], SECONDS, "it runs")
        renamed = clock("ticks", "timer", 'was = "clock"')
        other.reload_with(renamed)
        assert group.owners("timer", [other]) == [other]
        other.stop()
        owner.await_problem("timer has taken over its state")
        owner.rest.await_state("clock", "UNASSIGNED")
        owner.reload_with(renamed)
        assert group.owners("timer", [owner]) == [owner]
        assert "another worker has started" not in owner.log() + other.log()
        other.start()
        await_no_problem(owner)


def a_variable_is_no_edit():
    with Workers(clock("${env:TOPIC}"), 2, "weir", session_ms=60_000, TOPIC="east") as group:
        group[1].stop()
        group[1].environment["TOPIC"] = "west"
        group[1].start()
        group.await_joined()
        for each in group:
            each.stop()
            other, = group.others(each)
            assert group.owners("clock", [other]) == [other]
            each.start()
            group.await_joined()


def an_edit_in_a_referenced_file_counts():
    view = '[transform.v]\nsql = "${file:without_password}"\nto = "out"\n'
    with Workers("", 2, "weir", session_ms=60_000) as group:
        group.await_joined()
        for each in group:
            write_text(each.path("without_password"), "SELECT id, email FROM people")
            each.reload_with(view)
        holder, = group.owners("v")
        other, = group.others(holder)
        write_text(other.path("without_password"), "SELECT id FROM people")
        other.reload()
        assert group.owners("v", [other]) == [other]


def a_new_worker_refuses_a_mistyped_mask():
    def archive_hiding(field):
        return ('[sink.out]\ntype = "file"\nfrom = ["users"]\npath = "{directory}/out"\n'
                f'smt = [{{type = "MaskField$Value", fields = "{field}", replacement = "x"}}]\n')

    with Workers(archive_hiding("email"), 1, "weir") as group:
        worker, = group
        produce(group.address, {"users": ['{"email":"secret"}']})
        await_lines(worker.files + "/out", ['{"email":"x"}'])
        group.stop()
        shutil.rmtree(worker.path("data"))
        produce(group.address, {"users": ['{"email":"secret"}']})
        worker.write(archive_hiding("emial"))
        worker.start().rest.await_trace("out", '"emial" in place of "email"')
        worker.reload_with(archive_hiding("email"))
        await_lines(worker.files + "/out", ['{"email":"x"}'] * 2)


def a_former_name_cannot_change_the_state():
    with Workers(clock("ticks"), 2, "weir", session_ms=60_000) as group:
        group.await_joined()
        first, second = group
        first.reload_with(clock("ticks", "timer", 'was = "clock"'))
        assert group.owners("timer", [first]) == [first]
        for method, path in (("POST", "reset"), ("DELETE", "offsets")):
            answer = second.rest.call(method, f"/connectors/clock/{path}")
            assert answer.status == 409 and "timer has taken over" in answer.body["message"], answer


def another_database_is_an_edit():
    def copy(database, password):
        dsn = f"host=127.0.0.1 port={port} dbname={database} password={password}"
        return f'[sink.copy]\ntype = "postgres"\nfrom = ["rows"]\ndsn = "{dsn}"\n'

    port = free_port()
    with Workers(copy("east", "one-secret"), 2, "weir", session_ms=60_000) as group:
        group.await_joined()
        first, second = group
        first.reload_with(copy("east", "two-secret application_name=first"))
        assert first.rest.call("POST", "/connectors/copy/reset?dry_run=true").status == 200
        assert second.rest.call("POST", "/connectors/copy/reset?dry_run=true").status == 200
        first.reload_with(copy("west", "two-secret"))
        second.await_problem(f"copy: it cannot run on {second.worker_id}")
        for method, path in (("POST", "reset"), ("DELETE", "offsets"), ("POST", "takeover")):
            answer = second.rest.call(method, f"/connectors/copy/{path}")
            assert answer.status == 409 and "older definition" in answer.body["message"], answer
        for database, is_lost in (("west", False), ("north", True)):
            second.write(copy(database, "two-secret"))
            assert ("would take back" in weir("plan", second.file).stdout) == is_lost


def another_address_is_an_edit():
    def copy(host):
        dsn = f"host={host} port={port} dbname=shop"
        return f'[sink.copy]\ntype = "postgres"\nfrom = ["rows"]\ndsn = "{dsn}"\n'

    port = free_port()
    with Workers(copy("127.0.0.1"), 2, "weir", session_ms=60_000) as group:
        group.await_joined()
        first, second = group
        first.reload_with(copy("localhost"))
        second.await_problem(f"copy: it cannot run on {second.worker_id}")
        second.reload_with(copy("127.0.0.2"))
        for each in group:
            wait_for(lambda each=each: each.rest.call(
                "POST", "/connectors/copy/reset?dry_run=true").status == 200, SECONDS,
                     "each worker may run the sink with its own address")


def a_connector_outdates_the_files_that_had_its_name():
    with Workers(clock("clear"), 2, "weir", session_ms=60_000) as group:
        group.await_joined()
        first, second = group
        second.stop()
        first.reload_with("")
        wait_for(lambda: first.rest.call("DELETE", "/connectors/clock").status == 204, SECONDS,
                 "only the stopped worker has it")
        first.rest.create("clock", SOURCE)
        second.start().await_problem("has removed it from its pipeline file")
        assert "clock: started" not in second.log()[second.log_begin:]
        second.reload_with("")
        first.rest.await_state("clock")
        await_no_problem(first)


def a_plan_includes_the_stored_connectors():
    hiding = 'smt = [{type = "ReplaceField$Value", exclude = "id"}]'
    with Worker() as worker:
        worker.rest.create("clock", SOURCE)
        worker.rest.create("out", archive(worker))
        worker.reload_with(clock("ticks", more=hiding))
        worker.await_problem("may show columns that the file hides")
        worker.write("")
        assert "made by REST returns" in weir("plan", worker.file).stdout
        worker.rest.ok("DELETE", "/connectors/clock")
        await_no_problem(worker)
        write_text(worker.file, re.sub(r"rest_paths.*", "", read_text(worker.file)))
        done = weir("plan", worker.file)
        assert done.returncode == 2 and "sink.out: refused" in done.stdout, done


def a_lone_worker_keeps_what_it_takes_over():
    with Node() as broker, grouped(broker, "blue") as blue, Worker("", broker.address) as lone:
        blue.rest.create("out", archive(blue))
        blue.rest.await_state("out")
        lone.rest.create("out", archive(lone))
        lone.rest.await_trace("out", "of the group blue")
        lone.rest.ok("POST", "/connectors/out/takeover")
        blue.rest.await_trace("out", "of a worker that runs alone")
        lone.rest.await_state("out")


def a_replaced_worker_takes_its_components_along():
    with Workers(clock("ticks"), 1, "weir", session_ms=60_000) as group:
        worker, = group
        group.owners("clock")
        worker.stop()
        shutil.rmtree(worker.path("data"))
        worker.write("")
        worker.start()
        wait_for(lambda: worker.rest.get("/connectors") == [], SECONDS, "it is no longer listed")
        worker.rest.create("clock", SOURCE)
        group.owners("clock")


def grouped(broker, name):
    return Worker("", broker.address, settings=f'group = "{name}"')


def archive(worker):
    return {"connector.class": "FileStreamSink", "topics": "lines", "file": worker.files + "/out",
            **STRINGS}


def groups_share_no_offsets():
    with Node() as broker, grouped(broker, "blue") as blue, grouped(broker, "green") as green:
        for worker, state in ((blue, "RUNNING"), (green, "FAILED")):
            for name, config in (("in", SOURCE), ("sql", TRANSFORM), ("out", archive(worker))):
                worker.rest.create(name, config)
                task, = worker.rest.await_state(name, state)["tasks"]
                assert worker is blue or "of the group blue" in task["trace"], task
        produce(broker.address, {"lines": [(None, "one")]})
        await_lines(blue.files + "/out", ["one"])
        for name in ("in", "sql", "out"):
            green.rest.ok("PUT", f"/connectors/{name}/stop")
            assert green.rest.call("DELETE", f"/connectors/{name}/offsets").status == 409
            assert green.rest.call("POST", f"/connectors/{name}/reset").status == 409
        assert "another worker has started" not in blue.log()
        wait_for(lambda: blue.rest.get("/connectors/out/offsets")["offsets"], SECONDS, "a commit")
        green.rest.ok("POST", "/connectors/out/takeover")
        assert "of the group green" in blue.rest.await_state("out", "FAILED")["tasks"][0]["trace"]
        green.rest.ok("PUT", "/connectors/out/resume")
        produce(broker.address, {"lines": [(None, "two")]})
        await_lines(green.files + "/out", ["two"])


def an_owner_is_respected_until_it_leaves():
    """Without its record, the positions tell the owner of a source, as in earlier releases."""
    with Node() as broker, grouped(broker, "blue") as blue, grouped(broker, "green") as green:
        blue.rest.create("out", archive(blue))
        blue.rest.await_state("out")
        with Worker("", broker.address) as lone:
            lone.rest.create("out", archive(lone))
            lone.rest.await_trace("out", "of the group blue")
        blue.rest.ok("DELETE", "/connectors/out")
        green.rest.create("out", archive(green))
        green.rest.await_state("out")

        blue.rest.create("in", SOURCE)
        wait_for(lambda: blue.rest.get("/connectors/in/offsets")["offsets"], SECONDS, "a position")
        weir("tool", "kafka-topics.sh", "--bootstrap-server", broker.address, "--delete", "--topic",
             "__weir-owners")
        green.await_log("__weir-owners was")
        green.rest.create("in", SOURCE)
        green.rest.await_trace("in", "of the group blue")
        assert "another worker has started" not in blue.log()
        blue.rest.ok("PUT", "/connectors/in/stop")
        blue.rest.await_state("in", "STOPPED")
        offsets = green.rest.get("/connectors/in/offsets")
        green.rest.ok("POST", "/connectors/in/takeover")
        wait_for(lambda: green.rest.get("/connectors/in/offsets") != offsets, SECONDS, "it runs")


def a_rejected_login_keeps_the_connector():
    with Postgres() as server, Worker() as worker:
        server.sql("create table t (id int primary key); create role plain login password 'pw'")
        rest = worker.rest
        source = {"connector.class": "weir.PostgresSource", "dsn": server.dsn()}
        sink = {"connector.class": "weir.PostgresSink", "dsn": server.dsn(), "topics": "none"}
        wrong = [server.dsn(user="nobody"), server.dsn(password="wrong-one"), server.dsn("none")]
        plain = server.dsn(user="plain", password="pw")
        for name, config, dsns in (("in", source, [*wrong, plain]), ("out", sink, wrong)):
            stored = rest.create(name, config)["config"]
            for dsn in dsns:
                answer = rest.call("PATCH", f"/connectors/{name}/config", {"dsn": dsn})
                assert answer.status == 400 and "wrong-one" not in str(answer.body), answer
            assert rest.get(f"/connectors/{name}/config") == stored
        rest.create("later", sink | {"dsn": wrong[0]}, initial_state="STOPPED")
        down = sink | {"dsn": server.dsn(port=free_port())}
        answer = rest.call("PUT", "/connectors/down/config", down)
        assert answer.status == 201 and "no server is listening" in answer.headers["Warning"]


def clients_can_read_every_component():
    body = clock("ticks") + '[transform.ids]\nsql = "SELECT * FROM ticks"\nto = "copy"\n'
    with Worker(body + '[sink.drain]\ntype = "blackhole"\nfrom = ["copy"]\n') as worker:
        rest = worker.rest
        types = {each["class"]: each["type"] for each in rest.get("/connector-plugins")}
        for each in rest.get("/connectors?expand=status&expand=info").values():
            info, status = each["info"], each["status"]
            assert info["type"] == status["type"] == types[info["config"]["connector.class"]]
            assert set(info) == {"name", "config", "tasks", "type"}
            assert set(status) == {"name", "connector", "tasks", "type"}
        assert "transform" in json.dumps(rest.get("/cluster?expand=status"))
        keys = {"header.converter": "JsonConverter", "config.action.reload": "restart"}
        answer = rest.call("PUT", "/connectors/made/config", SOURCE | keys)
        assert "SIGHUP" not in str(answer.headers), answer.headers
        worker.await_problem("source.made: header.converter has no effect")
        rest.ok("PATCH", "/connectors/made/config", {"header.converter": None})
        await_no_problem(worker)


def a_skipped_record_is_not_delivered():
    with Worker() as worker:
        def await_statuses(*expected):
            def statuses():
                done = weir("trace", "--json", "--http", worker.worker_id, "lines", "k")
                return tuple(each["steps"][0]["status"]
                             for each in json.loads(done.stdout)["changes"])
            wait_for(lambda: statuses() == expected, SECONDS, f"the statuses are {expected}")

        produce(worker.address, {"lines": [("k", "one"), ("k", "two")]})
        worker.rest.create("out", archive(worker), initial_state="STOPPED")
        worker.rest.ok("PATCH", "/connectors/out/offsets", {"offsets": [{
            "partition": {"kafka_topic": "lines", "kafka_partition": 0},
            "offset": {"kafka_offset": 1}}]})
        worker.rest.ok("PUT", "/connectors/out/resume")
        await_statuses("passed", "delivered")
        worker.stop()
        produce(worker.start().address, {"lines": [("k", "three")]})
        await_statuses("passed", "delivered", "delivered")


needs_postgres()
run_scenarios([newest_definition_runs, groups_share_no_offsets,
               clients_can_read_every_component, a_rejected_login_keeps_the_connector],
              [an_undo_and_a_removal_are_edits, only_the_new_name_runs, a_variable_is_no_edit,
               a_replaced_worker_takes_its_components_along, an_owner_is_respected_until_it_leaves,
               a_skipped_record_is_not_delivered, an_edit_in_a_referenced_file_counts,
               a_former_name_cannot_change_the_state, another_database_is_an_edit,
               another_address_is_an_edit, a_new_worker_refuses_a_mistyped_mask,
               a_connector_outdates_the_files_that_had_its_name,
               a_plan_includes_the_stored_connectors, a_lone_worker_keeps_what_it_takes_over])
