"""Goal: whatever dies, each committed change is in the topics once, in order, and its transaction
whole. Method: a writer numbers its transactions, each of rows in two tables and a counter;
meanwhile Weir is killed, Postgres is restarted without a shutdown, and the network between them is
cut or silent, also in the middle of the recovery from the one before. A read_committed consumer
that reads all the time, and one that reads all at the end, count lost, repeated, reordered and
torn. Arguments: cycles (30 and more by hand), seed (which is printed)."""
import json
import random
import sys
import threading
import time

import psycopg2

from cut_proxy import CutProxy
from node import wait_for
from postgres_capture import WRITTEN, Capture, debezium_access
from postgres_server import Postgres, needs_postgres
from tier import by_tier

TABLES = """create table seq_a(txn int, i int, filler text, primary key(txn, i));
create table seq_b(txn int, i int, filler text, primary key(txn, i));
create table counter(id int primary key, n int); insert into counter values (1, 0)"""
TOPICS = [f"c.public.{name}" for name in ("seq_a", "seq_b", "counter")]
SETTINGS = {"topic.prefix": "c", "slot.name": "crash", "publication.name": "crash",
            "slot.retry.delay.ms": "500"}


class Writer(threading.Thread):
    """Transaction n has `sizes[n]` rows; the counter tells whether one whose commit was cut off
    came through."""

    def __init__(self, server, chance):
        super().__init__(daemon=True)
        self.server, self.chance = server, chance
        self.sizes, self.done = {}, 0
        self.ending = threading.Event()
        self.error = None

    def run(self):
        try:
            while not self.ending.is_set():
                try:
                    self.write_on()
                except psycopg2.Error:
                    self.ending.wait(0.05)
        except Exception as error:  # pylint: disable=broad-except
            self.error = error

    def write_on(self):
        session = self.server.connect("crash", connect_timeout=5)
        session.autocommit = False
        try:
            with session.cursor() as cursor:
                cursor.execute("select n from counter")
                self.done = cursor.fetchone()[0]
                session.commit()
                while not self.ending.is_set():
                    self.transaction(cursor, self.done + 1)
                    session.commit()
                    self.done += 1
                    self.ending.wait(self.chance.choice([0, 0, 0.001, 0.01]))
        finally:
            session.close()

    def transaction(self, cursor, number):
        size = self.chance.choice([1, 2, 10, 40]) if self.chance.random() < 0.98 else 1000
        self.sizes[number] = size
        for table, first in (("seq_a", 0), ("seq_b", 1)):
            cursor.execute(f"insert into {table} select %s, i, repeat('x', 50) from "
                           "generate_series(%s, %s, 2) i", (number, first, size - 1))
        cursor.execute("update counter set n = %s", (number,))


class Counts:
    """What a consumer has seen, against what was written."""

    def __init__(self, name):
        self.name = name
        self.last = {}  # topic: the last (transaction, row), and its offset
        self.seen = {}  # transaction: how many of its rows
        self.counter = 0
        self.repeated = self.reordered = self.torn = self.records = 0

    def take(self, message):
        if message.value() is None:
            return
        self.records += 1
        event = json.loads(message.value())
        row = event["after"]
        place = (row["n"], 0) if "n" in row else (row["txn"], row["i"])
        last, offset = self.last.get(message.topic(), ((-1, 0), -1))
        if place == last:
            self.repeated += 1
        elif place < last:
            self.reordered += 1
        # Between the records of a transaction of ours there is no end of one of the broker's.
        self.torn += place[0] == last[0] and message.offset() != offset + 1
        self.last[message.topic()] = place, message.offset()
        if "n" in row:
            # A snapshot has the number of its time, also when it begins anew.
            self.reordered += event["op"] != "r" and place[0] != self.counter + 1
            self.counter = place[0]
        else:
            self.seen[place[0]] = self.seen.get(place[0], 0) + 1

    def result(self, writer):
        lost = sum(max(0, writer.sizes[number] - self.seen.get(number, 0))
                   for number in range(1, writer.done + 1))
        again = sum(max(0, self.seen.get(number, 0) - writer.sizes[number])
                    for number in range(1, writer.done + 1))
        unknown = len([number for number in self.seen if number > writer.done])
        found = {"lost": lost, "repeated": max(self.repeated, again), "reordered": self.reordered,
                 "torn": self.torn, "of nobody": unknown}
        print(f"{self.name}: {self.records} records of {writer.done} transactions: "
              + ", ".join(f"{count} {what}" for what, count in found.items()), flush=True)
        return found


class Consumer(threading.Thread):
    """Reads for as long as it is let."""

    def __init__(self, capture):
        super().__init__(daemon=True)
        self.capture, self.counts = capture, Counts("while it ran")
        self.ending = threading.Event()
        self.error = None

    def run(self):
        try:
            with self.capture.reader(topics=TOPICS, keep=False) as reader:
                while not self.ending.is_set():
                    for message in reader.poll():
                        self.counts.take(message)
        except Exception as error:  # pylint: disable=broad-except
            self.error = error


class Trouble:
    def __init__(self, server, proxy, capture, chance):
        self.server, self.proxy, self.capture, self.chance = server, proxy, capture, chance
        self.happened = {}

    def cause(self):
        what = self.chance.choice([self.kill, self.kill, self.restart, self.cut, self.silence])
        what()
        self.happened[what.__name__] = self.happened.get(what.__name__, 0) + 1

    def kill(self):
        self.capture.kill()
        self.pause(0.3)
        self.capture.start()

    def restart(self):
        self.server.restart("immediate")

    def cut(self):
        for _ in range(self.chance.choice([1, 5])):
            self.proxy.cut()
            self.pause(0.05)

    def silence(self):
        self.proxy.stall()
        self.pause(1.5)
        if self.chance.random() < 0.5:
            self.proxy.cut()
        self.proxy.resume()

    def pause(self, seconds_max):
        end = time.monotonic() + self.chance.uniform(0, seconds_max)
        wait_for(lambda: time.monotonic() >= end, seconds_max + 10, "the pause")


def written(capture):
    try:
        return capture.metric(WRITTEN, connector="pg")
    except OSError:
        return 0.0


def cycles_of(trouble, capture, consumer, cycles):
    for number in range(cycles):
        if trouble.chance.random() < 0.7:
            wanted = consumer.counts.records + 50
            try:
                wait_for(lambda wanted=wanted: capture.alive() and
                         consumer.counts.records > wanted, 90, f"cycle {number}: records come")
            except AssertionError:
                print(capture.state(), capture.trace(), flush=True)
                raise
        trouble.pause(0.7)
        trouble.cause()


def complete(capture, consumer, writer):
    def there():
        assert capture.alive()
        assert consumer.error is None, consumer.error
        return consumer.counts.counter >= writer.done
    wait_for(there, 120, f"all {writer.done} transactions have come")
    again = Counts("read again")
    with capture.reader(topics=TOPICS, keep=False) as reader:
        def same():
            for message in reader.poll():
                again.take(message)
            return again.records >= consumer.counts.records and again.counter >= writer.done
        wait_for(same, 60, "a second reader has as much")
    return again


def main():
    needs_postgres()
    cycles = int(sys.argv[1]) if len(sys.argv) > 1 else by_tier(4, 8)
    seed = int(sys.argv[2]) if len(sys.argv) > 2 else random.randrange(1 << 32)
    print(f"seed {seed}, {cycles} cycles", flush=True)
    chance = random.Random(seed)
    with Postgres() as server:
        server.sql("create database crash")
        server.sql(TABLES, "crash")
        proxy = CutProxy(server.port)
        options = {**debezium_access(server, "crash", proxy.port), **SETTINGS}
        writer = Writer(server, random.Random(seed + 1))
        with Capture(options, flush="commit") as capture:
            capture.wait_streaming(server, "crash")
            consumer = Consumer(capture)
            consumer.start()
            writer.start()
            trouble = Trouble(server, proxy, capture, chance)
            try:
                cycles_of(trouble, capture, consumer, cycles)
            finally:
                writer.ending.set()
                writer.join()
            assert writer.error is None, writer.error
            again = complete(capture, consumer, writer)
            consumer.ending.set()
            consumer.join()
            results = [consumer.counts.result(writer), again.result(writer)]
            print("caused: " + ", ".join(f"{count} x {what}"
                                         for what, count in sorted(trouble.happened.items())))
            capture.stop()
        proxy.close()
    assert all(count == 0 for found in results for count in found.values()), results


main()
