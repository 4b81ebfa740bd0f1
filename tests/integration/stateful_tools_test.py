"""Goal: weir check, test, sql, top and dlq replay serve stateful SQL. Method: small pipeline files,
and a node with a captured table, a compacted topic and a stream; output and exit codes."""
import json
import tempfile

import confluent_kafka
import pipeline_process
from confluent_kafka.admin import AdminClient, NewTopic
from node import Node, wait_for

COUNT = "SELECT page, count(*) AS n FROM clicks GROUP BY page"
WINDOW = "SELECT window_end, count(*) AS n FROM clicks, tumble(ts, '1 minute') GROUP BY window_end"
SHOP = '[source.shop]\ntype = "postgres"\ndsn = "host=/nonexistent"\n'


def weir(*arguments, code=0):
    done = pipeline_process.weir(*arguments)
    assert done.returncode == code, (arguments, done.returncode, done.stdout, done.stderr)
    return done.stdout + done.stderr


def on_file(verb, text, *options, code=0):
    with tempfile.NamedTemporaryFile("w", suffix=".toml") as file:
        file.write(f'{text}\n[node]\ndata_dir = "{file.name}.data"\n')
        file.flush()
        return weir(verb, file.name, *options, code=code)


def toml(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key} = {toml(each)}" for key, each in value.items()) + "}"
    return f"[{', '.join(map(toml, value))}]" if isinstance(value, list) else json.dumps(value)


def table(heading, **keys):
    return heading + "\n" + "".join(f"{key} = {toml(value)}\n" for key, value in keys.items())


def transform(sql, name="v", **options):
    return table(f"[transform.{name}]", sql=sql, to=name, **options)


def change(op, **row):
    event = {"op": op, "before": None, "after": None, "source": {"connector": "postgresql"}}
    event["before" if op == "d" else "after"] = row
    return {"topic": "orders", "key": json.dumps({"id": row["id"]}), "value": json.dumps(event)}


def has(out, *parts):
    assert all(part in out for part in parts), (parts, out)


def checks_the_file():
    options = {"emit": "final", "grace": "0s", "idle": "0s", "late": "slow", "on_gap": "accept",
               "state_max": "1MiB"}
    on_file("check", transform(WINDOW, **options))
    has(on_file("check", transform("SELECT page FROM clicks", **options), code=2),
        *(f"v.{name}: applies only to stateful SQL" for name in options))
    back = transform("SELECT * FROM slow", "clicks")
    for text, reason in (
            (transform(COUNT, tasks=2), ":4:9: transform.v.tasks: tasks above 1"),
            (transform(WINDOW, late="slow") + back, "v.late: records would loop"),
            (transform(WINDOW, late="v"), "v holds the result of transform.v"),
            (transform(WINDOW, late="weir-state.x"), "internal topic"),
            (transform(COUNT, group="g") + transform(COUNT, "w", group="g"), "overwrite the state"),
            (transform("SELECT now(), count(*) FROM clicks"), ":2:15: transform.v.sql: now()"),
            (transform(COUNT) + table("[[test]]", tables=["x"], input=["{}"], expect=[]),
             "no stateful transform reads the topic x")):
        has(on_file("check", text, code=2), reason)


def checks_the_sources():
    view = transform("SELECT id, count(*) AS n FROM shop.public.orders GROUP BY id")
    has(on_file("check", SHOP + view), "warning: transform.v.sql: source.shop skips truncates")
    for text in (SHOP + 'format = "exact"\n' + view, SHOP + transform(COUNT),
                 SHOP + '"skipped.operations" = "none"\n' + view):
        out = on_file("check", text)
        assert "truncate" not in out and "quiet" not in out, out
    has(on_file("check", SHOP + 'delivery = "at_least_once"\n' + view), "at_least_once", "quiet")
    both = transform("SELECT o.id, v.n FROM shop.public.orders o JOIN v ON v.id = o.id", "w")
    assert "quiet" not in on_file("check", SHOP + view + both)
    parallel = transform("SELECT id, 1 AS n FROM shop.public.orders") + "tasks = 2\n"
    has(on_file("check", SHOP + parallel + both), "w: the stateless transform.v has several tasks")


def passes(text, records, expect):
    on_file("test", text + table("[[test]]", input=records, expect=expect))


def runs_cases():
    # The reader comes first in the file, and never sees a half of its writer's step.
    passes(transform("SELECT sum(n) AS n FROM v", "w")
           + transform("SELECT customer, count(*) AS n FROM orders GROUP BY customer"),
           [change("c", id=1, customer=1), change("u", id=1, customer=2)],
           [{"topic": "v"}, {"topic": "w", "value": {"n": 1}},
            {"key": {"customer": 1}, "tombstone": True}, {"value": {"customer": 2, "n": 1}}])
    ratio = "SELECT id, 10 / sum(n::int) AS r FROM orders GROUP BY id"
    rows = [change("c", id=1, n=0), change("c", id=2, n=5), change("u", id=1, n=1)]
    first, second = {"value": {"id": 1, "r": 10}}, {"value": {"id": 2, "r": 2}}
    passes(transform(ratio), rows, [{"error": "division by zero"}, first, second])
    passes(transform(ratio, dlq="bad"), rows, [{"topic": "bad", "error": "zero"}, second, first])
    # Times after today move the watermark too.
    passes(transform(WINDOW, emit="final", late="slow"),
           [{"value": {"ts": f"2999-01-01T00:0{minute}:00Z"}} for minute in (0, 5, 1)] + ["{}"],
           [{"topic": "v"}, {"topic": "slow"}, {"error": "null"}, {"topic": "v"}])
    # The join's result turns out to be a stream only with its second input.
    passes(transform("SELECT c.ts FROM raw c JOIN orders o ON o.id = c.id", "clicks")
           + transform(WINDOW, emit="final"),
           [change("c", id=1), {"topic": "raw", "value": {"id": 1, "ts": "2026-03-01"}}],
           [{"topic": "clicks"}, {"topic": "v"}])
    # The first row of `orders` causes a rebuild, which meets the bad record again.
    passes(transform("SELECT count(*) AS n FROM clicks c LEFT JOIN orders o ON o.id = c.id"),
           [{"topic": "clicks", "value": {"id": 1}}, {"topic": "clicks", "value": "text"},
            change("c", id=1), {"topic": "clicks", "value": {"id": 1}}],
           ['{"n": 1}', {"error": "JSON"}, '{"n": 2}'])


def runs_cases_with_types():
    def run(sql, records, expect, types, code=0):
        case = table("[[test]]", input=records, expect=expect, types=types)
        return on_file("test", transform(sql) + case, code=code)
    columns = {"n": "integer", "price": "numeric(10, 2)", "tags": "text[]"}
    items = "n / 2 AS half, price::text AS price, tags[1] AS tag"
    row = {"n": 7, "price": 1.5, "tags": ["a"]}
    typed = {"value": {"half": 3, "price": "1.50", "tag": "a"}}
    for sql in (f"SELECT {items} FROM orders", f"SELECT DISTINCT {items} FROM orders"):
        run(sql, [change("c", id=1, **row)], [typed], {"orders": columns})
        run(sql, [{"value": row}, {"value": {"n": 1}}],
            [typed, '{"half": 0, "price": null, "tag": null}'], {"orders": columns})
    # A table without input has its declared types too.
    run("SELECT o.id, coalesce(p.n, o.n) / 2 AS half FROM orders o LEFT JOIN pay p ON p.id = o.id",
        [change("c", id=1, n=7)], [{"value": {"id": 1, "half": 3}}],
        {"orders": {"id": "int", "n": "int"}, "pay": {"id": "int", "n": "int"}})
    for types, reason, code in (({"orders": {"n": "whole"}}, 'unknown type "whole"', 1),
                                ({"orders": {"prise": "numeric"}}, 'did you mean "price"', 1),
                                ({"order": columns}, "no input record has the topic order", 1),
                                (columns, "must be a table of topics", 2)):
        has(run("SELECT n FROM orders", [{"value": row}], [], types, code), reason)


def fill(node):
    admin = AdminClient({"bootstrap.servers": node.address})
    topics = [NewTopic("orders", 3, 1), NewTopic("clicks", 2, 1), NewTopic("empty", 1, 1),
              NewTopic("customers", 1, 1, config={"cleanup.policy": "compact"})]
    for created in admin.create_topics(topics).values():
        created.result()
    producer = confluent_kafka.Producer({"bootstrap.servers": node.address})
    for op, number, amount in ("c", 1, 5), ("c", 2, 6), ("c", 3, 7), ("u", 1, 9), ("d", 2, 6):
        producer.produce(**change(op, id=number, customer=1, amount=amount))
    for number, name in (1, "An"), (2, "Bob"), (3, "Cy"), (1, "Ann"), (3, None):
        producer.produce("customers", name and json.dumps({"id": number, "name": name}),
                         key=json.dumps({"id": number}))
    for number, time in enumerate(("05:00", "00:20", "00:30")):
        producer.produce("clicks", json.dumps({"n": number, "ts": f"2026-03-01T10:{time}Z"}),
                         partition=number % 2)
    producer.flush()


def answers_queries(node):
    def sql(query, *options, code=0):
        return weir("sql", query, "--bootstrap", node.address, *options, code=code)

    spent = """SELECT c.name, sum(o.amount) AS total FROM customers c
               LEFT JOIN orders o ON o.customer = c.id GROUP BY c.name ORDER BY 1"""
    has(sql(spent), " name | total\n------+-------\n Ann  |    16\n Bob  |\n(2 rows)\n")
    has(sql(spent, "--json"), '{"name":"Ann","total":16}\n{"name":"Bob","total":null}\n')
    for query, lines in (
            ("SELECT count(*) FROM orders", "count 5"),
            ("SELECT * FROM (SELECT count(*) FROM orders) AS c", "count 2"),
            ("SELECT id FROM orders UNION SELECT id FROM customers ORDER BY 1 DESC", "id 3 2 1"),
            ("SELECT * FROM customers WHERE id IN (SELECT customer FROM orders)", "id,name 1,Ann"),
            ("SELECT c.id FROM customers c JOIN empty e ON e.id = c.id", "id"),
            ("SELECT id FROM (SELECT id, rank() OVER (ORDER BY amount) r FROM orders) o "
             "WHERE r = 1", "id 3"),
            ("SELECT count(*) FROM clicks, tumble(ts, '1 minute') GROUP BY window_end "
             "ORDER BY window_end", "count 2 1")):
        out, _, notice = sql(query, "--csv").partition("weir sql: ")
        assert out.split() == lines.split(), (query, out)
        assert ("--as-of now" in notice) == (lines == "count 5"), (query, notice)
    has(sql(spent, "--follow", code=2), "--follow cannot be used")
    has(sql(spent.replace("orders", "nothing"), code=1), "topic 'nothing' does not exist")
    has(sql(spent.replace("o.customer =", "uper(o.customer) ="), code=2), "upper?", "LINE 2")
    has(sql(spent.replace("amount", "amuont")), '"amuont"')
    ratio = "SELECT 9 / (o.amount::int - 7) r FROM orders o JOIN customers c ON c.id = o.customer"
    has(sql(ratio, code=1), "division by zero")
    has(sql(ratio, "--skip-errors", "--csv"), "r\n4\n", "1 rows were skipped")


def checks_the_records(node):
    def check(columns, code):
        sql = f"SELECT {columns} FROM orders o JOIN customers c ON c.id = o.customer"
        return on_file("check", transform(sql) + table("[kafka]", bootstrap=node.address),
                       "--connect", code=code)

    assert "warning" not in check("o.id, c.name", 0)
    has(check("o.id, c.nmae", 2), ":2:21:", "nmae")
    assert "warning" not in check("c.name", 0)  # Weir gives these rows a key.


def shows_a_running_transform(node):
    ratio = transform("SELECT id, 1 / sum(amount - 7) AS r FROM orders GROUP BY id", "w", dlq="bad")
    with pipeline_process.Pipeline(transform(WINDOW, idle="0s") + ratio, node.address) as running:
        def top(*options):
            return weir("top", "--once", "--interval", "100ms", "--http",
                        f"127.0.0.1:{running.http_port}", *options)

        def replay():
            return pipeline_process.weir("dlq", "replay", "bad", "--json", "--bootstrap",
                                         node.address).stdout

        wait_for(lambda: "2026-03-01T10:00:10.000Z clicks-1" in top(), 60, "the watermark")
        wait_for(lambda: "w: table orders" in top(), 60, "the state")
        assert [each["name"] for each in json.loads(top("--json"))["states"]] == ["v", "w"]
        assert json.loads(running.page("/connectors/v/config"))["idle"] == "0ms"
        # Sent to `orders`, the letter would overwrite a row.
        wait_for(lambda: '"rows":1' in replay(), 60, "the letter of the row is skipped")
        has(replay(), '"replayed":0')
        running.write(transform(WINDOW.replace("count(*)", "max(n)"), idle="0s") + ratio)
        assert "previous SQL" not in running.reload()


def main():
    checks_the_file()
    checks_the_sources()
    runs_cases()
    runs_cases_with_types()
    with Node() as node:
        fill(node)
        answers_queries(node)
        checks_the_records(node)
        shows_a_running_transform(node)


if __name__ == "__main__":
    main()
