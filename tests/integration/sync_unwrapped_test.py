"""Goal: a table that a sink fills by key with unwrapped rows has the protections of any other copy.
Method: short scenarios (sync_pair.py), each with the step in the source, in the sink, and with
Connect's schemas in place of the types header."""
from postgres_capture import component
from sync_edits import PLAIN, TOPIC, problem, recovers, reset, snapshot, start_items, stopped
from sync_pair import EVOLVING, full_scenario, main

UNWRAP = {"smt": [{"type": "ExtractNewRecordState"}]}
SCHEMAS = {"converter": "json_schema"}
BY_TOMBSTONE = {"smt": [{"type": "ExtractNewRecordState", "drop.tombstones": "false"}]}
NO_TOMBSTONES = {"tombstones.on.delete": False}
UPSERT = EVOLVING | {"table": "items", "insert.mode": "upsert", "primary.key.mode": "record_key"}


def miss_a_delete(sync, sink, source):
    start_items(sync, sink, source)
    sync.source("insert into items values (4); delete from items where id = 1")
    sync.expect("select id from items", 1, 2, 3, 4)


def skipped_delete_is_a_problem(sync, sink, source):
    miss_a_delete(sync, sink | {"delete.enabled": False}, source)
    sync.reload(sync.components(sink, source))
    problem(sync, "copy", "deletes were skipped.*weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def marked_rows_can_stay_and_their_marks_are_text(sync):
    rewrite = {"type": "ExtractNewRecordState", "delete.tombstone.handling.mode": "rewrite",
               "add.fields": "op"}
    sync.source("create table items(id int primary key); insert into items values (1), (2)")
    sync.start(UPSERT | {"smt": [rewrite], "keep_marked_rows": True}, PLAIN)
    sync.expect("select id from items", 1, 2)
    sync.source("delete from items where id = 1")
    sync.expect("select id from items where __deleted = 'true' and __op = 'd'", 1)


@full_scenario
def a_tombstone_deletes_a_marked_row(sync):
    rewrite = {"type": "ExtractNewRecordState", "add.fields": "op",
               "delete.tombstone.handling.mode": "rewrite-with-tombstone"}
    sync.source("create table items(id int primary key); insert into items values (1), (2)")
    sync.start(UPSERT | {"smt": [rewrite], "keep_marked_rows": True}, PLAIN)
    sync.expect("select id from items", 1, 2)
    sync.source("delete from items where id = 1")
    sync.expect("select id from items", 2)


ITEMS = "create table items(id int primary key, a text, b text); insert into items values (1, 1, 2)"
SWAP = "".join(f"alter table items rename {old} to {new};" for old, new in ("ax", "ba", "xb"))


def rows_are_read_again(sync, sink, source=None, more=""):
    sync.source(ITEMS)
    sync.start(sink, source, more).equal("items")
    sync.apply("items", "alter table items add plain int; insert into items values (2)")
    assert "rows again" not in sync.weir.log()
    sync.apply("items", "alter table items add n int default 4; insert into items values (3)", SWAP)
    assert not sync.weir.trace("copy")


@full_scenario
def the_sink_drops_definitions(sync):
    rows_are_read_again(sync, UPSERT | UNWRAP)


@full_scenario
def the_source_drops_definitions(sync):
    rows_are_read_again(sync, UPSERT, UNWRAP)


@full_scenario
def a_transform_drops_definitions(sync):
    sql = {"sql": "SELECT * FROM shop.public.items WHERE id < 9", "to": "small"}
    rows_are_read_again(sync, UPSERT | {"from": ["small"]},
                        more=component("transform", "small", sql, None))


@full_scenario
def a_later_sink_has_a_problem_until_a_snapshot(sync):
    sync.source(ITEMS)
    sync.start({"table": "direct"}).streaming()
    sync.source("alter table items add n int default 4; insert into items values (2)")
    sync.expect("select n from direct", 4, 4)
    sync.reload(sync.components({"table": "direct"}) + sync.sink("late", UPSERT | UNWRAP))
    problem(sync, "late", "lack the values of column n")
    snapshot(sync, "shop")
    recovers(sync, "late")


@full_scenario
def a_router_drops_definitions(sync):
    router = {"type": "ByLogicalTableRouter", "topic.regex": ".*", "topic.replacement": "shop.all"}
    rows_are_read_again(sync, EVOLVING | {"table": "items"}, {"smt": [router]})


@full_scenario
def a_sink_that_appends_causes_no_back_fill(sync):
    sync.source(ITEMS)
    sync.start(UNWRAP | {"table": "items", "insert.mode": "insert"}).equal("items")
    sync.source("alter table items add n int default 4; insert into items values (2)")
    sync.expect("select id from items", 1, 2)
    assert "rows again" not in sync.weir.log()


@full_scenario
def a_view_gets_no_definitions(sync):
    small = {"sql": "SELECT * FROM shop.public.items WHERE id < 9", "to": "small"}
    view = {"sql": "SELECT id, max(a) AS a, max(b) AS b FROM small GROUP BY id", "to": "view"}
    sync.source(ITEMS)
    more = component("transform", "small", small, None) + component("transform", "view", view, None)
    sync.start({"from": ["view"], "table": "items"}, more=more).equal("items")
    sync.apply("items", SWAP)


@full_scenario
def a_name_is_used_again(sync):
    sync.source(ITEMS)
    sync.start(UPSERT | UNWRAP).equal("items")
    sync.apply("items", "alter table items drop a; insert into items values (2)")
    sync.crash_weir()
    sync.apply("items", "alter table items add a text; insert into items values (3)")


@full_scenario
def source_unwraps(sync):
    skipped_delete_is_a_problem(sync, UPSERT, PLAIN | UNWRAP)


@full_scenario
def sink_unwraps(sync):
    skipped_delete_is_a_problem(sync, UPSERT | UNWRAP, PLAIN)


@full_scenario
def rows_have_schemas(sync):
    skipped_delete_is_a_problem(sync, UPSERT | SCHEMAS, PLAIN | UNWRAP | SCHEMAS)


def follow_a_new_prefix(sync, while_stopped):
    router = {"type": "RegexRouter", "regex": ".*[.](.*)", "replacement": "$1"}
    sink = EVOLVING | {"insert.mode": "upsert", "primary.key.mode": "record_key", "smt": [router]}
    start_items(sync, sink, PLAIN | UNWRAP)
    with stopped(sync, "shop"):
        sync.source(while_stopped)
        sync.reload(sync.components(sink | {"from": ["next.*"]},
                                    PLAIN | UNWRAP | {"topic.prefix": "next"}))
        reset(sync, "shop")


@full_scenario
def new_topic_behind_a_router_lacks_a_row(sync):
    follow_a_new_prefix(sync, "delete from items where id = 1")
    problem(sync, "copy", "weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def new_topic_behind_a_router_has_all_rows(sync):
    follow_a_new_prefix(sync, "insert into items values (4)")
    sync.equal("items")
    sync.expect("select definition->>'former_before_xid' from weir.notes where topic > ''", None)
    assert not sync.weir.trace("copy")


@full_scenario
def sink_misses_a_tombstone(sync):
    miss_a_delete(sync, UPSERT | BY_TOMBSTONE, PLAIN | NO_TOMBSTONES)
    problem(sync, "copy", "wrote no tombstone")
    sync.reload(sync.components(UPSERT | UNWRAP, PLAIN))
    problem(sync, "copy", "weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def source_has_dropped_both_halves_of_a_delete(sync):
    miss_a_delete(sync, UPSERT, PLAIN | BY_TOMBSTONE | NO_TOMBSTONES)
    sync.reload(sync.components(UPSERT, PLAIN | BY_TOMBSTONE))
    problem(sync, "shop", "tombstones.on.delete.*weir reset shop")


@full_scenario
def filter_of_tombstones_is_undone(sync):
    step = {"type": "Filter", "predicate": {"type": "RecordIsTombstone"}}
    miss_a_delete(sync, UPSERT | {"smt": [step]}, PLAIN | UNWRAP)
    sync.reload(sync.components(UPSERT, PLAIN | UNWRAP))
    problem(sync, "copy", "former `smt`.*weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def wrong_converter_is_undone(sync):
    sink, source = UPSERT | {"tolerance": "all"}, PLAIN | UNWRAP
    start_items(sync, sink, source)
    sync.reload(sync.components(sink | {"converter": "string", "key_converter": "auto"}, source))

    def is_skipped():
        sync.source("update items set n = coalesce(n, 0) + 1")
        return "not a JSON object" in sync.weir.log()

    sync.until(is_skipped, "a skipped record")
    problem(sync, "copy", "skipped bad records.*set `dlq`")
    sync.reload(sync.components(sink, source))
    problem(sync, "copy", "skipped bad records.*weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def quiet_copy_is_checked_after_a_restart(sync):
    start_items(sync, UPSERT, PLAIN | UNWRAP)
    sync.crash_weir()
    sync.target("truncate items")
    problem(sync, "copy", "was emptied or replaced.*weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def compaction_leaves_only_the_tombstone(sync):
    def is_compacted():
        sync.source("update items set n = coalesce(n, 0) + 1")
        return sync.records(TOPIC, 1)[0].value() is None

    sync.weir.broker = '"log.cleaner.backoff.ms" = 200\n'
    sync.start_sink()
    with sync.client() as client:
        client.create_topics({TOPIC: 1}, configs=(
            ("cleanup.policy", "compact"), ("segment.ms", "200"),
            ("min.cleanable.dirty.ratio", "0")))
    sync.weir.stop()
    start_items(sync, UPSERT | UNWRAP, PLAIN | {"compact": True})
    with stopped(sync, "copy"):
        sync.source("delete from items where id = 1")
        sync.until(is_compacted, "the tombstone is the first record")
    problem(sync, "copy", "drops tombstones.*weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


def reset_after_retention_is_a_problem(sync, first_offset):
    start_items(sync, UPSERT, PLAIN | UNWRAP)
    with sync.client() as client:
        client.delete_records(TOPIC, 0, first_offset)
    reset(sync, "copy")
    problem(sync, "copy", "retention has removed.*delete the topic.*weir snapshot.*weir reset copy")
    with sync.client() as client:
        assert client.delete_topics([TOPIC]) == {TOPIC: 0}
    snapshot(sync, "shop")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def retention_has_removed_some_rows(sync):
    reset_after_retention_is_a_problem(sync, 2)


@full_scenario
def retention_has_removed_all_rows(sync):
    reset_after_retention_is_a_problem(sync, -1)


if __name__ == "__main__":
    main()
