"""Goal: the file sink writes each record to S3 exactly once, whatever happens to its process, its
requests and their answers, and it waits with a problem while the store refuses.
Method: numbered records, a gateway that injects faults at chosen requests, and a count of what the
bucket has."""
import base64
import json
import os
import random
import signal

from lake_pipeline import NAMES, decoded, main

# isort: split
import object_store
from confluent_kafka.admin import NewTopic
from http_stub import Reply, self_signed
from object_store import error, step_of
from pipeline_process import weir
from sync_pair import full_scenario, scenario
from tier import by_tier


def noise(number, size=3000):
    return {"text": base64.b64encode(random.Random(number).randbytes(size)).decode()}


def at_step(lake, wanted, action, performs, skips=0):
    """Calls `action` once, before or after a request of that step, whose answer is then lost."""
    store, left = lake.store, [skips]

    def fault(request):
        left[0] -= step_of(request) == wanted
        if left[0] != -1:
            return None
        store.fault = lambda _request: None
        if performs:
            store.perform(request)
        action()
        return Reply(action="reset")
    store.fault = fault


@scenario
def formats_and_names(lake):
    lake.create_topic(2)
    odd = "a b+c=é&d%"
    lake.start({"path": lake.url(f"{odd}/{NAMES}.jsonl.gz"), "roll.records": 4, "roll.idle": "1h"})
    lake.add(20)
    lake.until(lambda: len(lake.store.keys()) == 4, "the full files")
    lake.weir.stop()
    assert sorted(lake.store.keys()) == [f"{odd}/events/{partition}-{offset}.jsonl.gz"
                                         for partition in (0, 1) for offset in (0, 4, 8)]
    lake.expect_once()
    lake.start({"path": lake.url("{key}/{partition}-{offset}.csv"), "keep": 2, "roll.records": 1})
    for key in (b"../x", b"\xff\xfe", "é" * 64 + "z", b"k"):
        lake.produce({"a": 1, "b": "x,y"}, key=key, partition=0)
    lake.until(lambda: "k/0-13.csv" in lake.store.keys(), "the last file")
    assert lake.store.read("k/0-13.csv") == b'a,b\r\n1,"x,y"\r\n'
    lake.until(lambda: sum(key.endswith(".csv") for key in lake.store.keys()) == 2, "keep")


@scenario
def large_file_in_parts(lake):
    lake.start({"path": lake.url(f"large/{NAMES}.jsonl"), "s3.part_size": "5MiB",
                "roll.idle": "1h", "roll.records": 3000})
    lake.add(2000, noise)
    lake.until(lambda: "part" in lake.store.steps, "a part")
    lake.weir.kill()
    lake.weir.start()
    at_step(lake, "part", lambda: None, performs=False, skips=1)
    lake.add(1000, noise)
    lake.expect_once()
    assert lake.store.keys() == ["large/events/0-0.jsonl"]
    assert "abort" in lake.store.steps
    assert not lake.store.uploads("large/")


@scenario
def kill_at_each_request(lake):
    """Files roll by the clock, so those after a restart have other bounds."""
    lake.create_topic(2)
    lake.start({"roll.every": "50ms"})
    for step, skips in (("create", 0), ("part", 0), ("index", 0), ("complete", 0), ("index", 2)):
        for performs in (False, True):
            at_step(lake, step, lake.weir.process.kill, performs, skips)
            lake.add(10)
            lake.weir.process.wait(60)
            lake.add(10)
            lake.weir.start()
            lake.expect_once()


def lossy_run(lake, options, seed):
    chance, store = random.Random(seed), lake.store

    def fault(request):
        kind = chance.random()
        if kind < 0.01:
            lake.weir.process.kill()
        if kind < 0.1 or 0.2 < kind < 0.25:
            store.perform(request)
        if kind < 0.15:
            return Reply(action="reset")
        if kind < 0.25:
            status = 200 if step_of(request) == "complete" else chance.choice((500, 503))
            return error(status, "InternalError")
        return None

    def has_progress(count):
        if lake.weir.process.poll() is not None:
            lake.weir.launch()
        return len(store.steps) > count or lake.committed() == lake.count

    lake.create_topic(3)
    lake.start({"roll.every": "60ms", "roll.records": 17, "tasks": 2, **options})
    store.fault = fault
    for _ in range(by_tier(40, 300)):
        count = len(store.steps) + 8
        lake.add(30)
        lake.until(lambda count=count: has_progress(count), "requests")
    store.fault = lambda _request: None
    lake.until(lambda: has_progress(10**9), "the rest")
    lake.expect_once()


@scenario
def lost_answers_and_kills(lake):
    lossy_run(lake, {"path": lake.url("{ts:%S}/{partition}-{offset}.jsonl.zst")}, 1)


@full_scenario
def lost_answers_and_kills_with_parquet(lake):
    lossy_run(lake, {"path": lake.url(NAMES + ".parquet"), "schema": "n bigint"}, 2)


def frozen_at(lake, step, performs):
    """Another node takes the partition, and then the first one continues."""
    first, second = lake.pipelines
    at_step(lake, step, lambda: first.process.send_signal(signal.SIGSTOP), performs)
    lake.add(5)
    os.waitid(os.P_PID, first.process.pid, os.WSTOPPED)
    lake.add(5)
    lake.start(pipeline=second)
    lake.expect_once()
    begin = len(first.log())
    first.process.send_signal(signal.SIGCONT)
    lake.until(lambda: "was taken over" in first.log()[begin:], "the first node notices")
    second.stop()
    lake.add(5)
    lake.expect_once()


@scenario
def frozen_node(lake):
    lake.pipeline()
    for step, performs in by_tier([("part", True), ("complete", False)], [
            (step, performs) for step in ("create", "part", "index", "complete")
            for performs in (False, True)]):
        lake.start()
        lake.add(1)
        lake.expect_once()
        frozen_at(lake, step, performs)
        # Otherwise each takeover doubles the task's pause before its restart.
        lake.weir.stop()


@scenario
def edit_that_moves_records_after_a_crash(lake, directory="{ts:%Y-%m-%d}", edit=None,
                                          options=None, successor=None):
    options = {"path": lake.url(f"out/{directory}/{{partition}}-{{offset}}.jsonl"),
               "roll.idle": "1h", "roll.records": 8, **(options or {})}
    lake.start(options)
    # Records 3 and 5 have another key and are after midnight in UTC, so their file stays open.
    for n in range(12):
        is_apart = n in (3, 5)
        lake.produce({"n": n, "tenant": "a"}, key="b" if is_apart else "a",
                     timestamp=1769902200000 + is_apart * 3600000)
    lake.until(lake.rows, "a file")
    lake.weir.kill()
    edit = {"timezone": "America/New_York"} if edit is None else edit
    lake.weir = successor or lake.weir
    lake.start({**options, "roll.idle": "100ms", **edit})
    lake.until(lambda: lake.committed() == 12, "all records are committed")
    assert {row["n"] for row in lake.rows()} == set(range(12))
    assert "were not committed are written again" in lake.weir.log()


@full_scenario
def other_local_zone_after_a_crash(lake):
    lake.weir = lake.pipeline(TZ="UTC")
    edit_that_moves_records_after_a_crash(lake, options={"timezone": "local"}, edit={},
                                          successor=lake.pipeline(TZ="America/New_York"))


@full_scenario
def two_topics_in_one_directory(lake):
    lake.admin.create_topics([NewTopic("events2", 1, 1)])["events2"].result()
    lake.start({"from": ["events", "events2"], "path": lake.weir.path("out/{partition}-{offset}")})
    lake.until(lambda: "put {topic} into path" in lake.weir.log(), "the failure")


@full_scenario
def edit_of_the_key_after_a_crash(lake):
    edit_that_moves_records_after_a_crash(lake, "{key}", {"smt": [
        {"type": "ValueToKey", "fields": "tenant"},
        {"type": "ExtractField$Key", "field": "tenant"}]})


@scenario
def aborted_upload_and_taken_name(lake):
    store = lake.store
    store.client.put_object(Bucket=store.bucket, Key="out/events/0-0.jsonl", Body=b"")
    lake.start()
    lake.add(3)
    lake.expect_once()
    assert "new records are written to s3://" in lake.weir.log()

    def before_completion(change):
        def fault(request):
            if step_of(request) == "complete":
                store.fault = lambda _request: None
                change(request["path"].split("/", 2)[2].split("?uploadId="))
        store.fault = fault
        lake.add(3)
        lake.expect_once()

    before_completion(lambda name: store.client.put_object(Bucket=store.bucket, Key=name[0]))
    before_completion(lambda name: store.client.abort_multipart_upload(
        Bucket=store.bucket, Key=name[0], UploadId=name[1]))
    assert [key for key in store.keys() if store.read(key)] == [
        f"out/events/0-{name}.jsonl" for name in ("0_1", "3_1", "6")]


@scenario
def keep_spares_the_object_of_another_writer(lake):
    store, first = lake.store, "out/events/0-0.jsonl"
    lake.start({"keep": 1, "roll.records": 1})
    lake.add(1)
    lake.expect_once()
    store.client.put_object(Bucket=store.bucket, Key=first, Body=b"other")
    lake.add(2)
    lake.until(lambda: store.keys() == [first, "out/events/0-2.jsonl"], "one file is deleted")


@full_scenario
def keep_spares_the_file_of_another_sink(lake):
    directory = lake.weir.path("out")
    lake.start({"path": directory + "/{partition}-{offset}.jsonl", "keep": 1, "roll.records": 1})
    lake.add(1)
    lake.until(lambda: lake.committed() == 1, "the first file")
    assert os.getxattr(directory + "/0-0.jsonl", "user.weir.owner")
    os.setxattr(directory + "/0-0.jsonl", "user.weir.owner", b"other")
    lake.add(2)
    lake.until(lambda: sorted(os.listdir(directory)) == [".weir", "0-0.jsonl", "0-2.jsonl"],
               "one file is deleted")


@scenario
def store_that_refuses(lake):
    lake.start({"dlq": "dead", "roll.records": 1})
    lake.add(1)
    lake.expect_once()
    for reply, text in (
            (error(403, "AccessDenied"), "the credentials are from s3.access_key"),
            (error(503, "SlowDown"), "HTTP 503"),
            (error(301, "PermanentRedirect", x_amz_bucket_region="eu-west-1"), "eu-west-1"),
            (error(404, "NoSuchBucket"), "create the bucket")):
        lake.store.fault = lambda _request, reply=reply: Reply(reply.status, reply.body,
                                                               reply.headers)
        lake.add(2)
        lake.problem(text)
    lake.store.fault = lambda _request: Reply(action="reset")
    lake.store.gateway.stop()
    lake.problem("Connection refused")
    lake.store.fault = lambda _request: None
    lake.store.gateway.start()
    lake.expect_once()
    lake.until(lambda: "s3://" not in lake.weir.page("/health"), "the problem ends")
    assert object_store.SECRET not in lake.weir.log()
    lake.weir.stop()
    lake.start({"dlq": "dead", "roll.records": 1, "retry.for": "1ms"})
    lake.store.fault = lambda each: error(503, "SlowDown") if step_of(each) == "create" else None
    lake.add(2)
    lake.problem("retry.for has passed")
    assert lake.committed() == lake.count - 2


@full_scenario
def store_that_hangs(lake):
    lake.start()
    lake.add(1)
    lake.expect_once()
    lake.store.fault = lambda _request: Reply(action="hang")
    lake.add(5)
    lake.problem("no response from")
    lake.weir.stop()
    lake.store.fault = lambda _request: None
    lake.weir.start()
    lake.expect_once()


@scenario
def offsets_set_back_and_topic_recreated(lake):
    lake.start()
    lake.add(4)
    lake.expect_once()
    lake.weir.stop()
    lake.admin.delete_topics(["events"])["events"].result()
    for key in lake.store.keys():
        lake.store.client.delete_object(Bucket=lake.store.bucket, Key=key)
    lake.create_topic()
    lake.count = 0
    lake.add(6)
    lake.weir.start()
    lake.expect_once()
    lake.add(2)
    lake.expect_once()
    lake.weir.kill()
    lake.weir.start()
    done = weir("reset", "lake", "--yes", "--file", lake.weir.file)
    assert done.returncode == 0, done
    lake.until(lambda: len(lake.rows()) == 16, "the records are written again")


@scenario
def bad_record_within_a_finished_file(lake):
    options = {"path": lake.url(NAMES + ".parquet"), "schema": "n bigint, x int", "roll.records": 4}
    lake.create_topic()
    lake.add(8, lambda number: {"x": 1.5 if number == 2 else 1})
    lake.start(options)
    lake.problem("is not an integer")
    lake.weir.stop()
    assert lake.store.keys()
    lake.start({**options, "schema": "n bigint, x float8"})
    lake.expect_once()


@scenario
def stores_with_other_conditions(lake):
    """Ceph matches an ETag only without quotes, and others complete only without a condition."""
    def fault(request):
        headers = request["headers"]
        if step_of(request) == "complete" and "if-none-match" in headers:
            return error(400, "NotImplemented")
        if step_of(request) == "index":
            conditions.append("if-match" in headers or "if-none-match" in headers)
        if '"' in headers.get("if-match", ""):
            return error(412, "PreconditionFailed")
        # Only moto needs the quotes, and MinIO verifies the signature of the header.
        if "if-match" in headers and os.environ.get("WEIR_STORE") != "minio":
            headers["if-match"] = f'"{headers["if-match"]}"'
        return None
    conditions = []
    lake.store.fault = fault
    lake.start()
    lake.add(3)
    lake.expect_once()
    assert all(conditions) and "not fenced" not in lake.weir.log()


@scenario
def check_tries_the_store(lake):
    store = lake.store
    assert lake.check({"s3.kms_key": "alias/k", "s3.acl": "private"})[0] == 0
    assert not store.steps
    code, text = lake.check({}, "--connect")
    assert code == 0 and "conditional" not in text, text
    assert not store.keys(hidden=True) and not store.uploads("probe")
    for options, wanted in (({"s3.secret_key": "wrong"}, "SignatureDoesNotMatch"),
                            ({"path": f"s3://nothing/{NAMES}"}, "create the bucket"),
                            ({"path": lake.url("{topic}.jsonl")}, "must contain {partition} and"),
                            ({"path": f"s3://{NAMES}"}, "must begin with s3://BUCKET/"),
                            ({"s3.secret_key": ""}, "is missing or empty"),
                            ({"s3.access_key": None, "s3.secret_key": None}, "no credentials")):
        code, text = lake.check(options, "--connect")
        assert code != 0 and wanted in text, text
    store.fault = lambda each: error(403, "AccessDenied") if step_of(each) == "abort" else None
    assert "s3:AbortMultipartUpload" in lake.check({}, "--connect")[1]
    store.fault = lambda each: error(501, "NotImplemented") if any(
        name.startswith("if-") for name in each["headers"]) else None
    code, text = lake.check({}, "--connect")
    assert code == 0 and "a frozen node is not fenced" in text, text
    lake.start()
    lake.add(3)
    lake.expect_once()
    assert "a frozen node is not fenced" in lake.weir.log()


@scenario
def encryption_and_tls(lake):
    identity = self_signed(lake.weir.directory)
    lake.store.close()
    store = lake.store = object_store.Store(lake.store.perform, identity)
    seen = {}

    def fault(request):
        seen[step_of(request)] = request["headers"].get("x-amz-server-side-encryption")
        return error(503, "SlowDown") if step_of(request) == "create" else None
    assert "certificate verify failed" in lake.check({}, "--connect")[1]
    if os.environ.get("WEIR_STORE") == "minio":
        return  # it has no KMS
    store.fault = fault
    lake.start({"s3.tls.ca": identity[0], "s3.kms_key": "arn:aws:kms:us-east-1:1:key/k"})
    lake.add(1)
    lake.until(lambda: "create" in seen, "an upload")
    assert seen == {"probe": "aws:kms", "read": None, "index": "aws:kms", "create": "aws:kms"}


def memory_run(lake, extension, options):
    """Far more data than `memory` waits in 2,000 open files."""
    def peak_mib():
        with open(f"/proc/{lake.weir.process.pid}/status", encoding="ascii") as status:
            return next(int(line.split()[1]) for line in status if line.startswith("VmHWM")) >> 10

    lake.start({"path": lake.url("{key}/{partition}-{offset}" + extension), "memory": "32MiB",
                "roll.idle": "1h", "roll.records": 60, **options})
    lake.until(lambda: "index" in lake.store.steps, "the task has begun")
    before = peak_mib()
    for number in range(120_000):
        lake.producer.produce("events", json.dumps({"n": number, **noise(number, 1500)}),
                              key=str(number % 2000))
    lake.count = 120_000
    lake.producer.flush()
    lake.until(lambda: lake.weir.metric("weir_file_sink_files_open") == 2000, "open files")
    for files in range(400, 2001, 400):
        lake.until(lambda files=files: lake.store.steps.count("complete") >= files, "files")
    lake.expect_once()
    assert len(lake.store.keys()) == 2000
    assert len(decoded(lake.store.keys()[0], lake.store.read(lake.store.keys()[0]))) == 60
    # The host's batches and the libraries are not the sink's buffers.
    assert peak_mib() - before < 32 + 64, peak_mib() - before


@full_scenario
def memory_of_compressed_files(lake):
    memory_run(lake, ".jsonl.zst", {})


@full_scenario
def memory_of_parquet_files(lake):
    memory_run(lake, ".parquet", {"schema": "n bigint, text text"})


main()
