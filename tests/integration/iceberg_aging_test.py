"""Goal: after 10,000 commits, a table has at most twice the files, the metadata and the reading
time of a fresh load. Method: a writer gives each commit some changes; then the sink is idle."""
import os
import random
import time

from iceberg_pipeline import main

# isort: split
import iceberg_readers as readers
from sync_pair import scenario

COMMITS = 10_000
ROWS = 200_000


def count(lake, name):
    return lake.weir.metric(f"weir_iceberg_sink_{name}_total") or 0


def change(lake, chance):
    first = chance.randrange(ROWS)
    lake.source(f"""update items set n = n + 1 where id = {chance.randrange(ROWS)};
        delete from items where id between {first} and {first + 2};
        insert into items select g, 0, md5(random()::text)
        from generate_series({first + 1}, {first + 3}) g on conflict do nothing""")


def costs(lake, table):
    """The number of files, and the bytes of metadata that a reader opens."""
    location = lake.location(table)
    files = lake.stored_files(table)
    paths = [os.path.join(os.path.dirname(location), each) for each in files]
    return len(files), sum(map(os.path.getsize, filter(os.path.exists, [location, *paths])))


def reading_seconds(lake, table):
    began = time.process_time()
    readers.duckdb_rows(lake.location(table), where=("n", ">", 2))
    return time.process_time() - began


@scenario
def ten_thousand_commits(lake):
    lake.source(f"""create table items(id int primary key, n int, note text);
        insert into items select g, 0, md5(g::text) from generate_series(0, {ROWS}) g""")
    lake.capture({"snapshots.max": 1})
    lake.agree("items")
    chance = random.Random(1)
    while count(lake, "snapshots_added") - count(lake, "merges") < COMMITS:
        committed = count(lake, "snapshots_added")
        for _ in range(3):
            change(lake, chance)
        lake.until(lambda before=committed: count(lake, "snapshots_added") > before, "a commit")
        if committed % 20 == 0:
            assert int(lake.summary("items")["total-data-files"]) <= 30
    lake.source("""create table fresh(like items including all);
        insert into fresh select * from items order by id""")
    lake.agree("items", "fresh")

    def is_small():
        return all(aged <= 2 * fresh
                   for aged, fresh in zip(costs(lake, "items"), costs(lake, "fresh"), strict=True))
    lake.until(is_small, "the idle sink has merged the files", 180)
    lake.weir.stop()
    pairs = [[reading_seconds(lake, each) for each in ("items", "fresh")] for _ in range(15)]
    aged, fresh = map(min, zip(*pairs, strict=True))
    print("aged:", costs(lake, "items"), aged, "fresh:", costs(lake, "fresh"), fresh)
    assert aged <= 2 * fresh


main()
