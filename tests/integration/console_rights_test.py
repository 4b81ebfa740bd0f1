"""Goal: the console's page is served with its guards, and its routes give a user no more than the
ACLs do. Method: HTTP requests to workers with real ACLs, embedded and with [kafka]. An argument
selects a scenario."""
import json
import pathlib
import subprocess
import sys

from console_jobs import Jobs
from node import WEIR, wait_for, write_text
from pipeline_process import weir
from tier import FULL
from workers import SECONDS, KafkaNode, Rest, Worker, Workers, basic_login

PAGE = pathlib.Path(__file__).parent / "../../cli/console/page"
SINK = '[sink.hole]\ntype = "blackhole"\nfrom = ["shop.open", "shop.hidden"]\n'
TRANSFORM = """[transform.loud]
sql = 'SELECT upper(note) AS note FROM "shop.open"'
to = "derived"
"""
HTTP_USERS = ('http_users = { admin = "sesame", bob = "sesame" }\n'
              'http_viewers = { ann = "sesame" }')
BROKER_USERS = 'users = { admin = "sesame", app = "sesame" }\nsuper_users = ["admin"]'


def client_login(user):
    return {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN",
            "sasl.jaas.config": "org.apache.kafka.common.security.plain.PlainLoginModule required "
                                f'username="{user}" password="sesame";'}


class User(Rest):
    def __init__(self, worker, name):
        super().__init__(worker.http_port)
        self.login = {"Authorization": basic_login(f"{name}:sesame")}
        self.jobs = Jobs(self)

    def call(self, method, path, body=None, headers=None):
        """Repeats a GET while a slow broker causes 503."""
        answers, headers = [], {**self.login, **(headers or {})}

        def is_answered():
            answers.append(Rest.call(self, method, path, body, headers))
            return method != "GET" or answers[-1].status != 503

        wait_for(is_answered, SECONDS, path)
        return answers[-1]

    def names(self, kind):
        return [each["name"] for each in self.get(f"/{kind}")[kind]]

    def may(self, operation, topic):
        return not self.get(f"/session?topic={topic}")["topics"][topic][operation]

    def expect_denial(self, reason, kind, **body):
        job = self.jobs.run(kind, **body)
        assert reason in job.get("error", "") and not job["items"], (body, job)


class AdminTools:
    def __init__(self, worker):
        self.address, self.login = worker.address, worker.path("admin.properties")
        write_text(self.login, "\n".join(map("=".join, client_login("admin").items())))

    def run(self, name, *arguments, lines=""):
        subprocess.run([WEIR, "tool", name, "--bootstrap-server", self.address, "--command-config",
                        self.login, *arguments], input=lines, text=True, check=True,
                       stdout=subprocess.DEVNULL, timeout=SECONDS)

    def acl(self, permission, user, operation, *resource):
        self.run("kafka-acls", "--add", f"--{permission}-principal", f"User:{user}",
                 "--operation", operation, *resource)

    def produce(self, topic, note, origin="none"):
        self.run("kafka-topics", "--create", "--if-not-exists", "--topic", topic)
        self.run("kafka-console-producer", "--topic", topic, "--sync", "--reader-property",
                 "parse.headers=true",
                 lines=f'__connect.errors.topic:{origin}\t{json.dumps({"id": 1, "note": note})}\n')

    def fill(self):
        """Ann may read shop.open and see shop.listed; shop.hidden does not exist for her."""
        self.produce("shop.open", "public")
        self.produce("shop.listed", "private")
        self.produce("shop.hidden", "private")
        self.acl("allow", "ann", "Read", "--topic", "shop.", "--resource-pattern-type", "prefixed")
        self.acl("deny", "ann", "Read", "--topic", "shop.listed")
        self.acl("deny", "ann", "All", "--topic", "shop.hidden")


def check_files(rest):
    for path in (each for each in PAGE.iterdir() if each.suffix != ".md"):
        answer = rest.call("GET", f"/console/{path.name}")
        assert answer.body == path.read_text(encoding="utf-8"), path.name
        kind = "javascript" if path.suffix == ".js" else path.suffix[1:]
        assert kind in answer.headers["Content-Type"]
    headers = rest.call("GET", "/console/").headers
    policy = headers["Content-Security-Policy"]
    assert "unsafe" not in policy and headers["X-Content-Type-Options"] == "nosniff"
    for directive in ("default-src", "frame-ancestors", "trusted-types"):
        assert f"{directive} 'none'" in policy
    cached = {"If-None-Match": "W/" + headers["ETag"]}
    assert rest.call("GET", "/console/", headers=cached)[:2] == (304, "")
    assert rest.call("GET", "/console/routes.js", headers=cached).status == 200
    assert rest.call("GET", "/session").headers["Cache-Control"] == "no-store"
    for name in ("README.md", "..%2Fserver.cpp", "index.html%00", "a/index.html"):
        assert rest.call("GET", f"/console/{name}").status == 404, name


def page():
    with Worker(SINK, node="http_records = false") as worker:
        rest = worker.rest
        assert f"console: http://{worker.worker_id}/console/" in worker.log()
        check_files(rest)
        for path in ("/", "/console"):
            answer = rest.call("GET", path, headers={"Accept": "text/html,*/*;q=0.8"})
            assert (answer.status, answer.headers["Location"]) == (302, "console/")
        for accepted in ("*/*", "application/json", "text/html, image/gif, image/jpeg, */*; q=.2"):
            assert "version" in rest.call("GET", "/", headers={"Accept": accepted}).body
        # 404 shows that the guard has let the request pass.
        for status, headers in (
                (404, {"Origin": f"http://{worker.worker_id}"}),
                (404, {"Origin": "https://sink.test", "Sec-Fetch-Site": "same-origin"}),
                (403, {"Origin": "https://sink.test", "Sec-Fetch-Site": "same-site"}),
                (403, {"Origin": "http://other.test", "Host": "other.test"}),
                (403, {"Origin": "null"})):
            answer = rest.call("POST", "/connectors/missing/snapshot", {}, headers)
            assert answer.status == status, headers

        session = rest.get("/session")
        assert "http_records" in session["denied"].pop("records")
        assert not any([session["user"], session["principal"], *session["denied"].values()])
        denied = rest.call("GET", "/session", headers={"Host": "other.test"}).body["denied"]
        assert "http_hosts" in denied["change"] and not denied["control"]
        for path, methods in rest.get("/openapi.json")["paths"].items():
            if path.startswith("/jobs/") and "post" in methods and path != "/jobs/replay":
                assert "http_records" in rest.call("POST", path, {}).body["message"], path
        worker.node = ""
        assert "node.http_records needs a restart" in worker.reload_with(SINK)
        worker.stop()


def check_reading(worker):
    ann, admin = User(worker, "ann"), User(worker, "admin")
    wait_for(lambda: ann.names("topics") == ["shop.listed", "shop.open"], SECONDS, "Ann's topics")
    assert ann.call("GET", "/topics/shop.hidden").status == 404
    job = ann.jobs.run("sql", query='SELECT note FROM "shop.*"')
    assert job["items"] == [["public"]] and "shop.listed" in str(job["messages"]), job
    assert "hidden" not in str(job), job
    ann.expect_denial("User:ann needs Read", "records", topic="shop.hidden")
    assert "private" in str(admin.jobs.run("records", topic="shop.hidden"))
    admin.expect_denial("secrets", "records", topic="__weir-configs")


def check_other_routes(worker):
    ann, admin = User(worker, "ann"), User(worker, "admin")
    for kind, body in (
            ("records", {"topic": "missing"}),
            ("record", {"topic": "shop.listed", "partition": 0, "offset": 0}),
            ("dead-letters", {"topic": "shop.listed"}),
            ("trace", {"topic": "shop.listed", "key": "1"}),
            ("sql", {"query": 'SELECT note, count(*) FROM "shop.listed" GROUP BY note'}),
            ("sql", {"query": 'SELECT b.note FROM "shop.open" a JOIN "shop.listed" b '
                              'ON a.id = b.id'})):
        ann.expect_denial("User:ann needs Read", kind, **body)
    assert "hidden" not in str(ann.jobs.run("dead-letter-topics"))
    assert not admin.jobs.run("sql", query='SELECT * FROM "__weir-c*"')["items"]
    wait_for(lambda: admin.names("groups"), SECONDS, "the sink's group")
    assert not ann.names("groups") and ann.call("GET", "/groups/connect-hole").status == 404
    for path in ("/pipeline", "/pipeline/components/hole"):
        wait_for(lambda path=path: "shop.hidden" in str(admin.get(path)), SECONDS, path)
        assert "shop.hidden" not in str(ann.get(path))
    described = ann.get("/topics/shop.open")
    assert not described["groups"] and not described["settings"], described


def check_trace(worker, tools):
    """A trace stops at the first topic that the user may not read."""
    def trace(user):
        return str(User(worker, user).jobs.items("trace", topic="shop.open", key="7"))

    tools.run("kafka-console-producer", "--topic", "shop.open", "--reader-property",
              "parse.key=true", lines='7\t{"note": "keyed"}\n')
    tools.acl("allow", "ann", "Describe", "--group", "connect-loud")
    wait_for(lambda: User(worker, "ann").names("groups"), SECONDS, "Ann sees the group")
    wait_for(lambda: "'written'" in trace("admin"), SECONDS, "the transform's output")
    shown = trace("ann")
    assert "needs Read on the topic derived" in shown and "KEYED" not in shown, shown


def check_replay(worker, tools):
    bob = User(worker, "bob")
    tools.produce("letters", "again", origin="shop.open")
    bob.expect_denial("needs Read on the topic letters", "replay", topic="letters")
    tools.acl("allow", "bob", "Read", "--topic", "letters")
    wait_for(lambda: bob.may("read", "letters"), SECONDS, "Bob may read")
    bob.expect_denial("needs Write on the topic shop.open", "replay", topic="letters")
    User(worker, "admin").expect_denial("internal", "replay", topic="letters", to="__weir-configs")
    tools.acl("allow", "bob", "Write", "--topic", "shop.open")
    wait_for(lambda: bob.may("write", "shop.open"), SECONDS, "Bob may write")
    bob.expect_denial("needs Write", "replay", topic="letters", to="shop.hidden")
    assert bob.jobs.run("replay", topic="letters")["items"][0]["replayed"] == 1
    assert "HTTP user bob: POST /jobs/replay" in worker.log()


def embedded():
    with Worker(SINK + TRANSFORM, node=HTTP_USERS, settings=BROKER_USERS) as worker:
        tools = AdminTools(worker)
        tools.fill()
        ann = User(worker, "ann")
        assert worker.rest.call("GET", "/console/").status == 401
        session = ann.get("/session")
        assert (session["user"], session["principal"]) == ("ann", "User:ann")
        assert [name for name, why in session["denied"].items() if why] == ["control", "change"]
        assert ann.call("POST", "/jobs/replay", {"topic": "shop.open"}).status == 403
        check_reading(worker)
        check_other_routes(worker)
        check_trace(worker, tools)
        check_replay(worker, tools)
        live = ann.jobs.follow("shop.open")
        tools.acl("deny", "ann", "Read", "--topic", "shop.open", "--deny-host", "127.0.0.1")
        assert ann.jobs.wait(live)["state"] == "failed"
        assert "sesame" not in worker.log()
        worker.stop()


def external():
    settings = "\n".join(f'"{name}" = {value!r}' for name, value in client_login("app").items())
    with Worker(settings=BROKER_USERS) as broker:
        tools = AdminTools(broker)
        tools.fill()
        tools.acl("allow", "app", "All", "--topic", "*", "--group", "*", "--transactional-id", "*")
        with Worker("", broker.address, HTTP_USERS, settings) as worker:
            ann = User(worker, "ann")
            wait_for(lambda: "Describe on the cluster" in ann.get("/session")["problem"], SECONDS,
                     "the broker refuses to list the ACLs")
            ann.expect_denial("the ACLs are unknown", "sql", query='SELECT * FROM "shop.*"')
            tools.acl("allow", "app", "All", "--cluster")
            wait_for(lambda: ann.may("read", "shop.open"), SECONDS, "the worker reads the ACLs")
            check_reading(worker)
            worker.stop()
            tools.acl("deny", "app", "DescribeConfigs", "--cluster")
            worker.start()
            wait_for(lambda: ann.may("read", "shop.open"), SECONDS, "ACLs without super.users")


def without_logins():
    with Worker(settings=BROKER_USERS) as worker:
        session = worker.rest.get("/session?topic=a")
        assert "User:ANONYMOUS needs Read" in session["topics"]["a"]["read"], session
    with Worker() as broker, Worker("", broker.address) as worker:
        anyone = User(worker, "anyone")
        wait_for(lambda: anyone.may("read", "a"), SECONDS, "the worker finds no authorizer")
        assert not anyone.may("read", "__weir-configs")
        if not FULL:
            return
        broker.stop()
        wait_for(lambda: not anyone.may("read", "a"), SECONDS, "the ACLs are unknown")
        broker.start()
        wait_for(lambda: anyone.may("read", "a"), SECONDS, "the rights return")


def cluster():
    with Workers(node=HTTP_USERS, settings=BROKER_USERS) as nodes:
        AdminTools(nodes[0]).fill()
        for each in nodes:
            check_reading(each)


def apache_kafka():
    """Kafka hides super.users, so only ACLs count."""
    authorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
    with (KafkaNode(authorizer_class_name=authorizer,
                    super_users="User:ANONYMOUS;User:admin") as kafka,
          Worker("", kafka.address, HTTP_USERS) as worker):
        weir("tool", "kafka-acls", "--bootstrap-server", kafka.address, "--add", "--topic", "a",
             "--allow-principal", "User:ann", "--operation", "Read").check_returncode()
        ann = User(worker, "ann")
        wait_for(lambda: ann.may("read", "a"), SECONDS, "Ann may read")
        assert not ann.may("read", "b") and not User(worker, "admin").may("read", "a")


if __name__ == "__main__":
    for scenario in (page, embedded, external, without_logins, *[cluster, apache_kafka] * FULL):
        if sys.argv[1:] in ([], [scenario.__name__]):
            scenario()
            print(scenario.__name__, flush=True)
