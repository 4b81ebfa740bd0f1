"""Goal: the Debian package and the container image work on a bare Debian 12 and capture a database.
Method: build the package and install it in two copies of a debootstrap root, once as
docs/DEPLOYMENT.md says and once by the Dockerfile's steps. Both then run on their default ports in
a private network namespace, next to a PostgreSQL set up as in compose.yaml. Neither systemd nor a
container engine runs: the test executes the commands of the unit and of the image as their user."""
import json
import os
import re
import shlex
import shutil
import sys
from concurrent.futures import ThreadPoolExecutor

import container_steps
from debian_root import Root, bootstrap, isolate_network, scratch_space
from deployment_steps import BUILD, SOURCE, run, steps
from node import wait_for
from postgres_server import BIN, Postgres

UNIT = "/usr/lib/systemd/system/weir.service"
ENABLED = "/etc/systemd/system/multi-user.target.wants/weir.service"
FILES = """include/connect/abi/plugin.h include/connect/sdk/plugin.hpp lib/libweir_broker.a
    include/weir/broker/server/node.hpp lib/cmake/weir/weir-config.cmake lib/pkgconfig/weir-sdk.pc
    lib/pkgconfig/weir-broker.pc share/man/man1/weir.1.gz share/bash-completion/completions/weir
    share/zsh/vendor-completions/_weir share/doc/weir/copyright share/zoneinfo/UTC""".split()


def build_package():
    assert container_steps.run_build_stage() == steps("Build the package")
    return max(SOURCE.glob("build/package/packages/weir_*.deb"), key=os.path.getmtime)


def install_package(root, package):
    shutil.copy(package, root.directory)
    assert root.shell(steps("Install the package")).endswith(run(BUILD / "bin/weir", "--version"))
    assert [each for each in FILES if not root.path("usr/" + each).is_file()] == []
    assert root.run("dpkg", "--verify", "weir") == ""
    assert "libroaring" not in run("dpkg-deb", "--field", package, "Depends")
    for tool in BUILD.glob("bin/kafka-*.sh"):
        assert os.readlink(root.path("usr/bin/" + tool.name)) == "/usr/bin/weir"
    root.run("connector_check", "/usr/lib/weir/connectors/generator.so", "sink", "blackhole")
    assert root.run("stat", "-c", "%U %a", "/etc/weir/environment", "/var/lib/weir") == \
        "root 600\nweir 750\n"
    root.shell(steps("File access"))
    add_mysql(root, package)
    add_lake(root, package.with_name(package.name.replace("weir_", "weir-lake_")))


def add_mysql(root, package):
    assert "libmariadb" not in run("dpkg-deb", "--field", package, "Depends")
    shutil.copy(package.with_name(package.name.replace("weir_", "weir-mysql_")), root.directory)
    shutil.copy(SOURCE / "examples/mysql/pipeline.toml", root.path("mysql.toml"))
    assert "install the package weir-mysql" in root.shell("! weir check mysql.toml 2>&1")
    root.shell(steps("Add MySQL and MariaDB") + "\nweir check mysql.toml")


def add_lake(root, package):
    shutil.copy(package, root.directory)
    for name in "lake", "iceberg":
        shutil.copy(SOURCE / f"examples/{name}/pipeline.toml", root.path(f"{name}.toml"))
        assert "install the package weir-lake" in root.shell(f"! weir check {name}.toml 2>&1")
    root.shell(steps("Add Parquet and Iceberg") + "\nweir check lake.toml\nweir check iceberg.toml")
    assert root.run("weir", "plugins", "--json") == run(
        BUILD / "bin/weir", "plugins", "--json").replace(f"{BUILD}/bin", "/usr/lib/weir")
    root.run("dpkg", "--purge", "weir-lake", "weir-mysql")
    assert root.run("id", "-Gn", "weir") == "weir adm\n"


def unit_is_valid(root):
    assert run("systemd-analyze", "verify", "--man=no", "--recursive-errors=no",
               f"--root={root.directory}", "weir.service") == ""
    assert not root.path(ENABLED).is_symlink()
    run("systemctl", f"--root={root.directory}", "enable", "weir")
    assert root.path(ENABLED).is_symlink()


def unit_values(root, key):
    return re.findall(rf"^{key}=-?(.*)", root.path(UNIT).read_text(), re.M)


def start_service(root):
    root.user = unit_values(root, "User")[0] + ":" + unit_values(root, "Group")[0]
    root.workdir, = unit_values(root, "WorkingDirectory")
    variables = root.path(*unit_values(root, "EnvironmentFile")).read_text()
    root.environment = dict(re.findall(r"^(\w+)=(.*)", variables, re.M))
    return root.serving(*shlex.split(*unit_values(root, "ExecStart")))


def as_administrator(root, script):
    root.user, root.workdir = "root", "/"
    return root.shell(script)


def topics(root):
    return root.run("kafka-topics.sh", "--bootstrap-server", "127.0.0.1:9092", "--list").split()


def captures(root, postgres, folder):
    """Inserts a customer. Every customer must then be in the sink's files exactly once."""
    postgres.sql("INSERT INTO customers(name) VALUES ('Ada')", "shop")
    expected = [row[0] for row in postgres.sql("SELECT id FROM customers ORDER BY id", "shop")]

    def written():
        events = [json.loads(line)
                  for file in root.path("/var/lib/weir/changes").glob(f"{folder}/*.jsonl")
                  for line in file.read_text().splitlines()]
        return sorted(each.get("after_id") or each["after"]["id"]
                      for each in events if each["op"] != "u")
    wait_for(lambda: expected[-1] in written(), 60, "the customer is in a file")
    assert written() == expected, written()


def service_runs(root, postgres):
    clock = root.path("/etc/weir/clock.toml")
    with start_service(root) as process:
        reload = "\n".join(unit_values(root, "ExecReload")).replace("${MAINPID}", str(process.pid))
        clock.write_text('[source.clock]\ntype = "generator"\n')
        assert "clock.toml" in root.shell(reload, code=2)
        clock.write_text('[source.clock]\ntype = "generator"\ntopic = "clock"\n')
        root.shell(reload)
        wait_for(lambda: "clock" in topics(root), 60, "the reload adds a source")
    clock.unlink()
    postgres.sql("ALTER ROLE weir PASSWORD 'change-me'")
    as_administrator(root, steps("Add a pipeline").replace(":5432", f":{postgres.port}"))
    with start_service(root):
        captures(root, postgres, "shop.public.customers")
    # An upgrade keeps the password and the data, and capture resumes where it stopped.
    as_administrator(root, "dpkg --install weir_*.deb")
    with start_service(root):
        captures(root, postgres, "shop.public.customers")


def purge_keeps_the_data(root):
    as_administrator(root, "dpkg --purge weir")
    for each in ("/usr/bin/weir", "/usr/lib/weir", "/etc/weir/environment", UNIT, ENABLED):
        assert not os.path.lexists(root.path(each)), each
    assert root.path("/var/lib/weir/data/meta.properties").exists()


def postgres_command(postgres, service, program, *arguments):
    return run(f"{BIN}/{program}", *arguments,
               env={**service["environment"], "PGHOST": postgres.directory, "PGUSER": "postgres",
                    "PGPORT": str(postgres.port)})


def initialize_postgres(postgres, service, directory):
    """Does what the postgres image does on its first start."""
    container_steps.copy_mounts(service, directory)
    database = service["environment"]["POSTGRES_DB"]
    postgres.sql(f"CREATE DATABASE {database}")
    for script in sorted(directory.glob("docker-entrypoint-initdb.d/*.sql")):
        postgres_command(postgres, service, "psql", "-v", "ON_ERROR_STOP=1", "-f", script, database)
    postgres_command(postgres, service, *service["healthcheck"]["test"][1:])


def image_runs_alone(root, image):
    assert not root.path("/usr/lib/libweir_broker.a").exists()
    root.run(*image["HEALTHCHECK"], code=1)
    root.environment = {"WEIR_ADVERTISED": "127.0.0.1:19092"}
    with root.serving(*image["ENTRYPOINT"], *image["CMD"]):
        assert "healthy" in root.run(*image["HEALTHCHECK"])
        assert " at 127.0.0.1:19092" in run("kcat", "-L", "-b", "127.0.0.1:9092")


def compose_runs(root, image, postgres, services):
    weir = services["weir"]
    assert container_steps.copy_mounts(weir, root.directory) == image["VOLUME"]
    assert {port.split(":")[-1] for port in weir["ports"]} <= set(image["EXPOSE"])
    root.path("/etc/hosts").write_text(f"127.0.0.1 localhost {' '.join(services)}\n")
    root.environment = {name: value.replace(":5432", f":{postgres.port}")
                        for name, value in weir["environment"].items()}
    _, trade, tap = (shlex.split(line)[4:] for line in steps("Compose").splitlines())
    with root.serving(*image["ENTRYPOINT"], *image["CMD"]):
        postgres_command(postgres, services["postgres"], *trade)
        captures(root, postgres, "customers")
        assert '"state":"open"' in root.run(*tap, timeout=60)
        assert root.run("kafka-broker-api-versions.sh", "--bootstrap-server",
                        "weir:29092").startswith("weir:29092 ")
        root.run(*image["HEALTHCHECK"])
    assert root.path(*image["VOLUME"]).joinpath("data/meta.properties").exists()


def main():
    if BUILD != (SOURCE / "build/release").resolve():
        print("SKIPPED: the package is compared with build/release, but WEIR_BIN is another build")
        sys.exit(77)
    os.umask(0o022)
    with scratch_space() as scratch:
        with ThreadPoolExecutor() as pool:
            bootstrapped = pool.submit(bootstrap, scratch / "base")
            package = build_package()
            bootstrapped.result()
            machine = Root(scratch / "base", scratch / "machine")
            container = Root(scratch / "base", scratch / "container")
            installed = pool.submit(install_package, machine, package)
            image = container_steps.run_final_stage(container, package)
            installed.result()
        unit_is_valid(machine)
        isolate_network()
        image_runs_alone(container, image)
        services = container_steps.services()
        settings = dict(each.split("=") for each in services["postgres"]["command"][2::2])
        with Postgres(**{"wal_level": "replica", **settings}) as postgres:
            initialize_postgres(postgres, services["postgres"], scratch / "postgres")
            compose_runs(container, image, postgres, services)
        with Postgres() as postgres:
            initialize_postgres(postgres, services["postgres"], scratch / "postgres")
            service_runs(machine, postgres)
        purge_keeps_the_data(machine)
        print(f"{package.name}: {package.stat().st_size / 1e6:.1f} MB; service and image work")


main()
