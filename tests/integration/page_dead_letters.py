"""Browser scenarios for dead letters and replay, and for users who may not replay or read."""
from selenium.webdriver.common.keys import Keys

from console_shop import ADMIN, MARKUP, VIEWER
from http_stub import Reply
from path_proxy import PathProxy
from pipeline_process import weir
from workers import Worker


def values(shop, topic):
    return weir("sql", "--bootstrap", shop.weir.address, "--csv",
                f'SELECT _value FROM "{topic}"').stdout.splitlines()[1:]


def replay_rejected_orders(page, shop):
    """A server rejects two orders. A viewer sees why, and an administrator replays them."""
    def deliveries(order):
        return sum(b'"id":%d' % order in each["body"] for each in shop.hook.requests)

    page.until(lambda: deliveries(4717), "the snapshot is delivered")
    shop.hook_reply = Reply(422, MARKUP.encode())
    shop.source("insert into orders values (8001, 1, 'paid', 5), (8002, 1, 'paid', 6)")
    page.until(lambda: len(values(shop, "hook.dlq")) == 2, "two dead letters")
    shop.hook_reply = Reply()
    attempts = {order: deliveries(order) for order in (8001, 8002)}

    page.login(VIEWER)
    page.open("#/dead-letters")
    page.find("tr", "2 × ")
    page.click("main a", "hook.dlq")
    page.click("button.record-line", "8001")
    page.find(".record-details", MARKUP)
    page.find(".record-details a", "orders.paid 0@")
    assert len(page.all("button[aria-disabled=true]", "Replay")) == 3
    refused = page.find("button", "Replay all")
    page.until(lambda: refused.click() or page.all(".notice", "only look"), "the reason is shown")

    page.login(ADMIN)
    page.open("#/dead-letters/hook.dlq")
    for replayed, (selector, order) in enumerate(((".letter > button", 8002), (".primary", 8001))):
        page.click(selector, "Replay")
        page.find("dialog", "1 record to orders.paid")
        assert deliveries(order) == attempts[order]
        page.click("dialog button", "Replay")
        page.until(lambda before=replayed: len(page.all(".letter .badge", "replayed")) > before,
                   "the letter is marked")
        page.find(".callout.good", "Replayed 1 record")
    page.until(lambda: all(deliveries(order) == count + 1 for order, count in attempts.items()),
               "each order is delivered once more")


def replay_choices(page, shop):
    """Declining, one component, a second replay, and letters without an origin."""
    shop.create_topics({"mail": 1, "mail.other": 1})
    for name in ("first", MARKUP):
        shop.produce("mail.dlq", str(len(name)), headers={
            "__connect.errors.topic": "mail", "__connect.errors.connector.name": name})
    shop.produce("mail.dlq", *["stray"] * 150)
    page.open("#/dead-letters")
    page.click("main a", MARKUP)
    page.find(".toolbar", f"1 letter of {MARKUP}")
    page.click("button", "Replay all")
    page.find("dialog", "1 record to mail")
    page.press(Keys.ESCAPE)
    page.gone("dialog")
    assert not values(shop, "mail")
    for button in ("Replay all", "Replay again"):
        page.click("button", button)
        page.click("dialog button", "Replay")
        page.find(".callout.good", "Replayed 1 record")
    page.until(lambda: values(shop, "mail") == [str(len(MARKUP))] * 2, "two copies")
    page.click("a", "Show the newest of all")
    page.find(".letter", "stray")
    page.click("button", "Replay all")
    page.find("dialog", "150 skipped: no header names the original topic")
    page.type("dialog input", "mail.other", Keys.ENTER)
    page.find(".callout.good", "151 records to mail.other")
    page.type("[name=offset]", "0", Keys.ENTER)
    page.find(".record-header + .letter", "first")
    page.click("button", "Show more")
    page.until(lambda: len(page.all(".letter")) == 152, "all letters are shown")
    page.click("a", "Search all with SQL")
    page.click("button", "Run")
    page.find("h2", "152 rows")


def records_turned_off(page, _shop):
    body = '[source.ticks]\ntype = "generator"\ntopic = "ticks"\n'
    with Worker(body, node="http_records = false") as worker, PathProxy(worker.http_port) as proxy:
        page.until(lambda: worker.rest.call("GET", "/topics/ticks").status == 200, "the topic")
        for route in ("topics/ticks", "sql", "dead-letters", "dead-letters/ticks"):
            page.open(f"#/{route}", proxy.url)
            page.find(".empty", "http_records")
            page.leave()
        assert "POST" not in dict(proxy.requests)


SCENARIOS = [replay_rejected_orders]
FULL_SCENARIOS = [replay_choices, records_turned_off]
