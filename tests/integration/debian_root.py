"""A minimal Debian 12 in a directory, made by debootstrap from the mirror that apt uses here."""
import contextlib
import ctypes
import fcntl
import os
import shutil
import socket
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

from deployment_steps import run
from node import wait_for

CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000
SIOCSIFFLAGS, IFF_UP = 0x8914, 1
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin"


@contextlib.contextmanager
def scratch_space():
    """A tmpfs in a private mount namespace. It disappears with the process, and so do all mounts
    below it. Nothing is deleted recursively."""
    if os.getuid() != 0 or ctypes.CDLL(None).unshare(CLONE_NEWNS) != 0:
        print("SKIPPED: debootstrap and chroot need root and a mount namespace")
        sys.exit(77)
    run("mount", "--make-rprivate", "/")
    directory = tempfile.mkdtemp(prefix="weir-package.")
    run("mount", "-t", "tmpfs", "-o", "mode=755", "none", directory)
    try:
        yield Path(directory)
    finally:
        run("umount", "--lazy", directory)
        os.rmdir(directory)


def isolate_network():
    """Moves this process to a network with only a loopback, where every default port is free."""
    assert ctypes.CDLL(None).unshare(CLONE_NEWNET) == 0, "cannot create a network namespace"
    with socket.socket() as control:
        fcntl.ioctl(control, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))


def bootstrap(directory):
    mirrors = run("apt-get", "indextargets", "--no-release-info", "--format", "$(REPO_URI)",
                  "Release: bookworm", "Component: main").split()
    assert mirrors, "apt has no source for bookworm"
    # Other vendors use the same suite name. The release files, if downloaded, identify Debian's.
    debian = run("apt-get", "indextargets", "--format", "$(REPO_URI)",
                 "Codename: bookworm", "Origin: Debian").split()
    run("debootstrap", "--variant=minbase", "bookworm", directory, (debian or mirrors)[0])
    shutil.copy("/etc/hosts", directory / "etc/hosts")
    (directory / "etc/apt/apt.conf.d/languages").write_text('Acquire::Languages "none";\n')


class Root:
    """A copy of a bootstrapped directory. `user`, `workdir` and `environment` apply to commands."""

    def __init__(self, base, directory):
        run("cp", "-a", base, directory)
        run("mount", "-t", "proc", "proc", directory / "proc")
        self.directory = directory
        self.user, self.workdir = "root", "/"
        self.environment = {name: value for name, value in os.environ.items()
                            if name in ("http_proxy", "https_proxy", "no_proxy")}

    def path(self, inside):
        return self.directory / inside.lstrip("/")

    def command(self, *words):
        variables = [f"{name}={value}" for name, value in self.environment.items()]
        return ["chroot", f"--userspec={self.user}", self.directory, "/usr/bin/env", "-i",
                f"--chdir={self.workdir}", f"PATH={PATH}", *variables, *words]

    def run(self, *words, **options):
        return run(*self.command(*words), stdin=subprocess.DEVNULL, **options)

    def shell(self, script, **options):
        return self.run("sh", "-ec", script, **options)

    @contextlib.contextmanager
    def serving(self, *words):
        """Runs Weir until the block ends, then expects a clean exit on SIGTERM."""
        log = self.directory.with_suffix(".log")
        with log.open("wb") as output:
            process = subprocess.Popen(self.command(*words), stdin=subprocess.DEVNULL,
                                       stdout=output, stderr=output, start_new_session=True)

        def is_ready():
            assert process.poll() is None, f"exit code {process.returncode}"
            return " I ready: " in log.read_text()
        try:
            wait_for(is_ready, 60, "weir is ready")
            assert os.stat(f"/proc/{process.pid}").st_uid != 0, "weir runs as root"
            yield process
            process.terminate()
            assert process.wait(timeout=60) == 0
        except BaseException:
            print(log.read_text()[-6000:])
            raise
        finally:
            process.kill()
            process.wait()
