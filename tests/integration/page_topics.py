"""Browser scenarios for topics, consumer groups and records."""
import json

import confluent_kafka
from selenium.webdriver.common.keys import Keys

from console_shop import MARKUP
from path_proxy import PathProxy
from sync_pair import LARGE, Database
from workers import Worker

ROW = "button.record-line"
LARGEST = 2**63 - 1


def live_changes(page, shop):
    """By keyboard from the list of topics to the difference between two rows."""
    shop.await_topic("shop.public.orders")
    page.open("#/topics")
    page.type("main input[type=search]", "public.ord")
    page.find("main a", "shop.public.orders")
    page.gone("main a", "clicks")
    page.tab_to("shop.public.orders")
    page.press(Keys.ENTER)
    page.find(ROW)
    shop.source(f"""insert into orders values ({LARGEST}, {2**53}, 'open', 1.10, '{MARKUP}');
        update orders set customer_id = customer_id + 1 where id = {LARGEST}""")
    difference = f"customer_id {2**53} → {2**53 + 1}"  # equal as doubles
    line = page.find(ROW, difference).text
    assert f"id={LARGEST}" in line and "state" not in line, line
    page.tab_to(difference)
    page.press(Keys.ENTER)
    page.find(".difference", json.dumps(MARKUP))
    assert page.texts(".difference del, .difference ins") == [str(2**53), str(2**53 + 1)]
    page.find(".toolbar", "Paused")
    shop.source(f"delete from orders where id = {LARGEST}")
    page.click("a", "Link to this record")
    page.find("h2", "Record 0@")
    page.find(".difference ins", str(2**53 + 1))


def unusual_records(page, shop):
    huge = json.dumps({"text": "é" * 450_000, "id": LARGEST}, ensure_ascii=False)
    deep = '{"a":' * 5000 + "1" + "}" * 5000
    shop.produce("unusual", huge, b"\xff\x00", None, "", deep, MARKUP, {MARKUP: 1},
                 (4711).to_bytes(4, "big"), '{"a":1,"a":"x,  y","2":[]}',
                 '{"price": 1.10, "__proto__": 1e400}', {f"c{at}": at for at in range(2000)},
                 key=MARKUP, headers={MARKUP: MARKUP, "binary": b"\xfe", "none": None})
    shop.await_topic("unusual")
    page.open("#/topics/unusual")
    for text in ("879 KiB", r"\xff00", "tombstone", "empty", "price 1.10 __proto__ 1e400", "c11"):
        page.find(ROW, text)
    page.script("for (const row of arguments[0]) row.click()", page.all(ROW))
    page.find(".record-details", f"{MARKUP}: {MARKUP}")
    assert not page.all("main img")
    text = page.script("return document.body.textContent")
    assert r"\x00001267" in text and '{\n  "a": 1,\n  "a": "x,  y",\n  "2": []\n}' in text
    assert len(text) < 150_000
    page.open("#/topics/unusual?partition=0&offset=0")
    page.find("h2", "Record 0@0")
    page.click("button", "Download the value")
    assert page.downloaded("unusual-0-0-value.txt") == huge


def groups_and_partitions(page, shop):
    name = f"a/b?c#%41 {MARKUP}"
    shop.create_topics({"parcels": 3})
    shop.produce("parcels", *"abcdefg", partition=2)
    consumer = confluent_kafka.Consumer({"bootstrap.servers": shop.weir.address, "group.id": name})
    consumer.commit(offsets=[confluent_kafka.TopicPartition("parcels", 2, 3)], asynchronous=False)
    consumer.close()
    shop.await_topic("parcels")
    page.open("#/topics/parcels?tab=partitions")
    page.find("tbody tr:nth-child(3)", "in sync\t0\t7")
    page.click("main a", "Settings")
    page.find("td", "retention.ms")
    page.click("main a", "Groups")
    page.click("main a", name)
    page.find("h1", name)
    page.find("tr", "3\t7\t4")
    page.click("main a", "Groups")
    page.find("td", name)
    assert not page.all("main img")


def update_without_old_row(page, shop):
    shop.await_topic("shop.public.customers")
    page.open("#/topics/shop.public.customers")
    shop.source("update customers set city = 'Bergen' where id = 3")
    page.click(ROW, 'city "Oslo" → "Bergen"')
    page.find("th", "Old row, from offset")
    page.click("a", "Link to this record")
    page.find("p", "REPLICA IDENTITY FULL")
    page.click("a", "Open in SQL")
    page.click("button", "Run")
    page.find(".sql-result td", "Bergen")


def encoded_columns(page, shop):
    """Debezium's decimals and dates are decoded, and an unchanged TOAST value is no difference."""
    database = Database(shop.source.server, "encoded")
    database(LARGE + """create table fees (id int primary key, fee numeric(6, 2), due date, t text);
        insert into fees values (1, 29.90, '2026-03-02', large(1))""")
    body = f'[source.bank]\ntype = "postgres"\ndsn = "{database.dsn}"\n'
    route = "/topics/bank.public.fees"
    with Worker(body) as worker, PathProxy(worker.http_port) as proxy:
        page.until(lambda: worker.rest.call("GET", route).status == 200, "the topic exists")
        page.open("#" + route, proxy.url)
        page.find(ROW, 'fee 29.90 due "2026-03-02"')
        database("update fees set fee = 30")
        database("alter table fees replica identity full; update fees set fee = 31")
        for difference in ("fee 29.90 → 30.00", "fee 30.00 → 31.00"):
            assert page.find(ROW, difference).text.count("→") == 1
        database("update fees set t = t || 'appended'")
        page.find(f"{ROW} ins", "appended")
        database("alter table fees replica identity default; delete from fees")
        assert page.find(ROW, "delete").text.strip().endswith("id 1")
        page.leave()


def running_jobs(shop):
    paths = {path.partition("?")[0] for method, path in list(shop.proxy.requests)
             if method == "GET" and path.startswith("/jobs/") and "cursor" in path}
    return [path for path in paths if shop.rest.get(path)["state"] == "running"]


def live_controls(page, shop):
    """The order of records, pausing, a hidden tab, a lost job, partitions and offsets."""
    shop.create_topics({"ticks": 2})
    shop.await_topic("ticks")
    shop.proxy.requests.clear()
    page.open("#/topics/ticks")
    page.find(".empty", "No records yet")
    shop.produce("ticks", "recent", partition=0, timestamp=1_000_000_000_000)
    page.find(ROW, "recent")
    shop.produce("ticks", "past", partition=1, timestamp=1)
    page.find(".record-header + .record", "past")
    page.click("button", "Pause")
    page.until(lambda: not running_jobs(shop), "a pause ends the job")
    shop.produce("ticks", "resumed", partition=0)
    page.click("button", "Resume")
    page.find(ROW, "resumed")
    for is_hidden in (True, False):
        page.script("""Object.defineProperty(document, "hidden",
                {value: arguments[0], configurable: true});
            document.dispatchEvent(new Event("visibilitychange"))""", is_hidden)
        page.until(lambda hidden=is_hidden: bool(running_jobs(shop)) != hidden,
                   "a job runs only for a visible tab")
    shop.rest.ok("DELETE", running_jobs(shop)[0])
    shop.produce("ticks", "recovered", partition=1)
    page.find(ROW, "recovered")
    page.find("main select").send_keys(Keys.END)
    page.gone(ROW, "resumed")
    shop.produce("ticks", *(f"tick {at}" for at in range(5000)), partition=1)
    page.find(".record-header + .record", "tick 4999")
    assert len(page.all(".record")) <= 50
    page.type("[name=offset]", "0", Keys.ENTER)
    page.find("pre", "past")
    page.until(lambda: not running_jobs(shop), "leaving the view ends the job")
    page.open("#/topics/ticks?offset=999")
    page.find(".empty", "No record has this offset")


def narrow_record_views(page, shop):
    name = "n" * 249
    shop.produce(name, "v" * 5000, key="k" * 5000)
    shop.await_topic(name)
    page.appearance("dark", width=380)
    for route, selector in (("topics", "td"), (f"topics/{name}", ROW), ("sql", "code"),
                            (f"topics/{name}?offset=0", "pre"), (f"dead-letters/{name}", ROW)):
        page.open(f"#/{route}")
        page.find(selector)
        assert page.script("return document.documentElement.scrollWidth <= innerWidth"), route


SCENARIOS = [live_changes, unusual_records, groups_and_partitions]
FULL_SCENARIOS = [update_without_old_row, encoded_columns, live_controls, narrow_record_views]
