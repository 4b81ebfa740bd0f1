"""Writes docs/console.png: the overview of the tests' pipeline under a varying load. It takes five
minutes to fill the charts; an argument sets another number of seconds."""
import math
import pathlib
import random
import sys
import time

from browser import Browser
from console_shop import ADMIN, Shop
from http_stub import Reply

PICTURE = pathlib.Path(__file__).resolve().parents[2] / "docs/console.png"
BYTES_MAX = 150_000
OUTAGE_SECONDS = 35


def sell(shop, seconds):
    """Postgres sets the pace."""
    deadline = time.monotonic() + seconds
    while (now := time.monotonic()) < deadline:
        count = int(60 + 20 * math.sin(now / 20) + random.uniform(-15, 15))
        shop.source(f"""insert into orders select (select max(id) from orders) + g, 1 + g % 3,
            (array['open', 'paid'])[1 + g % 2], g from generate_series(1, {count}) g;
            select pg_sleep(0.5)""")
        shop.produce("clicks", *[{"page": "/", "ms": 12}] * 3 * count)


def main():
    seconds = int(sys.argv[1]) if sys.argv[1:] else 300
    with Shop() as shop:
        sell(shop, seconds - OUTAGE_SECONDS)
        shop.hook_reply = Reply(503, b"down for maintenance")
        with Browser(shop.proxy.url) as page:
            page.login(ADMIN)
            page.open()
            sell(shop, OUTAGE_SECONDS)
            page.find("main", "down for maintenance")
            page.appearance(height=page.script("return document.body.scrollHeight"))
            page.screenshot(str(PICTURE))
    assert PICTURE.stat().st_size < BYTES_MAX


if __name__ == "__main__":
    main()
