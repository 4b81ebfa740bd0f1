#!/usr/bin/env tests/python
"""Goal: the converter `avro` writes Java's schemas and bytes, and agrees with fastavro.
Method: recorded output of Apicurio's AvroData; random values in both directions.
Usage: codec_test.py CONVERT_PROGRAM [--write]"""
import io
import json
import os
import pathlib
import random
import subprocess
import sys

import connect_cases
import random_avro

HERE = pathlib.Path(__file__).resolve().parent
RECORDED = HERE.parent / "data" / "avro_values.jsonl"
FULL = os.environ.get("WEIR_FULL") == "1"


def peer(script, *arguments):
    found = subprocess.run([HERE.parents[1] / "peers" / script, *arguments], text=True,
                           stdout=subprocess.PIPE, check=False)
    if found.returncode != 0:
        sys.exit(found.returncode)
    return found.stdout.strip()


def output_of(command, cases):
    lines = "".join(json.dumps(each) + "\n" for each in cases).encode()
    return subprocess.run(command, input=lines, stdout=subprocess.PIPE, check=True).stdout


def converted(cases):
    answers = [json.loads(each) for each in output_of([sys.argv[1]], cases).splitlines()]
    for case, answer in zip(cases, answers, strict=True):
        assert isinstance(answer, dict), (answer, case)
    return answers


def java_output():
    folders = [peer("kafka.sh") + "/libs", peer("jars.sh", "avro"), peer("jars.sh", "apicurio")]
    path = ":".join(each + "/*" for each in folders)
    return output_of(["java", "-XX:TieredStopAtLevel=1", "-cp", path, HERE / "ConnectToAvro.java"],
                     connect_cases.cases())


def schemas_and_bytes_equal_those_of_java():
    cases = connect_cases.cases()
    recorded = [json.loads(each) for each in RECORDED.read_bytes().splitlines()]
    for case, java, written, rewritten in zip(cases, recorded, converted(cases),
                                              converted(recorded), strict=True):
        for part in ("avro", "hex"):
            assert written[part] == java[part], f"\nWeir {written[part]}\nJava {java[part]}"
            # With the metadata, reading restores the whole Connect schema.
            assert "bare" in case or rewritten[part] == java[part], (rewritten[part], java[part])
    print(f"{len(cases)} cases equal Java's")


def values_agree_with_fastavro():
    import fastavro

    def read(case):
        source = io.BytesIO(bytes.fromhex(case["hex"]))
        value = fastavro.schemaless_reader(source, json.loads(case["avro"]), None)
        assert not source.read(), case
        return value

    random.seed(1)
    cases = []
    for _ in range(20_000 if FULL else 1000):
        schema, make = random_avro.record(0)
        value, wanted = make()
        out = io.BytesIO()
        fastavro.schemaless_writer(out, schema, value)
        cases.append({"avro": json.dumps(schema), "hex": out.getvalue().hex(), "wanted": wanted})
    for case, answer in zip(cases, converted(cases), strict=True):
        assert json.loads(answer["json"]) == case["wanted"], (case, answer)
        assert read(answer) == read(case), (case, answer)
    print(f"{len(cases)} values agree with fastavro")


def main():
    if "--write" in sys.argv:
        RECORDED.write_bytes(java_output())
    values_agree_with_fastavro()
    schemas_and_bytes_equal_those_of_java()
    if FULL:
        assert java_output() == RECORDED.read_bytes(), f"{RECORDED} is outdated; run with --write"


if __name__ == "__main__":
    main()
