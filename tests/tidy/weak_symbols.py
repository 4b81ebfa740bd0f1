"""Goal: no C++ function of the program or its connectors is a null pointer. With -fmerge-functions,
the linker can discard the section of a weak alias without an error. Method: lists undefined weak
symbols."""
import subprocess
import sys
from pathlib import Path

programs = Path(sys.argv[1])
files = [programs / "weir", *(programs / "connectors").glob("*.so")]
symbols = subprocess.check_output(["nm", "-A", "--undefined-only", *files], text=True)
missing = [line for line in symbols.splitlines() if " w _ZN" in line]
assert not missing, "\n".join(missing)
