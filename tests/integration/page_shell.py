"""Browser scenarios for the console's frame, and for its pure modules, which run in the page."""
from selenium.webdriver.common.keys import Keys

from path_proxy import PathProxy
from workers import Worker

# Random pipelines with loops, hubs and lone components, and a long chain.
GRAPH_FAULTS = """
const {build_graph, divide} = await import("./graph_parts.js");
const {lay_out} = await import("./graph_layout.js");
const faults = [];
let seed = 1;
const random = (limit) => (seed = (seed * 48271) % 2147483647) % limit;
const edge = (component, kind, topic) => ({component: `c${component}`, kind, topic: `t${topic}`});
const any = (size, topics) => () =>
  edge(random(size), ["reads", "writes", "dead_letters"][random(3)], random(topics));
const chain = (_, at) => edge(at >> 1, at % 2 ? "writes" : "reads", (at + 1) >> 1);
for (const [size, length, make] of [[1, 0], [3, 8, any(3, 2)], [20, 60, any(20, 20)],
                                    [200, 150, any(200, 1)], [2, 300, any(2, 1000)],
                                    [200, 400, chain]]) {
  const components = Array.from({length: size}, (_, at) => ({name: `c${at}`}));
  const nodes = build_graph({components, topics: [], edges: Array.from({length}, make)});
  const missing = new Set(nodes.flatMap((node) => [node, ...node.outputs]));
  for (const part of divide(nodes)) {
    for (const each of [...part.nodes, ...part.edges]) missing.delete(each);
    if (part.edges.size > 80) faults.push(`${size}: a page has ${part.edges.size} edges`);
    const layout = lay_out(part, () => ({width: 99, above: 20, below: 30}), 1000);
    const boxes = new Set([...layout.boxes.values(), ...layout.routes.flatMap((r) => r.chain)]);
    for (const a of boxes) {
      const is_inside = a.y >= a.above && a.y + a.below <= layout.height && a.x < layout.width;
      if (!is_inside) faults.push(`${size}: a box is outside`);
    }
    [...boxes].sort((a, b) => a.x - b.x || a.y - b.y).reduce((a, b) => {
      if (a.x + a.width > b.x && a.y + a.below > b.y - b.above) faults.push(`${size}: overlap`);
      return b;
    });
  }
  if (missing.size > 0) faults.push(`${size}: ${missing.size} items are on no page`);
}
return faults;"""
ROUND_TRIP = """const {parse, stringify} = await import("./json.js");
    return arguments[0].map((text) => stringify(parse(text)));"""
FORMATS = """const {bytes, count, duration, rate, timestamp} = await import("./format.js");
    return [count("-9007199254740993"), rate(null), rate(0.01), rate(999999), bytes(1536),
            duration(66000), timestamp(9e18)];"""
POLL_WHILE_HIDDEN = """const {Page} = await import("./page.js");
    Object.defineProperty(document, "hidden", {value: true});
    document.addEventListener = (...listener) => {
      EventTarget.prototype.addEventListener.apply(document, listener);
      window.is_waiting = true;
    };
    window.steps = 0;
    new Page().every(1, () => ++window.steps < 2);"""


def page_modules(page, _shop):
    page.open("#/nowhere/%")
    page.find(".empty", "No such page")
    assert not (faults := page.script(GRAPH_FAULTS)), faults
    texts = ["9007199254740993", '{"a":-9223372036854775808}', "[1.10]", "[0,1e400]", "-0",
             '{"__proto__":0.1234567890123456789,"b":":1.0"}']
    assert page.script(ROUND_TRIP, texts) == texts
    assert page.script(FORMATS) == ["-9,007,199,254,740,993", "–", "<0.1/s", "1M/s", "1.5 KiB",
                                    "1 min 6 s", "9000000000000000000"]
    page.script(POLL_WHILE_HIDDEN)
    page.until(lambda: page.script("return window.is_waiting"), "the poll waits for the tab")
    assert page.script("return window.steps") == 1
    page.script("document.dispatchEvent(new Event('visibilitychange'))")
    page.until(lambda: page.script("return window.steps") == 2, "polls continue")


def lost_connection(page, shop):
    page.tolerated.append("status of 502")
    page.open()
    page.type("#pipeline input", "hok", Keys.LEFT)
    shop.proxy.is_cut = True
    page.find(".banner", "No connection to Weir since")
    page.gone(".badge", "No problems")
    shop.proxy.is_cut = False
    page.gone(".banner")
    page.press("o")  # The field has kept the focus and the caret.
    page.find(".graph .component", "hook")
    shop.proxy.is_cut = True
    page.click(".top a", "Cluster")  # Its module cannot be loaded now.
    page.find(".banner", "No connection")
    shop.proxy.is_cut = False
    page.find("h1", "Cluster")


def frozen_server(page, _shop):
    with Worker() as weir, PathProxy(weir.http_port) as proxy:
        page.login(None)
        page.open(url=proxy.url)
        page.find(".empty", "No components yet")
        weir.freeze()
        page.find(".top .badge", "Waiting for Weir")
        weir.thaw()
        page.gone(".top .badge")
        page.leave()


def search_field_opens_a_trace(page, _shop):
    page.open()
    page.find(".graph .topic", "shop.public.customers")
    page.press("/")
    page.press("customers 2", Keys.ENTER)
    page.until(lambda: page.driver.current_url.endswith("/trace?topic=shop.public.customers&key=2"),
               "the trace opens")


def theme_and_narrow_window(page, _shop):
    def background():
        return page.script("return getComputedStyle(document.body).backgroundColor")

    page.appearance(width=380)
    for route, content in (("", ".graph svg"), ("components", "td"), ("components/shop", "#tasks"),
                           ("components/spent?tab=config", "#config td")):
        page.open("#/" + route)
        page.find(content)
        assert page.script("return document.documentElement.scrollWidth") <= 380, route
    light = background()
    page.click("#theme")
    page.driver.refresh()
    page.until(lambda: background() != light, "the dark theme is remembered")
    page.click("#theme")
    assert background() == light


SCENARIOS = [page_modules]
FULL_SCENARIOS = [lost_connection, frozen_server, search_field_opens_a_trace,
                  theme_and_narrow_window]
