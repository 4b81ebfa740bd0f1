"""What the machine did meanwhile: CPU by whom, whether it is quiet, and what it is.

Noise is judged by the process table and not by /proc/stat alone: what the kernel's own threads do
for a broker (write-back, the journal) is no noise, and the table has the exact CPU time of every
process. Children that ended are in the times of their parents."""
import mmap
import os
import re
import subprocess
import sys
import threading
import time

TICKS = os.sysconf("SC_CLK_TCK")
SCHED_CLOCK = 2  # CPUCLOCK_SCHED
KERNEL_THREAD = 0x00200000  # PF_KTHREAD in the flags of /proc/PID/stat


def stat_fields(pid):
    """Of /proc/PID/stat, from the state on; nothing when the process has just ended."""
    try:
        with open(f"/proc/{pid}/stat", encoding="utf-8", errors="replace") as text:
            return text.read().rsplit(")", 1)[1].split()
    except (OSError, IndexError):
        return None


def process_cpu(pid):
    """From the process' own CPU clock: nanoseconds, where /proc has ticks of 10 ms."""
    try:
        return time.clock_gettime((~pid << 3) | SCHED_CLOCK)
    except OSError:
        return 0.0


def family_cpu(pid):
    """CPU seconds of a process and its children, including those that have exited."""
    while True:
        before = stat_fields(pid)
        processes = (stat_fields(entry) for entry in os.listdir("/proc") if entry.isdigit())
        family = [before, *(each for each in processes if each and int(each[1]) == pid)]
        # A child that is reaped during the scan would be missing from the sum.
        if stat_fields(pid)[13:15] == before[13:15]:
            return sum(int(field) for each in family for field in each[11:15]) / TICKS


def cores_used(cpu_seconds, seconds):
    before = cpu_seconds()
    time.sleep(seconds)
    return (cpu_seconds() - before) / seconds


def foreign_cpu():
    """CPU seconds so far: of all processes with their ended children, but for this process and its
    own children (the broker and the generator); and of all kernel threads. A process that ends is
    in both sums of a span: its parent takes over its time."""
    own, others, kernel = os.getpid(), 0, 0
    for entry in os.listdir("/proc"):
        fields = stat_fields(entry) if entry.isdigit() else None
        if not fields:
            continue
        if int(fields[6]) & KERNEL_THREAD:
            kernel += int(fields[11]) + int(fields[12])
        elif own not in (int(entry), int(fields[1])):
            others += sum(int(field) for field in fields[11:15])
    return others / TICKS, kernel / TICKS


def stolen_seconds():
    with open("/proc/stat", encoding="ascii") as text:
        fields = text.readline().split()
    return int(fields[8]) / TICKS


class Span:
    """CPU used from here to end(), in cores."""

    def __init__(self, brokers=()):
        self.brokers = brokers
        self.before = self.read()
        self.begin = time.monotonic()

    def read(self):
        others, kernel = foreign_cpu()
        return others + stolen_seconds(), kernel, sum(process_cpu(pid) for pid in self.brokers)

    def end(self):
        seconds = max(time.monotonic() - self.begin, 1e-3)
        cores = [round(max(0.0, after - before) / seconds, 3)
                 for before, after in zip(self.before, self.read())]
        return {"span_s": round(seconds, 3), "other_cores": cores[0], "kernel_cores": cores[1],
                "broker_cores": cores[2]}


def wait_quiet(brokers, limit=0.1, seconds=120, broker_seconds=30, window=1.0):
    """Waits until the disk is written and broker, kernel and all others rest; a broker that goes on
    working has that long and no longer, since some never rest.
    Gives the seconds it took, and whether it became quiet at all."""
    begin = time.monotonic()
    os.sync()
    while True:
        span = Span(brokers)
        time.sleep(window)
        seen = span.end()
        waited = round(time.monotonic() - begin, 1)
        busy = seen["other_cores"] + seen["kernel_cores"]
        if waited < broker_seconds:
            busy += seen["broker_cores"]
        if busy <= limit:
            return waited, True
        if waited >= seconds:
            return waited, False


class Ballast:
    """Holds the machine's idle memory, and gives of it as free memory runs out. A virtual machine
    returns idle memory to its host: meanwhile its disk stands still, and whoever touches such a
    page next pays many times the CPU, within the write of a batch."""
    BLOCK = 64 * 2**20
    FREE = 400 * 2**20
    PAUSE_S = 0.01  # in which nobody takes as much as is free
    POPULATE_WRITE = 23  # MADV_POPULATE_WRITE, from Linux 5.14 on

    def __init__(self):
        self.blocks = []
        self.lock = threading.Lock()  # of them
        self.giving = threading.Thread(target=self.give_for_ever, daemon=True)

    def settle(self):
        """Takes what is idle now."""
        if not self.giving.is_alive():
            self.giving.start()
        with self.lock:
            while memory("MemFree") > self.FREE + self.BLOCK:
                block = mmap.mmap(-1, self.BLOCK, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS)
                block.madvise(mmap.MADV_HUGEPAGE)
                block.madvise(self.POPULATE_WRITE)
                self.blocks.append(block)

    def give(self):
        with self.lock:
            while self.blocks and memory("MemFree") < self.FREE:
                self.blocks.pop().close()

    def give_for_ever(self):
        while True:
            time.sleep(self.PAUSE_S)
            self.give()


def drop_cached(directory):
    """The files below it keep no memory that could be given back to the host later."""
    os.sync()
    for path, _, names in os.walk(directory):
        for name in names:
            file = os.open(os.path.join(path, name), os.O_RDONLY)
            os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
            os.close(file)


def memory(name):
    """A line of /proc/meminfo, in bytes."""
    return int(search_file("/proc/meminfo", rf"^{name}:\s+(\d+)", "0")) * 1024


def wait_until(condition, seconds, pause_s=0.01):
    """A poll takes CPU time from the measured system, so the pause grows to a hundredth of the
    time waited. That is also the largest error of a time measured with it."""
    begin = time.monotonic()
    while not condition():
        waited = time.monotonic() - begin
        if waited > seconds:
            return False
        time.sleep(max(pause_s, waited / 100))
    return True


def paced(count, per_second):
    """Yields the numbers from 0, each when it is due."""
    begin = time.monotonic()
    for number in range(count):
        time.sleep(max(begin + number / per_second - time.monotonic(), 0))
        yield number


def require(condition, seconds, what, pause_s=0.01):
    if not wait_until(condition, seconds, pause_s):
        raise AssertionError(f"not within {seconds} s: {what}")


def in_turn(systems, repetition):
    """Every other repetition is in reverse order, so that no system is always first."""
    return list(systems)[::-1 if repetition % 2 else 1]


def first_line(command):
    try:
        done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    except OSError:
        return "absent"
    lines = (done.stdout + done.stderr).splitlines()
    return lines[0].strip() if lines else "unknown"


def search_file(path, pattern, default="unknown"):
    try:
        with open(path, encoding="utf-8", errors="replace") as text:
            found = re.search(pattern, text.read(), re.MULTILINE)
    except OSError:
        return default
    return found.group(1).strip() if found else default


def describe(directory):
    """Hardware and system of the benchmark, without names of hosts, users or paths."""
    virtual = "hypervisor" in search_file("/proc/cpuinfo", r"^flags\s*:(.*)$", "")
    filesystem = first_line(["stat", "-f", "-c", "%T", directory])
    if filesystem.startswith("ext"):
        device = os.path.basename(first_line(["findmnt", "-n", "-o", "SOURCE", "-T", directory]))
        journals = os.listdir("/proc/fs/jbd2") if os.path.isdir("/proc/fs/jbd2") else []
        has_one = any(name.startswith(device + "-") for name in journals)
        filesystem = "ext4" if has_one else "ext4 without a journal"
    return {
        "cpu": search_file("/proc/cpuinfo", r"^model name\s*:(.*)$"),
        "cores": os.cpu_count(),
        "virtual": virtual,
        "memory_gib": round(memory("MemTotal") / 2**30),
        "kernel": ".".join(os.uname().release.split(".")[:2]),
        "distribution": search_file("/etc/os-release", r'^PRETTY_NAME="?([^"\n]*)'),
        "filesystem": filesystem,
    }


def commit(root):
    """Documents do not count as changes, because the benchmarks write them."""
    name = first_line(["git", "-C", root, "rev-parse", "--short=12", "HEAD"])
    changed = subprocess.run(["git", "-C", root, "status", "--porcelain", "--", ":!docs",
                              ":!README.md"], capture_output=True, text=True, check=False).stdout
    return name + (" with changes" if changed else "")


def command_line(script):
    """As it was typed, without the paths of this machine."""
    words, skip = [f"tests/bench/{script}.py"], False
    for word in sys.argv[1:]:
        if not skip and not word.startswith("--directory"):
            words.append(word)
        skip = word == "--directory"
    return " ".join(words)


def compiler_of(program):
    """Each compiler names itself in the section .comment, after those of the C library's files."""
    comments = subprocess.run(["readelf", "--string-dump=.comment", program], text=True,
                              capture_output=True, check=False).stdout
    return "; ".join(line.partition("]")[2].strip() for line in comments.splitlines()
                     if "GCC" in line or "clang" in line)


def versions(root, weir):
    module = os.path.join(root, "tests/bench/kbench/go.mod")
    return {
        "weir": commit(root),
        "compiler": compiler_of(weir),
        "build": os.path.basename(os.path.dirname(os.path.dirname(os.path.abspath(weir)))),
        "java": first_line(["java", "-version"]),
        "go": first_line(["go", "version"]),
        "franz-go": search_file(module, r"twmb/franz-go (v\S+)"),
    }
