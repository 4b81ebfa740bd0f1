#!/usr/bin/env python3
"""Corrects the links of the docs in PREFIX/share/doc/weir. A link to another file of the repository
points to its installed copy; without one, it becomes plain text that names the file."""
import posixpath
import re
import sys
from pathlib import Path

DOCS = Path(__file__).resolve().parent.parent / "docs"
LINK = re.compile(r"\[([^\]]*)\]\(\.\./([^)#]*)(#[^)]*)?\)")


def relink(text: str, share: Path) -> str:
    def replace(link: re.Match[str]) -> str:
        label, path, anchor = link.groups("")
        if (share / "weir" / path).exists():
            return f"[{label}](../../weir/{path}{anchor})"
        if label.strip("`") in (path, posixpath.dirname(path)):
            return f"`{path}` (in the source tree)"
        return f"{label} (`{path}` in the source tree)"
    return LINK.sub(replace, text)


def main() -> None:
    share = Path(sys.argv[1]) / "share"
    folder = share / "doc/weir"
    for page in DOCS.glob("*.md"):
        text = relink(page.read_text(encoding="utf-8"), share)
        (folder / page.name).write_text(text, encoding="utf-8")


main()
