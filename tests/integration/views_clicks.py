"""Streams of clicks and purchases, with windows and joins of every kind over them."""
import random

from views_pipeline import at

EVENT = "id int, page text, who int, ts timestamptz"
COUNTS = """select page, window_start, count(*) as n from clicks, tumble(ts, '1 minute')
    group by page, window_start"""
SESSIONS = """select who, min(ts) as window_start, max(ts) + '8 s' as window_end, count(*) as n
    from (select *, count(*) filter (where begins) over (partition by who order by ts) as number
        from (select *, ts - lag(ts) over (partition by who order by ts) >= '8 s' as begins
            from clicks where page <> 'end') marked) numbered group by who, number"""
MATCHES = """select c.id, b.id as bought from clicks c {} join buys b on b.who = c.who
    and b.ts::timestamptz between c.ts::timestamptz - interval '2 s'
    and c.ts::timestamptz + interval '9 s' where c.page <> 'end'"""
PER_MINUTE = """(select window_start, count(*) as n from {}, tumble(ts, '1 minute')
    where page <> 'end' group by window_start)"""
FINAL = {"emit": "final"}
# name: (key columns, SQL, options). An event for the page `end` only moves the watermark.
QUERIES = {
    "changing": ("page window_start", COUNTS, {}),
    "hopping": (None, """select page, window_end, count(distinct who) as n, max(id::int) as id
        from clicks, hop(ts, '1 minute', '25 seconds') where page <> 'end'
        group by page, window_end""", FINAL),
    "sessions": (None, """select who, window_start, window_end, count(*) as n
        from clicks, session(ts, '8 seconds', who) where page <> 'end'
        group by who, window_start, window_end""", {"oracle": SESSIONS, **FINAL}),
    "hottest": (None, f"""select page, window_start, n from (select *, row_number() over
        (partition by window_start order by n desc, page) as r from ({COUNTS}) counts) ranked
        where r <= 2 and page <> 'end'""", FINAL),
    "rates": (None, f"""select c.window_start, c.n as clicks, b.n as buys
        from {PER_MINUTE.format("clicks")} c left join {PER_MINUTE.format("buys")} b
        on b.window_start = c.window_start""", FINAL),
    "matched": (None, MATCHES.format("inner"), {}),
    "converted": (None, MATCHES.format("left"), {}),
    "unbounded": (None, "select c.id, b.page from clicks c join buys b on b.id = c.id", {}),
    "enriched": (None, "select c.id, u.name from clicks c left join users u on u.id = c.who", {}),
    "by_name": (None, """select u.name, window_end, count(*) as n from clicks c
        join users u on u.id = c.who, tumble(c.ts, '1 minute') group by u.name, window_end""",
                FINAL),
    "lifetime": ("page", "select page, count(*) as n, min(id::int) from clicks group by page", {}),
    "earliest": ("who", "select distinct on (who) who, id from clicks order by who, id::int", {}),
    "visitors": (None, """select distinct who, window_start from clicks, tumble(ts, '1 minute')
        where page <> 'end'""", FINAL),
}


class Clicks:
    """Events are out of order, but within `grace`."""

    def __init__(self, views, *names):
        self.views, self.random, self.sent = views, random.Random(1), 0
        views.source("""create table users(id int primary key, name text);
            insert into users select g, 'user ' || g % 3 from generate_series(1, 6) g""")
        self.outputs = [views.add(name, key, sql, idle="0s", **options)
                        for name, (key, sql, options) in QUERIES.items()
                        if name in names or not names]

    def create(self):
        for topic in "clicks", "buys":
            self.views.create(topic, 2, EVENT)

    def send(self, count=200):
        pick = self.random.randrange
        for topic, step in ("clicks", 2), ("buys", 6):
            for partition in range(2):
                self.views.send(topic, *(
                    {"id": n, "page": f"/{pick(4)}", "who": pick(8), "ts": at(n - pick(10))}
                    for n in range(self.sent + partition, self.sent + count, step)),
                    partition=partition)
        self.sent += count

    def check(self):
        for topic in "clicks", "buys":
            for partition in range(2):
                self.views.send(topic, {"page": "end", "ts": at(self.sent + 999)},
                                partition=partition)
        self.views.agree(*self.outputs)
        self.views.silent(*self.outputs, seconds=0.2)
        for view in self.outputs:
            if view.options.get("emit") == "final":
                ends = [each.get("window_end") or each["window_start"] for each in view.values()]
                assert ends == sorted(ends), f"{view.name} is not in the order of window_end"
