#!/usr/bin/env tests/python
"""failover.py [embedded|weir|kafka] [PROGRAM]: how long a source and a transform deliver nothing
when one of three workers is stopped, killed or frozen. Each fault hits each worker in turn."""
import os
import sys
import time

from confluent_kafka import OFFSET_END, Consumer, TopicPartition

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../integration"))
from node import WEIR
from workers import SECONDS, Workers

PIPELINE = """
[source.orders]
type = "generator"
rate = 100
fields = { id = "seq" }
topic = "orders"
[transform.prices]
sql = "SELECT id FROM orders"
to = "prices"
"""
STEADY_SECONDS = 3


def longest_gap(reader):
    """Between the records that arrive from now until they have come steadily for a while."""
    began = steady_since = last = time.monotonic()
    longest = 0
    while last - steady_since < STEADY_SECONDS:
        message = reader.poll(0.1)
        now = time.monotonic()
        assert now - began < SECONDS, "the pipeline does not continue"
        if message is None or message.error():
            continue
        longest = max(longest, now - last)
        steady_since, last = now if now - last > 0.5 else steady_since, now
    return longest


def main(on="embedded", program=WEIR):
    group = Workers(on=on, session_ms=None)
    for each in group:
        each.program = program
        each.write(PIPELINE)
    with group:
        reader = Consumer({"bootstrap.servers": group.address, "group.id": "gaps", "log_level": 0,
                           "enable.auto.commit": False, "fetch.error.backoff.ms": 20,
                           "fetch.wait.max.ms": 50, "reconnect.backoff.max.ms": 100,
                           "topic.metadata.refresh.interval.ms": 200, "socket.timeout.ms": 1100})
        reader.assign([TopicPartition("prices", 0, OFFSET_END)])
        for fault, remedy in (("terminate", "start"), ("kill", "start"), ("freeze", "thaw")):
            gaps = []
            for victim in group:
                longest_gap(reader)
                getattr(victim if fault == "freeze" else victim.process, fault)()
                gaps.append(longest_gap(reader))
                if remedy == "start":
                    victim.process.wait(SECONDS)
                getattr(victim, remedy)()
                group.await_in_sync()
            print(f"{fault:10}", *(f"{each:6.2f} s" for each in gaps), flush=True)


main(*sys.argv[1:])
