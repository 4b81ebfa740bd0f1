"""The systems of views.py. Each is a context that yields start(query, name), itself a context that
yields the process id and a function that counts the records read (None: ask the group). `name` is
both the group and the output topic."""
import contextlib
import os
import re
import socket
import subprocess

import confluent_kafka
import systems
import transforms
from node import write_text
from pipeline_process import Pipeline
from view_loads import START_MS
from view_memory import repeating

RECORDS_READ = "kafka_connect_sink_task_sink_record_read_total"
WEIR_SQL = {"tumble": "events, tumble(_timestamp, '10 s')",
            "hop": "events, hop(_timestamp, '10 s', '2 s')",
            "latest": "_timestamp DESC, _offset DESC"}
FLINK_SQL = {
    "tumble": "TABLE(TUMBLE(TABLE events, DESCRIPTOR(ts), INTERVAL '10' SECOND))",
    "hop": "TABLE(HOP(TABLE events, DESCRIPTOR(ts), INTERVAL '2' SECOND, INTERVAL '10' SECOND))",
    "latest": "ts DESC"}
FLINK_SETTINGS = {
    # By default, the REST and blob servers listen on all interfaces.
    **dict.fromkeys(("rest.address", "rest.bind-address", "jobmanager.rpc.address",
                     "jobmanager.bind-host", "taskmanager.host", "taskmanager.bind-host"),
                    "127.0.0.1"),
    "rest.bind-port": "0",
    "security.delegation.tokens.enabled": "false",
    "execution.target": "local",
    "parallelism.default": "1",
    "restart-strategy.type": "none",
    "execution.checkpointing.interval": "1s",  # as Weir's steps with a backlog
    "execution.checkpointing.incremental": "true",
    "taskmanager.memory.managed.size": "1g",  # embedded, the default is only 128 MiB
    "pipeline.object-reuse": "true",
    "table.local-time-zone": "UTC",
    "table.exec.mini-batch.enabled": "true",
    "table.exec.mini-batch.allow-latency": "1s",
    "table.exec.mini-batch.size": "50000",
    "table.exec.deduplicate.mini-batch.compact-changes-enabled": "true",  # net changes, as Weir
}


def pipeline_of(node, query, name):
    windows = 'grace = "4s"\nidle = "0s"\n' if "window_start" in query.sql else ""
    return Pipeline(f"[transform.t]\nsql = '''{query.sql.format(**WEIR_SQL)}'''\nto = '{name}'\n"
                    f"group = '{name}'\nemit = '{query.emit}'\n{windows}", bootstrap=node.address)


@contextlib.contextmanager
def weir(node, _):
    @contextlib.contextmanager
    def start(query, name):
        with pipeline_of(node, query, name) as pipeline:
            # Weir updates the group's offsets only once a second, apart from its transactions.
            yield pipeline.process.pid, lambda: pipeline.metric(RECORDS_READ)
    yield start


@contextlib.contextmanager
def streams(node, _):
    systems.run_tool("tests/peers/kafka.sh")

    @contextlib.contextmanager
    def start(_, name):
        with transforms.run_streams(node, name, "Counts") as pid:
            yield pid, None
    yield start


def flink_job(node, query, name):
    broker = f"'properties.bootstrap.servers' = '{node.address}', 'value.format' = 'json'"
    columns, connector = query.columns, "'kafka'"
    if query.emit == "final":
        columns += ", window_start TIMESTAMP(3), window_end TIMESTAMP(3)"
    if query.key:
        columns += f", PRIMARY KEY ({query.key}) NOT ENFORCED"
        connector = "'upsert-kafka', 'key.format' = 'json'"
    # Like Weir, Flink should decode only the columns that the query uses.
    used = ", ".join(each for each in (
        "kind STRING", "id BIGINT", "name STRING", "city STRING", "region STRING", "seller BIGINT",
        "category INT", "auction BIGINT", "bidder BIGINT", "price BIGINT", "url STRING")
        if re.search(rf"[ .]{each.split()[0]}\b", query.sql))
    return f"""CREATE TABLE events ({used}, ts TIMESTAMP_LTZ(3) METADATA FROM 'timestamp',
            WATERMARK FOR ts AS ts - INTERVAL '4' SECOND)
        WITH ('connector' = 'kafka', {broker}, 'topic' = 'events', 'properties.group.id' = '{name}',
            'scan.startup.mode' = 'earliest-offset',
            'properties.isolation.level' = 'read_committed');
        CREATE TABLE results ({columns})
        WITH ('connector' = {connector}, {broker}, 'topic' = '{name}',
            'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = '{name}',
            'properties.transaction.timeout.ms' = '600000', 'properties.batch.size' = '1000000');
        INSERT INTO results {query.sql.format(**FLINK_SQL)}""".replace("\n", " ")


@contextlib.contextmanager
def ignored_events(node):
    """Flink commits offsets between two polls, and an empty poll takes ten seconds. Events that no
    query selects keep that wait out of its time."""
    producer = confluent_kafka.Producer({"bootstrap.servers": node.address, "linger.ms": 50})

    def send():
        producer.produce("events", '{"kind":"none"}', timestamp=START_MS)
        producer.poll(0)

    with repeating(send):
        yield
    producer.flush()


@contextlib.contextmanager
def flink(node, options):
    """All jobs share one JVM, which stays warm."""
    jars = systems.run_tool("tests/peers/jars.sh", "flink")
    settings = {**FLINK_SETTINGS, "state.backend.type": options.flink_state,
                "execution.checkpointing.dir": f"file://{node.directory}/checkpoints"}
    # Flink looks up the machine's own name.
    hosts = os.path.join(node.directory, "hosts")
    write_text(hosts, f"127.0.0.1 localhost {socket.gethostname()}\n")
    command = ["java", "-Xmx2g", "-XX:+UseParallelGC", f"-Djava.io.tmpdir={node.directory}",
               f"-Djdk.net.hosts.file={hosts}", "--add-opens=java.base/java.util=ALL-UNNAMED",
               "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
               f"-Dorg.slf4j.simpleLogger.logFile={options.directory}/flink.log",
               "-cp", f"{jars}/*", f"{transforms.HERE}/flink/Jobs.java",
               *(f"{key}={value}" for key, value in settings.items())]
    with subprocess.Popen(command, stdin=subprocess.PIPE, text=True) as java:
        @contextlib.contextmanager
        def start(query, name):
            print(flink_job(node, query, name), file=java.stdin, flush=True)
            with ignored_events(node):
                yield java.pid, None
        try:
            yield start
        finally:
            java.kill()
