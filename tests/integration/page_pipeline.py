"""Browser scenarios for the overview and the component pages. Each action is clicked on the page,
and its effect is checked both there and through the REST API or the destination."""
import contextlib
import urllib.parse

from console_shop import MARKUP, VIEWER
from http_stub import Reply, Stub
from path_proxy import PathProxy
from workers import Worker, Workers, connector_path

# A notice disappears after some seconds, so a slow test could miss it on the screen.
RECORD_NOTICES = """const list = document.querySelector(".notices");
    window.recorder?.disconnect();
    for (const each of list.querySelectorAll("button")) await each.click();
    window.noticed = "";
    window.recorder = new MutationObserver(() => (window.noticed += list.textContent));
    window.recorder.observe(list, {childList: true});"""
# A busy source does not report its back-fills in time, and the page then asks again.
BUSY_SOURCE = "/snapshot - Failed to load resource: the server responded with a status of 503"


def open_component(page, name, tab=""):
    page.open(f"#/components/{urllib.parse.quote(name, safe='')}?tab={tab}")
    page.find("h1", name)


def act(page, place, text, notice):
    page.find(f"{place} button", text)
    page.script(RECORD_NOTICES)
    page.click(f"{place} button", text)
    page.until(lambda: notice in page.script("return window.noticed"), f"a notice says {notice}")


def stop(page):
    page.click(".heading button", "Stop")
    act(page, "dialog", "Stop", "stopped at")
    page.find(".heading .badge", "stopped")


@contextlib.contextmanager
def http_sink(page, shop, name, topic, reply, config=None):
    """A sink without a dead letter topic, and one record for it. Yields its requests."""
    server = Stub(lambda _request: reply).start()
    shop.create_topics({topic: 1})
    shop.produce(topic, {"id": 1})
    shop.rest.create(name, {"connector.class": "io.confluent.connect.http.HttpSinkConnector",
                            "topics": topic, "http.api.url": server.url,
                            "value.converter": "org.apache.kafka.connect.storage.StringConverter",
                            "headers": "Authorization:Bearer planted-token", **(config or {})})
    yield server.requests
    page.leave()
    shop.rest.ok("DELETE", connector_path(name))
    server.stop()


def failed_sink_that_recovers(page, shop):
    name, reply = f"a/b?#% {MARKUP}", Reply(400, MARKUP.encode())
    with http_sink(page, shop, name, "refused.input", reply) as requests:
        shop.rest.await_state(name, "FAILED")
        page.open()
        for text in (name, "HTTP 400", "since 2", "Fix the cause"):
            page.find(".problem.bad", text)
        page.find(".graph .component.bad", name)
        assert not page.all("main img")
        reply.status = 200
        requests.clear()
        act(page, ".problem.bad", "Restart", "restarted at")
        page.until(lambda: requests, "the record is delivered")
        page.gone(".problem", name)
        page.click(".graph .component.good", name)
        page.click("main .tabs a", "Configuration")
        page.find("#config td", "Authorization:****")
        assert "planted-token" not in page.driver.page_source
        change_offsets(page, shop, name, requests)


def change_offsets(page, shop, name, requests):
    def stored():
        answer = shop.rest.get(connector_path(name, "/offsets"))
        return [each["offset"] for each in answer["offsets"]]

    page.click("main .tabs a", "Offsets")
    page.find("#offsets button[aria-disabled]", "Reset")
    page.until(lambda: stored() == [{"kafka_offset": 1}], "the record is committed")
    stop(page)
    page.click("#offsets button", "Reset")
    page.click("dialog button", "Cancel")
    page.click("#offsets button", "Change")
    assert stored()
    page.type("dialog input", "0")
    act(page, "dialog", "Change", "were changed")
    assert stored() == [{"kafka_offset": 0}]
    page.click("#offsets button", "Reset")
    act(page, "dialog", "Reset", "were reset")
    page.find("#offsets", "No committed offsets")
    requests.clear()
    act(page, ".heading", "Resume", "resumed at")
    page.until(lambda: requests, "the record is delivered again")


def pause_and_restart(page, shop):
    def start_time():
        return page.find("#tasks time").get_dom_attribute("title")

    page.open("#/components")
    page.type("main input", "http sink")
    page.gone("td", "archive")
    page.click("td a", "hook")
    page.find("#tasks", shop.weir.worker_id)
    act(page, ".heading", "Pause", "hook paused at")
    assert shop.rest.tasks("hook")[0]["state"] == "PAUSED"
    act(page, ".problem", "Resume", "hook resumed at")
    for place in (".heading", "#tasks"):
        before = start_time()
        act(page, place, "Restart", "hook restarted at")
        assert start_time() != before
    open_component(page, "hook", "config")
    for level in ("debug", "info"):
        act(page, ".facts", level, level.upper())
        page.find("button[aria-pressed=true]", level)


def snapshot_and_state(page, _shop):
    page.tolerated.append(BUSY_SOURCE)
    open_component(page, "spent")
    page.find("#view", "Watermark")
    page.find("#view td", "join")
    open_component(page, "shop")
    page.find("#capture", "Slot lag")
    page.click("main .tabs a", "Snapshots")
    page.find("#snapshot tr", "public.orders")
    page.click("button", "Take a snapshot")
    page.type("dialog [name=tables]", "public.customers")
    page.type("dialog [name=where]", "id in (1, 2)")
    act(page, "dialog", "Start", "is queued")
    page.find("#backfills tr", "done")
    page.find("#backfills tr", "2 rows")


def tables_of_a_lake(page, shop):
    shop.rest.create("lake", {"connector.class": "iceberg", "topics": "shop.public.customers",
                              "warehouse": shop.weir.files + "/lake", "commit.every": "100ms"})
    try:
        open_component(page, "lake")
        page.find("#tables tr", "public.customers")
        page.find("#tables tr", "streaming")
        page.find("#tables time")
        page.find("#commits", "Snapshots expired")
        page.leave()
    finally:
        shop.rest.ok("DELETE", connector_path("lake"))


def viewer_has_no_actions(page, shop):
    page.tolerated.append(BUSY_SOURCE)
    page.login(VIEWER)
    shop.proxy.requests.clear()
    open_component(page, "shop", "snapshots")
    page.find(".top .badge", "read-only")
    pause = page.find(".heading button", "Pause")
    page.until(lambda: pause.click() or page.all(".notice", "may only look"), "the reason appears")
    for tab, content in (("", "#tasks td"), ("snapshots", "#backfills"), ("offsets", "#offsets"),
                         ("config", "[aria-pressed]")):
        open_component(page, "shop", tab)
        page.find(content)
        assert not page.texts("main button:not([aria-disabled], .sort)")
    assert not [each for each in shop.proxy.requests if each[0] != "GET" and "/jobs" not in each[1]]


def waiting_sink_that_recovers(page, shop):
    reply = Reply(503, b"busy")
    page.open()
    with http_sink(page, shop, "courier", "delayed.input", reply):
        page.find(".problem.warn", "HTTP 503")
        page.find(".graph .blocked", "lag 1")
        page.click(".problem a", "courier")
        page.find("#tasks .badge", "waiting")
        page.click("a", "Show in the graph")
        reply.status = 200
        page.find(".heading .badge", "No problems")
        page.gone(".graph .blocked")
        page.find(".chart", "peak")


def running_sink_that_delivers_nothing(page, shop):
    config = {"errors.tolerance": "all", "topics": "skipped.input,mistyped"}
    with http_sink(page, shop, "lossy", "skipped.input", Reply(400), config):
        page.open()
        page.find(".graph .component.warn", "1 skipped")
        page.find(".graph .absent", "mistyped")
        page.click(".tally a", "skipped record")
        page.click("td a", "lossy")
        page.find(".callout", "1 skipped record")
        page.find(".callout", "No known topic for mistyped")


def rejected_snapshot_keeps_its_fields(page, _shop):
    page.tolerated += ["status of 400", BUSY_SOURCE]
    open_component(page, "shop", "snapshots")
    page.click("button", "Take a snapshot")
    page.type("dialog [name=tables]", "public.ordres")
    act(page, "dialog", "Start", "ordres")
    page.click("button", "Take a snapshot")
    assert page.find("dialog [name=tables]").get_property("value") == "public.ordres"


def actions_on_another_node(page, _shop):
    body = '[source.clock]\ntype = "generator"\nrate = 5\ntopic = "ticks"\n'
    with Workers(body, count=2, on="weir") as group:
        group.await_joined()
        owner, = group.owners("clock")
        with PathProxy(group.others(owner)[0].http_port) as proxy:
            page.login(None)
            page.open("#/components/clock?tab=offsets", url=proxy.url)
            page.find("#offsets td", "next")
            act(page, ".heading", "Restart", "restarted at")
            act(page, ".heading", "Pause", "paused at")
            page.find(".heading button[aria-disabled]", "Restart")
            stop(page)
            page.click("#offsets button", "Change")
            page.type("dialog textarea", '{"next": 9007199254740993')
            page.find("dialog textarea:invalid").send_keys("}")
            act(page, "dialog", "Change", "were changed")
            page.find("#offsets td", "next: 9007199254740993")
            act(page, ".heading", "Resume", "resumed at")
            page.leave()


def pipeline_from_empty_to_large(page, _shop):
    with Worker() as weir, PathProxy(weir.http_port) as proxy:
        page.login(None)
        page.open(url=proxy.url)
        page.find(".empty", "No components yet")
        weir.reload_with("".join(
            f'[source.in{at}]\ntype = "generator"\nrate = 1\ntopic = "topic{at}"\n'
            f'[sink.out{at}]\ntype = "blackhole"\nfrom = ["topic{at}"]\n' for at in range(30)))
        page.find(".tally", "60 running")
        page.find("#pipeline", "Page 1 of 3")
        page.gone(".graph .component", "out29")
        weir.rest.ok("PUT", "/connectors/out29/pause")
        page.find(".graph .component.info", "out29")
        page.click("#pipeline button", "Next")
        page.gone(".graph .component", "out29")
        page.type("#pipeline input", "topic2")
        page.until(lambda: page.texts(".graph .name") == ["in2", "out2"], "one path remains")
        page.find(".graph .flowing", "/s")
        page.leave()


SCENARIOS = [failed_sink_that_recovers, pause_and_restart, snapshot_and_state, tables_of_a_lake]
FULL_SCENARIOS = [viewer_has_no_actions, waiting_sink_that_recovers,
                  rejected_snapshot_keeps_its_fields, actions_on_another_node,
                  running_sink_that_delivers_nothing, pipeline_from_empty_to_large]
