"""A random history for the Postgres sink, and a reader that checks the target at every read.

Each source transaction ends by storing its number and a digest of every table in the table `sums`.
A snapshot of the target is a state of the source only if its tables have those digests.
WEIR_SEED repeats a history."""
import os
import random
import re
import threading
import time

import psycopg2

from postgres_random_changes import Table
from sync_pair import EVOLVING, LARGE, exchange
from sync_values import COMMON, EXACT, OWN_TYPES, TYPED, Samples

PARTITIONS = 3
ACCOUNTS = 30
SINK = EVOLVING | {"triggers": "skip", "batch.size": 50}
SOURCE = {"partitions": PARTITIONS, "status.update.interval.ms": 500}
CONSTRAINED = """
    create table accounts(id int primary key, balance int, rank int unique, photo text not null);
    create table entries(id serial primary key, account int references accounts on update cascade);
"""
FIXED = ["accounts", "entries", "notes", "samples"]


def digest(table):
    return f"(select coalesce(sum(hashtext(to_jsonb(t)::text)), 0) from {table} t)"


class SmallTable(Table):
    """Its large values are just large enough for TOAST, because every read hashes them."""

    def literal(self, kind):
        return re.sub(r"generate_series\(1, \d+\)", "generate_series(1, 200)",
                      super().literal(kind))


class History:
    def __init__(self, sync):
        seed = int(os.environ.get("WEIR_SEED") or random.randrange(1 << 32))
        print(f"WEIR_SEED={seed}", flush=True)
        self.sync, self.chance, self.step = sync, random.Random(seed), 0
        self.samples = Samples("samples", COMMON, TYPED, EXACT)
        self.altered = [SmallTable("one", ["id"], "default", self.chance),
                        SmallTable("two", ["id", "part"], "full", self.chance)]
        self.tables = FIXED + [each.name for each in self.altered]
        # Some ALTERs need a back-fill, which Postgres 13 does not support.
        self.alters = int(sync.source.value("show server_version_num")) >= 140000
        sync.both(OWN_TYPES + CONSTRAINED)
        self.commit([LARGE, self.samples.create(), *(each.create() for each in self.altered), f"""
            insert into accounts select g, 0, g, large(g) from generate_series(1, {ACCOUNTS}) g;
            create table notes(n int, j json); alter table notes replica identity full;
            create table sums(name text primary key, step int, digest bigint)"""])

    def commit(self, statements):
        self.step += 1
        rows = ", ".join(f"('{name}', {self.step}, {digest(name)})" for name in self.tables)
        self.sync.source(";".join(statements) + f"""; insert into sums values {rows}
            on conflict (name) do update set step = excluded.step, digest = excluded.digest""")

    def statement(self):
        chance = self.chance
        first, second = chance.sample(range(1, ACCOUNTS + 1), 2)
        table = chance.choice(self.altered)
        if self.alters and chance.random() < 0.03:
            # Postgres reports an ALTER with the table's next row.
            return table.ddl() + ";" + table.insert()
        if chance.random() < 0.03:
            return "truncate " + chance.choice(self.tables[1:])
        if chance.random() < 0.3:
            return table.dml()
        note = f"ctid = (select min(ctid) from notes where n = {first % 3})"
        return chance.choice([
            f"""update accounts set balance = balance - 5 where id = {first};
                update accounts set balance = balance + 5 where id = {second};
                insert into entries(account) values ({first}), ({second})""",
            exchange("accounts", "id", first, second, 0),
            exchange("accounts", "rank", first, second, 0),
            f"update accounts set photo = large({self.step}) where id = {first}",
            f"delete from entries where account = {first}",
            f"insert into notes values ({first % 3}, null), ({second % 3}, '[1]')",
            f"update notes set n = {second % 3} where {note}",
            f"delete from notes where {note}",
            f"delete from samples where id = {first};" + self.samples.insert(first, 1),
            self.samples.update(second, f"id % 5 = {first % 5}")])

    def write(self, count):
        for _ in range(count):
            self.commit([self.statement() for _ in range(self.chance.randint(1, 6))])

    def catch_up(self, reader):
        """Lets the reader see single transactions, and the next fault hit a working sink."""
        for count in (5, 1, 1):
            self.write(count)
            reader.until(lambda: reader.step == self.step, "the target catches up")

    def hold_back(self, reader, fault):
        """The target must not pass a transaction of which one partition is hidden."""
        with self.sync.holding("shop.public.accounts", self.chance.randrange(PARTITIONS)):
            self.commit(["update accounts set balance = -balance + 1"])
            hidden = self.step
            self.write(5)
            self.sync.captured("sums", f'"step":{self.step},')
            fault()
            # The sink tries to commit after one second.
            end, reads = time.monotonic() + 1.2, reader.reads + 5
            reader.until(lambda: time.monotonic() > end and reader.reads > reads, "more reads")
            assert reader.step < hidden, "the partition was not held back"

    def run(self, rounds, crash_weir):
        sync = self.sync
        sync.streaming()
        faults = [crash_weir, sync.target.crash, sync.target.disconnect_others]
        with Reader(sync, self.tables[len(FIXED):]) as reader:
            for number in range(rounds):
                for fault in self.chance.sample(faults, len(faults)):
                    self.write(self.chance.randint(5, 25))
                    fault()
                    self.catch_up(reader)
                self.hold_back(reader, self.chance.choice(faults) if number % 2 else lambda: None)
                self.catch_up(reader)
            sync.identical(*self.tables)
            sync.streaming()
        print(f"{self.step} transactions; {reader.reads} reads saw {len(reader.steps)} of them")


class Reader(threading.Thread):
    def __init__(self, sync, altered):
        super().__init__(daemon=True)
        self.sync, self.altered = sync, altered
        self.reads, self.step, self.steps = 0, 0, set()
        self.error = None
        self.stopping = threading.Event()

    def read(self, cursor):
        begin = "begin isolation level repeatable read"
        tables = FIXED + self.altered
        try:
            # A rewritten table is empty to older snapshots, so lock it before taking one.
            cursor.execute(f"{begin}; lock {', '.join(self.altered)} in access share mode nowait")
        except psycopg2.errors.LockNotAvailable:
            cursor.execute(f"rollback; {begin}")
            tables = FIXED
        cursor.execute("select name, step, digest, 'shop.public.' || name = any(loading) "
                       "from sums, weir.sinks")
        rows = cursor.fetchall()
        step = rows[0][1]
        assert [row[1] for row in rows] == [step] * len(FIXED + self.altered), f"torn: {rows}"
        assert step >= self.step, f"transaction {step} follows {self.step}"
        for name, _, wanted, is_loading in rows:
            if name in FIXED or (name in tables and not is_loading):
                cursor.execute(f"select {digest(name)}")
                assert cursor.fetchone()[0] == wanted, f"{name} is wrong at transaction {step}"
        cursor.execute("commit")
        self.step = step
        self.steps.add(step)
        self.reads += 1

    def run(self):
        while not self.stopping.wait(0.02):
            session = None
            try:
                session = self.sync.target.connect()
                while not self.stopping.wait(0.01):
                    self.read(session.cursor())
            except Exception as error:
                # A crash of the target closes the session or prevents it.
                if session and not session.closed:
                    self.error = error
                    self.stopping.set()
            if session:
                session.close()

    def until(self, condition, what):
        self.sync.until(lambda: self.error or condition(), what)
        if self.error:
            raise self.error

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, kind, value, trace):
        self.stopping.set()
        self.join()
        if self.error and not kind:
            raise self.error


def run_on_one_process(sync, rounds):
    history = History(sync)
    sync.start(SINK, SOURCE)
    history.run(rounds, sync.crash_weir)
