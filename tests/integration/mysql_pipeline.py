"""Scenarios of the MySQL source. Each gets a `Shop`: an empty database `shop`, a Postgres database
for its copy, and a pipeline. They run on each server of mysql_server.versions()."""
import contextlib
import itertools
import json
import sys

import sync_pair
from mysql_server import PASSWORD, MySql, execute, versions
from node import wait_for
from postgres_capture import component
from reading import read_to_end
from sync_pair import EVOLVING, SECONDS
from sync_values import identifier
from views_pipeline import Views, parse

ITEMS = """create table items(id int primary key, n int, s varchar(20));
    insert into items values (1, 10, 'a'), (2, 20, 'b'), (3, 30, null);"""
# With OR instead of IF, MySQL would take the lock while it plans the query.
GATE = "if(id <= 250, true, get_lock('gate', 3600) and release_lock('gate'))"
FAMILY = """create table parents(id int primary key); insert into parents values (1), (2), (3);
    create table children(id int primary key, parent int, constraint belongs foreign key (parent)
        references parents(id) on delete cascade on update set null);
    insert into children values (1, 1), (2, 1), (3, 2), (4, 3);"""
SWAP = """insert ignore into _items_gho select * from items;
    rename table items to _items_del, _items_gho to items; drop table _items_del"""


def logs_cascades(shop):
    version = shop.source("select version()")[0][0].split(".")
    return not shop.server.is_mariadb and (int(version[0]), int(version[1])) >= (9, 6)


def binlog_end(shop):
    status = "master" if shop.server.version in ("mariadb", "8.0") else "binary log"
    file, offset = shop.source(f"show {status} status")[0][:2]
    return [{"partition": {"server": "shop"}, "offset": {"file": file, "pos": offset}}]


def take_over(shop, tables, backlog, options=None):
    """Starts the source at an offset between these statements, as after Debezium."""
    shop.source(tables)
    shop.capture = {"format": "debezium", "start_offsets": json.dumps(binlog_end(shop))}
    shop.capture |= options or {}
    shop.source(backlog)
    shop.run()
    shop.settle()


def stop_at_offset(shop):
    shop.settle()
    shop.weir.ask("PUT", "/connectors/shop/stop")
    shop.until(lambda: shop.weir.state("shop") == "STOPPED", "the stop")
    return json.loads(shop.weir.page("/connectors/shop/offsets"))["offsets"][0]


def resume_at(shop, offsets):
    shop.weir.ask("PATCH", "/connectors/shop/offsets", {"offsets": offsets})
    shop.weir.ask("PUT", "/connectors/shop/resume")


def return_to(shop, offsets):
    """Moves the running source to earlier offsets, and waits until it has caught up."""
    stop_at_offset(shop)
    resume_at(shop, offsets)
    shop.settle()


def only_on(*wanted):
    """Restricts a scenario to these versions."""
    def restrict(function):
        function.versions = wanted
        return function
    return restrict


mysql_only = only_on("8.0", "8.4", "9")


def numbers(count):
    """A table with the column `g`, from 1 to `count`."""
    digit = "(" + " union all ".join(f"select {each} as d" for each in range(10)) + ")"
    places = range(len(str(count - 1)))
    number = " + ".join(f"{10 ** each} * t{each}.d" for each in places) + " + 1"
    tables = ", ".join(f"{digit} t{each}" for each in places)
    return f"(select {number} as g from {tables} where {number} <= {count}) numbers"


class Database:
    """Calling it runs statements in one lasting session, and returns the rows of the last."""

    def __init__(self, server):
        self.server, self.session = server, None

    def create(self):
        self.server.sql("drop database if exists shop; create database shop;"
                        "create table shop.marks(id int primary key)")
        return self

    def connect(self):
        return self.server.connect("shop")

    def __call__(self, text):
        self.session = self.session or self.connect()
        return execute(self.session, text)

    def columns(self, table):
        return [name for name, in self(f"""select column_name from information_schema.columns
            where table_schema = 'shop' and table_name = '{table}' order by ordinal_position""")]

    def close(self):
        if self.session:
            self.session.close()
        self.session = None


class Shop(Views):
    """The source is named `shop`, and `capture` has its options. The sink is named `copy`."""
    server = None

    def __init__(self, servers, name):
        super().__init__(servers, name)
        self.source.close()
        self.source = Database(self.server).create()
        self.cleanup = contextlib.ExitStack()
        self.mark_ids = itertools.count(1)

    def add_server(self, *options):
        return self.cleanup.enter_context(MySql(self.server.version, *options))

    def use_own_server(self, *options):
        """For a scenario that stops or reconfigures the server."""
        self.use(self.add_server(*options))
        self.source.create()
        return self.server

    def use(self, server):
        self.source.close()
        self.server, self.source = server, Database(server)

    def text(self):
        source = component("source", "shop", {
            "dsn": self.server.dsn(), "format": "exact", "retry.backoff": "20ms..200ms",
            **self.capture}, "mysql")
        return source + "".join(each.text() for each in self.views.values()) + self.more

    def start_copy(self, *tables, **sink):
        """Starts the pipeline with the sink, and waits until these tables are copied."""
        self.more = self.sink("copy", {**EVOLVING, **sink})
        self.run()
        self.equal(*tables)
        self.streaming()

    def equal(self, *tables):
        """Waits until the copies have the same rows and the same column names."""
        for table in tables:
            names = self.source.columns(table)
            rows = self.source(f"select `{'`, `'.join(names)}` from `{table}`")
            self.expect(f"select {', '.join(map(identifier, names))} from shop.{identifier(table)}",
                        *rows)
            self.expect(f"""select column_name from information_schema.columns
                where table_schema = 'shop' and table_name = '{table}'""", *names)

    def answer(self, view, where="true"):
        with self.source.connect() as session, session.cursor() as cursor:
            cursor.execute(f"select * from ({view.oracle or view.sql}) answer where {where}")
            return [dict(zip((each[0] for each in cursor.description), row)) for row in cursor]

    def mark(self):
        """Commits a row, and returns a condition that holds once it is in its topic."""
        number = next(self.mark_ids)
        self.server.sql(f"insert into shop.marks values ({number})")
        reader = self.cleanup.enter_context(self.weir.reader(topics={"shop.shop.marks"}))
        return lambda: any(json.loads(each.key() or "null") == {"id": number}
                           for each in reader.poll())

    def settle(self):
        """Waits until the topics have all transactions that the server has committed."""
        self.until(self.mark(), "the source has caught up")

    def await_events(self, table, count, seconds=SECONDS):
        with self.weir.reader(topics={f"shop.shop.{table}"}, keep=False) as reader:
            self.until(lambda: reader.poll() is not None and reader.count >= count,
                       f"{count} events of {table}", seconds)

    def events(self, table, ops="rcudt"):
        """The committed events of a table, without tombstones and definitions."""
        values = (parse(each.value()) for each in read_to_end(
            self.weir.address, f"shop.shop.{table}", 1, fetch_wait_max_ms=10,
            auto_offset_reset="earliest") if each.value())
        return [each for each in values if each.get("op", "-") in ops]

    def ids(self, table, ops="rc"):
        return [int(each["after"]["id"]) for each in self.events(table, ops)]

    def source_problems(self):
        found = json.loads(self.weir.page("/health")).get("problems", [])
        return "\n".join(each for each in found if "source.shop" in each)

    def reports(self, *words):
        """Waits for a problem of the source that has all the words."""
        def is_reported():
            problems = self.source_problems()
            return problems and all(each in problems for each in words)
        try:
            self.until(is_reported, f"a problem with {words}")
        except AssertionError as error:
            raise AssertionError(f"{error}; found: {self.source_problems()}") from None

    def stops(self, *words):
        wait_for(lambda: self.weir.alive() and self.weir.state("shop") == "FAILED", SECONDS,
                 "the source fails")
        trace = self.weir.trace("shop")
        assert all(each.lower() in trace.lower() for each in words), (words, trace)

    def restart(self):
        self.weir.stop()
        self.run()

    def after_backlog(self, statements, *tables):
        """Copies the tables, runs the statements while Weir is stopped, and compares again."""
        self.start_copy(*tables)
        self.settle()
        self.weir.stop()
        self.source(statements)
        self.run()
        self.settle()
        self.equal(*tables)

    def drop_slots(self):
        """MySQL has none."""

    def __exit__(self, kind, value, trace):
        log = self.weir.log() if self.weir.process else ""
        with self.cleanup:
            super().__exit__(kind, value, trace)
        Shop.server.disconnect("weir")
        Shop.server.disconnect("root")
        assert PASSWORD not in log, "the log has the password"


def main():
    failed = []
    for version in versions():
        print(f"on {version}", flush=True)
        functions = [each for each in sync_pair.selected()
                     if version in getattr(each, "versions", [version])]
        with MySql(version) as Shop.server:
            failed += [f"{name} ({version})" for name in sync_pair.run(functions, fixture=Shop)]
    if failed:
        sys.exit("failed: " + ", ".join(failed))
