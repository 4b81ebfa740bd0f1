"""Goal: a large transaction is captured whole in little memory, and a large row in memory that is
stated: the transaction within 150 MiB resident; a row within 6 times its size on top of that (the
row as text, the event, its batch, and its way through the embedded broker, which is in the same
process). Method: one transaction of 256 MiB (1 GiB with the argument 1024), then a row of 100 MiB,
which topics and producers are told to take; the peak of the process's resident memory is read.
Arguments: MiB of the transaction, MiB of the row."""
import json
import sys
import time

from node import wait_for
from postgres_capture import Capture, debezium_access
from postgres_server import Postgres, needs_postgres

MIB = 1 << 20
ROW_BYTES = 1000
GOAL_MIB = 150
ROW_FACTOR = 6


class Peak:
    """The most resident memory that was seen since it was asked last."""

    def __init__(self, capture):
        self.capture, self.mib = capture, 0.0

    def look(self):
        self.mib = max(self.mib, self.capture.rss_mib())

    def take(self):
        found, self.mib = self.mib, 0.0
        return found


def large_transaction(server, megabytes):
    count = megabytes * MIB // ROW_BYTES
    server.sql("create table wide(id int primary key, v text)", "large")
    options = {**debezium_access(server, "large"), "topic.prefix": "l", "slot.name": "wide",
               "publication.name": "wide", "table.include.list": "public\\.wide"}
    with Capture(options) as capture:
        capture.wait_streaming(server, "wide")
        before, peak = capture.rss_mib(), Peak(capture)
        begin = time.monotonic()
        server.sql(f"insert into wide select g, rpad(g::text, {ROW_BYTES - 40}, 'x') "
                   f"from generate_series(1, {count}) g", "large")
        committed = time.monotonic()
        seen = offset = 0
        gaps = wrong = 0
        with capture.reader(topics={"l.public.wide"}, keep=False) as reader:
            def complete():
                nonlocal seen, offset, gaps, wrong
                assert capture.state() != "FAILED", capture.trace()
                for message in reader.poll():
                    seen += 1
                    gaps += seen > 1 and message.offset() != offset + 1
                    offset = message.offset()
                    wrong += f'"id":{seen},'.encode() not in message.value()[:60]
                peak.look()
                return seen >= count
            wait_for(complete, 600, f"{count} rows; {seen} have come", is_measuring=True)
        seconds = time.monotonic() - committed
        print(f"transaction of {megabytes} MiB, {count} rows: written in "
              f"{committed - begin:.1f} s, read {seconds:.1f} s after its commit; "
              f"resident {before:.0f} MiB before, {peak.mib:.0f} MiB at most; "
              f"{gaps} gaps, {wrong} out of order", flush=True)
        assert (seen, gaps, wrong) == (count, 0, 0)
        assert peak.mib <= GOAL_MIB, f"{peak.mib:.0f} MiB resident, the goal is {GOAL_MIB}"
        capture.stop()


def large_row(server, megabytes):
    limit = 3 * megabytes * MIB
    server.sql("create table blob(id int primary key, v text)", "large")
    broker = f'"socket.request.max.bytes" = {limit}\n'
    options = {**debezium_access(server, "large"), "topic.prefix": "b", "slot.name": "blob",
               "publication.name": "blob", "table.include.list": "public\\.blob",
               "record_bytes_max": limit}
    with Capture(options, broker=broker) as capture:
        capture.wait_streaming(server, "blob")
        before, peak = capture.rss_mib(), Peak(capture)
        pieces = megabytes * MIB // 16
        server.sql(f"insert into blob values (1, repeat('0123456789abcdef', {pieces}));"
                   "insert into blob values (2, 'small')", "large")
        with capture.reader(topics={"b.public.blob"}, fetch_message_max_bytes=limit,
                            receive_message_max_bytes=limit + MIB, fetch_max_bytes=limit) as reader:
            def there():
                assert capture.state() != "FAILED", capture.trace()
                reader.poll()
                peak.look()
                return reader.count >= 2
            wait_for(there, 120, "both rows have come", is_measuring=True)
            rows = [json.loads(message.value())["after"] for message in reader.of("b.public.blob")]
        assert [row["id"] for row in rows] == [1, 2] and rows[1]["v"] == "small"
        assert rows[0]["v"] == "0123456789abcdef" * pieces
        print(f"row of {megabytes} MiB: resident {before:.0f} MiB before, "
              f"{peak.mib:.0f} MiB at most, "
              f"{(peak.mib - before) / megabytes:.1f} times the row on top", flush=True)
        assert peak.mib <= GOAL_MIB + ROW_FACTOR * megabytes
        capture.stop()


def main():
    needs_postgres()
    transaction = int(sys.argv[1]) if len(sys.argv) > 1 else 256
    row = int(sys.argv[2]) if len(sys.argv) > 2 else 100
    with Postgres() as server:
        server.sql("create database large")
        large_transaction(server, transaction)
        large_row(server, row)


main()
