"""Reads the commands of docs/DEPLOYMENT.md and runs commands, for the tests of that page."""
import re
import subprocess
from pathlib import Path

from node import WEIR

SOURCE = Path(__file__).resolve().parents[2]
BUILD = Path(WEIR).resolve().parents[1]


def steps(heading, index=0):
    """A block of shell commands in the section with this heading."""
    text = (SOURCE / "docs/DEPLOYMENT.md").read_text(encoding="utf-8")
    section = text.split(f"# {heading}\n")[1].split("\n##")[0]
    return re.findall(r"^```sh\n(.*?)^```$", section, re.M | re.S)[index]


def run(*command, code=0, timeout=900, **options):
    """Checks the exit code and returns standard output and standard error together."""
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          timeout=timeout, check=False, **options)
    assert done.returncode == code, f"{command}: exit {done.returncode}\n{done.stdout[-6000:]}"
    return done.stdout
