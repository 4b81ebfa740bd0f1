"""Changes a stamp if a file has changed or disappeared since the last call. New files do not count,
because installing another package changes nothing that was compiled before.

Arguments: the stamp, the compiler, and the directories of the system headers.
"""
import hashlib
import json
import os
import sys
from collections.abc import Iterator
from pathlib import Path


def files_below(directories: list[str]) -> Iterator[str]:
    for top in directories:
        if not any(top.startswith(other + os.sep) for other in directories):
            for directory, _, names in os.walk(top):
                yield from (f"{directory}/{name}" for name in names)


def version_of(path: str) -> str:
    try:
        status = os.stat(path)
    except OSError:  # a dangling link
        return ""
    return f"{status.st_size} {status.st_mtime_ns}"


def main() -> None:
    stamp, compiler, directories = Path(sys.argv[1]), sys.argv[2], sys.argv[3:]
    listing = stamp.with_suffix(".json")
    found = {path: version_of(path) for path in (compiler, *files_below(directories))}
    known = json.loads(listing.read_text()) if listing.exists() else {}
    changed = [path for path, version in known.items() if found.get(path) != version]
    if changed:
        print(f"{changed[0]} has changed; everything is compiled again")
        # ccache ignores times and comments, and may miss a change of a macro or of the compiler.
        digest = hashlib.sha256(json.dumps(found, sort_keys=True).encode()).hexdigest()
        stamp.write_text(f"typedef int weir_system_{digest};\n")
    elif not known or not stamp.exists():
        stamp.touch()
    if found != known:
        partial = stamp.with_suffix(".part")
        partial.write_text(json.dumps(found))
        partial.replace(listing)


if __name__ == "__main__":
    main()
