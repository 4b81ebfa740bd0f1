"""Goal: a leftover key is a warning, a key that would change the data is an error, and both are
reported under the key that the user wrote. Method: validations by REST. Each has an error, or uses
only a file or the HTTP stub, so that no database is needed."""
import os

import connect_configs as names
from connect_configs import steps
from http_stub import Reply, Stub
from node import write_text
from workers import Worker, errors_by_key, run_scenarios

SECRET = "correct-horse-battery"


def validate(worker, config):
    """The errors and the warnings, by key."""
    page = worker.rest.validate({"name": "checked", **config})
    warnings = dict(each.split(": ", 1) for each in page.get("warnings", []))
    assert SECRET not in str(page), page
    return errors_by_key(page), warnings


def check_usual(worker, usual):
    refused = {"bakery-rows": set(), "parcel-outbox": set(),
               "ledger": {"key.converter", "value.converter.schema.registry.url"},
               "plants-search": set(), "fleet-copy": set()}
    for name, keys in refused.items():
        # The invalid key ends the validation before the connector waits for its server.
        errors, _ = validate(worker, {**usual[name], "errors.log.enable": "x"})
        assert set(errors) == keys | {"errors.log.enable"}, (name, errors)
        assert not keys or "Add [registry]" in errors["key.converter"], errors


def common_errors(sink, source):
    """(configuration, key, value, part of the message); a value of None removes the key."""
    route = {**sink, **steps(a=("Flatten$Value", {}),
                             b=("RegexRouter", {"regex": "x", "replacement": "y",
                                               "predicate": "p"})),
             "predicates": "p", "predicates.p.type": "TopicNameMatches",
             "predicates.p.pattern": "x"}
    return [
        (sink, "file", None, "Missing required"), (sink, "file", sink["file"] + "%Y", "date"),
        (sink, "tasks.max", "0", "at least 1"), (sink, "errors.tolerance", "some", "none, all"),
        (sink, "topics", "a b", "topic name"), (sink, "weir.fsinc", "true", "weir.fsync?"),
        (sink, "errors.deadletterqueue.topic.name", "in", "input"),
        (sink, "consumer.override.sasl.jaas.config", SECRET, "login"),
        ({**sink, "topics": ""}, "topics.regex", "(?!a).*", "look"),
        (route, "transforms.b.regex", "(", ""),
        (route, "transforms.b.replacement", None, "Missing"),
        (route, "transforms.a.type", None, "Missing"), (route, "transforms.b.type", "Nix", "Nix"),
        (route, "transforms.b.predicate", "q", "does not list"),
        (route, "predicates.p.pattern", None, "Missing"),
        (route, "predicates.p.type", "Nix", "Nix"),
        ({**sink, **steps(a=("ReplaceField$Value", {}))}, "transforms.a.exclud", "pin", "exclude?"),
        (source, "topic.creation.default.partitions", "0", "from 1"),
        (source, "topic.creation.default.cleanup.policy", "tidy", "compact"),
        ({**source, "transforms": ""}, "topic.creation.default.cleanup.policy", "compact", "keys"),
        (sink, "file", sink["file"] + "s", "is a directory"),
        (source, "producer.override.partitioner.class", "Mine", "by their key"),
        ({"connector.class": "generator", "topic": "t"}, "partitons", "2", "partitions?"),
        ({"connector.class": "generator", "topic": "t"}, "fields", "a", "each entry"),
        ({"connector.class": "sql", "to": "t"}, "sql", "SELEC", "syntax")]


def class_errors(usual):
    capture, hook = usual["library"], usual["alarm-hook"]
    search, copy = ({**usual[name], "transforms": ""} for name in ("plants-search", "fleet-copy"))
    return [
        (capture, "database.dbname", None, "Missing"), (capture, "snapshot.mode", "x", "initial"),
        (capture, "column.blacklist", "a.b.pin", "column.exclude.list"),
        (capture, "column.exlude.list", "a.b.pin", "column.exclude.list"),
        (capture, "columns.exclude.list", "a.b.pin", "column.exclude.list?"),
        (capture, "database.ssl.mode", "require", "database.sslmode?"),
        (capture, "on_gap", "x", "resnapshot"), (search, "topic.index.map", "a:b", "weir.index"),
        (capture, "database.ssl", "true", "sslmode"),
        (copy, "connection.url", copy["connection.url"].replace("postgresql", "mysql"),
         "postgresql"),
        (copy, "db.timezone", "Asia/Tokyo", "UTC"), (copy, "table.name.format", "${x}", "TABLE"),
        (copy, "auto.create", "${env:APP_PASSWORD}", "true, false"),
        (copy, "pk.fields", "${env:APP_LIST}", "one item"),
        ({**copy, "pk.mode": "kafka", "pk.fields": ""}, "delete.enabled", "true", "record_key"),
        (search, "connection.url", None, "Missing"), (search, "batch.size", "0", "from 1"),
        (search, "linger.ms", "soon", "integer"),
        (search, "data.stream.dataset", "d", "weir.index"),
        (search, "elastic.https.ssl.truststore.location", "x.jks", "weir.tls.ca"),
        (search, "elastic.security.protocol", "SSL", "https://"),
        (hook, "http.api.url", None, "Missing"), (hook, "connection.user", None, "required"),
        (hook, "headers", "${env:APP_PASSWORD}", "NAME:VALUE"), (hook, "headers", "Host:x", "Host"),
        (hook, "behavior.on.null.values", "delete", "ignore, log, fail"),
        (hook, "regex.patterns", "a", "transforms")]


def check_leftovers(worker, sink):
    leftovers = {"_comment": "unknown key", "errors.tolerence": "errors.tolerance?",
                 "format": "weir.format", "transforms.unlisted.type": "no transform",
                 "transforms.a.colour": "no such option", "tasks.max": "one task",
                 "value.converter.schemas.enable": "also sets value.converter",
                 "errors.retry.timeout": "without a limit",
                 "consumer.override.max.poll.records": "client settings"}
    errors, warnings = validate(worker, {
        **sink, **steps(a=("Flatten$Value", {}), b=("ReplaceField$Value", {"blacklist": "pin"})),
        "topics.regex": "", "errors.deadletterqueue.topic.name": "", "errors.tolerance": " ALL ",
        **dict.fromkeys(leftovers, "2")})
    assert not errors, errors
    assert all(text in warnings.get(key, "") for key, text in leftovers.items()), warnings


def check_definitions(worker):
    plugins = [each["class"] for each in worker.rest.get("/connector-plugins?connectorsOnly=false")]
    assert len(set(plugins)) == len(plugins)
    keys = {name: {key["name"]: key for key in worker.rest.get(f"/connector-plugins/{name}/config")}
            for name in plugins}
    # This text would mean that a rule sets an option which its connector lacks.
    assert "Has no effect: ." not in str(keys)
    assert keys[names.DEBEZIUM]["slot.name"]["default_value"] == "debezium"
    assert keys[names.DEBEZIUM_JDBC]["connection.password"]["type"] == "PASSWORD"
    assert keys[names.AIVEN_HTTP]["http.url"]["required"]
    assert keys["weir.FileSource"]["paths"]["type"] == "LIST"
    assert keys[names.KAFKA + "transforms.Cast$Key"]["spec"]["required"]
    assert keys[names.JSON]["schemas.enable"]["default_value"] == "true"


def keys_of_classes():
    stub = Stub(lambda _: Reply()).start()
    with Worker(node='rest_env = ["APP_*"]', APP_PASSWORD=SECRET, APP_LIST="k1,k2") as worker:
        write_text(worker.files + "/ledger.properties", f"password={SECRET}\n")
        usual = names.usual_configs(stub.port, SECRET, stub.url, worker.files)
        sink = {"connector.class": names.FILE_SINK, "topics": "in", "file": worker.files + "/out"}
        os.mkdir(sink["file"] + "s")
        check_usual(worker, usual)
        wrong = []
        cases = common_errors(sink, usual["door-log"]) + class_errors(usual)
        for config, key, value, text in cases:
            changed = {name: each for name, each in {**config, key: value}.items()
                       if each is not None}
            errors, _ = validate(worker, changed)
            if list(errors) != [key] or text not in errors[key]:
                wrong.append(f"{key} = {value}: {errors}")
        assert not wrong, "\n".join(wrong)
        check_leftovers(worker, sink)
        check_definitions(worker)
    stub.stop()


if __name__ == "__main__":
    run_scenarios([keys_of_classes])
