"""A disk that can be full: a tmpfs in a mount namespace of the test's own, and ballast on it."""
import os
import subprocess
import sys

SKIPPED = 77


def in_namespace(with_network=False):
    """Goes on in a mount namespace where a tmpfs can be mounted, and in an empty network."""
    if os.environ.get("WEIR_NAMESPACE"):
        return
    flags = "-m" if os.getuid() == 0 else "-rm"
    flags += "n" if with_network else ""
    probe = subprocess.run(["unshare", flags, "mount", "-t", "tmpfs", "none", "/mnt"],
                           stderr=subprocess.PIPE, text=True, check=False)
    if probe.returncode != 0:
        print(f"SKIPPED: no tmpfs in a mount namespace of one's own: {probe.stderr.strip()}")
        sys.exit(SKIPPED)
    os.environ["WEIR_NAMESPACE"] = "1"
    os.execvp("unshare", ["unshare", flags, sys.executable, *sys.argv])


def mount(path, size_bytes):
    os.mkdir(path)
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size_bytes}", "none", path], check=True)


def fill(ballast, left=0):
    """Takes all space but `left` bytes of the disk that the file `ballast` is on."""
    with open(ballast, "ab") as out:
        space = os.statvfs(os.path.dirname(ballast))
        count = space.f_bavail * space.f_frsize - left
        if count > 0:
            os.posix_fallocate(out.fileno(), os.fstat(out.fileno()).st_size, count)
