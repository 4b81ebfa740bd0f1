"""Outside readers of Iceberg tables. Each is a function

    rows(location, snapshot=None, where=None, s3=None)

that returns a list of dicts in no particular order. `location` names a metadata.json file.
`where` is (column, operator, literal) with an operator of OPERATORS; "=" and "!=" with None test
for null. All readers return their rows through Arrow, so that the values have the same types."""
import contextlib
import datetime
import decimal
import functools
import glob
import importlib.resources
import os
import tempfile
import uuid

from iceberg_peers import REGION, file_io, java_peer, java_properties, require_endpoint

# isort: split
import duckdb
import pyarrow
import pyarrow.parquet
from pyiceberg import expressions
from pyiceberg.manifest import ManifestContent, read_manifest_list
from pyiceberg.serializers import FromInputFile
from pyiceberg.table import StaticTable

from lake_python import peer

# The names of each operator in pyiceberg and in Java.
OPERATORS = {"=": ("EqualTo", "EQ"), "!=": ("NotEqualTo", "NOT_EQ"), "<": ("LessThan", "LT"),
             "<=": ("LessThanOrEqual", "LT_EQ"), ">": ("GreaterThan", "GT"),
             ">=": ("GreaterThanOrEqual", "GT_EQ")}
NULL_TESTS = {"=": ("IsNull", "IS_NULL"), "!=": ("NotNull", "NOT_NULL")}


def metadata_of(location, s3=None):
    """pyiceberg's model of a metadata.json file."""
    require_endpoint(location, s3)
    return FromInputFile.table_metadata(file_io(s3).new_input(location))


def schema_of(metadata, snapshot):
    if snapshot is None:
        return metadata.schema()
    return metadata.schema_by_id(metadata.snapshot_by_id(snapshot).schema_id) or metadata.schema()


def reachable_files(location, snapshot=None, s3=None):
    """The locations that one snapshot or all snapshots use, as sets under the keys `lists`,
    `manifests`, `data` and `deletes`. Entries with the status DELETED do not count."""
    io = file_io(s3)
    found = {"lists": set(), "manifests": set(), "data": set(), "deletes": set()}
    for each in metadata_of(location, s3).snapshots:
        if snapshot not in (None, each.snapshot_id):
            continue
        found["lists"].add(each.manifest_list)
        for manifest in read_manifest_list(io.new_input(each.manifest_list)):
            if manifest.manifest_path not in found["manifests"]:
                found["manifests"].add(manifest.manifest_path)
                kind = "data" if manifest.content == ManifestContent.DATA else "deletes"
                found[kind].update(entry.data_file.file_path
                                   for entry in manifest.fetch_manifest_entry(io))
    return found


def pyiceberg_rows(location, snapshot=None, where=None, s3=None):
    metadata = metadata_of(location, s3)
    if where:  # pyiceberg looks for the column in the current schema, whatever the snapshot
        metadata = metadata.model_copy(
            update={"current_schema_id": schema_of(metadata, snapshot).schema_id})
    table = StaticTable(("tests", "table"), metadata, location, file_io(s3), None)
    scan = table.scan(snapshot_id=snapshot)
    if where:
        column, operator, literal = where
        if literal is None:
            scan = scan.filter(getattr(expressions, NULL_TESTS[operator][0])(column))
        else:
            scan = scan.filter(getattr(expressions, OPERATORS[operator][0])(column, literal))
    return scan.to_arrow().to_pylist()


def sql_filter(where, quote, placeholder):
    if not where:
        return ""
    column, operator, literal = where
    test = f"{operator} {placeholder}"
    if literal is None:
        test = {"=": "IS NULL", "!=": "IS NOT NULL"}[operator]
    return f" WHERE {quote}{column.replace(quote, quote * 2)}{quote} {test}"


def literals_of(where):
    return [where[2]] if where and where[2] is not None else []


@functools.cache
def duckdb_connection(s3=None):
    connection = duckdb.connect(config={
        "autoinstall_known_extensions": False, "autoload_known_extensions": False,
        "allow_persistent_secrets": False, "enable_external_file_cache": False})
    for name in ("avro", "httpfs", "iceberg"):
        folder = importlib.resources.files(f"duckdb_extension_{name}")
        connection.load_extension(
            f"{folder}/extensions/v{duckdb.__version__}/{name}.duckdb_extension")
    connection.execute("SET GLOBAL TimeZone = 'UTC'")
    if s3:
        scheme, address = s3.endpoint.split("://")
        connection.execute(
            "CREATE SECRET (TYPE s3, KEY_ID ?, SECRET ?, ENDPOINT ?, USE_SSL ?, REGION ?, "
            "URL_STYLE 'path')", [s3.key, s3.secret, address, scheme == "https", REGION])
    return connection


def duckdb_rows(location, snapshot=None, where=None, s3=None):
    require_endpoint(location, s3)
    version = "" if snapshot is None else f", snapshot_from_id = {snapshot}"
    query = f"SELECT * FROM iceberg_scan(?{version})" + sql_filter(where, '"', "?")
    with duckdb_connection(s3).cursor() as cursor:
        return cursor.execute(query, [location, *literals_of(where)]).to_arrow_table().to_pylist()


@functools.cache
def install(option):
    peer("lake.sh", option)
    importlib.invalidate_caches()


@functools.cache
def clickhouse_connection():
    install("--clickhouse")
    import chdb
    return chdb.connect(":memory:")


def clickhouse_literal(value):
    if isinstance(value, datetime.datetime):
        value = value.astimezone(datetime.UTC).replace(tzinfo=None) if value.tzinfo else value
        return f"toDateTime64('{value}', 6, 'UTC')"
    if isinstance(value, int | float):
        return repr(value)
    content = value if isinstance(value, bytes) else str(value).encode()
    return "'" + "".join(f"\\x{byte:02x}" for byte in content) + "'"


def clickhouse_rows(location, snapshot=None, where=None, s3=None):
    """Only for --full. ClickHouse cannot read deletion vectors."""
    types = schema_of(metadata_of(location, s3), snapshot).as_arrow()
    folder, _, name = location.rpartition("/metadata/")
    if location.startswith("s3"):
        directory, function = ".", "icebergS3"
        arguments = [f"{s3.endpoint}/{folder.partition('://')[2]}/", s3.key, s3.secret]
    else:
        directory, function = folder.removeprefix("file:").replace("///", "/"), "icebergLocal"
        arguments = [directory]
    literal = "".join(map(clickhouse_literal, literals_of(where)))
    query = (f"SELECT * FROM {function}({', '.join(map(clickhouse_literal, arguments))}, "
             f"SETTINGS iceberg_metadata_file_path = 'metadata/{name}')"
             f"{sql_filter(where, '`', literal)} SETTINGS session_timezone = 'UTC', "
             "output_format_parquet_string_as_string = 0, use_iceberg_metadata_files_cache = 0")
    if snapshot is not None:
        query += f", iceberg_snapshot_id = {snapshot}"
    connection = clickhouse_connection()
    with contextlib.chdir(directory):  # it opens local files only below the working directory
        content = connection.query(query, "Parquet").bytes()
    if not content:
        return []
    # ClickHouse has one type for text and bytes, and a zone in every timestamp.
    table = pyarrow.parquet.read_table(pyarrow.BufferReader(content))
    return pyarrow.table({name: table[name].cast(types.field(name).type)
                          for name in table.column_names}).to_pylist()


def java_filter(column, operator, literal):
    if literal is None:
        return column, NULL_TESTS[operator][1], None
    if isinstance(literal, bytes):
        literal = {"hex": literal.hex()}
    elif isinstance(literal, datetime.date):
        literal = literal.isoformat()
    elif isinstance(literal, decimal.Decimal):
        literal = str(literal)
    return column, OPERATORS[operator][1], literal


@contextlib.contextmanager
def java_reader():
    """Only for --full. Yields the function that reads with IcebergGenerics, in one JVM."""
    with java_peer() as java:
        def rows(location, snapshot=None, where=None, s3=None):
            names = [each.name for each in schema_of(metadata_of(location, s3), snapshot).fields]
            with tempfile.TemporaryDirectory(prefix="weir-rows.") as directory:
                output = f"{directory}/rows.parquet"
                size = java(location=location, snapshot=snapshot, output=output,
                            filter=where and java_filter(*where),
                            properties=java_properties(s3 if location.startswith("s3") else None))
                if not size:
                    return []
                # Java's writer escapes names, as for Avro. Those in structs stay escaped.
                return pyarrow.parquet.read_table(output).rename_columns(names).to_pylist()
        yield rows


class Spark:
    def __init__(self, session):
        self.session = session

    def sql(self, statement, *literals):
        """The rows of a statement, which may have a `?` for each literal."""
        return self.session.sql(statement, list(literals) or None).toArrow().to_pylist()

    def add_catalog(self, properties):
        """Returns its name."""
        name = f"catalog_{uuid.uuid4().hex}"
        self.session.conf.set(f"spark.sql.catalog.{name}", "org.apache.iceberg.spark.SparkCatalog")
        for key, value in {**properties, "cache-enabled": "false"}.items():
            self.session.conf.set(f"spark.sql.catalog.{name}.{key}", value)
        return name

    def use(self, catalog):
        """Makes a Catalog of iceberg_catalog.py the current one, bypassing its gateway."""
        self.sql("USE " + self.add_catalog({
            "type": "rest", "uri": catalog.direct.url, "rest-metrics-reporting-enabled": "false",
            **java_properties(catalog.s3)}))

    def rows(self, location, snapshot=None, where=None, s3=None):
        require_endpoint(location, s3)
        # Spark opens a file in S3 only through a catalog. Registering it writes nothing.
        name = self.add_catalog({
            "type": "jdbc", "uri": "jdbc:sqlite::memory:", "clients": "1", "warehouse": "unused",
            "jdbc.schema-version": "V1",
            **java_properties(s3 if location.startswith("s3") else None)})
        self.sql(f"CALL {name}.system.register_table('tests.t', '{location}')")
        version = "" if snapshot is None else f" VERSION AS OF {snapshot}"
        return self.sql(f"SELECT * FROM {name}.tests.t{version}{sql_filter(where, '`', '?')}",
                        *literals_of(where))


@contextlib.contextmanager
def spark():
    """Only for --full. Yields a Spark. Its JVM ends with the test's process."""
    install("--spark")
    from pyspark.sql import SparkSession
    jars = glob.glob(peer("jars.sh", "iceberg-spark") + "/*.jar")
    os.environ["SPARK_LOCAL_IP"] = "127.0.0.1"
    with tempfile.TemporaryDirectory(prefix="weir-spark.") as directory:
        settings = {
            "master": "local[1]", "ui.enabled": "false", "ui.showConsoleProgress": "false",
            "log.level": "ERROR", "driver.bindAddress": "127.0.0.1", "driver.host": "127.0.0.1",
            "driver.extraClassPath": ":".join(jars), "sql.warehouse.dir": directory,
            "sql.session.timeZone": "UTC", "sql.caseSensitive": "true",
            "sql.shuffle.partitions": "1",
            # Spark's Arrow needs Netty's access to memory, which is off by default on Java 25.
            "driver.extraJavaOptions": "--sun-misc-unsafe-memory-access=allow",
            "sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions"}
        with SparkSession.builder.config(
                map={f"spark.{key}": value for key, value in settings.items()}
        ).getOrCreate() as session:
            yield Spark(session)
