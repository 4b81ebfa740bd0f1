"""Random histories of three tables and two streams, as records and as rows for PostgreSQL."""
import json
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone

START = datetime(2026, 3, 28, 22, 58, tzinfo=timezone.utc)
GRACE_SECONDS = 20


def moment(seconds):
    return (START + timedelta(seconds=seconds)).isoformat()


# Name: the kind for view_queries.py, the SQL type, the type in the header, and the values. Few
# values make many matches and ties. The floats have exact sums.
COLUMNS = {
    "id": ("int", "int", "i", range(8)),
    "k": ("int", "int", "i", range(3)),
    "n": ("int", "bigint", "l", [0, 1, 2, 3, -2, 300]),
    "m": ("numeric", "numeric", "M", [1, 1.0, 2, 2.5, -0.25, 10**40]),
    "s": ("text", "text", "s", ["", "a", "A", "ab", "b", "ä\"", "long" * 150]),
    "ok": ("bool", "boolean", "b", [True, False]),
    "f": ("float", "float8", "g", [0.0, -0.0, 1.0, 0.25, -2.5, 1024.5, "NaN", "Infinity"]),
    "t": ("time", "timestamptz", "z", [moment(each) for each in (0, 59.5, 60, 120, 84600, -2e9)]),
    "d": ("date", "date", "d", ["2026-03-28", "2026-03-29", "1960-01-01"]),
    "v": ("interval", "interval", "v", ["00:00:01", "00:00:02.5", "-00:00:03"]),
    "u": ("uuid", "uuid", "u", [f"{each}0000000-0000-0000-0000-000000000001" for each in "0af"]),
    "j": ("json", "jsonb", "J", [{"x": 1}, {"x": 1.0}, {"x": 2, "y": [None]}, {}, [], [1]]),
    "tags": ("array", "int[]", "[i", [[], [1], [1, 1], [2, None, 0]]),
    "e": ("enum", "level", "e(12)low,mid,high", ["low", "high"] * 5 + ["mid"]),
    # Equal values with several spellings. Only QueryMaker.spelled() compares them.
    "nick": (None, "citext", "C", ["ann", "Ann", "ANN", "bob", "Bob"]),
    "code": (None, "bpchar", "c", ["a", "a ", "a  ", "b"]),
    "span": (None, "interval", "v", ["1 day", "24:00:00", "30 days", "1 mon", "720:00:00"]),
}
TYPES = {name: column[2] for name, column in COLUMNS.items()}
KEYS = {"a": ["id"], "b": ["id"], "c": ["id", "k"]}
STREAMS = ["events", "more_events"]
DEFINITION = ", ".join(f"{name} {column[1]}" for name, column in COLUMNS.items())
SCHEMA = "CREATE EXTENSION citext; CREATE TYPE level AS ENUM ('low', 'mid', 'high');" + "".join(
    [f"CREATE TABLE {name} ({DEFINITION}, PRIMARY KEY ({', '.join(key)}));"
     for name, key in KEYS.items()] +
    # a_then has the rows of a at every step, for lookups.
    [f"CREATE TABLE {name} ({DEFINITION}, step int);" for name in [*STREAMS, "a_then"]])


@dataclass
class Step:
    records: list = field(default_factory=list)
    rows: dict = None   # per table of PostgreSQL, after the step
    times: dict = None  # per stream, the smallest time of its partitions, in seconds
    late: list = field(default_factory=list)  # (stream, key)


class History:
    def __init__(self, random):
        self.random = random
        self.topics = [*KEYS, *STREAMS]
        share = random.choice([0, 0.5, 1, 1])
        self.typed = [name for name in self.topics if random.random() < share]
        # The other tables have change events.
        self.compacted = [name for name in KEYS if name not in self.typed and random.random() < 0.5]
        self.tables = {name: {} for name in KEYS}
        self.appended = {name: [] for name in [*STREAMS, "a_then"]}
        self.times = {name: [-1e9, -1e9] for name in STREAMS}
        self.steps = []
        self.step = Step()
        self.events = 0
        # As before ALTER TABLE and ALTER TYPE.
        self.types = dict.fromkeys(self.typed, {**TYPES, "k": "h", "n": "i", "e": "e(8)low,high"})

    def row(self, required):
        return {name: self.random.choice(column[3])
                if name in required or self.random.random() < 0.85 else None
                for name, column in COLUMNS.items()}

    def write(self, topic, partition, key, value):
        if topic in self.typed and '"mid"' in json.dumps(value):
            self.types[topic] = TYPES
        self.step.records.append({
            "do": "write", "topic": topic, "partition": partition, "key": json.dumps(key),
            "value": value and json.dumps(value),
            "types": value and self.types.get(topic)})

    def store(self, table, key, row):
        """Without a row, deletes the key. No event has the old row."""
        members = dict(zip(KEYS[table], key))
        existed = self.tables[table].pop(key, None)
        if row:
            self.tables[table][key] = row
        event = {"before": None if row else {**dict.fromkeys(COLUMNS), **members}, "after": row,
                 "source": {},
                 "op": self.random.choice("uuur" if existed else "cr") if row else "d"}
        if event["op"] == "u" and row["s"] == existed["s"] and len(row["s"] or "") > 100:
            event["after"] = {**row, "s": "__debezium_unavailable_value"}
        self.write(table, key[0] % 2, members, row if table in self.compacted else event)
        if not row and self.random.random() < 0.5:
            self.write(table, key[0] % 2, members, None)

    def change(self, table):
        row, rows = self.row(KEYS[table]), self.tables[table]
        if rows and self.random.random() < 0.25 + len(rows) / 12:
            key = self.random.choice(list(rows))
            if self.random.random() < 0.25:
                self.store(table, key, None)
                return
            changed = self.random.sample(list(COLUMNS), self.random.choice([0, 1, 3, 8]))
            row = {**rows[key], **{name: row[name] for name in changed}}
            if row["m"] in (1, 2):
                row["m"] = self.random.choice([int, float])(row["m"])  # equal, with another scale
            if key != tuple(row[name] for name in KEYS[table]):
                self.store(table, key, None)
        self.store(table, tuple(row[name] for name in KEYS[table]), row)

    def add_event(self, stream, is_late):
        """An event is either within the grace of its partition, or behind all open windows."""
        partition = self.random.randrange(2)
        newest = self.times[stream][partition]
        gap = self.random.choice([-GRACE_SECONDS, -10, -5, 0, 5, 5, 10, 15, 30, 60])
        seconds = -1000 if is_late else (0 if newest < -1000 else newest) + gap
        self.times[stream][partition] = max(newest, seconds)
        self.events += 1
        row = {**self.row([]), "id": self.events, "t": moment(seconds)}
        self.write(stream, partition, {"id": self.events}, row)
        if is_late:
            self.step.late.append((stream, self.step.records[-1]["key"]))
        else:
            self.appended[stream].append({**row, "step": len(self.steps)})

    def end_step(self):
        self.step.rows = {name: list(rows.values()) for name, rows in self.tables.items()}
        self.step.rows.update({name: list(rows) for name, rows in self.appended.items()})
        self.step.times = {name: min(times) for name, times in self.times.items()}
        self.steps.append(self.step)
        self.step = Step()

    def of_tables(self):
        """Some tables start late. The last step empties all of them."""
        starts = {name: self.random.choice([0, 0, 0, 1, 3]) for name in KEYS}
        for index in range(11):
            for name, start in starts.items():
                count = 6 if index == start else self.random.choice([0, 0, 1, 1, 3, 6])
                for _ in range(count if index >= start else 0):
                    self.change(name)
            self.end_step()
        for name, rows in self.tables.items():
            for key in list(rows):
                self.store(name, key, None)
        self.end_step()
        return self

    def of_streams(self, has_late):
        # A changed type causes a rebuild, which would repeat the lookups.
        self.types = dict.fromkeys(self.typed, TYPES)
        for index in range(10):
            for _ in range(self.random.randrange(3) if index else 6):
                self.change("a")
            self.appended["a_then"] += [{**row, "step": index} for row in self.tables["a"].values()]
            has_watermark = index and min(self.steps[-1].times.values()) > -1000
            for _ in range(self.random.choice([0, 1, 4, 8, 12])):
                self.add_event(self.random.choice(STREAMS),
                               has_late and has_watermark and self.random.random() < 0.1)
            self.end_step()
        return self
