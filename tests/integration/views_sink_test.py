"""Goal: with the Postgres sink, a view is a table in another database.
Method: a sink without options reads the views; its tables are compared with the source's answer."""
from sync_edits import reset, stopped
from sync_pair import full_scenario, scenario
from views_bank import Bank
from views_clicks import COUNTS, EVENT
from views_pipeline import View, at, main
from views_shop import ITEMS, SUMS, Shop


def start(views, **options):
    views.more = views.sink("copy", {"from": list(views.views), **options})
    views.run()


def copied(views, *transactions):
    for each in transactions or ["select"]:
        views.source(each)
        for view in views.views.values():
            views.source(f"create temp view shape as {view.sql}")
            cells = ", ".join(f'"{name}"' + ("::text" if kind.endswith(("[]", "jsonb")) else "")
                              for name, kind in views.source.columns("shape").items())
            views.expect(f"select {cells} from {view.name}",
                         *views.source(f"select {cells} from shape"))
            views.source("drop view shape")


@scenario
def null_and_empty_keys(views):
    views.source(ITEMS)
    views.add("sums", "kind", SUMS)
    views.add("total", "", "select count(*) as n, max(kind) as kind from items")
    start(views)
    copied(views)
    assert views.target.key("sums") == [("PRIMARY KEY (kind)",)]
    copied(views, "update items set kind = null where id > 1", "update items set n = n + 1")
    views.crash_weir()
    copied(views, "delete from items where kind is null", "delete from items")


@scenario
def json_null_differs_from_null(views):
    views.source("""create table docs(id int primary key, doc jsonb); insert into docs values
        (1, '{"a": null, "b": "null \\" null "}'), (2, '{"b": [null]}'), (3, 'null'), (4, null)""")
    members = "select id, doc->'b' as b, doc->'a' as a, doc from docs"
    views.add("stateless", "_key", members)
    views.add("events", "_key", members, format="debezium")
    views.add("members", "id", members, stateful=True)
    for each in list(views.views):
        views.source(f"create view {each} as {members}")
        views.add(f"of_{each}", "id", f"select id, jsonb_typeof(a) as kind, a, doc from {each}",
                  stateful=True)
    groups = "select doc->'a' as a, count(*) as n from docs group by 1"
    views.source(f"create view groups as {groups}")
    views.add("groups", "_key", groups)
    views.add("kinds", "_key", "select jsonb_typeof(a) as kind, sum(n) as n from groups group by 1")
    views.add("passed", "_key", "select a, n from groups")
    start(views)
    del views.views["events"]  # its copy has the name of the captured table
    copied(views, "select", "update docs set doc = (select doc from docs d where id = 5 - docs.id)",
           "delete from docs where id = 4", """update docs set doc = '{"a": null}' """)


@scenario
def renamed_keys_of_a_view_keep_their_types(views):
    views.source("""create table p(id int primary key, j jsonb, c int);
        insert into p values (1, '1', 1), (2, '"1"', 1), (3, '"pro"', 2)""")
    groups = "select j, c, count(*) as n from p group by 1, 2"
    views.source(f"create view groups as {groups}")
    views.add("groups", "_key", groups)
    views.add("renamed", "_key", "select j as plan, c as customer, n from groups")
    start(views)
    copied(views, "select", "insert into p values (4, 'null', null), (5, null, null)")
    views.crash_weir()
    copied(views, "delete from p where id in (1, 4)")
    columns = views.target.columns("renamed")
    assert (columns["j"], columns["c"]) == ("jsonb", "integer"), columns
    assert "changed from" not in views.weir.log()


@full_scenario
def views_of_the_shop(views):
    shop = Shop(views)
    shop.add("spent", "totals", "groups", "expressions", "ordered", "inner_join", "full_join",
             "pairs", "appended", "sliding", partitions=2)
    start(views)
    for _ in range(2):
        copied(views, *(shop.transaction(20) for _ in range(4)))
        views.crash_weir()
    copied(views, "delete from orders")


@scenario
def empty_table_has_the_types_of_its_definition(views):
    views.capture["format"] = "exact"
    views.source("""create table invoice(id int primary key, n int);
        insert into invoice values (1, 7);
        create table pay(id int primary key, invoice int, n int, at timestamptz(3))""")
    views.add("boxes", "_key", """select i.id, (i.n - coalesce(sum(p.n), 0)) / 2 as n, max(at) as at
        from invoice i left join pay p on p.invoice = i.id group by i.id, i.n""")
    views.add("joined", "_key", "select * from (select id from invoice) i left join pay using (id)")
    views.add("unpaid", "id", "select id from invoice where id not in (select invoice from pay)")
    start(views)
    copied(views)
    assert views.target.columns("boxes")["n"] == "bigint"
    views.crash_weir()
    copied(views, "update invoice set n = 9", "insert into pay values (1, 1, 2, now())")


@full_scenario
def warnings_about_unknown_and_padded_types(views):
    views.source("""create table invoice(id int primary key, n int, code char(3), other varchar(3));
        insert into invoice values (1, 8, 'us', 'eu');
        create table pay(id int primary key, n int)""")
    views.add("boxes", "id", """select i.id, (i.n - coalesce(p.n, 0)) / 2 as n
        from invoice i left join pay p on p.id = i.id""")
    views.add("codes", "_key", "select code from invoice except select other from invoice")
    views.run()
    for text in ('"pay" has no types before its first row', "trailing spaces count here"):
        views.until(lambda text=text: text in views.weir.log(), text)


@full_scenario
def input_that_is_empty_at_first(views):
    views.source(ITEMS + "create table sales(id int primary key, day date, amount numeric(8,2))")
    views.add("sold", "id", """select i.id, s.day, s.amount from items i
        left join sales s on s.id = i.id""")
    views.add("total", "", "select sum(amount) as amount, max(day) as day from sales")
    start(views)
    copied(views)
    views.crash_weir()
    copied(views, "insert into sales values (1, '2024-02-03', 1.25)")


@full_scenario
def edited_view(views):
    views.source(ITEMS)
    view = views.add("sums", "_key", SUMS, partitions=3)
    start(views, **{"schema.evolution": "full"})
    copied(views)
    for sql in ("select kind, avg(n) as n, count(*) as members from items group by kind",
                "select id, kind, avg(n) as n from items group by id, kind",
                "select avg(n) as n from items", SUMS):
        views.weir.stop()
        view.sql = sql
        views.run()
        copied(views, "select", "update items set n = n + 1")
    assert views.target.key("sums") == [("PRIMARY KEY (kind)",)]


@full_scenario
def whole_steps(views):
    bank = Bank(views)
    start(views)
    copied(views)
    seen = set()

    def has_seen_enough():
        (total, moves), = views.target("select sum(balance), sum(moves) from owners")
        assert total == bank.accounts * 200, total
        seen.add(moves)
        return len(seen) > 20

    with bank.busy():
        with views.holding("owners", 1):
            wanted = len(bank.total.records) + 10
            views.until(lambda: has_seen_enough() or len(bank.total.records) > wanted, "steps")
        views.until(has_seen_enough, "the table changes")
    copied(views)


@full_scenario
def edited_key_of_a_windowed_view(views):
    def click(seconds, *people):
        views.send("clicks", *({"page": "/", "who": each, "ts": at(seconds)} for each in people))

    views.capture = None
    view = views.add("counts", "_key", COUNTS, idle="0s", partitions=3)
    start(views)
    views.create("clicks", 1, EVENT)
    click(0, 1, 2, 3)
    click(100, 1, 2)
    views.expect("select n from counts", 3, 2)
    view.sql = COUNTS.replace("page,", "page, who,")
    views.run()
    rows = "select who::text, n from counts"
    views.expect(rows, (None, 3), ("1", 1), ("2", 1))
    assert "they stay, with null" in views.weir.log()
    views.crash_weir()
    click(100, 1, None)
    click(200, 4, 5)
    views.expect(rows, (None, 3), ("1", 2), ("2", 1), (None, 1), ("4", 1), ("5", 1))
    view.sql = COUNTS
    views.run()
    views.run_remedy(views.problem("closed windows"))
    views.expect("select n from counts", 2)
    assert views.target.key("counts") == [("PRIMARY KEY (page, window_start)",)]


@full_scenario
def stream_becomes_a_table(views):
    def text(sql):
        return (View("latest", "_key", sql).text() +
                views.sink("copy", {"from": ["latest"]}))

    def click(*pages):
        views.send("clicks", *({"page": each} for each in pages), counts=False)

    views.run()
    views.create("clicks")
    total = views.add("total", "_key", "select sum(n) as n from latest")
    views.more = text("select page::text as page, 1::bigint as n from clicks")
    views.run()
    click("a")
    views.expect("select page, n from latest", ("a", 1))
    views.shows(total, [{"n": 1}])
    views.more = text("select page::text as page, count(*) as n from clicks group by 1")
    views.run()
    views.expect("select count(*) from latest", 2)
    click("a")
    views.blocked(total, '"latest" began as a stream.*weir reset total')
    views.problem("each change of latest adds a row.*weir reset copy")
    with stopped(views, "latest"):
        views.admin.delete_topics(["latest"])["latest"].result()
        reset(views, "latest")
    views.target("drop table latest")
    for name in ("total", "copy"):
        reset(views, name)
    click("a")
    views.expect("select page, n from latest", ("a", 3))
    views.shows(total, [{"n": 3}])
    views.until(lambda: not views.problems(total) and not views.weir.trace("copy"), "no problem")


@full_scenario
def widened_column(views):
    views.source(ITEMS)
    views.add("sums", "kind", SUMS)
    start(views)
    copied(views)
    views.source("alter table items alter n type numeric; update items set n = 1.5")
    assert 'schema.evolution = "full"' in views.failure()
    assert 'with schema.evolution = "full"' in views.weir.log()
    start(views, **{"schema.evolution": "full"})
    copied(views)


main()
