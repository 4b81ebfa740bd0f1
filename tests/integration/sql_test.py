"""Goal: weir sql answers questions on the records of a topic. Method: a node with JSON records,
events of a captured table and lines of a log; queries as a user types them, their output, errors
and exit codes."""
import json
import select
import subprocess

import confluent_kafka
from confluent_kafka.admin import AdminClient, NewTopic
from node import WEIR, Node

HOUR_MS = 3_600_000
NOW_MS = 1_766_480_000_000


def sql(node, query, *options, code=0):
    done = subprocess.run([WEIR, "sql", query, "--bootstrap", node.address, *options], text=True,
                          capture_output=True, timeout=60, check=False)
    assert done.returncode == code, (query, done.returncode, done.stdout, done.stderr)
    return done.stderr if code else done.stdout


def fill(node):
    admin = AdminClient({"bootstrap.servers": node.address})
    for name, partitions in ("shop.public.orders", 1), ("logs.raw", 3), ("lines", 1):
        admin.create_topics([NewTopic(name, partitions, 1)])[name].result()
    producer = confluent_kafka.Producer({"bootstrap.servers": node.address})
    for number in range(30):
        record = {"n": number, "level": ["info", "error", "warn"][number % 3],
                  "resp": {"ms": str(number * 10)}}
        producer.produce("logs.raw", json.dumps(record), partition=number % 3, key=f"k{number}",
                         timestamp=NOW_MS + number * HOUR_MS)
    for number in range(3):
        producer.produce("shop.public.orders", json.dumps({
            "before": None, "after": {"id": number, "amount": number + 0.5}, "op": "c",
            "source": {"table": "orders"}, "ts_ms": NOW_MS}))
    for line in "GET /a 200", "GET /b 404", "not a request":
        producer.produce("lines", line)
    producer.flush()


def answers(node):
    out = sql(node, """SELECT n, (resp->>'ms')::float8 / 1000 AS secs FROM "logs.raw"
                       WHERE level = 'error' ORDER BY n DESC LIMIT 2""")
    assert out == " n  | secs\n----+------\n 28 | 0.28\n 25 | 0.25\n(2 rows)\n", out
    out = sql(node, "SELECT level, count(*) AS c, max(n) FROM logs.raw GROUP BY level ORDER BY 1",
              "--csv")
    assert out == "level,c,max\nerror,10,28\ninfo,10,27\nwarn,10,29\n", out
    rows = [json.loads(line) for line in
            sql(node, "SELECT _op, * FROM shop.public.orders WHERE amount > 1", "--json")
            .splitlines()]
    assert rows == [{"_op": "c", "id": 1, "amount": 1.5}, {"_op": "c", "id": 2, "amount": 2.5}]
    # Only records from that time on are read.
    out = sql(node, "SELECT n, _key FROM logs.raw WHERE _timestamp >= to_timestamp("
              f"{NOW_MS / 1000}) + interval '28 hours' ORDER BY n", "--json")
    assert out == '{"n":28,"_key":"k28"}\n{"n":29,"_key":"k29"}\n', out


def mistakes(node):
    out = sql(node, "SELECT levle FROM nothing", code=1)
    assert "topic 'nothing' does not exist" in out, out
    out = sql(node, "SELECT n,\n  uper(level) FROM logs.raw", code=2)
    assert out == ("weir sql: function does not exist: uper(value of a JSON record); "
                   "did you mean upper?\n"
                   "LINE 2:   uper(level) FROM logs.raw\n          ^\n"), out
    status = "SELECT split_part(message, ' ', 3)::int AS status FROM lines"
    out = sql(node, status, code=1)
    assert 'lines-0@2: invalid input syntax for type integer: "request"' in out, out
    assert sql(node, status, "--skip-errors", "--json").splitlines() == [
        '{"status":200}', '{"status":404}']
    done = subprocess.run([WEIR, "sql", "SELECT levle FROM logs.raw LIMIT 1", "--bootstrap",
                           node.address], text=True, capture_output=True, timeout=60, check=True)
    assert 'no record has a column "levle"; did you mean "level"?' in done.stderr, done.stderr


def follows(node):
    """New records come at once."""
    with subprocess.Popen([WEIR, "sql", "SELECT n FROM logs.raw WHERE n >= 100", "--follow",
                           "--json", "--bootstrap", node.address], stdout=subprocess.PIPE,
                          text=True) as process:
        producer = confluent_kafka.Producer({"bootstrap.servers": node.address})
        number, line = 99, None
        # It begins at the end, which may be behind the first ones.
        while line is None:
            number += 1
            producer.produce("logs.raw", json.dumps({"n": number}), partition=0)
            producer.flush()
            if select.select([process.stdout], [], [], 0.2)[0]:
                line = process.stdout.readline()
        assert json.loads(line)["n"] >= 100, line
        process.terminate()


def main():
    with Node() as node:
        fill(node)
        answers(node)
        mistakes(node)
        follows(node)


main()
