"""Certificates for tests, made with the openssl program. Keys are elliptic, which is fast.

    authority = Authority(directory)                  # authority.cert is the PEM trust store
    server = authority.issue("server")                # for localhost and 127.0.0.1
    app = authority.issue("app", "/O=Shop/CN=app")    # app.cert, app.key, app.pem (both)
"""

import dataclasses
import os
import pathlib
import ssl
import subprocess
import tempfile
import time

PASSWORD = "store-secret"
ELLIPTIC = ("ec", "-pkeyopt", "ec_paramgen_curve:P-256")
RSA = ("rsa:2048",)
LOOPBACK = "DNS:localhost,IP:127.0.0.1"


def run(*command: str, stdin: bytes = b"") -> bytes:
    done = subprocess.run(command, input=stdin, capture_output=True, timeout=120, check=False)
    assert done.returncode == 0, (command, done.stdout, done.stderr)
    return done.stdout


def resigned(cert: str, key: str, issuer: "Authority | None", days: tuple[float, float]) -> bytes:
    """The same certificate with other dates, in days from now. Without `issuer` it signs itself."""
    begin, end = (time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + each * 86400))
                  for each in days)
    with tempfile.TemporaryDirectory() as place:
        index, settings, request = (pathlib.Path(place, name) for name in ("index", "cnf", "csr"))
        index.touch()
        settings.write_text(f"[ca]\ndefault_ca=it\n[it]\ndatabase={index}\n"
                            "rand_serial=yes\ndefault_md=sha256\ncopy_extensions=copy\n"
                            "policy=names\n[names]\ncommonName=supplied\n", encoding="ascii")
        run("openssl", "x509", "-x509toreq", "-in", cert, "-key", key, "-copy_extensions", "copy",
            "-ext", "subjectAltName,basicConstraints", "-out", str(request))
        signer = ("-cert", issuer.cert) if issuer else ("-selfsign",)
        return run("openssl", "ca", "-batch", "-notext", "-config", str(settings), *signer,
                   "-keyfile", issuer.key if issuer else key, "-in", str(request),
                   "-outdir", place, "-startdate", begin, "-enddate", end)


@dataclasses.dataclass
class Identity:
    """The paths of a certificate chain, of its key, and of one file with both."""

    cert: str
    key: str
    pem: str

    def pkcs12(self, *flags: str, password: str = PASSWORD) -> str:
        path = self.pem.removesuffix(".pem") + ".p12"
        run("openssl", "pkcs12", "-export", "-in", self.cert, "-inkey", self.key, "-name", "own",
            "-passout", f"pass:{password}", "-out", path, *flags)
        return path

    def jks(self, key_password: str = PASSWORD) -> str:
        """Needs Java."""
        path = self.pem.removesuffix(".pem") + ".jks"
        run("keytool", "-importkeystore", "-noprompt", "-srckeystore", self.pkcs12(),
            "-srcstorepass", PASSWORD, "-srcalias", "own", "-destkeystore", path,
            "-deststoretype", "JKS", "-deststorepass", PASSWORD, "-destkeypass", key_password)
        return path


class Authority:
    def __init__(self, directory: str | os.PathLike[str], name: str = "ca",
                 parent: "Authority | None" = None) -> None:
        self.directory = pathlib.Path(directory)
        self.directory.mkdir(parents=True, exist_ok=True)
        self.cert = str(self.directory / f"{name}.crt")
        self.key = str(self.directory / f"{name}.key")
        signer = ("-CA", parent.cert, "-CAkey", parent.key) if parent else ()
        run("openssl", "req", "-x509", "-newkey", *ELLIPTIC, "-nodes", "-subj", f"/CN={name}",
            "-addext", "keyUsage=critical,keyCertSign,cRLSign",  # Python's default context needs it
            "-days", "3650", "-keyout", self.key, "-out", self.cert, *signer)
        self.chain: bytes = pathlib.Path(self.cert).read_bytes() + parent.chain if parent else b""

    def issue(self, name: str, subject: str = "", *, names: str = LOOPBACK, days: int = 365,
              key_type: tuple[str, ...] = ELLIPTIC) -> Identity:
        """Serves both servers and clients. With days=-1 the certificate has expired."""
        cert, key, pem = (self.directory / f"{name}.{end}" for end in ("crt", "key", "pem"))
        extension = f"subjectAltName={names}" if names else "basicConstraints=CA:FALSE"
        request = run("openssl", "req", "-new", "-newkey", *key_type, "-nodes", "-utf8",
                      "-subj", subject or f"/CN={name}", "-addext", extension, "-keyout", str(key))
        signed = run("openssl", "x509", "-req", "-CA", self.cert, "-CAkey", self.key,
                     "-days", str(days), "-copy_extensions", "copy", stdin=request)
        cert.write_bytes(signed + self.chain)
        pem.write_bytes(key.read_bytes() + cert.read_bytes())
        return Identity(str(cert), str(key), str(pem))

    def java_trust_store(self, store_type: str = "JKS") -> str:
        """Needs Java. `store_type` is JKS or PKCS12."""
        path = f"{self.cert}.{store_type.lower()}"
        if not os.path.exists(path):
            run("keytool", "-importcert", "-noprompt", "-file", self.cert, "-keystore", path,
                "-storetype", store_type, "-storepass", PASSWORD)
        return path

    def client_context(self, identity: Identity | None = None) -> ssl.SSLContext:
        context = ssl.create_default_context(cafile=self.cert)
        if identity:
            context.load_cert_chain(identity.cert, identity.key)
        return context
