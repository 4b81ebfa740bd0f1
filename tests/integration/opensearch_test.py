"""Goal: the index sink works with a real OpenSearch. The recipe of docs/CONNECTORS.md keeps an
index equal to a table, machines do not overwrite each other, states of an index lose nothing, and
metrics arrive whatever their values are. Method: the program, OpenSearch and Postgres."""
import json
import os
import random
import re
import sys

from http_stub import Reply, Stub
from node import free_port, read_text, wait_for
from pipeline_process import Pipeline
from postgres_server import Postgres

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "../peers"))
from opensearch_node import OpenSearch  # noqa: E402

LOGS = """
[source.app]
type = "file"
paths = ["{directory}/app.log"]
topic = "logs"

[sink.out]
type = "elasticsearch"
from = ["logs"]
retry = { for = "100ms", backoff = "50ms..200ms" }
dlq = "dead"
"""


def append(pipeline, lines):
    with open(pipeline.path("app.log"), "a", encoding="utf-8") as log:
        log.writelines(json.dumps(each) + "\n" for each in lines)


def wait_for_count(server, index, count):
    wait_for(lambda: len(server.documents(index)) == count, 120, f"{count} documents in {index}")


def a_table_into_an_index(server):
    section = read_text(os.path.join(HERE, "../../docs/CONNECTORS.md")).split("### A table into")[1]
    recipe = re.search(r"```pipeline\n(.*?)```", section, re.DOTALL).group(1)
    large = random.Random(1).randbytes(20000).hex()

    def rows():
        return {each["id"]: (each["price"], each.get("text"), each["since"])
                for each in server.documents("products").values()}

    with Postgres() as postgres:
        postgres.sql("create database shop")
        postgres.sql("create table products (id int primary key, price numeric(10,2), text text, "
                     "since timestamp default '2026-03-02 09:14');"
                     f"insert into products values (1, 20, '{large}'), (2, 5, 'a'), (3, 7, 'b')",
                     "shop")
        recipe = re.sub(r'postgresql://[^"]*', postgres.dsn("shop"), recipe)
        with Pipeline(recipe.replace("http://127.0.0.1:9200", server.url)):
            wait_for_count(server, "products", 3)
            postgres.sql("update products set price = 19.99 where id = 1;"
                         "delete from products where id = 2;"
                         "update products set id = 4, text = null where id = 3", "shop")
            since = "2026-03-02T09:14:00Z"
            expected = {1: (19.99, large, since), 4: (7, None, since)}
            wait_for(lambda: rows() == expected, 120, "the index equals the table")
    fields = server.ask("GET", "/products/_mapping")["products"]["mappings"]["properties"]
    assert (fields["price"]["type"], fields["since"]["type"]) == ("float", "date"), fields


def two_machines_share_indexes(server):
    """The first of their hosts is down. A redelivery after a crash adds no document."""
    body = LOGS + f'hosts = ["127.0.0.1:{free_port()}", "{server.url}"]\n'
    body += 'index = "app-{value.a}"\n'
    lines = [{"a": "Web Shop"}, {"a": "É/1"}, {}] * 10
    for machine in (1, 2):
        with Pipeline(body) as pipeline:
            append(pipeline, lines)
            wait_for_count(server, "app-*", 31 * machine - 1)
            pipeline.kill()
            append(pipeline, [{"a": "last"}])
            pipeline.start()
            wait_for_count(server, "app-last", machine)
    for index in ("app-web_shop", "app-_u00c9_1", "app-unknown"):
        assert len(server.documents(index)) == 20, index


def states_of_an_index_pass(server):
    def block(name):
        return [("PUT", "/audit/_settings", {"index.blocks." + name: on}) for on in (True, False)]

    cluster = [("PUT", "/_cluster/settings", {"transient": {"cluster.blocks.read_only": on}})
               for on in (True, False)]
    states = {"index write": block("write"), "flood-stage": block("read_only_allow_delete"),
              "cluster read-only": cluster,
              "index_closed": [("POST", "/audit/_close"), ("POST", "/audit/_open")]}
    retries = "weir_http_sink_tries_again_total"
    server.ask("PUT", "/audit")
    with Pipeline(LOGS + f'url = "{server.url}/audit/_bulk"\n') as pipeline:
        for number, (reason, (begin, end)) in enumerate(states.items(), 1):
            server.ask(*begin)
            enough = pipeline.metric(retries) + 5
            append(pipeline, [{"n": number}] * 5)
            wait_for(lambda enough=enough: pipeline.metric(retries) >= enough,
                     120, "the state outlasts retry.for")
            wait_for(lambda reason=reason: reason in pipeline.page("/health"), 120, reason)
            server.ask(*end)
            wait_for_count(server, "audit", 5 * number)
        assert pipeline.metric("weir_http_sink_refused_records_total") == 0
        append(pipeline, [{"": 1}])
        wait_for(lambda: "field name cannot be an empty string" in pipeline.log(), 120, "the cause")


def odd_samples_stop_no_metrics(server):
    page = (b'first NaN\nhigh +Inf\nahead 1 4102444800000\nbefore 1 -5\nbroken{ 1\n'
            b'twice{a="1",a="2"} 1\nlatin{a="\xe9"} 1\nwhole 7\nhalf 0.5\n')
    exporter = Stub(lambda _request: Reply(200, page)).start()
    with Pipeline(f'[source.scrape]\ntype = "prometheus"\ntargets = ["{exporter.url}"]\n'
                  'interval = "1s"\ntopic = "metrics"\n[sink.out]\ntype = "elasticsearch"\n'
                  f'from = ["metrics"]\nurl = "{server.url}"\n') as pipeline:
        wait_for(lambda: json.dumps(server.documents("metrics")).count('"half"') > 1, 120,
                 "two scrapes")
        wait_for(lambda: "skips 2 invalid" in pipeline.page("/health"), 120, "the problem")
    exporter.stop()
    got = {each["name"]: each["non_finite"] or each["value"]
           for each in server.documents("metrics").values() if each["name"] != "up"}
    assert got == {"first": "NaN", "high": "+Inf", "ahead": 1, "before": 1, "latin": 1, "whole": 7,
                   "half": 0.5}, got
    fields = server.ask("GET", "/metrics/_mapping")["metrics"]["mappings"]["properties"]
    assert fields["value"]["type"] == "float", fields


def main():
    with OpenSearch() as server:
        for each in (two_machines_share_indexes, states_of_an_index_pass,
                     odd_samples_stop_no_metrics, a_table_into_an_index):
            print(each.__name__, flush=True)
            each(server)


main()
