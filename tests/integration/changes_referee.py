"""The rule of changes_test.py: once quiet, every output is right, or /health names the problem and
its remedy makes the output right; and a hidden column never appears again."""
import collections
import os
import re
import time

from changes_steps import undo
from node import wait_for
from pipeline_process import weir
from workers import SECONDS

PATIENCE = float(os.environ.get("WEIR_CHANGES_SECONDS", SECONDS))
LASTING = 3  # seconds after which an operator acts on a problem
REMEDIES_MAX = 3


class Fault(Exception):
    """`kind` stays the same while a script shrinks."""

    def __init__(self, kind, detail):
        super().__init__(f"{kind}: {detail}")
        self.kind = kind


def take_snapshot(site, _):
    capture = site.components["capture"]
    done = weir("snapshot", "--http", site.owner(capture).worker_id, capture.name,
                "public.customers", "public.orders")
    assert done.returncode == 0, done


def undo_edits(site, component):
    """An edit that needs expired records is refused; the former SQL must resume."""
    undo(site, component)
    site.finish_rollout()


# A pattern in a problem, and what an operator who reads it does.
REMEDIES = (("on_gap", undo_edits), ("weir snapshot", take_snapshot))


def difference(site, component):
    expected, actual = (collections.Counter(map(str, rows(site)))
                        for rows in (component.expected, component.actual))
    if expected == actual:
        return None
    return f"missing {list(expected - actual)[:3]}, unexpected {list(actual - expected)[:3]}"


def problems_of(site, component):
    concerned = [component, *(site.components[each] for each in component.inputs)]
    return " ".join(problem for problem in site.problems()
                    if any(f"{each.kind}.{each.name}" in problem for each in concerned))


def remedy_for(problems):
    return next((action for pattern, action in REMEDIES if pattern in problems), None)


def await_verdict(site, component):
    """Returns the remedy of a lasting problem, or None once the output is right."""
    began = clear_at = time.monotonic()
    wrong = problems = None

    def is_decided():
        nonlocal clear_at, wrong, problems
        wrong, problems = difference(site, component), problems_of(site, component)
        now = time.monotonic()
        if not remedy_for(problems):
            clear_at = now
        return not wrong or now - clear_at > LASTING or now - began > PATIENCE

    wait_for(is_decided, PATIENCE + SECONDS, "the referee decides")
    if wrong and not remedy_for(problems):
        kind = "stays wrong after a problem" if problems else "is wrong in silence"
        raise Fault(f"{component.role} {kind}", f"{wrong} {problems}")
    return remedy_for(problems) if wrong else None


def settle(site, component):
    for _ in range(REMEDIES_MAX):
        remedy = await_verdict(site, component)
        if remedy is None:
            return
        remedy(site, component)
    if await_verdict(site, component):
        raise Fault(f"{component.role} stays wrong after a problem", problems_of(site, component))


def judge(site):
    for each in site.components.values():
        if all(site.components[role].is_present for role in (each.role, *each.inputs)):
            settle(site, each)
    if site.first_hidden_id is None:
        return
    for _, value in site.records("customers"):
        for number in re.findall(r"private-(\d+)", value):
            if int(number) >= site.first_hidden_id:
                raise Fault("a hidden column appears", value)
