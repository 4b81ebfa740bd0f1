"""Goal: Debezium's configurations for MySQL and MariaDB work in Weir, and an imported connector
continues at Debezium's offset with the same keys. Method: the commands of docs/MIGRATE.md replace
the real Debezium after its snapshot and within a transaction, and go back to it."""
import json
import os
import re
import subprocess
import tempfile
import tomllib

import connect_configs as names
from connector_data import await_equal, produce
from docs_test import Document
from migration_test import follow_guide, hand_over
from mysql_pipeline import numbers
from mysql_server import PASSWORD, MySql, versions
from node import WEIR, wait_for, write_text
from pipeline_process import weir
from reading import read_to_end
from systems import run_tool
from workers import SECONDS, Rest, Worker, errors_by_key, kafka_connect, run_scenarios

MYSQL = "io.debezium.connector.mysql.MySqlConnector"
MARIADB = "io.debezium.connector.mariadb.MariaDbConnector"
ROWS = 15000
TABLES = """create database shop; use shop; create table t (id int primary key, n int default 5);
    insert into t (id) values (-1), (-2);
    create table typed (a varchar(9), b decimal(8, 2), c datetime(3), d bigint unsigned,
        e varbinary(4), f date, g enum('x', 'y') default 'y', h tinyint(1), i timestamp, j time,
        k char(3) character set latin1, n int, primary key (a, b, c, d, e, f, g, h, i, j, k));
    insert into typed values ('é😀', -1.50, '2020-01-02 03:04:05.678', 7, x'00ff', '2020-01-02',
        'x', 1, '2020-01-02 03:04:05', '01:02:03', 'ü', 0)"""


def config_of(server, name, **more):
    return {"connector.class": MARIADB if server.is_mariadb else MYSQL, "topic.prefix": name,
            "database.hostname": "127.0.0.1", "database.port": str(server.port),
            "database.user": "weir", "database.password": PASSWORD, "database.server.id": "77",
            "database.include.list": "shop", "schema.history.internal.kafka.topic": name + "-ddl",
            **more}


def records(address, topic):
    produce(address, {topic: []})
    return list(read_to_end(address, topic, 1, fetch_wait_max_ms=10))


def changes(address, prefix):
    found = []
    for each in records(address, prefix + ".shop.t"):
        key, event = json.loads(each.key()), each.value() and json.loads(each.value())
        found.append((event["op"] if event else "tombstone", key["payload"]["id"]))
    return found


def imported(config, directory, status=0):
    write_text(f"{directory}/a.json", json.dumps({"a": config}))
    done = weir("import", "a.json", "--secrets", "secrets.env", cwd=directory)
    assert done.returncode == status and "planted" not in done.stdout + done.stderr, done
    write_text(f"{directory}/weir.toml", done.stdout)
    checked = subprocess.run(["sh", "-ac", '. ./secrets.env; "$0" check', os.path.abspath(WEIR)],
                             capture_output=True, text=True, check=False, cwd=directory)
    assert checked.returncode == 0 and "no effect" not in checked.stderr, (done.stdout, checked)
    return done.stdout


def configurations():
    with MySql("mariadb") as server, tempfile.TemporaryDirectory() as directory:
        usual = config_of(server, "shop", **{"snapshot.mode": "schema_only"})
        text = imported(usual, directory)
        source = tomllib.loads(text)["source"]["a"]
        assert source["type"] == "mysql" and source["snapshot.mode"] == "no_data", text
        assert "slot" not in text and "only the changes after its start" in text, text
        assert "years below 100" in text, text
        text = imported({**usual, "snapshot.mode": "never"}, directory)
        assert "not at its beginning" in text, text
        assert tomllib.loads(text)["source"]["a"]["snapshot.mode"] == "never", text
        former = {**usual, "connector.class": MYSQL, "database.server.name": "old",
                  "table.whitelist": "shop.t", "database.history.kafka.topic": "ddl"}
        del former["topic.prefix"]
        source = tomllib.loads(imported(former, directory))["source"]["a"]
        assert source["topic.prefix"] == "old" and "table.include.list" in source, source
        for key, value in (("gtid.source.includes", "a"), ("include.query", "true"),
                           ("database.ssl.truststore", "t.jks"), ("database.useSSL", "true")):
            assert f"# error: {key}" in imported({**usual, key: value}, directory, status=1)


def rest_and_export():
    with MySql("mariadb") as server, Worker() as worker:
        server.sql(TABLES)
        config = config_of(server, "shop", **{"value.converter": names.JSON,
                                              "value.converter.schemas.enable": "false"})
        assert "topic.prefix" in errors_by_key(worker.rest.validate({**config, "topic.prefix": ""}))
        own = {"connector.class": "weir.MysqlSource", "dsn": server.dsn() + "?ssl-key=/etc/own.pem"}
        assert "rest_paths" in errors_by_key(worker.rest.validate(own)).get("dsn", "")
        worker.rest.create("shop", config)
        worker.rest.create("own", {**own, "dsn": server.dsn(server) + "?ssl-mode=preferred"})
        await_equal(lambda: changes(worker.address, "shop"), [("r", -2), ("r", -1)])
        server.sql("insert into shop.t (id) values (1)")
        await_equal(lambda: changes(worker.address, "shop")[2:], [("c", 1)])
        traced = weir("trace", "shop.shop.t", "1", "--http", worker.worker_id).stdout
        assert f"in transaction {server.executed_gtids()[0][0]} (binlog.0" in traced, traced
        exported = weir("export", "--http", worker.worker_id).stdout
        assert {each["type"] for each in tomllib.loads(exported)["source"].values()} == {"mysql"}
        shown = json.dumps(worker.rest.get("/connectors?expand=info&expand=status"))
        assert "weir:****@127.0.0.1" in shown and "ssl-mode=preferred" in shown, shown
        assert PASSWORD not in shown + exported + worker.log()


def start_debezium(server, connect, address):
    """The connector `idle` stops after its snapshot. `shop` is slow, so that it can be stopped."""
    server.sql(TABLES + "; grant reload, lock tables, show databases on *.* to weir")
    slow = {"max.batch.size": "20", "max.queue.size": "21", "poll.interval.ms": "50"}
    for name, keys in (("idle", {"database.server.id": "78"}), ("shop", slow)):
        connect.create(name, config_of(server, name, **keys, **{
            "schema.history.internal.kafka.bootstrap.servers": address,
            "key.converter": names.JSON}))
        await_equal(lambda name=name: len(records(address, name + ".shop.typed")), 1)
    connect.ok("PUT", "/connectors/idle/stop")
    connect.await_state("idle", "STOPPED")


def write_transaction(server):
    """Has several statements, each with several events of many rows. Returns its records."""
    server.sql(f"""begin; insert into t (id) values (0);
        insert into t (id) select g from {numbers(ROWS)} order by g;
        update t set n = 6 where id > 0 order by id; delete from t where id > {ROWS - 3};
        update typed set n = n + 1; commit""", "shop")
    ids = range(1, ROWS + 1)
    return [("c", 0), *(("c", each) for each in ids), *(("u", each) for each in ids),
            *((op, each) for each in ids[-3:] for op in ("d", "tombstone"))]


def offset_of(connect):
    found = connect.get("/connectors/shop/offsets")["offsets"]
    return found[0]["offset"] if found else {}


def take_over(server, connect, address, directory):
    guide = Document("docs/MIGRATE.md")
    guide.port = int(address.split(":")[1])
    expected = [("r", -2), ("r", -1)]

    def expect_each_change_once(*prefixes):
        for prefix in prefixes:
            wait_for(lambda prefix=prefix: expected[-1] in changes(address, prefix), SECONDS,
                     f"{prefix} has the last change")
            found = changes(address, prefix)
            assert found == expected, (prefix, len(found), set(expected) - set(found))

    try:
        server.sql("insert into shop.t (id) values (-3)")
        expected += [("c", -3), *write_transaction(server)]
        wait_for(lambda: offset_of(connect).get("event", 0) > 9, SECONDS, "Debezium streams")
        connect.ok("PUT", "/connectors/shop/stop")
        connect.await_state("shop", "STOPPED")
        offset = offset_of(connect)
        assert len(changes(address, "shop")) < len(expected), offset
        print("Debezium stopped at", offset, flush=True)
        config = follow_guide(guide, connect, directory)
        expect_each_change_once("shop", "idle")
        for prefix in ("shop", "idle"):
            await_equal(lambda prefix=prefix: len(records(address, prefix + ".shop.typed")), 2)
            debezium, own = records(address, prefix + ".shop.typed")
            assert debezium.key() == own.key(), (debezium.key(), own.key())
        connect.ok("POST", "/connectors",
                   {"name": "shop", "config": config, "initial_state": "STOPPED"})
        for number, port in enumerate((connect.port, guide.second_pages_port), 2 * ROWS):
            hand_over(guide, "shop", port)
            server.sql(f"insert into shop.t (id) values ({number})")
            expected.append(("c", number))
            expect_each_change_once("shop")
        Rest(guide.second_pages_port).await_state("idle")
    finally:
        print(guide.log()[-3000:] if guide.server else "")
        guide.close()


def take_over_when_idle(server, connect, address):
    """Debezium has caught up with a transaction, whose END it has written, or with DDL."""
    for name, statement, topic in (("ended", "insert into t (id) values (-7)", "ended.transaction"),
                                   ("altered", "alter table typed comment 'x'", "altered")):
        config = config_of(server, name, **{
            "database.server.id": "79", "snapshot.mode": "no_data",
            "provide.transaction.metadata": "true",
            "schema.history.internal.kafka.bootstrap.servers": address})
        connect.create(name, config)
        wait_for(lambda name=name: connect.get(f"/connectors/{name}/offsets")["offsets"], SECONDS,
                 "Debezium has read the schema")
        server.sql(statement, "shop")
        wait_for(lambda topic=topic: any(re.search(b'"END"|comment .x.', each.value())
                                         for each in records(address, topic)),
                 SECONDS, "Debezium has delivered the statement")
        connect.ok("PUT", f"/connectors/{name}/stop")
        connect.await_state(name, "STOPPED")
        offsets = connect.get(f"/connectors/{name}/offsets")["offsets"]
        print("Debezium stopped at", offsets[0]["offset"], flush=True)
        with Worker() as worker:
            worker.rest.ok("POST", "/connectors", {"name": name, "initial_state": "STOPPED",
                                                   "config": config | names.PLAIN_JSON})
            worker.rest.ok("PATCH", f"/connectors/{name}/offsets", {"offsets": offsets})
            worker.rest.ok("PUT", f"/connectors/{name}/resume")
            server.sql("update shop.typed set n = n + 1")
            await_equal(lambda name=name, worker=worker: [
                json.loads(each.value())["status"]
                for each in records(worker.address, name + ".transaction")], ["BEGIN", "END"])


def real_debezium():
    jars = run_tool("tests/peers/jars.sh", "debezium-mysql")
    servers = [(each,) for each in versions() if each in ("mariadb", "8.4")]
    servers += [("8.0", "--gtid-mode=OFF")] if "8.0" in versions() else []
    with tempfile.TemporaryDirectory() as plugins:
        os.symlink(jars, f"{plugins}/debezium")
        settings = {"plugin.path": plugins, **names.PLAIN_JSON, "offset.storage.topic": "offsets"}
        for arguments in servers:
            print("on", *arguments, flush=True)
            with (MySql(*arguments) as server,
                  kafka_connect(settings) as (connect, address, directory)):
                start_debezium(server, connect, address)
                take_over(server, connect, address, directory)
            with (MySql(*arguments) as server,
                  kafka_connect(settings) as (connect, address, _)):
                server.sql(TABLES + "; grant reload, lock tables, show databases on *.* to weir")
                take_over_when_idle(server, connect, address)


if __name__ == "__main__":
    run_scenarios([configurations, rest_and_export, real_debezium])
