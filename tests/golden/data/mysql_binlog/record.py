#!/usr/bin/env tests/python
"""Records the binlogs of this folder, one event per line in hexadecimal. The first line is the
rotate event that names the file. Run it from the repository's root."""
import os
import struct
import sys

sys.path.append("tests/integration")
from mysql_server import MySql  # noqa: E402

TABLE = """create table t (id int primary key, u tinyint unsigned, d decimal(12,3), f float,
    b bit(10), s varchar(9), x binary(3), e enum('a','b'), z set('p','q'), tm time(1),
    dt datetime(3), ts timestamp(6) null, j json)"""
CHANGES = """insert into t values (1, 255, -1234567.001, 1.2345678, 513, 'é', x'01', 'b', 'p,q',
        '-00:00:01.5', '2024-02-29 01:02:03.040', '2038-01-19 03:14:07.999999',
        '{"a": [1, 2.5], "long": "0123456789012345678901234567890123456789"}');
    begin; insert into t (id) values (2); savepoint s; insert into t (id) values (3);
        rollback to s; delete from t where id = 2; commit;
    xa start 'kept'; insert into t (id) values (4); xa end 'kept'; xa prepare 'kept'"""
OWN = {"8.4": """set binlog_row_value_options = PARTIAL_JSON, binlog_transaction_compression = 1;
           set gtid_next = 'automatic:night';
           update t set j = json_set(j, '$.a[0]', 7) where id = 1;
           set gtid_next = automatic""",
       "mariadb": """set global log_bin_compress = 1, global log_bin_compress_min_len = 10;
           update t set j = json_set(j, '$.a[0]', 7) where id = 1;
           set global log_bin_compress = 0"""}
LAST = """xa commit 'kept'; set binlog_row_image = minimal; delete from t where id = 4;
    set binlog_format = statement; delete from t"""


def events(path):
    with open(path, "rb") as file:
        rest = file.read()[4:]
    while rest:
        size, = struct.unpack_from("<I", rest, 9)
        yield rest[:size]
        rest = rest[size:]


for version, own in OWN.items():
    with MySql(version, "--server-id=7") as server:
        server.sql("create database shop; flush binary logs")
        for script in (f"{TABLE}; {CHANGES}", own, LAST):
            server.sql(script, "shop")
        names = [each[0] for each in server.sql("flush binary logs; show binary logs")]
        before, wanted = (list(events(f"{server.directory}/data/{each}")) for each in names[-3:-1])
        with open(os.path.join(os.path.dirname(__file__), f"{version}.txt"), "w") as out:
            out.writelines(each.hex() + "\n" for each in (before[-1], *wanted))
