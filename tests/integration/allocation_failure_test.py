"""Goal: after an exception that no code expects, the request or task has failed, or the process has
ended with a message; nothing hangs while /health says that all is well. Method: allocation_shim.cpp
fails one allocation, chosen by a seed, while a connector is created, copies a line and is deleted.
Then the same steps must work. WEIR_SEED selects other allocations."""
import collections
import contextlib
import http.client
import mmap
import os
import random
import resource
import signal
import struct
import tempfile
from pathlib import Path

from node import WEIR, wait_for
from tier import by_tier
from workers import SECONDS, Worker, connector_path

SHIM = Path(WEIR).resolve().parents[1] / "tests/allocation_shim.so"
STRINGS = {"value.converter": "org.apache.kafka.connect.storage.StringConverter"}
WORKER, BROKER = 0, 1


class Stopped(Exception):
    """The process has ended."""


def call(worker, method, path, body=None):
    """None if the server closes the connection. A request that hangs raises TimeoutError."""
    if worker.process.poll() is not None:
        raise Stopped
    with contextlib.suppress(ConnectionError, http.client.HTTPException):
        return worker.rest.call(method, path, body)
    return None


def repeat_until(worker, statuses, *request):
    """One failed allocation may fail one attempt; the process may also be about to end."""
    wait_for(lambda: (answer := call(worker, *request)) and answer.status in statuses, SECONDS,
             f"{request} answers {statuses}")


def has_failed(worker, name):
    answer = call(worker, "GET", connector_path(name, "/status"))
    if not answer or answer.status != 200:
        return False
    parts = [answer.body["connector"], *answer.body["tasks"]]
    return any(each["state"] == "FAILED" and each.get("trace") for each in parts)


def copy_line(worker, name):
    """Returns whether the line arrived. If not, a connector says why."""
    source, target = Path(worker.files, f"{name}.in"), Path(worker.files, f"{name}.out")
    source.write_text("a line\n")
    configs = {
        f"{name}-source": {"connector.class": "FileStreamSource", "file": str(source),
                           "topic": name},
        f"{name}-sink": {"connector.class": "FileStreamSink", "file": str(target), "topics": name}}

    def has_arrived():
        return target.exists() and "a line\n" in target.read_text()

    for connector, config in configs.items():
        repeat_until(worker, (200, 201), "PUT", connector_path(connector, "/config"),
                     {**config, **STRINGS})
    wait_for(lambda: has_arrived() or any(has_failed(worker, each) for each in configs), SECONDS,
             "the line arrives or a connector fails")
    for connector in configs:
        repeat_until(worker, (204, 404), "DELETE", connector_path(connector))
    return has_arrived()


def count_allocations(worker, control, threads):
    many = 1 << 40
    struct.pack_into("qq", control, 0, many, threads)
    assert copy_line(worker, f"count-{threads}")
    count = many - struct.unpack_from("q", control)[0]
    struct.pack_into("q", control, 0, 0)
    return count


def fail_once(worker, control, name, threads, allocation):
    """Returns what became of the failure."""
    struct.pack_into("qq", control, 0, allocation, threads)
    try:
        arrived = copy_line(worker, name)
        was_reached = struct.unpack_from("q", control)[0] <= 0
        struct.pack_into("q", control, 0, 0)
        assert copy_line(worker, f"after-{name}"), "the node does not recover"
    except Stopped:
        struct.pack_into("q", control, 0, 0)
        assert worker.process.returncode == -signal.SIGABRT, worker.process.returncode
        assert "Weir stops: out of memory" in worker.log()[worker.log_begin:]
        worker.start()
        return "the process ended"
    if not was_reached:
        return "not reached"
    return "the node continued" if arrived else "a task failed"


def main(control_file):
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    control_file.truncate(16)
    control = mmap.mmap(control_file.fileno(), 16)
    choices = random.Random(int(os.environ.get("WEIR_SEED", "1")))
    outcomes = collections.Counter()
    with Worker(LD_PRELOAD=str(SHIM), ALLOCATION_CONTROL=control_file.name) as worker:
        assert copy_line(worker, "first")
        for threads, rounds in ((BROKER, by_tier(1, 10)), (WORKER, by_tier(8, 150))):
            count = count_allocations(worker, control, threads)
            for index in range(rounds):
                # The count varies between runs; the first round must reach its allocation.
                allocation = choices.randint(1, count if index else count // 10)
                print(f"threads {threads}: allocation {allocation} of {count}", flush=True)
                outcomes[fail_once(worker, control, f"copy-{threads}-{index}", threads,
                                   allocation)] += 1
        worker.stop()
    print(dict(outcomes))
    assert outcomes["the process ended"] > 0, "the shim has no effect"


with tempfile.NamedTemporaryFile(prefix="weir-allocations.") as file:
    main(file)
