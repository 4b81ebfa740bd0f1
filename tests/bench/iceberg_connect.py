"""The peer of iceberg.py: Debezium and Apache's Iceberg sink in one worker of Kafka Connect. That
sink cannot update or delete, so it appends the new row of each change."""
import contextlib
import json
import os
import pathlib

import capture
import machine
import pipeline_systems as movers
import systems


class ConnectIceberg(capture.Debezium):
    label = "Debezium, Kafka and Apache's sink, which only appends"
    database = "postgres"
    # Rows without an envelope or a schema are the cheapest for it.
    TUNING = {**capture.Debezium.TUNING, "decimal_handling_mode": "double", "transforms": "row",
              "transforms_row_type": "io.debezium.transforms.ExtractNewRecordState"}

    def __init__(self, directory, server):
        plugins = os.path.join(directory, "plugins")
        os.makedirs(plugins)
        os.symlink(systems.run_tool("tests/peers/jars.sh", "iceberg-connect"),
                   os.path.join(plugins, "iceberg"))
        # A sink without records takes part in a commit only once in this interval.
        super().__init__(directory, server, plugins, offset_flush_interval_ms="1000")
        self.kafka.create("control-iceberg")

    def add_sink(self, table):
        """Returns when the sink has taken part in some empty commits."""
        topic = f"{self.name}.public.{table}"
        self.kafka.create(topic)
        before = movers.wait_for_end(self.address, "control-iceberg", lambda _end: True, 60)
        self.configure(f"sink-{table}", **{
            "connector.class": "org.apache.iceberg.connect.IcebergSinkConnector", "topics": topic,
            "iceberg.tables": f"public.{table}", "iceberg.tables.auto-create-enabled": "true",
            "iceberg.catalog.type": "hadoop", "iceberg.catalog.warehouse": self.directory,
            "iceberg.control.commit.interval-ms": "5000",
            "iceberg.control.commit.timeout-ms": "5000",
            "consumer.override.max.poll.records": "10000",
            "value.converter": self.JSON, "value.converter.schemas.enable": "false"})
        movers.wait_for_end(self.address, "control-iceberg", lambda end: end >= before + 10, 120)

    def row_count(self, table):
        metadata = pathlib.Path(self.directory, "public", table, "metadata")
        with contextlib.suppress(FileNotFoundError, ValueError, IndexError):
            version = int((metadata / "version-hint.text").read_text())
            current = json.loads((metadata / f"v{version}.metadata.json").read_text())
            return int(current["snapshots"][-1]["summary"]["total-records"])
        return 0

    def total_cpu(self):
        return movers.Connect.cpu(self) + machine.family_cpu(self.kafka.node.process.pid)

    def begin(self, table):
        """Starts or resumes the source, and returns at its first record."""
        topic, before = f"{self.name}.public.{table}", self.row_count(table)
        self.start(table, "initial")
        movers.wait_for_end(self.address, topic, lambda end: end > before, 120)

    def finish(self, table, count):
        if not machine.wait_until(lambda: self.row_count(table) >= count, 1800, 0.2):
            raise RuntimeError(f"{table} has {self.row_count(table)} rows: {self.last_words()}")
        assert self.row_count(table) == count, "rows were appended twice"

    def warm_up(self, count):
        """Other connectors copy the table `warm`, so that the JVMs compile their code."""
        name, self.name = self.name, "warm"
        self.add_sink("warm")
        self.begin("warm")
        self.finish("warm", count)
        self.pause()
        self.request("DELETE", "/connectors/sink-warm")
        capture.drop_slot(self.server, self.slot, self.database)
        self.name = name
