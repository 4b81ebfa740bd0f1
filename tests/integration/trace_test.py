"""Goal: `weir trace` follows a row through transforms and sinks. Method: real Postgres, each record
format, a worker and --file. page_trace.py covers the page and the Postgres sink."""
import json
import subprocess

from console_rights_test import BROKER_USERS, HTTP_USERS, AdminTools, User
from node import WEIR, free_port, wait_for
from postgres_server import Postgres, needs_postgres
from sync_pair import Database
from workers import SECONDS, Worker, Workers, run_scenarios

TOPIC = "shop.public.orders"
KEY = "9007199254740993"
SECRET = "planted-trace-secret"
TABLE = """create table orders (id bigint primary key, state text, amount numeric(9, 2),
                                at timestamptz default now());
           alter table orders replica identity full;
           create table days (day date, id numeric(9), primary key (day, id));
           insert into days select '2026-01-02', generate_series(1, 200);
           insert into orders values (1, 'paid', 1)"""
COMPONENTS = """
[source.shop]
type = "postgres"
dsn = "DSN"
partitions = 3
SOURCE_FORMAT

[transform.paid]
sql = '''SELECT id, amount, at FROM "shop.public.orders" WHERE state = 'paid' '''
to = "paid"
OUTPUT_FORMAT

[transform.share]
sql = "SELECT 100 / amount::numeric AS share, 'order-' || id AS _key FROM paid"
to = "shares"
dlq = "share.dlq"

[sink.masked]
type = "file"
from = ["paid"]
path = "{directory}/masked"
smt = [{ type = "ReplaceField$Value", include = "id" },
       { type = "Filter", predicate = { type = "RecordIsTombstone" } }]

[sink.signed]
type = "file"
from = ["paid"]
path = "{directory}/signed"
smt = [{ type = "InsertField$Value", "static.field" = "s", "static.value" = "${env:API_KEY}" }]
"""


def run_trace(worker, *arguments, status=0):
    target = [] if "--file" in arguments else ["--http", worker.worker_id]
    done = subprocess.run([WEIR, "trace", *target, *arguments], capture_output=True, text=True,
                          env=worker.environment, timeout=SECONDS, check=False)
    assert done.returncode == status, done
    assert SECRET not in done.stdout + done.stderr
    return done.stderr if status else done.stdout


def steps_of(record):
    """All steps below a record, by component."""
    out = {}
    for step in record["steps"]:
        out[step["component"]] = step
        for each in step["records"]:
            out |= steps_of(each)
    return out


def await_statuses(worker, key, expected):
    changes, statuses = [], []

    def is_reached():
        changes[:] = json.loads(run_trace(worker, "--json", TOPIC, key))["changes"]
        statuses[:] = [{name: step["status"] for name, step in steps_of(each).items()}
                       for each in changes]
        return statuses == expected

    try:
        wait_for(is_reached, SECONDS, "the trace is complete")
    except AssertionError:
        print(statuses, run_trace(worker, TOPIC, key))
        raise
    return changes


def follow_row(worker, database):
    worker.rest.await_state("masked")
    wait_for(lambda: "paid" in worker.rest.get("/connectors/masked/topics")["masked"]["topics"],
             SECONDS, "the snapshot has arrived")
    database(f"insert into orders values ({KEY}, 'open', 2.5)")
    database(f"update orders set state = 'paid' where id = {KEY}")
    database(f"update orders set amount = 0 where id = {KEY}")
    database(f"delete from orders where id = {KEY}")
    usual = {"paid": "written", "share": "written", "masked": "delivered", "signed": "delivered"}
    changes = await_statuses(worker, KEY, [
        {"paid": "dropped"}, usual, usual | {"share": "dead_letter"},
        usual | {"masked": "dropped", "signed": "passed"}, {"paid": "dropped"}])
    assert [each["change"] for each in changes] == ["insert", "update", "update", "delete",
                                                    "tombstone"]
    assert '"amount":2.50' in changes[1]["value"] and changes[2]["before"] == changes[1]["value"]
    assert changes[0]["transaction"] < changes[1]["transaction"]
    assert 0 < changes[0]["committed_ms"] <= changes[0]["timestamp_ms"]
    assert steps_of(changes[1])["masked"]["result"] == f'{{"id":{KEY}}}'
    assert steps_of(changes[1])["share"]["records"][0]["key"] == f"order-{KEY}"
    assert "division by zero" in steps_of(changes[2])["share"]["detail"]
    run_trace(worker, "--file", worker.file, TOPIC, f"id={KEY}")
    wait_for(lambda: ": 1 of 200" in run_trace(worker, "shop.public.days", "2026-01-02,199"),
             SECONDS, "an encoded key is found")
    return changes


def prepare(server, source_format="", output_format=""):
    database = Database(server, "shop")
    database(TABLE)
    return database, (COMPONENTS.replace("DSN", database.dsn)
                      .replace("SOURCE_FORMAT", source_format)
                      .replace("OUTPUT_FORMAT", output_format))


def avro():
    converters = 'converter = "avro"\nkey_converter = "avro"'
    with Postgres() as server:
        database, body = prepare(server, converters, converters)
        body += f'[registry]\nlisten = "127.0.0.1:{free_port()}"\n'
        with Worker(body, API_KEY=SECRET) as worker:
            follow_row(worker, database)
            assert "sink masked: delivered" in run_trace(worker, "--file", worker.file, TOPIC, KEY)
            assert 'look like {"id":' in run_trace(worker, TOPIC, "--", "-5")
            assert "see --scan" in run_trace(worker, "--scan", "2", TOPIC, KEY)
            assert "showing the last 2" in run_trace(worker, "--last", "2", TOPIC, KEY)
            assert "does not exist" in run_trace(worker, "nothing", KEY, status=1)
            assert "--last" in run_trace(worker, "--last", "0", TOPIC, KEY, status=2)


def changed_pipeline():
    with Postgres() as server:
        database, body = prepare(server)
        with Worker(body, API_KEY=SECRET) as worker:
            follow_row(worker, database)
            worker.write(body.replace("SELECT id, amount, at", "SELECT id, amount"))
            assert "unconfirmed" not in run_trace(worker, TOPIC, KEY), "the file is not loaded yet"
            worker.reload()
            wait_for(lambda: "SQL may have changed" in run_trace(worker, TOPIC, KEY), SECONDS,
                     "the trace uses the reloaded SQL")
            worker.rest.create("by rest", {"connector.class": "FileStreamSink",
                                           "topics.regex": "sha.es", "file": worker.files + "/out"},
                               initial_state="STOPPED")
            worker.rest.ok("PUT", "/connectors/shop/pause")
            worker.rest.await_state("shop", "PAUSED")
            worker.rest.await_state("by rest", "STOPPED")
            for target in ([], ["--file", worker.file]):
                text = run_trace(worker, *target, TOPIC, KEY)
                assert "sink by rest: waiting" in text and "it is stopped" in text, text
                assert "because shop is paused" in text, text


def schemas_in_a_group():
    with Postgres() as server:
        database, body = prepare(server, 'converter = "json_schema"\nkey_converter = "json_schema"')
        with Workers(body, count=2, on="weir", API_KEY=SECRET) as group:
            group.await_joined()
            changes = follow_row(group[0], database)
            assert json.loads(run_trace(group[1], "--json", TOPIC, KEY))["changes"] == changes
            group.stop()
            text = run_trace(group[0], "--file", group[0].file, TOPIC, KEY)
            assert "masked: delivered" in text and "states of tasks are unknown" in text, text


def lost_rows():
    with Postgres() as server:
        database, target = Database(server, "shop"), Database(server, "copy")
        for each in (database, target):
            each("create table orders (id int primary key, amount int)")
        database("insert into orders values (4, 0)")
        with Worker(f"""
                [source.shop]
                type = "postgres"
                dsn = "{database.dsn}"
                format = "exact"
                [transform.total]
                sql = 'SELECT sum(100 / amount) AS s FROM "{TOPIC}"'
                to = "total"
                dlq = "total.dlq"
                [sink.copy]
                type = "postgres"
                dsn = "{target.dsn}"
                from = ["{TOPIC}"]
                "insert.mode" = "update" """) as worker:
            worker.await_log("division by zero")
            await_statuses(worker, "4", [{"total": "dead_letter", "copy": "passed"}])
            database("update orders set id = 22; truncate orders")
            wait_for(lambda: "truncate" in run_trace(worker, TOPIC, "4"), SECONDS, "the truncate")
            text = run_trace(worker, TOPIC, "4")
            assert 'before: {"id":4}' in text and 'key changed to {"id":22}' in text, text


def denied_output():
    body = """[transform.t]
              sql = "SELECT 'private' AS note FROM orders"
              to = "shop.hidden" """
    with Worker(body, node=HTTP_USERS, settings=BROKER_USERS) as worker:
        tools = AdminTools(worker)
        tools.run("kafka-console-producer", "--topic", "orders", "--reader-property",
                  "parse.key=true", lines="1\t{}\n")

        def await_text(user, text):
            def report():
                job = str(User(worker, user).jobs.run("trace", topic="orders", key="1"))
                assert user == "admin" or "private" not in job, job
                return job
            wait_for(lambda: text in report(), SECONDS, f"the trace of {user} has: {text}")

        await_text("admin", "private")
        tools.acl("allow", "ann", "Read", "--topic", "orders")
        await_text("ann", "needs Describe on the group")
        tools.acl("allow", "ann", "Describe", "--group", "*")
        await_text("ann", "needs Read on the topic shop.hidden")


if __name__ == "__main__":
    needs_postgres()
    run_scenarios([avro], [changed_pipeline, schemas_in_a_group, denied_output, lost_rows])
