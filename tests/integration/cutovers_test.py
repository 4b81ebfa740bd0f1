"""Goal: a cutover and its undoing, and an edit of the form of a topic's records, leave a Postgres
copy right, or a problem whose remedy makes it right.
Method: short scenarios (sync_pair.py) that compare the copy with a query of the source."""
from postgres_capture import component
from sync_edits import PLAIN, TOPIC, await_idle_slots, effects, problem, reset, stopped
from sync_pair import EVOLVING, full_scenario, main

ITEMS = """create table items(id int primary key, n int, at timestamp);
    insert into items select g, g, '2024-01-01 07:00' from generate_series(1, 3) g"""
SCHEMAS = {"converter": "json_schema"}
COPY = "select id, n from report"


def capture(sync, name="shop", **options):
    return component("source", name, {"dsn": sync.source.dsn, "slot.name": sync.name, **PLAIN,
                                      **options})


def transform(name, columns, rest="", to=None):
    sql = f'select {columns} from "{TOPIC}" {rest}'
    return component("transform", name, {"sql": sql, "to": to or name}, None)


def report(sync, topic, name="copy"):
    return sync.sink(name, EVOLVING | {"from": [topic], "table": "report"})


def start(sync, text):
    sync.source(ITEMS)
    sync.weir.write(text)
    sync.weir.start()


def has_factor(sync, factor):
    sync.expect(COPY, *((row, row * factor) for row in (1, 2, 3)))


def undo_needs_a_reset(sync, text, name, pattern):
    """`text` gives the pipeline in which version "a" or "b" writes the copy."""
    start(sync, text("a"))
    has_factor(sync, 1)
    sync.reload(text("b"))
    sync.until(lambda: sync.target("select from report where n = 6") or sync.weir.trace("b"), "b")
    if sync.weir.trace("b"):
        reset(sync, "b")
    has_factor(sync, 2)
    sync.reload(text("a"))
    problem(sync, name, f"{pattern}.*weir reset {name}")
    sync.crash_weir()
    problem(sync, name, pattern)
    reset(sync, name)
    has_factor(sync, 1)
    sync.until(lambda: not sync.weir.trace(name), "no problem")


def views(sync):
    return (capture(sync) + transform("va", "id, max(n) as n", "group by id") +
            transform("vb", "id, max(n) * 2 as n", "group by id"))


@full_scenario
def topic_returns_to_a_sink(sync):
    undo_needs_a_reset(sync, lambda which: views(sync) + report(sync, "v" + which) +
                       transform("b", "id", to="unused"), "copy", "no longer reads")


@full_scenario
def sink_returns_to_a_table(sync):
    undo_needs_a_reset(sync, lambda which: views(sync) + report(sync, "v" + which, which), "a",
                       "the sink b has written table public.report")


@full_scenario
def new_sink_of_a_dropped_table_has_no_problem(sync):
    start(sync, views(sync) + report(sync, "vb", "b"))
    has_factor(sync, 2)
    sync.reload(views(sync))
    sync.target("drop table report")
    sync.reload(views(sync) + report(sync, "va", "a"))
    has_factor(sync, 1)
    sync.expect("select definition->'other_writers'->>'b' is not null from weir.notes "
                "where sink = 'a' and topic > ''", True)
    assert not sync.weir.trace("a")


@full_scenario
def new_sink_reports_the_rows_of_a_sink_that_is_not_running(sync):
    old = capture(sync) + transform("va", "id, max(n) as n", "group by id")
    new = old + transform("vb", "id, max(n) * 2 as n", "where id < 3 group by id")
    start(sync, old + report(sync, "va", "a"))
    has_factor(sync, 1)
    sync.reload(new + report(sync, "vb", "copy"))
    sync.run_remedy(sync.problem("the sink a, which wrote it before.*weir reset copy"))
    reset(sync, "copy")
    sync.expect(COPY, (1, 2), (2, 4))
    sync.until(lambda: not sync.weir.trace("copy"), "no problem")


@full_scenario
def paused_shard_is_a_problem_only_until_it_runs(sync):
    shards = capture(sync) + "".join(
        transform(name, "id, max(n) as n", f"where id {test} group by id")
        for name, test in (("va", "< 3"), ("vb", "= 3"))) + report(sync, "va", "a")
    start(sync, shards)
    sync.expect("select id from report", 1, 2)
    with stopped(sync, "a"):
        sync.reload(shards + report(sync, "vb"))
        problem(sync, "copy", "start that sink")
    sync.until(lambda: not sync.weir.trace("copy") + sync.weir.trace("a"), "no problem")
    has_factor(sync, 1)


@full_scenario
def stateless_sql_gets_a_text_key(sync):
    def text(columns):
        return capture(sync) + transform("t", columns, to="out") + report(sync, "out")
    start(sync, text("id, n"))
    has_factor(sync, 1)
    sync.reload(text("'item-' || id as _key, id, n"))
    sync.source("delete from items where id = 1; update items set n = 7 where id = 2")
    sync.run_remedy(sync.problem("DELETE FROM"))
    for name in ("t", "copy"):
        reset(sync, name)
        sync.expect(COPY, (2, 7), (3, 3))
    sync.source("delete from items where id = 2")
    sync.expect(COPY, (3, 3))


@full_scenario
def reset_says_that_a_topic_that_returns_is_appended_again(sync):
    def text(*topics):
        return views(sync) + sync.sink("copy", EVOLVING | {"from": topics, "insert.mode": "insert",
                                                           "primary.key.mode": "none"})
    start(sync, text("va", "vb"))
    sync.expect("select id from vb", 1, 2, 3)
    sync.reload(text("va"))
    assert "if vb returns to `from`, table public.vb gets its records again" in reset(sync, "copy")


@full_scenario
def cut_of_a_deleted_topic_does_not_stall_a_new_sink(sync):
    start(sync, capture(sync))
    sync.records(TOPIC, 3)
    sync.source("insert into items select generate_series(4, 50)")
    sync.records(TOPIC, 50)
    with stopped(sync, "shop"), sync.client() as client:
        assert client.delete_topics([TOPIC]) == {TOPIC: 0}
        sync.reload(capture(sync) + report(sync, "shop.*"))
        sync.until(lambda: "waiting for the topic" in sync.weir.log(), "the sink waits")
        sync.source("delete from items where id > 3")
        reset(sync, "shop")
    has_factor(sync, 1)


@full_scenario
def outdated_clone_is_a_problem(sync):
    start(sync, views(sync) + report(sync, "va"))
    has_factor(sync, 1)
    sync.target("create table clone(like report including all); insert into clone values (9, 9)")
    sync.reload(views(sync) + sync.sink("copy", {"from": ["va"], "table": "clone"}))
    sync.run_remedy(sync.problem("public.clone had other rows.*weir reset copy"))
    reset(sync, "copy")
    sync.expect("select id from clone", 1, 2, 3)
    sync.until(lambda: not sync.weir.trace("copy"), "no problem")


@full_scenario
def successor_that_starts_at_the_end_reports_what_it_skips(sync):
    start(sync, capture(sync) + transform("a", "id, n", to="out") + report(sync, "out"))
    has_factor(sync, 1)
    sync.reload(capture(sync) + report(sync, "out"))
    sync.source("update items set n = n * 2")
    sync.records(TOPIC, 6)
    successor = capture(sync) + report(sync, "out") + transform("b", "id, n", to="out")
    sync.reload(successor + 'start = "end"\n')
    problem(sync, "b", '3 with other values.*set start = "beginning".*weir reset b')
    sync.reload(successor)
    reset(sync, "b")
    has_factor(sync, 2)


@full_scenario
def stateless_sql_returns_to_a_topic(sync):
    def text(which):
        columns = "id, n" if which == "a" else "id, n * 2 as n"
        return capture(sync) + transform(which, columns, to="out") + report(sync, "out")
    undo_needs_a_reset(sync, text, "a", "3 with other values")


@full_scenario
def rows_in_place_of_events_are_a_problem(sync):
    start(sync, capture(sync) + sync.sink("copy", EVOLVING))
    sync.expect("select id from items", 1, 2, 3)
    flat = capture(sync, format="flat") + sync.sink("copy", EVOLVING)
    assert "different tables" in effects(sync, flat)["shop"]
    sync.reload(flat)
    sync.source("update items set n = 9")
    problem(sync, "copy", "divided between.*delete the topic and reset its writer")
    with sync.client() as client:
        assert client.delete_topics([TOPIC]) == {TOPIC: 0}
    reset(sync, "shop")
    reset(sync, "copy")
    sync.expect("select n from shop_public_items", 9, 9, 9)
    sync.until(lambda: not sync.weir.trace("copy"), "no problem")


def other_type_is_a_problem(sync, columns, value):
    def text(column):
        return (capture(sync) + transform("v", f"id, {column} as at", "group by id") +
                sync.sink("copy", {"from": ["v"], "table": "report", "schema.evolution": "basic"}))
    start(sync, text(columns[0]))
    sync.expect("select id from report", 1, 2, 3)
    sync.reload(text(columns[1]))
    sync.run_remedy(sync.problem("rounds or alters its new values"))
    reset(sync, "copy")
    sync.expect("select at::text from report where id = 1", value)
    sync.until(lambda: not sync.weir.trace("copy"), "no problem")


@full_scenario
def finer_type_is_a_problem(sync):
    other_type_is_a_problem(sync, ("max(at)::date", "max(at)"), "2024-01-01 07:00:00")


@full_scenario
def text_in_place_of_a_number_is_a_problem(sync):
    other_type_is_a_problem(sync, ("max(n)", "'00' || max(n)"), "001")


@full_scenario
def skipped_truncate_is_a_problem_once_truncates_apply(sync):
    def text(skipped, applies):
        return (capture(sync, **{"skipped.operations": skipped}) +
                sync.sink("copy", EVOLVING | {"truncate.enabled": applies}))
    start(sync, text("none", True))
    sync.expect("select id from items", 1, 2, 3)
    for row, name, edited in ((4, "copy", text("none", False)), (5, "shop", text("t", True))):
        sync.reload(edited)
        sync.source(f"truncate items; insert into items values ({row})")
        sync.expect(f"select id from items where id = {row}", row)
        sync.reload(text("none", True))
        problem(sync, name, f"(truncate|left out).*weir reset {name}")
        reset(sync, name)
        sync.expect("select id from items", row)


@full_scenario
def stateless_sql_gets_a_table_with_another_key(sync):
    def text(sql):
        options = {"sql": sql, "to": "out"}
        return capture(sync) + component("transform", "t", options, None) + report(sync, "out")
    sync.source("create table parts(item int, line int, primary key (item, line));"
                "insert into parts values (1, 1), (1, 2)")
    start(sync, text(f'select id, n from "{TOPIC}"'))
    has_factor(sync, 1)
    sync.reload(text('select item, line from "shop.public.parts"'))
    sync.run_remedy(sync.problem("DELETE FROM"))
    reset(sync, "t")
    for line in (3, 4):
        sync.source(f"insert into parts values (1, {line})")
        sync.expect("select line from report", *range(1, line + 1))
        sync.until(lambda: not sync.weir.trace("copy"), "no problem")
        reset(sync, "copy")


@full_scenario
def source_whose_idle_slot_was_replaced_reports_the_gap(sync):
    def run_alone(name, **options):
        sync.reload(capture(sync, name, **options) + report(sync, f"{name}.*", "to_" + name))
        row = sync.source.value("insert into items select max(id) + 1 from items returning id")
        sync.expect(f"select id from report where id = {row}", row)
        sync.reload("")
        await_idle_slots(sync)
    start(sync, "")
    run_alone("shop")
    sync.source(f"select pg_drop_replication_slot('{sync.name}')")
    run_alone("east")
    sync.source("delete from items where id = 1")
    run_alone("shop", on_gap="resnapshot")
    sync.reload(capture(sync, "east"))
    problem(sync, "east", "are missing")


@full_scenario
def other_input_is_refused_by_a_view_and_reported_by_stateless_sql(sync):
    def text(**options):
        sql = f'select id, {{}} from "{TOPIC}" {{}}'
        statements = {"view": sql.format("max(n) as n", "group by id"),
                      "plain": sql.format("n", "")}
        return capture(sync) + report(sync, "view") + "".join(
            component("transform", name, {"sql": each, "to": name, **options}, None)
            for name, each in statements.items())

    start(sync, text())
    has_factor(sync, 1)
    sync.records("plain", 3)
    assert "refusal: with this `input`" in effects(sync, text(input="json"))["view"]
    sync.reload(text(input="json"))
    problem(sync, "view", "undo the edit")
    problem(sync, "plain", "weir reset plain")
    sync.source("update items set n = n * 2")
    sync.records("plain", 6)
    sync.reload(text())
    has_factor(sync, 2)
    problem(sync, "plain", "weir reset plain")


@full_scenario
def bytes_as_text_are_a_problem_also_after_the_undo(sync):
    sync.source("create table items(id int primary key, n int, b bytea); "
                "insert into items values (1, 0, 'ab')")
    sync.start(SCHEMAS, PLAIN | SCHEMAS).equal("items")
    sync.reload(sync.components(SCHEMAS, PLAIN | SCHEMAS | {"binary.handling.mode": "hex"}))
    sync.until(lambda: sync.source("update items set n = n + 1") or sync.weir.trace("copy"), "text")
    problem(sync, "copy", "has the type bytea")
    sync.reload(sync.components(SCHEMAS, PLAIN | SCHEMAS))
    problem(sync, "shop", "binary.handling.mode.*weir reset shop")
    reset(sync, "shop")
    sync.equal("items")


@full_scenario
def a_key_that_becomes_null_is_a_problem(sync):
    sync.source("create table items(id timestamptz primary key, n numeric(5, 2)); "
                "insert into items values ('294246-12-31', 'NaN')")
    sync.start(SCHEMAS, PLAIN | SCHEMAS).expect("select count(*) from items", 1)
    assert "problems" not in sync.weir.page("/health")
    sync.source("insert into items values ('294276-01-01', 1)")
    problem(sync, "shop", "key lacks the value of public.items.id: is after the year 294246")


@full_scenario
def an_excluded_key_that_becomes_null_is_a_problem(sync):
    sync.source("create table items(id numeric primary key, n int); "
                "insert into items values ('NaN', 1)")
    sync.start(source=PLAIN | {"columns.plain_keys": True, "columns.distinct_keys": False,
                               "column.exclude.list": "public.items.id"})
    problem(sync, "shop", "key lacks the value of public.items.id: a Decimal")


@full_scenario
def a_former_mode_counts_within_arrays_and_domains(sync):
    sync.source("create table items(id int primary key); insert into items values (1)")
    sync.start(SCHEMAS, PLAIN | SCHEMAS | {"binary.handling.mode": "hex"})
    sync.expect("select count(*) from items", 1)
    sync.source("create domain blob as bytea; alter table items add b blob[] default '{ab}'")
    sync.expect("select count(b) from items", 1)  # by a back-fill, which follows a survey
    sync.reload(sync.components(SCHEMAS, PLAIN | SCHEMAS | {"binary.handling.mode": "base64"}))
    problem(sync, "shop", "binary.handling.mode.*weir reset shop")


@full_scenario
def defaults_in_place_of_null_are_a_problem_after_the_undo(sync):
    sync.source("create table items(id int primary key, note text default 'x'); "
                "insert into items values (1, null)")
    filling = {"value.converter.replace.null.with.default": True}
    sync.start(SCHEMAS, PLAIN | SCHEMAS | filling).expect("select note from items", "x")
    sync.reload(sync.components(SCHEMAS, PLAIN | SCHEMAS))
    problem(sync, "shop", "replace.null.with.default.*weir reset shop")
    reset(sync, "shop")
    sync.equal("items")


@full_scenario
def own_placeholder_is_not_written_as_a_value(sync):
    sync.source("create table items(id int primary key, n int, body text); "
                "alter table items alter body set storage external; "
                "insert into items values (1, 0, repeat('x', 9000))")
    sync.start(SCHEMAS, PLAIN | SCHEMAS | {"unavailable.value.placeholder": "?"}).equal("items")
    sync.source("update items set n = 1")
    sync.equal("items")


if __name__ == "__main__":
    main()
