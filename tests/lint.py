#!/usr/bin/env python3
"""Runs clang-format and clang-tidy on C++ files, ruff on Python files, and mypy on the Python
files outside tests. Without arguments it checks the files that changed in the day up to HEAD's
commit, and uncommitted changes, except files whose only change is a path. If the commit in
tests/lint_passed.txt is later, it begins there. clang-tidy needs a release build, and is not
repeated on sources that have passed it."""
import argparse
import fcntl
import hashlib
import itertools
import json
import os
import re
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
BUILD = ROOT / "build/release"
PASSED = BUILD / "lint"
LAST_PASSED = Path("tests/lint_passed.txt")
DAY_SECONDS = 24 * 60 * 60
PATH = re.compile(r"(?:\.\.|\b(?:base|broker|cli|config|connect|connectors|docs|examples|tests"
                  r"|transforms))(?:/[\w.-]+)+|(?<=namespace )weir(?:::\w+)+")


def output_of(*command):
    return subprocess.check_output(command, text=True)


def changes_only_paths(patch):
    """Whether the diff of one file only moves it, or only changes the paths that it names."""
    lines = patch.partition("\n@@")[2].splitlines()[1:]
    removed, added = (sorted(PATH.sub("\0", line[1:]) for line in lines if line.startswith(sign))
                      for sign in "-+")
    return removed == added and all("\0" in line for line in added)


def changed_files():
    if not Path(".git").exists():
        return []
    since = int(output_of("git", "log", "-1", "--format=%ct")) - DAY_SECONDS
    # The first commit of a shallow clone seems to add every file, so it is never the change.
    base = (output_of("git", "rev-list", "-1", f"--before=@{since}", "HEAD") or
            output_of("git", "rev-list", "--max-parents=0", "HEAD")).split()[0]
    passed = LAST_PASSED.read_text().split()[-1] if LAST_PASSED.exists() else None
    if passed in output_of("git", "rev-list", f"{base}..HEAD").split():
        base = passed
    diff = ["git", "diff", "--no-ext-diff", "--no-color", "--find-renames", "--diff-filter=AMR"]
    sources = [base, "--", "*.cpp", "*.hpp", "*.c", "*.h", "*.py"]
    names = output_of(*diff, "-z", "--name-only", *sources).split("\0")[:-1]
    patches = re.split(r"^diff --git ", output_of(*diff, "-U0", *sources), flags=re.M)[1:]
    changed = [name for name, patch in zip(names, patches, strict=True)
               if not changes_only_paths(patch)]
    changed += output_of("git", "ls-files", "-z", "--others", "--exclude-standard").split("\0")
    return sorted(name for name in changed if os.path.isfile(name))


@cache
def files_in(path):
    """A source and all the files of the tree that it includes."""
    if not path.is_file():
        return frozenset()
    included = re.findall(r'^#include "(.*)"', path.read_text(), re.M)
    return frozenset({path}).union(*(files_in(ROOT / each) for each in included))


def narrowed(unit, wanted):
    """The smallest source of a unity group that has all the wanted files, or else the group."""
    sources = [each for each in files_in(unit)
               if each.suffix == ".cpp" and wanted <= files_in(each)]
    if not sources or unit.suffix != ".cxx":
        return unit
    return min(sources, key=lambda each: (each.stat().st_size, each))


def parser_flags(command):
    """Without GCC's warnings and precompiled headers, which clang cannot use."""
    words = shlex.split(command)
    return [word for before, word in itertools.pairwise(words)
            if word.startswith(("-D", "-I", "-isystem", "-std=", "-pthread"))
            or before == "-isystem"]


def tidy_commands(names):
    """Checks the build's unity groups, as few as contain all the files."""
    subprocess.run(["cmake", "--build", BUILD, "--target", "weir_lint_inputs"],
                   check=True, stdout=subprocess.DEVNULL)
    database = json.loads((BUILD / "compile_commands.json").read_text())
    units = {Path(each["file"]): each["command"] for each in database}
    left = {ROOT / name for name in names}
    while left:
        unit = max(units, key=lambda each: (
            sum(path.suffix == ".cpp" for path in files_in(each) & left),
            len(files_in(each) & left)))
        flags = parser_flags(units[unit])
        if not files_in(unit) & left:  # not part of this build, as the example plugin
            unit = min(left)
            language = "-xc" if unit.suffix in (".c", ".h") else "-std=c++23"
            flags = [language, f"-I{ROOT}", f"-I{BUILD}/generated"]
        else:
            unit = narrowed(unit, files_in(unit) & left)
        only = json.dumps([{"name": str(each)} for each in sorted(files_in(unit) & left)])
        left -= files_in(unit)
        yield ["clang-tidy-19", "--quiet", f"--load={BUILD}/tests/tidy/libweir_own_code.so",
               "--checks=weir-*", f"--line-filter={only}", unit, "--", *flags]


def commands(names):
    if cpp := [name for name in names if name.endswith((".cpp", ".hpp", ".c", ".h"))]:
        yield ["clang-format-19", "--dry-run", "-Werror", *cpp]
        yield from tidy_commands(cpp)
    if python := [name for name in names if name.endswith(".py")]:
        yield ["tests/python", "-m", "ruff", "check", "--no-cache", *python]
    if typed := [name for name in python if not name.startswith("tests/")]:
        yield ["tests/python", "-m", "mypy", "--strict", "--cache-dir=build/mypy", *typed]


def proof_of(command):
    """The file that records a successful clang-tidy with this command and these sources."""
    if command[0] != "clang-tidy-19":
        return None
    unit = next(each for each in command if isinstance(each, Path))
    inputs = [ROOT / ".clang-tidy", *sorted(ROOT.glob("tests/tidy/*.cpp")), *sorted(files_in(unit))]
    content = [repr(command).encode(), *(each.read_bytes() for each in inputs)]
    return PASSED / hashlib.sha256(b"\0".join(content)).hexdigest()


def passes(command):
    proof = proof_of(command)
    if proof and proof.exists():
        return True
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode != 0:
        print(done.stdout, flush=True)
    elif proof:
        proof.touch()
    return done.returncode == 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("files", nargs="*")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    options = parser.parse_args()
    names = [os.path.relpath(each, ROOT) for each in options.files]
    os.chdir(ROOT)
    os.environ["GLIBC_TUNABLES"] = "glibc.malloc.hugetlb=1"  # as in cmake/toolchain.cmake
    names = names or changed_files()
    PASSED.mkdir(parents=True, exist_ok=True)
    with open(PASSED / "lock", "wb") as lock, ThreadPoolExecutor(options.jobs) as pool:
        fcntl.flock(lock, fcntl.LOCK_EX)
        results = list(pool.map(passes, commands(names)))
    print(f"lint: {len(names)} files, {len(results)} checks, {results.count(False)} failed")
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
