"""Goal: no edit of a writer and no migration lets a sink write a column that its `smt` hides.
Method: a Postgres copy and a file behind a capture; both are searched for the clear values."""
import pathlib

from node import wait_for
from postgres_capture import component
from sync_edits import PLAIN, effects, problem, refused_reset, reset
from sync_pair import EVOLVING, SECONDS, full_scenario, main

USERS = """create table users(id int primary key, name text, email text);
    insert into users select g, 'n', 'secret' || g from generate_series(1, 3) g"""
UNWRAP = {"type": "ExtractNewRecordState"}
TOPIC = "shop.public.users"


def mask(fields="email", topic=None):
    step = {"type": "MaskField$Value", "fields": fields, "replacement": "hidden"}
    return step | ({"predicate": {"type": "TopicNameMatches", "pattern": topic}} if topic else {})


def capture(sync, name="shop", **options):
    return component("source", name, {"dsn": sync.source.dsn, "slot.name": f"{sync.name}_{name}",
                                      "partitions": 3, **PLAIN, **options})


def output(sync):
    return pathlib.Path(sync.weir.file).with_name("users.jsonl")


def sinks(sync, topics, *steps):
    shared = {"from": [topics], "smt": [UNWRAP, *steps]}
    return (sync.sink("copy", EVOLVING | shared | {"table": "users", "insert.mode": "upsert",
                                                   "primary.key.mode": "record_key"}) +
            component("sink", "lines", shared | {"path": str(output(sync))}, "file"))


def start(sync, text):
    sync.source(USERS)
    sync.weir.write(text)
    sync.weir.start()
    arrives(sync, 3)


def arrives(sync, row):
    sync.expect(f"select id from users where id = {row}", row)
    sync.until(lambda: output(sync).exists() and f'"id":{row}' in output(sync).read_text(),
               f"the file has row {row}")
    assert "secret" not in output(sync).read_text() + str(sync.target("table users"))


def stop_until_the_new_name_is_hidden(sync, writers, topic):
    sync.source("insert into users values (4, 'n', 'secret4')")
    for _ in range(2):
        for name in ("copy", "lines"):
            problem(sync, name, 'hidden field "email", and has the new field "contact"')
        sync.crash_weir()
    sync.reload(writers + sinks(sync, topic, mask("email,contact")))
    arrives(sync, 4)


def with_sql(sync, columns, topic="out"):
    sql = f'select id, {columns} from "{TOPIC}"'
    return capture(sync) + component("transform", "t", {"sql": sql, "to": topic}, None)


@full_scenario
def computed_column_in_place_of_a_hidden_one_stops_the_sinks(sync):
    start(sync, with_sql(sync, "name, email") + sinks(sync, "out", mask()))
    edited = with_sql(sync, "substr(email, 1, 9) as contact")
    sync.reload(edited + sinks(sync, "out", mask()))
    stop_until_the_new_name_is_hidden(sync, edited, "out")


@full_scenario
def second_output_of_a_hidden_alias_is_refused(sync):
    readers = sinks(sync, "out", mask("contact"))
    start(sync, with_sql(sync, "email as contact") + readers)
    for more, field in (("email", "email"), ("*", "email"), ("_value", "_value")):
        sync.reload(with_sql(sync, f"email as contact, {more}") + readers)
        problem(sync, "t", f'hides "contact" in out, but would write its values as "{field}"')
        sync.reload(with_sql(sync, "email as contact") + readers)
        wait_for(lambda: not sync.weir.trace("t"), SECONDS, "the former SQL runs")


@full_scenario
def copy_of_a_field_that_a_source_hides_is_refused(sync):
    def file(**options):
        return capture(sync, smt=[UNWRAP | options, mask()]) + sinks(sync, TOPIC)
    start(sync, file())
    sync.reload(file(**{"add.fields": "after.email"}))
    problem(sync, "shop", 'moves "email" before its mask')


@full_scenario
def exclusion_with_a_wrong_topic_is_refused(sync):
    def copy(item, name="copy"):
        return sync.sink(name, EVOLVING | {"from": ["shop.public.*"], "table": name,
                                           "field.exclude.list": [item]})
    sync.source(USERS)
    right = capture(sync) + copy(TOPIC + ":email")
    sync.weir.write(right)
    sync.weir.start()
    sync.expect("select count(*) from copy", 3)
    for item in ("shop.pubilc.users:email", "public.users:email", "public.users.email"):
        sync.reload(capture(sync) + copy(item))
        problem(sync, "copy", f'"{item}" in field.exclude.list matches no')
    sync.reload(right + copy("public.users:email", "second"))
    wait_for(lambda: "so the column is written" in sync.weir.page("/health"), SECONDS, "a problem")
    assert "secret" not in str(sync.target("table copy"))


@full_scenario
def rename_by_one_of_two_sources_stops_the_sinks(sync):
    def sources(*steps):
        return (capture(sync, topic="{table}", tables=["public.users"], smt=[UNWRAP, *steps]) +
                capture(sync, "other", topic="{table}", tables=["public.*", "!public.users"],
                        smt=[UNWRAP]))
    sync.source("create table other(id int primary key)")
    start(sync, sources() + sinks(sync, "users", mask()))
    edited = sources({"type": "ReplaceField$Value", "renames": "email:contact"})
    sync.reload(edited + sinks(sync, "users", mask()))
    stop_until_the_new_name_is_hidden(sync, edited, "users")


@full_scenario
def hoisted_row_stops_the_sinks(sync):
    start(sync, capture(sync, smt=[UNWRAP]) + sinks(sync, TOPIC, mask()))
    hoist = {"type": "HoistField$Value", "field": "row"}
    sync.reload(capture(sync, smt=[UNWRAP, hoist]) + sinks(sync, TOPIC, mask()))
    sync.source("insert into users values (4, 'n', 'secret4')")
    for name in ("copy", "lines"):
        problem(sync, name, 'hidden field "email" inside "row"')
    assert "secret" not in output(sync).read_text() + str(sync.target("table users"))


@full_scenario
def schema_beside_the_row_stops_a_json_sink(sync):
    def file(written, read):
        return capture(sync, smt=[UNWRAP], converter=written) + component("sink", "lines", {
            "from": [TOPIC], "smt": [mask()], "converter": read, "path": str(output(sync))}, "file")

    def has_row(row):
        return output(sync).exists() and f'"id":{row}' in output(sync).read_text()

    sync.source(USERS)
    sync.weir.write(file("json", "json"))
    sync.weir.start()
    sync.until(lambda: has_row(3), "the snapshot")
    sync.reload(file("json_schema", "json"))
    sync.source("insert into users values (4, 'n', 'secret4')")
    problem(sync, "lines", 'inside "payload".*converter = "json_schema"')
    sync.reload(file("json_schema", "json_schema"))
    sync.until(lambda: has_row(4), "the new row")
    assert "secret" not in output(sync).read_text()


@full_scenario
def excluded_field_is_left_out_of_the_whole_value(sync):
    sync.source(USERS)
    sync.weir.write(capture(sync, smt=[UNWRAP], converter="json") + sync.sink("copy", {
        "from": [TOPIC], "table": "users", "field.exclude.list": ["email"]}))
    sync.weir.start()
    sync.expect("select _value::text from users",
                *(f'{{"id": {each}, "name": "n"}}' for each in (1, 2, 3)))


@full_scenario
def alias_is_refused_also_after_a_drop_and_in_another_topic(sync):
    start(sync, with_sql(sync, "name, email") + sinks(sync, "out", mask()))
    sync.reload(with_sql(sync, "name") + sinks(sync, "out", mask()))
    sync.source("insert into users values (4, 'n', 'secret4')")
    arrives(sync, 4)
    for topic in ("out", "next"):
        edited = with_sql(sync, "lower(email) as contact", topic)
        if topic == "out":
            assert "refusal: sink." in effects(sync, edited + sinks(sync, topic, mask()))["t"]
        sync.reload(edited + sinks(sync, topic, mask()))
        problem(sync, "t", f'hides "email" in {topic}, but would write its values as "contact"')
    sync.source("insert into users values (5, 'n', 'secret5')")
    sync.reload(edited + sinks(sync, "next", mask("email,contact")))
    sync.weir.ask("POST", "/connectors/t/restart?includeTasks=true")
    arrives(sync, 5)


@full_scenario
def alias_of_a_transform_that_is_added_again_is_a_problem(sync):
    readers = sinks(sync, "out", mask())
    start(sync, with_sql(sync, "name, email") + readers)
    sync.reload(capture(sync) + readers)
    edited = with_sql(sync, "name, email, lower(email) as contact")
    assert 'as "contact"' in effects(sync, edited + readers)["t"]
    sync.reload(edited + readers)
    sync.until(lambda: "would write its values" in sync.weir.page("/health"), "the problem")
    sync.reload(edited + sinks(sync, "out", mask("email,contact")))
    sync.until(lambda: "would write its values" not in sync.weir.page("/health"), "its end")


@full_scenario
def steps_do_not_bypass_an_excluded_field(sync):
    """Each case has a source and a sink of its own, with Connect's schemas."""
    flatten = {"type": "Flatten$Value", "delimiter": "_"}
    cases = {  # the steps of the source, those that the edit adds, and those that the sink gets
        "renamed": ([UNWRAP], [{"type": "ReplaceField$Value", "renames": "email:mail"}], []),
        "flat": ([], [flatten], []),
        "own": ([], [], [flatten]),
        "own_added": ([], [], [UNWRAP | {"add.fields": "after.email"}]),
        "added": ([], [UNWRAP | {"add.fields": "after.email"}], [])}

    def text(is_edited):
        schemas, out = {"converter": "json_schema"}, ""
        for name, (steps, added, own) in cases.items():
            out += capture(sync, name, smt=steps + added * is_edited, **schemas)
            out += sync.sink(f"{name}_copy", EVOLVING | schemas | {
                "from": [f"{name}.*"], "table": name, "field.exclude.list": ["email"],
                "insert.mode": "upsert", "primary.key.mode": "record_key", "smt": own * is_edited})
        return out

    sync.source(USERS)
    sync.weir.write(text(False))
    sync.weir.start()
    for name in cases:
        sync.expect(f"select id from {name}", 1, 2, 3)
    sync.reload(text(True))
    for name in cases:
        wait_for(lambda name=name: sync.source("update users set name = name || '+'") or
                 "hidden" in sync.weir.trace(f"{name}_copy"), SECONDS, f"{name} stops")
        assert "secret" not in str(sync.target(f"table {name}"))


@full_scenario
def hidden_column_does_not_become_a_key_column(sync):
    def text(email, group):
        sql = f'select id, {email} from "{TOPIC}" group by {group}'
        options = EVOLVING | {"from": ["out"]}
        step = {"type": "ReplaceField$Value", "exclude": "email"}
        return (capture(sync) + component("transform", "t", {"sql": sql, "to": "out"}, None) +
                sync.sink("copy", options | {"table": "users", "field.exclude.list": ["email"]}) +
                sync.sink("other", options | {"table": "other", "smt": [step]}))
    sync.source(USERS)
    sync.weir.write(text("max(email) as email", "id"))
    sync.weir.start()
    for table in ("users", "other"):
        sync.expect(f"select id from {table}", 1, 2, 3)
    sync.reload(text("email", "id, email"))
    for name in ("copy", "other"):
        problem(sync, name, "email.? has become part of the key.*undo that edit")
    sync.reload(text("max(email) as email", "id"))
    with sync.client() as client:
        assert client.delete_topics(["out"]) == {"out": 0}
    for name in ("t", "copy", "other"):
        reset(sync, name)
    sync.source("insert into users values (4, 'n', 'secret4')")
    for table in ("users", "other"):
        sync.expect(f"select id from {table}", 1, 2, 3, 4)
        assert "secret" not in str(sync.target(f"table {table}"))


@full_scenario
def step_of_the_source_stops_the_sinks(sync):
    start(sync, capture(sync) + sinks(sync, TOPIC, mask()))
    rename = {"type": "ReplaceField$Value", "renames": "email:contact"}
    edited = capture(sync, smt=[UNWRAP, rename])
    sync.reload(edited + sinks(sync, TOPIC, mask()))
    stop_until_the_new_name_is_hidden(sync, edited, TOPIC)


@full_scenario
def renamed_column_stops_the_sinks(sync):
    start(sync, capture(sync) + sinks(sync, TOPIC, mask()))
    sync.weir.stop()
    sync.source("alter table users rename email to contact")
    sync.weir.start()
    stop_until_the_new_name_is_hidden(sync, capture(sync), TOPIC)


@full_scenario
def rename_in_the_backlog_stops_two_new_tasks(sync):
    sync.source(USERS)
    sync.weir.write(capture(sync, partitions=1))
    sync.weir.start()
    with sync.weir.reader(topics={TOPIC}) as reader:
        reader.until(lambda: len(reader.of(TOPIC)) == 3, SECONDS, "the snapshot")
        sync.source("alter table users rename email to contact")
        sync.source("insert into users values (4, 'n', 'secret4')")
        reader.until(lambda: len(reader.of(TOPIC)) == 4, SECONDS, "the change")
    sync.reload(capture(sync, partitions=1) + component("sink", "lines", {
        "from": [TOPIC], "smt": [UNWRAP, mask()], "tasks": 2,
        "path": str(output(sync)) + "-{topic}-{partition}-{offset}"}, "file"))
    wait_for(lambda: 'new field \\"contact' in sync.weir.page("/health"), SECONDS, "the problem")


@full_scenario
def omitted_toast_value_is_still_known(sync):
    writer = capture(sync, toast="omit", partitions=1)
    start(sync, writer + sinks(sync, TOPIC, mask()))
    sync.source("""alter table users alter email set storage external;
        update users set email = repeat('secret', 999) where id = 1""")
    sync.source("alter table users add city text; update users set name = 'm' where id = 1")
    sync.expect("select name from users where id = 1", "m")
    sync.source("alter table users rename email to contact")
    stop_until_the_new_name_is_hidden(sync, writer, TOPIC)


@full_scenario
def typo_in_a_column_rule_is_refused(sync):
    def text(column):
        return sync.components(EVOLVING, {"columns.mask": ["public.users." + column]})
    sync.source(USERS)
    sync.weir.write(text("email"))
    sync.weir.start()
    sync.expect("select email from users", *["****"] * 3)
    sync.streaming()
    assert "refusal: the edit would reveal" in effects(sync, text("emial"))["shop"]
    sync.reload(text("emial"))
    problem(sync, "shop", "reveal a hidden column of public.users")
    sync.source("insert into users values (4, 'n', 'secret4')")
    assert "clear values" not in effects(sync, text("email"))["shop"]
    sync.reload(text("email"))
    sync.expect("select email from users", *["****"] * 4)


@full_scenario
def typo_stops_a_sink_that_has_no_former_definition(sync):
    sync.source(USERS)
    sync.weir.write(capture(sync) + sinks(sync, TOPIC, mask("Email")))
    sync.weir.start()
    for name in ("copy", "lines"):
        problem(sync, name, 'a mask has "Email", but the field in .* is "email"')
    sync.crash_weir()
    for name in ("copy", "lines"):
        problem(sync, name, 'a mask has "Email"')
    sync.reload(capture(sync) + sinks(sync, TOPIC, mask("Email,email")))
    arrives(sync, 3)


@full_scenario
def similar_name_does_not_stop_a_sink_that_has_delivered_rows(sync):
    start(sync, capture(sync) + sinks(sync, TOPIC, mask("email,NAME", "other"), mask()))
    sync.reload(capture(sync) + sinks(sync, TOPIC, mask("email,NAME")))
    sync.source("insert into users values (4, 'n', 'secret4')")
    arrives(sync, 4)


@full_scenario
def sink_that_returns_with_a_typo_is_refused(sync):
    start(sync, capture(sync) + sinks(sync, TOPIC, mask()))
    sync.reload(capture(sync))
    sync.source("insert into users values (4, 'n', 'secret4')")
    edited = capture(sync) + sinks(sync, TOPIC, mask("emails"))
    assert "refusal: a mask now has" in effects(sync, edited)["lines"]
    sync.reload(edited)
    problem(sync, "lines", '"emails" in place of "email"')
    sync.reload(capture(sync) + sinks(sync, TOPIC, mask()))
    arrives(sync, 4)


@full_scenario
def mask_that_fails_on_a_tombstone_names_the_predicate(sync):
    def text(step):
        return with_sql(sync, "name, email") + sync.sink("copy", {
            "from": ["out"], "table": "users", "smt": [step]})
    sync.source(USERS)
    sync.weir.write(text(mask()))
    sync.weir.start()
    sync.expect("select id from users", 1, 2, 3)
    sync.source("delete from users where id = 1")
    problem(sync, "copy", "found: null.*negated RecordIsTombstone")
    sync.reload(text(mask() | {"predicate": {"type": "RecordIsTombstone"}, "negate": True}))
    sync.expect("select id, email from users", (2, "hidden"), (3, "hidden"))


@full_scenario
def reset_of_a_refused_sink_keeps_its_rows(sync):
    start(sync, capture(sync) + sinks(sync, TOPIC, mask()))
    sync.reload(capture(sync) + sinks(sync, TOPIC, mask("emial")))
    problem(sync, "copy", '"emial" in place of "email"')
    assert "emial" in refused_reset(sync, "copy")
    sync.expect("select id from users", 1, 2, 3)


@full_scenario
def excluded_key_column_is_reported(sync):
    sync.source(USERS)
    sync.start(EVOLVING | {"field.exclude.list": ["id"]}).equal("users")
    assert "is written despite field.exclude.list" in sync.weir.log()


@full_scenario
def dropped_and_added_columns_pass(sync):
    start(sync, capture(sync, partitions=1) + sinks(sync, TOPIC, mask()))
    sync.source("alter table users drop email; insert into users values (4, 'n')")
    sync.source("alter table users add city text; insert into users values (5, 'n', 'Ulm')")
    arrives(sync, 5)
    reset(sync, "copy")
    sync.source("insert into users values (6)")
    arrives(sync, 6)


def new_topic_waits_for_the_mask(sync, name, edited):
    start(sync, capture(sync) + sinks(sync, "*.users", mask(topic=TOPIC)))
    text = edited + sinks(sync, "*.users", mask(topic=TOPIC))
    assert "refusal: sink." in effects(sync, text)[name]
    sync.reload(text)
    problem(sync, name, f'field "email" in {TOPIC}, but would write it from next.public.users')
    sync.crash_weir()
    problem(sync, name, "would write it from")
    sync.source("insert into users values (4, 'n', 'secret4')")
    sync.reload(edited + sinks(sync, "*.users", mask(topic=".*users")))
    sync.weir.ask("POST", f"/connectors/{name}/restart?includeTasks=true")
    arrives(sync, 4)


@full_scenario
def list_of_fields_lets_a_replaced_column_pass(sync):
    start(sync, capture(sync) + sinks(sync, TOPIC, mask()))
    sync.source("alter table users drop email, add city text; insert into users values (4)")
    problem(sync, "copy", "list the fields to write")
    listed = {"type": "ReplaceField$Value", "include": "id,name,city"}
    for row, steps in ((5, (mask(), listed)), (6, (mask(),))):
        sync.reload(capture(sync) + sinks(sync, TOPIC, *steps))
        sync.source(f"insert into users values ({row})")
        arrives(sync, row)


@full_scenario
def new_prefix_waits_for_the_mask(sync):
    new_topic_waits_for_the_mask(sync, "shop", capture(sync, **{"topic.prefix": "next"}))


@full_scenario
def renamed_source_waits_for_the_mask(sync):
    new_topic_waits_for_the_mask(sync, "next", capture(sync, "next"))


@full_scenario
def new_output_of_sql_is_refused(sync):
    def text(topic):
        return with_sql(sync, "email", topic) + sinks(sync, "out*", mask(topic="out"))
    start(sync, text("out"))
    assert "refusal: sink." in effects(sync, text("out2"))["t"]
    sync.reload(text("out2"))
    problem(sync, "t", "would write it from out2")
    sync.source("insert into users values (4, 'n', 'secret4')")
    sync.reload(text("out"))
    arrives(sync, 4)


if __name__ == "__main__":
    main()
