"""Goal: a pipeline stays right through what operators do to it. Method: a seed chooses a script of
steps (changes_steps.py) for a real pipeline, and changes_referee.py judges its outputs. A script
that fails is shrunk, and printed as the arguments that repeat it.

  changes_test.py [--seeds 1-20] [--nodes 3] [--steps edit,undo | --steps all]
  changes_test.py --script "pause:totals write:delete"
"""
import argparse
import itertools
import random
import sys

from changes_referee import Fault, judge
from changes_site import Site
from changes_steps import STEPS, perform
from postgres_server import Postgres, needs_postgres

# `--steps all` adds renames, removals, resets, masks, retention and compaction. Some of their
# combinations leave an output wrong.
DEFAULT_STEPS = "edit,undo,reload,pause,resume,kill"
SCRIPT_LENGTH = 14
RUNS = itertools.count(1)


def script_of(seed, names):
    choose = random.Random(seed)
    script = []
    for _ in range(SCRIPT_LENGTH):
        for name in (choose.choice(names), choose.choice(("write", "send", "write", "check"))):
            arguments = STEPS[name][1]
            script.append(f"{name}:{choose.choice(arguments)}" if arguments else name)
    return script


def fault_of(server, script, node_count):
    with Site(server, f"run{next(RUNS)}", node_count, judge) as site:
        site.open()
        try:
            for each in ("check", *script, "check"):
                perform(site, each)
        except Fault as fault:
            return fault
    return None


def shrink(script, fails):
    """Leaves out ever smaller parts for as long as the script still fails."""
    size = len(script) // 2
    while size > 0:
        at = 0
        while at < len(script):
            shorter = script[:at] + script[at + size:]
            if fails(shorter):
                script = shorter
            else:
                at += size
        size //= 2
    return script


def report(server, script, node_count, fault):
    def fails_alike(shorter):
        found = fault_of(server, shorter, node_count)
        return found is not None and found.kind == fault.kind

    print(f"--nodes {node_count} --script '{' '.join(shrink(script, fails_alike))}'", flush=True)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--seeds", default="1-4")
    parser.add_argument("--nodes", type=int, choices=(1, 3), help="default: 3 for even seeds")
    parser.add_argument("--steps", default=DEFAULT_STEPS)
    parser.add_argument("--script")
    parser.add_argument("--no-shrink", action="store_true")
    given = parser.parse_args()
    needs_postgres()
    names = list(STEPS) if given.steps == "all" else given.steps.split(",")
    first, _, last = given.seeds.partition("-")
    seeds = [1] if given.script else range(int(first), int(last or first) + 1)
    failures = 0
    with Postgres() as server:
        for seed in seeds:
            script = given.script.split() if given.script else script_of(seed, names)
            node_count = given.nodes or (1 if seed % 2 else 3)
            fault = fault_of(server, script, node_count)
            print(f"seed {seed}: {fault or 'ok'}", flush=True)
            failures += fault is not None
            if fault and not given.no_shrink:
                report(server, script, node_count, fault)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
