"""The tables and migrations of sync_random_test.py. A family is a schema of related tables. A
migration is one transaction, and one that the database refuses is skipped.

| Field | Value |
|---|---|
| `{c}`, `{d}` | two different names of columns |
| `{p}`, `{q}` | two names of partitions, children or siblings of `t`; `{bound}` is that of `{p}` |
| `{r}`, `{s}` | two of the names `t`, `u` and `v` |
| `{x}` | `t` or `{p}` |
| `{id}` | a key within the bound of `{p}`, which a row may have |
| `{n}` | a number that no migration has used |
| `{m}`, `{other}` | 1 and 2, or 2 and 1 |
| `{change}` | one of COLUMN_CHANGES |
"""
import dataclasses

COLUMN_CHANGES = [
    "add {c} text default 'd{n}'", "add {c} int", "drop {c}",
    "drop {c}, add {c} text default 'r{n}'", "rename {c} to {d}", "alter {c} type varchar",
    "alter {c} type int using length({c}::text)", "alter {c} type text", "alter {c} set not null",
    "alter {c} drop not null", 'alter {c} type text collate "C"']
DETACH = "alter table t detach partition {p}; "
ATTACH = "alter table t attach partition {p} {bound}; "
NEW_PARTITION = "create table p{n} partition of {s} {bound}; insert into {s}(id) values ({id})"
NEW_PARENT = ("create table {s}(id int primary key, {c} text) partition by range (id); "
              + NEW_PARTITION)
PARTITIONED_LIKE = "create table {r}(like {s} including all) partition by range (id); "
CHECKS = [
    "alter table t add constraint k{m} check ({c}::text <> 'bad')",
    "alter table t drop constraint k{m}; update t set {c} = 'bad' where id = {id}",
    "create index i{m} on t({c})", "drop index i{m}"]
WRITES = [
    "update {x} set {c} = '{n}'", "update {x} set {c} = '{n}' where id = {id}",
    "update {p} set {c} = null", "insert into {p}(id) values ({id} + 5)",
    "delete from {x} where id = {id}"]
OWN_WRITES = [
    "update t set {c} = '{n}' where id = {m}", "update t set {c} = null where id = {m}",
    "update t set id = id + {n} where id = {m}", "insert into t(id) values ({n})",
    "delete from t where id = {m}"]


@dataclasses.dataclass
class Family:
    tables: str
    migrations: list


def plain(columns, more=""):
    return (f"create table t({columns}); {more}"
            "insert into t select g, 'a' || g, public.large(g) from generate_series(1, 4) g")


COLUMNS = ["alter table t {change}"] * 10 + OWN_WRITES + [
    "alter table t drop {c}; alter table t rename {d} to {c}",
    "alter table t add {c} int default {n}", "alter table t add {c} serial",
    "alter table t alter {c} type text using {c} || 'u'", "alter table t alter id type bigint",
    "alter table t add {c} int generated always as (id * 2) stored",
    "alter table t alter {c} drop expression", "alter table t replica identity full",
    "truncate t; insert into t(id) values (1), (2)", "vacuum full t",
    "create table copy (like t including all); alter table copy replica identity full; "
    "insert into copy select * from t where id <> {m}; drop table t; alter table copy rename to t"]

FAMILIES = {
    "columns": Family(plain("id int primary key, a text, b text"), COLUMNS),
    "keyless": Family(plain("id int, a text, b text", "alter table t replica identity full; "),
                      COLUMNS),
    "keys": Family(plain("id int primary key, a text, b text"), OWN_WRITES + [
        "update t set a = a || 'x'", "insert into t(id, a) values ({m}, 'n{n}')",
        "insert into t(id, a) values ({n}, 'a{m}')", "update t set id = 3 - id where id < 3",
        "alter table t drop constraint t_pkey, replica identity full",
        "alter table t drop constraint t_pkey, add primary key (a)",
        "alter table t drop constraint t_pkey, add primary key (id)",
        "alter table t drop constraint t_pkey, add primary key (a, id)",
        "alter table t drop constraint t_pkey, add primary key (id) deferrable, "
        "replica identity full",
        "alter table t add primary key (id)", "alter table t add primary key (a)",
        "alter table t alter a set not null; create unique index u on t(a); "
        "alter table t replica identity using index u",
        "alter table t replica identity full", "alter table t replica identity default",
        "alter table t replica identity full; drop index u",
        "alter table t alter id type bigint", "alter table t alter id type int using id + 1",
        "alter table t alter a type text using upper(a)",
        "alter table t rename id to c; alter table t rename a to id; alter table t rename c to a",
        "alter table t drop id, add id serial primary key",
        "alter table t add c serial, drop constraint t_pkey, add primary key (c)"]),
    "types": Family(
        "create type e as enum ('x', 'y'); create table t(id int primary key, a e, b e[]); "
        "insert into t values (1, 'x', '{x,y}'), (2, 'y', '{y}'), (3, null, null)", [
            "alter type e add value 'z'", "alter type e add value 'w' before 'x'",
            "alter type e rename value 'x' to 'z'", "alter type e rename value 'z' to 'x'",
            "alter type e rename value 'x' to 'v'; alter type e rename value 'y' to 'x'; "
            "alter type e rename value 'v' to 'y'",
            "alter type e rename to former{n}; create type e as enum ('y', 'z', 'x'); "
            "alter table t alter a type e using a::text::e",
            "alter table t alter a type text", "alter table t alter a type e using a::text::e",
            "alter table t add g bool generated always as (a = 'x') stored",
            "alter table t add constraint k check (a in ('x', 'y'))",
            "alter table t drop constraint k", "create index on t(id) where a = 'x'",
            "alter table t alter b type text[]", "alter table t add c e default 'y'",
            "alter table t alter c type numeric(5, {m}) using length(c::text) / 3.0",
            "alter table t alter c type numeric(5, {m})", "alter table t drop c",
            "alter table t add c timestamp default '2020-01-01 01:02:03.456'",
            "alter table t alter c type timestamp({m})",
            "set local timezone = 'Asia/Tokyo'; alter table t alter c type timestamptz",
            "update t set a = 'z' where id = {m}", "update t set a = 'x' where id = {m}",
            "update t set b = '{{w,y}}' where id = {m}", "insert into t values ({n}, 'y')",
            "delete from t where id = {m}"]),
    "partitions": Family(
        "create table t(id int primary key, a text, b text) partition by range (id); "
        "create table t0 partition of t for values from (100) to (200); "
        "create table t1 partition of t for values from (0) to (10); "
        "create table t2 partition of t for values from (10) to (20); "
        "insert into t select g, 'a' || g, 'b' || g from unnest('{1,2,11,12,101}'::int[]) g; "
        "create table link(id int primary key); insert into link values (2), (12)",
        ["alter table {x} {change}"] * 5 + [DETACH, ATTACH] * 2 + CHECKS + WRITES + [
            "create table {p} partition of t {bound}; insert into {p}(id) values ({id})",
            "create table {p} partition of t {bound}",
            "create table {p} (like t including all); insert into {p}(id) values ({id})",
            "create table {p} partition of t {bound} partition by hash (id); "
            "create table {p}_all partition of {p} for values with (modulus 1, remainder 0); "
            "insert into {p}(id) values ({id})",
            "drop table {p} cascade",
            DETACH + "alter table {p} {change}; update {p} set id = id; alter table t {change}; "
            + ATTACH,
            "create unique index i{m} on t(id, {c})", "alter index i{m} rename to i{other}",
            "create index on {p}({c})",
            "alter table t add constraint k{m} check ({c}::text <> 'bad') not valid",
            "alter table {x} validate constraint k{m}",
            "alter table link add constraint f foreign key (id) references t",
            "alter table link drop constraint f; " + DETACH,
            "update t set id = id + 15 where id = {id}"]),
    "parents": Family(
        "create table t(id int primary key, a text, b text) partition by range (id); "
        "create table t0 partition of t for values from (100) to (200); "
        "create table t1 partition of t for values from (0) to (10); "
        "create table t2 partition of t for values from (10) to (20) partition by hash (id); "
        "create table t2_all partition of t2 for values with (modulus 1, remainder 0); "
        "insert into t select g, 'a' || g, 'b' || g from unnest('{1,2,11,12}'::int[]) g",
        ["alter table {r} rename to {s}", "alter table {r} rename to {s}; " + NEW_PARTITION,
         "alter table {r} rename to {s}; " + NEW_PARENT.replace("{s}", "{r}")] * 2 + [
            NEW_PARTITION, NEW_PARENT, "alter table {p} rename to {q}",
            "alter table {r} {change}", "insert into {r}(id) values ({id} + 5)",
            "update {r} set {c} = '{n}'", "drop table {p}", "drop table {r}",
            "drop table {r}; alter table {s} rename to {r}",
            "alter table {r} rename to spare; alter table {s} rename to {r}; "
            "alter table spare rename to {s}",
            "alter table {r} detach partition {p}; alter table {s} attach partition {p} {bound}"]),
    "conversions": Family(
        "create table t(id int primary key, a text, b text); "
        "insert into t select g, 'a' || g, 'b' || g from unnest('{1,2,11,12}'::int[]) g",
        ["alter table {r} rename to p{n}; " + PARTITIONED_LIKE.replace("{s}", "p{n}") +
         "alter table {r} attach partition p{n} default",
         "alter table {r} rename to {s}; " + PARTITIONED_LIKE +
         "create table p{n} partition of {r} default; insert into {r} table {s}",
         "alter table {r} rename to {s}; create table {r}(like {s} including all); "
         "insert into {r} table {s}",
         PARTITIONED_LIKE + "create table p{n} partition of {r} default; insert into {r} table {s}",
         "alter table {r} rename to {s}", "alter table {r} rename to p{n}", "drop table {r}",
         "drop table {r}; alter table {s} rename to {r}", "alter table {r} {change}",
         "alter table {r} rename to spare; alter table {s} rename to {r}; "
         "alter table spare rename to {s}",
         "create table p{n}(like {r} including all); with moved as (delete from {r} where id / 10 "
         "= {id} / 10 returning *) insert into p{n} table moved; "
         "alter table {r} attach partition p{n} {bound}",
         "create table {r}(id int primary key, {c} text); insert into {r} values ({id})",
         "insert into {r}(id) values ({id} + 5)", "update {r} set {c} = '{n}'"]),
    "children": Family(
        "create table t(id int primary key, a text, b text); "
        "create table t1(primary key (id)) inherits (t); "
        "create table t2(primary key (id)) inherits (t); insert into t values (101, 'a', 'b'); "
        "insert into t1 values (1, 'a1', 'b1'), (2, 'a2', 'b2'); "
        "insert into t2 values (11, 'a3', 'b3')",
        ["alter table {x} {change}"] * 7 + CHECKS + WRITES + [
            "alter table {p} no inherit t", "alter table {p} inherit t",
            "create table {p}(primary key (id)) inherits (t); "
            "insert into {p}(id, {c}) values ({id}, '7')",
            "create table {p} (like t including all); insert into {p}(id) values ({id})",
            "drop table {p}", "alter table {p} rename to {q}", "insert into t(id) values ({n})"]),
    "names": Family(
        "create table t1(id int primary key, a text, b text); "
        "create table t2(like t1 including all); insert into t1 values (1, 'a1', 'b1'); "
        "insert into t2 values (1, 'a2', 'b2'), (11, 'a3', 'b3')",
        ["alter table {p} {change}", "alter table {p} rename to {q}"] * 3 + WRITES + [
            "alter table {p} rename to spare; alter table {q} rename to {p}; "
            "alter table spare rename to {q}",
            "create table {p}(id int primary key, a text); insert into {p} values (1, 'n{n}')",
            "create table {p}(like {q} including all); insert into {p} table {q}",
            "drop table {p} cascade", "drop table {p} cascade; alter table {q} rename to {p}",
            "create unique index i{m} on {p}(id, {c})", "drop index i{m}",
            "alter table {p} add constraint f foreign key (id) references {q}",
            "truncate {p} cascade"]),
}


def draw(family, random, number):
    first, second = random.sample("abc", 2)
    part, sibling = random.sample(range(1, 5), 2)
    low, small = 10 * (part - 1), random.randint(1, 2)
    fields = {"c": first, "d": second, "p": f"t{part}", "q": f"t{sibling}", "n": number,
              "bound": f"for values from ({low}) to ({low + 10})", "id": low + random.randint(0, 4),
              "x": random.choice(["t", "t", f"t{part}"]), "m": small, "other": 3 - small}
    if "{r}" in "".join(family.migrations):
        fields["r"], fields["s"] = random.sample("tuv", 2)
    change = random.choice(COLUMN_CHANGES).format(**fields)
    return random.choice(family.migrations).format(change=change, **fields)
