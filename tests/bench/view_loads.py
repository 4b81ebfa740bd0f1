"""The streams and queries of views.py. A generator yields (key, value, time in ms) and computes the
expected rows of its queries, without their window columns."""
import collections
import dataclasses
import random
import time

START_MS = (int(time.time()) // 60 - 24 * 60) * 60_000
WINDOW = "window_start, window_end"


@dataclasses.dataclass
class Query:
    """In `sql`, {NAME} stands for a part that differs between the dialects."""
    topic: str
    columns: str  # that are verified, with Flink's types
    sql: str
    key: str = ""  # of a result whose rows change
    emit: str = "changes"


QUERIES = {
    "count": Query("clicks", "page STRING, n BIGINT", """SELECT page, window_start, count(*) AS n
        FROM clicks, tumble(_timestamp, '1 minute') GROUP BY page, window_start""",
                   key="page, window_start"),
    "q3": Query("events", "name STRING, city STRING, region STRING, id BIGINT", """
        SELECT p.name, p.city, p.region, a.id
        FROM (SELECT id, seller FROM events WHERE kind = 'auction' AND category = 10) a
        JOIN (SELECT id, name, city, region FROM events
              WHERE kind = 'person' AND region IN ('OR', 'ID', 'CA')) p ON a.seller = p.id"""),
    "q5": Query("events", "auction BIGINT, n BIGINT", f"""
        WITH counts AS (SELECT auction, {WINDOW}, count(*) AS n FROM {{hop}} WHERE kind = 'bid'
                        GROUP BY auction, {WINDOW})
        SELECT c.auction, c.n, c.window_start, c.window_end FROM counts c
        JOIN (SELECT {WINDOW}, max(n) AS most FROM counts GROUP BY {WINDOW}) m
        ON c.window_start = m.window_start AND c.window_end = m.window_end AND c.n >= m.most""",
                emit="final"),
    "q7": Query("events", "auction BIGINT, bidder BIGINT, price BIGINT", f"""
        WITH bids AS (SELECT auction, bidder, CAST(price AS bigint) AS price, {WINDOW}
                      FROM {{tumble}} WHERE kind = 'bid')
        SELECT b.auction, b.bidder, b.price, b.window_start, b.window_end FROM bids b
        JOIN (SELECT {WINDOW}, max(price) AS most FROM bids GROUP BY {WINDOW}) m
        ON b.window_start = m.window_start AND b.window_end = m.window_end AND b.price = m.most""",
                emit="final"),
    "q8": Query("events", "id BIGINT, name STRING", f"""
        SELECT p.id, p.name, p.window_start, p.window_end
        FROM (SELECT id, name, {WINDOW} FROM {{tumble}} WHERE kind = 'person'
              GROUP BY id, name, {WINDOW}) p
        JOIN (SELECT seller, {WINDOW} FROM {{tumble}} WHERE kind = 'auction'
              GROUP BY seller, {WINDOW}) a
        ON p.id = a.seller AND p.window_start = a.window_start AND p.window_end = a.window_end""",
                emit="final"),
    "q18": Query("events", "auction BIGINT, bidder BIGINT, price BIGINT, url STRING", """
        SELECT auction, bidder, price, url FROM (SELECT auction, bidder, price, url,
            row_number() OVER (PARTITION BY auction, bidder ORDER BY {latest}) AS place
            FROM events WHERE kind = 'bid') ranked WHERE place <= 1""", key="auction, bidder"),
}


def clicks(count, expected):
    """A million clicks per minute on 100,000 pages."""
    pick = random.Random(1).random
    counts = collections.Counter()
    for n in range(count):
        page, at = f"/page/{int(pick() * 100_000)}", n * 60 // 1000
        counts[page, at // 60_000] += 1
        yield page, f'{{"page":"{page}","visitor":{n % 9973},"ms":{n % 5000}}}', START_MS + at
    expected["count"] = [(page, n) for (page, _), n in counts.items()]


class Auctions:
    """Nexmark's model: of 50 events, one is a person, three are auctions and 46 are bids. Most
    refer to a few hot people and auctions, the others to recent ones."""

    def __init__(self):
        self.pick = random.Random(1).random
        self.people, self.auction_count = [], 0
        self.local_auctions, self.early_sellers = [], set()
        self.bid_counts = collections.defaultdict(collections.Counter)  # by two seconds
        self.highest, self.latest = {}, {}

    def choose(self, count, hot_share, recent):
        if self.pick() < hot_share:
            return (count - 1) // 100 * 100
        return count - 1 - int(self.pick() * min(count, recent))

    def person(self, _, at):
        number = len(self.people)
        name, city = f"Person {number}", f"City {number % 97}"
        region = ("AZ", "CA", "ID", "OR", "WA", "WY")[int(self.pick() * 6)]
        self.people.append((name, city, region, at))
        return (f'{{"kind":"person","id":{number},"name":"{name}","city":"{city}",'
                f'"region":"{region}","extra":"{"p" * 110}"}}')

    def auction(self, _, at):
        number, category = self.auction_count, 10 + int(self.pick() * 5)
        self.auction_count += 1
        seller = self.choose(len(self.people), 0.75, 1000)
        name, city, region, joined_at = self.people[seller]
        if category == 10 and region in ("OR", "ID", "CA"):
            self.local_auctions.append((name, city, region, number))
        if joined_at // 10_000 == at // 10_000:
            self.early_sellers.add((seller, name))
        return (f'{{"kind":"auction","id":{number},"seller":{seller},"category":{category},'
                f'"extra":"{"a" * 430}"}}')

    def bid(self, n, at):
        auction = self.choose(self.auction_count, 0.5, 100)
        bidder = self.choose(len(self.people), 0.75, 1000)
        price = n * 61_803_399 % 100_000_007  # no ties
        url = f"/item.htm?query=1&channel={n % 10_000}"
        self.bid_counts[at // 2000][auction] += 1
        if price > self.highest.get(at // 10_000, (0, 0, -1))[2]:
            self.highest[at // 10_000] = auction, bidder, price
        self.latest[auction, bidder] = auction, bidder, price, url
        return (f'{{"kind":"bid","auction":{auction},"bidder":{bidder},"price":{price},'
                f'"url":"{url}"}}')

    def hot_auctions(self):
        for first in range(-4, max(self.bid_counts) + 1):
            counts = collections.Counter()
            for part in range(first, first + 5):
                counts.update(self.bid_counts[part])
            most = max(counts.values())
            yield from (each for each in counts.items() if each[1] == most)


def events(count, expected):
    """10,000 events per second. The last one only closes the windows."""
    site = Auctions()
    makers = [site.person] + [site.auction] * 3 + [site.bid] * 46
    for n in range(count - 1):
        yield None, makers[n % 50](n, n // 10), START_MS + n // 10
    yield None, '{"kind":"end"}', START_MS + count // 10 + 60_000
    expected.update(q3=site.local_auctions, q5=list(site.hot_auctions()), q7=site.highest.values(),
                    q8=site.early_sellers, q18=site.latest.values())
