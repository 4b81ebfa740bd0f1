"""The output of Apache Kafka's tools, recorded in tests/golden/data/tools so that the default run
can compare with it without a JVM. With --full, Kafka's tools run and must match the recording too.
WEIR_FULL=1 WEIR_RECORD=1 writes a test's recording anew."""
import json
import os
import re
from pathlib import Path

from tier import FULL

FOLDER = Path(__file__).resolve().parents[1] / "golden/data/tools"
# What differs between two runs.
MASKS = ((r"127\.0\.0\.1:\d+", "HOST"),
         (r"/[^\s,]*/weir-[\w-]+\.\w{8}", "DIRECTORY"),
         (r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "UUID"),
         (r"\b(?!1700000000)\d{13}\b", "TIME"))


class Recording:
    def __init__(self, name, masks=()):
        self.path = FOLDER / f"{name}.json"
        self.masks = (*masks, *MASKS)
        self.is_written = FULL and os.environ.get("WEIR_RECORD") == "1"
        self.calls = [] if self.is_written else json.loads(self.path.read_text("utf-8"))

    def masked(self, text):
        for pattern, placeholder in self.masks:
            text = re.sub(pattern, placeholder, text, flags=re.M)
        return text

    def check(self, command, code, out, err):
        """Compares a call with the next recorded one."""
        found = {"command": self.masked(command), "code": code,
                 "out": self.masked(out).split("\n"), "err": self.masked(err).splitlines()}
        if self.is_written:
            self.calls.append(found)
            return
        assert self.calls, f"{command} is not in {self.path.name}"
        expected = self.calls.pop(0)
        for part, value in expected.items():
            assert found[part] == value, (f"{command}: {part} differs from {self.path.name}\n"
                                          f"  recorded {value!r}\n  found    {found[part]!r}")

    def finish(self):
        if self.is_written:
            self.path.write_text(json.dumps(self.calls, indent=1, ensure_ascii=False) + "\n",
                                 "utf-8")
        else:
            assert not self.calls, f"not run: {self.calls[0]['command']}"
