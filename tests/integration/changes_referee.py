"""The rule of changes_test.py: once quiet, every output is right, or /health names the problem and
its remedy makes the output right; and a hidden column never appears again."""
import os
import re
import time

from changes_remedies import remedy_for
from node import wait_for
from workers import SECONDS

PATIENCE = float(os.environ.get("WEIR_CHANGES_SECONDS", SECONDS))
LASTING = 2  # seconds after which an operator acts on a problem
ROUND = 0.2  # seconds between two looks at an output, so that looking does not starve Weir
REMEDIES_MAX = 5  # for one component in one check


class Fault(Exception):
    """`kind` stays the same while a script shrinks."""

    def __init__(self, kind, detail):
        super().__init__(f"{kind}: {detail}")
        self.kind = kind


def within_patience(condition):
    """Returns the first true value of `condition`, or None. The last look begins after the time is
    up, so a slow look does not shorten it."""
    deadline, next_look, value = time.monotonic() + PATIENCE, 0, None

    def is_over():
        nonlocal next_look, value
        now = time.monotonic()
        if now < next_look:
            return False
        value = condition()
        next_look = time.monotonic() + ROUND
        return value or now > deadline

    wait_for(is_over, PATIENCE + 10 * SECONDS, "a look at the output ends")
    return value or None


class Referee:
    """`report` gets a line for each thing that the operator does outside the script."""

    def __init__(self, site, plans, report):
        self.site, self.plans, self.report = site, plans, report

    def is_judged(self, component):
        inputs = (self.site.components[each] for each in component.inputs)
        return component.is_present and all(map(self.is_judged, inputs))

    def problems_of(self, component):
        """The lines that name the component, without their duration and backlog."""
        name = re.escape(component.name)
        # After a swap of names, a slot has the name of another source.
        before = rf'{component.kind}\.|connect-|weir reset |connector |(?<!slot )"'
        pattern = rf"({before}){name}(?![\w.])"
        return sorted({re.sub(r" \(for \d.*", "", each) for each in self.site.nodes.problems()
                       if re.search(pattern, each)})

    def note_rejection(self, message):
        self.report(f"rejected: {message}")
        self.plans.note_rejection(message)

    def await_verdict(self, component, followed):
        """Returns None once the output is right, or a lasting problem of the component or its
        inputs that has a remedy and is not among those `followed`."""
        site, first_seen, wrong, problems = self.site, {}, None, []
        concerned = [component, *(site.components[each] for each in component.inputs)]

        def verdict():
            nonlocal first_seen, wrong, problems
            if not (wrong := component.mistake(site)):
                return "right"
            problems = [(each, text) for each in concerned for text in self.problems_of(each)]
            now = time.monotonic()
            first_seen = {each: first_seen.get(each, now) for each in problems}
            return next((each for each in problems if each[1] not in followed
                         and now - first_seen[each] > LASTING and remedy_for(site, *each)), None)

        if found := within_patience(verdict):
            return None if found == "right" else found
        if followed:
            kind = "stays wrong after the remedy"
        else:
            kind = "has a problem without a known remedy" if problems else "is wrong in silence"
        raise Fault(f"{component.role} {kind}",
                    f"{wrong}\n  followed: {followed}\n  /health: {site.nodes.problems()}")

    def follow(self, component, message):
        action, found = remedy_for(self.site, component, message)
        self.report(f"{action.__name__}, because of: {message}")
        self.plans.note_remedy(component, message)
        action(self.site, component, found)

    def settle(self, component):
        """Returns whether a remedy was needed."""
        followed = []
        while problem := self.await_verdict(component, followed):
            if len(followed) == REMEDIES_MAX:
                raise Fault(f"{component.role} needs ever more remedies", followed)
            self.follow(*problem)
            followed.append(problem[1])
        return bool(followed)

    def judge(self):
        site = self.site
        judged = [each for each in site.components.values() if self.is_judged(each)]
        for component, message in self.plans.await_refusals(judged):
            if not remedy_for(site, component, message):
                raise Fault(f"{component.role} has a problem without a known remedy", message)
            self.follow(component, message)
        # A remedy may disturb an output that was right before it.
        for _ in range(REMEDIES_MAX):
            if not [each for each in judged if self.settle(each)]:
                break
        else:
            raise Fault("remedies do not end", site.nodes.problems())
        for each in judged:
            if leak := each.leak(site):
                raise Fault("a hidden column appears", leak)
            each.note_right(site)
        self.plans.compare(judged)
        if any(each.remedy_options for each in judged):
            for each in judged:
                each.remedy_options = {}
            site.deploy()
            site.nodes.finish_rollout()
        else:
            self.plans.note_calm()
