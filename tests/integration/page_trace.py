"""The trace view: a row on its way through a filter, a view, the Postgres sink and an HTTP sink."""
from selenium.webdriver.common.keys import Keys

from console_shop import MARKUP, VIEWER
from http_stub import Reply

KEY = 9007199254741101


def refresh_until(page, selector, text):
    def is_shown():
        page.gone(".trace-job progress")
        return page.all(selector, text) or page.click(".trace-form button")
    page.until(is_shown, f"the trace shows {text!r}")


def row_is_followed(page, shop):
    shop.hook_reply = Reply(503)
    shop.source(f"insert into orders values ({KEY}, 1, 'open', 5, '{MARKUP}')")
    shop.source(f"update orders set state = 'paid' where id = {KEY}")
    shop.rest.await_trace("hook", "503")
    page.open("#/trace")
    page.find(".empty", "Follow one row")
    page.type("#row-search", f"shop.public.orders {KEY}", Keys.ENTER)
    page.find(".trace-summary")
    refresh_until(page, ".trace-step", "503")
    page.find(".trace-step", "filters out")
    page.find(".trace-change header", str(KEY))
    page.find(".trace-tree ins", "paid")
    page.find(".trace-tree", "<img src=")
    shop.hook_reply = Reply()
    refresh_until(page, ".trace-verdict", "Delivered by hook, copy")
    page.click(".trace-tree a", "Trace a key of report.spent")
    page.find(".empty", "Follow one row")
    page.type("input[name=key]", MARKUP, Keys.ENTER)
    page.find(".empty", "No record with this key")


def trace_has_limits(page, _shop):
    page.open("#/trace?topic=shop.public.orders&key=4701&scan=1")
    page.click("button", "Search all records")
    page.find(".trace-change", "snapshot")
    page.open("#/trace?topic=nothing&key=1")
    page.find(".callout", "does not exist")
    page.login(VIEWER)
    page.open("#/trace?topic=shop.public.orders&key=4701")
    page.find(".trace-change", "snapshot")


SCENARIOS = [row_is_followed]
FULL_SCENARIOS = [trace_has_limits]
