"""Goal: connectors follow a change of their offsets, or refuse it with the remedy.
Method: stop, change and resume them by REST, and compare what they write."""
import contextlib
import glob
import json
import os

from connect_configs import DEBEZIUM, FILE_SINK, FILE_SOURCE, PLAIN_JSON, STRING, steps
from connector_data import produce
from node import read_text, wait_for, write_text
from pipeline_process import weir
from postgres_server import PASSWORD, Postgres, needs_postgres
from raw_client import RawClient
from sync_pair import Database
from workers import SECONDS, Worker, Workers, connector_path, run_scenarios

LINES = {"kafka_topic": "lines", "kafka_partition": 0}
TEXT = {"value.converter": STRING}


class Connector:
    def __init__(self, rest, name, config, **more):
        self.rest, self.name = rest, name
        rest.create(name, config, **more)

    def ok(self, method, tail, body=None):
        return self.rest.ok(method, connector_path(self.name, tail), body)

    def offsets(self):
        listed = self.ok("GET", "/offsets")["offsets"]
        return [(each["partition"], each["offset"]) for each in listed]

    def await_offset(self, partition, offset):
        wait_for(lambda: self.offsets() == [(partition, offset)], SECONDS, f"offset {offset}")

    def await_topics(self, *topics):
        wait_for(lambda: sorted(self.ok("GET", "/topics")[self.name]["topics"]) == list(topics),
                 SECONDS, f"{self.name} has used {topics}")

    def alter(self, partition, offset, status=200):
        answer = self.rest.call("PATCH", connector_path(self.name, "/offsets"),
                                {"offsets": [{"partition": partition, "offset": offset}]})
        assert answer.status == status, answer
        return answer.body["message"]

    def reset(self):
        self.ok("DELETE", "/offsets")
        assert self.offsets() == []

    @contextlib.contextmanager
    def stopped(self):
        self.ok("PUT", "/stop")
        yield
        self.ok("PUT", "/resume")


def await_words(pattern, words):
    def found():
        return [word for path in sorted(glob.glob(pattern)) for word in read_text(path).split()]
    wait_for(lambda: len(found()) >= len(words.split()), SECONDS, f"{pattern} has {words}")
    assert found() == words.split(), found()


def file_sink(worker, topic="lines"):
    path = f"{worker.files}/out.txt"
    config = {"connector.class": FILE_SINK, "file": path, "topics": topic, **TEXT}
    return Connector(worker.rest, "out", config), path


def file_source(worker, text, **more):
    path = f"{worker.files}/in.txt"
    write_text(path, text)
    config = {"connector.class": FILE_SOURCE, "file": path, "topic": "lines", **TEXT}
    return Connector(worker.rest, "in", config, **more), {"filename": path}


def moves_a_file_source():
    with Worker() as worker:
        source, file = file_source(worker, "a\nb\nc\n", initial_state="STOPPED")
        assert source.offsets() == []
        assert "does not read" in source.alter({"filename": worker.file}, {"position": 0}, 400)
        misspelled = {"offsets": [{"partition": file, "ofset": {"position": 0}}]}
        assert worker.rest.call("PATCH", "/connectors/in/offsets", misspelled).status == 400
        with source.stopped():
            source.alter(file, {"position": 7})
        worker.rest.await_trace("in", "has only 6 bytes")
        for position in (4, 2, None):
            with source.stopped():
                source.alter(file, position and {"position": position})
            source.await_offset(file, {"position": 6})
        source.await_topics("lines")
        source.ok("PUT", "/topics/reset")
        source.await_topics()
        # A position applies to the file that has the name; the rotated file keeps its own.
        with source.stopped():
            source.alter(file, {"position": 2})
            os.rename(file["filename"], file["filename"] + ".1")
            write_text(file["filename"], "d\ne\n")
        await_words(file_sink(worker)[1], "c  b c  a b c  e")
        source.await_topics("lines")


def rewinds_a_file_sink_after_a_crash():
    with Worker() as worker:
        produce(worker.address, {"lines": list("abc")})
        sink = Connector(worker.rest, "lake", {
            "connector.class": "file", "topics": "lines", "format": "raw", "roll.idle": "10ms",
            "path": worker.files + "/lake/{partition}-{offset}.txt"})
        files = f"{worker.files}/lake/*.txt"
        sink.await_offset(LINES, {"kafka_offset": 3})
        sink.await_topics("lines")
        [index] = glob.glob(f"{worker.files}/lake/.weir/*/0.index")
        before_stop = read_text(index)
        with sink.stopped():
            assert "beyond the end" in sink.alter(LINES, {"kafka_offset": 4}, 400)
            assert "does not exist" in sink.alter({**LINES, "kafka_partition": 1}, None, 400)
            write_text(index, before_stop)  # as a crash would leave it
            for each in glob.glob(files):
                os.remove(each)
            with contextlib.closing(RawClient(worker.port)) as client:
                client.delete_records("lines", 0, 1)
            assert "raised" in sink.alter(LINES, {"kafka_offset": 0})
            assert sink.offsets() == [(LINES, {"kafka_offset": 1})]
        await_words(files, "b c")


def skips_only_a_bad_record():
    with Worker() as worker:
        produce(worker.address, {"lines": ["0", "1", "{", "3"]})
        sink = Connector(worker.rest, "lake", {
            "connector.class": "file", "topics": "lines", "format": "text", **PLAIN_JSON,
            "path": worker.files + "/{partition}-{offset}.txt"})
        assert "lines-0@2" in worker.rest.await_state("lake", "FAILED")["tasks"][0]["trace"]
        assert sink.offsets() == [(LINES, {"kafka_offset": 2})]
        with sink.stopped():
            sink.alter(LINES, {"kafka_offset": 3})
            sink.ok("PATCH", "/config", {"roll.idle": "10ms"})
        await_words(f"{worker.files}/*.txt", "0 1 3")


def rewinds_a_file_sink_behind_a_router():
    with Worker() as worker:
        produce(worker.address, {"lines": list("ab")})
        sink = Connector(worker.rest, "lake", {
            "connector.class": "file", "topics": "lines", "format": "raw", "roll.idle": "10ms",
            "path": worker.files + "/{topic}-{partition}-{offset}.txt",
            **steps(route=("RegexRouter", {"regex": "lines", "replacement": "other"}))})
        files = f"{worker.files}/other-*.txt"
        await_words(files, "a b")
        with sink.stopped():
            sink.reset()
            for each in glob.glob(files):
                os.remove(each)
        await_words(files, "a b")


def moves_a_transform_but_no_view():
    with Worker() as worker:
        produce(worker.address, {"lines": ['{"n":1}', '{"n":2}']})
        copy = Connector(worker.rest, "copy", {
            "connector.class": "sql", "sql": "SELECT n FROM lines", "to": "copied"})
        for offset in ({"kafka_offset": 1}, None):
            copy.await_offset(LINES, {"kafka_offset": 2})
            with copy.stopped():
                copy.alter(LINES, offset)
        await_words(file_sink(worker, "copied")[1], " ".join(f'{{"n":{n}}}' for n in "12212"))
        copy.await_topics("copied", "lines")
        view = Connector(worker.rest, "view", {
            "connector.class": "sql", "sql": "SELECT n, count(*) AS c FROM lines GROUP BY n",
            "to": "counts"}, initial_state="STOPPED")
        assert "another 'group'" in view.alter(LINES, None, 400)


def await_ids(database, *ids):
    wait_for(lambda: database("select id from items order by id") == [(each,) for each in ids],
             SECONDS, f"the target has the rows {ids}")


def moves_and_verifies_postgres_connectors():
    needs_postgres()
    with Postgres() as server, Worker() as worker:
        shop, copy = Database(server, "shop"), Database(server, "copy")
        for each in (shop, copy):
            each("create table items(id int primary key)")
        shop("insert into items values (1)")
        source = Connector(worker.rest, "my shop", {
            "connector.class": DEBEZIUM, "database.hostname": "127.0.0.1",
            "database.port": server.port, "database.user": "postgres", "topic.prefix": "shop",
            "database.password": PASSWORD, "database.dbname": "shop"})
        sink = Connector(worker.rest, "my copy", {
            "connector.class": "postgres", "dsn": copy.dsn, "from": "shop.*"})
        await_ids(copy, 1)
        wait_for(lambda: any("snapshot" not in offset for _, offset in source.offsets()), SECONDS,
                 "the snapshot ends")
        wal = {"server": "shop"}
        with source.stopped():
            assert "no changes before" in source.alter(wal, {"lsn": 1}, 400)
            assert "WAL ends" in source.alter(wal, {"lsn": "FF/0"}, 400)
            assert '"shop"' in source.alter({"server": "other"}, None, 400)
            shop("insert into items values (2)")
            skipped = int(shop.value("select pg_current_wal_insert_lsn() - '0/0'"))
            shop("set synchronous_commit = on; insert into items values (3)")
            source.alter(wal, {"lsn": skipped})
            assert source.offsets() == [(wal, {"lsn": skipped})]
        await_ids(copy, 1, 3)
        verified = weir("verify", "my copy", "--file", worker.file)
        assert verified.returncode == 1 and "missing id=2" in verified.stdout, verified
        with source.stopped():
            source.reset()
            source.reset()
        await_ids(copy, 1, 2, 3)
        items = {"kafka_topic": "shop.public.items", "kafka_partition": 0}
        for change in (sink.reset, lambda: sink.alter(items, {"kafka_offset": 0})):
            with sink.stopped():
                change()
                copy("delete from items")
            await_ids(copy, 1, 2, 3)
        copy("delete from items")
        assert weir("snapshot", "my shop", "public.items", "--file", worker.file).returncode == 0
        await_ids(copy, 1, 2, 3)
        renamed = worker.rest.call("PATCH", "/connectors/my%20shop/config", {"topic.prefix": "b"})
        assert "a back-fill reads public.items" in str(renamed.headers.get_all("Warning")), renamed


def continues_at_connects_position():
    with Worker() as worker:
        source, file = file_source(worker, "a\nb\n", initial_state="STOPPED")
        with source.stopped():
            key = json.dumps(["in", file], separators=(",", ":"))
            produce(worker.address, {"connect-offsets": [(key, '{"position":2}')]})
        source.await_offset(file, {"position": 4})
        await_words(file_sink(worker)[1], "b")


def outlasts_a_frozen_owner(on="weir"):
    with Workers(count=2, on=on) as group:
        produce(group.address, {"lines": list("abc")})
        sink, path = file_sink(group[0])
        sink.await_offset(LINES, {"kafka_offset": 3})
        [frozen] = group.owners("out")
        [other] = group.others(frozen)
        sink.rest = other.rest
        frozen.freeze()
        with sink.stopped():
            sink.reset()
            sink.alter(LINES, {"kafka_offset": 2})
            frozen.thaw()
            frozen.rest.await_state("out", "STOPPED")
            assert sink.offsets() == [(LINES, {"kafka_offset": 2})]
        await_words(path, "a b c  c")
        source, file = file_source(other, "d\ne\n", initial_state="STOPPED")
        with source.stopped():
            source.alter(file, {"position": 2})
        await_words(path, "a b c  c  e")


def outlasts_a_frozen_owner_on_kafka():
    outlasts_a_frozen_owner("kafka")


if __name__ == "__main__":
    run_scenarios([moves_a_file_source, skips_only_a_bad_record],
                  [rewinds_a_file_sink_after_a_crash, rewinds_a_file_sink_behind_a_router,
                   moves_and_verifies_postgres_connectors, moves_a_transform_but_no_view,
                   continues_at_connects_position, outlasts_a_frozen_owner,
                   outlasts_a_frozen_owner_on_kafka])
