"""Random queries over the streams of view_inputs.py. For PostgreSQL, $1 is the watermark."""
from view_inputs import STREAMS
from view_queries import WINDOWS, Query, QueryMaker, Rows

SESSIONS = """(SELECT *, min(t) OVER w AS window_start, max(t) OVER w + {gap} AS window_end
 FROM (SELECT *, count(*) FILTER (WHERE starts) OVER (PARTITION BY {key} ORDER BY t) AS number
  FROM (SELECT *, t - lag(t) OVER (PARTITION BY {key} ORDER BY t) >= {gap} AS starts
   FROM events) marked) numbered WINDOW w AS (PARTITION BY {key}, number))""".replace("\n", "")


def alias_of(topic):
    return topic.sql.split()[1]


def time_of(rows):
    return next(name for name, kind in rows.columns.items() if kind == "time")


class StreamQueryMaker(QueryMaker):
    def stream(self):
        return self.topic(self.pick(STREAMS))

    def looked_up(self):
        events, table = self.stream(), self.topic("a")
        alias = alias_of(table)
        return Rows(f"{events.sql} {self.pick(['', 'LEFT '])}JOIN «a¦a_then» {alias} ON "
                    f"{self.match(events, table)}«¦ AND {alias}.step = {alias_of(events)}.step»",
                    {**events.columns, **table.columns}, None)

    def per_window(self, rows, window):
        """The first column is the end of the window."""
        alias = self.name("x")
        bounds = [f"{alias}.window_end", f"{alias}.window_start"][:self.pick([1, 2])]
        rows = Rows(f"{rows.sql} CROSS JOIN {window.format(time_of(rows))} {alias}",
                    rows.columns, None)
        if self.chance(0.15) and "a_then" not in rows.sql:
            rows = self.with_second_window(rows, window, self.pick(bounds))
        make = self.pick([self.grouped, self.grouped, self.distinct, self.distinct_on])
        return make(rows, dict.fromkeys(bounds, "time"))

    def with_second_window(self, rows, window, bound):
        other, alias = self.stream(), self.name("x")
        return Rows(f"{rows.sql} {self.pick(['', 'LEFT '])}JOIN ({other.sql} CROSS JOIN "
                    f"{window.format(time_of(other))} {alias}) ON {self.match(rows, other)} "
                    f"AND {bound} = {alias}.{bound.split('.')[1]}",
                    {**rows.columns, **other.columns}, None)

    def window_result(self, select, emits_once):
        end, *others = select.columns
        sql = f"SELECT {end} AS window_end, {', '.join(others)} FROM ({select.sql}) result"
        closed = f"«¦ WHERE {end} <= $1»" if emits_once else ""
        return Query(self.statement(sql + closed), emits_once=emits_once, is_timed=True)

    def windowed(self, may_look_up=True):
        window, form = self.pick(WINDOWS), self.pick(["plain", "plain", "top", "groups", "join"])
        # A second stream that starts late causes a rebuild, which would repeat the lookups.
        looks_up = may_look_up and form != "join" and self.chance(0.25)
        select = self.per_window(self.looked_up() if looks_up else self.stream(), window)
        if form != "plain":
            rows = self.nested(select)
            end = {rows.key[0]: "time"}
            select = (self.ranked(rows, end) if form == "top" else
                      self.grouped(rows, end) if form == "groups" else
                      self.window_join(rows, window))
        return self.window_result(select, self.chance(0.5))

    def window_join(self, left, window):
        right = self.nested(self.per_window(self.stream(), window))
        condition = f"{left.key[0]} = {right.key[0]}" + self.pick(
            ["", f" AND {self.match(left, right)}"])
        return self.projected(Rows(
            f"{left.sql} {self.pick(['', 'LEFT '])}JOIN {right.sql} ON {condition}",
            {**left.columns, **right.columns}, left.key + right.key))

    def sessions(self):
        rows = self.topic("events")
        alias, gap = alias_of(rows), f"interval '{self.pick([5, 15, 40])} seconds'"
        names = self.random.sample(["k", "ok", "m"], self.pick([0, 1, 1, 2]))
        keys = {f"{alias}.{each}": rows.columns[f"{alias}.{each}"] for each in names}
        source = (f"«{rows.sql}, session({', '.join([time_of(rows), gap, *keys])})¦"
                  f"{SESSIONS.format(gap=gap, key=', '.join(names) or 'id * 0')} {alias}»")
        keys = {"window_end": "time", "window_start": "time", **keys,
                **self.values(rows, [0, 0, 1])}
        select = self.listed({**keys, **self.aggregates(rows)},
                             f"FROM {source} GROUP BY {', '.join(keys)}", keys)
        return self.window_result(select, True)

    def interval_join(self):
        left, right = self.stream(), self.stream()
        low = time_of(left) + self.pick(["", " - interval '10 seconds'", " - interval '1 minute'"])
        high = time_of(left) + self.pick(["", " + interval '15 seconds'", " + interval '1 minute'"])
        rows = Rows(f"{left.sql} {self.pick(['', 'LEFT '])}JOIN {right.sql} ON "
                    f"{self.match(left, right)} AND {time_of(right)} BETWEEN {low} AND {high}",
                    {**left.columns, **right.columns}, None)
        due = f"«true¦({alias_of(right)}.id IS NOT NULL OR {high} < $1)»"
        return self.stream_result(rows, due, is_timed=True)

    def unbounded_join(self):
        left, right = self.stream(), self.stream()
        return Rows(f"{left.sql} JOIN {right.sql} ON {self.equality(left, right)}",
                    {**left.columns, **right.columns}, None)

    def stream_result(self, rows, *conditions, is_timed=False):
        select = self.listed(self.with_key(rows), self.where(rows, *conditions), None,
                             head=f"SELECT {alias_of(rows)}.id,")
        return Query(select.sql, is_stream=True, is_timed=is_timed)

    def newest(self):
        """The offsets of the driver grow with the ids, also across partitions."""
        return Rows("SELECT DISTINCT ON (k) k, n, s FROM events ORDER BY k, «_offset¦id»" +
                    self.pick(["", " DESC"]), {"k": "int", "n": "int", "s": "text"}, ["k"])

    def as_table(self, may_look_up=True):
        rows = self.pick([self.stream, self.stream, self.unbounded_join,
                          self.looked_up if may_look_up else self.stream,
                          lambda: self.nested(self.newest()),
                          lambda: self.nested(self.united(self.stream(), self.stream()))])()
        make = self.pick([self.grouped, self.distinct, self.distinct_on, self.limited, self.ranked])
        return Query(self.statement(self.keyed(make(rows)).sql))

    def per_looked_up_row(self):
        """A group shows the columns that its last event has looked up."""
        rows = self.looked_up()
        events, *_, table = (name.strip("(").split(".")[0] for name in rows.columns)
        names = [f"{table}.{each}" for each in self.random.sample(["s", "n", "m", "ok"], 2)]
        latest = {f"«{each}¦(array_agg({each} ORDER BY {events}.step DESC))[1]»": "any"
                  for each in names}
        return Query(self.listed({f"{table}.id": "int", **latest, **self.aggregates(rows)},
                                 f"FROM {rows.sql} GROUP BY {table}.id", None).sql)

    def timed(self):
        return self.pick([self.windowed, self.windowed, self.sessions, self.interval_join])()

    def untimed(self):
        if self.chance(0.2):
            return self.per_looked_up_row()
        if self.chance(0.6):
            return self.as_table()
        return self.stream_result(self.pick([self.looked_up, self.unbounded_join])())

    def query(self):
        return self.pick([self.sessions, self.interval_join, lambda: self.windowed(False),
                          lambda: self.as_table(False)])()
