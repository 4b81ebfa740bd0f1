"""Browser scenarios for the SQL box."""
import csv
import json
import urllib.parse

from selenium.webdriver.common.keys import Keys

from console_shop import MARKUP

SELECTION = """const box = document.querySelector("textarea");
    return box.value.slice(box.selectionStart, box.selectionEnd)"""


def open_query(page, query):
    page.open("#/sql?q=" + urllib.parse.quote(query))
    page.until(lambda: page.script("return document.activeElement.value") == query,
               "the query has the focus")


def run_query(page, query):
    open_query(page, query)
    page.press(Keys.CONTROL, Keys.ENTER)


def query_and_download(page, shop):
    row = {"id": 2**63 - 1, MARKUP: MARKUP, "1": None}
    shop.produce("ledger", row)
    shop.proxy.requests.clear()
    open_query(page, "SELECT * FROM ledger")
    page.find("h2", "Examples")
    assert ("POST", "/jobs/sql") not in shop.proxy.requests, "a link has run a query"
    page.press(Keys.CONTROL, Keys.ENTER)
    page.until(lambda: page.texts("h2") == ["1 row"], "the query ends")
    assert page.texts("th") == list(row)
    assert page.texts("td") == [str(row["id"]), MARKUP, "null"]
    page.click("button", "Download JSON")
    assert json.loads(page.downloaded("query.json")) == row
    page.click("button", "Download CSV")
    lines = list(csv.reader(page.downloaded("query.csv").splitlines()))
    assert lines == [list(row), [str(row["id"]), MARKUP, ""]], lines

    with shop.proxy.holding("POST /jobs/"):
        shop.proxy.requests.clear()
        page.click("button", "Run")
        page.find("progress")
        page.click("button", "Cancel")
        page.find(".callout", "Cancelled")
    page.until(lambda: "DELETE" in dict(shop.proxy.requests), "the job is cancelled")
    assert not page.all(".sql-result")

    run_query(page, "SELECT '😀é' FROM ledger WHERE ORDER BY 1")
    page.find(".callout.bad", "syntax error")
    page.until(lambda: page.script(SELECTION) == "ORDER", "the word at the error is selected")


def large_and_failing_queries(page, shop):
    shop.produce("readings", {"n": "x" * 500_000}, *({"n": at} for at in range(30_000)))
    run_query(page, "SELECT n FROM readings")
    page.find(".callout", "The result has more rows")
    page.find("td", "488 KiB")
    assert len(page.all("tbody tr")) == 50
    page.click("button", "Next")
    page.find("td", "98")
    page.click("button", "Download CSV")
    assert len(page.downloaded("query.csv").splitlines()) == 30_002
    run_query(page, "SELECT max(n::int) FROM readings")
    page.find(".callout.bad", "readings-0@0: invalid input")
    page.click("label", "Skip bad records")
    page.click("button", "Run")
    page.find("td", "29999")
    page.find(".callout.warn", "skipped")
    page.click("button", "Explain")
    page.find("td", "aggregate 1")
    run_query(page, "SELECT * FROM absent")
    page.find(".callout.bad", "absent")


def example_queries(page, _shop):
    for at in range(1, 5):
        page.open("#/sql")
        page.find("main code")
        page.gone("main code", '"topic"')
        run_query(page, page.find(f"dd:nth-of-type({at})").text)
        page.find(".sql-result")
        page.gone("progress")
        assert not page.all(".callout.bad")


def query_at_a_time(page, shop):
    shop.produce("visits", {"id": 1})
    open_query(page, "SELECT count(*) FROM visits")
    page.find("input[type=text]").send_keys("1 day ago")
    page.click("button", "Run")
    page.find(".callout", "visits has no cuts")
    assert page.texts("td") == ["0"]
    page.click("nav a", "Topics")
    page.gone("textarea")
    page.click("nav a", "SQL")
    field = page.find("input[type=text]")
    assert field.get_property("value") == "1 day ago"
    field.send_keys(Keys.ENTER)
    page.find(".callout", "visits has no cuts")
    page.click("button", "Download CSV")
    page.find(".callout", "Notice for the download")
    assert len(page.all(".callout")) == 2


SCENARIOS = [query_and_download, query_at_a_time]
FULL_SCENARIOS = [large_and_failing_queries, example_queries]
