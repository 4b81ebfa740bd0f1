"""The pipeline that the console's browser scenarios share: a captured Postgres database, a filter,
a view, three sinks and a transform with dead letters. Scenarios leave every component running."""
import contextlib
import json

import confluent_kafka

from http_stub import Reply, Stub
from node import wait_for
from path_proxy import PathProxy
from postgres_server import Postgres, needs_postgres
from raw_client import RawClient
from sync_pair import Database
from workers import SECONDS, Rest, Worker, basic_login

ADMIN, VIEWER = "admin:planted-admin-secret", "guest:planted-guest-secret"
USERS = """http_users = { admin = "planted-admin-secret" }
http_viewers = { guest = "planted-guest-secret" }"""
# As HTML, this would add an element and cause an error in the browser's console.
MARKUP = '<img src="planted" onerror="console.error(1)">'
TABLES = """
create table customers (id bigint primary key, name text, city text);
create table orders (id bigint primary key, customer_id bigint, state text, amount numeric(12, 2),
                     note text);
alter table orders replica identity full;
insert into customers values (1, 'Ada', 'London'), (2, 'Grace', 'New York'), (3, 'Linus', 'Oslo');
insert into orders select g, 1 + g % 3, (array['open', 'paid', 'shipped'])[1 + g % 3],
                          (g - 4690) * 7.25 from generate_series(4700, 4719) g"""
COMPONENTS = """
[source.shop]
type = "postgres"
dsn = "{source}"
format = "exact"

[transform.paid]
sql = '''SELECT id, customer_id, amount FROM "shop.public.orders" WHERE state = 'paid' '''
to = "orders.paid"

[transform.spent]
sql = '''SELECT c.id, c.name, sum(o.amount) AS total FROM "shop.public.customers" c
         JOIN "shop.public.orders" o ON o.customer_id = c.id GROUP BY c.id, c.name'''
to = "report.spent"

[transform.timings]
sql = "SELECT page, ms::int AS ms FROM clicks"
to = "clicks.timed"
dlq = "clicks.dlq"

[sink.copy]
type = "postgres"
dsn = "{target}"
from = ["shop.*"]
retry.backoff = "20ms..200ms"

[sink.hook]
type = "http"
from = ["orders.paid"]
url = "{hook}/orders"
batch.every = "20ms"
retry.backoff = "20ms..200ms"
dlq = "hook.dlq"

[sink.archive]
type = "file"
from = ["report.spent", "clicks.timed"]
path = "{{directory}}/{{topic}}.jsonl"
"""


class AdminRest(Rest):
    def call(self, method, path, body=None, headers=None):
        return super().call(method, path, body,
                            {"Authorization": basic_login(ADMIN), **(headers or {})})


class Shop:
    """`source(SQL)` and `target(SQL)` run statements. The server of the sink `hook` answers with
    `hook_reply`. `body` has the components of the worker `weir`."""

    def __init__(self):
        needs_postgres()
        with contextlib.ExitStack() as cleanup:
            server = cleanup.enter_context(Postgres())
            self.source, self.target = Database(server, "shop"), Database(server, "copy")
            self.source(TABLES)
            self.hook_reply = Reply()
            self.hook = Stub(lambda _request: self.hook_reply).start()
            cleanup.callback(self.hook.stop)
            self.body = COMPONENTS.format(source=self.source.dsn, target=self.target.dsn,
                                          hook=self.hook.url)
            self.weir = cleanup.enter_context(Worker(self.body, node=USERS))
            self.rest = self.weir.rest = AdminRest(self.weir.http_port)
            self.proxy = cleanup.enter_context(PathProxy(self.weir.http_port))
            self.produce("clicks", {"page": "/", "ms": 12})
            self.cleanup = cleanup.pop_all()

    def create_topics(self, partitions_by_name):
        with contextlib.closing(RawClient(self.weir.port)) as client:
            client.create_topics(partitions_by_name)

    def await_topic(self, name):
        wait_for(lambda: self.rest.call("GET", f"/topics/{name}").status == 200, SECONDS,
                 f"the topic {name} exists")

    def produce(self, topic, *values, **options):
        """Dictionaries are sent as JSON. `options` are those of Producer.produce, such as `key`."""
        producer = confluent_kafka.Producer({"bootstrap.servers": self.weir.address})
        producer.list_topics(topic, timeout=SECONDS)
        for each in values:
            producer.produce(topic, json.dumps(each) if isinstance(each, dict) else each, **options)
        assert producer.flush(SECONDS) == 0

    def __enter__(self):
        return self

    def __exit__(self, kind, value, trace):
        self.cleanup.__exit__(kind, value, trace)
