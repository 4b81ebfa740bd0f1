"""Goal: a node that release 96351ac has written opens whole and continues exactly once, without a
new snapshot: views, open windows, Postgres sinks, connectors created by REST, the schema registry,
users, ACLs and quotas. Method: run the archive's node and Postgres server, compare with the
archive's list, make more changes, and let Postgres compute what each view must hold. The first
clicks were deleted from their topic, so only the stored state can complete the open windows."""
import json
import re
import shutil
import tarfile
import tempfile
import tomllib
from pathlib import Path

from confluent_kafka import KafkaError, Producer

from compat_site import SECONDS, Site, door_lines, in_order, parse
from node import wait_for
from postgres_server import Postgres, needs_postgres
from schema_registry import record_of

ARCHIVE = Path(__file__).resolve().parents[1] / "compat/96351ac.tar.xz"
RULES = ("host all reporter 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\n"
         "host replication all 127.0.0.1/32 trust\n")
TABLES = ("customers", "orders", "journal", "items")
VIEWS = ("spent", "largest", "worth")
# What each stream must hold, in Postgres's SQL.
STREAMS = {
    "per_minute": "SELECT page, date_trunc('minute', ts) AS window_start, count(*) AS n "
                  "FROM clicks WHERE n < 1000 GROUP BY 1, 2",
    "visits": "SELECT page, min(ts) AS window_start, count(*) AS n "
              "FROM clicks WHERE n < 1000 GROUP BY 1",
    "bought": "SELECT c.n AS click, b.n AS buy FROM clicks c JOIN buys b "
              "ON b.page = c.page AND b.ts BETWEEN c.ts AND c.ts + interval '1 minute'"}
HELD = {"doors": "PAUSED", "items": "STOPPED"}
SNAPSHOT_ROWS, ALL_ROWS = 40, 140


def states(held):
    names = ("shop", "stock", "replica", "items", "doors", "reports", *VIEWS, *STREAMS)
    return {name: {held.get(name, "RUNNING")} for name in names}


def items(last):
    return [[n, "r" if n <= SNAPSHOT_ROWS else "c", f"{n}.25"] for n in range(1, last + 1)]


def settings(site):
    """What REST and the tools have stored, in the form of stored.json."""
    get = site.registry.get
    found = {f"connector {name}": site.rest.get(f"/connectors/{name}/config")
             for name in ("doors", "reports")}
    for each in get("/schemas?deleted=true"):
        texts = (get(f"/schemas/ids/{each['id']}"), get(f"/schemas/guids/{each['guid']}"))
        found[f"schema {each['subject']} {each['version']}"] = [
            each["id"], each["guid"], each.get("references"),
            *(json.loads(text["schema"]) for text in texts)]
    describe = ("kafka-configs.sh", "--describe", "--entity-type")
    return {**found, "versions": site.registry.versions("names-value"),
            "level": get("/config/names-value")["compatibilityLevel"],
            "mode": get("/mode/people-value")["mode"],
            "ACLs": site.tool("kafka-acls.sh", "--list"), "users": site.tool(*describe, "users"),
            "client quotas": site.tool(*describe, "clients")}


def check_stored(site, stored):
    site.await_value("the states", site.states, states(HELD))
    found = settings(site)
    for key, expected in stored["settings"].items():
        assert found.get(key) == expected, f"{key}: {found.get(key)} instead of {expected}"
    for topic, expected in stored["records"].items():
        places = {tuple(record[:2]) for record in expected}
        records = [[each.partition(), each.offset(), repr(each.key()), repr(each.value()),
                    each.timestamp()[1], repr(each.headers())] for each in site.read(topic)]
        assert [each for each in records if tuple(each[:2]) in places] == expected, topic


def await_copy(site, table, database, expected):
    site.await_value(f"the copy of {table}", lambda: site.rows(f"TABLE {table}", database),
                     expected)


def await_tables(site):
    for table in TABLES:
        await_copy(site, table, "copy", site.rows(f"TABLE {table}"))
    transforms = tomllib.loads((site.folder / "weir.toml").read_text())["transform"]
    for name in VIEWS:
        expected = site.rows(re.sub(r'"\w+\.public\.', '"', transforms[name]["sql"]))
        site.await_value(f"the view {name}", lambda name=name: site.view(name), expected)
        await_copy(site, name, "template1", expected)


def check_windows(site):
    # This aborts the transaction that was open at the kill.
    Producer(site.login(**{"transactional.id": "clicker"})).init_transactions(SECONDS)
    site.send("clicks", [(3000, 5, "/late")], counts=False)
    site.send("buys", [(2, 100, "/0"), (3, 101, "/1")])
    site.send("clicks", [(n, n, f"/{n % 3}") for n in range(100, 150)])
    site.send("clicks", [(1000, 1000, "/end"), (1001, 1000, "/end")])
    for name, query in STREAMS.items():
        site.await_value(f"the results of {name}",
                         lambda name=name: in_order(parse(r.value()) for r in site.read(name)),
                         site.rows(query))
    site.await_value("the late records",
                     lambda: [parse(each.value())["n"] for each in site.read("late")], [3000])
    await_copy(site, "per_minute", "template1", site.rows(STREAMS["per_minute"]))


def check_capture(site, stored):
    for table in TABLES[:3]:
        topic = f"shop.public.{table}"
        places = {tuple(record[:2]) for record in stored["records"][topic]}
        events = {(each.partition(), each.offset()): parse(each.value())
                  for each in site.read(topic) if each.value()}
        assert all(at in places for at, each in events.items() if each["op"] == "r"), topic
        if table == "journal":
            numbers = sorted(int(each["after"]["n"]) for each in events.values() if each["after"])
            assert numbers == list(range(1, ALL_ROWS + 1)), numbers
    known = {key: value[0] for key, value in stored["settings"].items() if key[:7] == "schema "}
    highest = max(known.values())
    ids = [int.from_bytes(each.value()[1:5], "big") for each in site.read("stock.public.items")]
    assert [each <= highest for each in ids] == [True] * 130 + [False] * 10, ids
    name = {"type": "record", "name": "Name", "fields": [{"name": "first", "type": "string"}]}
    assert site.registry.register("names-value", name) == known["schema names-value 1"]
    assert site.registry.register("places-value", record_of()) > highest


def check_held(site):
    assert site.states() == states(HELD), site.states()
    assert site.doors() == door_lines(10) and site.filed_items() == items(SNAPSHOT_ROWS)
    with (site.folder / "files/doors.txt").open("a") as file:
        file.writelines(line + "\n" for line in door_lines(30)[20:])
    for name in HELD:
        site.rest.ok("PUT", f"/connectors/{name}/resume")
    site.await_value("the resumed source", site.doors, door_lines(30))
    site.await_value("the resumed sink", site.filed_items, items(ALL_ROWS))
    site.await_value("the states", site.states, states({}))


def write_error(login, topic, size=1, until=lambda: True):
    """The name of the error that a write gets, or None."""
    results = []
    producer = Producer({**login, "error_cb": lambda error: results.extend(
        [error] if error.code() == KafkaError._AUTHENTICATION else [])})
    producer.produce(topic, "x" * size, on_delivery=lambda error, _: results.append(error))
    wait_for(lambda: producer.poll(0.1) >= 0 and results and until(), SECONDS, f"writing {topic}")
    return results[0] and results[0].name()


def check_users(site):
    alice, pauses = site.login("alice", "SCRAM-SHA-512"), []
    assert write_error(alice, "app.open") is None
    for topic in ("app.closed", "other"):
        assert write_error(alice, topic) == "TOPIC_AUTHORIZATION_FAILED", topic
    assert write_error({**alice, "sasl.password": "wrong"}, "app.open") == "_AUTHENTICATION"
    bob = site.login("bob", "SCRAM-SHA-256", throttle_cb=pauses.append)
    assert write_error(bob, "app.closed", 50_000,
                       lambda: any(each.throttle_time > 0 for each in pauses)) is None


def check(folder):
    stored = json.loads((folder / "stored.json").read_text())
    with Postgres(rules=RULES, copy_of=folder / "pg") as server, Site(folder, server) as site:
        check_stored(site, stored)
        await_tables(site)
        site.change(111, 130)
        server.sql("ALTER TABLE items ADD size int; ALTER TABLE orders RENAME paid TO settled")
        site.change(131, ALL_ROWS)
        check_windows(site)
        await_tables(site)
        check_capture(site, stored)
        check_held(site)
        check_users(site)


def main():
    needs_postgres()
    # Without its state files, the node restores the views from their changelogs.
    for kind, keeps_state in (("clean", True), ("crashed", True), ("clean", False)):
        with tempfile.TemporaryDirectory(prefix="weir-compat.") as top:
            with tarfile.open(ARCHIVE) as files:
                files.extractall(top, [each for each in files if each.name.startswith(kind)])
            if not keeps_state:
                shutil.rmtree(f"{top}/{kind}/data/state")
            check(Path(top, kind))
        print(f"{ARCHIVE.name}, {kind}, state files kept: {keeps_state}: opens whole and continues")


main()
