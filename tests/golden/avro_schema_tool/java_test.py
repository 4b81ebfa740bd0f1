#!/usr/bin/env tests/python
"""Goal: Weir accepts, prints and compares schemas as Apache Avro's Java library does.
Method: the library judges random pairs. The first of them must equal the recorded file, and the
test program must pass on all of them. Usage: java_test.py TEST_PROGRAM [--write]"""
import os
import pathlib
import subprocess
import sys
import tempfile

import schema_pairs

HERE = pathlib.Path(__file__).resolve().parent
RECORDED = HERE.parent / "data" / "avro_schema_pairs.jsonl"
RECORDED_PAIRS = 300
PAIRS = 20_000


def main():
    jars = subprocess.run([HERE.parents[1] / "peers" / "jars.sh", "avro"], stdout=subprocess.PIPE,
                          text=True, check=False)
    if jars.returncode != 0:
        sys.exit(jars.returncode)
    judged = subprocess.run(["java", "-XX:TieredStopAtLevel=1", "-cp", jars.stdout.strip() + "/*",
                             HERE / "SchemaJudge.java"], input=schema_pairs.lines(PAIRS).encode(),
                            stdout=subprocess.PIPE, check=True, timeout=300).stdout
    lines = judged.splitlines(keepends=True)
    assert len(lines) == PAIRS
    sample = b"".join(lines[:RECORDED_PAIRS])
    if "--write" in sys.argv:
        RECORDED.write_bytes(sample)
    assert sample == RECORDED.read_bytes(), f"{RECORDED} is outdated; run with --write"
    with tempfile.NamedTemporaryFile(prefix="weir-schema-pairs.") as file:
        file.write(judged)
        file.flush()
        subprocess.run([sys.argv[1]], env=os.environ | {"WEIR_SCHEMA_PAIRS": file.name}, check=True)


if __name__ == "__main__":
    main()
