"""Goal: a file source with all defaults reads the logs that it was asked for, each line once: not
what the pipeline itself writes, not the logs of others, and generations of any name also when they
came while nobody watched. Method: the program with a source and a sink, real files, restarts."""
import gzip
import lzma
import os

from node import wait_for
from pipeline_process import Pipeline, weir
from reading import read_to_end

SOURCE = """[source.log]
type = "file"
paths = [%s]
topic = "t"
"""
SINK = """[sink.lake]
type = "file"
from = ["t"]
path = "{directory}/logs/out/{partition}-{offset}.log"
roll = { idle = "100ms" }
"""


def lines_of(pipeline, count):
    """The topic's lines, once there are so many."""
    found = []

    def enough():
        found[:] = [each.value().decode() for each in read_to_end(pipeline.address, "t", 1)]
        return pipeline.alive() and len(found) >= count

    wait_for(enough, 30, f"{count} lines")
    return found


def append(path, text):
    with open(path, "a", encoding="utf-8") as log:
        log.write(text)


def what_weir_writes_is_no_input():
    with Pipeline(SOURCE % '"{directory}/**/*.log"' + SINK) as pipeline:
        os.makedirs(pipeline.path("logs"), exist_ok=True)
        log = pipeline.path("logs/app.log")
        append(log, "first\n")
        lines_of(pipeline, 1)
        out = pipeline.path("logs/out/0-0.log")
        wait_for(lambda: os.path.exists(out), 30, "a file of the sink")
        append(log, "second\n")
        lines_of(pipeline, 2)
        pipeline.stop()
        pipeline.start()
        append(log, "third\n")
        assert lines_of(pipeline, 3) == ["first", "second", "third"]
        assert "is skipped: it is the output of a sink" in pipeline.log()


def generations_of_any_name_are_read_and_other_logs_are_not():
    with Pipeline(SOURCE % '"{directory}/logs/app.log"') as pipeline:
        os.makedirs(pipeline.path("logs"))
        log = pipeline.path("logs/app.log")
        append(log, "a line that is known\n")
        lines_of(pipeline, 1)
        pipeline.stop()
        for name in ("app-2fa.log", "app-7.log", "app.log.1234.tmp"):
            append(pipeline.path("logs/" + name), "of others\n")
        content = b"a line that is known\nand its rest\n"
        with gzip.open(pipeline.path("logs/app-1.log.gz"), "wb") as rotated:
            rotated.write(content)
        os.remove(log)
        with lzma.open(pipeline.path("logs/app.log.1.xz"), "wb") as rotated:
            rotated.write(b"never seen\n")
        append(log, "the last\n")
        pipeline.start()
        found = lines_of(pipeline, 4)
        assert sorted(found) == ["a line that is known", "and its rest", "never seen", "the last"]


def paths_without_a_file_are_reported():
    with Pipeline(SOURCE % '"{directory}/lgos/*.log", "{directory}"') as pipeline:
        reasons = ("there is no directory", "it is a directory; write")
        wait_for(lambda: all(each in pipeline.log() for each in reasons), 30, "both reasons")
        checked = weir("check", pipeline.file, "--connect")
        assert checked.returncode == 0 and all(each in checked.stdout for each in reasons), checked


what_weir_writes_is_no_input()
generations_of_any_name_are_read_and_other_logs_are_not()
paths_without_a_file_are_reported()
print("pipeline_files_test: ok")
