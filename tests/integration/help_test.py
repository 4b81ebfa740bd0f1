"""Goal: every verb lists its options with defaults, and the man page and the completions agree
with it. Method: ask for help in all three ways, render the man page with groff, and press Tab in a
real bash and zsh on a pseudo-terminal."""
import os
import pty
import re
import select
import signal
import sys
import tempfile
from pathlib import Path

from deployment_steps import BUILD, SOURCE, run
from node import wait_for

WEIR = BUILD / "bin/weir"
# These verbs parse their arguments by hand. The help of the others comes from their parsers.
PARSERS = {"run": "pipeline/run.cpp", "check": "verbs/check.cpp", "broker": "broker.cpp",
           "plugins": "verbs/plugins.cpp", "tool": "tool.cpp"}
COMPLETIONS = {
    "che": "check", "--v": "--version", "help br": "help broker", "dlq re": "dlq replay",
    "dlq replay orders --dr": "dlq replay orders --dry-run", "dlq show --dr": "dlq show --dr",
    "tap --format p": "tap --format pretty", "tap --count sh": "tap --count sh",
    "tap 'a]*' --unc": "tap a]* --uncommitted", "tap --file sh": "tap --file shop.toml",
    "check --json sh": "check --json shop.toml", "tool kafka-top": "tool kafka-topics.sh",
    "tool kafka-topics.sh --i": "tool kafka-topics.sh --i"}


def pages(*verbs):
    text = run(WEIR, *verbs, "--help")
    assert text == run(WEIR, *verbs, "-h") == run(WEIR, "help", *verbs), verbs
    assert text.startswith(" ".join(["usage: weir", *verbs])), text
    assert max(map(len, text.splitlines())) <= 80, text
    yield " ".join(verbs), text
    for row in rows(text, "Verbs"):
        yield from pages(*verbs, row.split()[0])


def rows(text, title):
    section = text.partition(f"\n{title}:")[2].partition("\n\n")[0]
    return re.split(r"\n  (?=\S)", section)[1:]


def lists_options_with_defaults(helps):
    assert {"tap", "dlq replay", *PARSERS} <= set(helps), list(helps)
    for text in helps.values():
        for row in rows(text, "Options"):
            takes_value = re.match(r"(\S+, )*\S+(?<!,) \S", row)
            assert not takes_value or "(default:" in row or row.startswith("--install"), row
    for verb, file in PARSERS.items():
        parsed = re.findall(r'"(--[\w-]+)"', (SOURCE / "cli" / file).read_text(encoding="utf-8"))
        listed = {re.search(r"--[\w-]+", row)[0] for row in rows(helps[verb], "Options")}
        assert listed == {"--help", *parsed}, (verb, listed, parsed)
    assert re.fullmatch(r"weir \d+\.\d+\.\d+\n", run(WEIR, "--version"))
    assert run(WEIR, code=2) == helps[""]
    assert run(WEIR, "help", "tool", "--install") == helps["tool"]
    assert "did you mean 'check'?" in run(WEIR, "help", "chek", code=2)


def man_page_has_every_row(helps):
    assert run("groff", "-man", "-Tascii", "-ww", "-z", "weir.1") == ""
    page = " ".join(run("groff", "-man", "-Tascii", "-P-cbou", "weir.1").split())
    for text in helps.values():
        for row in rows(text, "Verbs") + rows(text, "Arguments") + rows(text, "Options"):
            assert " ".join(row.split()) in page, row


def completes(shell, setup):
    """`weir` is a shell function here, which prints the completed arguments."""
    child, terminal = pty.fork()
    if child == 0:
        os.execvpe(shell[0], shell, {"PATH": os.environ["PATH"], "HOME": os.getcwd(),
                                     "TERM": "vt100"})

    def enter(line):
        os.write(terminal, line.encode() + b"\n")
        screen = bytearray()

        def result():
            if select.select([terminal], [], [], 0)[0]:
                screen.extend(os.read(terminal, 4096))
            return re.search(rb"<<([^$]*)>>.*ready>", bytes(screen), re.S)
        wait_for(result, 60, (shell[0], line, screen))
        return result()[1].decode()
    try:
        enter(f'PS1="ready>"; {setup}; weir() {{ echo "<<$*>>"; }}; weir')
        for typed, expected in COMPLETIONS.items():
            completed = enter(f"weir {typed}\t")
            assert completed == expected, (shell[0], typed, completed)
    finally:
        os.kill(child, signal.SIGKILL)
        os.waitpid(child, 0)
        os.close(terminal)


def main():
    with tempfile.TemporaryDirectory(prefix="weir-help.") as directory:
        os.chdir(directory)
        helps = dict(pages())
        lists_options_with_defaults(helps)
        run(sys.executable, SOURCE / "packaging/manual.py", WEIR, ".")
        man_page_has_every_row(helps)
        Path("shop.toml").touch()
        Path("weir.zsh").rename("_weir")
        completes(["bash", "--norc"], ". ./weir.bash")
        completes(["zsh", "-f"], "fpath=($PWD $fpath); autoload compinit; compinit -u -D")
    print(f"{len(helps)} help pages, the man page, bash and zsh")


main()
