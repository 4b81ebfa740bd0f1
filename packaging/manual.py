"""Generates the man page and the bash and zsh completions from the program's own --help.

Usage: manual.py PROGRAM DIRECTORY. cli/help.hpp describes the layout that is read here."""
import re
import shlex
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).parent
ROW = re.compile(r"^  (\S+(?: \S+)*)(.*(?:\n   .*)*)", re.M)


@dataclass
class Page:
    words: list[str]  # ["weir", "dlq", "show"]
    usage: str
    text: str
    sections: dict[str, dict[str, str]]  # title -> term -> description

    def rows(self, title: str) -> dict[str, str]:
        return self.sections.get(title, {})


def output_of(*command: str) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout


def read_pages(program: str, *verbs: str) -> Iterator[Page]:
    """The page of a verb, followed by the pages of its own verbs."""
    usage, text, *blocks = output_of(program, *verbs, "--help").split("\n\n")
    sections = {block.partition(":")[0]: {term: " ".join(description.split())
                                          for term, description in ROW.findall(block)}
                for block in blocks}
    page = Page(["weir", *verbs], usage.removeprefix("usage: "), " ".join(text.split()), sections)
    yield page
    for verb in page.rows("Verbs"):
        yield from read_pages(program, *verbs, verb)


def roff(text: str) -> str:
    text = text.replace("\\", r"\e").replace("-", r"\-").replace("'", r"\(aq")
    return r"\&" + re.sub(r"`(.*?)`", r"\\fB\1\\fR", text)


def manual(pages: list[Page]) -> str:
    lines = []
    for page in pages:
        if page is not pages[0]:
            lines += [f".SS {roff(page.usage)}"]
        lines += [roff(page.text)]
        for title, rows in page.sections.items():
            note = " (environment)" if title == "Environment" else ""
            for term, text in rows.items():
                if page is pages[0] or "--help" not in term:
                    lines += [".TP", rf"\fB{roff(term)}\fR{note}", roff(text)]
        if page is pages[0]:
            lines += [".SH VERBS"]
    return "\n".join(lines)


def candidates(value: str, text: str, root: Page) -> str:
    """The completions of a value: words, or the marker FILE or DIR."""
    if value == "VERB":
        return " ".join(root.rows("Verbs"))
    if text.startswith("One of "):
        return text.removeprefix("One of ").replace(",", "")
    if value.startswith(("FILE", "DIR")):
        return value.partition("|")[0]
    return value.replace("|", " ") if value.islower() else ""


def completion_table(pages: list[Page]) -> str:
    """The body of an associative array, valid in bash and zsh. The key `weir/tap` has the verb's
    arguments, `weir/tap:` its options, and `weir/tap:--format` the values of that option."""
    table = {}
    for page in pages:
        key = "/".join(page.words)
        arguments = [candidates(*row, pages[0]) for row in page.rows("Arguments").items()]
        table[key] = " ".join([*page.rows("Verbs"), *arguments])
        options = []
        for term, text in page.rows("Options").items():
            names = term.replace(",", "").split()
            if not names[-1].startswith("-"):
                values = candidates(names.pop(), text, pages[0])
                table.update({f"{key}:{name}": values for name in names})
            options += names
        table[f"{key}:"] = " ".join(options)
    return "\n".join(f"    [{key}]={shlex.quote(words)}" for key, words in table.items())


def main(program: str, directory: str) -> None:
    pages = list(read_pages(program))
    parts = {"VERSION": output_of(program, "--version").strip(), "MANUAL": manual(pages),
             "TABLE": completion_table(pages)}
    for name in ("weir.1", "weir.bash", "weir.zsh"):
        template = (HERE / f"{name}.in").read_text(encoding="utf-8")
        text = re.sub(r"@([A-Z]+)@", lambda found: parts[found[1]], template)
        Path(directory, name).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
