"""Goal: random migrations never leave a copy different from its source in silence. Method: each
family of tables has its own sink. In the end, its copy equals the source by plain SQL, or /health
has a problem about it; and `weir verify` exits with 0 only for an equal copy.

WEIR_SEED selects the migrations, and WEIR_FAMILIES the families, with commas between."""
import collections
import contextlib
import json
import os
import random
import re

import psycopg2

from node import wait_for
from pipeline_process import weir
from sync_pair import LARGE, SECONDS, full_scenario, main
from sync_random_families import FAMILIES, draw
from sync_values import identifier

SEED = int(os.environ.get("WEIR_SEED", "1"))
KINDS = os.environ.get("WEIR_FAMILIES", ",".join(FAMILIES)).split(",")
SCHEMAS = 3 * len(FAMILIES)
MIGRATIONS = 9
TABLES = """select oid::regclass::text from pg_class
    where relkind in ('r', 'p') and relnamespace = to_regnamespace('{0}')"""
STRUCTURE = """with own as (select oid from pg_class
        where relkind in ('r', 'p') and relnamespace = to_regnamespace('{0}'))
    select indrelid::regclass::text,
           concat(indisunique, substring(pg_get_indexdef(indexrelid) from ' USING .*'))
        from pg_index where indrelid in (table own)
    union select conrelid::regclass::text, replace(pg_get_constraintdef(oid), ' NOT VALID', '')
        from pg_constraint where conrelid in (table own) and contype in ('c', 'f')
    union select attrelid::regclass::text, concat_ws(' ', attname, attnotnull, attgenerated,
                 case when typtype = 'e' or typcategory = 'A' then typcategory::text
                      else format_type(atttypid, atttypmod) end, attcollation)
        from pg_attribute join pg_type on pg_type.oid = atttypid
        where attrelid in (table own) and attnum > 0
    union select conrelid::regclass::text, conname::text
        from pg_constraint where conrelid in (table own) and contype = 'p'
    union select inhrelid::regclass::text, inhparent::regclass::text
        from pg_inherits where inhrelid in (table own)"""


class Copy:
    """One family in a schema, and the sink of the same name."""

    def __init__(self, sync, name, kind):
        self.sync, self.name, self.kind = sync, name, kind
        self.history = []
        sync.source(f"create schema {name}")
        assert self.run(FAMILIES[kind].tables)

    def run(self, sql):
        try:
            self.sync.source(f"set search_path = {self.name}")
            self.sync.source(sql)
        except psycopg2.Error as error:
            assert not isinstance(error, psycopg2.errors.SyntaxError) or "INSERT" in str(error), sql
            return False
        finally:
            self.sync.source("set search_path = public")
        self.history.append(sql)
        return True

    def migrate(self, generator):
        while not self.run(draw(FAMILIES[self.kind], generator, 1000 + len(self.history))):
            pass

    def compare(self, query):
        wanted = collections.Counter(self.sync.source(query))
        try:
            found = collections.Counter(self.sync.target(query))
        except psycopg2.Error as error:
            return str(error).splitlines()[0]
        if found == wanted:
            return ""
        return f"missing {list(wanted - found)!s:.400}, unexpected {list(found - wanted)!s:.400}"

    def row_difference(self):
        for table, in self.sync.source(TABLES.format(self.name)):
            columns = ", ".join(map(identifier, self.sync.source.columns(table)))
            rows = f"select row({columns})::text from {table}"
            if found := self.compare(f"select left(r, 40), md5(r) from ({rows}) rows(r)"):
                return f"{table}: {found}"
        return ""

    def difference(self):
        return self.row_difference() or self.compare(STRUCTURE.format(self.name))

    def problems(self):
        listed = json.loads(self.sync.weir.page("/health")).get("problems", [])
        return [each for each in listed if re.search(rf"\b{self.name}\b", each)]

    def report(self, verdict):
        changes = re.findall(rf"\.{self.name}-0: changed the target: (.*)", self.sync.weir.log())
        return "\n    ".join([f"{self.name} ({self.kind}, seed {SEED}): {verdict}", *self.history,
                              *("target: " + each for each in changes[-40:])])


def begin(sync):
    sync.source(LARGE)
    copies = [Copy(sync, f"f{at}", KINDS[at % len(KINDS)]) for at in range(SCHEMAS)]
    options = {"schema.evolution": "mirror", "triggers": "skip"}
    sync.source("create table marks(id serial primary key)")
    sync.start({"from": ["shop.public.marks"]}, more="".join(
        sync.sink(each.name, {**options, "from": [f"shop.{each.name}.*"]}) for each in copies))
    sync.until(lambda: not any(each.difference() for each in copies), "the first load")
    return copies


def catch_up(sync, change=""):
    sync.apply("marks", change + "insert into marks default values")


def maybe_catch_up(sync, generator):
    """A rewrite makes the source survey the catalog."""
    change = generator.choice([None, None, "", "alter table marks alter id type int using id + 0;"])
    if change is not None:
        catch_up(sync, change)


def judge(sync, copies):
    catch_up(sync)
    with contextlib.suppress(AssertionError):
        wait_for(lambda: all(each.problems() for each in copies if each.difference()), SECONDS, "")
    faults = []
    for each in filter(Copy.difference, copies):
        if problems := each.problems():
            print(each.report(f"has the problem {problems[0]:.700}"))
        else:
            faults.append(each.report(f"differs in silence: {each.difference()}"))
        status = weir("verify", each.name, "--file", sync.weir.file, "--wait", "1s").returncode
        if status == 0 and each.row_difference():
            faults.append(each.report("differs, but `weir verify` exits with 0"))
    assert not faults, "\n".join(faults)


def migrate(copies, between=lambda generator: None):
    generator = random.Random(SEED)
    for _ in range(MIGRATIONS):
        for each in copies:
            each.migrate(generator)
        between(generator)


@full_scenario
def while_weir_is_down(sync):
    """The source reads old changes beside the newest catalog."""
    copies = begin(sync)
    sync.weir.kill()
    migrate(copies)
    sync.weir.start()
    judge(sync, copies)


@full_scenario
def while_weir_runs(sync):
    """The waits decide which migrations the source's survey of the catalog sees together."""
    copies = begin(sync)
    migrate(copies, lambda generator: maybe_catch_up(sync, generator))
    judge(sync, copies)


@full_scenario
def while_weir_crashes(sync):
    """A crash may come between a definition and its truncate or back-fill."""
    def crash(generator):
        maybe_catch_up(sync, generator)
        if generator.random() < 0.6:
            sync.crash_weir()
    copies = begin(sync)
    migrate(copies, crash)
    judge(sync, copies)


@full_scenario
def after_a_reset(sync):
    """The sinks repeat the old changes in tables that have the newest schema."""
    copies = begin(sync)
    migrate(copies, lambda generator: maybe_catch_up(sync, generator))
    judge(sync, copies)
    for each in copies:
        weir("reset", each.name, "--file", sync.weir.file, "--yes").check_returncode()
    judge(sync, copies)


if __name__ == "__main__":
    main()
