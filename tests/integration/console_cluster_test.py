"""Goal: the routes for topics, groups and nodes report the right figures and respect ACLs.
Method: known records and offsets on embedded and external brokers, and nodes that freeze."""
import contextlib
import time
import urllib.parse

from confluent_kafka import Consumer
from confluent_kafka.admin import AdminClient, NewTopic

from node import Node, wait_for
from pipeline_process import weir
from raw_client import RawClient, batch
from tier import check_speed
from workers import SECONDS, Worker, Workers, basic_login, run_scenarios

ODD_GROUP = 'a/b "<i>" 100% ü'


def await_answer(worker, path, holds=lambda body: not body["problems"], headers=None):
    answers = []

    def is_reached():
        answers[:] = [worker.rest.call("GET", path, headers=headers)]
        return answers[0].status == 200 and holds(answers[0].body)

    try:
        wait_for(is_reached, SECONDS, f"{path} has the expected answer")
    except AssertionError as error:
        raise AssertionError(f"{error}; the last was {answers[0].body}") from None
    return answers[0].body


def column(rows, name):
    return [each[name] for each in rows]


def fill(port):
    with contextlib.closing(RawClient(port)) as client:
        client.create_topics({"orders": 2, "hidden": 1}, configs=[("retention.ms", "-1")])
        wait_for(lambda: client.produce("orders", 0, batch([b"x"] * 10))[0] == 0, SECONDS, "sent")
        client.delete_records("orders", 0, 2)
        for offset in [("billing", "orders", 0, 3), ("billing", "hidden", 0, 0),
                       (ODD_GROUP, "orders", 0, 99)]:
            client.find_coordinator(offset[0])
            wait_for(lambda at=offset: client.commit(*at) == 0, SECONDS, "committed")


def check_figures(worker):
    topic = await_answer(worker, "/topics/orders")
    assert [(each["start"], each["end"]) for each in topic["partitions"]] == [(2, 10), (0, 0)]
    assert topic["records"] == 8 and topic["bytes"] == len(batch([b"x"] * 10)), topic
    assert [each for each in topic["settings"] if not each["default"]] == [
        {"name": "retention.ms", "value": "-1", "default": False}]
    assert column(topic["groups"], "lag") == [0, 7]
    topics = {each["name"]: each for each in await_answer(worker, "/topics")["topics"]}
    assert topics["orders"].items() <= topic.items() and topics["__consumer_offsets"]["internal"]
    groups = await_answer(worker, "/groups")["groups"]
    assert column(groups, "name") == [ODD_GROUP, "billing"]
    assert sorted(groups[1]["topics"]) == ["hidden", "orders"] and groups[1]["lag"] == 7
    odd = await_answer(worker, "/groups/" + urllib.parse.quote(ODD_GROUP, safe=""))
    assert column(odd["offsets"], "committed") == [99] and not odd["members"]
    for path in ("/topics/absent", "/groups/absent", "/topics/" + "x" * 300):
        wait_for(lambda at=path: worker.rest.call("GET", at).status == 404, SECONDS, path[:20])
    assert column(await_answer(worker, "/cluster/nodes")["nodes"], "may_stop") == [False]


def figures_and_members():
    with Worker() as worker:
        fill(worker.port)
        check_figures(worker)
        settings = {"bootstrap.servers": worker.address, "group.id": "billing",
                    "client.id": "till", "enable.auto.commit": False, "fetch.wait.max.ms": 10}
        with contextlib.closing(Consumer(settings)) as consumer:
            consumer.subscribe(["orders"])
            assert consumer.poll(SECONDS).offset() == 3
            group = await_answer(worker, "/groups/billing")
        assert column(group["members"], "client_id") == ["till"]
        assigned = [each for each in group["offsets"] if each["member"]]
        assert column(assigned, "lag") == [7, None] and column(assigned, "end") == [10, 0]


def acls_hide_names():
    settings = ('"authorizer.class.name" = "org.apache.kafka.metadata.authorizer.'
                'StandardAuthorizer"\n"super.users" = "User:ANONYMOUS"')
    login = {"Authorization": basic_login("ann:planted-secret")}
    with Worker(node='http_viewers = { ann = "planted-secret" }', settings=settings) as worker:
        fill(worker.port)
        weir("tool", "kafka-acls", "--bootstrap-server", worker.address, "--add",
             "--allow-principal", "User:ann", "--operation", "Describe", "--topic", "orders",
             "--group", "billing")
        topic = await_answer(worker, "/topics/orders", lambda body: body["groups"], login)
        assert column(topic["groups"], "name") == ["billing"] and not topic["readable"]
        assert not topic["settings"] and "DescribeConfigs" in topic["problems"][-1]
        for path in ("/topics", "/groups", "/groups/billing", "/cluster/nodes"):
            text = str(await_answer(worker, path, headers=login))
            assert "orders" in text, text
            assert not any(name in text for name in ("hidden", "<i>", "__consumer")), text
        nodes = await_answer(worker, "/cluster/nodes", headers=login)["nodes"]
        assert column(nodes, "address") == [worker.address]
        for path in ("/topics/hidden", "/groups/" + urllib.parse.quote(ODD_GROUP, safe="")):
            assert worker.rest.call("GET", path, headers=login).status == 404


def external_broker_restarts():
    with Node() as broker, Worker(bootstrap=broker.address) as worker:
        fill(broker.port)
        check_figures(worker)
        broker.stop()
        wait_for(lambda: worker.rest.call("GET", "/topics").status == 503, SECONDS, "it is missed")
        broker.start()
        check_figures(worker)


def apache_kafka():
    with Workers(count=1, on="kafka") as group:
        fill(group.broker.port)
        assert await_answer(group[0], "/topics/orders")["records"] == 8
        assert await_answer(group[0], "/groups/billing")["lag"] == 7
        assert column(await_answer(group[0], "/cluster/nodes")["nodes"], "voter") == [True]


def await_verdicts(worker, *verdicts):
    return await_answer(worker, "/cluster/nodes",
                        lambda body: column(body["nodes"], "may_stop") == list(verdicts))


def nodes_freeze():
    with Workers() as group:
        admin = AdminClient({"bootstrap.servers": group[0].address, "log_level": 0})
        pair = NewTopic("pair", 1, replica_assignment=[[2, 3]], config={"min.insync.replicas": 2})
        admin.create_topics([pair])["pair"].result(SECONDS)
        for each in group.members:
            reasons = await_verdicts(each, True, False, False)["nodes"][1]["reasons"]
            assert "(pair-0) would fall below min.insync.replicas" in str(reasons)
        for frozen in (group[2], group[1]):
            frozen.freeze()
            for path in ("/topics", "/groups", "/topics/pair", "/cluster/nodes"):
                began = time.monotonic()
                await_answer(group[0], path, bool)
                check_speed(time.monotonic() - began, 12, path)
        alone = await_answer(group[0], "/cluster/nodes", lambda body: not body["quorum"])
        assert alone["problems"] and not any(column(alone["nodes"], "may_stop")), alone
        assert column(alone["nodes"], "running")[1:] == [False, False]
        assert await_answer(group[0], "/topics/pair", bool)["records"] is None
        group[1].thaw()
        group[2].thaw()
        await_verdicts(group[0], True, False, False)


if __name__ == "__main__":
    run_scenarios([figures_and_members, acls_hide_names],
                  [external_broker_restarts, nodes_freeze, apache_kafka])
