"""Random queries over the tables of view_inputs.py. Each has only one right result.

In the SQL, «x¦y» is x for Weir and y for PostgreSQL."""
import re
from dataclasses import dataclass
from pathlib import Path

from view_inputs import COLUMNS, KEYS

ORDERED = ["int", "numeric", "text", "float", "time", "date", "interval", "enum"]
# Intervals have a cast in arithmetic. Without it, the transform waits until it knows their type.
EXPRESSIONS = {
    "int": ["({int} + {int})", "({int} % 2)", "coalesce({int}, 1)", "length({text})",
            "nullif({int}, 1)", "CASE WHEN {bool} THEN {int} ELSE 0 END",
            "({json} ->> 'x')::numeric::int"],
    "numeric": ["({numeric} * {int})", "({numeric} + 0.50)"],
    "text": ["lower({text})", "coalesce({text}, 'a')", "({text} || 'b')"],
    "float": ["(- {float})"],
    "time": ["date_trunc('minute', {time})", "({time} + {interval}::interval)"],
    "bool": ["({int} <= {int})", "({int} > 0)", "({int} <> 1)", "({text} < 'b')", "({any} IS NULL)",
             "({any} IS NOT NULL)", "({int} IS DISTINCT FROM {int})", "({bool} OR {int} IN (0, 2))",
             "({numeric} >= {int})", "(coalesce({int}, 0) < 2)", "({enum} > 'low')"],
}
# The kind of the result, and the call. @ is the place of FILTER, and ? that of DISTINCT.
AGGREGATES = [
    ("int", "count(*)@"), ("int", "count(*)@"), ("int", "count(?{any})@"),
    ("int", "(sum(?{int})@)::bigint"), ("numeric", "sum(?{int})@"), ("numeric", "sum(?{numeric})@"),
    ("numeric", "round(avg(?{int})@, 6)"), ("float", "sum(?{float})@"),
    ("numeric", "round(avg(?{numeric} % 7)@, 6)"), ("float", "floor(avg({float})@ * 8)"),
    ("interval", "sum(?{interval}::interval)@"), ("interval", "avg({interval}::interval)@"),
    ("bool", "bool_and({bool})@"), ("bool", "bool_or({bool})@"),
    ("text", "string_agg(DISTINCT {text}, ',')@"), ("array", "array_agg(DISTINCT {int}::int)@"),
    ("text", "string_agg({text}, '-' ORDER BY {order}, {first} DESC)@"),
    ("array", "array_agg({int}::int ORDER BY {order}, {first})@"),
    ("json", "jsonb_agg({text} ORDER BY {order}, {first} NULLS FIRST)@"),
    ("json", "jsonb_agg(DISTINCT {numeric} ORDER BY {first} DESC)@"),
    ("json", "jsonb_object_agg(coalesce({int}, 0)::int, {first} ORDER BY {first})@"),
    ("float", "percentile_cont(0.25) WITHIN GROUP (ORDER BY {int})@"),
    ("interval", "percentile_cont(0.5) WITHIN GROUP (ORDER BY {interval}::interval DESC)@"),
    ("text", "percentile_disc(0.5) WITHIN GROUP (ORDER BY {text} DESC)@"),
    ("array", "percentile_disc(ARRAY[0.1, 0.9]) WITHIN GROUP (ORDER BY {int}::int)@"),
    *[(kind, f"{name}({{{kind}}})@") for kind in ORDERED for name in ("min", "max")],
]
WINDOWS = ["tumble({}, '1 minute')", "tumble({}, '35 seconds')",
           "hop({}, '1 minute', '20 seconds')", "hop({}, '50 seconds', '30 seconds')"]
FUNCTIONS = """
CREATE FUNCTION hop(t timestamptz, size interval, every interval)
RETURNS TABLE (window_start timestamptz, window_end timestamptz) LANGUAGE sql STABLE AS $$
  SELECT s, s + size
  FROM generate_series(date_bin(every, t - size, '2001-01-01') - every, t, every) s
  WHERE s + size > t $$;
CREATE FUNCTION tumble(t timestamptz, size interval, zone text = 'UTC')
RETURNS TABLE (window_start timestamptz, window_end timestamptz) LANGUAGE sql STABLE AS $$
  SELECT window_start::timestamp AT TIME ZONE zone, window_end::timestamp AT TIME ZONE zone
  FROM hop(t AT TIME ZONE zone, size, size) $$;
"""
IDIOMS = re.sub("--.*", "", Path(__file__).with_name("view_idioms.sql").read_text("utf-8"))


def for_weir(sql):
    return re.sub("«(.*?)¦(.*?)»", r"\1", sql)


def for_postgres(sql):
    return re.sub("«(.*?)¦(.*?)»", r"\2", sql)


@dataclass
class Rows:
    """An item of FROM, or a select. Both have at least one integer column."""
    sql: str
    columns: dict  # expression: kind
    key: list      # columns that include the key; None if no key follows
    key_has_nulls: bool = False


@dataclass
class Query:
    sql: str
    failing: str = ""  # finds the rows that have an error
    is_tolerant: bool = False
    is_sorted: bool = False
    key: set = None  # the names in the record's key, if they are checked
    has_own_key: bool = True  # its key is selected, so none is made up
    has_total: bool = False  # an aggregate without GROUP BY
    # Over streams.
    emits_once: bool = False
    is_stream: bool = False
    is_timed: bool = False


def idioms(seed):
    """The default seeds cover all of them."""
    return [Query(" ".join(each.split()), has_total=True)
            for each in IDIOMS.split(";")[seed % 8:-1:8]]


class QueryMaker:
    def __init__(self, random, typed):
        self.random, self.typed = random, typed
        self.pick = random.choice
        self.names = 0
        self.has_total = False
        self.common = []  # the queries of WITH: (name, select)

    def chance(self, share):
        return self.random.random() < share

    def name(self, prefix):
        self.names += 1
        return f"{prefix}{self.names}"

    def fill(self, template, rows):
        """Nothing if the rows lack a kind that the template needs."""
        known = {"any", "order", "first", *rows.columns.values()}
        if set(re.findall(r"{(\w+)}", template)) - known:
            return None
        chosen = []

        def part(match):
            chosen.append(chosen[0] if match[1] == "first" else
                          self.order(rows) if match[1] == "order" else
                          self.value(rows, match[1])[0])
            return chosen[-1]
        return re.sub(r"{(\w+)}", part, template)

    def value(self, rows, kind="any"):
        column, kind = self.pick([each for each in rows.columns.items()
                                  if kind in ("any", each[1])])
        is_computed = kind in EXPRESSIONS and self.chance(0.2)
        return is_computed and self.fill(self.pick(EXPRESSIONS[kind]), rows) or column, kind

    def values(self, rows, counts):
        return dict(self.value(rows, self.pick(["int", "any"])) for _ in range(self.pick(counts)))

    def condition(self, rows):
        return self.fill(self.pick(EXPRESSIONS["bool"]), rows) or self.condition(rows)

    def order(self, rows):
        return self.value(rows)[0] + self.pick(["", " DESC", " NULLS FIRST", " DESC NULLS LAST"])

    def aggregates(self, rows):
        found = {}
        while not found or self.chance(0.6):
            kind, template = self.pick(AGGREGATES)
            if call := self.fill(template, rows):
                only = f" FILTER (WHERE {self.condition(rows)})" if self.chance(0.2) else ""
                found[call.replace("@", only).replace("?", self.pick(["", "", "DISTINCT "]))] = kind
        return found if "int" in found.values() else {**found, "count(*)": "int"}

    def equality(self, left, right):
        kinds = [kind for kind in left.columns.values() if kind in right.columns.values()]
        kinds = [self.pick(["int", self.pick(kinds)])] * 2
        if kinds[0] == "numeric" and self.chance(0.5):
            kinds[1] = "int"
        sides = [self.value(left, kinds[0])[0], self.value(right, kinds[1])[0]]
        return " = ".join(self.random.sample(sides, 2))

    def match(self, left, right):
        parts = [self.equality(left, right) for _ in range(self.pick([1, 1, 1, 1, 2]))]
        if self.chance(0.35):
            parts.append(self.condition(Rows("", {**left.columns, **right.columns}, None)))
        return " AND ".join(parts)

    def topic(self, name, may_nest=False):
        alias, columns = self.name("t"), {}
        for column, (kind, sql_type, *_) in COLUMNS.items():
            if kind is None:
                continue
            if name in self.typed or kind in ("int", "numeric", "text", "bool"):
                columns[f"{alias}.{column}"] = kind
            elif kind != "enum":
                columns[f"({alias}.{column}::{sql_type})"] = kind
        key = [f"{alias}.{each}" for each in KEYS[name]] if name in KEYS else None
        if may_nest and self.chance(0.15):
            name = f"(SELECT * FROM {name}{self.pick(['', ' WHERE n <> 2'])})"
        return Rows(f"{name} {alias}", columns, key)

    def nested(self, select, name=None):
        if not name and self.chance(0.25):
            name = self.name("w")
            self.common.append((name, select))
        alias = self.name("q")
        return Rows(f"{name or f'({select.sql})'} {alias}",
                    {f"{alias}.{column}": kind for column, kind in select.columns.items()},
                    select.key and [f"{alias}.{each}" for each in select.key], select.key_has_nulls)

    def source(self, size):
        """An item of FROM with about `size` operators."""
        if size <= 0 and self.common and self.chance(0.2):
            return self.nested(*reversed(self.pick(self.common)))
        if size <= 0:
            return self.topic(self.pick(list(KEYS)), may_nest=True)
        if self.chance(0.45):
            return self.nested(self.select(size - 1))
        return self.expanded(self.source(size - 1)) if self.chance(0.15) else self.join(size - 1)

    def join(self, size):
        share = self.random.randint(0, size)
        left, right = self.source(share), self.source(size - share)
        kind = self.pick(["INNER", "INNER", "LEFT", "LEFT", "RIGHT", "FULL"])
        condition = f"ON {self.match(left, right)}"
        if re.fullmatch(r"(\w t\d+){2}", left.sql + right.sql) and self.chance(0.2):
            condition = f"USING ({self.pick(['id', 'k', 's', 'id, k'])})"
        has_nulls = left.key_has_nulls or right.key_has_nulls
        # Unmatched rows of both sides could have the same key of nulls.
        is_keyless = left.key is None or right.key is None or (kind == "FULL" and has_nulls)
        return Rows(f"({left.sql} {kind} JOIN {right.sql} {condition})",
                    {**left.columns, **right.columns},
                    None if is_keyless else left.key + right.key, has_nulls)

    def expanded(self, rows):
        alias = self.name("x")
        if "time" in rows.columns.values() and self.chance(0.6):
            window = self.pick([*WINDOWS, "tumble({}, '1 day', zone => 'Europe/Berlin')"])
            join = f"CROSS JOIN {window.format(self.value(rows, 'time')[0])} {alias}"
            added = {f"{alias}.window_start": "time", f"{alias}.window_end": "time"}
        else:
            array = self.fill("{array}", rows) or self.fill("ARRAY[{int}::int, 1]", rows)
            join = (f"{self.pick(['', 'LEFT '])}JOIN unnest({array}) WITH ORDINALITY "
                    f"{alias}(item, place) ON true")
            added = {f"{alias}.place": "int", f"{alias}.item": "int"}
        return Rows(f"({rows.sql} {join})", {**rows.columns, **added},
                    None if rows.key is None else rows.key + list(added)[:1], rows.key_has_nulls)

    def where(self, rows, *parts):
        parts = [*parts, self.condition(rows)] if self.chance(0.3) else parts
        return f"FROM {rows.sql}" + (f" WHERE {' AND '.join(parts)}" if parts else "")

    def listed(self, values, rest, key, key_has_nulls=True, head="SELECT"):
        self.has_total |= key is not None and not key
        names = {value: self.name("c") for value in values}
        items = ", ".join(f"{value} AS {name}" for value, name in names.items())
        return Rows(f"{head} {items} {rest}", {names[each]: kind for each, kind in values.items()},
                    None if key is None else [names[each] for each in key], key_has_nulls)

    def with_key(self, rows):
        """Some values of the rows, with their key and an integer."""
        return {**{each: rows.columns[each] for each in rows.key or []},
                **dict([self.value(rows, "int")]), **self.values(rows, [1, 2, 4])}

    def projected(self, rows, *conditions):
        return self.listed(self.with_key(rows), self.where(rows, *conditions), rows.key,
                           rows.key_has_nulls)

    def grouped(self, rows, keys=None):
        keys = {**(keys or {}), **self.values(rows, [0, 1, 1, 1, 2])}
        rest = self.where(rows) + (f" GROUP BY {', '.join(keys)}" if keys else "")
        if self.chance(0.2):
            rest += f" HAVING {self.condition(Rows('', {**keys, **self.aggregates(rows)}, None))}"
        return self.listed({**keys, **self.aggregates(rows)}, rest, keys)

    def grouped_by_key(self, rows):
        """The other columns of a table depend on its key."""
        table = self.topic(self.pick("ab"))
        rest = (f"FROM {table.sql} LEFT JOIN {rows.sql} ON {self.match(table, rows)} "
                f"GROUP BY {table.key[0]}")
        return self.listed({**self.with_key(table), **self.aggregates(rows)}, rest, table.key)

    def distinct(self, rows, keys=None):
        values = {**(keys or {}), **dict([self.value(rows, "int")]), **self.values(rows, [0, 1])}
        return self.listed(values, self.where(rows), values, head="SELECT DISTINCT")

    def total_order(self, rows, values):
        """Weir itself breaks the ties of a table by its key."""
        if re.fullmatch(r"\w t\d+", rows.sql):
            return f"{self.order(rows)}«¦, {', '.join(rows.key)}»"
        return ", ".join([self.order(rows), *values])

    def limited(self, rows):
        values = self.with_key(rows)
        rest = f"ORDER BY {self.total_order(rows, values)} LIMIT {self.pick([0, 1, 1, 2, 3, 3, 5])}"
        return self.listed(values, f"{self.where(rows)} {rest}", rows.key)

    def distinct_on(self, rows, keys=None):
        keys = {**(keys or {}), **self.values(rows, [1, 1, 2])}
        values = {**keys, **self.with_key(rows)}
        rest = f"{self.where(rows)} ORDER BY {', '.join(keys)}, {self.total_order(rows, values)}"
        return self.listed(values, rest, keys, head=f"SELECT DISTINCT ON ({', '.join(keys)})")

    def ranked(self, rows, keys=()):
        function, values = self.pick(["row_number", "rank", "dense_rank"]), self.with_key(rows)
        keys = [*keys, *self.values(rows, [0, 1, 1])]
        window = (f"PARTITION BY {', '.join(keys)} " if keys else "") + "ORDER BY " + (
            self.total_order(rows, values) if function == "row_number" else self.order(rows))
        over, named = self.pick([(f"({window})", ""), ("w", f" WINDOW w AS ({window})")])
        inner = self.listed({**values, f"{function}() OVER {over}": "int"},
                            self.where(rows) + named, rows.key)
        inner = self.nested(inner, f"({inner.sql})")
        limit = self.pick(["{} = 1", "{} = 2", "{} <= 1", "{} <= 3", "{} < 3", "2 >= {}"])
        return self.projected(inner, limit.format(list(inner.columns)[-1]))

    def with_subquery(self, rows):
        inner = self.source(self.pick([0, 0, 1]))
        if self.chance(0.5):
            test = f"EXISTS (SELECT 1 {self.where(inner, self.match(rows, inner))})"
            return self.projected(rows, self.pick(["", "NOT "]) + test)
        value, item = self.value(rows, "int")[0], self.value(inner, "int")[0]
        if self.chance(0.5):
            rest = self.where(inner, *self.pick([[], [self.match(rows, inner)]]))
            return self.projected(rows, f"{value} IN (SELECT {item} {rest})")
        self.has_total = True
        scalar = f"(SELECT {self.pick(['min', 'max', 'count'])}({item}) {self.where(inner)})"
        if self.chance(0.5):
            return self.projected(rows, f"{value} {self.pick(['=', '<', '>='])} {scalar}")
        return self.listed({**self.with_key(rows), scalar: "int"}, self.where(rows), rows.key)

    def comma_join(self, rows):
        other = self.source(0)
        conditions = [self.match(rows, other)]
        if self.chance(0.3):
            other = self.nested(self.listed(self.aggregates(other), self.where(other), []))
            conditions = []
        key = None if None in (rows.key, other.key) else rows.key + other.key
        both = Rows(f"{rows.sql}, {other.sql}", {**rows.columns, **other.columns}, key, True)
        return self.projected(both, *conditions)

    def united(self, rows, other=None):
        other = other or self.source(self.pick([0, 0, 1]))
        values = {value: kind for value, kind in self.with_key(rows).items()
                  if kind in other.columns.values()}
        items = ", ".join(self.value(other, kind)[0] for kind in values.values())
        word, key = self.pick([("UNION", values), ("UNION ALL", None)])
        return self.listed(values, f"{self.where(rows)} {word} SELECT {items} {self.where(other)}",
                           key)

    def with_set(self, rows):
        """A function in the select list, which Postgres expands as late as it can."""
        def elements(values):
            call = self.pick(["generate_series(0, {int}::int % 3)",
                              "unnest(ARRAY[{int}::int, 7, {int}::int])"])
            return {self.fill(call, Rows("", values, None)): "int"}
        values, form = self.with_key(rows), self.pick(["on", "on", "limit", "groups", "rank"])
        rest, head = self.where(rows), "SELECT"
        if form == "groups" or rows.key is None:
            keys = self.values(rows, [1, 2])
            values = {**keys, **self.aggregates(rows)}
            return self.listed({**values, **elements(values)},
                               f"{rest} GROUP BY {', '.join(keys)}", None)
        selected = {**values, **elements(values)}
        if form == "rank":
            selected[f"rank() OVER (ORDER BY {self.order(rows)})"] = "int"
            inner = self.listed(selected, rest, None)
            inner = self.nested(inner, f"({inner.sql})")
            return self.projected(inner, f"{list(inner.columns)[-1]} <= 2")
        order = [self.order(rows), *values]
        if self.chance(0.2):
            order.insert(0, list(selected)[-1] + " DESC")
        if form == "on":
            order.insert(0, self.value(rows)[0])
            head = f"SELECT DISTINCT ON ({order[0]})"
        limit = f" LIMIT {self.pick([1, 2, 4])}" if form == "limit" or self.chance(0.3) else ""
        return self.listed(selected, f"{rest} ORDER BY {', '.join(order)}{limit}", None, head=head)

    def select(self, size):
        if self.chance(0.25):
            return self.projected(self.join(size))
        return self.pick([self.grouped, self.grouped, self.grouped, self.grouped_by_key,
                          self.distinct, self.limited, self.distinct_on, self.ranked, self.ranked,
                          self.with_subquery, self.with_subquery, self.comma_join,
                          self.united, self.with_set])(self.source(size))

    def keyed(self, select):
        if select.key is not None:
            return select
        rows = self.nested(select)
        return self.listed({**rows.columns, "count(*)": "int"},
                           f"FROM {rows.sql} GROUP BY {', '.join(rows.columns)}", rows.columns)

    def statement(self, sql):
        common = ", ".join(f"{name} AS ({select.sql})" for name, select in self.common)
        return f"WITH {common} {sql}" if common else sql

    def foreign_keys(self):
        """Joins on whole keys, whose result has the key of one table."""
        rows = self.topic(self.pick(list(KEYS)), may_nest=True)
        for _ in range(self.pick([1, 2, 3])):
            other = self.topic(self.pick(list(KEYS)), may_nest=True)
            references = [each for each in rows.columns if each.endswith((".k", ".n"))]
            condition = " AND ".join(f"{each} = {self.pick(references)}" for each in other.key)
            join = self.pick(["{} JOIN {}", "{} LEFT JOIN {}",
                              "{1} JOIN {0}", "{1} RIGHT JOIN {0}"])
            rows = Rows(f"({join.format(rows.sql, other.sql)} ON {condition})",
                        {**rows.columns, **other.columns}, rows.key)
        select = self.projected(rows)
        return Query(select.sql, key=set(select.key))

    def spelled(self):
        """Of equal values, Postgres may show any spelling that a row has."""
        value = self.pick(["m", "f::float8", "j", "nick", "code", "span::interval",
                           "ARRAY[m::numeric]"])
        one, two = (f"(SELECT id, k, {value} AS v FROM {self.pick(list(KEYS))} "
                    f"WHERE {value} IS NOT NULL)" for _ in range(2))
        if value in ("nick", "code") and not set(KEYS) <= set(self.typed):
            return self.spelled()
        shown = ["SELECT v FROM one GROUP BY v", "SELECT DISTINCT v FROM one",
                 "SELECT v FROM one GROUP BY k, v HAVING sum(id) > 1",
                 "SELECT v FROM one UNION SELECT v FROM two",
                 "SELECT DISTINCT ON (v) v FROM one ORDER BY v, id",
                 "SELECT v FROM one FULL JOIN two USING (v) GROUP BY v",
                 "SELECT two.v FROM one JOIN two ON one.v = two.v GROUP BY 1"]
        if value != "j":
            shown += [f"SELECT {name}(v) AS v FROM one GROUP BY k" for name in ("min", "max")]
        if value in ("m", "f::float8", "span::interval"):
            shown += ["SELECT sum(DISTINCT v) AS v FROM one GROUP BY one.v"] * 3
        if value not in ("j", "m", "ARRAY[m::numeric]"):
            shown.append("SELECT (array_agg(DISTINCT v))[1] AS v FROM one GROUP BY k")
        return Query(f"WITH one AS {one}, two AS {two} SELECT count(*) AS n "
                     f"FROM ({self.pick(shown)}) shown WHERE concat(v) IN "
                     "(SELECT concat(v) FROM one UNION ALL SELECT concat(v) FROM two)",
                     has_total=True)

    def with_quotient(self, rows, carriers):
        """Rows whose `quotient` fails where `guard` is 2. They pass some operators after that."""
        value = self.value(rows, "int")[0]
        select = self.listed({f"{value}::int": "int", **self.with_key(rows),
                              f"60 / «¦nullif»({value}::int - 2«¦, 0»)": "int"},
                             self.where(rows), None)
        rows = self.nested(select, f"({select.sql})")
        guard, *_, quotient = rows.columns
        del rows.columns[quotient]
        for _ in range(carriers):
            form, other = self.pick(["join", "join", "union", "limit"]), self.source(0)
            if form == "join":
                left, right = self.random.sample([rows, other], 2)
                rows = Rows(f"({left.sql} {self.pick(['', 'LEFT', 'FULL'])} JOIN {right.sql} ON "
                            f"{self.match(left, right)})", {**rows.columns, **other.columns}, None)
                continue
            rest = (f"UNION ALL SELECT 1, -60 FROM {other.sql}" if form == "union" else
                    f"ORDER BY {guard} {self.pick(['', 'DESC'])} LIMIT 5")
            select = self.listed({guard: "int", quotient: "int"}, f"FROM {rows.sql} {rest}", None)
            rows = self.nested(select, f"({select.sql})")
            guard, quotient = rows.columns
            del rows.columns[quotient]
        return rows.sql, guard, quotient

    def guarded_view(self):
        """A division by zero that the result needs only in the last form."""
        source, guard, quotient = self.with_quotient(self.source(self.pick([0, 0, 1])),
                                                     self.pick([0, 1, 1, 2]))
        total, safe = "SELECT count(*) AS n, sum({q}) AS s FROM", "SELECT k FROM c WHERE k <> 2"
        forms = [
            "SELECT count(*) AS n, sum(CASE WHEN {g} <> 2 THEN {q} END) AS s FROM {rows}",
            "SELECT count(*) AS n, max({q}) FILTER (WHERE {g} <> 2) AS s FROM {rows}",
            "SELECT {g} AS g, sum({q}) AS s FROM {rows} GROUP BY 1 HAVING {g} <> 2",
            "SELECT * FROM (SELECT DISTINCT {g} AS g, {q} AS s FROM {rows}) x WHERE g <> 2",
            "SELECT count(*) AS n, sum(s) AS s FROM (SELECT {g} AS g, max({q}) AS s FROM {rows} "
            "GROUP BY 1) x " + self.pick(["", "RIGHT"]) + " JOIN ({safe}) z ON z.k = g",
            "SELECT count(*) AS n, sum(s) AS s FROM (SELECT {g} AS g, max({q}) AS s FROM {rows} "
            "GROUP BY 1) x WHERE g IN ({safe})",
            total + " {rows} WHERE {q} < 30 AND {g} <> 2",
            total + " {rows} WHERE {g} IN ({safe})",
            total + " {rows} JOIN ({safe}) z ON z.k = {g}",
            "SELECT count(*) AS n, sum({q}) AS s FROM ({safe}) z LEFT JOIN {rows} ON z.k = {g}",
            "SELECT count(*) AS n FROM ({safe}) z WHERE z.k * 30 - 90 IN "
            "(SELECT {q} FROM {rows} WHERE {g} = z.k)",
            "SELECT count(*) AS n FROM ({safe}) z WHERE NOT EXISTS "
            "(SELECT FROM (SELECT {g} AS g FROM {rows} WHERE {q} IS NOT NULL) x WHERE g = z.k)"
            if "JOIN" not in source else total + " {rows} WHERE {g} < 2",
            total + " {rows}«¦ WHERE {g} IS DISTINCT FROM 2»"]
        form = self.pick(forms + forms[-1:] * 2)
        sql = self.statement(form.format(rows=source, g=guard, q=quotient, safe=safe))
        if form != forms[-1]:
            return Query(sql, has_total=True)
        return Query(sql, self.statement(f"SELECT FROM {source} WHERE {guard} = 2"),
                     self.chance(0.5), has_total=True)

    def view(self):
        if self.chance(0.08):
            return self.foreign_keys()
        if self.chance(0.12):
            return self.spelled()
        select = self.keyed(self.select(self.pick([0, 0, 1, 1, 2, 3])))
        sql = self.statement(select.sql)
        if self.chance(0.1):
            other = self.keyed(self.select(0))
            sql += f"«; INSERT INTO other {for_weir(self.statement(other.sql))}¦»"
        return Query(sql, has_total=self.has_total)

    def failing_view(self):
        """A division by zero or a duplicate _key, where no plan can avoid it."""
        rows = self.nested(self.keyed(self.select(self.pick([0, 0, 1]))))
        value = self.value(rows, "int")[0]
        if self.chance(0.3):
            key = f"coalesce({value}::int, 0)"
            sql = f"SELECT «{key} AS _key, ¦»{', '.join(rows.columns)} FROM {rows.sql}"
            failing = f"SELECT FROM {rows.sql} GROUP BY {key} HAVING count(*) > 1"
            return Query(self.statement(sql), self.statement(failing), has_total=self.has_total)
        quotient = f"60 / «¦nullif»({value}::int - 2«¦, 0»)"
        items = self.pick([", ".join([*rows.columns, quotient]), f"count(*), sum({quotient})"])
        sql = f"SELECT {items} AS share FROM {rows.sql}"
        if self.chance(0.3):
            # LIMIT keeps the condition from meeting rows that the subquery rejects.
            sql = (f"SELECT * FROM (SELECT * FROM {rows.sql} LIMIT 1000000) {rows.sql.split()[-1]} "
                   f"WHERE {quotient} < 30")
        else:
            sql += f"«¦ WHERE {value} IS DISTINCT FROM 2»"
        failing = f"SELECT FROM {rows.sql} WHERE {value} = 2"
        return Query(self.statement(sql), self.statement(failing), self.chance(0.5),
                     has_total=self.has_total or items.startswith("count"))

    def query(self):
        """For `weir sql`: it needs no key, and it can have an order and OFFSET."""
        select = self.select(self.pick([0, 1, 2]))
        if self.chance(0.5):
            return Query(self.statement(select.sql))
        rows = self.nested(select)
        sql = (f"SELECT * FROM {rows.sql} ORDER BY {self.total_order(rows, rows.columns)}" +
               self.pick(["", " LIMIT 3", " OFFSET 1", " LIMIT 2 OFFSET 2"]))
        return Query(self.statement(sql), is_sorted=True)
