"""Goal: errors of rows, edited SQL, altered tables, lost input and state_max give no wrong row.
Method: cause each in a running pipeline, and compare the view with Postgres after the remedy."""
from pipeline_process import weir
from postgres_capture import component
from sync_pair import LARGE, full_scenario, scenario
from views_pipeline import main
from views_shop import ITEMS, QUERIES, SUMS, Shop

RATIOS = "select kind, 60 / sum(n) as ratio from items group by kind"


def edit(views, view, sql, records):
    """Reloads, and expects one step with this number of records."""
    steps = len(view.steps)
    view.sql = sql
    views.run()
    views.agree(view)
    assert [len(each) for each in view.steps[steps:]] == [records], view.steps[steps:]


@scenario
def error_of_a_row(views):
    views.source(ITEMS)
    strict = views.add("strict", "kind", RATIOS)
    tolerant = views.add("tolerant", "kind", RATIOS, RATIOS + " having sum(n) <> 0", dlq="bad")
    views.run()
    views.agree()
    views.commit("update items set n = 0; update items set n = 5")
    count = len(strict.records)
    for each in "n = 0 where id = 3", "n = 1 where id = 1":
        views.source("update items set " + each)
        views.agree(tolerant)
    assert '"b"' in views.blocked(strict, "division by zero")
    views.crash_weir()
    views.blocked(strict, "division by zero")
    assert len(strict.records) == count
    views.commit("update items set n = 4 where id = 3")
    views.until(lambda: not views.problems(strict), "the problem ends")
    letter, = views.records("bad", 1)
    assert b"division by zero" in dict(letter.headers())["__connect.errors.exception.message"]


@full_scenario
def other_errors_of_rows(views):
    views.source(ITEMS)
    keyed = views.add("keyed", "_key", "select n as _key, id from items order by id limit 9")
    doubled = views.add("doubled", "", "select sum(n * 2) as n from items")
    skipping = views.add("skipping", "", doubled.sql, doubled.sql + " where n < 99",
                         tolerance="all")
    views.run()
    views.agree()
    views.commit("update items set n = 4 - n")
    views.source("update items set n = 2000000000 where id > 1")
    views.blocked(keyed, "_key")
    assert '"id"' in views.blocked(doubled, "out of range")
    views.agree(skipping)
    doubled.sql = "select sum(n::bigint * 2) as n from items"
    views.run()
    views.agree(doubled)
    views.commit("delete from items where id = 2", "update items set n = id")


@full_scenario
def tolerance_ends_a_problem(views):
    views.source(ITEMS + "update items set n = 0 where id = 3")
    view = views.add("ratios", "kind", RATIOS, RATIOS + " having sum(n) <> 0")
    views.run()
    views.blocked(view, "division by zero")
    view.options["dlq"] = "bad"
    views.run()
    views.agree()
    assert len(views.records("bad", 1)) == 1


@full_scenario
def result_that_is_too_large(views):
    views.source(ITEMS)
    sql = "select kind, repeat('x', sum(n)::int) as bar from items group by kind"
    views.add("bars", "kind", sql, sql + " having sum(n) < 999", dlq="bad",
              record_bytes_max=1_000_000)
    views.run()
    views.commit("select", "update items set n = 2000000 where id = 3", "update items set n = 3")
    assert len(views.records("bad", 1)) == 1


@scenario
def edited_sql(views):
    views.source(ITEMS + """insert into items values (4, 'c', 9);
        create table kinds(kind text primary key, label text);
        insert into kinds values ('a', 'A'), ('b', 'A')""")
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    view.sql = SUMS.upper().replace(" ", "\n ").replace("ITEMS", "items") + " -- the same\n"
    view.options.update(state_max="1GiB", commit_interval="50ms")
    views.run()
    views.commit("update items set n = 8 where id = 4")
    assert views.metric(view, "rebuilds_total") == 0
    edit(views, view, SUMS + " having sum(n) < 5", 1)
    views.reaches(view, "rebuilds_total", 1)
    edit(views, view, "select kind, max(n) as n from items group by kind", 2)
    view.key = "label"
    edit(views, view, "select label, max(n) as n from items join kinds using (kind) group by 1", 4)
    views.commit("delete from items where id = 3")


@full_scenario
def edits_through_every_kind_of_view(views):
    shop = Shop(views)
    views.capture = {"partitions": 2}
    view = views.add("edited", "_key", "")
    for name, (_, sql) in QUERIES.items():
        view.sql, steps = sql, len(view.steps)
        views.run()
        views.agree()
        assert len(view.steps) <= steps + 1, name
        views.commit(shop.transaction())


@full_scenario
def view_of_an_edited_view(views):
    views.source(ITEMS)
    first = views.add("sums", "_key", SUMS, partitions=3)
    second = views.add("total", "", "select sum(n) as n, count(*) as members from sums")
    for sql in SUMS, "select id, avg(n) as n from items group by id", "select max(n) n from items":
        first.sql, second.oracle = sql, f"with sums as ({sql}) {second.sql}"
        views.run()
        views.commit("select", "update items set n = n + 1")
    assert len(second.records) == 6, second.values()


@full_scenario
def edit_while_stopped(views):
    views.source(ITEMS)
    view = views.add("sums", "kind", "select kind, count(*) as n from items group by kind")
    views.run()
    views.agree()
    views.commit("update items set n = 7", "update items set n = 1")
    edit(views, view, SUMS + " having kind = 'a'", 1)
    views.weir.kill()
    views.source("update items set kind = 'c' where id = 1")
    view.sql = SUMS
    views.run()
    views.agree()
    view.options["group"] = "other"
    view.rows.clear()
    edit(views, view, SUMS, 3)


@full_scenario
def altered_table(views, **capture):
    views.source(ITEMS)
    views.capture = {"partitions": 2, **capture}
    sums = views.add("sums", "kind", SUMS)
    views.add("whole", "id", "select * from items order by n desc, id limit 2")
    views.run()
    views.agree()
    views.commit("alter table items add note text; update items set note = 'x', n = 4 where id = 3")
    assert views.metric(sums, "rebuilds_total") == 0
    views.commit("alter table items alter n type bigint; insert into items values (4, 'a', 1e12)",
                 "alter table items alter n type numeric(20,2);"
                 "update items set n = 0.25 where id = 1",
                 "alter table items alter id type bigint; delete from items where id = 2",
                 "alter table items drop note; update items set n = 5 where id = 3",
                 "alter table items add flag int default 7; update items set n = n + 1")
    del views.views["whole"]
    views.run()
    views.source("alter table items rename n to m; update items set m = 1")
    views.fails(sums, '"n"')
    sums.sql = "select kind, count(*) as n from items group by kind"
    views.run()
    views.agree()


@full_scenario
def altered_table_in_exact_format(views):
    altered_table(views, format="exact", partitions=1)  # a retyped key causes a truncate


@full_scenario
def view_of_an_added_column(views):
    views.source(ITEMS)
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    views.commit("alter table items add extra int; update items set extra = 4, n = 0 where id = 1")
    view.sql = "select kind, sum(extra) as n from items group by kind"
    views.add("later", "kind", view.sql)
    views.run()
    views.agree()


@full_scenario
def input_removed_by_retention(views):
    views.source(ITEMS + "alter table items add other int")
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    views.expire("items")
    edit(views, view, SUMS.replace("sum(", "min("), 1)
    stored, view.sql = view.sql, SUMS.replace("(n)", "(other)")
    later = views.add("later", "kind", SUMS, SUMS + " having kind = 'z'")
    views.run()
    for each in view, later:
        views.fails(each, "on_gap", "compact")
    views.silent()
    view.sql, later.options["on_gap"] = stored, "accept"
    views.run()
    views.commit("insert into items values (9, 'z', 1)")
    views.turn(view, "pause", "PAUSED")
    views.source("update items set n = 5 where id = 9")
    views.agree(later)
    views.expire("items")
    views.weir.ask("PUT", "/connectors/sums/resume")
    views.fails(view, "on_gap")


@full_scenario
def state_max(views):
    views.source(ITEMS)
    view = views.add("sums", "kind", SUMS, state_max="1MiB")
    views.run()
    views.agree()
    views.source("insert into items select g, repeat('k', 99), g from generate_series(9, 30000) g")
    views.fails(view, "state_max", "table items")
    views.silent()
    view.options["state_max"] = "1GiB"
    views.run()
    views.agree()


@full_scenario
def renamed_columns_in_exact_format(views):
    views.source(ITEMS)
    views.capture = {"format": "exact"}
    sums = views.add("sums", "kind", SUMS)
    whole = views.add("whole", "id", "select * from items order by id limit 9")
    views.run()
    views.agree()
    views.may_fail.add("sums")
    views.source("alter table items rename n to m; update items set m = 7 where id = 1")
    views.agree(whole)
    views.fails(sums, '"n"')
    sums.sql = SUMS.replace("(n)", "(m)")
    views.add("later", "kind", sums.sql)
    views.run()
    views.agree()
    views.crash_weir()
    views.commit("delete from items where id = 2")


@full_scenario
def renamed_large_column(views):
    views.source(LARGE + ITEMS + "alter table items add doc text; update items set doc = large(id)")
    views.capture = {"format": "exact"}
    views.add("whole", "id", "select * from items order by id limit 9")
    views.run()
    views.agree()
    views.source("alter table items rename doc to body; update items set n = 7 where id = 1")
    views.agree()
    views.source("alter table items rename body to old; alter table items add body text;"
                 "update items set n = n + 1")
    views.agree()


@scenario
def truncate_behind_stateless_sql(views):
    views.source(ITEMS)
    views.capture = {"format": "exact"}
    views.more = component("transform", "large", {
        "sql": "select id, n from items where n > 1", "to": "large"}, None)
    counted = views.add("counted", "", "select count(*) as n from large",
                        "select count(*) as n from items where n > 1")
    views.run()
    views.agree()
    views.commit("truncate items; insert into items values (2, 'a', 5)", "truncate items")
    assert counted.values() == [{"n": 2}, {"n": 1}, {"n": 0}]


@full_scenario
def reader_that_is_added_after_a_truncate(views):
    views.source(ITEMS)
    views.capture = {"format": "exact"}
    copied = views.add("copied", "_key", "select id, n from items")
    views.run()
    views.agree()
    views.source("truncate items; insert into items values (5, 'a', 5)")
    views.until(lambda: {"id": 5, "n": 5} in copied.values(), "the row after the truncate")
    counted = views.add("counted", "", "select count(*) as n from copied",
                        "select count(*) as n from items")
    views.run()
    views.blocked(copied, "had before a truncate")
    views.crash_weir()
    views.blocked(copied, "had before a truncate")
    done = weir("reset", "copied", "--yes", "--file", views.weir.file)
    assert done.returncode == 0, done
    del views.views["copied"]
    views.agree(counted)
    views.until(lambda: not views.problems(copied), "the problem ends")


@full_scenario
def rows_that_have_left_the_range_of_the_clock(views, sql="select id from t where due > now()"):
    views.source("""create table t(id int primary key, due timestamptz);
        alter table t replica identity full""")
    views.capture = {"format": "exact"}
    views.more = component("transform", "due", {"sql": sql, "to": "due"}, None)
    counted = views.add("counted", "", "select count(*) as n from due")
    views.run()
    views.until(lambda: "streaming from" in views.weir.log(), "the stream")
    views.source("insert into t select g, now() + interval '3 s' from generate_series(1, 3) g")
    views.shows(counted, [{"n": 3}])
    views.until(lambda: not views.source("select 1 from t where due > now()"), "they are due")
    views.source("delete from t where id = 1")
    views.shows(counted, [{"n": 2}])
    views.source("truncate t")
    views.shows(counted, [{"n": 0}])


@full_scenario
def clock_in_a_subquery(views):
    rows_that_have_left_the_range_of_the_clock(
        views, "with x as (select id, due > now() as stays from t) select id from x where stays")


@full_scenario
def clock_in_a_function_that_returns_rows(views):
    rows_that_have_left_the_range_of_the_clock(
        views, "select id, unnest(case when due > now() then array[1] end) as n from t")


@full_scenario
def truncate_survives_later_compaction(views):
    views.source(ITEMS)
    views.capture = {"format": "exact"}
    views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    views.commit("truncate items")
    keys = [each.key() for each in views.records("items", 5) if b'"op":"t"' in each.value()]
    assert len(keys) == 1 and keys[0]


@full_scenario
def name_of_a_former_column(views):
    views.source(ITEMS + "alter table items add m int; update items set m = n + 10")
    views.capture = {"format": "exact"}
    views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    views.commit("alter table items drop n; alter table items rename m to n",
                 "alter table items drop n, add n int default 7")


@full_scenario
def name_of_a_former_column_in_a_stream(views):
    views.source(ITEMS + "alter table items add note text")
    views.capture = {"format": "exact"}
    views.add("changes", "", "select count(*) as n from items where _op <> 'd'",
              "select count(*) as n from items")
    views.run()
    views.agree()
    views.commit("alter table items drop note; insert into items values (98)",
                 "alter table items add note text; insert into items values (99)")
    views.silent(seconds=3)


@full_scenario
def a_renamed_table_is_a_problem(views):
    views.source(ITEMS)
    views.capture = {"format": "exact"}
    sums = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    views.source("alter table items rename to things")
    views.until(lambda: "was dropped, renamed" in str(views.problems(sums)), "the problem")
    views.crash_weir()
    views.until(lambda: "was dropped, renamed" in str(views.problems(sums)), "it lasts")
    views.source("alter table things rename to items")
    views.until(lambda: not views.problems(sums), "the problem ends")
    views.commit("delete from items where id = 2")


main()
