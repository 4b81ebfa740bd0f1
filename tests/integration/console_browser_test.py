"""Goal: every view and action of the console works in a browser, below a proxy's sub-path.
Method: the scenarios in page_*.py share one Chromium and one pipeline with real Postgres. Each file
lists them in SCENARIOS and FULL_SCENARIOS. Arguments select scenarios or files by name."""
import importlib
import pathlib
import sys
import time

from browser import Browser
from console_shop import ADMIN, Shop
from tier import FULL


def selected(names):
    by_name, of_tier = {}, []
    for file in sorted(pathlib.Path(__file__).parent.glob("page_*.py")):
        module = importlib.import_module(file.stem)
        by_name[file.stem] = [*module.SCENARIOS, *getattr(module, "FULL_SCENARIOS", ())]
        by_name |= {each.__name__: [each] for each in by_name[file.stem]}
        of_tier += by_name[file.stem] if FULL else module.SCENARIOS
    if set(names) - set(by_name):
        sys.exit("the scenarios are: " + " ".join(by_name))
    return [each for name in names for each in by_name[name]] or of_tier


def main():
    scenarios = selected(sys.argv[1:])
    with Shop() as shop, Browser(shop.proxy.url) as page:
        for scenario in scenarios:
            began = time.monotonic()
            page.login(ADMIN)
            page.appearance()
            scenario(page, shop)
            page.leave()
            page.tolerated.clear()
            print(f"{scenario.__name__}: {time.monotonic() - began:.1f} s", flush=True)


if __name__ == "__main__":
    main()
