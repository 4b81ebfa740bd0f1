"""Goal: an imported connector continues where Connect stopped: no table is read again, and no
change is lost. Method: start_offsets with a prepared slot, file and group. With --full, the
commands of docs/MIGRATE.md replace the real Debezium while the database is written, and go back."""
import concurrent.futures
import json
import os
import re
import subprocess
import sys
import threading

import confluent_kafka

import connect_configs as names
from connector_data import await_equal, produce
from docs_test import FENCE, ROOT, Document
from node import Node, read_text, wait_for, write_text
from postgres_server import PASSWORD, Postgres, lsn, needs_postgres
from reading import read_to_end
from workers import SECONDS, Rest, Worker, kafka_connect, run_scenarios

sys.path.append(os.path.join(ROOT, "tests/bench"))
from systems import run_tool


def values(address, topic):
    produce(address, {topic: []})
    return [each.value().decode() for each in read_to_end(address, topic, 1, fetch_wait_max_ms=10)]


def changes(address, prefix):
    events = map(json.loads, values(address, prefix + ".public.t"))
    return [(each["op"], each["after"]["id"]) for each in events]


def capture(database, name, at, **more):
    start = [{"partition": {"server": name}, "offset": {"lsn": at, **more}}]
    return (f'[source.{name}]\ntype = "postgres"\ndsn = "{database.dsn()}"\nslot.name = "{name}"\n'
            f'"topic.prefix" = "{name}"\ntables = ["public.t"]\npublication.name = "p"\n'
            f"publication.autocreate.mode = 'disabled'\nstart_offsets = '{json.dumps(start)}'\n")


def prepare_offsets(database, address):
    """Leaves what Connect would. Returns a position within the transaction of the rows 3 and 4,
    and a consumer that is still a member of the sink's group."""
    database.sql("create table t (id int primary key); create table copy (id int);"
                 "create table mirror (id int primary key); insert into mirror values (1), (2);"
                 "insert into t values (1); create publication p for table t")
    for slot in ("given", "stored", "outdated"):
        database.sql(f"select pg_create_logical_replication_slot('{slot}', 'pgoutput')")
    database.sql("insert into t values (2)")
    at = lsn(database.value("insert into t values (3), (4) returning pg_current_wal_insert_lsn()"))
    produce(address, {"connect-offsets": [('["stored",{"server":"stored"}]', f'{{"lsn":{at}}}')],
                      "rows": ['{"id":1}', '{"id":2}']})
    group = confluent_kafka.Consumer({"bootstrap.servers": address, "group.id": "connect-copy",
                                      "enable.auto.commit": False})
    read = [confluent_kafka.TopicPartition("rows", 0, 1)]
    group.committed(read, SECONDS)  # waits for the coordinator
    group.commit(offsets=[confluent_kafka.TopicPartition("rows", 0, 1)], asynchronous=False)
    group.subscribe(["rows"])
    wait_for(lambda: group.poll(0.1), SECONDS, "the consumer has joined")
    return at, group


def check_fresh_starts(worker, database):
    """The option does not apply again after a reset, or to a target that is rebuilt."""
    rest = worker.rest
    await_equal(lambda: rest.get("/connectors/copy/offsets")["offsets"][0]["offset"],
                {"kafka_offset": 3})
    for name in ("lines", "copy"):
        rest.ok("PUT", f"/connectors/{name}/stop")
        rest.await_state(name, "STOPPED")
    rest.ok("DELETE", "/connectors/lines/offsets")
    database.sql("truncate copy; delete from weir.offsets where sink = 'copy'")
    for name in ("lines", "copy"):
        rest.ok("PUT", f"/connectors/{name}/resume")
    await_equal(lambda: values(worker.address, "lines")[2:], ["one", "two", "three"])
    await_equal(lambda: database.value("select count(*) from copy"), 3)
    worker.await_log("no valid offset of Connect for rows-0")


def start_offsets():
    with Postgres() as database, Node(offsets_topic_num_partitions=1) as broker:
        at, member = prepare_offsets(database, broker.address)
        file = os.path.join(broker.directory, "in.txt")
        write_text(file, "one\ntwo\n")
        start = json.dumps([{"partition": {"filename": file}, "offset": {"position": 4}}])
        body = (capture(database, "given", at) + capture(database, "stored", 1) +
                capture(database, "outdated", 1) +
                f'[source.lines]\ntype = "file"\npaths = ["{file}"]\ntopic = "lines"\n'
                f"format = 'text'\ndelivery = 'at_least_once'\nstart_offsets = '{start}'\n"
                f'[sink.copy]\ntype = "postgres"\ndsn = "{database.dsn()}"\nfrom = ["rows"]\n'
                'table = "copy"\n"insert.mode" = "insert"\nstart_offsets = "group"\n'
                f'[sink.mirror]\ntype = "postgres"\ndsn = "{database.dsn()}"\ntable = "mirror"\n'
                'from = ["given.public.t"]\nstart_offsets = "group"\n')

        def await_output(rows, lines, copied):
            for prefix in ("given", "stored"):
                await_equal(lambda prefix=prefix: changes(broker.address, prefix),
                            [("c", each) for each in rows])
            await_equal(lambda: values(broker.address, "lines"), lines)
            for table, ids in (("copy", copied), ("mirror", [1, 2, *rows])):
                query = f"select array_agg(id order by id) from {table}"
                await_equal(lambda query=query: database.value(query), ids)

        with Worker(body, broker.address) as worker:
            worker.rest.await_trace("copy", "stop the connector in Connect")
            member.close()
            await_output([3, 4], ["two"], [2])
            worker.rest.await_trace("outdated", "import again")
            worker.stop()
            database.sql("insert into t values (5)")
            write_text(file, "one\ntwo\nthree\n")
            produce(broker.address, {"rows": ['{"id":3}']})
            worker.start()
            await_output([3, 4, 5], ["two", "three"], [2, 3])
            check_fresh_starts(worker, database)


def other_keys(table="create table t (id int primary key)",
               key='{"schema":{"type":"struct"},"payload":{"id":2}}', third=3):
    """Connect has written `key` for its last change, the row 2."""
    with Postgres() as database, Node() as broker:
        database.sql(table + "; create publication p for table t")
        database.sql("select pg_create_logical_replication_slot('shop', 'pgoutput')")
        (_, _), (at, transaction), _ = database.sql("""insert into t values (1), (2), (3)
            returning pg_current_wal_insert_lsn(), txid_current()""")
        last = lsn(database.value("""select max(lsn) from pg_logical_slot_peek_binary_changes(
            'shop', null, null, 'proto_version', '1', 'publication_names', 'p')
            where get_byte(data, 0) = ascii('I') and lsn < '""" + at + "'"))
        produce(broker.address, {"shop.public.t": [(key, '{"op":"c","after":{"id":2}}')]})
        body = capture(database, "shop", last, lsn_proc=last, txId=transaction)
        with Worker(body, broker.address) as worker:
            worker.rest.await_trace("shop", "differ from those that Connect wrote")
            assert changes(broker.address, "shop") == [("c", 2)]
            # On the way back, Debezium needs all of its offset.
            shown = worker.rest.get("/connectors/shop/offsets")["offsets"][0]["offset"]
            assert shown == {"lsn": last, "lsn_proc": last, "txId": transaction}, shown
            worker.reload_with(body.split("start_offsets")[0])
            await_equal(lambda: changes(broker.address, "shop"), [("c", 2), ("c", third)])


def stop_within_a_key_change(options="", has_keys=True):
    """Connect has written an earlier row 2, and then one, two or three records of the change."""
    records = [(2, '{"op":"r"}', {}), (1, '{"op":"d"}', {}), (1, None, {}),
               (2, '{"op":"c"}', {"__debezium.oldkey": '{"id":1}'})]
    with Postgres() as database, Node() as broker:
        database.sql("create table t (id int primary key); insert into t values (1);"
                     "create publication p for table t")
        for count in (1, 2, 3):
            database.sql(f"select pg_create_logical_replication_slot('s{count}', 'pgoutput')")
            producer = confluent_kafka.Producer({"bootstrap.servers": broker.address})
            for key, value, headers in records[:count + 1]:
                producer.produce(f"s{count}.public.t", value,
                                 f'{{"id":{key}}}' if has_keys else None, headers=headers)
                assert producer.flush(SECONDS) == 0
        transaction = database.value("update t set id = 2 returning txid_current()")
        last = lsn(database.value("""select lsn from pg_logical_slot_peek_binary_changes(
            's1', null, null, 'proto_version', '1', 'publication_names', 'p')
            where get_byte(data, 0) = ascii('U')"""))
        database.sql("insert into t values (3)")

        def written(count):
            found = list(read_to_end(broker.address, f"s{count}.public.t", 1, fetch_wait_max_ms=10))
            assert not any("__weir.maybe" in str(each.headers()) for each in found)
            return [(each.key() and json.loads(each.key())["id"],
                     each.value() and json.loads(each.value())["op"])
                    for each in found if b"__weir.definition" not in (each.key() or b"")]

        def expected(count):
            if has_keys:
                return [(2, "r"), (1, "d"), (1, None), (2, "c"), (3, "c")]
            return [(None, each) for each in ["r", "d", *[None] * (count > 1), "c", "c"]]
        with Worker("".join(capture(database, f"s{count}", last, lsn_proc=last, txId=transaction)
                            + options for count in (1, 2, 3)), broker.address):
            for count in (1, 2, 3):
                await_equal(lambda count=count: written(count), expected(count))


def stop_within_an_exact_key_change():
    stop_within_a_key_change('format = "exact"\n')


def stop_within_a_key_change_without_keys():
    stop_within_a_key_change('smt = [{ type = "io.confluent.connect.transforms.Drop$Key" }]\n',
                             has_keys=False)


def transaction_metadata_continues():
    """Connect has written BEGIN, a message, a truncate and two of three rows."""
    with Postgres() as database, Node() as broker:
        database.sql("create table t (id int primary key); create publication p for table t")
        database.sql("select pg_create_logical_replication_slot('shop', 'pgoutput')")
        transaction = database.value("""select pg_logical_emit_message(true, 'own', '');
            truncate t; insert into t values (1), (2), (3) returning txid_current()""")
        last = lsn(database.value("""select lsn from pg_logical_slot_peek_binary_changes(
            'shop', null, null, 'proto_version', '1', 'publication_names', 'p')
            where get_byte(data, 0) = ascii('I') order by lsn offset 1 limit 1"""))
        body = capture(database, "shop", last, lsn_proc=last, txId=transaction)
        body += 'provide.transaction.metadata = true\nskipped.operations = "none"\n'
        with Worker(body, broker.address):
            await_equal(lambda: [json.loads(each)["event_count"]
                                 for each in values(broker.address, "shop.transaction")], [5])
            assert [json.loads(each)["transaction"]["total_order"]
                    for each in values(broker.address, "shop.public.t")] == [5]


def a_message_shares_its_lsn_with_the_next_row():
    """Connect has stopped after the message, or after the row."""
    with Postgres() as database, Node() as broker:
        database.sql("create table t (id int primary key); create publication p for table t")
        for slot in ("message", "insert"):
            database.sql(f"select pg_create_logical_replication_slot('{slot}', 'pgoutput')")
        transaction, at = database.sql("""
            with m as (select pg_logical_emit_message(true, 'own', ''))
            insert into t select 1 from m returning txid_current(), (table m)""")[0]
        database.sql("insert into t values (2)")
        body = "".join(capture(database, name, lsn(at), lsn_proc=lsn(at), txId=transaction,
                               messageType=name.upper()) for name in ("message", "insert"))
        with Worker(body, broker.address):
            await_equal(lambda: changes(broker.address, "message"), [("c", 1), ("c", 2)])
            await_equal(lambda: changes(broker.address, "insert"), [("c", 2)])
            for name in ("message", "insert"):
                assert values(broker.address, name + ".message") == []


def debezium_stopped_in_a_signalled_snapshot():
    """A chunk is written before the row whose offset it has; a blocking snapshot follows it."""
    with Postgres() as database, Node() as broker:
        database.sql("create table t (id int primary key); create publication p for table t")
        for slot in ("incremental", "blocking"):
            database.sql(f"select pg_create_logical_replication_slot('{slot}', 'pgoutput')")
        (transaction,), *_ = database.sql("insert into t values (1), (2), (3) "
                                          "returning txid_current()")
        at = lsn(database.value("""select lsn from pg_logical_slot_peek_binary_changes(
            'blocking', null, null, 'proto_version', '1', 'publication_names', 'p')
            where get_byte(data, 0) = ascii('I') order by lsn offset 1 limit 1"""))
        body = "".join(capture(database, name, at, lsn_proc=at, txId=transaction,
                               messageType="INSERT", snapshot=name.upper())
                       for name in ("incremental", "blocking"))
        body += capture(database, "unknown", at, incremental_snapshot_collections="[{}]")
        body += '"read.only" = true\n' + capture(database, "again", at, snapshot="INCREMENTAL")
        with Worker(body + '"read.only" = true\n', broker.address) as worker:
            for name in ("unknown", "again"):
                worker.rest.await_trace(name, "may not say whether its change was written")
            await_equal(lambda: changes(broker.address, "incremental"), [("c", 2), ("c", 3)])
            await_equal(lambda: changes(broker.address, "blocking"), [("c", 3)])
            worker.await_log("has not finished a snapshot that a signal started")


def a_transaction_is_open_during_the_way_back(is_slot_behind=False):
    """Debezium's first rows are then older than the position at which it began."""
    with Postgres() as database, Node() as broker:
        database.sql("create table t (id int primary key); create publication p for table t")
        begin = lsn(database.value("select lsn from pg_create_logical_replication_slot('shop', "
                                   "'pgoutput')"))
        database.sql("select pg_copy_logical_replication_slot('shop', 'earlier')")
        of_slot = " from pg_replication_slots where slot_name = 'shop'"
        with Worker(capture(database, "shop", begin), broker.address) as worker, \
                database.connect().cursor() as held:
            held.execute("begin; insert into t values (1) returning txid_current()")
            (transaction,), = held.fetchall()
            database.sql("insert into t values (2)")
            await_equal(lambda: changes(broker.address, "shop"), [("c", 2)])
            database.sql("create table other ()")  # a keepalive moves the position past this
            written = database.value("select pg_current_wal_lsn()::text")
            wait_for(lambda: database.value(f"select confirmed_flush_lsn >= '{written}'" + of_slot),
                     SECONDS, "the slot")
            worker.rest.ok("PUT", "/connectors/shop/stop")
            wait_for(lambda: not database.value("select active" + of_slot), SECONDS, "the stop")
            position = worker.rest.get("/connectors/shop/offsets")["offsets"][0]["offset"]["lsn"]
            held.execute("insert into t values (3); commit")
            row = lsn(database.value("""select min(lsn) from pg_logical_slot_peek_binary_changes(
                'shop', null, null, 'proto_version', '1', 'publication_names', 'p')
                where get_byte(data, 0) = ascii('I')"""))
            assert row < lsn(written)
            offset = {"lsn": row, "lsn_proc": row, "txId": transaction, "messageType": "INSERT"}
            offset["ts_usec"] = database.value("select (extract(epoch from now()) * 1e6)::bigint")
            if is_slot_behind:
                offset["lsn_commit"] = row - 8  # as after a restart of Debezium
                database.sql("""select pg_drop_replication_slot('shop');
                    select pg_copy_logical_replication_slot('earlier', 'shop')""")
            stale = [{"lsn": 8, "lsn_proc": 8, "lsn_commit": 8}, {"ts_usec": 1},
                     {"messageType": "COMMIT"}, {"incremental_snapshot_collections": "[{}]"},
                     {"snapshot": "BLOCKING", "snapshot_completed": False}]
            if is_slot_behind:
                offset |= {"snapshot": "BLOCKING", "snapshot_completed": True}
            for given, status in [*((offset | each, 400) for each in stale),
                                  *((offset | {"messageType": each}, 200)
                                    for each in ("BEGIN", "MESSAGE", "INSERT", "INSERT"))]:
                body = {"offsets": [{"partition": {"source": "postgres-earlier"}, "offset": None},
                                    {"partition": {"server": "shop"}, "offset": given},
                                    {"partition": {"weir": "start_offsets"}, "offset": {"ms": 1}}]}
                assert worker.rest.call("PATCH", "/connectors/shop/offsets", body)[0] == status
                shown = worker.rest.get("/connectors/shop/offsets")["offsets"][0]["offset"]
                assert (shown == given) == (status == 200), (shown, given)
            # The end of the transaction before, which would undo the skip.
            before = {"lsn": position, "lsn_proc": position, "ts_usec": 1, "messageType": "COMMIT"}
            for given in (before, offset | {"lsn": row - 8, "lsn_proc": row - 8}):
                body = {"offsets": [{"partition": {"server": "shop"}, "offset": given}]}
                assert worker.rest.call("PATCH", "/connectors/shop/offsets", body)[0] == 400
            worker.rest.ok("PUT", "/connectors/shop/resume")
            await_equal(lambda: changes(broker.address, "shop"), [("c", 2), ("c", 3)])


def the_slot_is_behind_after_the_way_back():
    a_transaction_is_open_during_the_way_back(is_slot_behind=True)


def other_notation():
    """Connect had decimal.handling.mode = string."""
    other_keys("create table t (id numeric(10, 2) primary key)", '{"id":"2.00"}', "ASw=")


def other_keys_behind_a_definition():
    """The source has written a definition into the topic before its first row."""
    with Postgres() as database, Node() as broker:
        database.sql("create table t (id int primary key); create publication p for table t")
        at = lsn(database.value("select lsn from pg_create_logical_replication_slot('shop', "
                                "'pgoutput')"))
        produce(broker.address, {"shop.public.t": [('{"other":2}', '{"op":"c"}')]})
        with Worker(capture(database, "shop", at) + 'format = "exact"\n', broker.address) as worker:
            wait_for(lambda: len(values(broker.address, "shop.public.t")) > 1, SECONDS,
                     "the definition")
            database.sql("insert into t values (3)")
            worker.rest.await_trace("shop", "differ from those that Connect wrote")


def keys_that_no_sample_can_compare():
    """A Connect in London writes the same tstzrange keys as Weir, but only in winter."""
    types = {"period": True, "period[]": True, "visit": True, "regclass": True, "name": True,
             "time[]": True, "interval": True, "hstore": True, "int2vector": True, "pair": False,
             "tsrange": False, "int8range": False, "timestamptz": False, "int[]": False,
             "region": False, "date": False, "inet": False}
    with Postgres() as database, Node() as broker:
        columns = ", ".join(f'"{name}" {name}' for name in types)
        key = ", ".join(f'"{name}"' for name in types)
        database.sql(f"""create domain period as tstzrange; create type pair as (a int, b text);
            create type visit as (at timestamptz); create type region as enum ('a');
            create extension hstore; create table t ({columns}, other period, primary key ({key}));
            create publication p for table t""")
        at = lsn(database.value("select lsn from pg_create_logical_replication_slot('shop', "
                                "'pgoutput')"))
        body = capture(database, "shop", at)
        with Worker(body, broker.address) as worker:
            worker.await_problem("Keys after a takeover")
            named = set(re.findall(r"column (\S+) of public.t is in the key", worker.log()))
            assert named == {name for name, differs in types.items() if differs}, named
            assert "column other" not in worker.log()
            worker.reload_with(body + 'smt = [{type = "ValueToKey", fields = ["after"]}]\n')
            worker.await_log("column other of public.t may decide the key")
            worker.reload_with(body.split("start_offsets")[0])
            wait_for(lambda: "Keys after" not in worker.page("/health"), SECONDS, "no problem")


def no_keys():
    """Debezium takes a partial unique index for the key."""
    other_keys("create table t (id int); create unique index on t (id) where id > 0")


def truncate_comes_first():
    with Postgres() as database, Node() as broker:
        database.sql("create table t (id int primary key); create publication p for table t")
        at = lsn(database.value("select lsn from pg_create_logical_replication_slot('shop', "
                                "'pgoutput')"))
        database.sql("truncate t")
        produce(broker.address, {"shop.public.t": [('{"id":2}', '{"op":"c","after":{"id":2}}')]})
        body = capture(database, "shop", at) + 'skipped.operations = "none"\n'
        with Worker(body, broker.address):
            await_equal(lambda: len(values(broker.address, "shop.public.t")), 2)


def write_rows(database, ended):
    """Two writers overlap, so transactions do not commit in the order of their changes."""
    while not ended.is_set():
        database.sql("insert into t select from generate_series(1, 10); select pg_sleep(0.05);"
                     "insert into t select from generate_series(1, 10)")


def commands_of(guide, heading):
    text = read_text(os.path.join(ROOT, guide.path)).split(heading)[1].split("\n#")[0]
    return guide.replaced("".join(content for _, content in FENCE.findall(text)))


def follow_guide(guide, connect, directory):
    guide.pages_port = connect.port
    write_text(os.path.join(guide.directory, "worker.properties"),
               read_text(os.path.join(directory, "worker.properties")))
    commands = commands_of(guide, "## Switch a running connector")
    guide.start(["bash", "-euc", commands], listens=False)
    Rest(guide.second_pages_port).await_state("shop")
    config = connect.get("/connectors/shop/config")
    connect.ok("DELETE", "/connectors/shop")
    return config


def hand_over(guide, name, to):
    """Runs the way back. If `to` is Weir's port, it exchanges the two ports."""
    ports = [f":{guide.pages_port}/", f":{guide.second_pages_port}/"]
    commands = commands_of(guide, "### Go back to Debezium").replace("/shop/", f"/{name}/")
    if to == guide.second_pages_port:
        commands = ports[0].join(each.replace(*ports) for each in commands.split(ports[1]))
    subprocess.run(["bash", "-euo", "pipefail", "-c", commands], check=True, timeout=SECONDS)
    Rest(to).await_state(name)


def start_debezium(database, connect, address):
    """The connector `idle` stops after its snapshot, without any change."""
    database.sql("create table t (id serial primary key);"
                 "insert into t select from generate_series(1, 100)")
    for name, keys in (("shop", {}), ("idle", {"slot.name": "idle"})):
        connect.create(name, {**names.captures(database.port, PASSWORD)["library"], **keys,
                              "topic.prefix": name, "schema.include.list": "public",
                              "plugin.name": "pgoutput"})
        await_equal(lambda name=name: len(changes(address, name)), 100)
    connect.ok("PUT", "/connectors/idle/stop")
    connect.await_state("idle", "STOPPED")


def expect_each_row_once(database, address):
    rows = {("r" if each <= 100 else "c", each) for each, in database.sql("table t")}
    for name in ("shop", "idle"):
        await_equal(lambda name=name: rows ^ set(changes(address, name)), set())
        assert len(changes(address, name)) == len(rows), name


def debezium_under_load():
    settings = {"plugin.path": run_tool("tests/peers/debezium.sh"), **names.PLAIN_JSON,
                "offset.storage.topic": "offsets", "offset.flush.interval.ms": "60000"}
    with (Postgres() as database, kafka_connect(settings) as (connect, address, directory),
          concurrent.futures.ThreadPoolExecutor() as pool):
        start_debezium(database, connect, address)
        guide, ended = Document("docs/MIGRATE.md"), threading.Event()
        guide.port = int(address.split(":")[1])
        writers = [pool.submit(write_rows, database, ended) for _ in range(2)]
        try:
            wait_for(lambda: len(changes(address, "shop")) > 2000, SECONDS, "Debezium streams")
            config = follow_guide(guide, connect, directory)
            count = database.value("select count(*) from t") + 1000
            wait_for(lambda: len(changes(address, "shop")) > count, SECONDS, "Weir streams")
            connect.ok("POST", "/connectors",
                       {"name": "shop", "config": config, "initial_state": "STOPPED"})
            for port in (connect.port, guide.second_pages_port, connect.port):
                hand_over(guide, "shop", port)
                count = database.value("select count(*) from t") + 200
                wait_for(lambda count=count: len(changes(address, "shop")) > count, SECONDS,
                         "the next reader streams")
            ended.set()
            for each in writers:
                each.result()
            expect_each_row_once(database, address)
            # The next change begins at the very position that Debezium gets.
            hand_over(guide, "idle", connect.port)
            database.sql("insert into t select from generate_series(1, 3)")
            expect_each_row_once(database, address)
        finally:
            ended.set()
            print(guide.log()[-4000:] if guide.server else "")
            guide.close()


if __name__ == "__main__":
    needs_postgres()
    run_scenarios([start_offsets, other_keys, stop_within_a_key_change],
                  [no_keys, other_notation, truncate_comes_first, transaction_metadata_continues,
                   stop_within_an_exact_key_change, stop_within_a_key_change_without_keys,
                   other_keys_behind_a_definition, keys_that_no_sample_can_compare,
                   a_message_shares_its_lsn_with_the_next_row,
                   a_transaction_is_open_during_the_way_back, the_slot_is_behind_after_the_way_back,
                   debezium_stopped_in_a_signalled_snapshot, debezium_under_load])
