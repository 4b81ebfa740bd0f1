"""Sample values of Postgres's types, as text."""
from postgres_random_changes import quoted

MOOD = "create type mood as enum ('sad', 'so so', 'happy');"
OWN_TYPES = MOOD + """create domain short as varchar(5); create type pair as (n int, s text);
    create extension hstore;"""
TEXTS = ["", "a\tb\nc\r\\N \\. 'q' \"d\" {x,y}", "NULL", "\\N", " Ä☃😀 ", "$1 %s \x01"]
# Debezium's encoding preserves these.
COMMON = {
    "boolean": ["t", "f"],
    "smallint": ["-32768", "32767"],
    "integer": ["-2147483648", "2147483647"],
    "bigint": ["-9223372036854775808", "9223372036854775807"],
    "real": ["1.1", "-3.4028235e38"],
    "double precision": ["0.30000000000000004", "1.7976931348623157e308"],
    "numeric": ["123456789012345678901234567890.123456789", "-0.001", "0"],
    "numeric(12,3)": ["19.990", "-0.001", "0"],
    "text": TEXTS,
    "varchar(3)": ["abc", "äö"],
    "char(4)": ["abcd"],
    "bytea": ["\\x", "\\x00ff5c0a"],
    "uuid": ["a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"],
    "date": ["2024-02-03", "1969-12-31", "0001-01-01"],
    "time": ["00:00", "23:59:59.999999"],
    "time(3)": ["12:00:00.123"],
    "timestamp": ["2024-02-03 04:05:06.123456", "1969-12-31 23:59:59.999999"],
    "timestamp(3)": ["1950-02-03 04:05:06.123"],
    "timestamptz": ["2024-02-03 04:05:06.123456+05:30"],
    "timetz": ["04:05:06+00"],
    "interval": ["01:02:03.000004", "-00:00:01"],
    "json": ['{"a": [1, null]}'],
    "jsonb": ['{"a": 1.50, "b": "\\"\\n"}', '"text"', "null", "[]", "12345678901234567890123"],
    "xml": ["<a>b</a>"],
    "inet": ["192.0.2.1/24"],
    "cidr": ["2001:db8::/32"],
    "macaddr": ["08:00:2b:01:02:03"],
    "int4range": ["[1,5)", "empty"],
    "mood": ["so so", "sad"],
    "integer[]": ["{}", "{1,NULL,3}"],
    "text[]": ['{"a,b","",NULL,"NULL","q\\"\\\\"," "}'],
    "numeric(6,2)[]": ["{1.50,NULL}"],
    "date[]": ["{2024-02-03}"],
    "uuid[]": ["{a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11}"],
}
# Debezium's encoding preserves these if the target's column has the type.
TYPED = {
    "bit(1)": ["1", "0"], "bit(10)": ["0010000001"], "money": ["-12.34"], "point": ["(1.5,-2)"],
    "hstore": ['a=>1, "b c"=>NULL'], "oid": ["4294967295"], "mood[]": ['{sad,"so so"}'],
    "short": ["abcde"], "real": ["NaN", "-Infinity"], "timestamp": ["infinity", "-infinity"],
    "timestamptz": ["infinity"], "bytea[]": ['{"\\\\x00ff",NULL}'], "jsonb[]": ['{"[1, 2]"}'],
}
EXACT = {
    "double precision": ["-0", "NaN", "5e-324"], "numeric": ["NaN", "1.500"],
    "text": ["__debezium_unavailable_value"], "char(4)": ["a", ""], '"char"': ["x"], "name": ["n"],
    "date": ["infinity", "0044-03-15 BC", "5874897-12-31"], "time": ["24:00"],
    "timestamptz": ["0044-03-15 12:00+00 BC"], "timetz": ["04:05:06.7-08:30"],
    "interval": ["1 mon", "-1 year +2 days -00:00:03", "-1 day -01:00"],
    "interval day to minute": ["3 days 04:05"], "json": ['{ "b":1,  "b":1e2 }', '"\\u00e4"'],
    "varbit(9)": ["", "0001"], "macaddr8": ["08:00:2b:01:02:03:04:05"], "pg_lsn": ["16/B374D848"],
    "line": ["{1,2,3}"], "lseg": ["[(0,0),(1,1)]"], "box": ["(1,1),(0,0)"], "circle": ["<(0,0),2>"],
    "path": ["[(0,0),(1,1)]"], "polygon": ["((0,0),(1,1),(1,0))"], "jsonpath": ["$.a[*]"],
    "box[]": ["{(1,1),(0,0);(3,3),(2,2)}"], "tsvector": ["a:1 b:2A"], "tsquery": ["a & !b"],
    "numrange": ["(1.50,)"], "tstzrange": ["[2024-02-03 00:00+01,infinity)"],
    "integer[]": ["[0:1]={1,2}", "{{1,2},{3,4}}"], "char(2)[]": ["{ab,c}"], "bit(2)[]": ["{01}"],
    "boolean[]": ["{t,NULL}"], "pair": ['(1,"a,b")', "(,)"], "pair[]": ['{"(1,x)"}'],
    "short[]": ["{ab}"],
}


def identifier(name):
    return '"' + name.replace('"', '""') + '"'


class Samples:
    """A table with a column for each type, named like the type."""

    def __init__(self, name, *groups):
        self.name, self.values = name, {}
        for group in groups:
            for kind, values in group.items():
                self.values.setdefault(kind, ["null"]).extend(map(quoted, values))
        self.names = {kind: identifier(kind) for kind in self.values}

    def create(self, key="primary key"):
        columns = ", ".join(f"{name} {kind}" for kind, name in self.names.items())
        return f"create table {self.name}(id int {key}, {columns});"

    def row(self, number):
        return ", ".join(each[number % len(each)] for each in self.values.values())

    def insert(self, first, count=8):
        rows = ", ".join(f"({n}, {self.row(n)})" for n in range(first, first + count))
        return f"insert into {self.name} values {rows};"

    def update(self, number, where):
        return (f"update {self.name} set ({', '.join(self.names.values())}) = "
                f"({self.row(number)}) where {where};")

    def compare(self, sync):
        """Compares column by column, in the source's type, so that a failure names the type."""
        sync.expect_same(f"select id from {self.name}")
        wrong = {}
        for kind, name in self.names.items():
            query = f"select id, format('%L', {name}::{kind}) from {self.name} order by 1, 2"
            for wanted, found in zip(sync.source(query), sync.target(query)):
                if found != wanted:
                    wrong[kind] = f"{found} instead of {wanted}"
        assert not wrong, wrong

    def exercise(self, sync):
        """Covers the first load, a small batch and a large one, which are written differently."""
        self.compare(sync)
        for changes in (self.update(2, "id < 8") + self.insert(10),
                        self.insert(100, 600) + f"delete from {self.name} where id < 18"):
            sync.source(changes)
            self.compare(sync)
