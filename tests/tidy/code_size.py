"""Reports the machine code that the build compiles for the program and for each connector,
including the copies of templates that the linker discards. It grows with the build time, but does
not depend on the machine. A connector's figure leaves out the objects that the program has too."""
import subprocess
import sys
from pathlib import Path

BUILD = Path(sys.argv[1])


def objects_of(target):
    """Asks Ninja, because the directory may also hold the objects of earlier unity groups."""
    listed = subprocess.check_output(["ninja", "-C", BUILD, "-t", "commands", target], text=True)
    return {word for word in listed.split() if word.endswith(".o")}


def report(name, objects):
    table = subprocess.check_output(["size", "--totals", *objects], cwd=BUILD, text=True)
    total = int(table.splitlines()[-1].split()[0])
    print(f"{name:<12}{total:>12,} bytes of code in {len(objects)} objects")


connectors = {path.stem: objects_of(f"weir_plugin_{path.stem}")
              for path in sorted(BUILD.glob("bin/connectors/*.so"))}
# The target weir also builds connectors, but links only the libraries in its last command.
link = subprocess.check_output(["ninja", "-C", BUILD, "-t", "commands", "-s", "bin/weir"],
                               text=True).split()
program = {word for word in link if word.endswith(".o")}.union(
    *(objects_of(word) for word in set(link) if word.endswith(".a") and not word.startswith("/")))
report("program", program)
for name, objects in connectors.items():
    report(name, objects - program)
