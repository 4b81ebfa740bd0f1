"""Goal: an expression of SQL is the same in our engine and in PostgreSQL.
Method: random expressions over all functions that we have; both evaluate them, and the texts are
compared. Where one fails the other has to fail, too. What differs on purpose is in MEANT.
Values are columns on both sides, so that neither side folds constants and hides an error. Our
engine also evaluates each expression over constants, which must give the same value.

sql_differential_test.py [COUNT [SEED]]; --only NAME: expressions with that function."""
import os
import re
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../integration"))
from postgres_server import Postgres
from sql_expressions import Maker, with_columns, with_constants

EVALUATE = os.environ["WEIR_SQL_EVALUATE"]
COUNT, SEED = 20000, 1
SHOWN = 25
# A pattern for "EXPRESSION => OUR RESULT", and why PostgreSQL differs.
MEANT = [
    (r"right.\(.*'-2147483648'", "Postgres negates the least integer"),
    (r"age.\(.* => ! cannot subtract infinite", "Postgres 15 takes infinity for a date"),
    (r" => ! requested length too large", "our limit for a text is 256 MiB"),
    (r"make_interval.\(.* => ! interval out of range", "Postgres 15 wraps around"),
    (r"to_char.\(.*integer.*'9V99'", "Postgres 15 wraps an integer around"),
    (r"factorial.\(.* => ! value overflows", "our largest argument is 2000"),
    (r"(pow(er)?.\('1e10'::numeric,|'1e10'::numeric \^) '-?\d\.5.* => = ",
     "decimal places of a fractional power of ten: both sides estimate their number"),
]
ATTEMPT = """
CREATE FUNCTION attempt(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE found text;
BEGIN
  EXECUTE query INTO found;
  RETURN coalesce('= ' || found, 'null');
EXCEPTION
  WHEN syntax_error OR undefined_function OR ambiguous_function THEN RETURN '? ' || SQLERRM;
  WHEN OTHERS THEN RETURN '! ' || SQLERRM;
END $$
"""


def ours(expressions):
    done = subprocess.run([EVALUATE], input=("\n".join(expressions) + "\n").encode(),
                          capture_output=True, timeout=300, check=True)
    return done.stdout.decode(errors="backslashreplace").split("\n")[:-1]


def query_of(expression):
    """OFFSET 0 keeps the planner from replacing the columns with their values."""
    text, *values = with_columns(expression)
    columns = ", ".join(f"{value} AS c{index}" for index, value in enumerate(values))
    return f"SELECT ({text})::text FROM (SELECT {columns} OFFSET 0) AS t"


def postgres_results(queries):
    server = Postgres().start()
    try:
        server.sql(ATTEMPT)
        rows = []
        session = server.connect()
        with session.cursor() as cursor:
            cursor.execute("SELECT attempt(e) FROM unnest(%s) WITH ORDINALITY AS t(e, n) "
                           "ORDER BY n", (queries,))
            rows = [row[0].replace("\n", " ") for row in cursor.fetchall()]
        session.close()
        return rows
    finally:
        server.close()


def is_same(left, right):
    """Both give the same value, or both fail at run time. Neither may reject the expression."""
    if left.startswith("? "):
        return False
    return left == right or left[:2] == right[:2] == "! "


def is_folded_same(folded, over_columns):
    """Folding may skip an argument that fails, and it checks patterns that are never reached."""
    if folded.startswith("? invalid regular expression"):
        return True
    return folded == over_columns or over_columns.startswith("! ")


def main():
    arguments = sys.argv[1:]
    only = arguments.pop(arguments.index("--only") + 1) if "--only" in arguments else ""
    numbers = [int(each) for each in arguments if each.isdigit()]
    count = numbers[0] if numbers else COUNT
    signatures = subprocess.run([EVALUATE, "--functions"], capture_output=True, text=True,
                                check=True).stdout.splitlines()
    maker = Maker(numbers[1] if len(numbers) > 1 else SEED, signatures)
    if only:
        maker.all = [row for row in maker.all if row[0] == only]
    expressions = [maker.next() for _ in range(count)]
    found = ours(["\t".join(with_columns(each)) for each in expressions])
    expected = postgres_results([query_of(each) for each in expressions])
    expressions = [with_constants(each) for each in expressions]
    different = []
    for expression, left, folded, right in zip(expressions, found, ours(expressions), expected,
                                               strict=True):
        if not is_folded_same(folded, left):
            different.append((expression, f"{folded} (over constants)", right))
        elif not is_same(left, right):
            case = f"{expression} => {left[:200]}"
            if not any(re.search(each, case) for each, _ in MEANT):
                different.append((expression, left, right))
    values = sum(not each.startswith("! ") for each in expected)
    print(f"{count} expressions, {values} with a value: {len(different)} differ")
    kinds = {}
    for expression, left, right in sorted(different, key=lambda each: len(each[0])):
        function = re.search(r"^\W*(\w+).?\(| ([^\w\s(')]+) ", expression)
        kind = left if left.startswith("! ") else function and function.group()
        kinds.setdefault(kind, (expression, left, right))
    for expression, left, right in list(kinds.values())[:SHOWN]:
        print(f"  {expression}")
        for who, text in ("Weir    ", left), ("Postgres", right):
            print(f"    {who}  {text[:150]}{f'... {len(text)} characters' if text[150:] else ''}")
    assert values > count / 4, "too few have a value"
    assert not different


if __name__ == "__main__":
    main()
