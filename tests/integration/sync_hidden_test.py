"""Goal: a column that becomes hidden leaves no clear values in a copy without a problem, also
behind steps and views. Method: short scenarios (sync_pair.py) that edit a running pipeline."""
import re

from postgres_capture import component
from sync_edits import PLAIN, problem, reset, snapshot
from sync_pair import EVOLVING, full_scenario, main

UPSERT = EVOLVING | {"table": "items", "insert.mode": "upsert", "primary.key.mode": "record_key"}
EXCLUDED = {"columns.exclude": ["public.items.a"]}
RENAME = {"type": "ReplaceField$Value", "renames": "a:z"}
MASK = {"type": "MaskField$Value", "fields": "a", "replacement": "*"}
DROP = {"type": "ReplaceField$Value", "exclude": "a"}
VIEW = component("transform", "view", {"to": "view", "sql": """
    SELECT i.* FROM shop.public.items i JOIN shop.public.kinds k ON k.id = i.id"""}, None)
OF_VIEW = {"from": ["view"], "table": "items"}


def unwrap(*steps):
    return {"smt": [{"type": "ExtractNewRecordState"}, *steps]}


def only(pattern):
    return {"predicate": {"type": "TopicNameMatches", "pattern": pattern}}


def start(sync, sink, source=None, more=""):
    sync.source("""create table items(id int primary key, a text, b text);
        create table kinds(id int primary key);
        insert into items values (1, 'clear', 'b'); insert into kinds values (1), (2)""")
    sync.start({"from": ["shop.public.items"]} | sink, source, more)
    sync.expect("select id from items", 1)


def edit(sync, sink, source=None, more=""):
    sync.reload(sync.components({"from": ["shop.public.items"]} | sink, source) + more)


def keeps_values(sync, column):
    problem(sync, "copy", f"column {column} .* keeps its clear values")


def has_no_problem(sync):
    sync.until(lambda: not sync.weir.trace("copy"), "the sink has no problem")


def exclusion_is_a_problem(sync, sink, column, source=None, more=""):
    start(sync, sink, source, more)
    edit(sync, sink, (source or {}) | EXCLUDED, more)
    keeps_values(sync, column)
    sync.target(f"alter table items drop {column}")
    has_no_problem(sync)


@full_scenario
def excluded_before_an_unwrap(sync):
    exclusion_is_a_problem(sync, UPSERT | unwrap(), "a")


@full_scenario
def excluded_before_a_rename(sync):
    exclusion_is_a_problem(sync, UPSERT | unwrap(RENAME), "z")


@full_scenario
def excluded_before_a_view(sync):
    exclusion_is_a_problem(sync, OF_VIEW, "a", more=VIEW)


@full_scenario
def excluded_before_a_view_of_debezium_events(sync):
    exclusion_is_a_problem(sync, OF_VIEW, "a", PLAIN, VIEW)


@full_scenario
def a_dropped_column_is_not_taken_for_an_excluded_one(sync):
    start(sync, UPSERT | unwrap(RENAME), EXCLUDED)
    sync.source("alter table items drop b; insert into items values (2)")
    sync.expect("select definition#>>'{written_columns,shop.public.items,b}', "
                "definition->>'hidden_columns' from weir.notes where topic > ''", ("a", None))


@full_scenario
def a_step_of_the_source_excludes_it(sync):
    start(sync, UPSERT, PLAIN | unwrap())
    edit(sync, UPSERT, PLAIN | unwrap(DROP))
    keeps_values(sync, "a")


@full_scenario
def excluded_while_weir_is_stopped(sync):
    start(sync, UPSERT | unwrap())
    sync.weir.stop()
    sync.start(UPSERT | unwrap(), EXCLUDED)
    keeps_values(sync, "a")


@full_scenario
def a_step_of_the_sink_includes_less(sync):
    start(sync, UPSERT | unwrap())
    edit(sync, UPSERT | unwrap({"type": "ReplaceField$Value", "include": "b"}))
    problem(sync, "copy", 'keeps its clear values.*DROP COLUMN "?a')
    sync.target("alter table items drop a")
    has_no_problem(sync)


@full_scenario
def a_step_of_the_sink_renames_and_masks_it(sync):
    start(sync, UPSERT | unwrap())
    edit(sync, UPSERT | unwrap(RENAME, MASK | {"fields": "z"}))
    keeps_values(sync, "a")


@full_scenario
def a_mask_of_another_topic_changes_nothing(sync):
    other = MASK | only(".*kinds")
    router = {"type": "RegexRouter", "regex": ".*[.](.*)", "replacement": "copy_$1"}
    start(sync, UPSERT | {"smt": [router]}, unwrap())
    edit(sync, UPSERT | {"smt": [other, router]}, unwrap(other))
    sync.apply("items", "insert into items values (2, 'clear')")
    sync.expect("select definition->>'hidden_columns' from weir.notes where topic > ''", None)
    assert "rows again" not in sync.weir.log()


@full_scenario
def a_wider_predicate_reads_only_the_added_table(sync):
    def masking(pattern):
        return unwrap(MASK | only(pattern))

    sync.source("create table more(id int primary key, a text); insert into more values (1, 'a')")
    sink = UPSERT | {"from": ["shop.*"], "table": "{topic}"}
    sync.source("create table items(id int primary key, a text); insert into items values (1, 'a')")
    sync.start(sink, masking(".*items")).expect("select a from shop_public_more", "a")
    sync.reload(sync.components(sink, masking(".*(items|more)")))
    sync.expect("select a from shop_public_more", "*")
    assert "public.items has different column rules" not in sync.weir.log()
    assert "public.more has different column rules" in sync.weir.log()


@full_scenario
def a_mask_applies_to_one_of_two_merged_topics(sync):
    router = {"type": "RegexRouter", "regex": ".*", "replacement": "all"}
    masked = UPSERT | {"smt": [MASK | only(".*second"), router]}
    sync.source("""create table first(id int primary key, a text);
        create table second(like first including all); insert into first values (1, 'a')""")
    sync.start(UPSERT | {"smt": [router]}, unwrap()).expect("select a from items", "a")
    sync.source("insert into second values (2, 'a')")
    sync.expect("select a from items", "a", "a")
    sync.reload(sync.components(masked, unwrap()))
    keeps_values(sync, "a")
    reset(sync, "copy")
    sync.expect("select a from items", "a", "*")
    sync.crash_weir()
    sync.source("insert into second values (3, 'a')")
    sync.expect("select a from items", "a", "*", "*")
    assert not sync.weir.trace("copy")
    sync.expect("select definition->>'hidden_columns' from weir.notes where topic > ''", None)


@full_scenario
def a_column_that_another_table_writes_must_not_be_dropped(sync):
    sync.source("""create table first(id int primary key, a text);
        create table second(like first including all);
        insert into first values (1, 'a'); insert into second values (2, 'a')""")
    sync.start({"table": "items"}, PLAIN).expect("select a from items", "a", "a")
    sync.reload(sync.components({"table": "items"}, PLAIN | {"columns.exclude": ["*.second.a"]}))
    problem(sync, "copy", "keeps its clear values; run `weir reset")


@full_scenario
def exact_writes_an_excluded_column_again(sync):
    start(sync, {}, PLAIN)
    edit(sync, {}, PLAIN | EXCLUDED)
    keeps_values(sync, "a")
    edit(sync, {})
    has_no_problem(sync)


@full_scenario
def a_mask_loses_its_predicate(sync):
    start(sync, UPSERT | unwrap(MASK | {"predicate": {"type": "HasHeaderKey", "name": "x"}}))
    edit(sync, UPSERT | unwrap(MASK))
    problem(sync, "copy", "weir reset copy")


@full_scenario
def an_item_of_a_field_list_misses(sync):
    sync.source("""create table users(id int primary key, email text, ssn text)
            partition by hash (id);
        create table part partition of users for values with (modulus 1, remainder 0);
        insert into users values (1, 'clear', 'clear')""")
    wrong = {"typo": ("field.exclude.list", "emial"), "table": ("field.include.list", "part:email"),
             "bare": ("field.include.list", "public.users:email"),
             "pattern": ("field.exclude.list", "shop.public.*:ssn"),
             "joined": ("field.exclude.list", "other, ssn"),
             "parent": ("field.exclude.list", "shop.public.users:ssn")}
    sync.start({"field.exclude.list": ["email", "later"]}, more="".join(
        sync.sink(name, {"table": name + ".{table}", option: [item]})
        for name, (option, item) in wrong.items()))
    sync.expect("select ssn from users", "clear")
    for name, (option, item) in wrong.items():
        problem(sync, name, re.escape(f"{option} has {item}"))
        assert not sync.target.columns(f'"{name}".part')


@full_scenario
def a_later_column_matches_a_pattern_of_a_field_list(sync):
    start(sync, {"field.exclude.list": ["secret_*"]})
    sync.weir.stop()
    sync.target("delete from weir.notes where topic > ''")  # the sink still counts as a new one
    sync.weir.start()
    sync.source("alter table items add secret_key text; update items set secret_key = 'clear'")
    problem(sync, "copy", "the column of topic .* is secret_key")
    assert "secret_key" not in sync.target.columns("items")


@full_scenario
def check_names_a_misspelt_pattern(sync):
    sync.source("create table items(id int primary key)")
    pipeline = sync.components({"from": ["shop.public.i*", "shop.pubilc.o*"]})
    _, text = sync.check(pipeline, "--connect")
    assert "shop.pubilc.o* has the prefix" in text and "public.i* has" not in text, text


@full_scenario
def outboxes_do_not_exempt_other_tables(sync):
    routers = [{"type": "EventRouter", **only(each)} for each in (".*box1", ".*box2")]
    start(sync, UPSERT, PLAIN | {"smt": routers + unwrap()["smt"]})
    edit(sync, UPSERT, PLAIN | {"smt": routers + unwrap(MASK)["smt"]})
    sync.expect("select a from items", "*")


@full_scenario
def a_rule_for_a_plain_key_needs_a_reset(sync):
    source = PLAIN | {"columns.plain_keys": True, "columns.distinct_keys": False}
    sync.source("create table users(email text primary key, ssn text);"
                "insert into users values ('a', 'clear')")
    sync.start(None, source).equal("users")
    sync.reload(sync.components(None, source | {"column.mask.with.1.chars": "public.users..*"}))
    problem(sync, "shop", "new column rules.*weir reset shop")
    reset(sync, "shop")
    sync.expect("select ssn from users", "*")


@full_scenario
def exact_follows_a_change_to_plain_keys(sync):
    source = {"column.mask.with.1.chars": "public.users.email", "columns.distinct_keys": False}
    sync.source("create table users(email text primary key); insert into users values ('a')")
    sync.start(None, source).expect("select email from users", "*")
    sync.reload(sync.components(None, source | {"columns.plain_keys": True}))
    sync.expect("select email from users", "a")


@full_scenario
def a_step_of_the_source_includes_less(sync):
    start(sync, UPSERT, PLAIN | unwrap())
    edit(sync, UPSERT, PLAIN | unwrap({"type": "ReplaceField$Value", "include": "id,b"}))
    keeps_values(sync, "a")


@full_scenario
def a_table_without_a_key_needs_a_reset(sync):
    sync.source("""create table items(a text); alter table items replica identity full;
        insert into items values ('clear')""")
    sync.start(None, PLAIN).equal("items")
    sync.reload(sync.components(None, PLAIN | {"column.mask.with.1.chars": "public.items.a"}))
    problem(sync, "shop", "new column rules.*weir reset shop")
    reset(sync, "shop")
    sync.expect("select a from items", "*")


@full_scenario
def a_step_of_the_source_masks_it(sync):
    start(sync, UPSERT, PLAIN | unwrap())
    edit(sync, UPSERT, PLAIN | unwrap(MASK))
    sync.expect("select a from items", "*")
    assert not sync.weir.trace("shop")


@full_scenario
def a_step_of_the_sink_masks_it(sync):
    start(sync, UPSERT | unwrap())
    edit(sync, UPSERT | unwrap(MASK))
    keeps_values(sync, "a")
    edit(sync, UPSERT | unwrap())
    has_no_problem(sync)
    edit(sync, UPSERT | unwrap(MASK))
    sync.crash_weir()
    keeps_values(sync, "a")
    reset(sync, "copy")
    sync.expect("select a from items", "*")
    has_no_problem(sync)
    sync.crash_weir()
    sync.source("insert into items values (2, 'clear')")
    sync.expect("select a from items", "*", "*")
    sync.expect("select definition->>'hidden_columns' from weir.notes where topic > ''", None)


@full_scenario
def a_later_mask_misses_the_rows_that_the_sink_keeps(sync):
    archive = EVOLVING | {"delete.enabled": False}
    start(sync, archive)
    sync.source("delete from items; insert into items values (2, 'clear', 'b')")
    sync.expect("select id from items", 1, 2)
    edit(sync, archive, {"columns.mask": ["public.items.a"]})
    sync.expect("select a from items", "clear", "****")
    problem(sync, "copy", "column a .* may keep their clear values")
    with sync.client() as client:
        assert client.delete_topics(["shop.public.items"]) == {"shop.public.items": 0}
    snapshot(sync, "shop")
    reset(sync, "copy")
    sync.source("insert into items values (3, 'clear', 'b')")
    sync.expect("select id, a from items", (2, "****"), (3, "****"))
    has_no_problem(sync)


if __name__ == "__main__":
    main()
