"""Goal: the simulation repeats itself, and finds each planted bug. Method: runs the two programs
that the arguments name, weir_sim and weir_sim_planted."""

import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

PLAIN, PLANTED = sys.argv[1:3]


def run(*command, plant=""):
    return subprocess.run(
        command, capture_output=True, text=True, env={**os.environ, "WEIR_PLANT": plant}
    )


class Simulation(unittest.TestCase):
    def test_a_seed_has_one_trace(self):
        first = run(PLAIN, "1", "20")
        self.assertEqual(first.returncode, 0, first.stdout)
        self.assertEqual(run(PLAIN, "1", "20", "2").stdout, first.stdout)
        self.assertEqual(run(PLANTED, "1", "20").stdout, first.stdout)
        self.assertNotEqual(run(PLAIN, "2", "20").stdout, first.stdout)

    def test_the_script_for_long_runs(self):
        script = Path(__file__).parent.parent / "sim.sh"
        done = run("env", f"WEIR_SIM={PLAIN}", "WEIR_SIM_SEED=1", script, "0")
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn("seeds passed", done.stdout)

    def finds(self, plant, violation):
        found = run(PLANTED, "1", "2000", plant=plant)
        self.assertEqual(found.returncode, 1, found.stdout)
        verdict, advice = found.stdout.splitlines()
        self.assertRegex(verdict, violation)
        command = re.fullmatch(r"seed \d+ failed; replay it with: (.*) (\d+)", advice).groups()
        self.assertEqual(run(*command, plant=plant).stdout.splitlines()[-1], verdict)

    def test_acknowledging_before_the_followers_append(self):
        self.finds("acknowledge_before_append", "but that batch is not committed")

    def test_voting_twice(self):
        self.finds("vote_twice", r"__cluster_metadata-0: n\d and n\d lead epoch")

    def test_truncating_by_the_high_watermark(self):
        self.finds("truncate_by_high_watermark", "with a log that ends at|has not synced")

    def test_counting_an_unsynced_follower(self):
        self.finds("count_unsynced_follower", "has not synced")

    def test_removing_a_tombstone_that_a_replica_lacks(self):
        self.finds("miss_tombstones", "has the wrong value for a key")

    def test_confirming_a_log_start_that_is_not_stored(self):
        self.finds("forget_log_start", "which were deleted")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
