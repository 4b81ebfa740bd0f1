#!/usr/bin/env tests/python
"""console.py [ROUTE...]: the CPU time that an open console costs the server and the browser, with
1,000 topics and 200 components. Every topic gets records, so the figures change with each poll.

The pipeline's own CPU time varies by more than the page costs. So the server's share is measured
afterwards: the source is paused, and the page's requests are repeated."""
import os
import sys
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../integration"))
from browser import Browser
from machine import cores_used, process_cpu, stat_fields
from node import wait_for
from workers import SECONDS, Worker

TOPICS, SINKS = 1000, 198
SETTLE_SECONDS, MEASURE_SECONDS, REPETITIONS = 10, 20, 10
PIPELINE = f"""
[source.events]
type = "generator"
rate = 170
fields = {{ id = "seq" }}
topic = "events"
[transform.route]
sql = '''SELECT id, 'app' || (id % {TOPICS} % {SINKS})::text || '.t' || (id % {TOPICS})::text
         AS _topic FROM events'''
""" + "".join(f'[sink.out{at}]\ntype = "blackhole"\nfrom = ["app{at}.*"]\n' for at in range(SINKS))
FETCHED = """return performance.getEntriesByType("resource").map((each) => new URL(each.name))
    .map((url) => url.pathname + url.search)"""


def descendants(root):
    parents = {int(pid): int(fields[1]) for pid in os.listdir("/proc")
               if pid.isdigit() and (fields := stat_fields(pid))}
    found = [root]
    for pid in found:
        found += [child for child, parent in parents.items() if parent == pid]
    return found[1:]


def browser_cores(page, route):
    """Also returns the paths that the page has requested meanwhile."""
    page.open(route)
    page.find("main *")
    pids = descendants(page.driver.service.process.pid)

    def cpu_seconds():
        return sum(map(process_cpu, pids))

    cores_used(cpu_seconds, SETTLE_SECONDS)
    page.script("performance.clearResourceTimings()")
    return cores_used(cpu_seconds, MEASURE_SECONDS), page.script(FETCHED)


def server_cores(worker, paths):
    def cpu_seconds():
        return process_cpu(worker.process.pid)

    idle = cores_used(cpu_seconds, 3)
    before, began = cpu_seconds(), time.monotonic()
    for path in paths * REPETITIONS:
        worker.page(path)
    used = cpu_seconds() - before - idle * (time.monotonic() - began)
    return used / REPETITIONS / MEASURE_SECONDS


def main(routes):
    with Worker(PIPELINE) as worker, Browser(f"http://{worker.worker_id}/console/") as page:
        wait_for(lambda: len(worker.rest.get("/connectors/route/topics")["route"]["topics"])
                 > TOPICS, SECONDS, "all topics have records")
        measured = {route: browser_cores(page, route) for route in routes}
        page.leave()
        worker.rest.ok("PUT", "/connectors/events/pause")
        wait_for(lambda: worker.rest.get("/pipeline")["total"]["out"] == 0, SECONDS, "it is idle")
        for route, (browser, paths) in measured.items():
            server = server_cores(worker, paths)
            print(f"{route}: browser {browser:.2%} + server {server:.2%} = {browser + server:.2%} "
                  f"of a core; {len(paths)} requests in {MEASURE_SECONDS} s")


if __name__ == "__main__":
    main(sys.argv[1:] or ["#/"])
