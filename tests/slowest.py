"""Copies ctest's output and inserts the slowest tests and build steps before its summary.
The arguments are the build steps, as SECONDS:NAME."""
import re
import sys

SHOWN = 12

parts = [(int(seconds), name) for seconds, name in (each.split(":") for each in sys.argv[1:])]
sys.stdin.reconfigure(errors="replace")
for line in sys.stdin:
    if test := re.search(r"Test +#\d+: (\S+) .* (\d+)\.\d+ sec$", line):
        parts.append((int(test.group(2)), test.group(1)))
    elif re.match(r"\d+% tests passed", line):
        print("Slowest parts:")
        for seconds, name in sorted(parts, reverse=True)[:SHOWN]:
            print(f"{seconds:6} s  {name}")
        print()
    print(line, end="", flush=True)
