"""Goal: a [transform] works as a user writes it: errors at their place in the file, `weir test`,
results, dead letters, REST, metrics and reload. Method: the program as a process, real clients."""
import json
import tempfile
import urllib.request
from pathlib import Path

import confluent_kafka
from node import wait_for
from pipeline_process import Pipeline, weir
from reading import read_to_end

BODY = """
[transform.errors]
sql = '''
  SELECT host, msg AS message, (resp->>'ms')::float8 / 1000 AS secs
  FROM "logs.raw" WHERE level = 'error';
  SELECT msg, 'by.' || host AS _topic FROM "logs.raw" WHERE level = 'warn' '''
to = "logs.errors"
dlq = "bad"
"""
CASES = """
[sink.out]
type = "http"
from = ["logs.errors"]
url = "${env:NOT_SET_IN_CI}"
smt = [{ type = "MaskField$Value", fields = ["host"], replacement = "*" }]

[[test]]
name = "errors"
input = [{ key = "k", value = { level = "error", host = "a", msg = "${X}", resp.ms = 500 } },
         '{"level": "info"}', "{"]
expect = [{ topic = "logs.errors", key = "k", value = { secs = 0.5, host = "a", message = "${X}" }},
          { error = "not valid JSON" }]

[[test]]
name = "mask"
component = "sink.out"
input = { value.host = "a", timestamp = 2026-01-01T00:00:00Z }
expect = { value.host = "*", timestamp = 1767225600000 }
"""


def on_file(verb, text):
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "weir.toml").write_bytes(text.encode())
        return weir(verb, cwd=directory, LONG="a" * 40)


def errors_have_places():
    for sql in ("'SELECT uper(a) FROM t'",
                "'''\n  SELECT 'äö' AS b,\n\tuper(a) FROM t'''",
                '"SELECT \\"\\u00e4\\",\\n uper(a) FROM t"',
                '"""\nSELECT a, \\\n   b, uper(a) FROM t"""',
                "'''SELECT ${env:LONG}, '$${' AS b, uper(a) FROM t'''"):
        text = f'[transform.x]\nto = "u"\nsql = {sql}\n'
        before = text[:text.index("uper")].split("\n")
        for saved in text, "\ufeff" + text.replace("\n", "\r\n"):
            done = on_file("check", saved)
            place = f"weir.toml:{len(before)}:{len(before[-1]) + 1}: transform.x.sql: function"
            assert done.returncode == 2 and place in done.stdout, (saved, done.stdout)
            assert "did you mean upper?" in done.stdout, done.stdout
    for body, reason in (('sql = "SELECT a FROM t"', "has no output topic"),
                         ('sql = "SELECT a FROM t"\ntopic = "u"', "did you mean to?"),
                         ('sql = "SELECT a FROM t"\nto = "a b"', "not a valid topic name"),
                         ('sql = "INSERT INTO u SELECT a FROM t; INSERT INTO t SELECT a FROM u"',
                          "records would loop"),
                         ('to = "u"', "sql: is required")):
        done = on_file("check", "[transform.x]\n" + body)
        assert done.returncode == 2 and reason in done.stdout, done


def tests_decide_the_exit_status():
    done = on_file("test", BODY + CASES)
    assert (done.returncode, done.stdout) == (
        0, "ok    errors\nok    mask\n2 passed, 0 failed\n"), done
    for right, wrong, said in (("secs = 0.5", "secs = 5", "differs in its value"),
                               ('value.host = "*"', 'value.host = "a"', "differs in its value"),
                               ('errors", key = "k"', 'errors", key = "l"', "differs in its key"),
                               ("600000 }", "600001 }", "differs in its timestamp"),
                               ('{ error = "not valid JSON" }', "", "record 2 is not expected"),
                               (', "{"]', "]", "record 2 is missing")):
        done = on_file("test", BODY + CASES.replace(right, wrong))
        assert done.returncode == 1 and said in done.stdout, done
    assert on_file("test", BODY).returncode == 2
    assert on_file("test", BODY + CASES.replace("expect", "expected")).returncode == 2


def runs(pipeline):
    producer = confluent_kafka.Producer({"bootstrap.servers": pipeline.address})

    def send(level="error", host="a", ms="250"):
        producer.produce("logs.raw", json.dumps(
            {"level": level, "host": host, "msg": "m", "resp": {"ms": ms}}))
        producer.flush()

    def records(topic, count):
        wait_for(lambda: topic in producer.list_topics().topics, 30, topic)
        wait_for(lambda: len(list(read(topic))) == count, 30, f"{count} records in {topic}")
        return list(read(topic))

    def read(topic):
        return read_to_end(pipeline.address, topic, 1, fetch_wait_max_ms=10)

    def status():
        return json.loads(pipeline.page("/connectors/errors/status"))

    def turn(action, state):
        url = f"http://127.0.0.1:{pipeline.http_port}/connectors/errors/{action}"
        urllib.request.urlopen(urllib.request.Request(url, method="PUT"), timeout=20).close()
        wait_for(lambda: status()["tasks"][0]["state"] == state, 30, state)

    for record in {}, {"level": "info"}, {"ms": "slow"}, {"level": "warn"}:
        send(**record)
    send("warn", "no such name")
    assert records("logs.errors", 1)[0].value() == b'{"host":"a","message":"m","secs":0.25}'
    assert records("by.a", 1)[0].value() == b'{"msg":"m"}'
    reasons = [dict(each.headers())["__connect.errors.exception.message"].decode()
               for each in records("bad", 2)]
    assert "weir.toml:11:" in reasons[0] and '"slow"' in reasons[0], reasons
    assert "not a valid topic name" in reasons[1], reasons
    assert pipeline.metric("kafka_connect_sink_task_sink_record_read_total") == 5
    assert pipeline.metric("kafka_connect_source_task_source_record_write_total") == 2
    assert status()["type"] == "sink"
    assert "transform" in weir("top", "--once", "--http", f"127.0.0.1:{pipeline.http_port}").stdout

    turn("pause", "PAUSED")
    send()
    turn("resume", "RUNNING")
    records("logs.errors", 2)

    pipeline.write(BODY.replace("SELECT host", "SELECT hots"))
    done = weir("check", pipeline.file)
    assert done.returncode == 2, done
    assert ':11:10: transform.errors.sql: no record has a column "hots"; did you mean "host"?' \
        in done.stdout, done

    # Without a dlq a bad record stops the task behind the good ones; mended SQL resumes there.
    strict = BODY.replace('dlq = "bad"', "")
    pipeline.write(strict)
    logged = pipeline.reload()
    assert "~ transform.errors" in logged and "previous SQL" not in logged, logged
    for ms in "1000", "slow", "2000":
        send(ms=ms)
    wait_for(lambda: status()["tasks"][0]["state"] == "FAILED", 30, "the task fails")
    assert "logs.raw-0@7" in status()["tasks"][0]["trace"], status()
    records("logs.errors", 3)
    pipeline.write(strict.replace("(resp->>'ms')", "nullif(resp->>'ms', 'slow')"))
    assert "results of the previous SQL stay in the output" in pipeline.reload()
    assert [json.loads(each.value())["secs"] for each in records("logs.errors", 5)] == [
        0.25, 0.25, 1, None, 2]
    pipeline.write("")
    assert "- transform.errors" in pipeline.reload()
    pipeline.stop()


def main():
    errors_have_places()
    tests_decide_the_exit_status()
    with Pipeline(BODY) as pipeline:
        runs(pipeline)


main()
