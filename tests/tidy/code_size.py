"""Goal: the first build stays short. Method: adds up the machine code in the object files of the
program and its connectors, including the copies of templates that the linker discards."""
import subprocess
import sys
from pathlib import Path

# The first build takes about a CPU minute for each 0.9 MB, and may take 14 minutes.
BYTES_MAX = 12_500_000

build = Path(sys.argv[1])
# Ninja lists the current objects; the directory may also hold those of earlier unity groups.
commands = subprocess.check_output(["ninja", "-C", build, "-t", "commands", "weir"], text=True)
objects = {word for word in commands.split() if word.endswith(".o")}
table = subprocess.check_output(["size", "--totals", *objects], cwd=build, text=True)
total = int(table.splitlines()[-1].split()[0])
print(f"{total:,} bytes of code in {len(objects)} objects; the limit is {BYTES_MAX:,}")
assert total <= BYTES_MAX, "cmake/README.md explains how to shorten the build"
