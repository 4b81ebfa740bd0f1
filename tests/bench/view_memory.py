"""Measures a process's memory, and imitates a memory limit that includes a mapped file."""
import contextlib
import ctypes
import os
import signal
import threading
from concurrent.futures import ThreadPoolExecutor

import machine
import systems

LIBC = ctypes.CDLL(None, use_errno=True)
PROCESS_MADVISE, CACHESTAT = 440, 451
MADV_PAGEOUT = 21


@contextlib.contextmanager
def repeating(action):
    """Calls `action` about every 10 ms on another thread, and once at the end."""
    ended = threading.Event()

    def repeat():
        while not ended.wait(0.01):
            action()
        action()

    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(repeat)
        try:
            yield
        finally:
            ended.set()
        running.result()


def anonymous_mib(pid):
    """Resident memory without mapped files, which are the state and the program's code."""
    found = machine.search_file(f"/proc/{pid}/status", r"^RssAnon:\s+(\d+)", "")
    assert found, "the process has ended"
    return int(found) / 1024


def system_call(*arguments):
    if LIBC.syscall(*(ctypes.c_long(each) if isinstance(each, int) else each
                      for each in arguments)) < 0:
        raise systems.Unavailable(f"Linux 6.5 and CAP_SYS_NICE ({os.strerror(ctypes.get_errno())})")


class Limit:
    """When anonymous memory and the file's cached pages together exceed the limit, enforce() stops
    the process, evicts the whole file from memory and lets the process continue."""

    def __init__(self, pid, path, mib):
        self.pid, self.path, self.mib = pid, path, mib
        self.samples = []

    def enforce(self):
        with open(self.path, "rb") as file:
            counts = (ctypes.c_uint64 * 5)()
            system_call(CACHESTAT, file.fileno(), (ctypes.c_uint64 * 2)(), counts, 0)
            cached = counts[0] * os.sysconf("SC_PAGESIZE") / 2**20
            self.samples.append(anonymous_mib(self.pid) + cached)
            if self.samples[-1] > self.mib:
                self.evict(file.fileno())

    def evict(self, file):
        process = LIBC.pidfd_open(self.pid, 0)
        os.kill(self.pid, signal.SIGSTOP)
        try:
            os.fdatasync(file)
            mapped = machine.search_file(f"/proc/{self.pid}/maps", r"^(\S+) .*state\.mdb$", "0-0")
            begin, end = (int(each, 16) for each in mapped.split("-"))
            for at in range(begin, end, 2**30):  # one call covers less than 2 GiB
                part = (ctypes.c_uint64 * 2)(at, min(2**30, end - at))
                system_call(PROCESS_MADVISE, process, part, 1, MADV_PAGEOUT, 0)
            os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
        finally:
            os.kill(self.pid, signal.SIGCONT)
            os.close(process)
