"""A private OpenSearch for tests: a copy of the installation in a temporary directory, listening on
127.0.0.1 only. OpenSearch refuses to run as root, so root runs it as the user `nobody`."""
import json
import os
import shutil
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../integration"))
from node import free_port, read_text, wait_for  # noqa: E402

HERE = os.path.dirname(os.path.abspath(__file__))


class OpenSearch:
    def __init__(self):
        installed = subprocess.run([os.path.join(HERE, "opensearch.sh")], stdout=subprocess.PIPE,
                                   text=True, check=False)
        if installed.returncode != 0:
            sys.exit(installed.returncode)
        self.home = tempfile.mkdtemp(prefix="opensearch-peer.")
        shutil.copytree(installed.stdout.strip(), self.home, dirs_exist_ok=True)
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.log_path = os.path.join(self.home, "log")
        self.process = None

    def ask(self, method, path, body=None):
        """The JSON of the response, whatever its status."""
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.url + path, data, method=method,
                                         headers={"Content-Type": "application/json"})
        try:
            with urllib.request.urlopen(request, timeout=120) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            return json.load(error)

    def documents(self, index):
        """The documents of an index, by id."""
        self.ask("POST", f"/{index}/_refresh")
        hits = self.ask("GET", f"/{index}/_search?size=10000").get("hits", {}).get("hits", [])
        return {each["_id"]: each["_source"] for each in hits}

    def is_ready(self):
        assert self.process.poll() is None, "OpenSearch ended:\n" + read_text(self.log_path)[-3000:]
        try:
            return self.ask("GET", "/_cluster/health").get("status") == "green"
        except OSError:
            return False

    def __enter__(self):
        settings = {"discovery.type": "single-node", "network.host": "127.0.0.1",
                    "http.port": self.port, "transport.port": free_port(),
                    # The test must not depend on how full the machine's disk is.
                    "cluster.routing.allocation.disk.threshold_enabled": "false"}
        command = ["bash", "bin/opensearch"]
        command += [f"-E{key}={value}" for key, value in settings.items()]
        if os.getuid() == 0:
            subprocess.run(["chown", "-R", "nobody:nogroup", self.home], check=True)
            command = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", *command]
        java = os.path.realpath(shutil.which("java") or "java")
        environment = {"PATH": os.environ["PATH"], "OPENSEARCH_TMPDIR": self.home,
                       "OPENSEARCH_JAVA_HOME": os.path.dirname(os.path.dirname(java)),
                       "OPENSEARCH_JAVA_OPTS": "-Xms384m -Xmx384m -XX:TieredStopAtLevel=1"}
        with open(self.log_path, "wb") as log:
            self.process = subprocess.Popen(command, cwd=self.home, env=environment, stdout=log,
                                            stderr=log)
        try:
            wait_for(self.is_ready, 300, "OpenSearch is ready")
        except BaseException:
            self.__exit__(None, None, None)
            raise
        return self

    def __exit__(self, kind, value, trace):
        self.process.kill()
        self.process.wait()
        shutil.rmtree(self.home, ignore_errors=True)
