#!/usr/bin/env tests/python
"""Goal: noise is seen and repeated, failures and holes are told, tables add up.
Method: runs written down before, fake processes, and one real process that disturbs."""
import itertools
import os
import shutil
import struct
import subprocess
import sys
import tempfile
import threading
import unittest
from unittest import mock
from xml.etree import ElementTree

import chart
import document
import findings
import machine
import recorder
import report
import scenarios
import summary
import systems
import wide_tables

# isort: split
from node import read_text


class FakeSpan:
    """What machine.Span says, written down before: other cores of one run after the other."""
    script = []

    def __init__(self, brokers=()):
        del brokers

    def end(self):
        return {"span_s": 2.0, "other_cores": self.script.pop(0), "kernel_cores": 0.0,
                "broker_cores": 0.0}


def run(system, repetition, work, result, noisy=False, ok=True):
    return {"system": system, "repetition": repetition, "work": work, "attempt": 0, "noisy": noisy,
            "chosen": True, "other_cores": 0.9 if noisy else 0.0, "result": {"ok": ok, **result}}


class NoiseTest(unittest.TestCase):
    def setUp(self):
        self.directory = tempfile.TemporaryDirectory()
        self.addCleanup(self.directory.cleanup)
        self.waits = 0

    def wait(self, brokers):
        del brokers
        self.waits += 1
        return 0.0, True

    def recorder(self, quiet=True):
        path = os.path.join(self.directory.name, "results.json")
        return recorder.Recorder(path, {}, quiet, wait=self.wait)

    def measure(self, out, others, results):
        attempts = []

        def action(attempt):
            attempts.append(attempt)
            return results[attempt]

        with mock.patch.object(machine, "Span", FakeSpan), \
                mock.patch.object(machine.Ballast, "settle"):
            FakeSpan.script = list(others)
            return out.measure("weir-commit", 1, "work", action), attempts

    def test_a_quiet_run_is_made_once(self):
        out = self.recorder()
        result, attempts = self.measure(out, [0.1], [{"ok": True, "n": 0}])
        self.assertEqual((result["n"], attempts, self.waits), (0, [0], 1))
        self.assertFalse(out.runs[0]["noisy"])

    def test_a_noisy_run_is_repeated_until_it_is_quiet(self):
        out = self.recorder()
        result, attempts = self.measure(out, [0.9, 0.1], [{"ok": True, "n": n} for n in range(2)])
        self.assertEqual((result["n"], attempts, self.waits), (1, [0, 1], 2))
        self.assertEqual([each["noisy"] for each in out.runs], [True, False])
        self.assertEqual([each["chosen"] for each in out.runs], [False, True])

    def test_of_three_noisy_runs_the_least_disturbed_counts_and_is_marked(self):
        out = self.recorder()
        result, attempts = self.measure(out, [0.9, 0.3, 0.8],
                                        [{"ok": True, "n": n} for n in range(3)])
        self.assertEqual((result["n"], attempts), (1, [0, 1, 2]))
        self.assertTrue(out.runs[1]["noisy"] and out.runs[1]["chosen"])

    def test_a_failure_is_kept_and_not_repeated_away(self):
        out = self.recorder()
        result, attempts = self.measure(out, [0.9, 0.1], [{"ok": False, "error": "lost"}])
        self.assertEqual((result["error"], attempts), ("lost", [0]))
        self.assertEqual(len(out.failures()), 1)

    def test_a_quick_run_neither_waits_nor_repeats(self):
        out = self.recorder(quiet=False)
        _, attempts = self.measure(out, [0.9], [{"ok": True}])
        self.assertEqual((attempts, self.waits), ([0], 0))

    def test_the_cpu_of_a_foreign_process_is_seen(self):
        loop = "while True: pass"
        span = machine.Span()
        # Its parent ends at once, so that it is no child of this process.
        started = subprocess.run(["sh", "-c", f'{sys.executable} -c "{loop}" >&2 & echo $!'],
                                 stdout=subprocess.PIPE, text=True, check=True)
        foreign = int(started.stdout)
        try:
            used = machine.wait_until(lambda: machine.process_cpu(foreign) > 0.5, seconds=60)
            seen = span.end()
        finally:
            os.kill(foreign, 9)
        self.assertTrue(used)
        self.assertGreater(seen["other_cores"] * seen["span_s"], 0.4)


class BallastTest(unittest.TestCase):
    def test_it_holds_what_idles_and_gives_what_others_need(self):
        ballast = machine.Ballast()
        ballast.BLOCK, ballast.FREE = 2**20, 4 * 2**20
        memory = 20 * 2**20  # free or held

        def free(_):
            return memory - len(ballast.blocks) * ballast.BLOCK

        with mock.patch.object(machine, "memory", free):
            ballast.giving = threading.Thread(target=ballast.give)
            ballast.settle()
            self.assertEqual(free(""), 5 * 2**20)
            memory -= 8 * 2**20
            ballast.give()
            self.assertEqual(free(""), 4 * 2**20)
            memory -= 100 * 2**20
            ballast.give()
            self.assertEqual(ballast.blocks, [])


class ProcessTest(unittest.TestCase):
    def test_a_generator_does_not_outlive_its_node(self):
        process = subprocess.Popen(["sleep", "600"], stdout=subprocess.PIPE, text=True)
        result = recorder.finish(process, 600, still_wanted=lambda: False)
        self.assertFalse(result["ok"])
        self.assertIsNotNone(process.returncode)

    def test_the_cpu_of_a_family_includes_children_that_have_exited(self):
        before = machine.family_cpu(os.getpid())
        subprocess.run([sys.executable, "-c", "import time\nwhile time.process_time() < 0.1: pass"],
                       check=True)
        self.assertGreater(machine.family_cpu(os.getpid()) - before, 0.07)

    def test_a_failed_check_is_a_failed_run(self):
        result = recorder.run_json(["sh", "-c", """echo '{"acked": 5}'; exit 1"""])
        self.assertEqual((result["ok"], result["acked"]), (False, 5))

    def test_a_program_without_a_result_is_a_failed_run(self):
        self.assertFalse(recorder.run_json(["false"])["ok"])
        self.assertFalse(recorder.run_json(["true"])["ok"])


class BatchShapeTest(unittest.TestCase):
    def test_it_is_the_average_of_the_topic_alone(self):
        def batch(size, records):
            head = bytearray(61)
            struct.pack_into(">i", head, 8, size - 12)
            struct.pack_into(">i", head, 57, records)
            return bytes(head) + bytes(size - 61)

        with tempfile.TemporaryDirectory() as data:
            for name, content in (("t-0", batch(100, 1) + batch(300, 3)), ("t-1", batch(500, 5)),
                                  ("t-2-0", batch(900, 9)), ("other-0", batch(900, 9))):
                os.mkdir(os.path.join(data, name))
                with open(os.path.join(data, name, "0.log"), "wb") as log:
                    log.write(content + bytes(200))  # and room allocated behind
            self.assertEqual(scenarios.batch_shape(data, "t"),
                             {"bytes": 300, "records": 3, "batches_seen": 3})
            self.assertIsNone(scenarios.batch_shape(data, "absent"))


class ReportTest(unittest.TestCase):
    def setUp(self):
        self.runs = []
        for repetition, (weir, kafka) in enumerate([(10, 100), (30, 200), (20, 400)], start=1):
            self.runs.append(run("weir-commit", repetition, "start", {"first_ack_ms": weir}))
            self.runs.append(run("kafka", repetition, "start", {"first_ack_ms": kafka}))
        self.row = report.Row("start, ms", "start", "first_ack_ms")

    def test_a_ratio_is_the_median_of_the_pairs(self):
        results = report.Results(self.runs)
        self.assertEqual(results.median("kafka", "start", "first_ack_ms"), 200)
        self.assertEqual(results.ratio("weir-commit", "kafka", "start", "first_ack_ms"), 0.1)

    def test_several_runs_of_a_repetition_count_as_one(self):
        self.runs += [run("kafka", 1, "start", {"first_ack_ms": 300}) for _ in range(2)]
        values = report.Results(self.runs).values("kafka", "start", "first_ack_ms")
        self.assertEqual(values, {1: 300, 2: 200, 3: 400})

    def test_the_table_has_medians_spans_ratios_and_marks_noise(self):
        self.runs[0]["noisy"] = True
        lines = report.table(report.Results(self.runs), ["weir-commit", "kafka"], [self.row])
        self.assertEqual(
            lines[2], "| start, ms | **200** (100 to 400) | **20** (10 to 30) ~ | 0.1x |")

    def test_a_failed_run_is_a_hole_and_is_told(self):
        for each in self.runs:
            each["result"]["ok"] = False
        holes = report.missing(report.Results(self.runs), ["kafka"], [], scenarios.QUICK)
        self.assertTrue(any("first acknowledged" in hole for hole in holes))
        self.assertIn("FAILED: kafka, start", "\n".join(findings.noise_lines(self.runs, 0.2)))

    def test_goals_are_met_or_missed(self):
        def verdicts():
            lines = findings.goal_lines(report.Results(self.runs), scenarios.Sizes())
            return [line for line in lines if "first acknowledged" in line]

        self.assertIn("| met |", verdicts()[0])
        for each in self.runs:
            each["result"]["first_ack_ms"] *= 10
        self.assertIn("| **missed** |", verdicts()[0])

    def test_published_rows_are_rows_that_a_run_checks(self):
        def places(sections):
            return {(row.work, row.path) for section in sections for row in section[1]}

        self.assertLess(places(report.published(scenarios.QUICK)),
                        places(report.sections(scenarios.QUICK)))


class DocumentTest(unittest.TestCase):
    def test_only_what_is_between_the_markers_changes(self):
        text = "a\n<!-- x: begin -->\n{}\n<!-- x: end -->\nb\n"
        self.assertEqual(document.replace_section(text.format("old"), "x", "fresh\n"),
                         text.format("fresh"))
        with self.assertRaises(ValueError):
            document.replace_section("no markers", "x", "text")

    def test_a_published_table_joins_works_and_omits_details(self):
        rows = [{"work": work, "system": "A", "rows_per_s": rate, "peak_mib": rate, "records": 1}
                for work, rate in (("x", 1234), ("y", 5), ("x", 1000), ("x", 9000))]
        self.assertEqual(document.table(rows, ["x", "y"], True).splitlines()[2:], [
            "| x | A | **1,230** (1,000 to 9,000) | 1,230 |", "| y | A | **5** | 5 |"])

    def test_the_document_has_every_section(self):
        text = read_text(document.BENCHMARKS)
        for sections in document.SECTIONS.values():
            for name in sections:
                document.replace_section(text, name, "")

    def test_a_partial_run_keeps_the_tables_that_it_has_not_measured(self):
        text, rows = read_text(document.BENCHMARKS), [{"work": "load", "system": "A", "n": 1}]
        self.assertEqual(document.with_tables(text, "sync", rows, {}), text)


class SummaryTest(unittest.TestCase):
    def setUp(self):
        """Weir has the values 100, 200 and 300; its first peer twice, and its second four times
        as much."""
        self.results = {name: {
            "rows": [], "command": name, "date": "2000-01-01", "commit": "abc", "program": "1",
            "repetitions": 3, "machine": {"cores": 2, "cpu": "a CPU"}} for name in summary.PARTS}
        for row in summary.ROWS:
            self.results[row.part]["rows"] += [
                {"work": row.work, "system": system, row.figure: value * 2**place}
                for place, system in enumerate([row.weir, *row.peers]) for value in (300, 100, 200)]

    def line(self, label):
        table = summary.table(summary.comparisons_of(self.results), False)
        return next(line for line in table.splitlines() if label in line)

    def test_the_fastest_peer_is_shown_also_when_it_is_ahead(self):
        self.assertIn("| 200 MB/s | 800, Kafka Connect 4.3.1 | 0.25 |", self.line("log file"))

    def test_a_lower_latency_is_ahead(self):
        self.assertIn("| 200 ms | 400, logical replication | 2 |", self.line("transactions/s"))

    def test_a_skipped_peer_is_an_error(self):
        self.results["tail"]["rows"].pop()
        with self.assertRaisesRegex(ValueError, "FileStream has 2 results instead of 3"):
            summary.comparisons_of(self.results)

    def test_parts_of_another_program_or_machine_are_not_published(self):
        for key in ("program", "machine"):
            mixed = {**self.results, "tail": {**self.results["tail"], key: "another"}}
            with self.assertRaisesRegex(ValueError, key):
                summary.common_origin(mixed)
        del self.results["count"]
        with self.assertRaisesRegex(ValueError, "--only count"):
            summary.common_origin(self.results)

    def test_the_documents_get_the_table_and_the_chart(self):
        names = "README.md", "docs/BENCHMARKS.md"
        with tempfile.TemporaryDirectory() as root:
            os.mkdir(f"{root}/docs")
            for name in names:
                shutil.copy(f"{systems.ROOT}/{name}", f"{root}/{name}")
            summary.write_docs(self.results, root)
            readme, benchmarks = (read_text(f"{root}/{name}") for name in names)
            drawing = ElementTree.parse(f"{root}/docs/{summary.CHART}")
        self.assertIn(self.line("log file"), readme)
        self.assertIn(f"]({summary.CHART})", benchmarks.splitlines()[3])
        self.assertIn("| Kafka Connect FileStream | **800** (400 to 1,200) |", benchmarks)
        self.assertEqual(len(drawing.findall("{*}rect")), len(summary.ROWS))

    def test_inverse_ratios_have_bars_of_one_length_on_opposite_sides(self):
        drawing = ElementTree.fromstring(chart.svg([("<", "", 0.02, ""), ("&", "", 50, "")]))
        behind, ahead = ([float(bar.get(name)) for name in ("x", "width")]
                         for bar in drawing.findall("{*}rect"))
        self.assertEqual(behind[1], ahead[1])
        self.assertAlmostEqual(sum(behind), ahead[0], delta=0.2)


class WideTest(unittest.TestCase):
    def test_transactions_are_repeatable_and_change_only_rows_that_exist(self):
        transactions = list(wide_tables.transactions(2, 3000))
        self.assertEqual(transactions, list(wide_tables.transactions(2, 3000)))
        self.assertEqual(set(map(len, transactions)), set(range(1, 11)))
        self.assertEqual(sum(map(len, transactions)), 3000)
        rows = {(table, key) for table in wide_tables.TABLES for key in (1, 2)}
        for operation, table, key, _ in itertools.chain(*transactions):
            self.assertEqual((table, key) in rows, operation != "insert")
            (rows.discard if operation == "delete" else rows.add)((table, key))


if __name__ == "__main__":
    unittest.main()
