#!/usr/bin/env python3
"""visitors.py DIR: appends the events of a web site to files in DIR, until it is stopped.
It begins three minutes in the past, so that the first windows close at once."""
import itertools
import json
import os
import random
import sys
import time

TITLES = {"/": "Home", "/tea": "Tea", "/cups": "Cups"}


def write(name: str, **event: object) -> None:
    with open(os.path.join(sys.argv[1], f"{name}.jsonl"), "a", encoding="utf-8") as file:
        print(json.dumps(event), file=file)


def main() -> None:
    os.makedirs(sys.argv[1], exist_ok=True)
    for page, title in TITLES.items():
        write("edits", page=page, title=title)
    start = time.time() - 180
    for number in itertools.count():
        seconds = start + number / 5
        time.sleep(max(0, seconds - time.time()))
        event = {"ts": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds)),
                 "visitor": f"visitor-{random.randrange(100)}"}
        page = random.choice(list(TITLES))
        for _ in range(2 if number % 50 == 0 else 1):  # A browser sometimes sends a click twice.
            write("clicks", id=number, page=page, **event)
        if number % 20 == 0:
            write("purchases", amount=random.randrange(5, 50), **event)


main()
