"""Goal: after an edit of stateless SQL over a table, the output is right, or /health has a problem
whose remedy makes it right. Method: edits of a running pipeline, compared with Postgres."""
import subprocess

from confluent_kafka.admin import NewPartitions
from pipeline_process import weir
from postgres_capture import component
from sync_edits import stopped
from sync_pair import SECONDS, full_scenario
from views_pipeline import View, main, parse

ITEMS = """create table items(id int primary key, n int, secret text);
    insert into items select g, g, 'x' from generate_series(1, 9) g"""
LOW = "select id, n from items where n <= 5"
HIGH = "select id, n from items where n >= 3"


def add_tolerating_repeats(views, sql, **options):
    view = views.add("some", "id", sql, **options)

    def take(record):
        row = record.value() and parse(record.value())
        if row and options.get("format") == "debezium":
            row = row["after"]
        view.rows[record.key()] = row
        if not row:
            del view.rows[record.key()]

    view.take = take
    return view


def start(views, sql=LOW, **options):
    views.source(ITEMS)
    view = add_tolerating_repeats(views, sql, **options)
    views.run()
    views.agree()
    return view


def edit(views, view, sql):
    view.sql = sql
    views.run()


def reset(views, name):
    done = weir("reset", name, "--yes", "--file", views.weir.file)
    assert done.returncode == 0, done


def is_right(views, view):
    """A further row shows that the task has started."""
    views.commit("insert into items select max(id) + 1, 4, 'x' from items")
    views.until(lambda: not views.problems(view), "no problem")


@full_scenario
def edited_where(views, **options):
    view = start(views, **options)
    edit(views, view, HIGH)
    views.blocked(view, "2 that this SQL leaves out and 0 .* lacks 4; run `weir reset some`")
    views.source("delete from items where id = 4")
    views.until(lambda: len(view.rows) == 4, "the edited SQL runs")
    views.weir.kill()
    views.run()
    views.blocked(view, "weir reset some")
    reset(views, "some")
    is_right(views, view)


@full_scenario
def edited_where_of_events_with_several_tasks(views):
    views.capture = {"partitions": 3}
    edited_where(views, format="debezium", tasks=2, compact=True)


@full_scenario
def edited_columns(views):
    view = start(views, "select id, n, secret from items", compact=True)
    edit(views, view, "select id, n from items")
    views.blocked(view, "9 with other values")
    reset(views, "some")
    is_right(views, view)


@full_scenario
def harmless_and_undone_edits(views):
    view = start(views, compact=True)
    views.commit("update items set n = 7 where id = 1", "delete from items where id = 2")
    reset(views, "shop")
    is_right(views, view)
    edit(views, view, LOW + " and id < 1000")
    is_right(views, view)
    for is_expired in (False, True):
        if is_expired:
            views.expire("items")
        before = view.sql
        edit(views, view, HIGH)
        views.blocked(view, "weir snapshot.*weir reset" if is_expired else "weir reset")
        edit(views, view, before + " -- undone\n")
        is_right(views, view)


@full_scenario
def edit_after_retention(views):
    view = start(views)
    views.expire("items")
    edit(views, view, HIGH)
    views.blocked(view, '"items" again with `weir snapshot`; then run `weir reset some`')
    done = weir("snapshot", "shop", "public.items", "--file", views.weir.file)
    assert done.returncode == 0, done
    reset(views, "some")
    is_right(views, view)


@full_scenario
def edit_reads_an_added_column(views):
    view = start(views)
    views.source("alter table items add m int default 7")
    edit(views, view, LOW.replace("id, n", "id, n, m"))
    views.blocked(view, "`weir snapshot`; then restart the task")
    done = weir("reset", "some", "--yes", "--file", views.weir.file)
    assert done.returncode != 0 and "missing_columns" in done.stderr + done.stdout, done
    views.turn(view, "resume", "RUNNING")
    views.silent()
    assert len(view.rows) == 5
    done = weir("snapshot", "shop", "public.items", "--file", views.weir.file)
    assert done.returncode == 0, done
    views.agree()
    views.weir.ask("POST", "/connectors/some/tasks/0/restart")
    is_right(views, view)


@full_scenario
def new_name_and_other_sql(views):
    view = start(views)
    view.name, view.options = "renamed", {"to": "some"}
    edit(views, view, HIGH)
    views.blocked(view, "2 that this SQL leaves out")
    reset(views, "renamed")
    is_right(views, view)


@full_scenario
def shared_output_keeps_the_other_rows(views):
    view = start(views)
    views.more = component("transform", "rest", {
        "sql": "select id, n from items where n > 7", "to": "some"}, None)
    views.run()
    views.until(lambda: len(view.rows) == 7, "the rows of both")
    assert "former SQL" not in views.weir.page("/health")
    edit(views, view, LOW + " and n > 1")
    views.blocked(view, "set another `to`")
    reset(views, "some")
    views.source("insert into items values (90, 4)")
    views.until(lambda: len(view.rows) == 8, "a further row, and no tombstone")


@full_scenario
def rows_of_an_unknown_writer_are_named(views):
    view = start(views)
    views.source("create table others(id int primary key); insert into others values (50)")
    views.more = component("transform", "rest", {
        "sql": "select id, 'some' as _topic from others"}, None)
    views.run()
    views.until(lambda: len(view.rows) == 6, "the rows of both")
    edit(views, view, LOW + " and n > 1")
    views.blocked(view, "2 that this SQL leaves out.*1 of these rows have keys that the input")


@full_scenario
def undone_edit_of_the_output(views):
    view = start(views, to="some")
    view.options["to"] = "other"
    views.run()
    views.blocked(view, "the output lacks 5 rows")
    views.source("delete from items where id = 1")
    with views.weir.reader(topics={"other"}, keep=False) as reader:
        views.until(reader.poll, "the delete goes to the other topic")
    view.options["to"] = "some"
    views.run()
    views.blocked(view, "1 that this SQL leaves out")
    reset(views, "some")
    is_right(views, view)


def delete_topic(views, topic):
    with views.client() as client:
        assert client.delete_topics([topic]) == {topic: 0}


def published_ids(views):
    done = subprocess.run(["kcat", "-q", "-b", views.weir.address, "-C", "-e", "-t", "some"],
                          text=True, capture_output=True, timeout=SECONDS, check=False)
    return sorted(parse(each)["id"] for each in done.stdout.splitlines() if each)


def deleted_output_is_a_problem(views, is_running):
    view = start(views)
    views.weir.ask("PUT", "/connectors/some/" + ("resume" if is_running else "stop"))
    views.until(lambda: (views.weir.state("some") == "RUNNING") == is_running, "the new state")
    delete_topic(views, "some")
    views.weir.ask("PUT", "/connectors/some/resume")
    views.blocked(view, "the output.* lacks.*weir reset some")
    views.weir.kill()
    views.run()
    views.blocked(view, "lacks 5 rows.*weir reset some")
    reset(views, "some")
    views.until(lambda: published_ids(views) == [1, 2, 3, 4, 5], "all rows")
    assert not views.problems(view)


@full_scenario
def output_deleted_while_it_runs(views):
    deleted_output_is_a_problem(views, True)


@full_scenario
def output_deleted_while_it_is_stopped(views):
    deleted_output_is_a_problem(views, False)


def recreated_input_may_have_had_a_delete(views, verb, state):
    view = start(views)
    views.weir.ask("PUT", f"/connectors/some/{verb}")
    views.until(lambda: views.weir.state("some") in state, verb)
    views.source("delete from items where id = 1")
    views.records("items", 10)
    delete_topic(views, "items")
    views.weir.ask("PUT", "/connectors/some/resume")
    views.until(lambda: views.weir.state("some") == "RUNNING", "it runs without its input")
    reset(views, "shop")
    views.blocked(view, "deleted input: 1 that this SQL leaves out.*weir reset some")
    reset(views, "some")
    is_right(views, view)


@full_scenario
def input_deleted_while_it_is_paused(views):
    recreated_input_may_have_had_a_delete(views, "pause", ("PAUSED",))


@full_scenario
def input_deleted_while_it_is_stopped(views):
    recreated_input_may_have_had_a_delete(views, "stop", ("STOPPED", "none"))


@full_scenario
def one_of_two_inputs_recreated_while_it_is_stopped(views):
    views.source("create table others(id int primary key); insert into others values (1)")
    view = start(views, LOW + "; insert into rest select id from others", oracle=LOW)
    views.records("rest", 1)
    with stopped(views, "some"):
        views.source("delete from items where id = 1")
        views.records("items", 10)
        delete_topic(views, "items")
        reset(views, "shop")
        views.records("items", 8)
    views.blocked(view, "deleted input: 1 that this SQL leaves out.*weir reset some")
    reset(views, "some")
    is_right(views, view)


@full_scenario
def rows_of_another_writer_are_kept_once_the_offsets_are_set(views):
    view = start(views)
    views.source("create table others(id int primary key); insert into others values (50)")
    views.more = component("transform", "rest", {
        "sql": "select id, 'some' as _topic from others"}, None)
    views.run()
    views.until(lambda: len(view.rows) == 6, "the rows of both")
    view.name, view.options = "renamed", {"to": "some"}
    views.run()
    views.blocked(view, "1 of these rows have keys.*set its offsets")
    with stopped(views, "renamed"):
        views.weir.ask("PATCH", "/connectors/renamed/offsets", {"offsets": [
            {"partition": {"kafka_topic": "items", "kafka_partition": 0},
             "offset": {"kafka_offset": 0}}]})
    views.source("insert into items values (90, 4)")
    views.until(lambda: len(view.rows) == 7 and not views.problems(view), "no problem")


@full_scenario
def column_that_a_view_has_lost_is_a_problem(views):
    def writer(name):
        sql = f"select id, sum(n) as {name} from items group by id"
        return component("transform", "sums", {"sql": sql, "to": "sums"}, None)
    views.source(ITEMS)
    views.more = writer("total")
    view = views.add("some", "id", "select id, total from sums where total > 7")
    view.take = lambda record: None
    views.run()
    views.until(lambda: published_ids(views) == [8, 9], "the rows")
    views.more = writer("revenue")
    views.run()
    views.blocked(view, "counts as null.*total")
    views.weir.stop()
    views.run()
    views.blocked(view, "counts as null")
    views.more = writer("total")
    views.run()
    views.until(lambda: not views.problems(view), "no problem")


@full_scenario
def reset_plans_the_loss_to_retention(views):
    start(views)
    views.expire("items")
    done = weir("reset", "some", "--file", views.weir.file)
    assert "lost: retention has removed the first records of items" in done.stdout, done


@full_scenario
def edit_after_the_output_has_expired(views):
    view = start(views)
    views.expire("some")
    edit(views, view, HIGH)
    views.blocked(view, 'weir reset some`, and then reset the views and Postgres sinks.*"some"')


@full_scenario
def edit_after_all_records_have_expired(views):
    view = start(views)
    for each in ("items", "some"):
        views.expire(each)
    edit(views, view, HIGH)
    views.blocked(view, "weir snapshot.*weir reset some.*Postgres sinks")


@full_scenario
def table_has_gained_partitions(views):
    views.capture = {"partitions": 3}
    view = start(views, "select id, n from items where n > 2", compact=True)
    views.commit("insert into items select g, g, 'x' from generate_series(10, 60) g")
    views.admin.create_partitions([NewPartitions("items", 4)])["items"].result()
    views.weir.stop()
    views.run()
    views.commit("update items set n = n + 100 where id > 5; delete from items where id > 50")
    edit(views, view, view.sql + " and id < 1000")
    is_right(views, view)
    # Keys move between all partitions, so any order of reading takes some old records last.
    reset(views, "some")
    views.blocked(view, '"items" has gained partitions.*the writer; then run `weir reset some`')
    with stopped(views, "shop"):
        views.admin.delete_topics(["items"])["items"].result()
        reset(views, "shop")
    views.source("update items set n = 999 where id = 9")
    views.until(lambda: {"id": 9, "n": 999} in view.rows.values(), "the table is loaded")
    reset(views, "some")
    is_right(views, view)


@full_scenario
def output_has_gained_partitions(views):
    total = views.add("total", "_key", 'select count(*) as n from "some"',
                      oracle="select count(*) as n from items where n <= 5")
    # The test does not read this output: librdkafka hangs on a topic that loses partitions.
    view = View("some", "id", LOW, compact=True)
    views.more = view.text()
    views.source(ITEMS)
    views.run()
    views.agree()
    views.admin.create_partitions([NewPartitions("some", 4)])["some"].result()
    views.blocked(view, "some has gained partitions.*weir reset some")
    with stopped(views, "some"):
        views.admin.delete_topics(["some"])["some"].result()
        reset(views, "some")
    reset(views, "total")
    views.source("insert into items values (10, 1)")
    views.agree(total)
    views.until(lambda: not views.problems(view), "no problem")


def copy_of_some(views, sql, **options):
    """Returns the transform, whose output a Postgres sink upserts."""
    view = View("some", "id", sql, **options)
    views.more = view.text() + views.sink("copy", {
        "from": ["some"], "insert.mode": "upsert", "primary.key.mode": "record_key"})
    views.source(ITEMS)
    views.run()
    views.expect('select count(*) from "some"', 9)
    return view


@full_scenario
def computed_topic_keeps_rows_after_a_new_snapshot(views):
    views.capture = {"partitions": 3}
    view = copy_of_some(views, "select id, n, 'some' as _topic from items")
    with stopped(views, "shop"):
        views.source("delete from items where id = 3")
        reset(views, "shop")
    views.blocked(view, "deleted rows may stay in the output")


def copy_of_unwrapped(views, sql="select id, n from items"):
    views.capture = {"smt": [{"type": "ExtractNewRecordState"}]}
    return copy_of_some(views, sql)


def recreate_items_without_a_row(views):
    with stopped(views, "shop"):
        views.source("delete from items where id = 3")
        views.admin.delete_topics(["items"])["items"].result()
        reset(views, "shop")


def replacing_the_output_mends(views, view, expected):
    with stopped(views, "some"):
        views.admin.delete_topics(["some"])["some"].result()
        reset(views, "some")
    reset(views, "copy")
    views.expect('select count(*), max(id) from "some"', expected)
    views.until(lambda: not views.problems(view), "no problem")


@full_scenario
def edited_sql_over_unwrapped_rows(views):
    view = copy_of_unwrapped(views)
    views.more = views.more.replace(view.sql, LOW)
    views.run()
    views.blocked(view, "4 that this SQL leaves out.*delete the topic some.*reset its readers")
    reset(views, "some")
    views.blocked(view, "4 that this SQL leaves out")
    replacing_the_output_mends(views, view, (5, 5))


@full_scenario
def source_that_would_drop_the_types_is_refused(views):
    view = start(views)
    views.may_fail.add("shop")
    views.capture = {"converter": "json"}
    views.run()
    views.until(lambda: "set types_header = true" in views.weir.trace("shop"), "the refusal")
    views.capture["types_header"] = True
    views.run()
    is_right(views, view)


@full_scenario
def rows_of_a_second_writer_are_found_when_it_leaves(views):
    view = start(views)
    views.more = View("twin", "id", LOW.replace("n from", "2 * n as n from")).text().replace(
        '"to" = "twin"', '"to" = "some"')
    views.weir.write(views.text())
    assert "overwrite each other" in weir("plan", views.weir.file).stdout
    views.run()
    views.until(lambda: {"id": 5, "n": 10} in view.rows.values(), "the second writer")
    views.until(lambda: "some-0: another component writes" in views.weir.log(), "the first notices")
    views.more = ""
    views.weir.write(views.text())
    assert "`weir reset some`" in weir("plan", views.weir.file).stdout
    views.run()
    views.blocked(view, "5 with other values.*weir reset some")
    reset(views, "some")
    is_right(views, view)


@full_scenario
def harmless_edit_over_unwrapped_rows(views):
    view = copy_of_unwrapped(views)
    views.more = views.more.replace(view.sql, view.sql + " where id > 0")
    views.run()
    views.source("insert into items values (10)")
    views.expect('select max(id) from "some"', 10)
    assert not views.problems(view)


@full_scenario
def output_of_unwrapped_rows_is_deleted(views):
    view = copy_of_unwrapped(views)
    # The sink fails as soon as it sees that its topic was created again.
    views.may_fail.add("copy")
    delete_topic(views, "some")
    views.blocked(view, "lacks 9 rows.*weir reset some")
    views.source("insert into items values (10)")
    views.until(lambda: published_ids(views) == [10], "the new output")
    replacing_the_output_mends(views, view, (10, 10))
    assert views.weir.state("copy") == "RUNNING"


@full_scenario
def unwrapped_input_of_timestamped_sql_is_created_again(views):
    view = copy_of_unwrapped(views, "select id, n, now() as _timestamp from items")
    recreate_items_without_a_row(views)
    views.blocked(view, "deleted input.*delete the topic some")
    replacing_the_output_mends(views, view, (8, 9))


@full_scenario
def unwrapped_input_is_created_again(views):
    view = copy_of_unwrapped(views)
    recreate_items_without_a_row(views)
    for row in (10, 11):
        views.blocked(view, 'from before "items" was created.*weir reset some')
        views.source(f"insert into items values ({row})")
        views.expect('select max(id) from "some"', row)
        views.crash_weir()
    replacing_the_output_mends(views, view, (10, 11))


@full_scenario
def remedy_of_a_reset_over_a_stream_counts_each_event_once(views):
    views.run()
    views.create("clicks")
    total = views.add("total", "_key", "select count(*) as n from clean")
    views.more = View("clean", None, "select id from clicks").text()
    views.run()
    views.send("clicks", {"id": 1}, {"id": 2}, counts=False)
    views.shows(total, [{"n": 2}])
    planned = weir("reset", "clean", "--file", views.weir.file).stdout
    assert "delete its output, and afterwards reset its readers" in planned, planned
    with stopped(views, "clean"):
        views.admin.delete_topics(["clean"])["clean"].result()
        reset(views, "clean")
    reset(views, "total")
    views.send("clicks", {"id": 3}, counts=False)
    views.shows(total, [{"n": 3}])


@full_scenario
def undone_edit_of_the_input(views):
    views.source("""create table staging(id int primary key, n int);
        insert into staging select g, -g from generate_series(1, 9) g""")
    view = start(views, "select id, n from items")
    edit(views, view, "select id, n from staging")
    views.agree()
    edit(views, view, "select id, n from items")
    views.blocked(view, "9 with other values.*weir reset some")
    reset(views, "some")
    is_right(views, view)


def raise_limit_after_a_large_row(views, sql):
    views.source(ITEMS)
    views.run()
    views.create("some", cleanup_policy="compact")
    view = add_tolerating_repeats(views, sql, tolerance="all", record_bytes_max=2000)
    views.run()
    views.agree()
    views.source("insert into items values (10, 1, repeat('x', 15000)), (11, 1, 'x')")
    views.agree(where="id <> 10")
    view.options["record_bytes_max"] = 20_000
    views.run()
    return view


@full_scenario
def view_writes_a_skipped_row_when_the_limit_is_raised(views):
    raise_limit_after_a_large_row(views, "select id, max(secret) as s from items group by id")
    views.agree()


@full_scenario
def skipped_row_is_a_problem_when_the_limit_is_raised(views):
    view = raise_limit_after_a_large_row(views, "select id, secret from items")
    views.blocked(view, "lacks 1 rows.*; run `weir reset some`")
    reset(views, "some")
    is_right(views, view)


@full_scenario
def streams_and_logs_keep_their_results(views):
    views.source(ITEMS)
    log = views.add("log", None, "select id, _op from items where n < 3")
    events = views.add("events", None, "select id from clicks where id < 3")
    views.run()
    views.create("clicks")
    views.send("clicks", {"id": 1}, {"id": 5}, counts=False)
    views.until(lambda: (len(log.records), len(events.records)) == (2, 1), "the results")
    for each in (log, events):
        each.sql = each.sql.replace("< 3", "> 3")
    views.run()
    views.source("insert into items values (90, 4)")
    views.send("clicks", {"id": 6}, counts=False)
    views.until(lambda: (len(log.records), len(events.records)) == (3, 2), "the later results")
    assert not views.problems(log) and not views.problems(events)


main()
