"""A private MariaDB or MySQL for tests, on a free port of 127.0.0.1 and ready for capture.

`root` has no password. The user `weir` has only the grants that the source needs."""
import contextlib
import functools
import os
import shutil
import struct
import subprocess
import sys
import tempfile
from unittest import mock

import pymysql

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../bench"))
from node import free_port, read_text, wait_for, write_text
from systems import SKIPPED, Unavailable, run_tool
from tier import by_tier

PASSWORD = "planted-mysql-secret"
OPTIONS = [
    "--bind-address=127.0.0.1", "--socket=socket", "--skip-name-resolve", "--log-bin=binlog",
    "--binlog-format=ROW", "--binlog-row-metadata=FULL", "--character-set-server=utf8mb4",
    "--innodb-buffer-pool-size=64M", "--innodb-use-native-aio=0", "--relay-log=relay",
    # A source that depends on the server's time zone must fail the tests.
    "--default-time-zone=-03:30",
    # A killed server loses nothing with these settings; only a failed machine would.
    "--innodb-flush-log-at-trx-commit=2", "--sync-binlog=0"]
MARIADB_OPTIONS = ["--innodb-log-file-size=16M", "--log-slave-updates", "--gtid-strict-mode"]
MYSQL_OPTIONS = ["--innodb-redo-log-capacity=16M", "--innodb-log-writer-threads=OFF",
                 "--mysqlx=OFF", "--gtid-mode=ON", "--enforce-gtid-consistency=ON"]
USERS = f"""SET sql_log_bin = 0;
CREATE USER IF NOT EXISTS root@'127.0.0.1';
GRANT ALL ON *.* TO root@'127.0.0.1' WITH GRANT OPTION;
CREATE USER IF NOT EXISTS weir IDENTIFIED BY '{PASSWORD}';
GRANT SELECT, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO weir;
"""


@functools.cache
def installation(version):
    return run_tool("tests/peers/mysql.sh", version)


def versions():
    """The servers of this run. Exits with 77 (skipped) if none can be installed."""
    wanted = os.environ.get("WEIR_MYSQL") or by_tier("mariadb", "mariadb 8.0 8.4 9")
    found = []
    for version in wanted.split():
        with contextlib.suppress(Unavailable):
            installation(version)
            found.append(version)
    return found or sys.exit(SKIPPED)


class ScriptCursor(pymysql.cursors.Cursor):
    """Waits for all statements of a text, and keeps the rows of the last."""

    def execute(self, query, args=None):
        super().execute(query.strip(), args)
        while self.nextset():
            pass


def execute(session, text):
    with session.cursor() as cursor:
        cursor.execute(text)
        return list(cursor.fetchall())


class MySql:
    """`options` follow the default options of the server, and so override them."""

    def __init__(self, version, *options):
        self.version, self.is_mariadb = version, version == "mariadb"
        self.base = installation(version)
        self.directory = tempfile.mkdtemp(prefix="weir-mysql.")
        self.log_path = os.path.join(self.directory, "log")
        self.port, self.process = free_port(), None
        self.options = list(options)
        shutil.copytree(f"{self.base}/fresh", f"{self.directory}/data")
        write_text(f"{self.directory}/users.sql", USERS)

    def start(self):
        command = [
            f"{self.base}/bin/mysqld", "--no-defaults", f"--basedir={self.base}",
            f"--datadir={self.directory}/data", f"--init-file={self.directory}/users.sql",
            f"--tmpdir={self.directory}", f"--port={self.port}", f"--server-id={self.port}",
            *(["--user=root"] if os.getuid() == 0 else []), *OPTIONS,
            *(MARIADB_OPTIONS if self.is_mariadb else MYSQL_OPTIONS), *self.options]
        with open(self.log_path, "ab") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log,
                                            stderr=log)
        wait_for(self.accepts_logins, 300, "the server accepts logins")
        return self

    def accepts_logins(self):
        assert self.process.poll() is None, f"the server ended:\n{self.log()[-3000:]}"
        with contextlib.suppress(pymysql.OperationalError):
            return self.sql("select 1")
        return False

    def shut_down(self):
        self.process.terminate()
        self.process.wait()

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def log(self):
        return read_text(self.log_path, errors="replace")

    def dsn(self, *others, user="weir", password=PASSWORD, database="shop"):
        hosts = ",".join(f"127.0.0.1:{each.port}" for each in (self, *others))
        return f"mysql://{user}:{password}@{hosts}/{database}"

    def connect(self, database=None):
        """A session in UTC, in which each statement is a transaction."""
        return pymysql.connect(
            host="127.0.0.1", port=self.port, user="root", database=database, autocommit=True,
            charset="utf8mb4", cursorclass=ScriptCursor, init_command="set time_zone = '+00:00'",
            client_flag=pymysql.constants.CLIENT.MULTI_STATEMENTS)

    def sql(self, text, database=None):
        with self.connect(database) as session:
            return execute(session, text)

    def follow(self, primary):
        """Makes this server a read-only replica."""
        self.sql("set global read_only = 1;" + (
            f"""change master to master_host = '127.0.0.1', master_port = {primary.port},
                master_user = 'root', master_use_gtid = slave_pos""" if self.is_mariadb else
            f"""change replication source to source_host = '127.0.0.1', source_user = 'root',
                source_port = {primary.port}, source_auto_position = 1""") + "; start replica")

    def executed_gtids(self):
        return self.sql("select @@global." +
                        ("gtid_binlog_pos" if self.is_mariadb else "gtid_executed"))

    def catch_up(self, primary):
        wait_for(lambda: self.executed_gtids() == primary.executed_gtids(), 120,
                 "the replica has all transactions")

    def promote(self):
        self.sql("stop replica; reset replica all; set global read_only = 0")

    def crash_within_an_event(self, has_header=True):
        """Leaves a partial event at the end of MariaDB's binlog, and starts the server again."""
        file, start = self.sql("show master status")[0][:2]
        self.kill()
        with open(f"{self.directory}/data/{file}", "ab") as binlog:
            if has_header:
                binlog.write(struct.pack("<IBIIIH", 0, 23, 1, 1000, start + 1000, 0))
            binlog.write(bytes(100))
        self.start()

    def purge_binlogs(self):
        """Repeats the statement, because the server keeps files that it still uses."""
        def purge():
            newest = self.sql("flush binary logs; show binary logs")[-1][0]
            return len(self.sql(f"purge binary logs to '{newest}'; show binary logs")) == 1

        self.disconnect("weir")
        wait_for(purge, 120, "the older binlogs are purged")

    def disconnect(self, user):
        for session, in self.sql(
                f"select id from information_schema.processlist where user = '{user}'"):
            with contextlib.suppress(pymysql.MySQLError):  # It may have ended meanwhile.
                self.sql(f"kill {session}")

    def __enter__(self):
        try:
            return self.start()
        except BaseException:
            self.__exit__(None, None, None)
            raise

    def __exit__(self, kind, value, trace):
        self.kill()
        shutil.rmtree(self.directory, ignore_errors=True)


# Galera's state transfer between nodes with equal files. It passes on only the position.
TRANSFER = """#!/bin/bash
while [ $# -gt 0 ]; do
  case $1 in --role | --address | --gtid | --gtid-domain-id) declare "${1//-/}=$2" ;; esac
  shift
done
if [ "$role" = joiner ]; then
  echo "ready $address"
  cat "$0.pipe"
else
  echo "$gtid $gtiddomainid" > "$0.pipe"
  echo "done $gtid"
fi
"""


def galera_options(name, port, peers, weight):
    provider = (f"gmcast.listen_addr=tcp://127.0.0.1:{port};ist.recv_addr=127.0.0.1:{free_port()};"
                f"gcache.size=8M;pc.weight={weight}")
    return ["--wsrep-on", f"--wsrep-provider={installation('mariadb')}/lib/libgalera_smm.so",
            f"--wsrep-provider-options={provider}", f"--wsrep-cluster-address=gcomm://{peers}",
            f"--wsrep-node-name={name}", f"--wsrep-node-address=127.0.0.1:{port}",
            "--wsrep-gtid-mode", "--wsrep-gtid-domain-id=7", "--server-id=1",
            "--skip-gtid-strict-mode", "--innodb-autoinc-lock-mode=2",
            "--wsrep-sst-method=position", f"--wsrep-sst-receive-address=127.0.0.1:{free_port()}"]


@contextlib.contextmanager
def galera_pair(*options):
    """Two MariaDB nodes of a cluster. The second keeps the quorum without the first."""
    port = free_port()
    first = MySql("mariadb", *galera_options("first", port, "", 1), *options)
    script = f"{first.directory}/wsrep_sst_position"
    write_text(script, TRANSFER)
    os.chmod(script, 0o755)
    os.mkfifo(f"{script}.pipe")
    with mock.patch.dict(os.environ, PATH=f"{first.directory}:{os.environ['PATH']}"), first:
        first.shut_down()
        second = MySql("mariadb", *galera_options("second", free_port(), f"127.0.0.1:{port}", 2),
                       *options)
        shutil.copytree(f"{first.directory}/data", f"{second.directory}/data", dirs_exist_ok=True)
        for each in first, second:
            write_text(f"{each.directory}/users.sql", "")
        first.start()
        with second:
            wait_for(lambda: second.sql("show status like 'wsrep_ready'")[0][1] == "ON", 120,
                     "the second node has joined")
            yield first, second
