"""A table with a column of each type that a lake has, or writes as text."""
# A column, two values as SQL, and its type in Arrow.
TYPES = [
    ("boolean", "true", "false", "bool"),
    ("smallint", "-32768", "1", "int32"),
    ("bigint", "9223372036854775807", "-1", "int64"),
    ("real", "0.1", "'-Infinity'", "float"),
    ("float8", "5e-324", "-1.5", "double"),
    ("numeric(9,2)", "-9999999.99", "0.5", "decimal128(9, 2)"),
    ("numeric(18,0)", "999999999999999999", "-1", "decimal128(18, 0)"),
    ("numeric(21,4)", "-1.5", "99999999999999999.9999", "decimal128(21, 4)"),
    ("numeric(38,10)", "-" + "9" * 28 + "." + "9" * 10, "1e-10", "decimal128(38, 10)"),
    ("numeric(3,-2)", "12300", "-100", "decimal128(5, 0)"),
    ("price", "1.25", "-2", "decimal128(6, 2)"),
    ("date", "'0001-01-01'", "'2026-01-31'", "date32[day]"),
    ("timestamp", "'1969-12-31 23:59:59.999999'", "'2026-01-31'", "timestamp[us]"),
    ("timestamp(3)", "'1900-01-01 00:00:00.5'", "'2026-01-31'", "timestamp[us]"),
    ("timestamptz", "'2026-01-31 10:00:00.000001+05:30'", "'1970-01-01Z'", "timestamp[us, tz=UTC]"),
    ("bytea", r"'\x00ff80'", "''", "binary"),
    ("text", "'é\"\n'", "''", "string"),
    ("int[]", "'{1,NULL,3}'", "'{}'", "list<element: int32>"),
    ("text[]", """'{"a,b","NULL",NULL,"\\""}'""", "'{\"\"}'", "list<element: string>"),
    ("numeric(5,1)[]", "'{1.5,-2}'", "'{NULL}'", "list<element: decimal128(5, 1)>"),
    ("date[]", "'{2026-01-31}'", "'{}'", "list<element: date32[day]>"),
]
TEXTS = [
    ("numeric", "1.25", "-1e40"),
    ("numeric(50,2)", "1.25", "-1e40"),
    ("jsonb", """'{"a": [1, null]}'""", """'"x"'"""),
    ("uuid", "'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'", "NULL"),
    ("time", "'13:51:30.5'", "'00:00'"),
    ("interval", "'-100 hours 3 seconds'", "'0'"),
    ("mood", "'sad'", "'glad'"),
    ("inet", "'10.0.0.1/8'", "'::1'"),
]


def create_types(files):
    columns = TYPES + TEXTS
    files.source("create domain price as numeric(6,2); create type mood as enum ('sad', 'glad');"
                 "create table t(id int primary key, "
                 + ", ".join(f"c{at} {each[0]}" for at, each in enumerate(columns)) + ")")

    def insert(first):
        files.source("insert into t values " + ", ".join(
            f"({first + row}, " + ", ".join((*each[1:3], "NULL")[row] for each in columns) + ")"
            for row in range(3)))
    return insert
