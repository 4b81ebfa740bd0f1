"""Goal: SQL that names a partitioned table equals Postgres, although each partition has its own
topic. Method: partitions are added, dropped and altered under running views."""
import contextlib
import datetime

import psycopg2

from pipeline_process import weir
from sync_pair import full_scenario, scenario
from views_pipeline import bag, main, parse

TABLES = """create type state as enum ('open', 'paid', 'closed');
    create table payment(id int, month int, amount numeric(5, 2), state state,
        primary key (id, month)) partition by range (month);
    create table payment_1 partition of payment for values from (1) to (2);
    create table payment_2(state state, amount numeric(5, 2), month int not null, id int not null);
    alter table payment attach partition payment_2 for values from (2) to (3);
    create table payment_3 partition of payment for values from (3) to (4) partition by hash (id);
    create table payment_3a partition of payment_3 for values with (modulus 2, remainder 0);
    create table payment_3b partition of payment_3 for values with (modulus 2, remainder 1);
    create table payment_4 partition of payment for values from (4) to (5);
    insert into payment select g, g % 3 + 1, g, (enum_range(null::state))[g % 2 + 1]
    from generate_series(1, 20) g"""
SUMS = "select month, sum(amount) as total, max(state) as last from payment group by month"


def query(views, text, *options):
    done = weir("sql", "--bootstrap", views.weir.address, "--json", *options, text)
    assert done.returncode == 0, done
    return bag(map(parse, done.stdout.splitlines()))


@scenario
def partitions_come_and_go(views):
    views.source(TABLES)
    sums = views.add("sums", "month", SUMS)
    views.add("paid", "id month", "select * from payment where state > 'open'", stateful=True)
    views.run()
    views.agree()
    views.commit("update payment set month = 1 where id < 6; delete from payment where id = 7",
                 "insert into payment values (1, 4, 5, 'closed')",
                 """create table payment_5 partition of payment for values from (5) to (6);
                    insert into payment values (1, 5, 5, 'paid')""")
    time, before = datetime.datetime.now(datetime.UTC).isoformat(), bag(views.answer(sums))
    views.commit("drop table payment_2")
    views.crash_weir()
    views.commit("update payment set amount = amount + 1")
    assert query(views, SUMS) == bag(views.answer(sums))
    assert query(views, SUMS, "--as-of", time) == before


@full_scenario
def joins_and_levels(views):
    views.source(TABLES)
    views.add("pairs", "_key", """select a.id, a.month, b.amount from payment a
        left join payment_3 b on b.id = a.id + 1 and b.month = 3""")
    views.add("best", "id month", "select id, month from payment order by amount desc limit 3")
    views.add("open", "", "select count(*) as n from payment where payment.state = 'open'")
    views.run()
    views.agree()
    views.commit("update payment set month = 3, amount = 30 - id where id % 4 = 0",
                 "alter table payment detach partition payment_1",
                 "delete from payment")


@full_scenario
def label_that_only_one_partition_has_seen(views):
    views.source(TABLES)
    views.capture["format"] = "exact"
    views.add("last", "", "select max(state) as last, min(state) as first from payment")
    views.add("pairs", "", """select count(*) as n from payment a join payment b
        on a.id % 2 = b.id % 2 and a.state < b.state""")
    views.run()
    views.agree()
    views.commit("alter type state add value 'due' before 'paid'",
                 "insert into payment values (30, 2, 1, 'due')",
                 "delete from payment where id = 30")


@full_scenario
def added_column(views):
    views.source(TABLES)
    sums = views.add("sums", "month", SUMS)
    views.run()
    views.agree()
    views.commit("""alter table payment add fee int;
        insert into payment values (30, 1, 1, 'open', 3)""")
    sums.sql = "select month, sum(fee) as fees from payment group by month"
    views.may_fail.add("sums")
    views.run()
    views.blocked(sums, 'have no column "fee"')
    done = weir("snapshot", "shop", "public.payment", "--file", views.weir.file)
    assert done.returncode == 0, done
    views.agree()


@full_scenario
def new_partition_while_a_view_is_paused(views):
    views.source(TABLES)
    counted = views.add("counted", "", "select count(*) as n from payment")
    both = views.add("both_counts", "", "select count(*) - (select n from counted) as d "
                     "from payment", "select 0 as d")
    views.run()
    views.agree()
    views.turn(counted, "pause", "PAUSED")
    views.source("""create table payment_5 partition of payment for values from (5) to (6);
        insert into payment values (1, 5, 5, 'paid')""")
    views.blocked(both, "waiting for transform.counted")
    done = weir("sql", "--bootstrap", views.weir.address, "--as-of", "now", both.sql)
    assert done.returncode == 1 and "no earliest time" in done.stderr, done
    views.turn(counted, "resume", "RUNNING")
    views.agree()
    assert both.values() == [{"d": 0}]


@full_scenario
def transaction_that_fills_a_new_partition(views):
    views.source(TABLES)
    total = views.add("total", "", "select sum(amount) as total from payment")
    views.run()
    views.agree()
    for month in range(5, 9):
        views.commit(f"""create table payment_{month} partition of payment
            for values from ({month}) to ({month + 1});
            update payment set month = {month} where id = {month}""")
    assert total.values() == [{"total": 210}]


def moves_behind_a_backlog(views, row_format):
    views.source(TABLES + """; create table filler(id int primary key);
        create table ledger(id int primary key, total numeric); insert into ledger values (1, 210);
        create table payment_5(like payment including all);
        insert into payment_5 values (1, 5, 90, 'paid')""")
    views.capture["format"] = row_format
    gap = views.add("gap", "", """select sum(amount) - (select total from ledger) as gap,
        (select count(*) from filler) as n from payment""")
    views.run()
    views.agree()
    for move in ("attach partition payment_5 for values from (5) to (6)",
                 "detach partition payment_5"):
        views.weir.kill()
        for _ in range(30):
            views.source("""insert into filler select g + (select coalesce(max(id), 0) from filler)
                from generate_series(1, 5000) g""")
        views.source(f"""alter table payment {move};
            update ledger set total = (select sum(amount) from payment)""")
        views.run()
        views.commit("update ledger set total = total + 1")
        views.commit("update ledger set total = total - 1")
    assert {each["gap"] for each in gap.values()} == {0, -1}


@scenario
def partition_moves_behind_a_backlog(views):
    moves_behind_a_backlog(views, "exact")


@full_scenario
def partition_moves_behind_a_backlog_of_plain_events(views):
    moves_behind_a_backlog(views, "debezium")


def changes_without_events(views, *changes):
    """Each change alters the sum, and its transaction corrects the ledger."""
    views.source(TABLES + """; alter table payment add fee numeric default 1;
        create table ledger(id int primary key, total numeric);
        insert into ledger values (1, 210)""")
    views.capture["format"] = "exact"
    total = views.add("total", "", "select coalesce(sum(amount), 0) as total from payment")
    gap = views.add("gap", "id", "select *, (select total from total) - total as gap from ledger",
                    "select *, 0 as gap from ledger")
    views.run()
    views.agree()
    for each in changes:
        views.turn(total, "pause", "PAUSED")
        views.source(f"{each}; update ledger set total = ({total.sql})")
        views.until(lambda: "transform.total" in weir(
            "sql", "--bootstrap", views.weir.address, "--as-of", "now", gap.sql).stderr,
            "--as-of finds the view behind")
        views.turn(total, "resume", "RUNNING")
        views.agree()
    assert {each["gap"] for each in gap.values()} == {0}


SWAP = "; ".join(f"alter table payment rename {each}"
                 for each in ("amount to spare", "fee to amount", "spare to fee"))


@scenario
def loads_reach_views_of_views(views):
    views.capture["publish.via.partition.root"] = True
    changes_without_events(views, "drop table payment_1", SWAP,
                           "drop table payment_2, payment_3, payment_4")
    views.commit("""create table payment_0 partition of payment default;
        insert into payment (id, month, amount) values (1, 1, 0)""")


@full_scenario
def swapped_columns_of_partitions(views):
    changes_without_events(views, SWAP, "alter table payment drop amount, add amount int default 3")


@full_scenario
def catalog_that_cannot_be_read(views):
    views.source(TABLES + """; create table ledger(id int primary key, total numeric);
        insert into ledger values (1, 210)""")
    gap = views.add("gap", "id", "select *, (select sum(amount) from payment) - total as gap "
                    "from ledger")
    views.run()
    views.agree()
    server, allow = views.source.server, f"alter database {views.name} allow_connections "
    views.until(lambda: views.weir.metric("weir_postgres_slot_lag_bytes") is not None,
                "the watch has its session")
    server.sql(allow + "false")
    views.source("""drop table payment_1;
        update ledger set total = (select sum(amount) from payment)""")
    views.until(lambda: "cannot check the tables" in views.weir.page("/health"), "the problem")
    views.silent()
    server.sql(allow + "true")
    views.agree()
    assert {each["gap"] for each in gap.values()} == {0}


@full_scenario
def pending_detach_and_foreign_partition(views):
    views.source(TABLES)
    sums = views.add("sums", "month", SUMS)
    views.run()
    views.agree()
    with contextlib.closing(psycopg2.connect(views.source.dsn)) as reader:
        reader.cursor().execute("select from payment")
        views.source("set statement_timeout = '500ms'")
        with contextlib.suppress(psycopg2.errors.QueryCanceled):
            views.source("alter table payment detach partition payment_1 concurrently")
        views.source("reset statement_timeout")
    assert views.source.value("select count(*) from pg_inherits where inhdetachpending") == 1
    views.agree()
    views.source("""create foreign data wrapper none_at_all;
        create server nowhere foreign data wrapper none_at_all;
        create table log(month int) partition by list (month);
        create table log_1 partition of log for values in (1);
        create foreign table log_2 partition of log for values in (2) server nowhere""")
    sums.sql = "select month, count(*) as n from log group by month"
    views.run()
    views.blocked(sums, "must capture it and all its partitions")


@full_scenario
def snapshot_without_a_stream(views):
    views.source(TABLES)
    views.capture["snapshot.mode"] = "initial_only"
    sums = views.add("sums", "month", SUMS)
    views.run()
    views.agree()
    assert query(views, SUMS, "--as-of", "now") == bag(views.answer(sums))


@full_scenario
def switch_to_the_topic_of_the_parent(views):
    views.source(TABLES)
    views.add("sums", "month", SUMS)
    views.run()
    views.agree()
    views.capture["publish.via.partition.root"] = True
    views.run()
    views.commit("update payment set amount = amount + 1")


@full_scenario
def name_that_lacks_the_prefix(views):
    views.source("create table items (id int primary key)")
    views.capture["topic"] = "shop.{schema}.{table}"
    count = views.add("count", "", "select count(*) as n from public.items")
    views.run()
    views.blocked(count, r"did you mean shop\.public\.items\?.*\{schema\}\.\{table\}")


@full_scenario
def partition_that_is_not_captured(views):
    views.source(TABLES)
    sums = views.add("sums", "month", SUMS)
    views.run()
    views.agree()
    views.capture["tables"] = ["public.*", "!public.payment_1"]
    views.run()
    views.blocked(sums, "must capture it and all its partitions")


main()
