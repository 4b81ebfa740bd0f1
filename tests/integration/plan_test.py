"""Goal: `weir plan` predicts a reload and changes nothing, `was` keeps a component's state, and
`weir reset` starts one anew. Method: a captured table with a view, a copy and files; each plan is
compared with what the change then does."""
import json
import os
import urllib.error
import urllib.request

from node import read_text, write_text
from pipeline_process import weir
from postgres_capture import component
from sync_pair import full_scenario, scenario
from views_pipeline import main

TOTALS = "select state, count(*) as n from orders group by state"


def ask(site, path, body):
    request = urllib.request.Request(
        f"http://127.0.0.1:{site.weir.http_port}{path}", json.dumps(body).encode(),
        {"Content-Type": "application/json"})
    try:
        with urllib.request.urlopen(request, timeout=100) as answer:
            return answer.status, json.load(answer)
    except urllib.error.HTTPError as error:
        return error.code, json.load(error)


def plan(site, text, status, node=""):
    """Edits the file in place. Returns the plan, with its components by name."""
    site.weir.write(text, node)
    done = weir("plan", "--json", site.weir.file)
    assert done.returncode == status, done.stdout + done.stderr
    found = json.loads(done.stdout)
    found["components"] = {each["name"]: each for each in found["components"]}
    return found


def actions(found):
    return {name: each["action"] for name, each in found["components"].items()}


def effects(found, name, kind):
    return " ".join(each["text"] + " " + each["remedy"]
                    for each in found["components"][name]["effects"] if each["kind"] == kind)


def reset(site, *arguments, status=0):
    done = weir("reset", *arguments, "--file", site.weir.file)
    assert done.returncode == status, done.stdout + done.stderr
    return done.stdout + done.stderr


def lines(site, name):
    path = site.weir.path(name)
    return read_text(path).splitlines() if os.path.exists(path) else []


def log_copy(names=("tail", "filter", "archive"), was=(None,) * 3, **sink):
    """in.log, through stateless SQL, to out.log."""
    tables = (("source", {"paths": ["{directory}/in.log"], "topic": "raw"}, "file"),
              ("transform", {"sql": "select n from raw", "to": "numbers"}, None),
              ("sink", {"from": ["numbers"], "path": "{directory}/out.log", **sink}, "file"))
    return "".join(component(role, name, {**options, **({"was": former} if former else {})}, kind)
                   for (role, options, kind), name, former in zip(tables, names, was, strict=True))


def append(site, *numbers):
    with open(site.weir.path("in.log"), "a", encoding="ascii") as out:
        out.writelines(f'{{"n":{each}}}\n' for each in numbers)


def archives(site, *numbers):
    site.until(lambda: len(lines(site, "out.log")) >= len(numbers), f"the lines {numbers}")
    assert [json.loads(each)["n"] for each in lines(site, "out.log")] == list(numbers)


def start_log_copy(site):
    site.weir.write(log_copy())
    append(site, 1, 2)
    site.weir.start()
    site.connect()
    archives(site, 1, 2)


@scenario
def plans_a_file_without_changing_anything(site):
    start_log_copy(site)
    logged = len(site.weir.log())
    assert set(actions(plan(site, log_copy(), 0)).values()) == {"kept"}
    assert weir("plan", site.weir.file).stdout.endswith("sink.archive: kept\nno changes\n")

    found = plan(site, log_copy(dlq="bad").replace("select n", "select n, 1 as one"), 3)
    assert actions(found) == {"tail": "kept", "filter": "restarted", "archive": "restarted"}
    assert "dlq: - -> bad" in found["components"]["archive"]["changes"]
    assert "previous SQL" in effects(found, "filter", "leftover")

    found = plan(site, log_copy(("tail", "numbers", "archive")), 3)
    assert actions(found) == {"filter": "removed", "tail": "kept", "numbers": "added",
                              "archive": "kept"}
    assert 2 <= found["components"]["numbers"]["records"] <= 4
    assert 'was = "filter"' in effects(found, "numbers", "loss")
    assert "connect-filter" in effects(found, "filter", "leftover")

    hiding = '"smt" = [{type = "MaskField$Value", fields = "n"}]\n"partitions" = 2\n"topic" ='
    left = effects(plan(site, log_copy().replace('"topic" =', hiding), 3), "tail", "leftover")
    assert "`smt` now hides" in left and "number of partitions" in left, left

    found = plan(site, log_copy().replace('"to" =', '"group" = "again"\n"to" ='), 3)
    assert actions(found)["filter"] == "reloaded"

    assert "did you mean" in plan(site, log_copy(pathh="x"), 2)["errors"][0]
    assert plan(site, log_copy() + "[", 2)["errors"]
    found = plan(site, log_copy(), 2, node='memory_budget = "1GiB"\n')
    assert found["needs_restart"] == ["node.memory_budget"]
    assert "started" not in site.weir.log()[logged:]
    assert "reload: refused" in site.weir.reload()


@scenario
def a_file_needs_the_key_and_a_connector_does_not(site):
    start_log_copy(site)
    text = '[sink.x]\ntype = "${file:%s}"\n' % site.weir.file
    for key in ({}, {"key": ""}, {"key": "0" * 64}):
        status, answer = ask(site, "/plan", {"files": [{"name": "x.toml", "text": text}], **key})
        assert status == 403 and "errors" not in answer, answer
    assert os.stat(answer["key_file"]).st_mode & 0o077 == 0

    drain = {"name": "drain", "config": {"connector.class": "blackhole", "topics": "raw"}}
    status, answer = ask(site, "/plan", drain)
    assert (status, answer["components"][0]["action"]) == (200, "added"), answer
    assert ask(site, "/plan", {"name": "drain", "config": None})[0] == 404
    assert ask(site, "/connectors", drain)[0] == 201
    assert ask(site, "/plan", drain)[1]["result"] == "unchanged"
    assert ask(site, "/plan", {**drain, "config": None})[1]["components"][0]["action"] == "removed"
    assert ask(site, "/plan", {**drain, "name": "archive"})[1]["result"] == "refused"
    assert ask(site, "/connectors/drain/reset?dryrun=true", {})[0] == 400


@scenario
def renamed_components_continue(site):
    start_log_copy(site)
    first, second, third = (("tail", "filter", "archive"), ("t2", "f2", "a2"), ("t3", "f3", "a3"))
    site.weir.ask("PUT", "/connectors/filter/pause")
    assert actions(plan(site, log_copy(second, first), 3)) == dict.fromkeys(second, "restarted")
    site.weir.reload()
    append(site, 3)
    site.until(lambda: site.weir.state("f2") == "PAUSED", "f2 is paused")
    site.weir.ask("PUT", "/connectors/f2/resume")
    archives(site, 1, 2, 3)

    site.may_fail = {*second, *third}
    for text, names in ((log_copy(second), second), (log_copy(third, second), third)):
        found = plan(site, text, 2)
        site.weir.reload()
        for name, former in zip(names, first, strict=True):
            assert f'was = "{former}"' in effects(found, name, "refusal")
            site.until(lambda name=name: site.weir.state(name) == "FAILED", f"{name} fails")
            assert effects(found, name, "refusal").strip() in site.weir.trace(name)
    site.weir.stop()
    site.weir.write(log_copy(first))
    site.weir.start()
    append(site, 4)
    archives(site, 1, 2, 3, 4)
    twice = log_copy(second, first) + component("sink", "tail", {"from": ["raw"]}, "blackhole")
    assert "also keeps its state" in plan(site, twice, 2)["errors"][0]


@scenario
def resets_a_reader(site):
    start_log_copy(site)
    assert "transform.filter: loaded again" in reset(site, "transform.filter", status=3)
    append(site, 3)
    archives(site, 1, 2, 3)
    reset(site, "filter", "--yes")
    archives(site, 1, 2, 3, 1, 2, 3)
    assert "not found" in reset(site, "sink.filter", "--yes", status=2)


def start_shop(site):
    site.source("create table orders(id int primary key, state text);"
                "insert into orders values (1, 'open'), (2, 'paid')")
    site.capture = {"format": "exact", "compact": True, "slot.drop_on_delete": True}
    view = site.add("totals", "state", TOTALS)
    site.more = site.sink("copy", {"from": ["orders"]})
    site.run()
    site.agree()
    site.equal("orders")
    return view


@scenario
def a_renamed_capture_keeps_its_slot_view_and_copy(site):
    start_shop(site)
    text = site.text()
    for role, name in (("source", "shop"), ("transform", "totals"), ("sink", "copy")):
        text = text.replace(f"[{role}.{name}]\n", f'[{role}.{name}2]\nwas = "{name}"\n')
    assert set(actions(plan(site, text, 3)).values()) == {"restarted"}
    site.weir.stop()
    site.source("delete from orders where id = 1")
    site.weir.start()
    site.agree()
    site.equal("orders")
    assert weir("verify", "copy2", "--file", site.weir.file).returncode == 0
    assert "dropped" not in site.weir.log()


@scenario
def plans_and_resets_a_view(site):
    site.capture = None
    view = site.add("counts", "k", "select k, count(*) as n from clicks group by k")
    site.run()
    site.create("clicks", columns="k int")
    site.send("clicks", {"k": 1}, {"k": 1}, {"k": 2})
    site.agree()
    view.options["state_max"] = "1GiB"
    assert actions(plan(site, site.text(), 3)) == {"counts": "restarted"}
    first, view.sql = view.sql, view.sql + " having count(*) > 1"
    found = plan(site, site.text(), 3)["components"]["counts"]
    assert (found["action"], found["records"]) == ("rebuilt", 3), found

    site.expire("clicks")
    refusal = effects(plan(site, site.text(), 2), "counts", "refusal").strip()
    site.run()
    site.fails(view, refusal)
    view.sql = first
    assert actions(plan(site, site.text(), 3)) == {"counts": "restarted"}
    site.run()
    site.send("clicks", {"k": 1})
    site.agree()

    assert "lost: retention has removed the first records of clicks" in reset(site, "counts",
                                                                              status=3)
    reset(site, "counts", "--yes")
    site.shows(view, [{"k": 1, "n": 1}])


@full_scenario
def a_source_reports_the_readers_of_a_table_that_it_drops(site):
    start_shop(site)
    site.source("create table other(id int primary key)")
    site.capture["tables"] = ["public.other"]
    site.run()
    site.until(lambda: "sink.copy reads the topic orders" in site.weir.trace("shop"), "the copy")
    site.more = ""
    site.run()
    site.crash_weir()
    site.until(lambda: "transform.totals reads" in site.weir.trace("shop"), "the view")
    site.source("delete from orders where id = 1")
    site.capture["tables"].append("public.orders")
    site.run()
    site.agree()
    site.until(lambda: not site.weir.trace("shop"), "the problem ends")


def problems(site):
    return " ".join(json.loads(site.weir.page("/health")).get("problems", []))


@full_scenario
def readers_of_a_former_output_are_reported(site):
    start_shop(site)
    site.more += site.sink("report", {"from": ["totals"]})
    site.run()
    moved = site.text().replace('"to" = "totals"', '"to" = "sums"')
    assert "sink.report reads the topic totals" in effects(plan(site, moved, 3), "totals",
                                                           "leftover")
    site.weir.stop()
    site.weir.start()
    site.until(lambda: "transform.totals: sink.report reads" in problems(site), "the report")
    site.reload(site.text())
    site.until(lambda: not problems(site), "the undo ends the problem")

    removed = plan(site, site.more, 3)
    assert "sink.report reads" in effects(removed, "totals", "leftover")


@full_scenario
def readers_of_a_renamed_source_are_reported(site):
    site.source("create table orders(id int primary key); insert into orders values (1)")
    reader = site.sink("copy", {"from": ["shop.*"]})

    def source(name, **more):
        return component("source", name, {"dsn": site.source.dsn, **more})

    site.weir.write(source("shop") + reader)
    site.weir.start()
    site.connect()
    site.equal("orders")
    found = plan(site, source("store") + reader, 3)
    assert "sink.copy reads the topic shop.*" in effects(found, "shop", "leftover")
    site.weir.reload()
    site.until(lambda: 'set was = "shop"' in problems(site), "the remedy")
    site.reload(source("store", tables=["orders"]) + reader)
    site.weir.stop()
    site.weir.start()
    site.until(lambda: 'set was = "shop"' in problems(site), "it outlasts edits and restarts")
    site.reload(source("market", was="shop") + reader)
    site.source("insert into orders values (2)")
    site.equal("orders")
    site.until(lambda: not problems(site), "the problem ends")


@full_scenario
def a_pattern_with_the_former_topic_of_a_table_is_reported(site):
    site.source("create table orders(id int primary key); insert into orders values (1), (2)")

    def text(prefix, pattern):
        return component("source", "shop", {"dsn": site.source.dsn, "topic.prefix": prefix}
                         ) + site.sink("copy", {"from": [pattern]})

    site.weir.write(text("shop2", "shop*"))
    site.weir.start()
    site.connect()
    site.equal("orders")
    site.reload(text("shop", "shop*"))
    site.until(lambda: "shop2.public.orders, whose table" in problems(site), "the former topic")
    site.source("delete from orders where id = 1")
    site.reload(text("shop", "shop.*"))
    reset(site, "copy", "--yes")
    site.equal("orders")
    site.until(lambda: not problems(site), "the remedy ends the problem")


@full_scenario
def a_sink_reports_the_changes_that_former_options_left_out(site):
    start_shop(site)
    plain = site.text()
    for number, options in enumerate(({"transforms": "f", "transforms.f.type": "Filter"},
                                      {"insert.mode": "update"}), 3):
        site.more = site.sink("copy", {"from": ["orders"], **options})
        site.reload(site.text())
        before = site.target.value("select sum(next_offset) from weir.offsets")
        site.source(f"insert into orders values ({number}, 'open')")
        site.until(lambda before=before: site.target.value(
            "select sum(next_offset) from weir.offsets") > before, "the sink passes the insert")
        assert not problems(site)
        if "insert.mode" in options:
            assert "would be emptied" in reset(site, "copy", "--yes", status=2)
        assert "weir reset copy" in effects(plan(site, plain, 3), "copy", "leftover")
        site.weir.reload()
        site.until(lambda: "changes or values of orders" in problems(site), "the problem")
        reset(site, "copy", "--yes")
        site.equal("orders")
        site.until(lambda: not problems(site), "the reset ends the problem")


@full_scenario
def a_sink_reports_what_former_steps_left_out_of_a_view(site):
    start_shop(site)
    site.more = site.sink("copy", {"from": ["totals"], "transforms": "m",
                                   "transforms.m.type": "MaskField$Value",
                                   "transforms.m.fields": "n"})
    site.reload(site.text())
    site.expect("select n from totals", 0, 0)
    site.more = site.sink("copy", {"from": ["totals"], "transforms": "f",
                                   "transforms.f.type": "Filter", "transforms.f.predicate": "t",
                                   "predicates": "t", "predicates.t.type": "RecordIsTombstone"})
    site.reload(site.text())
    site.until(lambda: "changes or values of totals" in problems(site), "the mask is reported")
    reset(site, "copy", "--yes")
    site.expect("select n from totals", 1, 1)
    site.until(lambda: not problems(site), "the reset ends the problem")
    site.source("update orders set state = 'paid'")
    site.expect("select max(n) from totals", 2)
    site.more = site.sink("copy", {"from": ["totals"]})
    site.reload(site.text())
    site.until(lambda: "changes or values of totals" in problems(site), "the filter is reported")


@full_scenario
def a_sink_reports_the_changes_that_a_router_sent_elsewhere(site):
    def edit(**steps):
        site.more = site.sink("copy", {"from": ["orders"], "table": "{topic}", **steps})
        site.reload(site.text())

    start_shop(site)
    edit()
    site.source("insert into orders values (3, 'open')")
    site.equal("orders")
    edit(**{"transforms": "r", "transforms.r.type": "RegexRouter", "transforms.r.regex": "(.*)",
            "transforms.r.replacement": "b_$1"})
    site.source("delete from orders where id = 1")
    site.until(lambda: "to another table" in problems(site), "the problem")
    edit()
    site.until(lambda: "to another table" in problems(site), "the undo does not end it")
    reset(site, "copy", "--yes")
    site.equal("orders")
    site.until(lambda: not problems(site), "the reset ends the problem")


@full_scenario
def a_plan_follows_a_hidden_column_through_sql(site):
    start_shop(site)
    site.capture["columns.exclude"] = ["public.orders.state"]
    found = plan(site, site.text(), 3)
    assert "stay in totals" in effects(found, "shop", "leftover")
    assert "source.shop hides more" in effects(found, "totals", "unknown")


@scenario
def a_reader_is_not_judged_by_the_columns_of_a_changing_input(site):
    site.capture = None
    writer = site.add("counts", "k", "select k, count(*) as n from clicks group by k")
    reader = site.add("most", "", "select max(n) as most from counts")
    site.run()
    site.create("clicks", columns="k int")
    site.send("clicks", {"k": 1})
    site.until(lambda: reader.rows, "a result")
    writer.sql = writer.sql.replace("as n", "as hits")
    assert "counts changes its input" in effects(plan(site, site.text(), 3), "most", "unknown")
    reader.sql = reader.sql.replace("(n)", "(hits)")
    assert actions(plan(site, site.text(), 3)) == {"counts": "rebuilt", "most": "rebuilt"}
    writer.sql, reader.sql = (each.sql.replace("hits", "ns") for each in (writer, reader))
    assert actions(plan(site, site.text(), 3)) == {"counts": "rebuilt", "most": "rebuilt"}


@full_scenario
def a_plan_knows_that_a_removed_source_frees_its_slot(site):
    start_shop(site)
    found = plan(site, site.text().replace("[source.shop]", "[source.store]"), 3)
    assert actions(found)["store"] == "added"
    assert "source.shop has dropped the slot" in effects(found, "store", "load")


@full_scenario
def a_shared_slot_is_neither_reset_nor_dropped(site):
    start_shop(site)
    site.weir.ask("PUT", "/connectors/shop/stop")
    site.may_fail = {"audit"}
    site.reload(site.text() + component("source", "audit", {
        "dsn": site.source.dsn, "slot.name": site.name, "slot.drop_on_delete": True}))
    assert "source.shop uses the same replication slot" in reset(site, "audit", "--yes", status=2)
    site.source("delete from orders where id = 1")
    site.reload(site.text())
    site.weir.ask("PUT", "/connectors/shop/resume")
    site.agree()


@full_scenario
def plans_name_what_other_topics_groups_and_masks_do(site):
    start_log_copy(site)
    found = plan(site, log_copy().replace('"topic" = "raw"', '"topic" = "row"'), 3)
    assert "do not get the records that it has written to raw" in effects(found, "tail", "loss")
    for options, text in (({"start": "end"}, "skipped records stay unread"),
                          ({"smt": [{"type": "MaskField$Value", "fields": "m"}]}, "hides m")):
        site.weir.write(log_copy(**options))
        site.weir.reload()
        assert text in effects(plan(site, log_copy(), 3), "archive", "leftover")
    found = plan(site, log_copy(group="other"), 3)
    assert actions(found)["archive"] == "reloaded"
    assert "duplicated" in effects(found, "archive", "leftover")
    site.weir.reload()
    archives(site, 1, 2, 1, 2)
    assert "so it writes again" in effects(plan(site, log_copy(), 3), "archive", "load")


@full_scenario
def a_plan_names_the_unread_records_of_a_former_input(site):
    start_log_copy(site)
    site.weir.ask("PUT", "/connectors/filter/pause")
    site.until(lambda: site.weir.state("filter") == "PAUSED", "the pause")
    append(site, 3)
    site.records("raw", 3)
    found = plan(site, log_copy().replace("raw", "row"), 3)
    assert "stay undelivered" in effects(found, "filter", "loss")


@full_scenario
def the_reset_of_a_file_source_warns_of_its_readers(site):
    start_log_copy(site)
    assert "their outputs have them twice" in reset(site, "tail", status=3)


@full_scenario
def plans_name_the_events_that_a_view_repeats(site):
    site.capture = None
    view = site.add("pairs", "k", "select a.k from clicks a join clicks b on a.k = b.k group by 1")
    site.run()
    site.create("clicks", columns="k int")
    assert "written again" in reset(site, "pairs", status=3)
    view.options["group"] = "other"
    assert "written again" in effects(plan(site, site.text(), 3), "pairs", "leftover")


@full_scenario
def a_plan_uses_the_variables_and_files_of_the_node(site):
    site.weir.environment["DRAINED"] = "raw"
    write_text(site.weir.path("group"), "drains")
    text = component("sink", "drain", {"from": ["${env:DRAINED}"], "group": "${file:group}"},
                     "blackhole")
    site.weir.write(text)
    site.weir.start()
    os.mkdir(site.weir.path("next"))
    write_text(site.weir.path("next/weir.toml"), read_text(site.weir.file))
    assert weir("plan", site.weir.path("next")).returncode == 0
    site.weir.stop()
    assert weir("plan", site.weir.file).returncode == 1


if __name__ == "__main__":
    main()
