"""Goal: Debezium's signals drive the back-fill, act once across crashes and moves, and stop nothing
when they are invalid. Method: a real Postgres, where an advisory lock holds the read of table `a`
at row 51; a `log` signal shows that all earlier signals of its channel were performed."""
import contextlib
import itertools
import json

import confluent_kafka
import confluent_kafka.admin

from node import wait_for
from pipeline_process import weir
from postgres_capture import Capture, TopicReader, debezium_access, source
from postgres_server import Postgres, needs_postgres
from workers import Rest, Workers, run_scenarios

TABLES = """
CREATE TABLE signals (id serial PRIMARY KEY, type text, data text);
INSERT INTO signals VALUES (0, 'execute-snapshot', '{"data-collections": [".*"]}');
CREATE TABLE a (id int PRIMARY KEY, v text); INSERT INTO a SELECT generate_series(1, 100);
CREATE TABLE b (id int PRIMARY KEY, v text); INSERT INTO b SELECT generate_series(1, 9);
CREATE FUNCTION gate(id int) RETURNS boolean LANGUAGE plpgsql SET lock_timeout = 0 AS
  'BEGIN IF id > 50 THEN PERFORM pg_advisory_xact_lock_shared(1); END IF; RETURN true; END';
"""
ALL_ROWS = list(range(1, 101))
TOPICS = {f"shop.public.{table}" for table in ("a", "b", "c", "signals")}
WAIT = 60
NUMBERS = itertools.count(1000)


def execute(table, where=None, **more):
    conditions = [{"data-collection": f"public.{table}", "filter": where}] if where else []
    return "execute-snapshot", {"data-collections": [f"public.{table}"],
                                "additional-conditions": conditions, **more}


class Shop:
    """A database, and what its source has written."""

    def __init__(self, **options):
        self.name = f"shop{next(NUMBERS)}"
        SERVER.sql(f"CREATE DATABASE {self.name}")
        self.session = SERVER.connect(self.name)
        self.sql(TABLES)
        self.options = {
            **debezium_access(SERVER, self.name), "topic.prefix": "shop", "slot.name": self.name,
            "table.exclude.list": "public.signals", "snapshot.mode": "no_data",
            "signal.data.collection": "public.signals", "incremental.snapshot.chunk.size": "10",
            **options}
        self.node = self.reader = None

    def sql(self, text, *values):
        with self.session.cursor() as cursor:
            cursor.execute(text, values or None)

    def insert(self, kind, data=None):
        self.sql("INSERT INTO signals (type, data) VALUES (%s, %s)", kind,
                 json.dumps(data) if isinstance(data, dict) else data)

    def produce(self, kind, data=None, key="shop"):
        producer = confluent_kafka.Producer({"bootstrap.servers": self.node.address,
                                             "enable.idempotence": True, "log_level": 0})
        producer.list_topics("shop-signal", WAIT)
        producer.produce("shop-signal", json.dumps({"type": kind, "data": data}), key)
        assert producer.flush(WAIT) == 0

    def await_log(self, text):
        wait_for(lambda: text in self.node.log(), WAIT, f"the log has: {text}")

    def is_idle(self):
        answer = Rest(self.node.http_port).call("GET", "/connectors/pg/snapshot")
        return answer.status == 200 and not any(
            each["state"] in ("waiting", "reading") for each in answer.body["tables"])

    def settle(self, send=None):
        """Until all signals are performed, and the reader has their rows."""
        number = next(NUMBERS)
        (send or self.insert)("log", {"message": f"mark {number}"})
        self.await_log(f"mark {number}")
        wait_for(self.is_idle, WAIT, "the back-fill is idle")
        for table in "ab":
            self.sql(f"INSERT INTO {table} VALUES ({number}); DELETE FROM {table} WHERE id > 999")
        self.reader.until(lambda: all(number in self.ids(each, "c") for each in "ab"), WAIT,
                          "the reader has the marks")

    def events(self, table, ops="r"):
        return [each for each in self.reader.values(f"shop.public.{table}")
                if each and each.get("op", "-") in ops]

    def ids(self, table, ops="r"):
        return [each["after"]["id"] for each in self.events(table, ops)]

    def read_to_gate(self, count, **more):
        self.sql("SELECT pg_advisory_lock(1)")
        self.insert(*execute("a", **more))
        self.reader.until(lambda: len(self.ids("a")) >= count, WAIT, "the rows before the gate")

    def open_gate(self):
        self.sql("SELECT pg_advisory_unlock(1)")

    def crash(self):
        self.node.kill()
        self.node.start()

    def command(self, *arguments):
        return weir("snapshot", "pg", *arguments, "--http", f"127.0.0.1:{self.node.http_port}")


@contextlib.contextmanager
def running(**options):
    shop = Shop(**{"snapshot.filter": {"public.a": "gate(id)"}, **options})
    with Capture(shop.options) as shop.node, shop.node.reader(topics=TOPICS) as shop.reader:
        shop.node.wait_streaming(SERVER, shop.name)
        yield shop


def a_pause_survives_a_crash():
    with running() as shop:
        shop.read_to_gate(50)
        shop.insert("pause-snapshot")
        shop.insert(*execute("b"))
        shop.settle()
        shop.open_gate()
        shop.crash()
        wait_for(shop.is_idle, WAIT, "the source runs")
        stopped = shop.command("b", "--action", "stop")
        assert stopped.stdout == "public.b: stopped\n", stopped
        assert shop.ids("a") == ALL_ROWS[:50]
        shop.insert("resume-snapshot")
        shop.settle()
        assert (shop.ids("a"), shop.ids("b")) == (ALL_ROWS, [])
        assert not shop.reader.of("shop.public.signals")


def a_blocking_snapshot_holds_back_changes():
    with running() as shop:
        shop.read_to_gate(45, type="blocking")
        shop.sql("UPDATE a SET v = 'later' WHERE id = 99")
        shop.open_gate()
        shop.settle()
        assert shop.ids("a", "ru") == [*ALL_ROWS, 99]
        assert not any(each["after"]["v"] for each in shop.events("a"))
        assert [each["source"]["snapshot"] for each in shop.events("a")] == [
            "first", *["true"] * 98, "last"]


def invalid_signals_stop_nothing():
    cases = [(("reboot", None), 'unknown type "reboot"'), (("log", "{"), "not a JSON object"),
             (("log", "x" * 100_000), "longer than 64 KiB"), (("resume-snapshot",), "no effect"),
             (execute("signals"), "public.signals matches no captured table"),
             (execute("b", "true; DELETE FROM b"), '";" is not allowed'),
             (execute("b", "CAST(id AS text) = ''"), "instead of CAST"),
             (execute("b", "false", **{"additional-condition": "true"}), "several filters"),
             (execute("b", "gate(id)"), "not among the functions"),
             (execute("b", "v = 'hidden'"), "a column rule hides"),
             (execute("b", "1 / (id - 1) = 1"), "division by zero"),
             (execute("b", **{"surrogate-key": "n"}), "n is not a column")]
    with running(**{"columns.mask": ["public.b.v"]}) as shop:
        for signal, _ in cases:
            shop.insert(*signal)
        shop.insert("snapshot-window-open", "{")
        shop.sql("UPDATE signals SET type = type WHERE id = 0")
        shop.sql("CREATE TABLE c (id int PRIMARY KEY); INSERT INTO c VALUES (1)")
        shop.insert(*execute("c"))
        shop.settle()
        shop.reader.until(lambda: shop.ids("c") == [1], WAIT, "the table that was just created")
        for _, text in cases:
            assert text in shop.node.log(), text
        assert shop.node.log().count("was rejected") == 3
        assert shop.ids("a") == shop.ids("b") == []


def topic_signals_act_once(node=""):
    with running() as shop:
        for number in (1, 2):
            shop.produce(*execute("b", f"id = {number}"))
        debezium = confluent_kafka.Consumer({"bootstrap.servers": shop.node.address,
                                             "group.id": "kafka-signal"})
        consumed = [confluent_kafka.TopicPartition("shop-signal", 0, 1)]
        debezium.committed(consumed, WAIT)  # waits for the group's coordinator
        debezium.commit(offsets=consumed, asynchronous=False)
        debezium.close()
        shop.options["signal.enabled.channels"] = "source,kafka"
        shop.node.write(source("pg", shop.options), node)
        shop.crash()
        shop.produce(*execute("b"), key="other")
        shop.produce("reboot")
        shop.produce(*execute("b"), key=None)
        shop.await_log("it needs the key shop")
        shop.await_log("the signal at offset 3 of shop-signal was rejected")
        shop.produce(*execute("b", "id = 3"))
        shop.crash()
        shop.settle(shop.produce)
        assert shop.ids("b") == [2, 3]


def librdkafka_reads_the_topic_too():
    topic_signals_act_once('producer = "librdkafka"\nconsumer = "librdkafka"\n')


def no_row_goes_back_in_time():
    with running() as shop:
        signals = [execute("a"), ("pause-snapshot",), execute("a", type="blocking"),
                   ("resume-snapshot",)]
        for number in range(6000):
            shop.sql(f"UPDATE a SET v = {number} WHERE id = {number * 37 % 100 + 1}")
            if number % 150 == 0:
                shop.insert(*signals[number // 150 % 4])
        shop.settle()
        latest = {}
        for event in shop.events("a", "ru"):
            row = event["after"]
            assert event["op"] == "u" or row["v"] == latest.get(row["id"]), event
            latest[row["id"]] = row["v"]
        assert shop.ids("a") and len(shop.ids("a", "u")) == 6000


def check_names_what_has_no_effect():
    shop = Shop(**{"signal.kafka.topic": "t", "signal.enabled.channels": "source,jmx",
                   "publication.mode": "existing", "publication.name": "p"})
    shop.sql("CREATE PUBLICATION p FOR TABLE a, b")
    with Capture(shop.options) as node:
        wait_for(lambda: "is not published" in node.page("/health"), WAIT, "a problem")
        checked = weir("check", "--connect", node.path("weir.toml"))
        for text in ("jmx has no effect", "channels has kafka", 'ADD TABLE "public"."signals"'):
            assert text in checked.stdout + checked.stderr, checked


def signals_act_once_across_many_crashes():
    with running(**{"signal.enabled.channels": ["source", "kafka"]}) as shop:
        for number in ALL_ROWS[:60]:
            (shop.insert if number % 2 else shop.produce)(*execute("a", f"id = {number}"))
            if number % 5 == 0:
                shop.crash()
        shop.settle(shop.produce)
        shop.settle()
        assert sorted(shop.ids("a")) == ALL_ROWS[:60]


def a_blocking_snapshot_survives_interruptions():
    with running() as shop:
        shop.read_to_gate(45, type="blocking")
        shop.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity "
                 "WHERE datname = current_database() AND pid <> pg_backend_pid()")
        shop.sql("UPDATE a SET v = 'later' WHERE id = 1")
        shop.reader.until(lambda: shop.ids("a", "u"), WAIT, "the stream continues")
        shop.crash()
        shop.open_gate()
        shop.settle()
        assert shop.ids("a") == ALL_ROWS
        shop.read_to_gate(145, type="blocking")
        assert shop.command("a", "--action", "stop").returncode == 0
        shop.settle()
        assert shop.ids("a") == ALL_ROWS + ALL_ROWS[:45]


def a_signal_waits_for_a_closed_database():
    with running() as shop:
        SERVER.sql(f"ALTER DATABASE {shop.name} ALLOW_CONNECTIONS false")
        shop.insert(*execute("b", "id = 1"))
        shop.sql("UPDATE b SET v = 'later' WHERE id = 2")
        shop.reader.until(lambda: shop.ids("b", "u"), WAIT, "the position has passed the signal")
        wait_for(lambda: "cannot check" in shop.node.page("/health"), WAIT, "a problem")
        shop.node.kill()
        SERVER.sql(f"ALTER DATABASE {shop.name} ALLOW_CONNECTIONS true")
        shop.node.start()
        shop.settle()
        assert shop.ids("b") == [1]


def a_waiting_signal_is_not_received_again():
    with running() as shop:
        shop.settle()
        SERVER.sql(f"ALTER DATABASE {shop.name} ALLOW_CONNECTIONS false")
        shop.insert(*execute("b", "id = 1"))
        shop.await_log("cannot check")
        SERVER.sql(f"ALTER DATABASE {shop.name} ALLOW_CONNECTIONS true")
        shop.sql("SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots")
        shop.settle()
        assert shop.ids("b") == [1], shop.ids("b")


def a_replaced_table_cannot_be_stopped():
    with running(format="exact") as shop:
        shop.sql("ALTER TABLE a DROP CONSTRAINT a_pkey, REPLICA IDENTITY FULL; TRUNCATE a;"
                 "INSERT INTO a SELECT generate_series(1, 100), repeat('x', 1000); ANALYZE a")
        shop.read_to_gate(1)
        shop.insert("stop-snapshot")
        shop.await_log("it has no effect")
        shop.open_gate()
        shop.settle()
        assert shop.ids("a") == ALL_ROWS


def the_table_and_the_topic_can_be_recreated():
    with running(**{"signal.enabled.channels": "source,kafka"}) as shop:
        shop.settle(shop.produce)
        admin = confluent_kafka.admin.AdminClient({"bootstrap.servers": shop.node.address,
                                                   "log_level": 0})
        admin.delete_topics(["shop-signal"])["shop-signal"].result(WAIT)
        wait_for(lambda: "no signals arrive" in shop.node.page("/health"), WAIT, "a problem")
        shop.produce(*execute("b", "id = 1"))
        shop.sql("DROP TABLE signals")
        wait_for(lambda: "does not exist" in shop.node.page("/health"), WAIT, "a problem")
        shop.sql(TABLES.splitlines()[1])
        wait_for(lambda: "signal" not in shop.node.page("/health"), WAIT, "no problem")
        shop.await_log("is published from now on")
        shop.insert(*execute("b", "id = 2"))
        shop.settle(shop.produce)
        shop.settle()
        assert sorted(shop.ids("b")) == [1, 2]


def signals_move_with_a_rest_connector():
    shop = Shop(**{"signal.enabled.channels": "source,kafka", "signal.consumer.client.id": "x",
                   "weir.converter": "json",
                   "connector.class": "io.debezium.connector.postgresql.PostgresConnector"})
    with Workers() as group:
        shop.options["signal.kafka.bootstrap.servers"] = group[0].address
        rest = Rest(group[0].http_port)
        internal = {**shop.options, "signal.kafka.topic": "connect-offsets"}
        assert rest.call("PUT", "/connectors/pg/config", internal).status == 400
        rest.create("pg", shop.options)
        shop.node, = group.owners("pg")
        others = group.others(shop.node)
        with TopicReader(others[0].address, TOPICS) as shop.reader:
            shop.await_log("streaming from")
            wait_for(lambda: "shop-signal" in shop.reader.consumer.list_topics().topics, WAIT,
                     "the source has created the topic")
            shop.produce(*execute("b", "id = 1"))
            shop.settle(shop.produce)
            group.await_in_sync()
            shop.produce(*execute("b", "id = 2"))
            shop.insert(*execute("b", "id = 3"))
            shop.node.kill()
            shop.node, = group.owners("pg", others)
            shop.settle(shop.produce)
            shop.settle()
            rest = Rest(shop.node.http_port)
            rest.ok("PUT", "/connectors/pg/stop")
            wait_for(lambda: rest.call("DELETE", "/connectors/pg/offsets").status == 200, WAIT,
                     "the offsets are reset")
            rest.ok("PUT", "/connectors/pg/resume")
            shop.node, = group.owners("pg", others)
            shop.settle(shop.produce)
            assert sorted(shop.ids("b")) == [1, 2, 3]


needs_postgres()
with Postgres(enable_sort="off") as SERVER:
    run_scenarios([a_pause_survives_a_crash, a_blocking_snapshot_holds_back_changes,
                   invalid_signals_stop_nothing, topic_signals_act_once],
                  [signals_act_once_across_many_crashes, a_blocking_snapshot_survives_interruptions,
                   a_signal_waits_for_a_closed_database, a_replaced_table_cannot_be_stopped,
                   the_table_and_the_topic_can_be_recreated, signals_move_with_a_rest_connector,
                   librdkafka_reads_the_topic_too, no_row_goes_back_in_time,
                   check_names_what_has_no_effect, a_waiting_signal_is_not_received_again])
