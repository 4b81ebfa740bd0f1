"""A private Postgres 15 for tests: in a directory of its own, on a free port of 127.0.0.1, ready
for logical decoding; stopped, restarted, killed, asked with SQL, and cleaned up whatever happens.

Passwords are asked for over TCP; the superuser is `postgres` with the password PASSWORD. As root,
the server runs as the user `postgres`, which the package makes."""
import atexit
import fcntl
import getpass
import itertools
import os
import shutil
import subprocess
import tempfile

import psycopg2

from node import free_port, read_text

BIN = os.environ.get("POSTGRES_BIN", "/usr/lib/postgresql/15/bin")
PASSWORD = "planted-superuser-secret"
SETTINGS = {
    "wal_level": "logical", "max_wal_senders": "64", "max_replication_slots": "64",
    "max_connections": "200", "listen_addresses": "'127.0.0.1'", "shared_buffers": "128MB",
    # A process that is killed loses nothing by it; a machine that fails is not part of the tests.
    "fsync": "off",
    "log_min_messages": "warning", "log_line_prefix": "'%m [%p] %a '",
    "max_wal_size": "4GB", "timezone": "'UTC'",
}
HBA = """local all all trust
{rules}host all all 127.0.0.1/32 scram-sha-256
host replication all 127.0.0.1/32 scram-sha-256
"""
# The first servers of a process are copies of different templates.
TEMPLATES = 4
TEMPLATE_FOLDER = os.path.join(os.path.dirname(os.path.abspath(__file__)),
                               "../../build/postgres-templates")
SERVER_NUMBERS = itertools.count()


def as_server(*command):
    """The command as a user that initdb and postgres accept."""
    if os.getuid() != 0:
        return list(command)
    return ["setpriv", "--reuid", "postgres", "--regid", "postgres", "--init-groups", *command]


class Postgres:
    """`rules` are lines of pg_hba.conf before the others; settings as in postgresql.conf.
    `copy_of` is a data directory to start from, instead of an empty one. `programs` is the
    directory of another version of Postgres."""

    def __init__(self, rules="", copy_of=None, programs=BIN, **settings):
        self.programs = programs
        self.directory = tempfile.mkdtemp(prefix="weir-postgres.")
        self.data = os.path.join(self.directory, "data")
        self.log_path = os.path.join(self.directory, "log")
        self.port = free_port()
        self.running = False
        if os.getuid() == 0:
            shutil.chown(self.directory, "postgres", "postgres")
        if copy_of:
            self.copy(copy_of)
        elif programs == BIN and (number := next(SERVER_NUMBERS)) < TEMPLATES:
            self.copy_template(number)
        else:
            self.initialise()
        self.configure({**SETTINGS, **settings}, rules)
        atexit.register(self.close)

    def copy(self, data):
        shutil.copytree(data, self.data)
        os.chmod(self.data, 0o700)  # Python does not restore this mode from an archive.
        if os.getuid() == 0:
            subprocess.run(["chown", "-R", "postgres:", self.data], check=True)

    def copy_template(self, number):
        """A copy costs a sixth of initdb. Each template has its own system identifier."""
        installed = int(os.stat(os.path.join(BIN, "postgres")).st_mtime)
        template = os.path.join(TEMPLATE_FOLDER, f"{installed}-{number}")
        os.makedirs(TEMPLATE_FOLDER, exist_ok=True)
        with open(template + ".lock", "wb") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not os.path.exists(template):
                self.initialise()
                shutil.copytree(self.data, template + ".part", dirs_exist_ok=True)
                os.rename(template + ".part", template)
                return
        self.copy(template)

    def initialise(self):
        password = os.path.join(self.directory, "password")
        with open(password, "w", encoding="ascii") as out:
            out.write(PASSWORD)
        os.chmod(password, 0o644)  # the directory is closed to others
        self.run("initdb", "-D", self.data, "-U", "postgres", "--pwfile", password, "-E", "UTF8",
                 "--locale=C.UTF-8", "--no-sync", "-A", "scram-sha-256")

    def configure(self, settings, rules):
        with open(os.path.join(self.data, "postgresql.conf"), "a", encoding="ascii") as out:
            out.writelines(f"{name} = {value}\n" for name, value in settings.items())
            out.write(f"port = {self.port}\nunix_socket_directories = '{self.directory}'\n")
        self.write_rules(rules)

    def write_rules(self, rules):
        with open(os.path.join(self.data, "pg_hba.conf"), "w", encoding="ascii") as out:
            out.write(HBA.format(rules=rules))

    def run(self, program, *arguments, check=True, seconds=120):
        """One of Postgres's programs, as the server's user. Its output may go on in a child that
        stays (pg_ctl): it goes to a file and not to a pipe."""
        with tempfile.TemporaryFile("w+") as said:
            done = subprocess.run(as_server(os.path.join(self.programs, program), *arguments),
                                  stdout=said, stderr=said, timeout=seconds, cwd="/", check=False)
            said.seek(0)
            text = said.read()
        assert not check or done.returncode == 0, f"{program} ended with {done.returncode}: {text}"
        return text

    def start(self):
        self.run("pg_ctl", "start", "-D", self.data, "-l", self.log_path, "-w", "-t", "60")
        self.running = True
        return self

    def stop(self, mode="fast"):
        self.run("pg_ctl", "stop", "-D", self.data, "-m", mode, "-w", "-t", "60")
        self.running = False

    def restart(self, mode="immediate"):
        self.run("pg_ctl", "restart", "-D", self.data, "-l", self.log_path, "-m", mode, "-w", "-t",
                 "60")

    def log(self):
        return read_text(self.log_path, errors="replace")

    def dsn(self, database="postgres", user="postgres", password=PASSWORD, port=None):
        return f"postgresql://{user}:{password}@127.0.0.1:{port or self.port}/{database}"

    def connect(self, database="postgres", **options):
        """A session in which each statement is a transaction."""
        session = psycopg2.connect(host="127.0.0.1", port=self.port, dbname=database,
                                   **{"user": "postgres", "password": PASSWORD, **options})
        session.autocommit = True
        return session

    def sql(self, text, database="postgres", **options):
        """Rows of the last statement, or nothing. All statements are one transaction, but for what
        must not be in one, which has to be alone."""
        session = self.connect(database, **options)
        try:
            with session.cursor() as cursor:
                cursor.execute(text)
                return cursor.fetchall() if cursor.description else None
        finally:
            session.close()

    def value(self, text, database="postgres", **options):
        """The first cell."""
        rows = self.sql(text, database, **options)
        return rows[0][0] if rows else None

    def psql(self, text, database="postgres", *options):
        """A script, statement by statement; errors in it do not end it. What psql says."""
        command = [os.path.join(BIN, "psql"), "-X", *options, "-v", "VERBOSITY=terse", "-h",
                   self.directory, "-p", str(self.port), "-U", "postgres", "-d", database]
        done = subprocess.run(command, input=text, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, timeout=120, check=False)
        return done.stdout

    def slot(self, name):
        """The slot's row of pg_replication_slots, or nothing."""
        session = self.connect()
        try:
            with session.cursor() as cursor:
                cursor.execute("select * from pg_replication_slots where slot_name = %s", (name,))
                row = cursor.fetchone()
                return row and dict(zip((column.name for column in cursor.description), row))
        finally:
            session.close()

    def close(self):
        atexit.unregister(self.close)
        if self.running and os.path.exists(self.data):
            self.run("pg_ctl", "stop", "-D", self.data, "-m", "immediate", check=False)
            self.running = False
        shutil.rmtree(self.directory, ignore_errors=True)

    def __enter__(self):
        return self.start()

    def __exit__(self, kind, value, trace):
        if kind is not None and os.path.exists(self.log_path):
            print("--- the end of Postgres's log:\n" + self.log()[-3000:])
        self.close()


def lsn(text):
    """16/B374D848 as a number."""
    high, low = text.split("/")
    return (int(high, 16) << 32) + int(low, 16)


def needs_postgres():
    """Ends with 77 (skipped) on a machine without the server's programs."""
    if not os.path.exists(os.path.join(BIN, "initdb")):
        print(f"SKIPPED: there is no Postgres 15 at {BIN} for {getpass.getuser()}")
        raise SystemExit(77)
