"""The tier of a test run. `tests/run.sh --full` sets WEIR_FULL=1."""
import os

FULL = os.environ.get("WEIR_FULL") == "1"


def by_tier(default, full):
    return full if FULL else default


def check_speed(seconds, bound, what):
    """Only --full checks a bound on time, because CI must pass on a machine of any speed."""
    assert not FULL or seconds < bound, f"{what} took {seconds:.3f} s; the bound is {bound} s"
