"""Goal: lines that are appended to files, rotated in every usual way, under a running tailer and
while it is dead, come into the topic once, whole and in order, and into the sink's files once; the
program is killed with SIGKILL at random points.
Method: a seeded writer with several logs, each rotated in its own way, some with generations that
begin alike or are tiny; cycles of writing, killing, rotating while nobody looks, starting; at the
end the records are counted against what was written: lost, duplicated, mangled, reordered."""
import collections
import glob
import gzip
import os
import random
import shutil
import sys

from node import wait_for
from pipeline_process import Pipeline
from reading import read_to_end
from tier import by_tier

WRITTEN = "kafka_connect_source_task_source_record_write_total"
PIPELINE = """
[source.logs]
type = "file"
paths = ["{directory}/logs/*.log"]
topic = "lines"

[sink.lake]
type = "file"
from = ["lines"]
format = "raw"
path = "{directory}/out/{topic}/{partition}-{offset}.txt"
roll = { size = "64KiB", every = "1s", idle = "500ms" }
"""


HEADER = b"version 1, fields: name number noise"


class Log:
    """A log file with its way of being rotated; knows every line that was written to it. With
    `header` each generation begins with the same line; `lines_max` bounds what comes at once."""

    def __init__(self, directory, name, way, chance, header=False, lines_max=1000):
        self.path = os.path.join(directory, name + ".log")
        self.name, self.way, self.chance = name, way, chance
        self.header, self.lines_max = header, lines_max
        self.count, self.headers, self.generations = 0, 0, 0

    def write(self, lines):
        with open(self.path, "ab") as out:
            if self.header and out.tell() == 0:
                out.write(b"%s header %s\n" % (self.name.encode(), HEADER))
                self.headers += 1
            for _ in range(min(lines, self.lines_max)):
                # NUL bytes and bytes that are not UTF-8 are part of a line as any other.
                noise = self.chance.choice([b"", b"\x00\x01", b"\xff\xfe\x80", b"x" * 300])
                out.write(b"%s %06d %s\n" % (self.name.encode(), self.count, noise))
                self.count += 1

    def rotate(self):
        if not os.path.exists(self.path):
            return
        self.generations += 1  # none is deleted: whatever is lost was there to be read
        for generation in range(self.generations, 0, -1):
            for end in ("", ".gz"):
                older = f"{self.path}.{generation}{end}"
                if os.path.exists(older):
                    os.rename(older, f"{self.path}.{generation + 1}{end}")
        if self.way == "copytruncate":
            # Nothing is written in between: what is, no reader can save.
            shutil.copyfile(self.path, self.path + ".1")
            os.truncate(self.path, 0)
            return
        os.rename(self.path, self.path + ".1")
        if self.way == "create":
            with open(self.path, "wb"):
                pass
        if self.way == "gzip":
            with open(self.path + ".1", "rb") as old, gzip.open(self.path + ".1.gz", "wb") as new:
                new.write(old.read())
            os.unlink(self.path + ".1")


def written_to(logs):
    """How often each line is to be there."""
    written = collections.Counter(f"{log.name} {number:06d}" for log in logs
                                  for number in range(log.count))
    written.update({f"{log.name} header": log.headers for log in logs if log.header})
    return written


def check(pipeline, logs):
    written = written_to(logs)
    seen, order, mangled, reordered = collections.Counter(), {}, 0, 0
    for message in read_to_end(pipeline.address, "lines", 1, isolation_level="read_committed"):
        name, number, rest = message.value().split(b" ", 2)
        seen[f"{name.decode()} {number.decode()}"] += 1
        if number == b"header":
            mangled += rest != HEADER
            continue
        mangled += rest not in (b"", b"\x00\x01", b"\xff\xfe\x80", b"x" * 300)
        reordered += int(number) != order.get(name, -1) + 1
        order[name] = int(number)
    lost, duplicated = (written - seen).total(), (seen - written).total()
    print(f"topic: {written.total()} lines written, {lost} lost, {duplicated} duplicated, "
          f"{mangled} mangled, {reordered} out of order")
    if lost or duplicated:
        print(f"lost: {list(written - seen)[:5]}, duplicated: {list(seen - written)[:5]}")
    assert (lost, duplicated, mangled, reordered) == (0, 0, 0, 0)
    return written


def in_topic(pipeline):
    """Committed records; none while there is no topic."""
    try:
        return sum(1 for _ in read_to_end(pipeline.address, "lines", 1,
                                          isolation_level="read_committed"))
    except AssertionError:
        return 0


def in_files(pipeline):
    seen = collections.Counter()
    for path in glob.glob(pipeline.path("out/lines/*.txt")):
        with open(path, "rb") as file:
            for line in file.read().split(b"\n")[:-1]:
                seen[b" ".join(line.split(b" ")[:2]).decode()] += 1
    return seen


def check_files(pipeline, written):
    wait_for(lambda: in_files(pipeline) >= written, 60, "the files have all lines")
    seen = in_files(pipeline)
    torn = len(set(seen) - set(written))
    print(f"files: {(written - seen).total()} lost, {(seen - written).total() - torn} duplicated, "
          f"{torn} torn")
    assert seen == written


def main():
    cycles = int(sys.argv[1]) if len(sys.argv) > 1 else by_tier(6, 20)
    seed = int(sys.argv[2]) if len(sys.argv) > 2 else random.randrange(1 << 32)
    print(f"seed {seed}, {cycles} cycles")
    chance = random.Random(seed)
    pipeline = Pipeline(PIPELINE, flush="commit")
    os.mkdir(pipeline.path("logs"))
    logs = [Log(pipeline.path("logs"), name, way, chance)
            for name, way in (("renamed", "create"), ("absent", "none"), ("zipped", "gzip"),
                              ("copied", "copytruncate"))]
    logs += [Log(pipeline.path("logs"), "headed", "create", chance, header=True),
             Log(pipeline.path("logs"), "tiny", "create", chance, lines_max=2)]
    with pipeline:
        # Rotated files that are there before a pattern is first watched are none of its business.
        for log in logs:
            log.write(10)
        first = written_to(logs).total()
        wait_for(lambda: in_topic(pipeline) >= first, 30, "the first lines come")
        for _ in range(cycles):
            for log in chance.choices(logs, k=chance.randrange(1, 6)):
                log.write(chance.randrange(1, 400))
                if chance.random() < 0.3:
                    log.rotate()
            before = pipeline.metric(WRITTEN)
            if chance.random() < 0.5:  # killed in the middle of it, or after some of it
                wait_for(lambda before=before: pipeline.metric(WRITTEN) > before
                         or chance.random() < 0.05, 30, "something was written")
            pipeline.kill()
            for log in logs:
                for _ in range(chance.randrange(3)):
                    log.write(chance.randrange(1, 100))
                    if chance.random() < 0.7:
                        log.rotate()
            pipeline.start()
        total = written_to(logs).total()
        wait_for(lambda: in_topic(pipeline) >= total, 60, f"the topic has {total} lines")
        check_files(pipeline, check(pipeline, logs))
        pipeline.stop()


main()
