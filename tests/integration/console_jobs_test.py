"""Goal: the console's jobs return exact and bounded results, belong to their user, and leave no
process behind. Method: requests to a worker, and its child processes as /proc shows them."""
import contextlib
import glob
import json
import os
import signal

import confluent_kafka

from console_jobs import Jobs
from node import Node, read_text, wait_for
from raw_client import RawClient
from schema_registry import RegistryWorker, framed, record_of
from workers import SECONDS, Worker, Workers, basic_login, run_scenarios

BIG = 2**63 - 1
USERS = 'http_users = { ann = "planted-one" }\nhttp_viewers = { bob = "planted-two" }'
ANN, BOB = "ann:planted-one", "bob:planted-two"
DATED = {"payload": {"day": 1}, "schema": {"type": "struct", "fields": [
    {"field": "day", "type": "int32", "name": "io.debezium.time.Date"}]}}
TIMINGS = """
[transform.timings]
sql = "SELECT ms::int AS ms FROM clicks"
to = "timed"
dlq = "rejects"
"""


def produce(broker, topic, values, **options):
    with contextlib.closing(RawClient(broker.port)) as client:
        producer = confluent_kafka.Producer({"bootstrap.servers": broker.address})
        if topic not in producer.list_topics(timeout=SECONDS).topics:
            client.create_topics({topic: 1})
    producer.list_topics(topic, timeout=SECONDS)
    for each in values:
        producer.produce(topic, json.dumps(each) if isinstance(each, dict) else each, **options)
    assert producer.flush(SECONDS) == 0


def children(worker):
    found = []
    for path in glob.glob("/proc/[0-9]*/stat"):
        with contextlib.suppress(OSError):
            if int(read_text(path).rpartition(")")[2].split()[1]) == worker.process.pid:
                found.append(int(path.split("/")[2]))
    return found


def has_ended(process_id):
    try:
        return ") Z " in read_text(f"/proc/{process_id}/stat")
    except OSError:
        return True


def check_queries(jobs):
    job = jobs.run("sql", query='--help\nSELECT id, note AS "1", id FROM t')
    assert [each["name"] for each in job["columns"]] == ["id", "1", "id"], job
    assert job["items"] == [[str(BIG), "=1\n", str(BIG)],
                            ["2", {"text": "é" * 2048, "size": 200_000}, "2"]], job
    assert job["progress"] == {"records": 2, "done": 1}, job
    job = jobs.run("sql", query="SELECT id, lost FROM t WHERE id = 0")
    assert len(job["columns"]) == 2 and "lost" in job["messages"][0] and not job["items"], job
    job = jobs.run("sql", query="SELECT 'é', FROM t")
    assert (job["state"], job["position"]) == ("failed", 12), job
    assert jobs.run("sql", query="-")["state"] == "failed"
    assert "does not exist" in jobs.run("sql", query="SELECT * FROM absent")["error"]
    job = jobs.run("sql", query="SELECT n FROM many")
    assert job["truncated"] and job["items"] == [[str(n)] for n in range(10_000)]
    assert jobs.call("GET", job["id"] + "?cursor=1").status == 400
    assert jobs.call("GET", job["id"] + "/output").status == 409
    for form, body in (("csv", f'id,note\n{BIG},"\'=1\n"\n'),
                       ("json", {"id": BIG, "note": "=1\n"})):
        job = jobs.run("sql", query="SELECT * FROM t LIMIT 1", format=form)
        assert jobs.call("GET", job["id"] + "/output").body == body


def check_records(jobs):
    cut, = jobs.items("records", topic="t", last=1)
    whole, = jobs.items("record", topic="t", partition=0, offset="1")
    assert cut["value"] == whole["value"][:32768] and cut["value_size"] == len(whole["value"])
    assert not jobs.items("record", topic="t", partition=0, offset=2)
    assert jobs.items("records", topic="--help")[0]["value_hex"] == "ff"
    assert jobs.items("records", topic="avro")[0]["value"] == '{"id":1}'
    for kind in ("records", "dead-letters"):
        assert jobs.items(kind, topic="dated")[0]["row"] == '{"day":"1970-01-02"}'
    assert jobs.items("dead-letters", topic="--help", filter="stage=*")[0]["value_hex"] == "ff"
    for body in ({"topic": "[a,b]"}, {"topic": "t", "filter": "[]"},
                 b"{", {}, {"topic": "*"}, {"topic": "t", "file": "x"}, {"topic": "t", "to": ""},
                 {"topic": "t", "offset": 1}, {"topic": "t", "partition": -1}):
        assert jobs.call("POST", "replay", body).status == 400, body


def check_dead_letters(jobs):
    def counts():
        topics = jobs.items("dead-letter-topics")[0]["topics"]
        return [(each["topic"], each["records"], each["replayed"]) for each in topics]

    wait_for(lambda: counts() == [("rejects", 3, 0)], SECONDS, "three dead letters")
    letter, = jobs.items("dead-letters", topic="rejects", last=1)
    assert letter["errors"]["connector.name"] == "timings", letter
    reason, = jobs.items("dead-letter-topics")[0]["topics"][0]["reasons"]
    assert reason["message"] == letter["errors"]["exception.message"], reason
    done, = jobs.items("replay", topic="rejects", to="t", partition=letter["partition"],
                       offset=letter["offset"])
    assert done["to"] == {"t": 1}, done
    letters = jobs.items("dead-letters", topic="rejects")
    assert [each["replayed"] for each in letters] == [False, False, True], letters
    assert jobs.items("replay", topic="rejects", to="t")[0]["replayed"] == 2
    assert counts() == [("rejects", 3, 3)]


def reads_and_replays():
    with RegistryWorker(TIMINGS) as worker:
        jobs = Jobs(worker.rest)
        produce(worker, "clicks", [{"ms": each} for each in "abc"], key="k")
        produce(worker, "t", [{"id": BIG, "note": "=1\n"}, {"id": 2, "note": "é" * 100_000}])
        produce(worker, "dated", [DATED])
        produce(worker, "--help", [b"\xff"])
        produce(worker, "avro", [framed(worker.registry.register("avro-value", record_of("id")),
                                        b"\x02")])
        produce(worker, "many", [{"n": 0}])
        live = jobs.follow("many")
        produce(worker, "many", [{"n": n} for n in range(1, 12_000)])
        jobs.wait(live, lambda job: job["items"][-1]["offset"] == 11_999)
        assert live["skipped"] > 0 and live["skipped"] + len(live["items"]) == 12_000
        check_queries(jobs)
        check_records(jobs)
        check_dead_letters(jobs)
        left = children(worker)
        worker.stop()
        assert all(map(has_ended, left))


def owns_and_ends_processes():
    with Worker(node=USERS) as worker:
        ann, bob = Jobs(worker.rest, ANN), Jobs(worker.rest, BOB)
        produce(worker, "t", [b"a"])
        assert bob.call("POST", "replay", {"topic": "t"}).status == 403
        job = ann.follow("t")
        assert bob.poll(dict(job))["state"] == "expired"
        bob.cancel(job)
        assert ann.poll(job)["state"] == "running"
        child, = children(worker)
        assert read_text(f"/proc/{child}/cmdline") == "weir\0--console-job\0"
        assert os.getpriority(os.PRIO_PROCESS, child) == min(os.nice(0) + 10, 19)
        os.kill(child, signal.SIGKILL)
        assert "signal 9" in ann.wait(job)["error"]
        ann.cancel(ann.follow("t"))
        wait_for(lambda: not children(worker), SECONDS, "the cancelled job is reaped")
        wait_for(lambda: ann.call("POST", "records", {"topic": "t", "follow": True}).status == 429,
                 SECONDS, "the limit on jobs")
        bob.follow("t")
        left = children(worker)
        worker.kill()
        wait_for(lambda: all(map(has_ended, left)), SECONDS, "the jobs end with the worker")


def stops_at_limits():
    with Worker() as worker:
        jobs = Jobs(worker.rest)
        produce(worker, "t", [{"n": n, "text": "x" * 20_000} for n in range(2000)])
        unpolled = jobs.follow("t")
        for form in ("csv", "json"):
            assert "32 MiB" in jobs.run("sql", query="SELECT * FROM t", format=form)["error"]
        assert jobs.run("records", topic="t", last=1000)["truncated"]
        job = jobs.run("sql", query="SELECT repeat(text, 50) || n FROM t ORDER BY 1")
        assert "memory" in job["error"], job
        wait_for(lambda: not children(worker), SECONDS, "the unpolled job is reaped")
        assert jobs.poll(unpolled)["state"] == "expired"


def uses_external_servers():
    login = 'auth = { type = "basic", user = "bob", password = "planted-two" }\n'
    with (RegistryWorker(node=USERS) as server, Node() as broker,
          Worker(server.registry.external_table + login, broker.address) as worker):
        schema = server.registry.call("POST", "/subjects/t-value/versions",
                                      {"schema": json.dumps(record_of("id"))},
                                      {"Authorization": basic_login(ANN)}).body["id"]
        produce(broker, "t", [framed(schema, b"\x02")])
        jobs = Jobs(worker.rest)
        assert jobs.items("sql", query="SELECT id FROM t") == [["1"]]
        live = jobs.follow("t")
        broker.stop()
        assert jobs.wait(live, lambda job: job.get("waiting"))["state"] == "running", live
        broker.start()
        produce(broker, "t", [framed(schema, b"\x04")])
        jobs.wait(live, lambda job: len(job["items"]) == 2)
        assert [each["value"] for each in live["items"]] == ['{"id":1}', '{"id":2}'], live


def resumes_a_cancelled_replay():
    with Worker() as worker:
        jobs = Jobs(worker.rest)
        produce(worker, "letters", [b"{}"] * 90_000)
        produce(worker, "t", [])
        job = jobs.start("replay", topic="letters", to="t")
        jobs.cancel(jobs.wait(job, lambda job: "progress" in job))
        wait_for(lambda: not children(worker), SECONDS, "the replay stops")
        jobs.wait(jobs.start("replay", topic="letters", to="t"), lambda job: "progress" in job)
        worker.stop()
        worker.start()
        # An open transaction would hide this record for a minute.
        produce(worker, "t", [b"last"])
        wait_for(lambda: "last" in str(jobs.items("records", topic="t")), 20, "the last record")
        jobs.items("replay", topic="letters", to="t")
        wait_for(lambda: jobs.items("sql", query="SELECT count(*) FROM t") == [["90001"]], SECONDS,
                 "each record has arrived once")


def runs_on_each_node():
    with Workers() as group:
        produce(group[0], "t", [{"id": 1}])
        query = "SELECT id FROM t UNION ALL SELECT id FROM t"
        for jobs in [Jobs(each.rest) for each in group.members]:
            wait_for(lambda jobs=jobs: jobs.run("sql", query=query)["items"] == [["1"], ["1"]],
                     SECONDS, "the node returns the rows")


if __name__ == "__main__":
    run_scenarios([reads_and_replays, owns_and_ends_processes],
                  [stops_at_limits, uses_external_servers, resumes_a_cancelled_replay,
                   runs_on_each_node])
