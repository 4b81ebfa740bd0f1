"""Headless Chromium for the console's tests. Every look-up waits for its condition, and fails on
any error in the browser's console, which includes violations of the content security policy."""
import json
import os
import re
import shutil
import sys
import tempfile

from selenium import webdriver
from selenium.common import exceptions
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.keys import Keys

from node import free_port, read_text, wait_for
from workers import basic_login

SECONDS = int(os.environ.get("WEIR_BROWSER_SECONDS", "60"))
FLAGS = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync",
         "--disable-background-networking", "--disable-component-update", "--disable-extensions",
         "--no-proxy-server", "--remote-debugging-pipe", "--lang=en-US",
         "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost"]
VISIBLE = """const [selector, text] = arguments;
    const textOf = (each) => each.innerText ?? each.textContent;
    const found = [...document.querySelectorAll(selector)].filter(
        (each) => each.checkVisibility() && textOf(each).includes(text));"""
# These routes answer 503 if a broker is slow. The page retries, so a lasting 503 fails a wait.
SLOW_BROKER = re.compile(r"/(topics|groups|cluster/nodes)(/\S+)? - Failed to load .* status of 503")
REDRAWN = (exceptions.StaleElementReferenceException, exceptions.ElementClickInterceptedException,
           exceptions.ElementNotInteractableException)


def program(name):
    path = shutil.which(name)
    assert path, f"{name} is not installed; run tests/setup.sh --tests"
    return path


class Browser:
    """`url` is the console's address. Selectors are CSS, and match only visible elements.
    `tolerated` lists parts of the console errors that a scenario provokes."""

    def __init__(self, url=""):
        self.url, self.tolerated = url, []
        self.directory = tempfile.mkdtemp(prefix="weir-browser.")
        options = webdriver.ChromeOptions()
        options.binary_location = program("chromium")
        for flag in [*FLAGS, f"--user-data-dir={self.directory}/profile"]:
            options.add_argument(flag)
        if os.geteuid() == 0:
            options.add_argument("--no-sandbox")  # Chromium does not start as root without it
        options.set_capability("goog:loggingPrefs", {"browser": "SEVERE"})
        self.driver = webdriver.Chrome(service=Service(program("chromedriver"), port=free_port()),
                                       options=options)
        self.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=self.directory)
        self.appearance()

    def devtools(self, command, **parameters):
        return self.driver.execute_cdp_cmd(command, parameters)

    def script(self, text, *arguments):
        return self.driver.execute_script(text, *arguments)

    def appearance(self, scheme="light", width=1280, height=800):
        self.devtools("Emulation.setDeviceMetricsOverride", width=width, height=height,
                      deviceScaleFactor=1, mobile=False)
        self.devtools("Emulation.setEmulatedMedia",
                      features=[{"name": "prefers-color-scheme", "value": scheme}])

    def login(self, login):
        """Closes the page. Later requests have this USER:PASSWORD, or no login for None."""
        self.leave()
        self.devtools("Network.enable")
        self.devtools("Network.setExtraHTTPHeaders",
                      headers={"Authorization": basic_login(login)} if login else {})

    def open(self, route="", url=None):
        """Shows a route such as "#/topics". A page that is already open is not loaded again."""
        self.driver.get((url or self.url) + (route or "#/"))

    def leave(self):
        """Closes the page, so that its server can stop without causing errors."""
        self.driver.get("about:blank")
        self.check_errors()

    def check_errors(self):
        errors = [each["message"] for each in self.driver.get_log("browser")
                  if not any(part in each["message"] for part in self.tolerated)
                  and not SLOW_BROKER.search(each["message"])]
        assert not errors, "errors in the browser's console:\n" + "\n".join(errors)

    def until(self, condition, what):
        def attempt():
            try:
                return condition() or self.check_errors()
            except REDRAWN:
                return None
        return wait_for(attempt, SECONDS, what)

    def all(self, selector, text=""):
        """The elements that contain the text now."""
        return self.script(VISIBLE + "return found", selector, text)

    def texts(self, selector):
        return self.script(VISIBLE + "return found.map(textOf)", selector, "")

    def find(self, selector, text=""):
        return self.until(lambda: self.all(selector, text), f"{selector} shows {text!r}")[0]

    def gone(self, selector, text=""):
        self.until(lambda: not self.all(selector, text), f"no {selector} shows {text!r}")

    def click(self, selector, text=""):
        def clicked():
            for each in self.all(selector, text):
                if each.is_enabled() and each.get_dom_attribute("aria-disabled") != "true":
                    # Selenium may scroll an element under the sticky top bar.
                    self.script("arguments[0].scrollIntoView({block: 'nearest'})", each)
                    each.click()
                    return True
            return False
        self.until(clicked, f"{selector} with {text!r} can be clicked")

    def type(self, selector, *keys):
        """Replaces the text of a field."""
        self.find(selector).send_keys(Keys.CONTROL, "a", Keys.NULL, Keys.DELETE, *keys)

    def press(self, *keys):
        self.driver.switch_to.active_element.send_keys(*keys)

    def tab_to(self, text):
        """Presses Tab until a link or a button with the text has the focus."""
        self.until(lambda: self.all("a:focus, button:focus", text) or self.press(Keys.TAB),
                   f"Tab reaches {text!r}")

    def downloaded(self, name):
        """Returns the text of a download, and removes its file."""
        path = os.path.join(self.directory, name)
        self.until(lambda: os.path.exists(path) and os.path.getsize(path), f"{name} is downloaded")
        text = read_text(path)
        os.remove(path)
        return text

    def screenshot(self, path):
        assert self.driver.save_screenshot(path), f"cannot write {path}"

    def describe(self):
        return f"--- {self.driver.current_url}\n{json.dumps(self.texts('body'))[:3000]}"

    def __enter__(self):
        return self

    def __exit__(self, kind, value, trace):
        try:
            if kind is None:
                self.check_errors()
            else:
                print(self.describe(), file=sys.stderr)
        finally:
            self.driver.quit()
            shutil.rmtree(self.directory, ignore_errors=True)
