"""Goal: a pipeline stays right through what operators do to it. Method: a seed chooses a script of
steps for a real pipeline, and changes_referee.py judges its outputs. A script that fails is shrunk,
and printed as the arguments that repeat it. README.md describes the options."""
import argparse
import concurrent.futures
import itertools
import multiprocessing
import os
import random
import sys
import time

import lake_python  # noqa: F401 (it must precede the libraries)

# isort: split
import changes_detours  # noqa: F401 (registers its steps)
import changes_migrations  # noqa: F401 (registers its steps)
import changes_mishaps  # noqa: F401 (registers its steps)
import psycopg2
import pymysql
from changes_mysql import MySqlSite
from changes_nodes import Rejected
from changes_plans import NoPlans, Plans
from changes_referee import Fault, Referee
from changes_site import Site
from changes_steps import ROLES, STEPS, TRAITS, all_components, perform
from node import write_text
from postgres_server import Postgres, needs_postgres
from tier import by_tier

TRAFFIC = ("write:insert", "write:update", "write:delete", "send:a", "send:b", "promote", "reload")
SCRIPT_LENGTH = 10  # steps that are not traffic
RUNS = itertools.count(1)
POSTGRES_GROUPS, MYSQL_GROUPS = ("migrations", "restructurings"), ("alterations", "binlog")


def steps_named(selection, is_mysql):
    """`selection` lists groups, steps and `all`. A leading `-` takes them away again."""
    chosen = set()
    for word in selection.split(","):
        names = {name for name, step in STEPS.items()
                 if word.lstrip("-") in (name, step.group, "all")}
        if not names:
            raise SystemExit(f"--steps: there is no step or group {word}")
        chosen = chosen - names if word.startswith("-") else chosen | names
    omitted = ("traffic", *(POSTGRES_GROUPS if is_mysql else MYSQL_GROUPS))
    return sorted(name for name in chosen if STEPS[name].group not in omitted)


def script_of(seed, names, is_mysql):
    """Faults need several steps on one component, so a seed favours a few steps and roles."""
    choose = random.Random(seed)
    fixed = {"lake": seed % 3 != 1, "iceberg": seed % 3 == 1 and seed > 1, "mysql": is_mysql}
    if is_mysql:
        fixed |= {"named_slot": False, "one_publication": False}
    script = [f"with:{each}" for each in TRAITS
              if (fixed[each] if each in fixed else choose.random() < 0.2)]
    if {"with:exact", "with:unwrap"} <= set(script):  # both choose the format of the capture
        script.remove("with:unwrap")
    favoured_names = choose.sample(names, min(len(names), 6))
    favoured_names += [each for each in ("edit", "migrate", "alter") if each in names]
    favoured_roles = choose.sample(ROLES, 2)
    check_share = choose.choice((0.15, 0.4, 0.8))
    for _ in range(SCRIPT_LENGTH):
        name = choose.choice(favoured_names)
        arguments = STEPS[name].arguments
        arguments = [each for each in arguments if each in favoured_roles] or arguments
        script.append(f"{name}:{choose.choice(arguments)}" if arguments else name)
        script += choose.sample(TRAFFIC, choose.randrange(3))
        if choose.random() < check_share:
            script.append("check")
    return script


class Runner:
    """Runs scripts one after another, on a Postgres of its own."""

    def __init__(self, server, seed, node_count, options):
        self.server, self.seed, self.node_count, self.options = server, seed, node_count, options

    def report(self, line):
        if self.options.verbose:
            print(f"  {time.strftime('%H:%M:%S')} {line}", flush=True)

    def run(self, script):
        """Returns the fault or None, and the part of the script that has run."""
        traits = [each for each in script if each.startswith("with:")]
        steps, done = [each for each in script if each not in traits], []
        names = {each.partition(":")[2] for each in traits}
        components = all_components(names)
        for each in components:
            each.is_from_rest = "with:rest" in traits
        site_class = MySqlSite if "mysql" in names else Site
        with site_class(self.server, f"run{next(RUNS)}", components, names) as site:
            plans = NoPlans() if self.options.no_plans else Plans(site, self.report)
            try:
                site.open(self.node_count, Referee(site, plans, self.report))
                for each in ("check", *steps, "check"):
                    self.report(each)
                    done.append(each)
                    perform(site, each)
                return None, script
            except Fault as fault:
                found = fault
            except (AssertionError, Rejected, psycopg2.Error, pymysql.Error) as error:
                found = Fault(f"{done[-1] if done else 'the start'} fails", error)
            for at, node in enumerate(site.nodes.all if self.options.logs else (), 1):
                name = f"seed{self.seed}-node{at}.log"
                ending = "" if node.process is None else f"exit status: {node.process.poll()}\n"
                write_text(os.path.join(self.options.logs, name), node.log() + ending)
            return found, traits + done[1:len(steps) + 1]

    def shrink(self, script, fault):
        """Leaves out ever smaller parts for as long as the script fails in the same way."""
        kept = [each for each in script if each == "with:mysql"]  # Some steps need it.
        script = [each for each in script if each not in kept]
        size = len(script) // 2
        while size > 0:
            at = 0
            while at < len(script):
                found, done = self.run(kept + script[:at] + script[at + size:])
                if found and found.kind == fault.kind:
                    script = done[len(kept):]
                else:
                    at += size
            size //= 2
        return kept + script


def run_seed(seed, options):
    """Returns whether the seed passes."""
    script = (script_of(seed, steps_named(options.steps, options.mysql), options.mysql)
              if options.script is None else options.script.split())
    node_count, began = options.nodes or (1 if seed % 2 else 3), time.monotonic()
    with Postgres() as server:
        runner = Runner(server, seed, node_count, options)
        fault, script = runner.run(script)
        print(f"seed {seed} ({time.monotonic() - began:.0f} s): {fault or 'ok'}", flush=True)
        if fault:
            script = script if options.no_shrink else runner.shrink(script, fault)
            print(f"seed {seed}: --nodes {node_count} --script '{' '.join(script)}'", flush=True)
    return not fault


def run_share(seeds, options, deadline):
    """Returns the number of seeds that ran, and those that failed."""
    count, failed = 0, []
    for seed in itertools.takewhile(lambda _: time.monotonic() < deadline, seeds):
        count += 1
        failed += [] if run_seed(seed, options) else [seed]
    return count, failed


def parse_options():
    parser = argparse.ArgumentParser()
    parser.add_argument("--seeds", default=by_tier("1-2", "1-10"), help="FIRST-LAST, or one")
    parser.add_argument("--minutes", type=float, help="run from the first seed on for this long")
    parser.add_argument("--jobs", type=int, default=1, help="seeds that run side by side")
    parser.add_argument("--nodes", type=int, choices=(1, 3), help="default: 3 for even seeds")
    parser.add_argument("--steps", default="all", help="groups and steps; -NAME leaves one out")
    parser.add_argument("--mysql", action="store_true", help="the sources capture MariaDB")
    parser.add_argument("--script", help="run these steps instead of a seed's")
    parser.add_argument("--no-shrink", action="store_true")
    parser.add_argument("--no-plans", action="store_true", help="for a release without weir plan")
    parser.add_argument("--verbose", action="store_true", help="print steps, plans and remedies")
    parser.add_argument("--logs", help="a directory for the logs of each seed that fails")
    return parser.parse_args()


def main():
    options = parse_options()
    needs_postgres()
    first, _, last = ("1" if options.script is not None else options.seeds).partition("-")
    seeds = range(int(first), sys.maxsize if options.minutes else int(last or first) + 1)
    deadline = time.monotonic() + 60 * (options.minutes or float("inf"))
    forking = multiprocessing.get_context("fork")
    with concurrent.futures.ProcessPoolExecutor(options.jobs, forking) as pool:
        shares = [pool.submit(run_share, seeds[at::options.jobs], options, deadline)
                  for at in range(options.jobs)]
        results = [each.result() for each in shares]
    failed = sorted(seed for _, each in results for seed in each)
    print(f"{sum(count for count, _ in results)} seeds, {len(failed)} failed", *failed)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
