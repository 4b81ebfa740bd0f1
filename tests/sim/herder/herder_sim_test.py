"""Goal: the herder's core keeps its invariants, and the simulation finds each planted bug.
Method: runs weir_herder_sim and weir_herder_sim_planted, whose paths are the arguments."""

import os
import re
import subprocess
import sys
import unittest

from bugs import PLANTS

PLAIN, PLANTED = sys.argv[1:3]
SEEDS = 2000 if os.environ.get("WEIR_FULL") else 50
WRONG_STATUS = "is not settled|has a wrong status|keeps rebalancing"

# bug: (the seed at which the search begins, to save time; the violation)
BUGS = {
    "always_balance": (11, "has disturbed another"),
    "begin_before_load": (1, "older definition"),
    "begin_stopped": (3, "although (reported as )?stopped"),
    "blame_others_for_outage": (9, "never had a fault"),
    "count_tombstones": (10, WRONG_STATUS),
    "forget_orphans": (1, "transaction stays open"),
    "ignore_restart": (2, "was not restarted"),
    "ignore_revision": (2, "wrong configuration"),
    "ignore_target": (1, "is not settled|target state"),
    "ignore_undo": (1, "older definition|newest definition|a task too many"),
    "keep_lease": (1, "without a lease"),
    "leave_early": (1, "left before its tasks ended"),
    "lose_update": (1, "overwritten another change"),
    "mix_definitions": (1, "wrong configuration"),
    "move_before_stop": (1, "runs on two members"),
    "never_balance": (1, "not balanced"),
    "never_sweep": (1, "never deleted"),
    "overlap_rename": (1, "former or later name"),
    "report_early": (5, "reported as stopped|runs on two members"),
    "run_outdated": (1, "older definition"),
    "send_once": (5, WRONG_STATUS),
    "skip_confirmation": (3, "not its owner|begins although stopped"),
    "trust_earlier_report": (2, "runs on two members"),
    "trust_old_file": (1, "older definition"),
    "wait_for_leader": (1, "leader that cannot write"),
}


def output_of(*command, plant=""):
    environment = {**os.environ, "WEIR_PLANT": plant}
    arguments = [str(each) for each in command]
    return subprocess.run(arguments, stdout=subprocess.PIPE, text=True, env=environment).stdout


class Simulation(unittest.TestCase):
    def test_seeds_pass(self):
        self.assertEqual(output_of(PLAIN, 1, SEEDS), f"{SEEDS} seeds passed\n")

    def test_a_seed_has_one_trace(self):
        trace = output_of(PLAIN, 1)
        self.assertEqual(output_of(PLANTED, 1), trace)
        self.assertNotEqual(output_of(PLAIN, 2), trace)

    def test_each_planted_bug_is_found(self):
        self.assertEqual(set(re.findall(r'planted\("(\w+)"', str(PLANTS))), set(BUGS))
        for bug, (first, violation) in BUGS.items():
            with self.subTest(bug):
                self.assertRegex(output_of(PLANTED, first, 300, plant=bug), violation)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
