"""Random expressions of SQL: calls of every function that our engine has, over values at the edges
of their types. The same seed makes the same expressions."""
import random
import re

LITERALS = {
    "boolean": ["true", "false"],
    "smallint": ["0", "1", "-1", "7", "32767", "-32768"],
    "integer": ["0", "1", "-1", "3", "10", "-17", "100000", "2147483647", "-2147483648"],
    "bigint": ["0", "1", "-1", "12", "4294967296", "9223372036854775807", "-9223372036854775808"],
    "numeric": ["0", "1", "-1", "0.5", "-2.50", "3.14159", "1e10", "100", "99999999999999999999.99",
                "-0.000001", "12345678901234567890123456789012345678901234567890", "NaN",
                "Infinity", "-Infinity"],
    "real": ["0", "1", "-1.5", "3.25", "1e10", "-1e-10", "NaN", "Infinity", "-Infinity"],
    "double precision": ["0", "1", "-1", "0.1", "-2.5", "1e100", "1e-100", "123456789.125", "NaN",
                         "Infinity", "-Infinity", "-0"],
    "text": ["", "a", "abc", "ABC def", "  padded  ", "Ünï côde ß", "日本語", "1", "12.5", "%_%",
             "a.b.c", "x=1 y=2", "it''s", "a,b,,c", "0001", "\\", "Hello World", "{1,2}"],
    "bytea": ["", "\\x00", "\\x61626364", "\\xff00fe"],
    "uuid": ["00000000-0000-0000-0000-000000000000", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"],
    "date": ["2000-01-01", "1970-01-01", "2024-02-29", "1969-12-31", "0044-03-15 BC", "9999-12-31",
             "2026-12-23", "infinity", "-infinity"],
    "time without time zone": ["00:00:00", "23:59:59.999999", "12:34:56.789", "24:00:00"],
    "timestamp without time zone": [
        "2000-01-01 00:00:00", "1970-01-01 00:00:00", "2024-02-29 12:34:56.123456",
        "1969-12-31 23:59:59.999999", "0001-01-01 00:00:00", "9999-12-31 23:59:59", "infinity",
        "-infinity"],
    "timestamp with time zone": [
        "2000-01-01 00:00:00+00", "2024-03-31 01:30:00+00", "2024-10-27 01:30:00+02",
        "1969-12-31 23:59:59.999999+00", "2026-12-23 08:00:00-08", "infinity", "-infinity",
        "20260102T030405Z", "2026-07-02 03:04:05.123456789 PST", "10/Oct/2000:13:55:36 -0700"],
    "interval": ["0", "1 hour", "-1 day", "1 month", "1 year 2 mons 3 days 04:05:06.789",
                 "-13 months 40 days", "36:00:00", "0.000001 seconds"],
    "inet": ["10.1.2.3", "10.1.2.3/8", "192.168.0.0/16", "0.0.0.0/0", "::1", "::ffff:1.2.3.4/120",
             "2001:db8::1/32"],
    "cidr": ["10", "10.1.2.0/24", "192.168/16", "::/0", "2001:db8::/32"],
    "jsonb": ["null", "1", "1.50", "true", '"text"', "[]", "{}", '[1,"a",null,{"b":2}]',
              '{"a":1,"b":{"c":[1,2,3]},"ü":"x"}'],
}
# Arguments that mean something to one function only: by its name and their place.
ZONES = ["UTC", "Europe/Berlin", "America/New_York", "Asia/Kolkata", "Australia/Sydney", "+02:00",
         "-08", "no such zone", "utc", "CET", "PDT", "aest", "asia/hong_kong"]
FIELDS = ["year", "month", "day", "hour", "minute", "second", "milliseconds", "microseconds",
          "epoch", "dow", "isodow", "doy", "week", "isoyear", "quarter", "decade", "century",
          "millennium"]
MOMENTS = ["YYYY-MM-DD HH24:MI:SS.US", "YYYYMMDD\"T\"HH24MISS.MS", "Dy, DD Mon YYYY HH12:MI:SS AM",
           "FMDay FMMonth FMDD, YYYY", "IYYY-IW-ID", "DDD Q YY", "MONTH|Month|month|MON|mon",
           "HH:MI pm", "SSSS WW J", "FMHH24:FMMI", "DDth", "Mm Hh24 TZ OF", "TMDay FF2 CC RM"]
DURATIONS = ["HH24:MI:SS.MS", "YYYY-MM-DD", "FMDD \"days\" HH12 AM", "SSSS", "Month"]
NUMBERS = ["999.99", "FM999990.00", "000", "9,999,999.9", "S999", "999MI", "FM9999", "999PR",
           "0000.0", "SG99.9", "FM999.99", "FM9G990D09%", "L9,999.99", "99.9S", "FM999th",
           "9V99", "PL99"]
AMOUNTS = ["12", "-1,234.50", "$7.5", "12.34-", "<5>", " 1 2", "none"]
PATTERNS = ["a", "^a", "[a-c]+", "(b)(c)?", "x=(\\d)", "\\s+", "", ".", "O$", "(unclosed", "ü|Ü",
            "l*", "a|ab|abc", "(?i)b", "\\x61"]
FLAGS = ["", "g", "i", "gi", "n", "x"]
PATHS = ["{a}", "{b,c,0}", "{1}", "{}", "{b,c,-1}", "{3,b}"]
READABLE = ["YYYY-MM-DD HH24:MI:SS", "DD/Mon/YYYY:HH24:MI:SS", "YYYYMMDDHH24MISS", "YYYY-MM-DD",
            "Mon DD YYYY HH12:MI AM", "MM/DD/YY", "YYYY-DDD", "yyyy-MM-dd HH:mm:ss", "IYYY-IW-ID",
            "YYYY-MM-DD HH24:MI:SS.FF2TZH"]
TIMES = ["2026-12-23 08:05:09", "10/Oct/2000:13:55:36", "20240229123456", "Dec 23 2026 11:05 PM",
         "12/31/99", "2024-060", "2026-02-30", "no date", "2026-12-23 08:05:09.125-08",
         "99999999999-01-01"]
ARGUMENTS = {
    ("~", 1): PATTERNS, ("!~", 1): PATTERNS, ("~*", 1): PATTERNS, ("!~*", 1): PATTERNS,
    ("regexp_replace", 1): PATTERNS, ("regexp_replace", 3): FLAGS, ("regexp_match", 1): PATTERNS,
    ("regexp_match", 2): FLAGS, ("regexp_split_to_array", 1): PATTERNS,
    ("regexp_split_to_array", 2): FLAGS, ("regexp_like", 1): PATTERNS,
    ("regexp_instr", 1): PATTERNS, ("regexp_instr", 5): FLAGS, ("regexp_substr", 4): FLAGS,
    ("regexp_count", 3): FLAGS, ("regexp_replace", 5): FLAGS, ("to_number", 0): AMOUNTS,
    ("to_number", 1): NUMBERS, ("make_timestamptz", 6): ZONES,
    ("similar_to_escape", 1): ["", "#", "ab"],
    ("regexp_count", 1): PATTERNS, ("#>", 1): PATHS, ("#>>", 1): PATHS,
    ("->", 1): ["a", "b", "ü"], ("->>", 1): ["a", "b", "ü"], ("?", 1): ["a", "b", "ü"],
    ("timezone", 0): ZONES, ("extract", 0): FIELDS, ("date_part", 0): FIELDS,
    ("date_trunc", 0): FIELDS, ("date_trunc", 2): ZONES,
    ("to_char", 1): MOMENTS, ("to_timestamp", 0): TIMES, ("to_timestamp", 1): READABLE,
    ("to_date", 0): TIMES, ("to_date", 1): READABLE, ("encode", 1): ["hex", "base64", "escape"],
    ("decode", 1): ["hex", "base64", "escape"], ("regexp_like", 2): FLAGS,
    ("regexp_substr", 1): PATTERNS, ("substring", 1): PATTERNS, ("jsonb_set", 1): PATHS,
    ("#-", 1): PATHS, ("convert_to", 1): ["UTF8"], ("convert_from", 1): ["UTF8"],
    ("format", 0): ["%s", "%s and %L", "%2$s %1$s %s", "%5s|%-5s|", "100%%", "%d", "%"],
}
CASTS = [["smallint", "integer", "bigint", "numeric", "real", "double precision", "text"],
         ["date", "timestamp without time zone", "timestamp with time zone"],
         ["time without time zone", "interval"], ["boolean", "integer", "text"],
         ["inet", "cidr", "text"]]
COUNTS = ["1", "5", "-3", "+2", "1.5", "-0.25", "2147483647"]
UNITS = ["us", "ms", "msec", "s", "secs", "m", "min", "h", "hrs", "d", "days", "w", "mon", "months",
         "y", "yr", "dec", "c", "mil", "mo", "days 2:03:04"]
DAYS = ["2026-03-21", "3/21/2026", "21-Mar-2026", "Mar-21-26", "260301", "20260301", "21 March 26",
        "Sat, March 21, 2026", "2026.080", "21.03.2026", "J2451187", "2026-02-29", "2026-03"]
CLOCKS = ["", "10:11", "10:11:12.5", "T101112", "24:00", "23:59:60", "12:00 am", "13:00 pm",
          "10:11.5", "at 1:02"]
OFFSETS = ["", "", "Z", "+02", "-0530", "+16", "PST", "MSK", "MET", "Europe/Berlin", "GMT+2", "BC"]
VALUE = re.compile("«(.*?)»")


def with_constants(expression):
    return VALUE.sub(r"\1", expression)


def with_columns(expression):
    """The expression over the columns c0, c1, ..., followed by the value of each column."""
    values = list(dict.fromkeys(VALUE.findall(expression)))
    return [VALUE.sub(lambda found: f"c{values.index(found[1])}", expression), *values]


class Maker:
    """`signatures`: what `sql_evaluate --functions` prints. Values are marked «so»."""

    def __init__(self, seed, signatures):
        self.random = random.Random(seed)
        self.by_result = {}
        self.all = []
        for line in signatures:
            name, arguments, result, kind = line.split("\t")
            row = (name, arguments.split("|") if arguments else [], result, kind)
            self.all.append(row)
            self.by_result.setdefault(result, []).append(row)

    def literal(self, of):
        return f"«{self.value(of)}»"

    def value(self, of):
        if of.endswith("[]"):
            items = [self.value(of[:-2]) for _ in range(self.random.randrange(4))]
            return f"ARRAY[{', '.join(items)}]::{of}"
        if self.random.random() < 0.05:
            return f"NULL::{of}"
        return f"'{self.random.choice(LITERALS[of])}'::{of}"

    def concrete(self, of, element):
        return of.replace("anyelement", element).replace("anynonarray", element)

    def call(self, row, depth):
        name, arguments, _, kind = row
        element = self.random.choice([each for each in LITERALS if each not in ("bytea", "jsonb")])
        wanted = [self.concrete(each, element) for each in arguments]
        if "variadic" in kind:
            wanted += [self.concrete(arguments[-1], self.random.choice([*LITERALS, "text[]"]))
                       for _ in range(self.random.randrange(4))]
        made = [self.argument(name, place, wanted, depth) for place in range(len(wanted))]
        if name == "extract":
            return f"extract({made[0].split(chr(39))[1]} FROM {made[1]})"
        if name[0].isalpha():
            return f"\"{name}\"({', '.join(made)})"
        return f"({name} {made[0]})" if len(made) == 1 else f"({made[0]} {name} {made[1]})"

    def argument(self, name, place, types, depth):
        values = ARGUMENTS.get((name, place))
        if types[place] in ("integer", "bytea", "jsonb", "double precision", "interval"):
            values = None
        if values is MOMENTS and not types[0].startswith("timestamp"):
            values = DURATIONS if types[0] == "interval" else NUMBERS
        if not values:
            return self.expression(types[place], depth - 1)
        return f"«'{self.random.choice(values)}'::{types[place]}»"

    def expression(self, of, depth):
        kind = self.random.random()
        rows = self.by_result.get(of, [])
        if depth <= 0 or not rows or kind < 0.25:
            return self.literal(of)
        if kind < 0.32:
            condition = self.expression("boolean", depth - 1)
            left, right = self.expression(of, depth - 1), self.expression(of, depth - 1)
            return f"CASE WHEN {condition} THEN {left} ELSE {right} END"
        if kind < 0.34 and of != "jsonb":
            name = self.random.choice(["GREATEST", "LEAST"])
            return f"{name}({self.expression(of, depth - 1)}, {self.literal(of)})"
        if kind < 0.36:
            return f"COALESCE({self.expression(of, depth - 1)}, {self.expression(of, depth - 1)})"
        if of == "boolean" and kind < 0.5:
            return self.condition(depth)
        return self.call(self.random.choice(rows), depth)

    def condition(self, depth):
        other = self.random.choice(["integer", "text", "numeric", "date"])
        one, two = self.expression(other, depth - 1), self.expression(other, depth - 1)
        three = self.literal(other)
        return self.random.choice([
            f"({one} IN ({two}, {three}))", f"({one} NOT IN ({two}, {three}))",
            f"({one} BETWEEN {two} AND {three})", f"({one} IS DISTINCT FROM {two})",
            f"({one} IS NULL)", f"(({one} = {two}) IS NOT TRUE)",
            f"(NULLIF({one}, {two}) = {three})",
            f"({one} = ANY (ARRAY[{two}, {three}]))", f"({one} <> ALL (ARRAY[{two}, {three}]))",
            f"(NOT ({one} < {two}))", f"({one} < {two} AND {two} < {three})",
            f"({one} > {two} OR {two} IS NULL)"])

    def cast(self):
        """A cast between two types of one family, or to text and back."""
        source, target = self.random.sample(self.random.choice(CASTS), 2)
        through = self.random.choice([target, target, f"text::{source}"])
        return f"({self.expression(source, 1)})::{through}"

    def mixed_numbers(self):
        """An operator between two different types of numbers."""
        left, right = self.random.sample(CASTS[0][:-1], 2)
        return f"({self.literal(left)} {self.random.choice('+-*/<=')} {self.literal(right)})"

    def time_text(self):
        """A text that is put together from the usual pieces, read as a time or an interval."""
        pick = self.random.choice
        if self.random.random() < 0.5:
            parts = [pick(COUNTS) + pick(["", " "]) + pick(UNITS) for _ in range(pick([1, 2, 3]))]
            return f"«'{pick([' ', ', ']).join(parts)}{pick(['', '', ' ago'])}'::text»::interval"
        text = " ".join(pick(each) for each in (DAYS, CLOCKS, OFFSETS))
        return f"«'{text}'::text»::{pick(CASTS[1])}"

    def next(self):
        """Each function as often as the others."""
        if self.random.random() < 0.15:
            return self.random.choice([self.cast, self.mixed_numbers, self.time_text])()
        return self.call(self.random.choice(self.all), self.random.randrange(1, 4))
