"""Random queries with correlated subqueries, window functions, set operations, grouping sets and
the clock. They build on view_queries.py, and use its notation."""
import contextlib
import re

from view_queries import Query, QueryMaker, Rows

SIGNS = ["=", "<>", "<", "<=", ">", ">="]
ROW_BOUNDS = ["UNBOUNDED PRECEDING", "3 PRECEDING", "1 PRECEDING", "CURRENT ROW", "1 FOLLOWING",
              "2 FOLLOWING", "UNBOUNDED FOLLOWING"]
DISTANCES = {"int": ["2", "1"], "numeric": ["1.5", "0.5"], "float": ["2.5", "0"],
             "time": ["interval '1 day'", "interval '1 minute'"],
             "date": ["interval '1 month'", "interval '1 day'"]}
# Their results do not depend on the order of peers.
FRAME_AGGREGATES = [
    ("int", "count(*)@"), ("int", "count({any})@"), ("numeric", "sum({int})@"),
    ("numeric", "sum({numeric})@"), ("float", "sum({float})@"), ("int", "min({int})@"),
    ("text", "max({text})@"), ("time", "max({time})@"), ("bool", "bool_or({bool})@"),
    ("numeric", "round(avg({int})@, 6)"), ("numeric", "round(var_samp({int})@, 6)")]
ORDERED_FUNCTIONS = [
    ("int", "row_number()"), ("int", "lag({int})"), ("text", "lead({text})"),
    ("int", "lag({int}::int, 2, -1)"), ("int", "lead({int}::int, 3, {int}::int)"),
    ("int", "lag({int}, -1)"), ("text", "lag({text}, 0)"), ("int", "first_value({int})"),
    ("text", "last_value({text})"), ("int", "nth_value({int}, 2)"), ("int", "ntile(3)"),
    ("text", "string_agg({text}, ',')@"), ("array", "array_agg({int}::int)@")]
PEER_FUNCTIONS = [("int", "rank()"), ("int", "dense_rank()"), ("float", "percent_rank()"),
                  ("float", "cume_dist()")]
VARIANCES = ["variance", "var_pop", "var_samp", "stddev", "stddev_pop", "stddev_samp"]
# NOW is the clock, which is $1 for PostgreSQL.
CLOCK_TESTS = ["{time} # NOW - interval '1 minute'", "NOW # {time} + interval '30 seconds'",
               "NOW - {time} # interval '2 minutes'", "{date} # «current_date¦$1::date»",
               "{time} BETWEEN NOW - interval '100 seconds' AND NOW",
               "«current_date¦$1::date» - {date} # 0"]


class AnalyticQueryMaker(QueryMaker):
    def __init__(self, random, typed, has_clock=False):
        super().__init__(random, typed)
        self.outer = None  # the rows that the current subquery may read
        self.has_clock = has_clock

    @contextlib.contextmanager
    def reading(self, rows):
        before, self.outer = self.outer, rows
        yield
        self.outer = before

    def within(self, rows):
        return self.reading(Rows("", {**rows.columns, **(self.outer or rows).columns}, None))

    def correlation(self, rows):
        if self.chance(0.65):
            return self.match(self.outer, rows)
        if self.chance(0.2):
            return self.condition(self.outer)
        sign = self.pick([*SIGNS, "IS NOT DISTINCT FROM"])
        return f"{self.value(rows, 'int')[0]} {sign} {self.value(self.outer, 'int')[0]}"

    def where(self, rows, *parts):
        if self.outer and self.chance(0.7):
            parts = [*parts, self.correlation(rows)]
        return super().where(rows, *parts)

    def condition(self, rows):
        test = self.has_clock and self.chance(0.5) and self.fill(self.pick(CLOCK_TESTS), rows)
        if test:
            return test.replace("#", self.pick(SIGNS)).replace("NOW", "«now()¦$1»")
        if self.chance(0.1):
            return self.row_test(rows)
        return super().condition(rows)

    def match(self, left, right):
        # The clock is compared with one side of a join.
        has_clock, self.has_clock = self.has_clock, False
        test = super().match(left, right)
        self.has_clock = has_clock
        return f"{test} AND {self.condition(right)}" if self.chance(0.1) else test

    def row_test(self, rows):
        one, two, three = (self.fill("({int}::int, {int}::int)", rows) for _ in range(3))
        return self.pick([f"({one} {self.pick(SIGNS)} {two})", f"({one} IS NOT NULL)",
                          f"({one} NOT IN ({two}, (1, 1)))", f"({one} IS NULL)",
                          f"({one} IS NOT DISTINCT FROM {two})",
                          f"({one} BETWEEN {two} AND {three})"])

    def aggregates(self, rows):
        found = super().aggregates(rows)
        if self.chance(0.2):
            value = self.fill(self.pick(["{int}", "{numeric} % 7"]), rows) or self.value(
                rows, "int")[0]
            found[f"round({self.pick(VARIANCES)}({value}), 6)"] = "numeric"
        return found

    def nested(self, select, name=None):
        return super().nested(select, name or (self.outer and f"({select.sql})"))

    def join(self, size):
        with self.reading(None):
            return super().join(size)

    def comma_join(self, rows):
        """The first two items have no equality; or every branch of an OR repeats it."""
        with self.reading(None):
            second, third = self.source(0), self.source(0)
            if self.chance(0.3):
                second = self.expanded(second)
        conditions = [self.match(rows, third), self.match(second, third)]
        if self.chance(0.4):
            conditions[0] = "(" + " OR ".join(
                f"{conditions[0]} AND {self.condition(each)}" for each in (rows, third)) + ")"
        items = f"{rows.sql}, {second.sql}"
        if self.chance(0.3):
            left = self.topic("a")
            items += f" LEFT JOIN {left.sql} ON {self.match(second, left)}"
            second.columns.update(left.columns)
        return self.projected(Rows(f"{items}, {third.sql}",
                                   {**rows.columns, **second.columns, **third.columns}, None),
                              *conditions)

    def inner_column(self, rows, count=1):
        """A select of integers that may read the rows."""
        with self.within(rows):
            inner = self.source(self.pick([0, 0, 0, 1]))
            items = [self.value(inner, "int")[0] for _ in range(count)]
            if self.chance(0.15):
                items[0] = f"{items[0]} + {self.value(rows, 'int')[0]}"
            if self.chance(0.15):
                items = [f"{self.pick(['count', 'max'])}({each})" for each in items]
            return f"SELECT {', '.join(items)} {self.where(inner)}"

    def scalar(self, rows):
        with self.within(rows):
            inner, form = self.source(self.pick([0, 0, 0, 1])), self.random.random()
            item, own = self.value(inner, "int")[0], self.value(rows, "int")[0]
            if form < 0.5:
                value = self.pick(["count(*)", f"max({item})", f"count({item}) + {own}",
                                   f"sum({item} * {own})", f"coalesce(min({item}), 9)"])
                having = self.pick(["", "", " HAVING count(*) <> 1",
                                    f" HAVING max({item}) > {own}"])
                return f"(SELECT {value} {self.where(inner)}{having})"
            if form < 0.7:
                order = f"ORDER BY {self.order(inner)}, 1"
                return f"(SELECT {item} {self.where(inner)} {order} LIMIT 1)"
            if form < 0.8:
                return f"(ARRAY(SELECT {item}::int {self.where(inner)} ORDER BY 1 DESC))[2]"
            table = self.topic("b")
            rest = self.where(table, f"{table.key[0]} = {own}")
            return f"(SELECT {self.value(table, 'int')[0]} {rest})"

    def subquery_test(self, rows):
        form, negation = self.random.random(), self.pick(["", "NOT "])
        value = self.value(rows, "int")[0]
        if form < 0.2:
            return f"({negation}EXISTS ({self.inner_column(rows)}))"
        if form < 0.45:
            return f"({value} {negation}IN ({self.inner_column(rows)}))"
        quantified = f"{self.pick(SIGNS)} {self.pick(['ANY', 'ALL'])}"
        if form < 0.65:
            return f"({value} {quantified} ({self.inner_column(rows)}))"
        if form < 0.8:
            test = self.pick([f"{negation}IN", quantified])
            row = f"({value}, {self.value(rows, 'int')[0]})"
            return f"({row} {test} ({self.inner_column(rows, 2)}))"
        return f"({value} {self.pick(SIGNS)} {self.scalar(rows)})"

    def with_subquery(self, rows):
        self.has_total = True
        form = self.random.random()
        if form < 0.4:
            return self.projected(rows, self.subquery_test(rows))
        if form < 0.8:
            added = {self.subquery_test(rows): "bool"} if form < 0.6 else {self.scalar(rows): "int"}
            return self.listed({**self.with_key(rows), **added}, self.where(rows), None)
        key = self.pick([each for each, kind in rows.columns.items() if kind == "int"])
        groups = Rows("", {key: "int"}, None)
        values = {key: "int", f"sum({key} + {self.scalar(rows)})": "int"}
        having = f" HAVING {self.subquery_test(groups)}" if self.chance(0.5) else ""
        return self.listed({**values, "count(*)": "int", self.scalar(groups): "int"},
                           f"{self.where(rows)} GROUP BY {key}{having}", None)

    def lateral(self, rows):
        with self.within(rows):
            inner = self.nested(self.select(0))
        condition = self.condition(Rows("", {**rows.columns, **inner.columns}, None))
        join = self.pick(["CROSS JOIN LATERAL {}", "LEFT JOIN LATERAL {} ON true",
                          "LEFT JOIN LATERAL {} ON {}", "JOIN LATERAL {} ON {}"])
        if "«" in condition:
            condition = "true"
        both = Rows(f"{rows.sql} {join.format(inner.sql, condition)}",
                    {**rows.columns, **inner.columns}, None)
        return self.listed({**self.with_key(rows), **inner.columns}, self.where(both), None)

    def united(self, rows, other=None):
        select = super().united(rows, other)
        head, word, tail = select.sql.rpartition(" UNION ")
        if self.chance(0.7) and tail.count("(") == tail.count(")"):
            select.sql = head + self.pick([" EXCEPT ", " INTERSECT "]) + tail
        return select

    def frame(self, unit, bounds):
        first, last = sorted(self.random.choices(range(len(bounds)), k=2))
        return f" {unit} BETWEEN {bounds[min(first, len(bounds) - 2)]} AND {bounds[max(last, 1)]}"

    def window_call(self, rows):
        window = ", ".join(self.values(rows, [0, 1, 1]))
        window = f"PARTITION BY {window} " if window else ""
        form = self.random.random()
        if form < 0.45 and rows.key:
            window += f"ORDER BY {self.order(rows)}, {', '.join(rows.key)}"
            window += self.frame("ROWS", ROW_BOUNDS) if self.chance(0.7) else ""
            functions = ORDERED_FUNCTIONS + FRAME_AGGREGATES
        elif form < 0.65:
            key, kind = self.pick([each for each in rows.columns.items() if each[1] in DISTANCES])
            far, near = DISTANCES[kind]
            bounds = [ROW_BOUNDS[0], f"{far} PRECEDING", f"{near} PRECEDING", "CURRENT ROW",
                      f"{near} FOLLOWING", f"{far} FOLLOWING", ROW_BOUNDS[-1]]
            key += "::date" if kind == "date" else ""
            window += f"ORDER BY {key}{self.pick(['', ' DESC', ' NULLS FIRST'])}"
            window += self.frame("RANGE", bounds)
            functions = FRAME_AGGREGATES
        else:
            window += f"ORDER BY {self.order(rows)}" if form < 0.85 else ""
            functions = PEER_FUNCTIONS + FRAME_AGGREGATES
        kind, template = self.pick(functions)
        only = f" FILTER (WHERE {self.condition(rows)})" if self.chance(0.2) else ""
        call = self.fill(template if "@" in template else template + "$@", rows)
        if not call:
            return self.window_call(rows)
        return call.replace("$@", f" OVER ({window})").replace("@", f"{only} OVER ({window})"), kind

    def windowed(self, rows):
        calls = dict(self.window_call(rows) for _ in range(self.pick([1, 1, 2, 4])))
        return self.listed({**self.with_key(rows), **calls}, self.where(rows), rows.key)

    def rolled_up(self, rows):
        if self.outer:
            return self.grouped(rows)
        self.has_total = True
        keys = self.values(rows, [2, 3])
        one, two = list(keys)[0], list(keys)[-1]
        listed = ", ".join(keys)
        sets = self.pick([f"ROLLUP ({listed})", f"CUBE ({listed})", f"{one}, ROLLUP ({listed})",
                          f"GROUPING SETS (({listed}), {two}, (), ())",
                          f"GROUPING SETS (CUBE ({one}), ({listed})), ROLLUP (({two}, {one}))"])
        values = {**keys, **self.aggregates(rows), f"grouping({two}, {one})": "int"}
        if re.fullmatch(r"\w+\.\w+", one) and keys[one] == "int":
            values[self.scalar(Rows("", {one: "int"}, None))] = "int"
        return self.listed(values, f"{self.where(rows)} GROUP BY {sets}", None)

    def select(self, size):
        if self.chance(0.3):
            return super().select(size)
        return self.pick([self.with_subquery, self.with_subquery, self.with_subquery, self.lateral,
                          self.windowed, self.windowed, self.windowed, self.rolled_up, self.united,
                          self.comma_join])(self.source(size))

    def view(self):
        """Its key may be missing from the select list."""
        select = self.select(self.pick([0, 0, 0, 1]))
        if re.search(r"unnest\(ARRAY|generate_series", self.statement(select.sql)):
            # A selected element is part of the key, so it must not repeat.
            select = self.keyed(Rows(select.sql, select.columns, None))
        elif self.chance(0.2):
            rows = self.nested(select)
            columns = dict(self.random.choices(list(rows.columns.items()), k=2))
            select = self.listed(columns, f"FROM {rows.sql}", None)
        return Query(self.statement(select.sql), has_own_key=False,
                     has_total=self.has_total or self.has_clock)
