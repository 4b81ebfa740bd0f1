"""Views, windows and joins that must be exact after any fault."""
import pathlib
import shutil

from views_bank import Bank
from views_clicks import Clicks


def survive(views, *faults):
    """Each fault is a function of `views`, and strikes while transfers and events arrive."""
    bank = Bank(views)
    clicks = Clicks(views, "changing", "hopping", "sessions", "converted", "enriched")
    views.run()
    clicks.create()
    with bank.busy():
        for fault in faults:
            clicks.send()
            bank.progress()
            clicks.send()
            fault(views)
        clicks.send()
        bank.progress()
    bank.check()
    clicks.check()


def state_files(views):
    found = [each for each in pathlib.Path(views.weir.path("data/state")).rglob("*")
             if each.is_file()]
    assert found
    return found


def kill(views):
    views.crash_weir()


def lose_state(views):
    views.weir.kill()
    shutil.rmtree(views.weir.path("data/state"))
    views.weir.start()


def damage(change):
    """A fault that replaces the bytes of each state file. A stop writes the files first."""
    def fault(views):
        views.weir.stop()
        for each in state_files(views):
            each.write_bytes(change(each.read_bytes()))
        views.weir.start()
    return fault
