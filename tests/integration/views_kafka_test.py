"""Goal: stateful transforms are exact on Apache Kafka. Method: the faults of views_faults.py."""
import os
import sys

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../peers"))
from kafka_node import KafkaNode
from sync_pair import scenario
from views_clicks import COUNTS
from views_faults import kill, lose_state, survive
from views_pipeline import main


@scenario
def faults_on_kafka(views):
    with KafkaNode() as kafka:
        views.weir.bootstrap = kafka.address
        survive(views, kill, lose_state, kill)
        idle = views.add("idle", None, COUNTS.replace("1 minute", "1 second"), emit="final",
                         idle="1s")
        views.run()
        views.agree(idle)


main()
