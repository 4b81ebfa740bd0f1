"""Goal: every API, in every version, needs exactly the rights that its table names.
Method: hand-made requests from users who have only those rights, and from users who have all others
but lack one. With --full, the same tests run on Apache Kafka and the denials must be equal."""
import contextlib
import os
import sys
import unittest
import uuid

import confluent_kafka

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../differential"))
from acl_broker import DENIED, DENY, OPERATIONS, RESOURCES, AclBroker, errors, rule, values
from acl_cases import ALSO, INSTEAD, needed_rights, request, rows, topic_requests
from batches import batch
from messages import decode_response, encode_request
from node import free_port, wait_for
from secure_node import SecureNode
from tier import FULL

READ, WRITE, DESCRIBE = ("topic", "read"), ("topic", "write"), ("topic", "describe")
BROKER = ("cluster", "cluster_action")
IMPLIED_BY = {"describe": ["read", "write", "remove", "alter"],
              "describe_configs": ["alter_configs"]}
LISTINGS = {"list_groups": "group_id", "list_transactions": "transactional_id"}
NOT_IN_KAFKA = {("controller", "describe_client_quotas"),
                ("controller", "describe_user_scram_credentials")}
STACK = contextlib.ExitStack()
BROKERS = {}


def started(is_kafka):
    if is_kafka not in BROKERS:
        BROKERS[is_kafka] = STACK.enter_context(AclBroker(is_kafka))
    return BROKERS[is_kafka]


def denials(response):
    return [code for code in errors(response) if code in DENIED.values()]


def all_rights_but(right, api):
    rights = {(resource, operation) for resource in RESOURCES for operation in OPERATIONS}
    rights -= {(right[0], operation) for operation in [right[1], *IMPLIED_BY.get(right[1], [])]}
    return rights - {("cluster", operation) for operation in INSTEAD.get(api, [])}


def send(broker, row, rights, names=("open",)):
    if row.api == "delete_topics":
        broker.create("open-doomed")
    body = request(row, {name: broker.ids[name] for name in names})
    response = broker.having(*rights, listener=row.listener).call(row.api, row.version, **body)
    assert response, "the connection was closed"
    if row.api == "delete_topics" and 0 in values(response, "error_code"):
        wait_for(lambda: "open-doomed" not in topic_names(broker.admin), 60, "the topic is gone")
    return response


def topic_names(client):
    return values(client.call("metadata", 12, topics=None), "name")


def comparable(response):
    """Without texts, and without what identifies the cluster."""
    if isinstance(response, list):
        return [comparable(each) for each in response]
    if isinstance(response, uuid.UUID):
        return response.int != 0
    if not isinstance(response, dict):
        return response
    own = ("error_message", "brokers", "cluster_id", "next_producer_id", "next_producer_epoch")
    return {key: comparable(each) for key, each in response.items() if key not in own}


class Common:
    is_kafka = False

    def setUp(self):
        self.broker = started(self.is_kafka)
        self.having, self.admin = self.broker.having, self.broker.admin
        absent = NOT_IN_KAFKA if self.is_kafka else set()
        self.rows = [row for row in rows()
                     if row.scope != "none" and (row.listener, row.api) not in absent]

    def body(self, api):
        return topic_requests(0, {"open": self.broker.ids["open"]})[api]

    def test_the_named_rights_are_enough(self):
        for row in self.rows:
            others = [[("cluster", each)] for each in INSTEAD.get(row.api, [])[:1]]
            for rights in [needed_rights(row), *others]:
                with self.subTest(row=row, rights=rights):
                    self.assertEqual(denials(send(self.broker, row, rights)), [])

    def test_each_named_right_is_needed(self):
        for row in self.rows:
            for right in needed_rights(row):
                with self.subTest(row=row, right=right):
                    response = send(self.broker, row, all_rights_but(right, row.api))
                    if row.api in LISTINGS:
                        self.assertEqual(values(response, LISTINGS[row.api]), [])
                    elif row.api == "describe_log_dirs" and row.version < 3:
                        self.assertEqual(response["results"], [])
                    else:
                        self.assertEqual(set(errors(response)), {DENIED[right[0]]})

    def test_only_the_denied_part_of_a_request_is_denied(self):
        for row in self.rows:
            rights = needed_rights(row)
            has_parts = row.scope.startswith("each") or READ in ALSO.get(row.api, [])
            if not has_parts or BROKER in rights:
                continue
            with self.subTest(row=row):
                response = send(self.broker, row, rights, ("open", "secret"))
                if row.api in LISTINGS:
                    self.assertIn("open", values(response, LISTINGS[row.api]))
                    self.assertNotIn("secret", str(response))
                else:
                    self.assertEqual(len(denials(response)), 1)

    def test_listings_and_ids_do_not_reveal_denied_topics(self):
        client = self.having(DESCRIBE, ("group", "describe"))
        for response in (client.call("metadata", 12, topics=None),
                         client.call("describe_topic_partitions", 0),
                         client.call("offset_fetch", 7, group_id="open", topics=None)):
            self.assertIn("open", values(response, "name"))
            self.assertNotIn("secret", str(response))
        by_id = [{"name": None, "topic_id": self.broker.ids["secret"]}]
        for response in (client.call("metadata", 12, topics=by_id),
                         client.call("delete_topics", 6, topics=by_id, timeout_ms=30000)):
            self.assertEqual((errors(response), values(response, "name")), ([29], [None]))
        for name, error in (("open-none", 3), ("secret-none", 29)):
            response = client.call("delete_topics", 5, topic_names=[name], timeout_ms=30000)
            self.assertEqual(errors(response), [error])

    def test_authorized_operations_are_the_clients(self):
        client = self.having(READ, ("group", "read"), ("cluster", "create"))
        topics = client.call("metadata", 10, topics=[{"name": "open"}],
                             include_topic_authorized_operations=True,
                             include_cluster_authorized_operations=True)
        groups = client.call("describe_groups", 5, groups=["open"],
                             include_authorized_operations=True)
        bits = 1 << OPERATIONS["read"] | 1 << OPERATIONS["describe"]
        self.assertEqual(values([topics, groups], "authorized_operations"), [bits, 0, bits])

    def test_options_and_coordinators_need_the_right_on_their_own_resource(self):
        resources = [{"resource_type": 4, "resource_name": "1"},
                     {"resource_type": 32, "resource_name": "open"}]
        client = self.having(("topic", "alter_configs"), ("group", "describe"))
        for api in ("describe_configs", "incremental_alter_configs"):
            self.assertCountEqual(errors(client.call(api, 1, resources=resources)), [31, 30])
        self.assertEqual(errors(client.call("find_coordinator", 3, key="open", key_type=1)), [53])

    def test_creating_a_topic_does_not_use_the_brokers_rights(self):
        response = self.having(WRITE).call("metadata", 12, topics=[{"name": "open-denied"}])
        self.assertEqual(errors(response), [29])
        creator = self.having(WRITE, ("topic", "create"))
        response = creator.call("create_topics", 7, topics=[
            {"name": name, "num_partitions": 1, "replication_factor": 1}
            for name in ("open-made", "secret-denied")])
        made = next(each for each in response["topics"] if each["error_code"] == 0)
        self.assertEqual((errors(made), made["num_partitions"], made["configs"]), ([29], -1, []))
        creator.call("metadata", 12, topics=[{"name": "open-automatic"}])
        wait_for(lambda: "open-automatic" in topic_names(self.admin), 60, "the topic exists")
        self.assertNotIn("denied", str(topic_names(self.admin)))

    def test_an_idempotent_producer_needs_write_on_some_topic(self):
        for right, expected in ((READ, [31]), (WRITE, []), (("cluster", "idempotent_write"), [])):
            response = self.having(right).call("init_producer_id", 4, transactional_id=None)
            self.assertEqual(denials(response), expected)

    def test_a_transactional_batch_needs_its_id(self):
        records = batch([b"value"], producer=(1, 0, 0), attributes=0x10)
        for name in (None, "secret"):
            response = self.having(WRITE, ("transaction", "write")).call(
                "produce", 9, transactional_id=name, acks=-1,
                topic_data=[{"name": "open", "partition_data": [{"records": records}]}])
            self.assertEqual(errors(response), [53])

    def test_a_transaction_shows_only_visible_topics_and_takes_no_internal_ones(self):
        producer = self.admin.call("init_producer_id", 4, transactional_id="open-running",
                                   transaction_timeout_ms=600000)
        for names, expected in ((["__consumer_offsets"], [29]), (["open", "secret"], [])):
            self.assertEqual(expected, errors(self.admin.call(
                "add_partitions_to_txn", 3, v3_and_below_transactional_id="open-running",
                v3_and_below_producer_id=producer["producer_id"],
                v3_and_below_topics=[{"name": name, "partitions": [0]} for name in names])))
        response = self.having(DESCRIBE, ("transaction", "describe")).call(
            "describe_transactions", 0, transactional_ids=["open-running"])
        self.assertEqual(values(response, "topic"), ["open"])

    def test_a_denied_produce_without_acks_closes_the_connection(self):
        client = self.having(READ, is_shared=False)
        self.assertIsNone(client.call("produce", 9, **self.body("produce") | {"acks": 0}))

    def test_a_consumer_cannot_fetch_as_a_follower(self):
        for version in (4, 12, 15, 18):
            response = self.having(READ).call("fetch", version, **self.body("fetch"), replica_id=2,
                                              replica_state={"replica_id": 2})
            self.assertEqual(errors(response), [29])

    def test_a_fetch_session_does_not_outlive_the_right(self):
        client = self.having(READ, is_shared=False)
        first = client.call("fetch", 12, **self.body("fetch"), session_epoch=0)
        self.assertEqual(errors(first), [])
        self.broker.add_rules([rule(client.user, READ, permission_type=DENY, host="127.0.0.1")])
        second = client.call("fetch", 12, session_id=first["session_id"], session_epoch=1)
        self.assertEqual(errors(second), [29])

    def test_an_expression_subscribes_only_to_visible_topics(self):
        client = self.having(READ, ("group", "read"))
        member = {"group_id": "open-regex", "member_id": "member"}
        responses = [client.call("consumer_group_heartbeat", 1, **member, topic_partitions=[],
                                 rebalance_timeout_ms=60000, subscribed_topic_regex="open|secret")]

        def assigned():
            responses.append(client.call("consumer_group_heartbeat", 1, **member,
                                         member_epoch=responses[-1]["member_epoch"]))
            return values(responses, "topic_id")

        wait_for(assigned, 60, "the member has partitions")
        self.assertEqual(set(assigned()), {self.broker.ids["open"]})
        response = self.having(("group", "describe")).call("consumer_group_describe", 1,
                                                           group_ids=["open-regex"])
        self.assertEqual((errors(response), values(response, "members")), ([29], [[]]))

    def test_an_envelope_has_the_rights_of_its_client(self):
        user = self.having(is_shared=False).user
        self.broker.add_rules([rule(user, ("topic", "alter"), host=host)
                               for host in ("127.0.0.9", "0:0:0:0:0:0:0:1")])
        principal = b"\0\0\x05User" + bytes([len(user) + 1]) + user.encode() + b"\0\0"
        inner = encode_request("create_partitions", 3, 1, self.body("create_partitions"))

        def forward(sender, address):
            return self.broker.connect("admin", "controller").call(
                "envelope", 0, request_data=inner, request_principal=sender,
                client_host_address=bytes(address))

        for address, expected in (([127, 0, 0, 9], []), ([0] * 15 + [1], []),
                                  ([127, 0, 0, 1], [29])):
            data = forward(principal, address)["response_data"]
            self.assertEqual(errors(decode_response("create_partitions", 3, data)), expected)
        self.assertEqual(errors(forward(principal[:5], [127, 0, 0, 9])), [97])
        self.assertEqual(errors(forward(principal, [127])), [42])


class OnWeir(Common, unittest.TestCase):
    def test_only_four_apis_need_no_right(self):
        self.assertEqual({row.api for row in rows() if row.scope == "none"}, {
            "api_versions", "sasl_handshake", "sasl_authenticate", "describe_cluster"})

    def test_a_produce_that_commits_needs_the_id_whatever_its_batches(self):
        body = self.body("produce") | {"acks": -1, "transactional_id": "secret", "commits": True}
        self.assertEqual(errors(self.having(WRITE).call("produce", 12, **body)), [53])

    def test_a_denial_is_logged_once_with_its_command(self):
        with AclBroker() as broker:
            client = broker.having()
            self.assertEqual(topic_names(client), [])
            for _ in range(50):
                client.call("heartbeat", 4, group_id="billing")
            log = broker.node.log()
            self.assertIn("denied Heartbeat from 127.0.0.1: User:u0 may not READ group billing; "
                          "allow it with kafka-acls.sh --add --allow-principal User:u0 "
                          "--operation Read --group billing\n", log)
            self.assertLess(log.count("may not"), 10)
            self.assertNotIn("DESCRIBE", log)
            self.assertEqual(broker.node.metric("weir_server_authorization_denials_total"), 50)
            client.call("find_coordinator", 3, key="g")
            client.call("find_coordinator", 3, key="x", key_type=1)
            client.call("init_producer_id", 4, transactional_id=None)
            for grant in ("Read --group g", "Write --transactional-id x", "Write --topic TOPIC"):
                self.assertIn(f"--operation {grant}\n", broker.node.log())

    def test_a_real_producer_is_served_after_the_logged_commands_have_run(self):
        with SecureNode("SASL_PLAINTEXT", acls=True) as node:
            def delivery_error():
                reports = []
                producer = confluent_kafka.Producer(node.client("alice"))
                producer.produce("orders", b"x", on_delivery=lambda error, _: reports.append(error))
                producer.flush(60)
                return reports[0] and reports[0].code()

            for operation in ("Write", "Create"):
                self.assertEqual(delivery_error(), 29)
                command = node.log().rpartition("kafka-acls.sh")[2].split()[:7]
                self.assertIn(operation, command)
                node.tool("kafka-acls", *command).check_returncode()
            self.assertIsNone(delivery_error())
            self.assertIn("a consumer needs Read instead", node.log())

    def test_changes_without_effect_cause_a_warning(self):
        for changes, advice in (({"host": "::1"}, "write the host as 0:0:0:0:0:0:0:1"),
                                ({"host": "127.0.0.0/8"}, "write the host as * or one IP"),
                                ({"principal": "user:x"}, "a principal must begin with User:")):
            self.broker.add_rules([rule("x", READ, permission_type=DENY, **changes)])
            self.assertIn(f"matches no client; {advice}", self.broker.node.log())
        self.assertEqual(self.broker.node.log().count("matches no client"), 3)
        self.broker.add_rules([rule("CN=a, O=b", READ, permission_type=DENY, resource_name="pay*",
                                    resource_pattern_type=3)])
        self.assertIn("on pay* matches no topic; remove the *", self.broker.node.log())
        self.assertIn("matches no client; write the subject without", self.broker.node.log())
        with SecureNode("SASL_PLAINTEXT") as node:
            node.tool("kafka-configs", "--alter", "--user", "alice", "--add-config",
                      "SCRAM-SHA-512=[password=other]").check_returncode()
            self.assertIn("changing the stored user alice has no effect", node.log())

    def test_a_broker_without_an_authorizer_serves_no_client_while_there_are_acls(self):
        with AclBroker() as first, contextlib.ExitStack() as stack:
            def unguarded(number):
                made = AclBroker()
                made.configure({
                    "node.id": number, "process.roles": "broker", "authorizer.class.name": "",
                    "listeners": f"CLIENT://{made.node.address}",
                    "controller.quorum.voters": f"1@127.0.0.1:{first.ports['controller']}"})
                return stack.push(made)

            running = unguarded(2)
            running.node.start()
            client = running.connect("u0")
            self.assertIn("secret", topic_names(client))
            first.add_rules([rule("u0", READ)])
            wait_for(lambda: not topic_names(client), 60, "the client is denied")
            self.assertEqual(errors(client.call("delete_topics", 5, topic_names=["open"])), [29])
            wait_for(lambda: "no authorizer" in running.node.page("/health")[1], 60, "it says why")
            self.assertIn("no authorizer", unguarded(3).node.start_in_vain())
            first.admin.call("delete_acls", 3, filters=[{
                "resource_type_filter": 1, "resource_name_filter": None, "pattern_type_filter": 1,
                "principal_filter": None, "host_filter": None, "operation": 1,
                "permission_type": 1}])
            wait_for(lambda: topic_names(client), 60, "the client is served again")

    def test_a_node_without_metadata_serves_only_super_users(self):
        broker = AclBroker(settings={"allow.everyone.if.no.acl.found": "true"})
        port, node = broker.ports["controller"], broker.node
        voters = f"1@127.0.0.1:{port},2@127.0.0.1:{free_port()}"
        broker.configure({"controller.quorum.voters": voters})

        def listens():
            with contextlib.suppress(ConnectionRefusedError):
                return broker.connect("admin", "controller")

        with contextlib.ExitStack() as stack:
            broker.launch()
            stack.push(broker)
            wait_for(listens, 60, "the controller listener is open")
            for user, expected in (("admin", []), ("u0", [31])):
                response = broker.connect(user, "controller").call("vote", 0, cluster_id="another")
                self.assertEqual(denials(response), expected)
            self.assertIn("User:u0 is not in super.users", node.log())


@unittest.skipUnless(FULL, "runs Apache Kafka")
class OnKafka(Common, unittest.TestCase):
    is_kafka = True
    maxDiff = None

    def test_denials_equal_weirs(self):
        for row in self.rows:
            for right in needed_rights(row):
                with self.subTest(row=row, right=right):
                    rights = all_rights_but(right, row.api)
                    self.assertEqual(comparable(send(started(False), row, rights)),
                                     comparable(send(self.broker, row, rights)))


if __name__ == "__main__":
    with STACK:
        result = unittest.main(exit=False).result
    sys.exit(not result.wasSuccessful())
