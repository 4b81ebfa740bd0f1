"""Goal: the plugin http.so loses nothing, keeps the order within a key and tells each record's fate
truly, whatever a server does. Method: a small host (sink_driver) feeds it; the stub server fails in
many ways and keeps what it got; both sides are compared and the differences counted."""
import collections
import gzip
import json
import os
import subprocess
import sys
import tempfile
import threading

from counting import compare
from http_peers import Http2Server, Tunnel
from http_stub import BulkIndex, Reply, Stub, Tokens, self_signed, trouble

DRIVER = os.environ.get("WEIR_SINK_DRIVER", "build/release/tests/sink_driver")
PLUGIN = os.environ.get("WEIR_HTTP_PLUGIN", "build/release/bin/connectors/http.so")
QUICK = ["retry.backoff=5ms..50ms", "batch.max=20", "timeout.request=500ms"]


def start(kind, records, keys, settings, patience=60, variables=None):
    environment = {name: value for name, value in os.environ.items()
                   if not name.lower().endswith("_proxy")} | (variables or {})
    return subprocess.Popen([DRIVER, PLUGIN, kind, str(records), str(keys), str(patience),
                             *settings], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                            env=environment)


def finish(process):
    output, errors = process.communicate(timeout=120)
    assert process.returncode == 0, errors
    fates = [json.loads(line) for line in output.splitlines()]
    assert "secret-token" not in output + errors and "hush-hush" not in output + errors
    return {each["n"]: each for each in fates}, errors


def drive(kind, records, keys, settings, patience=60, variables=None):
    return finish(start(kind, records, keys, settings, patience, variables))


def ok_of(fates):
    return {n for n, fate in fates.items() if fate["status"] == "ok"}


class Taken:
    """What the server accepted, by key, in order."""

    def __init__(self):
        self.by_key = collections.defaultdict(list)

    def take(self, request):
        batch = json.loads(request["body"])
        for each in batch if isinstance(batch, list) else [batch]:
            self.by_key[each["k"]].append(each["n"])

    def compare(self, name, fates, duplicates_allowed=0):
        taken = [n for numbers in self.by_key.values() for n in numbers]
        lost = len(ok_of(fates) - set(taken))
        duplicated = len(taken) - len(set(taken))
        reordered = 0
        for numbers in self.by_key.values():
            # A record that comes twice counts where it came first.
            first = list(dict.fromkeys(numbers))
            reordered += sum(a > b for a, b in zip(first, first[1:]))
        print(f"{name}: lost {lost}, duplicated {duplicated}, reordered {reordered}")
        assert lost == 0 and reordered == 0
        assert duplicated <= duplicates_allowed


def errors_of_every_kind():
    taken, fails = Taken(), trouble(1, 0.3)
    cut = []

    def answer(request):
        failed = fails()
        if not failed or failed.action == "reset_in_body":
            taken.take(request)
        # What is cut in the middle of a good answer was taken, and must come again.
        if failed and failed.action == "reset_in_body":
            cut.extend(json.loads(request["body"]))
        return failed or Reply()

    stub = Stub(answer).start()
    fates, _ = drive("http", 5000, 97, [f"url={stub.url}/in/{{topic}}", *QUICK])
    stub.stop()
    assert len(ok_of(fates)) == 5000
    taken.compare("errors", fates, duplicates_allowed=len(cut))


def bad_records_are_told_with_the_answer():
    taken = Taken()

    def answer(request):
        if json.loads(request["body"])["n"] % 10 == 7:
            return Reply(422, b"seven is not wanted")
        taken.take(request)
        return Reply(201)

    stub = Stub(answer).start()
    fates, _ = drive("http", 300, 7, [f"url={stub.url}/{{key}}", "body=single", *QUICK])
    stub.stop()
    bad = {n: fate["reason"] for n, fate in fates.items() if fate["status"] == "bad"}
    assert set(bad) == set(range(7, 300, 10)), bad
    assert set(bad.values()) == {"HTTP 422: seven is not wanted"}
    taken.compare("bad records", fates)


def a_server_that_goes_away_and_comes_back():
    taken = Taken()
    enough = threading.Event()

    def answer(request):
        taken.take(request)
        if len(stub.requests) == 100:
            enough.set()
        return Reply()

    stub = Stub(answer).start()
    process = start("http", 20000, 50, [f"url={stub.url}", "retry.for=100ms", *QUICK])
    assert enough.wait(30)
    stub.stop()
    threading.Event().wait(1.5)  # it is away for so long
    stub.start()
    fates, _ = finish(process)
    stub.stop()
    assert len(ok_of(fates)) == 20000
    taken.compare("away", fates, duplicates_allowed=20000)


def hanging_requests_are_tried_again():
    taken = Taken()
    count = [0]

    def answer(request):
        count[0] += 1
        if count[0] % 20 == 3:
            return Reply(action="hang")
        taken.take(request)
        return Reply()

    stub = Stub(answer).start()
    fates, _ = drive("http", 1500, 11, [f"url={stub.url}", *QUICK])
    stub.stop()
    assert len(ok_of(fates)) == 1500
    taken.compare("hangs", fates)


def tls_with_an_authority_of_our_own():
    taken = Taken()

    def answer(request):
        taken.take(request)
        return Reply()

    with tempfile.TemporaryDirectory() as directory:
        pair = self_signed(directory)
        stub = Stub(answer, tls=pair).start()
        fates, _ = drive("http", 500, 5, [f"url={stub.url}", f"tls.ca={pair[0]}", *QUICK])
        assert len(ok_of(fates)) == 500
        taken.compare("tls", fates)
        # An address is no name that a client may ask for.
        assert stub.server_names == {None}, stub.server_names
        named = stub.url.replace("127.0.0.1", "localhost")
        fates, _ = drive("http", 5, 5, [f"url={named}", f"tls.ca={pair[0]}", *QUICK])
        assert len(ok_of(fates)) == 5 and "localhost" in stub.server_names, fates
        settings = [f"url={stub.url}", "retry.for=50ms", *QUICK]
        fates, _ = drive("http", 5, 5, settings, patience=0)
        assert not ok_of(fates)
        assert all("certificate verify failed" in fate["reason"] for fate in fates.values()), fates
        # ::1, the other address of localhost, refuses; that must not hide the cause.
        assert "certificate verify failed" in reasons_of([f"url={named}"], {})
        fates, _ = drive("http", 5, 5, settings, variables={"SSL_CERT_FILE": pair[0]})
        assert len(ok_of(fates)) == 5
        hashed = tempfile.mkdtemp(dir=directory)
        os.link(pair[0], f"{hashed}/authority.pem")
        subprocess.run(["openssl", "rehash", hashed], check=True)
        fates, _ = drive("http", 5, 5, settings, variables={"SSL_CERT_DIR": hashed})
        assert len(ok_of(fates)) == 5
        fates, _ = drive("http", 5, 5, [*settings, "tls.verify=false"])
        assert len(ok_of(fates)) == 5
        stub.stop()


def clients_show_their_certificate():
    taken = Taken()

    def answer(request):
        taken.take(request)
        return Reply()

    with tempfile.TemporaryDirectory() as directory:
        pairs = {}
        for name in ("server", "client", "stranger"):
            os.mkdir(f"{directory}/{name}")
            pairs[name] = self_signed(f"{directory}/{name}")
        stub = Stub(answer, tls=pairs["server"], clients=pairs["client"][0]).start()
        settings = [f"url={stub.url}", f"tls.ca={pairs['server'][0]}", "retry.for=50ms", *QUICK]
        strange = [f"tls.cert={pairs['stranger'][0]}", f"tls.key={pairs['stranger'][1]}"]
        for shown in ([], strange):
            fates, _ = drive("http", 5, 5, [*settings, *shown], patience=0)
            assert not ok_of(fates) and not stub.requests, fates
        certificate, key = pairs["client"]
        for option, files in (("ca", [f"tls.ca={key}"]), ("ca", [f"tls.ca={directory}/none"]),
                              ("cert", [f"tls.cert={key}", f"tls.key={key}"]),
                              ("key", [f"tls.cert={certificate}", strange[1]])):
            process = start("http", 5, 5, [f"url={stub.url}", *files], patience=0)
            errors = process.communicate(timeout=60)[1]
            assert process.returncode != 0 and f"tls.{option}: " in errors, (files, errors)
        fates, _ = drive("http", 500, 5, [*settings, f"tls.cert={pairs['client'][0]}",
                                          f"tls.key={pairs['client'][1]}"])
        stub.stop()
        assert len(ok_of(fates)) == 500
        taken.compare("client certificate", fates)


def tokens_are_renewed_when_they_run_out():
    taken, tokens = Taken(), Tokens(uses=10)

    def answer(request):
        if request["path"] == "/token":
            return tokens.give(request)
        if not tokens.takes(request):
            return Reply(401, b"which token? " + request["headers"]["authorization"].encode())
        taken.take(request)
        return Reply()

    stub = Stub(answer).start()
    fates, _ = drive("http", 2000, 20, [
        f"url={stub.url}/in", "auth.type=oauth2", f"auth.token_url={stub.url}/token",
        "auth.client_id=weir", "auth.client_secret=hush-hush", "in_flight=1", *QUICK])
    stub.stop()
    assert len(ok_of(fates)) == 2000, collections.Counter(f["status"] for f in fates.values())
    assert tokens.given >= 10
    taken.compare("oauth2", fates)


def bulk_items_fail_one_by_one():
    tries = collections.Counter()

    def fails(_id, document):
        n = document["n"]
        if n % 100 == 50:
            return 400, "mapper_parsing_exception"
        tries[n] += 1
        return (429, "es_rejected_execution_exception") if n % 7 == 0 and tries[n] < 3 else None

    index = BulkIndex(fails)
    stub = Stub(index.answer).start()
    fates, _ = drive("elasticsearch", 2000, 40, [f"url={stub.url}", "compression=gzip", *QUICK])
    bad = {n for n, fate in fates.items() if fate["status"] == "bad"}
    assert bad == set(range(50, 2000, 100)), bad
    assert "mapper_parsing_exception: by plan" in fates[50]["reason"], fates[50]
    # Documents have ids of their own: one that is tried again may come after a later one.
    compare("bulk", sorted(ok_of(fates)), [each["n"] for each in index.order], lambda n: n % 40,
            ordered=False)
    # The same again, as after a crash: what is there already is done.
    fates, _ = drive("elasticsearch", 2000, 40, [f"url={stub.url}", "op=create", *QUICK])
    stub.stop()
    assert len(ok_of(fates)) == 1980
    assert all(count == 1 for count in index.writes.values())


def bulk_keeps_the_last_document_of_a_key():
    tries = collections.Counter()

    def fails(_id, document):
        tries[document["n"]] += 1
        first = tries[document["n"]] == 1
        return (503, "unavailable_shards_exception") if document["n"] % 5 == 0 and first else None

    index = BulkIndex(fails)
    stub = Stub(index.answer).start()
    fates, _ = drive("http", 1000, 33, [f"url={stub.url}", "mode=bulk", "id=key", *QUICK])
    stub.stop()
    last = {f"k{n % 33}": n for n in range(1000)}
    stale = sum(index.documents[key]["n"] != n for key, n in last.items())
    print(f"bulk by key: lost {1000 - len(ok_of(fates))}, stale documents {stale}")
    assert stale == 0 and len(ok_of(fates)) == 1000


def compressed_replies_are_read():
    index = BulkIndex(lambda _id, document: (400, "wrong") if document["n"] == 7 else None)

    def answer(request):
        assert request["headers"]["accept-encoding"] == "gzip"
        return Reply(200, gzip.compress(index.answer(request).body), {"Content-Encoding": "gzip"})

    stub = Stub(answer).start()
    fates, _ = drive("elasticsearch", 100, 10, [f"url={stub.url}", *QUICK])
    stub.stop()
    assert ok_of(fates) == set(range(100)) - {7}


def http2_replaces_a_connection_that_hangs():
    taken = Taken()
    with tempfile.TemporaryDirectory() as directory:
        pair = self_signed(directory)
        server = Http2Server(taken.take, pair, hangs_at=3)
        settings = [f"url=https://127.0.0.1:{server.port}/in", f"tls.ca={pair[0]}", "in_flight=1",
                    "retry.backoff=5ms..50ms", "timeout.request=3s", "batch.max=5000"]
        fates, _ = drive("http", 40000, 50, settings)
    assert len(ok_of(fates)) == 40000 and server.connections == 2, server.connections
    taken.compare("http/2", fates)


def reasons_of(settings, variables):
    fates, _ = drive("http", 5, 5, [*settings, "retry.for=50ms", *QUICK], 0, variables)
    assert not any(fate["status"] in ("ok", "bad") for fate in fates.values()), fates
    return " ".join(fate["reason"] for fate in fates.values())


def plain_requests_go_through_the_proxy():
    login = "Basic bWU6aHVzaC1odXNo"
    proxy = Stub(lambda request: Reply(
        200 if request["headers"].get("proxy-authorization") == login else 407)).start()
    direct = Stub(lambda _request: Reply()).start()
    variables = {"HTTP_PROXY": proxy.url.replace("//", "//me:hush-hush@")}
    fates, errors = drive("http", 5, 5, [f"url={direct.url}"], variables=variables)
    direct.stop()
    assert len(ok_of(fates)) == 5 and not proxy.requests and "proxy" not in errors
    target = "http://sink.invalid/in?a=b"
    fates, errors = drive("http", 100, 5, [f"url={target}", *QUICK], variables=variables)
    assert len(ok_of(fates)) == 100 and errors.count(f"through proxy {proxy.url}") == 1, errors
    assert {each["path"] for each in proxy.requests} == {target}
    reasons = reasons_of([f"url={target}"], {"http_proxy": proxy.url, **variables})
    assert f"HTTP 407 (through proxy {proxy.url})" in reasons, reasons
    proxy.stop()
    reasons = reasons_of([f"url={target}"], variables)
    assert f"Connection refused (through proxy {proxy.url})" in reasons, reasons


def tls_goes_through_a_tunnel():
    with tempfile.TemporaryDirectory() as directory:
        pair = self_signed(directory)
        stub = Stub(lambda _request: Reply(), tls=pair).start()
        proxy = Tunnel("sink.test:443", stub.port)
        variables = {"https_proxy": f"me:hush-hush@127.0.0.1:{proxy.port}"}
        trust = f"tls.ca={pair[0]}"
        fates, _ = drive("http", 100, 5, ["url=https://sink.test/in", trust], variables=variables)
        assert len(ok_of(fates)) == 100 and stub.server_names == {"sink.test"}
        assert not any("proxy-authorization" in each["headers"] for each in stub.requests)
        reasons = reasons_of(["url=https://other.test/in", trust], variables)
        assert f"HTTP 403 (through proxy http://127.0.0.1:{proxy.port})" in reasons, reasons
        stub.stop()


def main():
    for each in (errors_of_every_kind, bad_records_are_told_with_the_answer,
                 a_server_that_goes_away_and_comes_back, hanging_requests_are_tried_again,
                 tls_with_an_authority_of_our_own, clients_show_their_certificate,
                 tokens_are_renewed_when_they_run_out, bulk_items_fail_one_by_one,
                 bulk_keeps_the_last_document_of_a_key, compressed_replies_are_read,
                 http2_replaces_a_connection_that_hangs, plain_requests_go_through_the_proxy,
                 tls_goes_through_a_tunnel):
        print(each.__name__.replace("_", " "), flush=True)
        each()


sys.exit(main())
