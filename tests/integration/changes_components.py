"""The components of changes_test.py. A class says how one is configured, what its output must be,
and what it is. To add a connector, add a class, and an instance to `all_components`.

No expectation comes from Weir: it is Postgres's answer, or the list of the events that were sent.
"""
import json
import os

import psycopg2

from node import read_text
from postgres_capture import component

CUSTOMERS = "select id, name from customers"
ORDERS = "select id, customer_id, amount, state from orders"


class Component:
    kind = type = None
    inputs = ()  # the roles whose trouble also explains a wrong output of this one
    variants = ({},)  # the options between which an edit chooses

    def __init__(self, role):
        self.role = self.name = role
        self.history = [0]  # of variants; the last one applies
        self.is_present, self.is_paused, self.is_from_rest = True, False, False

    @property
    def variant(self):
        return self.variants[self.history[-1]]

    def options(self, site):
        raise NotImplementedError

    def expected(self, site):
        raise NotImplementedError

    def actual(self, site):
        raise NotImplementedError

    def text(self, site):
        return component(self.kind, self.name, self.options(site), self.type)

    def config(self, site):
        config = {"connector.class": self.type or "sql"}
        for key, value in self.options(site).items():
            text = value if isinstance(value, str) else json.dumps(value)
            config[key] = ",".join(value) if isinstance(value, list) else text
        return config


class Capture(Component):
    kind, type = "source", "postgres"
    variants = ({}, {"heartbeat.interval.ms": 500})

    def options(self, site):
        mask = {"columns.mask": ["public.customers.email"]} if site.is_masked else {}
        return {"dsn": site.server.dsn(site.source), "topic": "{table}", "compact": True,
                "tables": ["public.customers", "public.orders"],
                "slot.name": f"{site.source}_{self.name}", **mask, **self.variant}

    def expected(self, site):
        return site.sql(CUSTOMERS) + site.sql(ORDERS)

    def actual(self, site):
        def rows(topic, columns):
            rows = (event.get("payload", event)["after"] for event in site.table(topic))
            return [tuple(row[each] for each in columns.split()) for row in rows if row]

        return rows("customers", "id name") + rows("orders", "id customer_id amount state")


class View(Component):
    """Postgres runs the same text, because the topics are named like its tables."""
    kind = "transform"

    def __init__(self, role, inputs, *queries):
        super().__init__(role)
        self.inputs, self.variants = inputs, [{"sql": each} for each in queries]

    def options(self, site):
        return {"to": self.role, "retry.backoff": "20ms..200ms", **self.variant}

    def expected(self, site):
        query = f"select to_jsonb(answer) from ({self.variant['sql']}) answer"
        return [sorted(row.items()) for row, in site.sql(query)]

    def actual(self, site):
        return [sorted(row.items()) for row in site.table(self.role)]


class Replica(Component):
    kind, type, inputs = "sink", "postgres", ("capture",)
    variants = ({}, {"batch.size": 2})

    def options(self, site):
        return {"dsn": site.server.dsn(site.target), "from": ["customers", "orders"],
                "schema.evolution": "full", **self.variant}

    def expected(self, site):
        return site.sql(CUSTOMERS) + site.sql(ORDERS)

    def actual(self, site):
        try:
            return site.server.sql(CUSTOMERS, site.target) + site.server.sql(ORDERS, site.target)
        except psycopg2.errors.UndefinedTable:
            return []


class Archive(Component):
    kind, type = "sink", "file"
    variants = ({}, {"log_errors": False})

    def options(self, site):
        return {"from": ["events"], "path": f"{site.files}/archive", "format": "raw",
                **self.variant}

    def expected(self, site):
        return site.sent

    def actual(self, site):
        path = f"{site.files}/archive"
        return read_text(path).splitlines() if os.path.exists(path) else []


def all_components():
    window = ("SELECT page, window_start, count(*) AS n FROM events, tumble(ts, '{}') "
              "GROUP BY page, window_start")
    return [
        Capture("capture"),
        View("totals", ("capture",),
             "SELECT state, count(*) AS n FROM orders GROUP BY state",
             "SELECT state, sum(amount) AS n FROM orders WHERE amount > 20 GROUP BY state",
             "SELECT c.name, count(o.id) AS n FROM customers c "
             "LEFT JOIN orders o ON o.customer_id = c.id GROUP BY c.name"),
        View("counts", (),
             "SELECT page, count(*) AS n FROM events GROUP BY page",
             "SELECT page, count(*) AS n FROM events GROUP BY page HAVING count(*) > 1"),
        # One window holds all events and stays open, so that no event is late.
        View("windows", (), window.format("700 days"),
             window.format("700 days") + " HAVING count(*) > 1"),
        Replica("replica"),
        Archive("archive"),
    ]
