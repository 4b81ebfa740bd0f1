"""Goal: the Postgres sink works on Apache Kafka, and with the events of a real Debezium.
Method: a random history (sync_history.py); values and key changes through Kafka Connect."""
import os
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path += [os.path.join(HERE, "../peers"), os.path.join(HERE, "../bench")]
from kafka_node import KafkaNode
from pipeline_systems import Connect
from postgres_capture import debezium_access
from sync_history import SINK, SOURCE, History, run_on_one_process
from sync_pair import LARGE, exchange, main, scenario
from sync_values import COMMON, OWN_TYPES, TYPED, Samples
from systems import run_tool

JSON = "org.apache.kafka.connect.json.JsonConverter"


@scenario
def random_history_on_kafka(sync):
    with KafkaNode() as kafka:
        sync.weir.bootstrap = kafka.address
        run_on_one_process(sync, 4)


@scenario
def random_history_with_librdkafka(sync):
    """Weir uses this client for TLS and SASL."""
    history = History(sync)
    sync.weir.write(sync.components(SINK, SOURCE),
                    node='producer = "librdkafka"\nconsumer = "librdkafka"\n')
    sync.weir.start()
    history.run(2, sync.crash_weir)


@scenario
def events_of_debezium(sync):
    created, existing = Samples("created", COMMON), Samples("existing", COMMON, TYPED)
    sync.both(OWN_TYPES + existing.create())
    sync.source(LARGE + created.create() + created.insert(0) + existing.insert(0) + """
        create table items(id int primary key, n int, t text, j jsonb, b bytea);
        insert into items select g, 0, large(g), to_jsonb(large(g)), large(g)::bytea
        from generate_series(1, 3) g""")
    with KafkaNode() as kafka:
        connect = Connect(sync.weir.path("connect"), kafka.address,
                          heap="-Xmx512M -XX:TieredStopAtLevel=1",
                          plugin_path=run_tool("tests/peers/debezium.sh"),
                          plugin_discovery="service_load")
        try:
            connect.configure(
                "shop", **debezium_access(sync.source.server, sync.name), topic_prefix="shop",
                connector_class="io.debezium.connector.postgresql.PostgresConnector",
                plugin_name="pgoutput", skipped_operations="none", key_converter=JSON,
                value_converter=JSON)
            sync.weir.bootstrap = kafka.address
            sync.weir.write(sync.sink("copy", {}))
            sync.weir.start()
            sync.equal("items")
            sync.apply("items", "update items set n = 1", exchange("items", "id", 1, 2, 0))
            sync.crash_weir()
            sync.apply("items", "delete from items where id = 3",
                       "alter table items add d date; update items set d = '2024-02-03'",
                       "truncate items")
            created.exercise(sync)
            existing.exercise(sync)
        except AssertionError:
            print(connect.last_words())
            raise
        finally:
            connect.stop()


main()
