"""What an operator of changes_test.py does. A step is written `edit:totals`. One that makes no
sense in the present state does nothing, so that any part of a script is a script."""
import json

from node import wait_for, write_text
from workers import SECONDS

ROLES = ("capture", "totals", "counts", "windows", "replica", "archive")
STEPS = {}  # name: (function, the arguments that a seed chooses from)


def step(*arguments):
    def register(function):
        STEPS[function.__name__] = (function, arguments)
        return function
    return register


def perform(site, text):
    name, _, argument = text.partition(":")
    function, _ = STEPS[name]
    if argument:
        function(site, site.components.get(argument, argument))
    else:
        function(site)


@step("insert", "update", "delete")
def write(site, action):
    new_id = site.next_id()
    site.sql({
        "insert": f"insert into customers values ({new_id}, 'name{new_id % 4}', "
                  f"'private-{new_id}'); "
                  f"insert into orders values ({new_id}, {new_id}, {new_id % 50}, 'open')",
        "update": f"update orders set state = 'state{new_id % 3}', amount = {new_id % 50} "
                  f"where id % 2 = {new_id % 2}",
        "delete": "delete from orders where id = (select min(id) from orders)",
    }[action])


@step("a", "b")
def send(site, page):
    site.send({"id": site.next_id(), "page": page, "ts": "2024-03-30T00:00:00+00:00"})


@step(*ROLES)
def edit(site, component):
    if component.is_present:
        component.history.append((component.history[-1] + 1) % len(component.variants))
        site.publish(component)


@step(*ROLES)
def undo(site, component):
    if component.is_present and len(component.history) > 1:
        component.history.pop()
        site.publish(component)


@step()
def mask(site):
    """Notes from which row on the column is hidden, as the operator would see it."""
    capture = site.components["capture"]
    if site.is_masked or not capture.is_present or capture.is_paused:
        return
    site.is_masked = True
    site.publish(capture)

    def is_hidden():
        write(site, "insert")
        return any("****" in value for _, value in site.records("customers"))

    wait_for(is_hidden, SECONDS, "the mask applies")
    site.first_hidden_id = site.last_id + 1


@step()
def reload(site):
    site.reload_next()


@step(*ROLES)
def remove(site, component):
    if component.is_present:
        resume(site, component)
        component.is_present = False
        site.publish(component)


@step(*ROLES)
def add(site, component):
    if not component.is_present:
        site.finish_rollout()
        component.is_present = True
        site.publish(component)


@step(*ROLES)
def rename(site, component):
    if component.is_present:
        remove(site, component)
        component.name = f"{component.role}{site.next_id()}"
        add(site, component)


@step(*ROLES)
def move(site, component):
    """From the file to REST, or back."""
    if component.is_present:
        remove(site, component)
        site.finish_rollout()
        component.is_from_rest = not component.is_from_rest
        add(site, component)


@step(*ROLES)
def pause(site, component):
    if component.is_present and not component.is_paused:
        site.finish_rollout()
        site.request("PUT", component, "/pause")
        site.nodes[0].rest.await_state(component.name, "PAUSED")
        component.is_paused = True


@step(*ROLES)
def resume(site, component):
    if component.is_paused:
        site.request("PUT", component, "/resume")
        component.is_paused = False


@step("capture", "replica")
def reset(site, component):
    """Deletes the offsets of a component whose output does not show a repetition."""
    if component.is_present and not component.is_paused:
        site.finish_rollout()
        site.request("PUT", component, "/stop")
        site.request("DELETE", component, "/offsets")
        site.request("PUT", component, "/resume")


@step(*ROLES)
def kill(site, component):
    node = site.owner(component)
    node.kill()
    if site.node_count > 1:
        write(site, "insert")
        others = [each for each in site.nodes if each is not node]
        wait_for(lambda: all(each.metric("weir_worker_members") == len(others) for each in others),
                 SECONDS, "the others take over")
    node.start()


@step()
def expire(site):
    """Retention removes the events, after all their readers have had them."""
    check(site)
    if all(each.is_present for each in site.components.values()):
        path = f"{site.files}/offsets.json"
        write_text(path, json.dumps(
            {"version": 1, "partitions": [{"topic": "events", "partition": 0, "offset": -1}]}))
        site.tool("delete-records", "--offset-json-file", path)


@step("totals", "replica")
def compact(site, component):
    """Compaction removes a delete that the paused component has not read."""
    check(site)
    victim = site.sql("select min(id) from orders")[0][0]
    if not component.is_present or not site.components["capture"].is_present:
        return
    pause(site, component)
    options = ("--alter", "--topic", "orders")
    settings = {"delete.retention.ms": 200, "segment.ms": 200, "min.cleanable.dirty.ratio": 0}
    site.tool("configs", *options, "--add-config",
              ",".join(f"{key}={value}" for key, value in settings.items()))
    write(site, "delete")

    def is_compacted():
        write(site, "update")
        return all(f'"id":{victim}}}' not in key for key, _ in site.records("orders"))

    wait_for(is_compacted, SECONDS, "the delete is compacted")
    site.tool("configs", *options, "--delete-config", ",".join(settings))


@step()
def check(site):
    """Ends all that is under way, and asks the referee. An output that has the new rows has caught
    up."""
    site.finish_rollout()
    for each in site.components.values():
        resume(site, each)
    write(site, "insert")
    send(site, "a")
    site.judge(site)
