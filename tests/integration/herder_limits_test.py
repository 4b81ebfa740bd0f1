"""Goal: one connector cannot use up a node, and a file or check that hangs stops only its own
connector. Method: workers under low limits, with a connector of 200 tasks beside a file sink; a
lease that blocks open() stands for a dead mount."""
import contextlib
import os
import shutil
import signal
import subprocess

from node import WEIR, hanging, read_text, wait_for, write_text
from workers import SECONDS, Worker, connector_path, run_scenarios

STRINGS = {"value.converter": "org.apache.kafka.connect.storage.StringConverter"}


def limited(worker, command, program=WEIR):
    """Makes the worker start under `command`."""
    worker.program = worker.path("limited")
    write_text(worker.program, f'#!/bin/sh\nexec {command} "{os.path.abspath(program)}" "$@"\n')
    os.chmod(worker.program, 0o755)
    return worker


def produce(worker, lines, *options):
    subprocess.run(["kcat", "-b", worker.address, "-t", "t", "-P", *options], input=lines,
                   text=True, timeout=SECONDS, check=True)


def add_file_sink(worker, name):
    worker.rest.create(name, {"connector.class": "FileStreamSink", "topics": "t",
                              "file": f"{worker.files}/{name}", **STRINGS})


def await_delivery(worker, name, line):
    produce(worker, line + "\n")
    path = f"{worker.files}/{name}"
    wait_for(lambda: worker.alive() and os.path.exists(path) and line in read_text(path), SECONDS,
             f"{name} has written {line}")


def blackhole(tasks=1, topics="t"):
    return {"connector.class": "blackhole", "topics": topics, "tasks.max": str(tasks)}


def is_refused(worker, name, limit):
    """Creates a connector of two tasks, and deletes it again if both find room."""
    def outcome():
        tasks = worker.rest.tasks(name)
        if any(limit in each.get("trace", "") for each in tasks):
            return "refused"
        return "running" if [each["state"] for each in tasks] == ["RUNNING"] * 2 else None

    worker.rest.create(name, blackhole(2))
    if wait_for(outcome, SECONDS, f"{name} runs or reports: {limit}") == "refused":
        return True
    worker.rest.ok("DELETE", connector_path(name))
    return False


def check_limit(worker, limit):
    with worker:
        produce(worker, "first\n")
        worker.rest.create("many", blackhole(200))
        worker.rest.await_trace("many", limit)
        worker.await_problem(limit)
        assert "FAILED" in {each["state"] for each in worker.rest.tasks("many")}
        add_file_sink(worker, "other")
        await_delivery(worker, "other", "beside")

        worker.stop()
        worker.start()
        worker.rest.await_trace("many", limit)
        await_delivery(worker, "other", "restarted")

        # A starting task takes more than a running one, so there is room after the first refusal.
        wait_for(lambda: is_refused(worker, "waiting", limit), SECONDS, "the node is full")
        worker.rest.ok("DELETE", connector_path("many"))
        worker.rest.await_state("waiting")
        worker.stop()


def descriptors():
    check_limit(limited(Worker(), "prlimit --nofile=400"), "RLIMIT_NOFILE allows 400")


def address_space():
    worker = Worker(settings="shards = 1")
    check_limit(limited(worker, f"prlimit --as={1500 << 20}"), "RLIMIT_AS allows 1500 MiB")


def threads():
    """The kernel counts the threads of a user, so this one has a user of its own."""
    worker = Worker(settings="shards = 1")
    program = shutil.copy(WEIR, worker.directory)
    shutil.copytree(os.path.join(os.path.dirname(WEIR), "connectors"), worker.path("connectors"))
    subprocess.run(["chmod", "-R", "a+rwX", worker.directory], check=True)
    user = 100_000 + worker.port
    command = f"prlimit --nproc=150 setpriv --reuid {user} --regid {user} --clear-groups"
    del worker.environment["WEIR_PLUGIN_PATH"]
    check_limit(limited(worker, command, program), "RLIMIT_NPROC allows 150")


def many_open_files():
    sink = ('[sink.keys]\ntype = "file"\nfrom = ["t"]\npath = "{directory}/keys/{key}.log"\n'
            'format = "raw"\nmax_open = 10000\n')
    with limited(Worker(sink), "prlimit --nofile=256") as worker:
        produce(worker, "".join(f"k{each}:v\n" for each in range(300)), "-K:")
        worker.await_log("closing files before max_open is reached")
        wait_for(lambda: len(os.listdir(f"{worker.files}/keys")) >= 300, SECONDS, "all are written")
        add_file_sink(worker, "other")
        await_delivery(worker, "other", "beside")


def hung_file():
    with Worker() as worker:
        values = f"{worker.files}/values"
        write_text(values, "topic=t\n")
        produce(worker, "first\n")
        for name in ("deleted", "hung"):
            worker.rest.create(name, blackhole(topics="${file:" + values + ":topic}"))
        add_file_sink(worker, "other")
        worker.stop()
        with hanging(values):
            worker.start()
            await_delivery(worker, "other", "beside")
            worker.rest.ok("DELETE", connector_path("deleted"))
            worker.rest.await_trace("hung", "cannot load the connector")
            worker.await_problem("sink.hung")
        worker.rest.await_state("hung")
        with hanging(values):
            worker.process.send_signal(signal.SIGHUP)
            worker.await_log("reload: done")
            worker.stop()


@contextlib.contextmanager
def missing(path):
    os.rename(path, path + ".away")
    yield
    os.rename(path + ".away", path)


def late_sink_is_skipped_by_a_source():
    with Worker() as worker:
        values, logs = f"{worker.files}/values", f"{worker.files}/logs"
        write_text(values, "topic=t\n")
        os.mkdir(logs)
        worker.rest.create("late", {"connector.class": "FileStreamSink", "file": f"{logs}/out.log",
                                    "topics": "${file:" + values + ":topic}", **STRINGS})
        worker.rest.create("in", {"connector.class": "file", "paths": f"{logs}/*.log",
                                  "topic": "t", "rescan": "100ms", **STRINGS})

        def deliver(line):
            write_text(f"{logs}/{line}.log", line + "\n")
            wait_for(lambda: os.path.exists(f"{logs}/out.log") and
                     line in read_text(f"{logs}/out.log"), SECONDS, f"the sink has written {line}")

        def start_late(trouble):
            with trouble(values):
                worker.start()
                worker.rest.await_state("in")
            worker.rest.await_state("late")

        deliver("first")
        for trouble in (hanging, missing):
            worker.stop()
            start_late(trouble)
            deliver(trouble.__name__)
        deliver("last")
        assert read_text(f"{logs}/out.log").count("first") == 1

        # A node that has never loaded the sink learns of its files when it does.
        for trouble in (hanging, missing):
            worker.stop()
            os.remove(worker.path("data/worker/sink_files.json"))
            start_late(trouble)
            for line in ("once", "second", "third"):
                deliver(f"{line}-{trouble.__name__}")
            assert read_text(f"{logs}/out.log").count(f"once-{trouble.__name__}") == 1


def conflict_with_an_unloaded_connector():
    with Worker() as worker:
        values, group = f"{worker.files}/values", {"group": "shared"}
        conflict = "sink.first and sink.second use the same consumer group"
        write_text(values, "topic=t\n")
        worker.rest.create("first", blackhole(topics="${file:" + values + ":topic}") | group)
        worker.stop()
        with missing(values):
            worker.start()
            worker.rest.await_trace("first", "cannot load")
            worker.rest.create("second", blackhole() | group)
        worker.await_problem(conflict)
        worker.stop()
        worker.start()
        worker.await_problem(conflict)
        worker.rest.ok("DELETE", connector_path("second"))
        wait_for(lambda: conflict not in worker.page("/health"), SECONDS, "it is resolved")


def link_to_the_file_of_a_sink():
    with Worker() as worker:
        logs, out = f"{worker.files}/logs", f"{worker.files}/out"
        os.mkdir(logs)
        os.symlink(out, f"{logs}/link.log")
        write_text(f"{logs}/a.log", "first\n")
        worker.rest.create("out", {"connector.class": "FileStreamSink", "file": out, "topics": "t",
                                   **STRINGS})
        worker.rest.create("in", {"connector.class": "file", "paths": f"{logs}/*.log",
                                  "topic": "t", "rescan": "100ms"})
        worker.await_log("link.log is skipped: it is the output of a sink")


def hung_file_of_many():
    """More connectors share the file than may load at a time."""
    with Worker() as worker:
        values = f"{worker.files}/values"
        write_text(values, "topic=t\n")
        produce(worker, "first\n")
        for number in range(80):
            worker.rest.create(f"hung{number}", blackhole(topics="${file:" + values + ":topic}"),
                               initial_state="STOPPED")
        add_file_sink(worker, "other")
        worker.stop()
        with hanging(values):
            worker.start()
            await_delivery(worker, "other", "beside")
            assert "sink.other: this worker cannot load" not in worker.log()
            worker.stop()


def hung_file_of_the_pipeline():
    with Worker() as worker:
        values = f"{worker.files}/values"
        write_text(values, "topic=t\n")
        sink = '[sink.out]\ntype = "blackhole"\nfrom = ["${file:{directory}/values:topic}"]\n'
        with hanging(values):
            assert "has not finished in 10 s" in worker.reload_with(sink)
            answer = worker.rest.call("PUT", connector_path("hung", "/config"),
                                      blackhole(topics="${file:" + values + ":topic}"))
            assert answer.status == 400 and "has not finished" in answer.body["message"], answer
            worker.stop()


def hung_check():
    with Worker() as worker:
        path = connector_path("ticks", "/config")
        config = {"connector.class": "ticks", "topic": "t"}
        answer = worker.rest.call("PUT", path, {**config, "word": "mute"})
        assert "check has not finished in 10 s" in answer.body["message"], answer
        worker.rest.ok("PUT", path, config)
        worker.rest.await_state("ticks")
        worker.stop()


if __name__ == "__main__":
    run_scenarios([descriptors, hung_file, late_sink_is_skipped_by_a_source,
                   conflict_with_an_unloaded_connector, link_to_the_file_of_a_sink],
                  [address_space, many_open_files, hung_file_of_many, hung_file_of_the_pipeline,
                   hung_check, *([threads] if os.getuid() == 0 else [])])
