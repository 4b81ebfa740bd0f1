"""Goal: the simulation repeats itself, and finds each planted bug. Method: runs the two programs
that the arguments name, weir_sim and weir_sim_planted."""

import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

PLAIN, PLANTED = sys.argv[1:3]
IS_FULL = bool(os.environ.get("WEIR_FULL"))

# script: (the planted bug that it must find, the violation)
SCRIPTS = {
    "gaps_then_crash": ("forget_gaps", "with a log that ends at"),
    "reassignment_rolled_back": ("drop_eligible_replica", "with a log that ends at"),
    "topic_recreated_meanwhile": ("take_recreation_for_loss", "expected n3 as leader"),
    "feature_raised": ("forget_incarnation", "expected n3 as leader"),
    "min_isr_set_to_its_value": ("clear_eligible_replicas", "expected n4 as leader"),
    "longest_name_recreated": ("keep_long_name", "expected a leader"),
    "key_deleted_meanwhile": ("miss_tombstones", "wrong value for a key"),
    "missing_segment": ("skip_missing_segment", "has no batch at"),
    "damaged_batch_on_leader": ("never_repair", "is under-replicated"),
    "damaged_replica_returns_first": ("hide_lost_records", "with a log that ends at"),
    "leader_restored_from_journal": ("hide_journaled_epochs", "went back"),
    "marker_below_log_start": ("skip_deleted_markers", "has an open transaction"),
    "records_deleted_then_crash": ("forget_log_start", "which were deleted"),
    "offsets_after_abort": ("accept_late_offsets", "has an open transaction"),
    "records_after_abort": ("accept_late_records", "has an open transaction"),
    "leader_with_old_high_watermark": ("report_old_high_watermark", "ListOffsets returns"),
    "offsets_below_min_isr": ("refuse_offset_reads", "expected a response"),
    "leader_with_full_disk": ("lead_when_deposed", "reach the new leader"),
    "leader_with_hung_disk": ("ignore_hung_sync", "expected a response"),
    "idle_partitions": ("name_idle_partitions", "bytes for a record"),
    "two_histories": ("trust_epochs", "the two histories"),
}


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

    def finds(self, plant, violation, *script):
        found = run(PLANTED, *script, "1", "50" if script else "2000", plant=plant)
        self.assertEqual(found.returncode, 1, found.stdout)
        verdict, advice = found.stdout.splitlines()
        self.assertRegex(verdict, violation)
        command = re.fullmatch(r"seed \d+ failed; replay it with: (.*) (\d+)", advice).groups()
        self.assertEqual(command[0], " ".join([PLANTED, *script]))
        replayed = run(PLANTED, *script, command[1], plant=plant)
        self.assertEqual(replayed.stdout.splitlines()[-1], verdict)

    def test_each_script_passes_and_finds_its_bug(self):
        self.assertEqual(run(PLAIN).stderr.split("scripts:")[1].split(), list(SCRIPTS))
        for script, (plant, violation) in SCRIPTS.items():
            with self.subTest(script):
                done = run(PLAIN, script, "1", "100" if IS_FULL else "5")
                self.assertEqual(done.returncode, 0, done.stdout)
                self.finds(plant, violation, script)

    def test_acknowledging_before_the_followers_append(self):
        self.finds("acknowledge_before_append", "but that batch is not committed")

    def test_voting_twice(self):
        self.finds("vote_twice", r"__cluster_metadata-0: n\d and n\d lead epoch")

    def test_truncating_by_the_high_watermark(self):
        self.finds("truncate_by_high_watermark", "with a log that ends at|has not synced")

    def test_counting_an_unsynced_follower(self):
        self.finds("count_unsynced_follower", "has not synced")

    @unittest.skipUnless(IS_FULL, "a script finds it sooner")
    def test_removing_a_tombstone_that_a_replica_lacks(self):
        self.finds("miss_tombstones", "has the wrong value for a key")

    @unittest.skipUnless(IS_FULL, "a script finds it sooner")
    def test_confirming_a_log_start_that_is_not_stored(self):
        self.finds("forget_log_start", "which were deleted")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
