"""Goal: what operators do to a view, its source and its topics gives the right result, or a problem
whose remedy works. Method: each action in a running pipeline, compared with Postgres."""
from confluent_kafka.admin import ConfigResource

from pipeline_process import weir
from postgres_capture import component
from reading import read_to_end
from sync_pair import full_scenario, scenario
from views_pipeline import main
from views_shop import ITEMS, SUMS


def click(views, pages):
    views.send("clicks", *({"page": each} for each in pages))


def reset(views, name):
    done = weir("reset", name, "--yes", "--file", views.weir.file)
    assert done.returncode == 0, done


def restart(views):
    views.weir.kill()
    views.run()


@scenario
def refused_edits_are_undone(views):
    views.source(ITEMS)
    sql = "select page, count(*) as n from clicks join items on items.kind = clicks.page group by 1"
    view = views.add("counts", "page", sql)
    views.run()
    views.create("clicks", 1, "page text")
    views.reaches(view, "state_keys", 3, operator="table items")
    click(views, "aab")
    views.agree()
    views.expire("clicks")
    for edited, reason in ((sql + " having count(*) > 1", "undo the edit"),
                           (sql + " having max(items.typo) > 1", "typo")):
        view.sql = edited
        restart(views)
        views.fails(view, reason)
        view.sql = sql
        views.run()
        click(views, "a")
        views.agree()


@full_scenario
def new_state_does_not_replace_counts_of_a_deleted_topic(views):
    views.capture = None
    view = views.add("counts", "page", "select page, count(*) as n from clicks group by 1",
                     on_gap="accept")
    views.run()
    views.create("clicks", 1, "page text")
    click(views, "aa")
    views.agree()
    with views.client() as client:
        assert client.delete_topics(["clicks"]) == {"clicks": 0}
    views.create("clicks")
    views.reader.close()
    views.producer = views.reader = None
    view.rows.clear()
    views.connect()
    click(views, "a")
    views.agree()
    view.name, view.options = "renamed", {"to": "counts"}
    views.run()
    views.fails(view, "no longer has all events", "was = ")
    view.name = "counts"
    views.run()
    click(views, "a")
    views.agree()


@full_scenario
def renamed_without_was(views):
    views.source(ITEMS)
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    del views.views["sums"]
    views.run()
    views.source("update items set kind = 'a'")
    views.records("items", 6)
    renamed = views.add("totals", "kind", SUMS, to="sums")
    views.run()
    assert "weir reset totals" in views.blocked(renamed, 'was = "sums"')
    del views.views["totals"]
    view.rows, views.views["sums"] = {b'{"kind":"b"}': {}}, view
    view.take = lambda record: view.rows.update({record.key(): record.value()})
    views.run()
    views.until(lambda: view.rows[b'{"kind":"b"}'] is None, "the former name deletes the row")
    assert not views.problems(view)


@full_scenario
def reset_after_the_state_topic_was_deleted(views):
    views.source(ITEMS)
    view, topic = views.add("sums", "kind", SUMS), "weir-state.connect-sums"
    views.run()
    views.agree()
    views.admin.delete_topics([topic])[topic].result()
    views.source("update items set n = 5 where id = 1")
    views.fails(view, "weir reset sums")
    views.source("update items set kind = 'a'")
    reset(views, "sums")
    views.agree()
    assert views.settings(topic)["cleanup.policy"] == "compact"


@full_scenario
def two_transforms_on_one_output(views):
    views.source(ITEMS)
    first = views.add("first", "kind", SUMS + " having kind = 'a'", to="both")
    second = views.add("second", "kind", SUMS + " having kind = 'b'", to="both")
    views.run()
    views.records("both", 2)
    restart(views)
    views.source("update items set n = n + 1")
    views.records("both", 4)
    assert not views.problems(first) + views.problems(second)
    second.sql = "select kind, -1 as n from items group by kind"
    views.run()
    views.blocked(first, "another component overwrites")
    del views.views["second"]
    views.run()
    assert '"b"' in views.blocked(first, "has not written")


@full_scenario
def delete_that_is_compacted_during_a_pause(views):
    def is_compacted():
        views.source("update items set n = n + 1 where id = 1")
        return all(b"2" not in each.key().split(b"payload")[-1]
                   for each in views.records("items", 2))

    views.source(ITEMS)
    views.weir.broker, views.capture = '"log.cleaner.backoff.ms" = 100\n', None
    views.more = '[sink.nowhere]\ntype = "blackhole"\nfrom = ["items"]\n'
    views.run()
    views.create("items", cleanup_policy="compact", segment_ms=100, min_cleanable_dirty_ratio=0,
                 delete_retention_ms=100)
    views.capture = {}
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    views.turn(view, "pause", "PAUSED")
    views.source("delete from items where id = 2")
    views.until(is_compacted, "compaction")
    views.turn(view, "resume", "RUNNING")
    views.agree()


@full_scenario
def unwrapped_table(views):
    views.source(ITEMS)
    views.capture = {"transforms.row.type": "ExtractNewRecordState"}
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.commit("select", "update items set kind = 'b' where id = 1", "delete from items")
    views.capture["transforms.row.delete.tombstone.handling.mode"] = "drop"
    restart(views)
    views.blocked(view, "writes no tombstones")


@full_scenario
def unwrapped_table_without_types(views):
    views.source(ITEMS)
    views.capture = {"transforms.row.type": "ExtractNewRecordState", "converter": "json"}
    views.add("sums", "kind", SUMS)
    views.run()
    views.commit("select", "update items set n = 9 where id = 1; delete from items where id = 2")


@full_scenario
def unwrapped_table_with_another_key(views):
    views.source(ITEMS)
    views.capture = {"transforms.row.type": "ExtractNewRecordState",
                     "transforms.zkey.type": "ValueToKey", "transforms.zkey.fields": "kind"}
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    views.source("insert into items (id, kind, n) values (90, 'a', 1)")
    views.agree()
    assert not views.problems(view)
    views.source("update items set kind = 'z' where id = 90")
    views.blocked(view, "updates or deletes")


@full_scenario
def unwrapped_tables_in_one_topic(views):
    views.source(ITEMS + "create table items_2 (like items including all);"
                 "insert into items_2 select * from items")
    views.capture = {"transforms.row.type": "ExtractNewRecordState",
                     "transforms.zall.type": "RegexRouter", "transforms.zall.regex": "items.*",
                     "transforms.zall.replacement": "merged"}
    view = views.add("sums", "kind", SUMS.replace("items", "merged"),
                     SUMS.replace("items", "(table items union all table items_2) merged"))
    views.run()
    views.commit("select", "insert into items values (90, 'a', 1)")
    assert not views.problems(view)
    views.source("update items_2 set n = 9 where id = 1")
    views.blocked(view, "updates or deletes")


@full_scenario
def updates_behind_another_key_are_repaired(views):
    views.source(ITEMS)
    views.capture = {"transforms.row.type": "ExtractNewRecordState", "converter": "json",
                     "transforms.zkey.type": "ValueToKey", "transforms.zkey.fields": "id"}
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    views.source("update items set n = 9 where id = 1")
    views.blocked(view, "cleanup.policy to compact and run `weir reset sums`")
    policy = ConfigResource("topic", "items", {"cleanup.policy": "compact"})
    views.admin.alter_configs([policy])[policy].result()
    reset(views, "sums")
    views.commit("select", "update items set kind = 'b' where id = 1")
    assert not views.problems(view)


@full_scenario
def updates_behind_stateless_sql(views, **capture):
    views.source(ITEMS)
    views.capture = {"transforms.row.type": "ExtractNewRecordState", **capture}
    small = "select * from items where n < 100"
    views.more = component("transform", "small", {"sql": small, "to": "small"}, None)
    nested = SUMS.replace("from items", f"from ({small}) small")
    view = views.add("sums", "kind", SUMS.replace("from items", "from small"), nested)
    views.run()
    views.commit("select", "insert into items values (90, 'a', 1)")
    assert not views.problems(view)
    views.source("update items set n = 100 where id = 90")
    views.blocked(view, 'read "items" instead')
    view.sql = nested
    views.run()
    views.agree()
    views.until(lambda: not views.problems(view), "the problem ends")


@full_scenario
def updates_behind_stateless_sql_without_cuts(views):
    updates_behind_stateless_sql(views, delivery="at_least_once")


@full_scenario
def deletes_behind_stateless_sql_end_with_their_source(views):
    views.source(ITEMS)
    views.capture = {"transforms.row.type": "ExtractNewRecordState"}
    views.more = component("transform", "mid", {"sql": "select * from items", "to": "mid"}, None)
    view = views.add("latest", "id", "select distinct on (id) id, n from mid "
                     "order by id, _offset desc", "select id, n from items")
    views.run()
    views.commit("select", "update items set n = 9 where id = 1")
    assert not views.problems(view)
    views.source("delete from items where id = 1")
    views.blocked(view, 'read "items" instead')
    listing = {each.key() for each in read_to_end(views.weir.address, "weir-cuts", 1)
               if b"changed" in each.value()}
    assert listing == {b"changes-0:connect-cluster-shop-0"}, listing
    views.capture = None
    views.run()
    views.more += component("source", "fresh", {
        "dsn": views.source.dsn, "slot.name": views.name + "_fresh", "topic": "{table}",
        "transforms.row.type": "ExtractNewRecordState"})
    views.run()
    views.source("insert into items values (1, 'a', 5)")
    views.agree()
    views.until(lambda: not views.problems(view), "the lists of the removed source end")


@full_scenario
def dropped_deletes_matter_once_there_is_one(views, **capture):
    views.source(ITEMS)
    views.capture = {"transforms.row.type": "ExtractNewRecordState", "compact": True, **capture,
                     "transforms.row.delete.tombstone.handling.mode": "drop"}
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.commit("select", "insert into items values (90, 'a', 1)")
    views.silent(seconds=1.5)
    assert not views.problems(view)
    views.source("delete from items where id = 90")
    views.blocked(view, "writes no tombstones.*delete the topic, and run `weir reset shop`")
    views.capture["transforms.row.delete.tombstone.handling.mode"] = "tombstone"
    views.run()
    views.admin.delete_topics(["items"])["items"].result()
    reset(views, "shop")
    views.fails(view, "weir reset sums")
    reset(views, "sums")
    views.commit("select", "delete from items where id = 1")


@full_scenario
def dropped_deletes_without_cuts(views):
    dropped_deletes_matter_once_there_is_one(views, delivery="at_least_once")


@full_scenario
def rows_of_a_former_view_are_a_problem_until_a_reset(views):
    views.source(ITEMS)
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    for is_undone in (True, False):
        view.sql = "select id, n from items"
        views.weir.write(views.text())
        plan = weir("plan", views.weir.file)
        assert plan.returncode == 3 and "weir reset sums" in plan.stdout, plan
        views.run()
        views.blocked(view, "undo the edit.*weir reset sums")
        if is_undone:
            view.sql = SUMS
            views.run()
            # The stateless task may outlive the reload, and must not get the update.
            views.until(lambda: not views.problems(view), "the stateless task has ended")
            views.commit("update items set n = n + 1")
    view.take = lambda record: view.rows.update({record.key(): record.value()})
    reset(views, "sums")
    views.until(lambda: sorted(b"kind" in key for key, row in view.rows.items() if row)
                == [False] * len(views.answer(view)), "only the rows of the stateless SQL")
    views.until(lambda: not views.problems(view), "the problem ends")


@full_scenario
def reset_of_sql_without_state_keeps_the_state_topic(views):
    views.source(ITEMS)
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    view.sql = "select id, n from items"
    view.take = lambda record: view.rows.update({record.key(): record.value()})
    views.run()
    views.blocked(view, "undo the edit")
    reset(views, "sums")
    views.until(lambda: sorted(b"kind" in key for key, row in view.rows.items() if row)
                == [False] * 3, "only the rows of the stateless SQL")
    assert "weir-state.connect-sums" in views.admin.list_topics().topics
    view.sql = SUMS
    views.run()
    views.until(lambda: sum(b"kind" in key for key, row in view.rows.items() if row)
                == len(views.answer(view)), "the view publishes its rows again")
    views.silent(seconds=3)
    assert "was deleted" not in views.weir.page("/health")


@full_scenario
def sql_without_state_runs_once_the_output_was_deleted(views):
    views.source(ITEMS)
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    view.sql = "select id, n from items"
    view.take = lambda _: None
    views.run()
    views.blocked(view, "undo the edit")
    views.admin.delete_topics(["sums"])["sums"].result()
    for count in (1, 2):
        restart(views)
        views.source(f"insert into items values ({90 + count}, 'a', 1)")
        views.records("sums", count)
    assert "undo the edit" not in views.blocked(view, "the output lacks 3 rows")


@full_scenario
def reset_of_a_source_with_several_partitions(views):
    views.source(ITEMS)
    views.capture = {"partitions": 3}
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.commit("select", "insert into items select g, 'c', g from generate_series(10, 60) g")
    views.weir.ask("PUT", "/connectors/shop/stop")
    views.until(lambda: views.weir.state("shop") == "STOPPED", "the source is stopped")
    views.source("delete from items where id % 2 = 0")
    reset(views, "shop")
    views.agree()
    assert not views.problems(view)


@full_scenario
def reset_of_a_source_under_stateless_sql(views):
    views.source(ITEMS)
    view = views.add("some", "id", "select id, n from items where id < 50")
    view.take = lambda record: view.rows.update({record.key(): record.value()})
    views.run()
    views.until(lambda: len(view.rows) == 3, "the rows")
    for left in (2, 1):
        views.weir.ask("PUT", "/connectors/shop/stop")
        views.until(lambda: views.weir.state("shop") == "STOPPED", "the source is stopped")
        views.source(f"delete from items where id > {left}")
        reset(views, "shop")
        views.until(lambda left=left: sum(map(bool, view.rows.values())) == left, "fewer rows")
    assert not views.problems(view)


@full_scenario
def reset_of_a_source_writes_no_former_key_to_another_output(views):
    views.source(ITEMS)
    view = views.add("some", "id", "select id, n from items", compact=True)
    views.run()
    views.agree()
    del views.views["some"]
    views.more = component("transform", "some", {
        "sql": view.sql, "to": "clean", "compact": True}, None)
    views.run()
    reset(views, "shop")
    assert all(each.value() for each in views.records("clean", len(views.answer(view))))


@full_scenario
def reset_of_a_source_with_partitions_under_stateless_sql(views):
    views.source(ITEMS)
    views.capture = {"partitions": 3}
    view = views.add("some", "id", "select id, n from items", compact=True)
    views.run()
    views.agree()
    view.take = lambda record: view.rows.update({record.key(): record.value()})
    reset(views, "shop")
    views.blocked(view, "delete that topic and the output, run `weir reset some`")
    restart(views)
    views.blocked(view, "deleted rows may stay")
    views.weir.ask("PUT", "/connectors/shop/stop")
    views.until(lambda: views.weir.state("shop") == "STOPPED", "the source is stopped")
    for each in views.admin.delete_topics(["items", "some"]).values():
        each.result()
    reset(views, "some")
    reset(views, "shop")
    views.records("some", 3)
    assert not views.problems(view)


def reset_under_a_shared_output(views, view, *other_writers):
    view.take = lambda record: view.rows.update({record.key(): record.value()})
    views.source(ITEMS + "; create table archive(id int primary key, n int)")
    views.capture = {"tables": ["public.items"]}
    views.more += component("source", "other", {
        "dsn": views.source.dsn, "slot.name": views.name + "_other", "topic": "{table}",
        "tables": ["public.archive"]})
    views.run()
    views.until(lambda: len(view.rows) == 3, "the rows")
    views.source("delete from items where id = 1")
    views.until(lambda: not all(view.rows.values()), "the delete")
    views.source("insert into archive values (1, 1)")
    views.until(lambda: all(view.rows.values()), "the archived row")
    reset(views, "shop")
    views.blocked(view, "the output also has other rows")
    views.source("insert into items values (90, 'a', 1)")
    views.until(lambda: len(view.rows) == 4, "a row after the snapshot")
    assert all(view.rows.values()), view.rows
    views.weir.ask("PUT", "/connectors/shop/stop")
    views.until(lambda: views.weir.state("shop") == "STOPPED", "the source is stopped")
    for each in views.admin.delete_topics(["items", "some"]).values():
        each.result()
    for name in ("some", *other_writers, "shop"):
        reset(views, name)
    assert len({each.key() for each in views.records("some", 4) if each.value()}) == 4
    assert not views.problems(view)


@full_scenario
def reset_of_a_source_keeps_the_rows_of_another_transform(views):
    views.more = component("transform", "archived", {
        "sql": "select id, n from archive", "to": "some", "compact": True}, None)
    reset_under_a_shared_output(
        views, views.add("some", "id", "select id, n from items", compact=True), "archived")


@full_scenario
def reset_of_a_source_keeps_the_rows_of_another_statement(views):
    sql = "select id, n from items; select id, n from archive"
    reset_under_a_shared_output(views, views.add("some", "id", sql, compact=True))


@full_scenario
def excluded_column_returns(views):
    views.source(ITEMS)
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    views.capture = {"columns.exclude": ["public.items.n"], "snapshot.repair": False}
    views.run()
    views.source("update items set n = 7 where id = 1")
    views.fails(view, '"n"')
    views.capture = {"snapshot.repair": False}
    views.run()
    views.source("update items set n = 8 where id = 2")
    views.blocked(view, "weir snapshot")
    views.commit("update items set n = 9 where id = 1")


@full_scenario
def paused_source_is_not_idleness(views):
    views.source(ITEMS)
    view = views.add("changes", None, "select window_start, count(*) as n from items, "
                     "tumble(_timestamp, '1 second') where _op = 'r' group by 1",
                     emit="final", grace="0s", idle="0s")
    views.run()
    views.until(lambda: views.metric(view, "watermark_seconds"), "the rows are read")
    views.weir.ask("PUT", "/connectors/shop/pause")
    views.until(lambda: views.weir.state("shop") == "PAUSED", "the source is paused")
    view.options["idle"] = "200ms"
    views.run()
    views.silent(seconds=2.5)
    views.weir.ask("PUT", "/connectors/shop/resume")
    views.until(lambda: view.records, "the window closes")


main()
