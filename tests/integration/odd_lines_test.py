"""Goal: no line of a log stops its source or makes a record that nobody can read: lines that are
too large, binary, in other encodings, of containers. Method: a source for each case in one process,
every other one at least once; what their topics and dead letter topics hold."""
import json
import time

from node import wait_for
from pipeline_process import Pipeline
from reading import read_all

MIB = 1 << 20
TAKEN = 990_000  # less than a record may have, more than a cut one has to have


def lines(*middle):
    return b"before\n" + b"".join(middle) + b"after\n"


def texts(records):
    return [record.value() for record in records]


def objects(records):
    return [json.loads(record.value()) for record in records]


def cut(first, size=TAKEN):
    """Three lines, the second of which is the beginning of a long one."""
    def check(records):
        got = texts(records)
        assert len(got) == 3 and got[0] == b"before" and got[2] == b"after", [x[:20] for x in got]
        assert got[1].startswith(first) and size <= len(got[1]) <= MIB, (got[1][:20], len(got[1]))
    return check


def cut_objects(first, size):
    def check(records):
        got = [each["message"] for each in objects(records)]
        assert len(got) == 3 and got[0] == "before" and got[2] == "after", [x[:20] for x in got]
        assert got[1].startswith(first) and len(got[1]) >= size, (got[1][:20], len(got[1]))
    return check


def exactly(*values):
    def check(records):
        assert texts(records) == list(values), texts(records)
    return check


def messages(*values):
    def check(records):
        assert [each["message"] for each in objects(records)] == list(values), objects(records)
    return check


def docker(text, stream="stdout"):
    """A line of the log of a container; `text` as it stands in JSON."""
    return (f'{{"log":"{text}","stream":"{stream}",'
            '"time":"2026-01-01T12:00:00.1Z"}\n').encode()


LONG = b"a" * (MIB + 100_000) + b"\n"
QUOTES = b'"' * 600_000 + b"\n"
FIELDS = 'fields = ["path"]'
# The content of a log, the options of its source, what its topic has to hold.
CASES = {
    "long": (lines(LONG), "", cut(b"aaa")),
    "crlf": (lines(LONG[:-1] + b"\r\n"), "", cut(b"aaa")),
    "letters": (lines("ä".encode() * MIB + b"\n"), "", lambda got: texts(got)[1].decode()),
    "longer": (lines(b"b" * 5 * MIB + b"\n", LONG), 'max_line_bytes = "64MiB"',
               lambda got: exactly(b"before", b"b" * 10, b"a" * 10, b"after")(
                   [Shortened(each) for each in got])),
    "hole": (lines(bytes(3 * MIB), b"\n"), "", exactly(b"before", b"after")),
    "hole_fields": (lines(bytes(3 * MIB), b"\n"), FIELDS, messages("before", "after")),
    "zeros": (lines(b"a", bytes(3 * MIB), b"\n"), "", cut(b"a" + bytes(10))),
    "zeros_fields": (lines(b"a", bytes(3 * MIB), b"\n"), FIELDS, cut_objects("a\0\0", 160_000)),
    "quotes_fields": (lines(QUOTES), FIELDS, cut_objects('""', 490_000)),
    "quotes_json": (lines(QUOTES), 'converter = "json"',
                    lambda got: json.loads(texts(got)[1])[:2] == '""' or 1 / 0),
    "quotes_schema": (lines(QUOTES), 'converter = "json_schema"\n' + FIELDS,
                      lambda got: [json.loads(each)["payload"]["message"] for each in texts(got)]),
    "event": (b"! a\n" + LONG + b"b\n! c\n! d\n", "multiline = { start = '^!', timeout = '100ms' }",
              lambda got: exactly(b"! a", b"a" * 10, b"b", b"! c", b"! d")(
                  [Shortened(each) for each in got])),
    "left_out": (lines(LONG), 'long_lines = "skip"', exactly(b"before", b"after")),
    "tolerated": (lines(LONG), 'long_lines = "dead_letter"\ntolerance = "all"',
                  exactly(b"before", b"after")),
    "letter": (lines(LONG), 'long_lines = "dead_letter"\ndlq = "letter.dlq"',
               exactly(b"before", b"after")),
    "small": (lines(LONG, QUOTES), 'dlq = "small.dlq"\nrecord_bytes_max = 50000',
              lambda got: [len(each) for each in texts(got)][1:3] == [48976, 48976] or 1 / 0),
    "latin1": (b"caf\xe9 \x80\n", FIELDS, messages("caf\ufffd \ufffd")),
    "windows": (b"caf\xe9 \x80\r\n", 'encoding = "windows-1252"', exactly("café €".encode())),
    "iso": (b"caf\xe9\n", 'encoding = "ISO-8859-1"\n' + FIELDS, messages("café")),
    "utf16": ("\ufeffcafé\r\nĊ\n".encode("utf-16-le"), "", exactly("café".encode(), "Ċ".encode())),
    "utf16be": ("\ufeffa\nb\n".encode("utf-16-be"), FIELDS, messages("a", "b")),
    "docker": (docker("whole\\n") + docker("a ") + docker("b\\n", "stderr") + docker("c\\n"),
               FIELDS, messages("whole", "b", "a c")),
    "docker_form": (docker("a ") + docker("c\\n"), "", exactly(docker("a c\\n")[:-1])),
    "cri": (b"2026-01-01T12:00:00Z stdout P a \n2026-01-01T12:00:00Z stdout F b\n", FIELDS,
            messages("a b")),
    "json": (b'{"level":"info","time":"2026-01-01T12:00:00Z"}\ntext\n', FIELDS,
             lambda got: got[0].timestamp()[1] == 1767268800000 and
             sorted(objects(got)[0]) == ["level", "path", "time"] or 1 / 0),
    "masked": (b'{"card":"4711","n":1}\n',
               FIELDS + '\nsmt = [{ type = "MaskField$Value", fields = ["card"], '
               'replacement = "*" }]',
               lambda got: objects(got)[0]["card"] == "*" or 1 / 0),
    "mark": (b'\xef\xbb\xbf{"n":1}\n', "", exactly(b'{"n":1}')),
}


class Shortened:
    """A record with the first ten bytes of its value."""
    def __init__(self, record):
        self.record = record

    def value(self):
        return self.record.value()[:10]


def pipeline_of(cases):
    out = []
    for index, (name, (_, options, _)) in enumerate(cases.items()):
        delivery = ("exactly_once", "at_least_once")[index % 2]
        out.append(f'[source.{name}]\ntype = "file"\npaths = ["{{directory}}/{name}.log"]\n'
                   f'topic = "{name}"\ndelivery = "{delivery}"\n{options}\n')
    return "".join(out)


def records_of(pipeline, topics):
    """Topics with the list of their records."""
    out = {topic: [] for topic in topics}
    for record in read_all(pipeline.address, [(topic, 0) for topic in topics]):
        out[record.topic()].append(record)
    return out


def holds(pipeline, name):
    """Whether the log of the case is read."""
    size = len(CASES[name][0])
    return pipeline.metric("weir_file_source_read_bytes_total", connector=name) >= size and \
        pipeline.metric("kafka_connect_source_task_source_record_active_count", connector=name) == 0


def check_letters(letters):
    """A dead letter that would be too large has its beginning, and says what it had."""
    letter, = letters["letter.dlq"]
    headers = dict(letter.headers())
    assert letter.value()[:3] == b"aaa" and len(letter.value()) > 900_000
    assert b"letter.log, offset 7" in headers["__connect.errors.exception.message"], headers


def main():
    begin = time.monotonic()
    pipeline = Pipeline(pipeline_of(CASES))
    for name, (content, _, _) in CASES.items():
        with open(pipeline.path(f"{name}.log"), "wb") as log:
            log.write(content)
    with pipeline:
        for name in CASES:
            wait_for(lambda name=name: holds(pipeline, name), 60, f"{name} is read")
        found = records_of(pipeline, CASES)
        for name, (_, _, check) in CASES.items():
            try:
                check(found[name])
            except Exception as error:
                raise AssertionError(f"{name}: {error}") from error
            print("ok", name)
        check_letters(records_of(pipeline, ["letter.dlq"]))
        pipeline.stop()
    print(f"{len(CASES)} logs in {time.monotonic() - begin:.1f} s")


if __name__ == "__main__":
    main()
