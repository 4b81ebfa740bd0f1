"""Goal: with a Debezium connector's options, `weir run` writes what Debezium 3.7.0 wrote: each
field of each record of every case of tests/golden/postgres, but for the differences that are listed
here with their reasons. Method: a private Postgres; for each case a database, and two pipelines on
it, one with plain JSON and one with schemas; the records in their normal form
(postgres_normal_form.py) beside the stored ones. A third pipeline writes Avro, which is converted
back to the form with schemas. Arguments: names of cases; none for all."""
import base64
import concurrent.futures
import dataclasses
import glob
import json
import os
import re
import sys
import time

from avro_capture import AvroCapture, ConnectFormReader
from node import read_text, wait_for
from postgres_capture import Capture, debezium_access
from postgres_normal_form import NormalForm, differences, stored
from postgres_server import Postgres, needs_postgres
from tier import FULL

CASES = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../golden/postgres")
MODES = {"plain": "json", "schemas": "json_schema", "avro": "avro"}
AVRO_BY_DEFAULT = ("crud_basic", "defaults", "tx_metadata", "types_numeric_precise")
AT_ONCE = 3
SHOWN = 12

# The connector writes to the table: two at once would see each other's writes.
ONE_BY_ONE = ("heartbeat_custom_topic",)
# Where a message ends the next row begins, unless another case writes to the log between them.
ALONE = ("logical_messages",)


@dataclasses.dataclass(frozen=True)
class Intended:
    """Differences of a case (a pattern) whose place matches; or, with `drop`, records of Debezium's
    that are not expected."""
    case: str
    place: str
    reason: str
    drop: object = None
    modes: tuple = tuple(MODES)


# As told in connectors/postgres/source/README.md, "Differences from Debezium".
INTENDED = [
    Intended("incremental_snapshot", "", "watermarks are not rows of the signal table",
             drop=lambda record: "snapshot-window-" in record["value"]["after"].get("type", "")),
    Intended("signal_.*", "", "a signal table that the filter excludes has no records",
             drop=lambda record: record["topic"].endswith(".signals")),
    Intended("incremental_snapshot|signal_.*",
             r"(inc\[9\]|blocking\.public\.a\[6\]|stop\.public\.b\[0\])"
             r"\.value\.source\.(lsn|txId|sequence)$",
             "without those records, later changes have other ranks"),
    Intended("incremental_snapshot|signal_(conditions|pause_stop)", r"\.value\.source\.lsn$",
             "a back-filled row has the LSN of its watermark, and not null"),
    Intended("signal_(blocking|conditions)", r"(blocking\.public\.a\[[45]|\.a\[0)\]\.headers$",
             "a row that a condition selects has the header __weir.partial"),
    Intended("signal_conditions", r"\.c\[0\]\.headers$",
             "the first back-filled row of a table without a key has the header __weir.keyless"),
    Intended("signal_conditions", r"\.c\[(0\]\.value\.after\.n|1\])$",
             "all rows of a table without a key are read, and not one per chunk"),
    Intended("crud_basic|crud_no_tombstones|pk_change|ri_default|schema_add_column",
             r"\.value(_schema\.fields\[0\]\.fields\[\d+\]\.(optional|default)|\.before\.\w+)$",
             "of a deleted row only the key is known: the other columns are null, and not 0 or "
             "their default", modes=("plain", "schemas")),
    Intended("smt_unwrap",
             r"\[5\]\.value(\.(name|balance)|_schema\.fields\[[13]\]\.(optional|default))$",
             "the same holds for a rewritten delete"),
    Intended("smt_unwrap", r"\[[345]\]\.value\.__source_snapshot$",
             "source.snapshot of a streamed change is \"false\", as in the event, and not null"),
    Intended("types_arrays", r"\.value(_schema.*\.items\.(type|items)|\.after\.ia\[\d\])$",
             "arrays of several dimensions are nested arrays, and not nulls",
             modes=("plain", "schemas")),
    Intended("types_arrays", r"\.value\.after\.ia$",
             "an array of several dimensions is null, with a warning", modes=("avro",)),
    Intended("types_text", r"\.value\.after\.n$",
             "columns of type name are texts in the stream, too, and not null"),
    Intended("types_enum", r"\.value_schema\.fields\[[01]\]\.fields\[2\]\.items\.optional$",
             "an array of an enum may have nulls"),
    Intended("types_enum", r"\.fields\[2\]\.items\.parameters\.allowed$",
             "an array of an enum has the labels that the enum has now"),
    Intended("defaults", r"\.def\[[12]\]\.value_schema\.fields\[[01]\]\.fields\[1\]\.default$",
             "a row that is read before a DDL has the default of its own time"),
    Intended("defaults", r"\.def\[2\]\.value\.after\.i$",
             "and so has a null, in whose place JSON has the default"),
    Intended("partitioned_leaf", "", "a partitioned table's rows are read once, from its leaves",
             drop=lambda record: record["topic"] == "partitioned_leaf.public.meas"),
    Intended("partitioned_leaf", r"meas_01\[0\]\.value\.source\.snapshot$",
             "the first row of the snapshot is a leaf's"),
]


def read(path):
    if not os.path.exists(path):
        return ""
    return read_text(path)


class Case:
    def __init__(self, server, name, modes):
        self.server, self.name, self.modes = server, name, modes
        self.spec = json.loads(read(f"{CASES}/{name}/case.json"))
        self.syncs = 0
        self.captures, self.readers = {}, {}

    def make_capture(self, mode):
        converter = MODES[mode]
        options = {
            **debezium_access(self.server, self.name), "plugin.name": "pgoutput",
            "topic.prefix": self.name, "slot.name": f"s_{self.name}_{mode}",
            "publication.name": f"p_{self.name}_{mode}", "converter": converter,
            # Debezium's defaults, where ours are others.
            "publication.autocreate.mode": "all_tables", "snapshot.max.threads": "1",
            "include.unknown.datatypes": "false",
            "snapshot.repair": False,  # Debezium does not read a table again after DDL
            "value.converter.replace.null.with.default": True,
            "key_converter": converter, **self.spec["connector"]}
        if mode == "avro":
            options["types_header"] = False  # Debezium has no such header
        kind = AvroCapture if mode == "avro" else Capture
        return kind(options, broker='"message.max.bytes" = 33554432\n')

    def run(self):
        self.server.sql(f'create database "{self.name}"')
        self.server.psql(read(f"{CASES}/{self.name}/setup.sql"), self.name)
        try:
            for mode in self.modes:
                capture = self.captures[mode] = self.make_capture(mode)
                capture.start()
                if mode == "avro":  # one case recreates a table with another key
                    capture.registry.ok("PUT", "/config", {"compatibility": "NONE"})
                self.readers[mode] = (ConnectFormReader(capture.address, capture.registry)
                                      if mode == "avro" else capture.reader())
            if self.spec.get("expect") == "snapshot_only":
                self.wait_snapshot()
            else:
                self.stream()
            return {mode: self.compare(mode) for mode in self.modes}
        except AssertionError as error:
            text = "\n".join(f"[{mode}] {capture.log()[-1500:]}"
                             for mode, capture in self.captures.items())
            raise AssertionError(f"{error}\n{text}") from error
        finally:
            self.close()

    def expected(self, mode):
        return stored(f"{CASES}/{self.name}/norm.{mode.replace('avro', 'schemas')}.jsonl")

    def wait_snapshot(self):
        for mode, reader in self.readers.items():
            wanted = len(self.expected(mode))
            reader.until(lambda reader=reader, wanted=wanted: reader.count >= wanted, 30,
                         "the snapshot")
        self.linger(0.5)

    def stream(self):
        for mode, capture in self.captures.items():
            capture.wait_streaming(self.server, f"s_{self.name}_{mode}")
        parts = re.split(r"(?m)^-- @(\w+) ?(.*)$", read(f"{CASES}/{self.name}/stream.sql"))
        self.sync()
        self.server.psql(parts[0], self.name)
        for word, argument, text in zip(parts[1::3], parts[2::3], parts[3::3]):
            self.direct(word, argument)
            self.server.psql(text, self.name)
        self.sync()
        self.linger(0.3 + self.spec.get("linger", 0))

    def direct(self, word, argument):
        if word == "sync":
            return self.sync()
        if word == "sleep" and "signal.data.collection" in self.spec["connector"]:
            return self.wait_backfill()
        if word == "sleep":
            return self.linger(float(argument))
        for capture in self.captures.values():
            if word == "restart":
                capture.stop()
                capture.start()
            else:
                assert word in ("pause", "resume"), word
                capture.ask("PUT", f"/connectors/pg/{word}")
        if word == "restart":
            for mode, capture in self.captures.items():
                capture.wait_streaming(self.server, f"s_{self.name}_{mode}")
        if word == "pause":
            for capture in self.captures.values():
                wait_for(lambda capture=capture: capture.state() == "PAUSED", 20, "it is paused")
        return None

    def sync(self):
        """Until a message that is written now has come through."""
        self.syncs += 1
        tag = f"done-{self.syncs}"
        self.server.psql(f"select pg_logical_emit_message(false, 'zz_done', '{tag}');"
                         "select txid_current();", self.name)
        mark = base64.b64encode(tag.encode())
        for mode, reader in self.readers.items():
            capture = self.captures[mode]

            def seen(reader=reader, capture=capture):
                assert capture.alive()
                assert capture.state() != "FAILED", capture.trace()
                return any(is_mark(each) and mark in each.value()
                           for each in reader.of(f"{self.name}.message"))
            reader.until(seen, 30, f"{self.name}: {tag} has come ({mode})")

    def wait_backfill(self):
        self.sync()
        for capture in self.captures.values():
            def is_idle(capture=capture):
                page = capture.page("/connectors/pg/snapshot")
                return '"tables"' in page and not re.search('"(waiting|reading)"', page)
            wait_for(is_idle, 30, "the back-fill is idle")

    def linger(self, seconds):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for reader in self.readers.values():
                reader.poll(0.1)

    def compare(self, mode):
        records = [(message.topic(), message.key(), message.value(),
                    [(name, value and value.decode()) for name, value in message.headers() or []
                     if not name.startswith("__debezium.context.")])
                   for topic in self.readers[mode].records.values() for message in topic
                   if not is_mark(message)]
        expected = self.expected(mode)
        return list(judged(self.name, mode, expected, NormalForm(records).records()))

    def close(self):
        for reader in self.readers.values():
            reader.close()
        for capture in self.captures.values():
            capture.__exit__(None, None, None)
        for mode in self.modes:
            slot = f"s_{self.name}_{mode}"
            wait_for(lambda slot=slot: not (self.server.slot(slot) or {}).get("active"), 30,
                     "the slot is free")
            self.server.sql("select pg_drop_replication_slot(slot_name) from pg_replication_slots"
                            f" where slot_name = '{slot}'")
        self.server.sql(f'drop database "{self.name}" with (force)')


def is_mark(message):
    return message.topic().endswith(".message") and b'"zz_done"' in (message.value() or b"")


def by_topic(records):
    topics = {}
    for record in records:
        topics.setdefault(record["topic"], []).append(record)
    return topics


def judged(case, mode, expected, actual):
    """(reason or None, text) of each difference."""
    for intended in INTENDED:
        if intended.drop and re.fullmatch(intended.case, case):
            kept = [record for record in expected if not intended.drop(record)]
            if len(kept) < len(expected):
                yield intended.reason, f"{len(expected) - len(kept)} records of Debezium's"
            expected = kept
    for path, wanted, got in differences(by_topic(expected), by_topic(actual)):
        reason = next((each.reason for each in INTENDED if not each.drop and mode in each.modes
                       and re.fullmatch(each.case, case) and re.search(each.place, path)), None)
        yield reason, f"{path[1:]}: expected {cut(wanted)}, got {cut(got)}"


def cut(value):
    text = repr(value)
    return text if len(text) <= 160 else text[:160] + "..."


def run_case(server, name):
    begin = time.monotonic()
    try:
        wanted = [mode for mode in MODES if mode != "avro" or FULL or name in AVRO_BY_DEFAULT]
        groups = [[mode] for mode in wanted] if name in ONE_BY_ONE else [wanted]
        found = {}
        for modes in groups:
            found |= Case(server, name, modes).run()
    except Exception as error:  # noqa: BLE001
        return name, {"both": [(None, f"{type(error).__name__}: {error}")]}, 0.0
    return name, found, time.monotonic() - begin


def tell(name, found, seconds):
    wrong = 0
    for mode, judgements in found.items():
        unintended = [text for reason, text in judgements if reason is None]
        wrong += len(unintended)
        for text in unintended[:SHOWN]:
            print(f"  {name} [{mode}] {text}")
        if len(unintended) > SHOWN:
            print(f"  {name} [{mode}] and {len(unintended) - SHOWN} more")
        for reason in dict.fromkeys(reason for reason, _ in judgements if reason):
            count = sum(1 for each, _ in judgements if each == reason)
            print(f"  {name} [{mode}] intended, {count} places: {reason}")
    print(f"{name}: {'as Debezium' if not wrong else f'{wrong} DIFFERENCES'} ({seconds:.1f} s)",
          flush=True)
    return wrong == 0


def main():
    needs_postgres()
    there = sorted(os.path.basename(os.path.dirname(path))
                   for path in glob.glob(f"{CASES}/*/case.json"))
    names = sys.argv[1:] or [name for name in there if FULL or not name.startswith("signal_")]
    assert names, "there are no cases"
    good = []
    with Postgres() as server, concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        for name in names:
            if name in ALONE and tell(*run_case(server, name)):
                good.append(name)
        for done in concurrent.futures.as_completed(
                [pool.submit(run_case, server, name) for name in names if name not in ALONE]):
            if tell(*done.result()):
                good.append(done.result()[0])
    wrong = sorted(set(names) - set(good))
    print(f"{len(good)} of {len(names)} cases as Debezium; others: {wrong or 'none'}")
    assert not wrong


main()
