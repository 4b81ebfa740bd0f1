"""Goal: no expression from PostgreSQL's own regression tests has another value in Weir.
Method: takes the select lists without FROM and the inserted literals from the tests of types and
functions, and evaluates each on both sides. Weir may refuse an expression.

sql_regression.py DIRECTORY [--refused]; DIRECTORY is src/test/regress/sql of PostgreSQL 15."""
import json
import re
import sys
from collections import Counter
from decimal import Decimal
from pathlib import Path

from sql_differential_test import ours, postgres_results

FILES = """arrays boolean case char date expressions float4 float8 horology inet int2 int4 int8
interval json json_encoding jsonb numeric numerology regex strings text time timestamp timestamptz
unicode uuid varchar""".split()
TOKEN = re.compile(r"""--.*|^\\.*|/\*(?s:.*?)\*/|[eE]'(?:\\.|''|[^'\\])*'|'(?:''|[^'])*'"""
                   r"""|"[^"]*"|(\$\w*\$)(?s:.*?)\1|\w+|\s+|.""", re.M)
READS_CLOCK = re.compile(r"\b(now|today|tomorrow|yesterday|current_\w+|localtime\w*)\b", re.I)
ALIAS = re.compile(r'(\sas\s+(\w+|"[^"]*"|U&.*)|(?<=\)) "[^"]*")$', re.I)
# These tables are named after the type of their only column.
INSERT = re.compile(r"INSERT INTO (\w+)_TBL ?(?:\(f1\))? VALUES \(('[^'\n\t]*')\)", re.I)


def expressions_in(script):
    yield from (f"{text}::{name}" for name, text in INSERT.findall(script))
    items, depth, reads_table = [""], 0, False
    for token in (each.group() for each in TOKEN.finditer(script)):
        depth += (token in "([") - (token in ")]")
        if token == ";":
            first, is_select = re.subn(r"(?i)^\s*select\b", "", items[0])
            if is_select and not reads_table:
                for each in first, *items[1:]:
                    yield ALIAS.sub("", each.strip())
            items, depth, reads_table = [""], 0, False
        elif token == "," and depth == 0:
            items.append("")
        elif not token.startswith(("--", "/*", "\\")):
            reads_table |= depth == 0 and token.lower() == "from"
            items[-1] += re.sub(r"[\n\t]", " ", token)


def is_same_json(left, right):
    try:
        return json.loads(left, parse_float=Decimal) == json.loads(right, parse_float=Decimal)
    except ValueError:
        return False


def verdict_of(expression, left, right):
    if left[0] in "?!":
        return "fail in both" if right[0] in "?!" else "are refused"
    if left == right:
        return "are equal"
    if re.search("json(?!b)", expression) and is_same_json(left[2:], right[2:]):
        return "are the same json value in jsonb's spelling"
    return "differ"


def main():
    scripts = (Path(sys.argv[1], f"{name}.sql").read_text("utf-8") for name in FILES)
    expressions = sorted({item for each in scripts for item in expressions_in(each)
                          if not READS_CLOCK.search(item)})
    expected = postgres_results([f"SELECT ({each})::text" for each in expressions])
    counts = Counter()
    for expression, left, right in zip(expressions, ours(expressions), expected, strict=True):
        verdict = verdict_of(expression, left, right)
        counts[verdict] += 1
        if verdict == "differ" or (verdict == "are refused" and "--refused" in sys.argv):
            print(f"{expression[:200]}\n    Weir      {left[:150]}\n    Postgres  {right[:150]}")
    print(f"{len(expressions)} expressions")
    for verdict, count in counts.most_common():
        print(f"{count:6} {verdict}")
    assert not counts["differ"]


main()
