"""The rule of changes_test.py: once quiet, every output is right, or /health names the problem and
its remedy makes the output right; and a hidden column never appears again."""
import collections
import os
import re
import time

from changes_steps import undo
from pipeline_process import weir
from workers import SECONDS

PATIENCE = float(os.environ.get("WEIR_CHANGES_SECONDS", SECONDS))
LASTING = 3  # seconds after which an operator acts on a problem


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


def settle(site, component):
    deadline, named_since, remedies_left = time.monotonic() + PATIENCE, None, 3
    while wrong := difference(site, component):
        now, problems = time.monotonic(), problems_of(site, component)
        named_since = (named_since or now) if problems else None
        remedy = next((action for pattern, action in REMEDIES if pattern in problems), None)
        if remedy and remedies_left and now - named_since > LASTING:
            remedy(site, component)
            deadline, named_since, remedies_left = now + PATIENCE, None, remedies_left - 1
        elif now > deadline:
            kind = "stays wrong after a problem" if problems else "is wrong in silence"
            raise Fault(f"{component.role} {kind}", f"{wrong} {problems}")
        time.sleep(0.1)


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
