"""Goal: existing clients of Kafka Connect work unchanged. Method: kafka-connect-py runs against a
worker. kcctl and ricardo-ch/go-kafka-connect are not run; the test checks what they rely on."""
import json
import os
import subprocess
import sys

from connect_configs import FILE_SOURCE
from node import wait_for, write_text
from workers import SECONDS, Worker


def kafka_connect_py(worker, config):
    from kafka_connect import KafkaConnect

    url = f"http://{worker.worker_id}"
    client = KafkaConnect(url)
    assert client.get_cluster_info()["kafka_cluster_id"]
    assert FILE_SOURCE in [each["class"] for each in client.list_connector_plugins()]
    checked = client.validate_connector_config(FILE_SOURCE, {**config, "name": "py"})
    assert checked["error_count"] == 0
    assert client.create_connector({"name": "py", "config": config})["type"] == "source"
    wait_for(lambda: client.list_connector_topics("py")["py"]["topics"], SECONDS, "a used topic")
    client.reset_connector_topics("py")
    client.update_connector("py", {**config, "topic": "other"})
    assert client.get_connector_config("py")["topic"] == "other"
    for action, state in ((client.pause_connector, "PAUSED"), (client.stop_connector, "STOPPED"),
                          (client.resume_connector, "RUNNING")):
        action("py")
        worker.rest.await_state("py", state)
        assert client.list_connectors(state=state) == ["py"]
    assert client.get_connector_task_status("py", 0)["worker_id"] == worker.worker_id
    assert len(client.list_connector_tasks("py")) == len(client.get_connector("py")["tasks"]) == 1
    assert client.restart_connector("py", include_tasks=True)["tasks"][0]["state"] == "RESTARTING"
    client.restart_connector_task("py", 0)
    command = [os.path.join(os.path.dirname(sys.executable), "kc"), "--url", url, "list"]
    assert json.loads(subprocess.check_output(command, timeout=SECONDS)) == ["py"]
    client.delete_all_connectors()
    assert client.list_connectors() == []


def needs_of_go_kafka_connect(rest, config):
    """It deploys with PUT, and waits until the configuration equals what it sent, plus the name."""
    path = "/connectors/go"
    assert rest.call("GET", path).status == rest.call("GET", path + "/config").status == 404
    for status, note in ((201, 1), (200, 2.5)):
        assert rest.call("PUT", path + "/config", {**config, "note": note}).status == status
        assert rest.get(path + "/config") == {**config, "note": str(note), "name": "go"}
    # It decodes `connector` as a map of strings.
    assert {type(each) for each in rest.get(path + "/status")["connector"].values()} == {str}
    rest.ok("DELETE", path)
    assert rest.call("GET", path).status == 404


def needs_of_kcctl(rest):
    """It compares versions, knows six types of plugins, and validates under the short name."""
    assert [int(each) for each in rest.get("/")["version"].split(".")] >= [3, 7]
    plugins = rest.get("/connector-plugins?connectorsOnly=false")
    assert len({each["class"] for each in plugins}) == len(plugins)
    for each in plugins:
        rest.get(f"/connector-plugins/{each['class']}/config")
        if each["type"] in ("transformation", "predicate", "converter", "header_converter"):
            continue
        assert each["type"] in ("source", "sink"), each
        # The invalid key ends the validation before a connector tries a default address.
        config = {"connector.class": each["class"], "name": "dummy-name", "errors.tolerance": "x"}
        checked = rest.validate(config)
        shown = [error for key in checked["configs"] for error in key["value"]["errors"]]
        assert checked["name"] == each["class"] and len(shown) == checked["error_count"] > 0, each


def main():
    os.environ["no_proxy"] = "*"
    with Worker() as worker:
        config = {"connector.class": FILE_SOURCE, "file": worker.files + "/in.txt",
                  "topic": "lines"}
        write_text(config["file"], "one\n")
        kafka_connect_py(worker, config)
        needs_of_go_kafka_connect(worker.rest, config)
        needs_of_kcctl(worker.rest)


main()
