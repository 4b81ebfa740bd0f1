#!/usr/bin/env tests/python
"""Measures every row of the README's Performance table with one program on one machine, each beside
the fastest peer. The other scripts of this folder take the measurements.

    tests/bench/summary.py --write-docs                  40 minutes on an idle machine
    tests/bench/summary.py --only sync --write-docs      repeats one part and keeps the others
    tests/bench/summary.py --render --write-docs         writes the stored results again
    tests/bench/summary.py --quick                       tests the harness

Results are stored in DIRECTORY/summary.json. --write-docs writes the README's table, the chart, and
the tables of docs/BENCHMARKS.md that these measurements cover.
"""
import dataclasses
import hashlib
import json
import os
import shutil
import statistics
import subprocess
import sys
import time

import chart
import document
import pipelines
import report
import systems

# isort: split
from node import read_text, write_text

COMMAND = "tests/bench/summary.py"
CHART = "benchmarks.svg"
# The script of each part, its arguments, and the sizes that --quick replaces.
PARTS = {
    "broker": ("run", "--only summary --systems weir-commit,kafka", ""),
    "tail": ("pipelines", "--only tail", "--lines 1000000"),
    "sync": ("sync", "--only weir,logical,wide-weir,wide-logical,snapshot",
             "--wide-rows 100000 --wide-changes 100000"),
    "sink": ("sync", "--only sink,jdbc --seconds 0", "--rows 150000 --changes 150000"),
    # Debezium is several times slower than pg_recvlogical, and would add five minutes.
    "drain": ("capture", "--only drain", "--rows 500000 --changes 500000"),
    "transform": ("transforms", "", "--records 3000000"),
    "count": ("views", "--only weir,streams --parts count", "--clicks 2000000"),
}
BROKER_FIGURES = {"start": "first_ack_ms", "idle": "broker_rss_mib",
                  "summary produce": "records_per_s", "summary latency": "e2e_ms.p99"}


@dataclasses.dataclass(frozen=True)
class Row:
    """`peers` maps the label of each peer in the results to its name in the README."""
    label: str
    part: str
    work: str
    figure: str
    unit: str
    weir: str
    peers: dict


BROKERS = systems.WeirCommit.label, {systems.Kafka.label: systems.Kafka.label}
COPIES = "Weir, end to end", {"logical replication, end to end": "logical replication"}
STREAMS = "Weir", {"Kafka Streams": "Kafka Streams 4.3.1"}
ROWS = [
    Row("Postgres to Postgres, first load", "sync", "load", "rows_per_s", "rows/s", *COPIES),
    Row("Postgres to Postgres, changes", "sync", "changes", "rows_per_s", "rows/s", *COPIES),
    Row("Postgres to Postgres, changes in 50 wide tables", "sync", "wide changes", "rows_per_s",
        "rows/s", *COPIES),
    Row("Postgres to Postgres, p99 at 1,000 transactions/s", "sync", "latency", "p99_ms", "ms",
        *COPIES),
    Row("Postgres changes into a topic", "drain", "drain", "rows_per_s", "rows/s",
        "Weir, exactly once", {"pg_recvlogical to /dev/null": "pg_recvlogical to /dev/null"}),
    Row("changes from a topic into Postgres", "sink", "sink changes", "rows_per_s", "rows/s",
        "Weir, sink alone", {"Debezium JDBC 3.3.1, sink alone": "Debezium JDBC 3.3.1"}),
    Row("log file into Apache Kafka", "tail", "tail", "mb_per_s", "MB/s",
        "Weir, exactly once, into Apache Kafka",
        {"syslog-ng 3.38 into Apache Kafka": "syslog-ng 3.38",
         "Kafka Connect FileStream": "Kafka Connect 4.3.1"}),
    Row("filter and reshape JSON", "transform", "transform", "records_per_s", "records/s",
        *STREAMS),
    Row("count per minute over 100,000 keys", "count", "count", "records_per_s", "records/s",
        *STREAMS),
    Row("broker: produce, 100 B, `acks=all`, 6 partitions", "broker", "summary produce", "value",
        "records/s", *BROKERS),
    Row("broker: end-to-end p99 at 10,000 records/s", "broker", "summary latency", "value", "ms",
        *BROKERS),
    Row("broker: start to first acknowledged record", "broker", "start", "value", "ms", *BROKERS),
    Row("broker: idle memory", "broker", "idle", "value", "MiB", *BROKERS),
]


class Comparison:
    """Weir and the peer with the best median. A ratio above 1 means that Weir is ahead."""

    def __init__(self, row, result):
        def values(system):
            found = document.values_of(result["rows"], row.work, system, row.figure)
            if len(found) != result["repetitions"]:
                raise ValueError(f"{row.label}: {system} has {len(found)} results instead of "
                                 f"{result['repetitions']}")
            return found

        is_rate = row.unit.endswith("/s")
        best = (max if is_rate else min)(row.peers, key=lambda p: statistics.median(values(p)))
        self.row, self.peer = row, row.peers[best]
        self.ours, self.theirs = values(row.weir), values(best)
        ratio = statistics.median(self.ours) / statistics.median(self.theirs)
        self.ratio = ratio if is_rate else 1 / ratio
        self.ratio_text = document.figure(float(f"{self.ratio:.2g}"))


def comparisons_of(results):
    return [Comparison(row, results[row.part]) for row in ROWS if row.part in results]


def table(comparisons, has_ranges):
    lines = ["| | Weir | fastest peer | ratio |", "|---|---:|---|---:|"]
    for each in comparisons:
        ours, theirs = (document.cell(values, has_ranges) for values in (each.ours, each.theirs))
        lines.append(f"| {each.row.label} | {ours} {each.row.unit} | {theirs}, {each.peer} | "
                     f"{each.ratio_text} |")
    return "\n".join(lines) + "\n"


def common_origin(results):
    """Rejects results that the README must not present as one run."""
    if missing := [name for name in PARTS if name not in results]:
        raise ValueError(f"there are no results yet for --only {','.join(missing)}")
    for key in ("program", "machine", "repetitions"):
        if any(each[key] != results["sync"][key] for each in results.values()):
            raise ValueError(f"the parts differ in their {key}; measure all of them again")
    return {**results["sync"], "command": f"{COMMAND} --write-docs"}


def write_docs(results, root=systems.ROOT):
    origin = document.origin_line(common_origin(results))
    comparisons = comparisons_of(results)
    readme, benchmarks = (os.path.join(root, name) for name in ("README.md", "docs/BENCHMARKS.md"))
    legend = ("Figures are medians. A ratio above 1 means that Weir is ahead, and below 1 that the "
              "peer is.\n")
    text = document.replace_section(read_text(benchmarks), "summary", "\n".join([
        f"![The ratios of the next table, on a logarithmic axis]({CHART})\n",
        table(comparisons, True), legend + origin]))
    for name, result in results.items():
        if PARTS[name][0] in document.SECTIONS:
            text = document.with_tables(text, PARTS[name][0], result["rows"], result)
    write_text(readme, document.replace_section(
        read_text(readme), "performance", f"{table(comparisons, False)}\n{legend}{origin}"))
    write_text(benchmarks, text)
    write_text(os.path.join(root, "docs", CHART), chart.svg([
        (each.row.label.replace("`", ""), f"beside {each.peer}", each.ratio, each.ratio_text)
        for each in comparisons]))


def broker_rows(runs):
    results = report.Results(runs)
    return [{"work": work, "system": system.label, "value": value}
            for work, path in BROKER_FIGURES.items() for system in systems.SYSTEMS.values()
            for value in results.values(system.name, work, path).values()]


def run_script(words):
    with subprocess.Popen([sys.executable, *words], cwd=systems.ROOT, stdout=sys.stderr) as child:
        try:
            child.wait()
        finally:
            child.wait()  # After Ctrl-C, the script still has to stop its servers.
    if child.returncode != 0:
        raise ValueError(f"{words[0]} exited with {child.returncode}")


def measure(name, options):
    script, arguments, sizes = PARTS[name]
    words = [f"tests/bench/{script}.py", *arguments.split(),
             *("--quick" if options.quick else sizes).split(),
             "--repetitions", str(options.repetitions)]
    directory = os.path.join(options.directory, "summary")
    with open(systems.WEIR, "rb") as program:
        digest = hashlib.file_digest(program, "sha256").hexdigest()
    result = document.origin_of(" ".join(words), options.repetitions, options.directory)
    begin = time.monotonic()
    run_script([*words, "--directory", directory])
    stored = json.loads(read_text(
        os.path.join(directory, "results.json" if script == "run" else f"{script}.json")))
    result.update(program=digest, seconds=round(time.monotonic() - begin),
                  rows=broker_rows(stored["runs"]) if script == "run" else stored)
    comparisons_of({name: result})  # fails if the script has skipped a system
    return result


def arguments():
    parser = pipelines.parser_of(__doc__, ",".join(PARTS), has_seconds=False)
    parser.add_argument("--render", action="store_true", help="measure nothing")
    options = pipelines.parse(parser)
    options.only = [] if options.render else options.only.split(",")
    if unknown := set(options.only) - set(PARTS):
        parser.error(f"unknown part {', '.join(sorted(unknown))}; choose from {', '.join(PARTS)}")
    if "tail" in options.only and not shutil.which("syslog-ng"):
        print("SKIPPED: the part tail needs syslog-ng-core and syslog-ng-mod-rdkafka")
        sys.exit(systems.SKIPPED)
    if options.quick:
        options.repetitions = 1
    return options


def main():
    options = arguments()
    os.environ["WEIR_BIN"] = os.path.abspath(systems.WEIR)
    os.makedirs(options.directory, exist_ok=True)
    path = os.path.join(options.directory, f"summary{'-quick' if options.quick else ''}.json")
    results = json.loads(read_text(path)) if os.path.exists(path) else {}
    failures = []
    for name in options.only:
        try:
            results[name] = measure(name, options)
            write_text(path, json.dumps(results, indent=1))
            print(f"the part {name} took {results[name]['seconds']} s", file=sys.stderr)
        except ValueError as error:
            failures.append(f"the part {name} failed: {error}")
    print(table(comparisons_of(results), True))
    if failures:
        sys.exit("\n".join(failures))
    if options.write_docs:
        try:
            write_docs(results)
        except ValueError as error:
            sys.exit(f"the documents are not written: {error}")


if __name__ == "__main__":
    main()
