"""The systems that move data in and out of topics, each a process that is started with a job and
watched until the job is done: Weir, syslog-ng, Kafka Connect's file connectors."""
import contextlib
import json
import os
import shutil
import signal
import subprocess
import urllib.error
import urllib.request

import confluent_kafka

import machine
from systems import WEIR, Unavailable, free_port, run_tool


def peak_mib(pid):
    return round(int(machine.search_file(f"/proc/{pid}/status", r"^VmHWM:\s+(\d+)", "0")) / 1024, 1)


class Mover:
    """A process with a job; `cpu()` and `memory()` are of it and of its children."""
    label = ""
    # Whether the broker is in the same process: its CPU is in the numbers.
    embeds_broker = False

    def __init__(self, directory):
        self.directory = directory
        os.makedirs(directory, exist_ok=True)
        self.output = os.path.join(directory, "output")
        self.process = None
        self.options = {}

    def relaunch(self):
        self.launch(self.process.args, **self.options)

    def launch(self, command, **options):
        self.options = options
        with open(self.output, "ab") as out:
            self.process = subprocess.Popen(command, cwd=self.directory, stdout=out, stderr=out,
                                            stdin=subprocess.DEVNULL, start_new_session=True,
                                            **options)

    def write(self, name, text):
        path = os.path.join(self.directory, name)
        with open(path, "w", encoding="utf-8") as out:
            out.write(text)
        return path

    def cpu(self):
        return machine.process_cpu(self.process.pid)

    def memory(self):
        return peak_mib(self.process.pid)

    def last_words(self):
        with open(self.output, encoding="utf-8", errors="replace") as said:
            return said.read()[-3000:]

    def end(self, patience=30):
        if self.process is not None and self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGTERM)
            try:
                self.process.wait(timeout=patience)
            except subprocess.TimeoutExpired:
                os.killpg(self.process.pid, signal.SIGKILL)
                self.process.wait()

    def stop(self):
        self.end()
        shutil.rmtree(self.directory, ignore_errors=True)


class Weir(Mover):
    """`weir run` with its own broker, or with the broker at `bootstrap`."""
    program = WEIR

    def __init__(self, directory, bootstrap=None, delivery="exactly_once"):
        super().__init__(directory)
        self.delivery = delivery
        self.embeds_broker = bootstrap is None
        port = free_port()
        self.address = bootstrap or f"127.0.0.1:{port}"
        self.label = (f"Weir, {delivery.replace('_', ' ')}, "
                      + ("own broker" if self.embeds_broker else "into Apache Kafka"))
        middle = (f'[broker]\nlisten = "{self.address}"\n' if self.embeds_broker
                  else f'[kafka]\nbootstrap = "{self.address}"\n')
        self.http = f"127.0.0.1:{free_port()}"
        self.head = (f'[node]\ndata_dir = "{directory}/data"\nhttp = "{self.http}"\n'
                     + middle)

    def run(self, components):
        self.launch([self.program, "run", self.write("pipeline.toml", self.head + components)])

    def tail(self, path, topic):
        # A shared broker keeps the position of each source's name.
        self.run(f'[source.{topic}]\ntype = "file"\npaths = ["{path}"]\ntopic = "{topic}"\n'
                 f'delivery = "{self.delivery}"\n')

    def to_http(self, topic, port):
        """Batches of 500, 4 in flight."""
        self.run(f'[sink.posts]\ntype = "http"\nfrom = ["{topic}"]\n'
                 f'url = "http://127.0.0.1:{port}/in"\nbody = "json_lines"\nin_flight = 4\n'
                 f'batch = {{ max = 500 }}\n')

    def to_file(self, topic, path):
        self.run(f'[sink.lines]\ntype = "file"\nfrom = ["{topic}"]\npath = "{path}"\n')


class HttpCounter(Mover):
    """The server at the other end of HTTP sinks; counts lines."""
    label = "the server"
    PROGRAM = os.path.join(os.path.dirname(os.path.dirname(WEIR)), "bench/weir_http_counter")

    def __init__(self, directory):
        super().__init__(directory)
        if not os.path.exists(self.PROGRAM):
            raise Unavailable(self.PROGRAM)
        self.port = free_port()
        self.launch([self.PROGRAM, str(self.port)])
        if not machine.wait_until(lambda: self.count() is not None, 10):
            raise RuntimeError("the counting server does not start")

    def count(self):
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/", timeout=5) as answer:
                return int(answer.read())
        except OSError:
            return None


class SyslogNg(Mover):
    label = "syslog-ng 3.38 into Apache Kafka"

    def __init__(self, directory, bootstrap):
        super().__init__(directory)
        if not shutil.which("syslog-ng"):
            raise Unavailable("syslog-ng")
        self.address = bootstrap

    def tail(self, path, topic):
        configuration = self.write("syslog-ng.conf", f"""@version: 3.38
options {{ stats-freq(0); }};
source s {{ file("{path}" flags(no-parse) follow-freq(0.01) log-fetch-limit(1000)
                 log-iw-size(100000) read-old-records(yes)); }};
destination d {{ kafka-c(bootstrap-servers("{self.address}") topic("{topic}") message("$MSG")
                         config("linger.ms" => "20")
                         workers(1) flush-timeout-on-shutdown(60000)); }};
log {{ source(s); destination(d); flags(flow-control); }};
""")
        own = self.directory
        self.launch(["syslog-ng", "-F", "--no-caps", "-f", configuration, "-R", f"{own}/persist",
                     "-p", f"{own}/pid", "-c", f"{own}/control"])


class Connect(Mover):
    """A distributed worker of Kafka Connect 4.3.1, warm: it runs before its job is given to it."""
    label = "Kafka Connect FileStream"
    STRINGS = "org.apache.kafka.connect.storage.StringConverter"
    LARGE_BATCHES = {"producer_override_batch_size": "1000000"}  # as Weir's; the default is 16 KiB

    def __init__(self, directory, bootstrap, heap="-Xmx512M", **more):
        super().__init__(directory)
        self.address, self.port = bootstrap, free_port()
        group = f"connect-{self.port}"  # no worker inherits the connectors of an earlier one
        settings = {
            "bootstrap.servers": bootstrap, "group.id": group,
            "listeners": f"http://127.0.0.1:{self.port}",
            "key.converter": self.STRINGS, "value.converter": self.STRINGS,
            "config.storage.topic": f"{group}-configs", "config.storage.replication.factor": "1",
            "offset.storage.topic": f"{group}-offsets", "offset.storage.replication.factor": "1",
            "status.storage.topic": f"{group}-status", "status.storage.replication.factor": "1",
            **{key.replace("_", "."): value for key, value in more.items()},
        }
        file = self.write("worker.properties", "".join(f"{k}={v}\n" for k, v in settings.items()))
        home = run_tool("tests/peers/kafka.sh")
        self.launch([os.path.join(home, "bin/connect-distributed.sh"), file],
                    env={**os.environ, "KAFKA_HEAP_OPTS": heap})
        if not machine.wait_until(lambda: self.find("/connectors") is not None, 120):
            raise RuntimeError("the worker of Connect does not start")

    def request(self, method, path, body=None):
        """Raises OSError, with Connect's message if it has rejected the request."""
        request = urllib.request.Request(
            f"http://127.0.0.1:{self.port}{path}", json.dumps(body).encode() if body else None,
            {"Content-Type": "application/json"}, method=method)
        try:
            with urllib.request.urlopen(request, timeout=30) as answer:
                return json.loads(answer.read() or "{}")
        except urllib.error.HTTPError as error:
            raise OSError(f"{method} {path}: {error.code} {error.read().decode()}") from None

    def find(self, path):
        """None if the resource does not exist yet, or if the worker does not respond yet."""
        with contextlib.suppress(OSError):
            return self.request("GET", path)
        return None

    def configure(self, name, **settings):
        """Retries, because a worker rejects requests while it starts or rebalances."""
        body = {key.replace("_", "."): value for key, value in settings.items()}
        errors = []

        def is_accepted():
            try:
                return self.request("PUT", f"/connectors/{name}/config", body)
            except OSError as error:
                errors.append(error)
                return False
        if not machine.wait_until(is_accepted, 60):
            raise RuntimeError(f"Connect rejects the connector {name}: {errors[-1]}")

    def halt(self, name, verb):
        """Pauses or stops a connector, and waits until it and its tasks report that state."""
        state = {"pause": "PAUSED", "stop": "STOPPED"}[verb]

        def has_state():
            status = self.request("GET", f"/connectors/{name}/status")
            return all(each["state"] == state for each in [status["connector"], *status["tasks"]])
        self.request("PUT", f"/connectors/{name}/{verb}")
        if not machine.wait_until(has_state, 60):
            raise RuntimeError(f"the connector {name} is not {state}: {self.last_words()}")

    def resume(self, name):
        """Returns False if there is no such connector."""
        if name not in self.request("GET", "/connectors"):
            return False
        self.request("PUT", f"/connectors/{name}/resume")
        return True

    def tail(self, path, topic):
        self.configure(topic, connector_class="org.apache.kafka.connect.file."
                       "FileStreamSourceConnector", file=path, topic=topic, **self.LARGE_BATCHES)

    def to_file(self, topic, path):
        # Not the name of Weir's sink: the two would be one consumer group, and only the first of
        # them had records.
        self.configure("filestream", connector_class="org.apache.kafka.connect.file."
                       "FileStreamSinkConnector", file=path, topics=topic)

    def last_words(self):
        states = self.find("/connectors?expand=status")
        return f"{json.dumps(states)[:3000]}\n{super().last_words()}"

    def pids(self):
        """The start script has become the JVM, or is its parent."""
        children = subprocess.run(["pgrep", "-P", str(self.process.pid)], capture_output=True,
                                  text=True, check=False).stdout.split()
        return [self.process.pid, *map(int, children)]

    def cpu(self):
        return sum(machine.process_cpu(pid) for pid in self.pids())

    def memory(self):
        return max(peak_mib(pid) for pid in self.pids())


def wait_for_end(address, topic, is_reached, seconds):
    """Polls the next offset of partition 0 until is_reached(offset), and returns that offset.
    Transaction markers count too. One client serves all polls, because a new client for each
    would take CPU time from the measured system."""
    consumer = confluent_kafka.Consumer({"bootstrap.servers": address, "group.id": "none",
                                         "log_level": 0, "reconnect.backoff.ms": 10,
                                         "reconnect.backoff.max.ms": 50})
    place, end = confluent_kafka.TopicPartition(topic, 0), 0

    def poll():
        nonlocal end
        with contextlib.suppress(confluent_kafka.KafkaException):  # the topic may not exist yet
            end = consumer.get_watermark_offsets(place, timeout=5, cached=False)[1]
        return is_reached(end)

    with contextlib.closing(consumer):
        if not machine.wait_until(poll, seconds):
            raise RuntimeError(f"{topic} has only {end} records after {seconds} s")
    return end


def last_line(address, topic, end):
    """The last record before `end` that a read_committed consumer sees, or nothing."""
    consumer = confluent_kafka.Consumer({
        "bootstrap.servers": address, "group.id": "none", "log_level": 0,
        "isolation.level": "read_committed", "enable.partition.eof": True,
        "fetch.wait.max.ms": 10})
    try:
        consumer.assign([confluent_kafka.TopicPartition(topic, 0, max(0, end - 3))])
        last = None
        while True:
            message = consumer.poll(5)
            if message is None or message.error():
                return last
            last = message.value()
    finally:
        consumer.close()
