"""A private Prometheus for tests, with the configuration and rules of dashboards/. It differs from
them in its target, in scraping five times a second, and in alerts that fire without a delay."""
import json
import pathlib
import re
import shutil
import subprocess
import tempfile
import urllib.error
import urllib.parse
import urllib.request

from node import free_port, wait_for

DASHBOARDS = pathlib.Path("dashboards").resolve()


def program(name):
    return subprocess.check_output(["tests/peers/prometheus.sh"], text=True).strip() + "/" + name


class Prometheus:
    def __init__(self, target):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="weir-prometheus."))
        self.address = f"127.0.0.1:{free_port()}"
        self.process = None
        for path in DASHBOARDS.glob("*.yml"):
            text = re.sub(r"targets: .*", f'targets: ["{target}"]', path.read_text())
            text = re.sub(r"_interval: \w+", "_interval: 200ms", text)
            (self.directory / path.name).write_text(re.sub(r" for: \w+", " for: 0s", text))

    def log(self):
        return (self.directory / "log").read_text()

    def get(self, route, **arguments):
        url = f"http://{self.address}/api/v1/{route}?{urllib.parse.urlencode(arguments)}"
        try:
            with urllib.request.urlopen(url, timeout=30) as page:
                return json.load(page)["data"]
        except urllib.error.HTTPError as error:
            raise AssertionError(f"{arguments}: {error.read().decode()}") from error

    def query(self, expression):
        """The labels of each series of the result that has a number as its value."""
        return [each["metric"] for each in self.get("query", query=expression)["result"]
                if each["value"][1] != "NaN"]

    def wait_for_data(self, expression):
        found = []
        wait_for(lambda: found.extend(self.query(expression)) or found, 60, expression)
        return found

    def rules(self, kind):
        return [rule for group in self.get("rules", type=kind)["groups"] for rule in group["rules"]]

    def wait_until_ready(self):
        wait_for(lambda: "Server is ready" in self.log(), 60, "Prometheus is ready")
        self.wait_for_data("up == 1")

    def __enter__(self):
        with open(self.directory / "log", "wb") as log:
            self.process = subprocess.Popen(
                [program("prometheus"), "--config.file=prometheus.yml", "--storage.tsdb.path=data",
                 f"--web.listen-address={self.address}"], cwd=self.directory, stderr=log)
        return self

    def __exit__(self, kind, value, trace):
        self.process.kill()
        self.process.wait()
        if kind is not None:
            print("--- the end of Prometheus's log:\n" + self.log()[-2000:])
        shutil.rmtree(self.directory, ignore_errors=True)
