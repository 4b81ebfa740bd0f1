"""Goal: after every step, the output of stateful SQL equals PostgreSQL's result, and has no
needless record. Method: each seed makes a history of changes and some random queries. view_driver
runs them with saves, crashes and edits of the SQL in between.

views_differential_test.py [SEEDS [FIRST]]; --keep DIRECTORY stores the input of failed cases."""
import argparse
import json
import os
import re
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from random import Random

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../integration"))
from postgres_server import Postgres
from tier import FULL
from view_analytics import AnalyticQueryMaker
from view_inputs import GRACE_SECONDS, SCHEMA, START, STREAMS, History, moment
from view_queries import FUNCTIONS, QueryMaker, for_postgres, for_weir, idioms
from view_stream_queries import StreamQueryMaker

CASES_PER_SEED = 14
ANALYTIC_CASES_PER_SEED = 10
SHOWN = 8
# The clock of each step of a history of tables, in seconds. It passes the times of the rows.
CLOCKS = [-100, 0, 0, 30, 60, 90, 121, 180, 84600, 84660, 90000, 200000]
MADE_KEY = re.compile(r"r[0-9a-f]{32}(-\d+)?")
TIME = re.compile(r"\d{4}-\d\d-\d\dT")
DECODER = json.JSONDecoder(parse_float=Decimal)


def comparable(value):
    """Hashable, and without the differences in spelling of equal numbers and times."""
    if isinstance(value, dict):
        return frozenset((name, comparable(each)) for name, each in value.items())
    if isinstance(value, list):
        return tuple(map(comparable, value))
    if isinstance(value, str) and TIME.match(value):
        return datetime.fromisoformat(value).isoformat()
    return str(value) if isinstance(value, bool) else value


def parsed(text):
    return comparable(DECODER.decode(text))


@dataclass
class Case:
    queries: dict  # the index of each step that is published: its query
    is_query: bool = False
    has_clock: bool = False
    expected: dict = field(default_factory=dict)  # index: (rows, rows with an error)


def streams_of(query):
    return [name for name in STREAMS if re.search(rf"\b{name}\b", query.sql)]


def edited(random, count, make):
    queries = {0: make()}
    for index in range(1, count):
        queries[index] = make() if random.random() < 0.2 else queries[index - 1]
    # Back to the first SQL, whose columns may no longer be stored.
    return Case({**queries, count - 2: queries[0], count - 1: queries[0]})


def table_case(random, history):
    def maker():
        return QueryMaker(random, history.typed)
    count, form = len(history.steps), random.random()
    if form < 0.15:
        return Case({random.randrange(count): maker().query()}, is_query=True)
    if form < 0.3:
        return edited(random, count, lambda: maker().view())
    query = (maker().failing_view() if form < 0.42 else
             maker().guarded_view() if form < 0.55 else maker().view())
    return Case(dict.fromkeys(range(random.choice([0, 0, 4]), count), query))


def analytic_case(random, history):
    count, form = len(history.steps), random.random()
    has_clock = form > 0.8

    def maker():
        return AnalyticQueryMaker(random, history.typed, has_clock)
    if form < 0.15:
        return Case({random.randrange(count): maker().query()}, is_query=True)
    if form < 0.25:
        return edited(random, count, lambda: maker().view())
    return Case(dict.fromkeys(range(random.choice([0, 0, 4]), count), maker().view()),
                has_clock=has_clock)


def stream_case(random, history):
    def maker():
        return StreamQueryMaker(random, history.typed)
    count, form = len(history.steps), random.random()
    if form < 0.4 or any(step.late for step in history.steps):
        return Case(dict.fromkeys(range(count), maker().timed()))
    if form < 0.55:
        return Case({count - 1: maker().query()}, is_query=True)
    if form < 0.65:
        return edited(random, count, lambda: maker().as_table(may_look_up=False))
    return Case(dict.fromkeys(range(count), maker().untimed()))


def ask_postgres(cursor, history, cases):
    prepared, loaded = {}, {}

    def rows_of(sql, watermark):
        if sql not in prepared:
            prepared[sql] = f"p{len(prepared)}"
            cursor.execute(f"PREPARE {prepared[sql]} (timestamptz) AS "
                           f"SELECT to_json(q)::text FROM ({for_postgres(sql)}) q")
        cursor.execute(f"EXECUTE {prepared[sql]} (%s)", [watermark])
        return [parsed(text) for text, in cursor]

    cursor.execute(f"DEALLOCATE ALL; TRUNCATE {', '.join(history.steps[0].rows)}")
    for index, step in enumerate(history.steps):
        for name, rows in step.rows.items():
            if repr(rows) != repr(loaded.get(name, [])):
                cursor.execute(f"DELETE FROM {name}; INSERT INTO {name} SELECT * FROM "
                               f"json_populate_recordset(NULL::{name}, %s)", [json.dumps(rows)])
        loaded = step.rows
        for case in cases:
            if query := case.queries.get(index):
                time = min((step.times[name] for name in streams_of(query)), default=0)
                mark = "infinity" if step is history.steps[-1] else moment(time - GRACE_SECONDS)
                mark = moment(CLOCKS[index]) if case.has_clock else mark
                case.expected[index] = (rows_of(query.sql, mark),
                                        len(rows_of(query.failing, mark)) if query.failing else 0)


def commands_of(random, history, case):
    commands, running, prefix = [], None, "t"
    unrest = 0 if case.is_query else random.choice([0, 0.2, 0.6])
    for index, step in enumerate(history.steps):
        commands += step.records
        if not (query := case.queries.get(index)):
            continue
        # Other aliases cause a rebuild that must change nothing, unless it repeats lookups.
        if random.random() < unrest / 3 and (query.is_stream or "a_then" not in query.sql):
            prefix += "t"
        sql = re.sub(r"\bt(?=\d)", prefix, for_weir(query.sql))
        start = {"do": "open", "sql": sql, "is_query": case.is_query,
                 "cache_bytes": random.choice([None, None, 0, 1000, 5000]),
                 "is_tolerant": query.is_tolerant, "grace_us": GRACE_SECONDS * 10**6,
                 "emits_once": query.emits_once and not case.is_query,
                 "safe_points": random.randrange(4), "lag": random.choice([0, 5, 1000, -1000]),
                 "topics": {name: name in history.compacted for name in history.topics}}
        if sql != running:
            commands.append(start)
        running = sql
        while random.random() < unrest:
            commands.append({"do": "read", "count": random.randrange(8),
                             "safe_points": random.randrange(4)})
            commands += random.choice([[{"do": "save"}], [{"do": "save"}, start], [start]])
        commands.append({"do": "publish", "is_last": case.is_query or step is history.steps[-1]})
        if case.has_clock:
            commands[-1]["now_us"] = (int(START.timestamp()) + CLOCKS[index]) * 10**6
    return commands


def compact(published, records, query):
    assert len(dict(records)) == len(records), f"two records for one key: {records}"
    for key, value in records:
        assert published.get(key) != value, f"a needless record: {key} {value}"
        assert not (query.emits_once and key in published), f"a final row changes: {key}"
        if value is None:
            del published[key]
        else:
            published[key] = value
            if MADE_KEY.fullmatch(key):
                assert not query.has_own_key, "the selected key is not used"
                continue
            assert "_key" in query.sql or parsed(key) <= parsed(value), f"wrong key: {key} {value}"
            assert not query.key or set(json.loads(key)) == query.key, f"wrong key: {key}"
    if "_key" not in query.sql:
        keys = [each for each in published if not MADE_KEY.fullmatch(each)]
        assert len(set(map(parsed, keys))) == len(keys), "equal keys differ in bytes"
    if query.emits_once:
        ends = [dict(parsed(value))["window_end"] for value in published.values()]
        assert ends == sorted(ends), "final rows are out of order"


def check_rows(found, wanted, query):
    def shown(rows):
        return [dict(sorted(each)) for each in rows.elements()][:3]
    ours, theirs = Counter(found), Counter(wanted)
    assert ours == theirs, (f"the rows differ:\n    only Weir      {shown(ours - theirs)}"
                            f"\n    only Postgres  {shown(theirs - ours)}")
    assert found == wanted or not query.is_sorted, "the order differs"


def check_state(state, query):
    """At the end, the tables are empty or the windows are closed. A total keeps its row."""
    if query.is_timed:
        left = {name for name in state if not name.startswith(("table", "lookup"))}
    else:
        left = set() if streams_of(query) or query.has_total else set(state)
    # The rows of an output that an edit has dropped stay, so that the edit can be undone.
    kept = {"offsets"} if "INTO other" in query.sql else {"offsets", "output other"}
    assert not left - kept, f"state is left: {state}"


def check_step(case, index, step, reply, published):
    assert isinstance(reply, dict), reply
    query, records = case.queries[index], reply["records"]
    wanted, failing = case.expected[index]
    if failing and not query.is_tolerant:
        assert reply["blocked"] and not records, "an error does not hold the results back"
        return
    assert not reply["blocked"], f"blocked: {reply['blocked']}"
    before = case.expected.get(index - 1, (None, 0))[1]
    assert int(failing and not before) <= reply["errors"] <= (
        0 if before and not step.records else failing), f"wrong dead letters: {reply['errors']}"
    late = {key for stream, key in step.late if stream in streams_of(query)}
    # A late record that WHERE or a lookup rejects need not be reported.
    may_reject = re.search(r"(?<!\()WHERE|JOIN", for_weir(query.sql))
    assert (set(reply["late"]) <= late if may_reject else set(reply["late"]) == late), \
        f"wrong late records: {reply['late']} instead of {late}"
    if case.is_query or query.is_stream:
        for key, value in records:
            assert value and (case.is_query or parsed(key) <= parsed(value)), f"wrong key: {key}"
            published[len(published)] = value
    else:
        compact(published, records, query)
    check_rows(list(map(parsed, published.values())), wanted, query)


def failure_of(history, case, commands):
    """The reason, the step and the SQL; nothing if the case passes."""
    done = subprocess.run([os.environ["WEIR_VIEW_DRIVER"]], input=json.dumps(commands), text=True,
                          capture_output=True, timeout=120, check=False)
    crash = f"exit {done.returncode} {done.stderr}"
    replies = [crash] if done.returncode else json.loads(done.stdout)
    published = {}
    for (index, query), reply in zip(case.queries.items(), replies, strict=True):
        try:
            check_step(case, index, history.steps[index], reply, published)
            if reply is replies[-1] and not case.is_query:
                check_state(reply["state"], query)
        except AssertionError as error:
            return str(error).replace("long" * 150, "long..."), index, for_weir(query.sql)
    return None


def run_seed(cursor, seed, keep, totals):
    random = Random(seed)
    has_streams = seed % 3 == 0
    empty = History(random)
    history = empty.of_streams(has_late=seed % 9 == 0) if has_streams else empty.of_tables()
    cases = [(stream_case if has_streams else table_case)(random, history)
             for _ in range(CASES_PER_SEED)]
    cases += [analytic_case(random, history)
              for _ in range(0 if has_streams else ANALYTIC_CASES_PER_SEED)]
    for query in [] if has_streams else idioms(seed):
        cases.append(Case(dict.fromkeys(range(len(history.steps)), query)))
    ask_postgres(cursor, history, cases)
    for number, case in enumerate(cases):
        commands = commands_of(random, history, case)
        totals.update(cases=1, steps=len(case.expected),
                      filled=sum(bool(rows) for rows, _ in case.expected.values()))
        if failure := failure_of(history, case, commands):
            yield *failure, f"seed {seed}, case {number}, typed {history.typed}"
            if keep:
                with open(f"{keep}/{seed}-{number}.json", "w", encoding="utf-8") as out:
                    json.dump(commands, out)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("seeds", type=int, nargs="?", default=500 if FULL else 24)
    parser.add_argument("first", type=int, nargs="?", default=1)
    parser.add_argument("--keep")
    options = parser.parse_args()
    server = Postgres(jit="off", plan_cache_mode="force_generic_plan").start()
    failures, totals = [], Counter()
    with server.connect().cursor() as cursor:
        cursor.execute(SCHEMA + FUNCTIONS)
        for seed in range(options.first, options.first + options.seeds):
            failures += run_seed(cursor, seed, options.keep, totals)
    server.close()
    print(f"{totals['cases']} cases with {totals['steps']} steps, {totals['filled']} of them with "
          f"rows: {len(failures)} cases fail")
    kinds = {}
    for failure in sorted(failures, key=lambda each: len(each[2])):
        kinds.setdefault(re.sub(r"\d+", "", failure[0])[:16], {}).setdefault(failure[2], failure)
    for alike in list(kinds.values())[:SHOWN]:
        for reason, index, sql, name in list(alike.values())[:3]:
            print(f"{name}, step {index} (one of {len(alike)})\n  {sql}\n  {reason[:900]}")
    assert not failures
    assert totals["filled"] > totals["steps"] / 3, "too few results have rows"


if __name__ == "__main__":
    main()
