"""Goal: views over tables equal Postgres's answer, with the documented keys, records and topics.
Method: the same SQL text runs in a pipeline and in Postgres, without REPLICA IDENTITY FULL."""
import json
import time

from pipeline_process import weir
from reading import read_to_end
from sync_pair import LARGE, exchange, full_scenario, scenario
from tier import by_tier
from views_pipeline import ORIGIN, main
from views_shop import ITEMS, QUERIES, SUMS, Shop


@scenario
def every_kind_of_view(views):
    shop = Shop(views)
    shop.add()
    views.capture = {"partitions": 3}
    views.run()
    shop.exercise(by_tier(3, 15))
    views.commit("delete from orders", "delete from customers; delete from products")


@full_scenario
def every_kind_of_view_over_empty_tables(views):
    Shop(views)
    tables = "customers", "orders", "stock", "products"
    for each in tables:
        views.source(f"create temp table all_{each} as table {each}; delete from {each}")
    # The key columns of a table are unknown until its first record.
    for name, (_, sql) in QUERIES.items():
        views.add(name, "_key", sql)
    views.run()
    views.commit("select", *(f"insert into {each} table all_{each}" for each in tables))
    for name, (key, _) in QUERIES.items():
        assert views.settings(name)["cleanup.policy"] == "compact", name
        for each in views.views[name].rows:
            assert key == "_key" or set(json.loads(each)) == set(key.split()), (name, each)


@full_scenario
def exact_format(views, **capture):
    shop = Shop(views)
    shop.add("spent", "totals", "three_tables", "tagged", "two_column_key", "daily")
    views.capture = {"partitions": 2, **(capture or {"format": "exact"})}
    views.run()
    shop.exercise(4)


@full_scenario
def flat_format(views):
    exact_format(views, format="flat")


@full_scenario
def records_with_schemas(views):
    exact_format(views, converter="json_schema", key_converter="json_schema", compact=True)


@scenario
def topics_cuts_and_metrics(views):
    def cuts():
        found = read_to_end(views.weir.address, "weir-cuts", 1, fetch_wait_max_ms=10)
        return [each.value() and json.loads(each.value()) for each in found
                if b"sums" in each.key()]

    views.source(ITEMS)
    sums = views.add("sums", "kind", SUMS)
    dated = views.add("dated", "", f"""select count(*) as n,
        '{ORIGIN}'::timestamptz as _timestamp from items""")
    began = time.time()
    views.run()
    views.agree()
    views.commit("update items set n = 3 - n where kind = 'a'",
                 "update items set n = 9 where n = 3")
    assert len(sums.records) == 3, sums.values()
    assert began <= sums.records[0].timestamp()[1] / 1000 <= time.time()
    assert dated.records[0].timestamp()[1] == ORIGIN.timestamp() * 1000
    settings = views.settings("sums")
    assert (settings["cleanup.policy"], settings["min.compaction.lag.ms"]) == ("compact", "3600000")
    assert views.settings("weir-state.connect-sums")["cleanup.policy"] == "compact"
    views.until(lambda: cuts()[-1]["ends"] == {"sums": {"0": sums.records[-1].offset() + 1}},
                "a cut after the last record")
    found = cuts()
    assert found[0]["loading"] == ["sums"] and not found[-1]["loading"], found
    assert [each["n"] - found[0]["n"] for each in found] == list(range(len(found))), found
    views.reaches(sums, "state_keys", 3, operator="table items")
    assert views.metric(sums, "state_bytes", operator="table items") > 0
    top = weir("top", "--once", "--http", f"127.0.0.1:{views.weir.http_port}").stdout
    assert "table items" in top, top
    with views.client() as client:
        views.until(lambda: client.committed("connect-sums", "items", 0)[1] >= 6, "group offsets")
    del views.views["sums"]
    views.run()
    views.until(lambda: cuts()[-1] is None, "the cut is deleted")


@full_scenario
def numbers_ties_and_long_keys(views):
    views.source("""create table items(id int primary key, f float8, d numeric, t text);
        insert into items values (1, 0.5, 1.0, repeat('x', 700) || 'b'),
        (2, 0.25, 1.00, repeat('x', 700) || 'a'), (10, 0.25, 2, repeat('x', 700) || 'c')""")
    views.capture = {"format": "exact"}
    views.add("floats", "", "select sum(f) as f, max(f) as most, min(t) as t from items")
    views.add("decimals", "d", "select d, count(*) as n from items group by d")
    views.add("mixed", "_key", "select a.id as _key, b.f from items a join items b on b.id = a.d")
    views.add("long_keys", "t", "select t, count(*) as n from items group by t order by t limit 2")
    views.add("ties", "id", "select id from items order by f limit 1",
              "select id from items order by f, id limit 1")
    views.run()
    for each in ("1e300", "NaN", "Infinity"):
        views.commit(f"insert into items values (4, '{each}', 2.0)",
                     "delete from items where id = 4")
    views.commit("delete from items where id = 1", "delete from items where id = 2")


@full_scenario
def columns_with_the_names_of_an_envelope(views):
    views.source("create table items (id int primary key, schema jsonb, payload jsonb);"
                 """insert into items values (1, null, '{"n": 3}'), (2, null, null)""")
    views.add("inner_rows", "_key", "select schema, payload from items order by id limit 9")
    outer = views.add("counted", "", "select count(*) as n, count(payload) as m from inner_rows")
    views.run()
    views.shows(outer, [{"n": 2, "m": 1}])


@full_scenario
def several_statements(views):
    views.source(ITEMS)
    most = "select max(n) as most from items"
    views.add("sums", "kind", f"{SUMS}; insert into most {most}", SUMS, partitions=3)
    views.run()
    views.add("most", "", most)
    views.commit("select", "delete from items where id = 3", "update items set kind = id")


@full_scenario
def inputs_that_appear_later(views):
    views.source(ITEMS + "create table empty(id int primary key, day date)")
    none = views.add("nothing", "", "select count(*) as n, max(day) as day from empty")
    left = views.add("dates", "id", """select i.id, e.day + 1 as day from items i
        left join empty e on e.id = i.id""")
    waits = views.add("waits", "id", "select i.id, k.label from items i "
                      "left join kinds k on k.kind = i.kind")
    views.run()
    views.agree(none, left)
    views.blocked(waits, "kinds")
    assert not waits.records
    views.commit("create table kinds(kind text primary key, label text);"
                 "insert into kinds values ('a', 'A')",
                 "insert into empty values (1, '2024-02-28')", "delete from empty")
    assert views.settings("dates")["cleanup.policy"] == "compact"


@full_scenario
def tables_of_other_writers(views):
    def event(op, key, n):
        return {"id": key}, {"op": op, "source": {"connector": "postgresql"}, "before": None,
                             "after": None, "before" if op == "d" else "after": {"id": key, "n": n}}

    views.capture = None
    both = views.add("joined", "id", "select a.id, a.n::int + b.n::int as n from compacted a "
                     "join events b on b.id = a.id")
    views.run()
    views.create("compacted", 2, cleanup_policy="compact")
    views.create("events", 2)
    views.produce(*(({"id": n % 3}, {"id": n % 3, "n": n}) for n in range(6)), topic="compacted")
    views.produce(*(event("c", n, 10) for n in range(3)), event("r", 0, 20))
    views.shows(both, [{"id": 0, "n": 23}, {"id": 1, "n": 14}, {"id": 2, "n": 15}])
    views.produce(({"id": 1}, None), ({"id": 7}, None), topic="compacted")
    views.produce(event("d", 2, None))
    views.shows(both, [{"id": 0, "n": 23}])


@full_scenario
def source_without_transactions(views):
    shop = Shop(views)
    shop.add("spent", "largest")
    views.capture = {"delivery": "at_least_once", "partitions": 2}
    views.run()
    views.commit(*(shop.transaction(20) for _ in range(5)))


@full_scenario
def changes_as_a_stream(views):
    views.source(ITEMS + "create table keyless(n int); alter table keyless replica identity full;"
                 "insert into keyless values (1)")
    ops = views.add("ops", "op", "select _op as op, count(*) as n from items group by _op")
    keyless = views.add("refused", "", "select sum(n) as n from keyless")
    views.run()
    views.fails(keyless, "keyless", " key")
    views.source("update items set n = 0; delete from items where id = 1")
    views.shows(ops, [{"op": "r", "n": 3}, {"op": "u", "n": 3}, {"op": "d", "n": 1}])


@full_scenario
def unchanged_large_values(views, **capture):
    views.source(LARGE + ITEMS + "alter table items add doc text; update items set doc = large(id)")
    views.capture = capture
    docs = views.add("docs", "id", "select id, n, doc, md5(doc) from items order by id limit 9")
    sums = views.add("sums", "kind", SUMS)
    views.run()
    views.commit("select", "update items set n = n + 1")
    views.crash_weir()
    views.commit("update items set n = n + 1")
    views.source("update items set id = 7, n = 0 where id = 1")
    views.agree(sums)
    views.blocked(docs, "REPLICA IDENTITY FULL")
    views.commit("update items set doc = large(9) where id = 7")
    assert all(len(each["doc"]) == 6400 for each in docs.values() if each)
    if not capture:
        views.capture = {"toast": "fill"}
        views.run()
        views.commit("alter table items replica identity full", exchange("items", "id", 2, 3, 0))


@full_scenario
def omitted_large_values(views):
    unchanged_large_values(views, format="exact")


@full_scenario
def truncate(views):
    views.source(ITEMS)
    sums = views.add("sums", "kind", SUMS)
    assert "truncate" in views.check(views.text())[1].lower()
    views.capture = {"skipped.operations": "none", "compact": True}
    views.run()
    views.commit("select", "truncate items; insert into items values (5, 'b', 3)")
    assert len(sums.records) == 3, sums.values()
    views.commit("truncate items")


@full_scenario
def truncate_of_several_partitions(views):
    views.source(ITEMS)
    sums = views.add("sums", "kind", SUMS)
    views.capture = {"skipped.operations": "none", "partitions": 2}
    views.run()
    views.agree()
    views.commit("truncate items")
    refill = "truncate items; insert into items select g, g % 3, g from generate_series({}) g"
    views.commit("select", refill.format("1, 40"), refill.format("30, 50"))
    views.add("later", "kind", SUMS)
    views.run()
    views.commit("select", "truncate items")
    assert not views.problems(sums)


@full_scenario
def truncate_of_several_partitions_without_cuts(views):
    views.source(ITEMS)
    sums = views.add("sums", "kind", SUMS)
    views.capture = {"skipped.operations": "none", "partitions": 2, "delivery": "at_least_once"}
    views.run()
    views.agree()
    views.source("truncate items")
    views.fails(sums, "truncate", "partition")
    sums.options["on_gap"] = "accept"
    views.run()
    views.agree()


@scenario
def names_in_queries(views):
    def query(sql, form="--csv"):
        done = weir("sql", "--bootstrap", views.weir.address, form, sql)
        assert done.returncode == 0, done.stderr
        return done.stdout.split()

    views.source(ITEMS)
    views.run()
    for topic, member in "ax", "by":
        views.create(topic)
        views.send(topic, {member: 2, "id": 1}, {member: 3, "id": ord(topic)}, counts=False)
    joined = "select * from a join b using (id)"
    assert query(joined) == query(f"select j.* from ({joined}) j") == ["id,x,y", "1,2,2"]
    assert query(joined, "--json") == ['{"id":1,"x":2,"y":2}']
    assert query("select b.* from a join b using (id)") == ["y,id", "2,1"]
    views.records("items", 3)
    grouped = "select {0}::int / 9 as {1}, count(*) from {2} group by {1}"
    assert query(grouped.format("n", "n", "items"))[1:] == ["0,1"] * 3
    assert query(grouped.format("id", "n", "items"))[1:] == ["0,3"]
    assert query(grouped.format("x", "x", "a"))[1:] == ["0,2"]


main()
