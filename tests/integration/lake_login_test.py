"""Goal: the file sink finds credentials where AWS's tools do, in their order, and renews them.
Method: one mock on loopback plays STS, the container's agent and the instance metadata service.
The store accepts only what the mock has issued, and notes who has signed."""
import datetime
import urllib.parse

from lake_pipeline import main

# isort: split
from http_stub import Reply, Stub
from node import write_text
from object_store import error, signer_of
from sync_pair import scenario

NO_KEYS = {"s3.access_key": None, "s3.secret_key": None}
ROLE = "arn:aws:iam::1:role/writer"


class Issuer:
    """An access key says where it came from, such as `instance-1`."""

    def __init__(self, lake, seconds=3600):
        self.secrets, self.seconds, self.is_down = lake.store.secrets, seconds, False
        self.secrets.update({name: ("s" + name, None) for name in ("env", "file", "other")})
        self.stub = Stub(self.answer).start()
        self.directory = lake.weir.directory
        self.token = self.file("token", "first\n")

    def file(self, name, text):
        write_text(f"{self.directory}/{name}", text)
        return f"{self.directory}/{name}"

    def issue(self, source):
        key = f"{source}-{len(self.secrets)}"
        self.secrets[key] = ("s/" + key, "t+=" + key)
        end = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=self.seconds)
        return {"AccessKeyId": key, "SecretAccessKey": "s/" + key, "Token": "t+=" + key,
                "SessionToken": "t+=" + key, "Expiration": end.strftime("%Y-%m-%dT%H:%M:%SZ")}

    def answer(self, request):
        path, headers = request["path"], request["headers"]
        if self.is_down:
            return Reply(500)
        if path == "/latest/api/token" and request["method"] == "PUT":
            return Reply(body=b"session")
        if path.startswith("/latest/") and headers.get("x-aws-ec2-metadata-token") == "session":
            return Reply(body=self.issue("instance") if path.endswith("/role") else b"role")
        if path == "/agent":
            return Reply(body=self.issue("container." + headers["authorization"]))
        form = dict(urllib.parse.parse_qsl(request["body"].decode()))
        source = form.get("WebIdentityToken") or signer_of(request, self.secrets, "sts")
        if not source or form.get("RoleArn") != ROLE or form.get("ExternalId", "x y") != "x y":
            return error(403, "AccessDenied")
        issued = self.issue("role." + source.split("-")[0])
        return Reply(body="".join(f"<{k}>{v}</{k}>" for k, v in issued.items()).encode())

    def environment(self):
        """Every source, in the order of precedence."""
        return [
            {"AWS_ACCESS_KEY_ID": "env", "AWS_SECRET_ACCESS_KEY": "senv"},
            {"AWS_WEB_IDENTITY_TOKEN_FILE": self.token, "AWS_ROLE_ARN": ROLE},
            {"AWS_SHARED_CREDENTIALS_FILE": self.file(
                "credentials", "\ufeff# keys\r\n[default]\r\naws_access_key_id=file ; mine\r\n"
                "aws_secret_access_key = sfile\r\n[other]\nAWS_ACCESS_KEY_ID = other\n"
                "aws_secret_access_key = sother\n")},
            {"AWS_CONTAINER_CREDENTIALS_FULL_URI": self.stub.url + "/agent",
             "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": self.token},
            {"AWS_EC2_METADATA_DISABLED": "false", "AWS_ENDPOINT_URL_STS": self.stub.url,
             "AWS_EC2_METADATA_SERVICE_ENDPOINT": self.stub.url}]

    def from_source(self, first):
        return {k: v for each in self.environment()[first:] for k, v in each.items()}


def signer(lake, options, **environment):
    """Who signs the requests of `check --connect`, or its error."""
    lake.store.signers.clear()
    code, text = lake.check({**NO_KEYS, **options}, "--connect", **environment)
    return lake.store.signers[0].split("-")[0] if code == 0 else text


@scenario
def order_of_sources(lake):
    issuer = Issuer(lake)
    found = [signer(lake, {}, **issuer.from_source(first)) for first in range(5)]
    assert found == ["env", "role.first", "file", "container.first", "instance"], found
    everything = issuer.from_source(0)
    for name, wanted in zip(("environment", "web_identity", "profile", "container", "instance"),
                            found, strict=True):
        assert signer(lake, {"s3.login_source": name}, **everything) == wanted
    assert "s3.role_arn: is empty" in signer(lake, {"s3.role_arn": ""}, **everything)
    assert "no valid access key" in signer(lake, {}, AWS_SECRET_ACCESS_KEY="alone",
                                           **issuer.from_source(4))
    assert signer(lake, lake.store.options, **everything) == "weir"
    assert signer(lake, {"s3.profile": "other"}, **everything) == "other"
    assert signer(lake, {}, AWS_DEFAULT_PROFILE="other", **issuer.from_source(2)) == "other"
    assert signer(lake, {"s3.role_arn": ROLE, "s3.external_id": "x y"}, **everything) == "role.env"
    assert "cannot assume the role" in signer(lake, {"s3.role_arn": ROLE + "2"}, **everything)
    assert signer(lake, {"s3.endpoint": None}, AWS_ENDPOINT_URL=lake.store.gateway.url,
                  **everything) == "env"


@scenario
def profiles(lake):
    issuer = Issuer(lake)
    config = issuer.file("config", f"""
[profile chained]
role_arn = {ROLE}
source_profile = other
s3 =
  role_arn = nested
[profile on_instance]
role_arn = {ROLE}
credential_source = Ec2InstanceMetadata
[profile web]
role_arn = {ROLE}
web_identity_token_file = {issuer.token}
[profile loop]
role_arn = {ROLE}
source_profile = loop
[profile sso]
sso_session = work
""")
    for name, wanted in (("chained", "role.other"), ("on_instance", "role.instance"),
                         ("web", "role.first"), ("loop", "its own source_profile"),
                         ("sso", "not supported"), ("absent", "is not in ~/.aws")):
        found = signer(lake, {}, AWS_PROFILE=name, AWS_CONFIG_FILE=config, **issuer.from_source(2))
        assert wanted in found, (name, found)


@scenario
def renewal(lake):
    """Credentials that last just over five minutes are due at once."""
    issuer = Issuer(lake, seconds=301)
    lake.weir = lake.pipeline(**issuer.from_source(3))
    lake.start(NO_KEYS)

    def writes_as(prefix):
        lake.add(1)
        lake.expect_once()
        return lake.store.signers[-1].startswith(prefix)
    assert writes_as("container.first")
    issuer.is_down = True
    requests = len(issuer.stub.requests)
    lake.until(lambda: writes_as("container.first") and len(issuer.stub.requests) > requests,
               "they stay in use after a failed renewal")
    issuer.is_down, issuer.seconds = False, 3600
    issuer.file("token", "second")
    lake.until(lambda: writes_as("container.second"), "the token file is read again")
    revoked = lake.store.signers[-1]
    lake.store.fault = lambda _request: (error(400, "ExpiredToken")
                                         if lake.store.signers[-1] == revoked else None)
    assert writes_as("container.second") and lake.store.signers[-1] != revoked
    assert "t+=" not in lake.weir.log()
    assert lake.weir.log().count("uses the AWS credentials of the container") == 1


main()
