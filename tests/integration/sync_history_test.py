"""Goal: every read of the target sees a state that the source had, through crashes on both sides.
Method: random histories (sync_history.py); loads under concurrent writes; one huge transaction."""
import random

from sync_history import run_on_one_process
from sync_pair import LARGE, full_scenario, main, scenario
from tier import by_tier

MEMORY_MIB = 150


@scenario
def random_history(sync):
    run_on_one_process(sync, by_tier(2, 12))


@full_scenario
def stop_between_cuts_rolls_back(sync):
    sync.source("create table a(id int primary key); create table b(id int primary key)")
    sync.start({"batch.size": 1}).streaming()
    with sync.holding("shop.public.b"):
        sync.source("insert into a values (1), (2); insert into b values (1)")
        sync.captured("a", '"id":2')
        sync.weir.stop()
        assert not sync.target("select from a")
        sync.weir.start()
    sync.equal("a", "b")


@scenario
def commits_while_a_table_is_back_filled(sync):
    sync.source("""create table a(id int primary key); create table b(id int primary key);
        insert into b select generate_series(1, 1000);
        create function gate(id int) returns boolean language plpgsql as $$ begin
            if id > 900 then perform pg_advisory_xact_lock_shared(1); end if; return true; end $$;
        select pg_advisory_lock(1)""")
    sync.start(source={"tables": ["public.a"]}).streaming()
    sync.reload(sync.components(source={"snapshot.filter": {"public.b": "public.gate(id)"},
                                        "snapshot.chunk_rows": 100}))
    sync.expect("select state, loading::text from weir.sinks, b where id = 1",
                ("loading", "{shop.public.b}"))
    sync.source("select pg_advisory_unlock(1)")
    sync.streaming()
    assert sync.target("select (select count(*) from b), loading, updated_at is null "
                       "from weir.sinks") == [(1000, [], False)]


def create_accounts(sync, count):
    sync.source(LARGE + f"""create table accounts(id int primary key, n int, photo text);
        insert into accounts select g, 0, g || l from generate_series(1, {count}) g, large(1) l""")


def transfer_until_loaded(sync, count, fault):
    """The first read in the state `streaming` must see all rows with their large values."""
    chance, faults = random.Random(1), [fault]

    def is_loaded():
        for _ in range(20):
            first, second, moved = chance.sample(range(1, count + 1), 3)
            sync.source(f"""update accounts set n = n + 1 where id in ({first}, -{first});
                update accounts set n = n - 1 where id in ({second}, -{second});
                update accounts set id = -id where id in ({moved}, -{moved})""")
        if not sync.target.columns("accounts"):
            return False
        (state, *found), = sync.target(
            "select (select state from weir.sinks), count(photo), sum(n) from accounts")
        assert state == "loading" or found == [count, 0], found
        if found[0] and faults:
            faults.pop()()
        return state == "streaming"
    sync.until(is_loaded, "the load ends", 300)
    sync.expect_same("select id, n, md5(photo) from accounts")


@full_scenario
def interrupted_snapshot_under_writes(sync):
    create_accounts(sync, 12000)
    sync.start(source={"partitions": 3, "snapshot.chunk_rows": 200})
    transfer_until_loaded(sync, 12000, sync.crash_weir)


@full_scenario
def table_under_writes_is_back_filled(sync):
    create_accounts(sync, 12000)
    sync.source("create table other(id int primary key)")
    source = {"partitions": 3, "snapshot.chunk_rows": 500}
    sync.start(source=source | {"tables": ["public.other"]}).streaming()
    sync.reload(sync.components(source=source))
    transfer_until_loaded(sync, 12000, sync.target.crash)


@full_scenario
def huge_transaction_in_bounded_memory(sync):
    sync.source("create table items(id int primary key, t text)")
    sync.start(source={"partitions": 3}).streaming()
    count = 1_000_000
    sync.source(f"""insert into items select g, repeat('x', case when g < 300000 then 1000 end)
        from generate_series(1, {count}) g""")
    sync.expect("select id from items where id = 1", 1, seconds=400)
    assert sync.target.value("select count(*) from items") == count
    peak = sync.weir.rss_mib("VmHWM")
    print(f"peak memory: {peak:.0f} MiB")
    assert peak < MEMORY_MIB, f"{peak:.0f} MiB"


@full_scenario
def many_batches_use_few_subtransactions(sync):
    """More than 64 in a transaction slow down all readers."""
    sync.source("create table items(id int primary key)")
    sync.start({"batch.size": 10}).streaming()
    sync.apply("items", "insert into items select generate_series(1, 2000)")
    count = sync.target.value("select count(distinct xmin::text) from items")
    assert count <= 64, f"{count} subtransactions"


if __name__ == "__main__":
    main()
