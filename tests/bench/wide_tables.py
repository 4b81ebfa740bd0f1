"""The wide workload of sync.py: 50 tables of 30 mixed columns, and transactions of one to ten rows.
Values come from hashes and transactions from a seed, so every system gets the same ones."""
import contextlib
import itertools
import random

TABLES = [f"wide_{number:02}" for number in range(50)]
SAMPLE_COUNT = 10_007  # rows of the table `samples`, from which all values are copied
TIME = "timestamptz '2025-01-01 00:00Z' + {n} * interval '29.001 ms'"
# Name, type and value. {n} stands for a number below 2^31, and {hex} for 32 hexadecimal digits.
COLUMNS = [
    ("customer_id", "bigint", "{n} % 1000000"),
    ("account_id", "bigint", "{n} * 4001"),
    ("quantity", "int", "{n} % 500"),
    ("revision", "int", "{n} % 40"),
    ("region_id", "int", "{n} % 3000"),
    ("priority", "smallint", "{n} % 5"),
    ("price", "numeric(12,2)", "{n} % 10000000 / 100.0"),
    ("tax", "numeric(12,2)", "{n} % 100000 / 100.0"),
    ("rate", "numeric", "round({n} / 1e9, 6)"),
    ("weight", "real", "{n} % 100000 / 8.0"),
    ("latitude", "double precision", "{n}::float8 / 23860930"),
    ("longitude", "double precision", "{n}::float8 / -11930465"),
    ("is_active", "boolean", "{n} % 10 > 0"),
    ("is_paid", "boolean", "{n} % 2 = 0"),
    ("public_id", "uuid", "{hex}"),
    ("request_id", "uuid", "{hex}"),
    ("created_at", "timestamptz", TIME),
    ("updated_at", "timestamptz", TIME),
    ("shipped_at", "timestamp", TIME),
    ("due_on", "date", "date '2025-01-01' + ({n} % 1000)::int"),
    ("status", "varchar(16)", "(array['open', 'paid', 'shipped', 'cancelled'])[{n} % 4 + 1]"),
    ("currency", "varchar(3)", "(array['EUR', 'USD', 'JPY'])[{n} % 3 + 1]"),
    ("email", "varchar(255)", "left({hex}, 12) || '@shop.test'"),
    ("name", "text", "(array['Ann ', 'Zoë ', 'José ', 'Li '])[{n} % 4 + 1] || left({hex}, 9)"),
    ("street", "text", "{n} % 900 || ' ' || left({hex}, 10) || ' Street'"),
    ("note", "text", "repeat('Leave it at the door. ', ({n} % 8)::int) || E'\"Thanks\"\\n'"),
    ("tags", "text[]", "array['shop', left({hex}, 6)]"),
    ("attributes", "jsonb", """jsonb_build_object('color', left({hex}, 6), 'size', {n} % 50,
        'gift', {n} % 2 = 0, 'box', jsonb_build_object('w', {n} % 90, 'h', {n} % 70))"""),
    ("history", "jsonb", """jsonb_build_array(jsonb_build_object('by', left({hex}, 8), 'n', {n}),
        jsonb_build_object('by', right({hex}, 8), 'n', null))"""),
]
NULLABLE = {"region_id", "tax", "latitude", "request_id", "shipped_at", "due_on", "note", "history"}
UPDATED = "quantity, revision, price, status, updated_at, attributes"
NAMES = ", ".join(name for name, _, _ in COLUMNS)


def samples_sql():
    """A nullable column is null in three of ten rows."""
    cells = []
    for name, kind, value in COLUMNS:
        number = f"(hashtext(g || '{name}')::bigint & 2147483647)"
        digits = f"md5(g || '{name}')"
        cell = f"({value.format(n=number, hex=digits)})::{kind}"
        if name in NULLABLE:
            cell = f"case when {number} / 1000 % 10 >= 3 then {cell} end"
        cells.append(f"{cell} as {name}")
    return f"""create table samples as select g as sample, {", ".join(cells)}
        from generate_series(0, {SAMPLE_COUNT - 1}) g;
        alter table samples add primary key (sample); analyze samples"""


def tables_sql():
    """Each table has its own order of columns."""
    return "".join(
        f"create table {table}(id bigint primary key, " + ", ".join(
            f"{name} {kind}" for name, kind, _ in random.Random(table).sample(COLUMNS, len(COLUMNS))
        ) + ");" for table in TABLES)


def transactions(rows_per_table, count):
    """Yields lists of (operation, table, id, sample), with `count` items in all: 40 % inserts,
    55 % updates and 5 % deletes. Each changes one row. The last one inserts the id 0."""
    generator = random.Random(1)
    ids = {table: list(range(1, rows_per_table + 1)) for table in TABLES}
    unused_ids = itertools.count(rows_per_table + 1)

    def change():
        table, share = generator.choice(TABLES), generator.random()
        present, sample = ids[table], generator.randrange(SAMPLE_COUNT)
        if share < 0.4 or not present:
            present.append(next(unused_ids))
            return "insert", table, present[-1], sample
        place = generator.randrange(len(present))
        if share < 0.95:
            return "update", table, present[place], sample
        return "delete", table, present.pop(place), sample

    left = count - 1
    while left > 0:
        size = min(left, generator.randint(1, 10))
        left -= size
        yield [change() for _ in range(size)]
    yield [("insert", TABLES[-1], 0, 0)]


class Wide:
    """A workload as sync.py uses it; `Accounts` there describes the members."""
    prefix, tables, has_latency = "wide ", TABLES, False

    def __init__(self, bench):
        self.source, self.target = bench.source, bench.target
        self.rows_per_table = bench.options.wide_rows // len(TABLES)
        self.rows, self.changes = self.rows_per_table * len(TABLES), bench.options.wide_changes
        self.last_loaded = f"select id from {TABLES[-1]} where id = {self.rows_per_table}"
        self.last_changed = f"select id from {TABLES[-1]} where id = 0"

    def create(self):
        self.source(samples_sql())
        for each in (self.source, self.target):
            each(tables_sql())
        for number, table in enumerate(TABLES):
            self.source(f"""insert into {table}(id, {NAMES}) select g, {NAMES}
                from generate_series(1, {self.rows_per_table}) g
                join samples on sample = (g + {number * 199}) % {SAMPLE_COUNT} order by g""")

    def change(self):
        with contextlib.closing(self.source.connect()) as session, session.cursor() as cursor:
            cursor.execute("set synchronous_commit = off; set plan_cache_mode = force_generic_plan")
            for table in TABLES:
                cursor.execute(f"""
                    prepare insert_{table}(bigint, int) as insert into {table}(id, {NAMES})
                        select $1, {NAMES} from samples where sample = $2;
                    prepare update_{table}(bigint, int) as update {table} set ({UPDATED}) =
                        (select {UPDATED} from samples where sample = $2) where id = $1;
                    prepare delete_{table}(bigint, int) as delete from {table} where id = $1""")
            # The statements of one query are one transaction.
            for changes in transactions(self.rows_per_table, self.changes):
                cursor.execute("".join("execute {}_{}({}, {});".format(*each) for each in changes))
        return self.changes
