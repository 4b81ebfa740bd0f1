"""Goal: cuts follow renamed topics, scale to many partitions, and are optional where access to
weir-cuts is denied. Method: real servers; Apache Kafka for its access rules."""
import json
import os
import subprocess
import sys

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../peers"))
from kafka_node import KafkaNode
from sync_pair import main, scenario

CLIENTS = [f'producer = "{each}"\nconsumer = "{each}"\n' for each in ("own", "librdkafka")]


@scenario
def renamed_topics(sync):
    sync.source("""create table items(id int primary key, t varchar(7));
        create table empty(id int primary key); insert into items values (1, 'a')""")
    sync.start({"from": ["to.*"]}, {"partitions": 2, "smt": [
        {"type": "RegexRouter", "regex": "shop.public.(.*)", "replacement": "to.$1"}]})
    sync.streaming()
    sync.identical("items", "empty")
    cuts = [json.loads(each.value()) for each in sync.records("weir-cuts", 2)]
    assert cuts[0]["loading"] == ["to.empty", "to.items"], cuts
    assert cuts[1]["n"] == cuts[0]["n"] + 1, cuts
    assert all("__weir.order" in dict(each.headers()) for each in sync.records("to.items", 2))


@scenario
def backlog_of_many_partitions(sync):
    tables = [f"t{number}" for number in range(30)]
    sync.source("".join(f"create table {each}(id serial primary key, t text);" for each in tables))
    total = "select " + " + ".join(f"(select count(*) from {each})" for each in tables)
    for client in CLIENTS:
        sync.weir.write(sync.components(source={"partitions": 4}), node=client)
        sync.weir.start()
        sync.streaming()
        sync.target("begin; lock table t0")
        for _ in range(10):
            sync.source("".join(f"insert into {each}(t) select repeat('x', 500) "
                                "from generate_series(1, 600);" for each in tables))
        sync.captured(tables[-1], f'"id":{sync.source.value("select max(id) from t0")},')
        sync.target("commit")
        sync.expect_same(total)
        assert sync.weir.rss_mib("VmHWM") < 150, sync.weir.rss_mib("VmHWM")
        sync.weir.stop()


@scenario
def denied_cuts(sync):
    def add_rule(verb, operation):
        subprocess.run([kafka.tool("run-class"), "org.apache.kafka.tools.AclCommand",
                        "--bootstrap-server", kafka.address, "--add",
                        f"--{verb}-principal", "User:ANONYMOUS", "--operation", operation,
                        "--topic", "weir-cuts"], check=True, capture_output=True)

    sync.source("create table items(id serial primary key)")
    with KafkaNode(authorizer_class_name="org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                   allow_everyone_if_no_acl_found="true") as kafka:
        sync.weir.bootstrap = kafka.address
        add_rule("allow", "All")
        for operation in ("Write", "All"):
            add_rule("deny", operation)
            for client in CLIENTS:
                sync.weir.write(sync.components(source={"partitions": 2}), node=client)
                sync.weir.start()
                sync.apply("items", "insert into items default values")
                assert "continuing without cuts" in sync.weir.log()[sync.weir.begun:]
                sync.weir.stop()


if __name__ == "__main__":
    main()
