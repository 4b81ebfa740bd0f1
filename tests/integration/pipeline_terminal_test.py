"""Goal: closing the terminal stops `weir run`, while `kill -HUP` reloads it and nohup and disown
keep it running; q ends `weir top`; a second `weir run` names the first. Method: commands typed
into an interactive bash on a pseudo-terminal."""
import contextlib
import ctypes
import os
import pty
import re
import select
import signal
import subprocess
import termios
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from node import WEIR, wait_for
from pipeline_process import Pipeline, weir

BODY = '[source.ticks]\ntype = "generator"\nrate = 1\ntopic = "ticks"\n'
PROGRAM = os.path.abspath(WEIR)
# Writes its process id to the file pid.
RUN = f"sh -c 'echo $$ >pid; exec {PROGRAM} run weir.toml'"


class Terminal:
    def __init__(self, command, directory):
        self.master, slave = pty.openpty()
        termios.tcsetwinsize(slave, (24, 80))
        # The test itself may run under nohup.
        self.process = subprocess.Popen(
            ["env", "--default-signal", "HISTFILE=", "setsid", "--ctty", *command],
            stdin=slave, stdout=slave, stderr=slave, cwd=directory)
        os.close(slave)
        self.seen = ""

    def type(self, text):
        os.write(self.master, text.encode())

    def screen(self):
        while select.select([self.master], [], [], 0)[0]:
            self.seen += os.read(self.master, 65536).decode()
        return self.seen

    def close(self):
        if self.master is not None:
            os.close(self.master)
        self.master = None
        self.process.wait(timeout=30)


class Job:
    """A pipeline started by a line typed into bash."""

    def __init__(self, line):
        self.line = line
        self.pipeline = Pipeline(BODY)
        Path(self.pipeline.log_path).touch()
        self.terminal = Terminal(["bash", "--norc", "-i"], self.pipeline.directory)

    def __enter__(self):
        self.terminal.type(self.line + "\n")
        wait_for(lambda: "ready: weir.toml" in self.terminal.screen() + self.pipeline.log(), 60,
                 "the pipeline is ready")
        self.pid = int(Path(self.pipeline.path("pid")).read_text("ascii"))
        self.handle = ctypes.CDLL(None).pidfd_open(self.pid, 0)  # Not every Python has that call.
        assert self.handle >= 0, "the pipeline has ended"
        return self

    def send(self, number):
        if select.select([self.handle], [], [], 0)[0]:
            raise ProcessLookupError(self.pid)
        os.kill(self.pid, number)

    def expect_log(self, text):
        wait_for(lambda: text in self.pipeline.log(), 30, f"{self.line}: {text}")

    def expect_clean_stop(self):
        assert select.select([self.handle], [], [], 30)[0], f"{self.line}: it still runs"
        assert os.path.exists(self.pipeline.path("data/.kafka_cleanshutdown")), self.line

    def __exit__(self, *error):
        with contextlib.suppress(ProcessLookupError):
            self.send(signal.SIGKILL)
        self.terminal.close()
        self.pipeline.__exit__(*error)


def foreground_job_stops():
    with Job(RUN) as job:
        job.send(signal.SIGHUP)
        wait_for(lambda: "reload: done" in job.terminal.screen(), 30, "the reload")
        job.terminal.close()
        job.expect_clean_stop()


def background_job_stops_when_the_emulator_signals_the_shell():
    with Job(f"{RUN} >log 2>&1 &") as job:
        job.terminal.type("kill -HUP $!\n")
        job.expect_log("reload: done")
        job.terminal.process.send_signal(signal.SIGHUP)
        job.expect_clean_stop()
        job.expect_log("stopping because the terminal was closed")
        assert job.pipeline.log().count("reload: done") == 1


def job_survives(line):
    with Job(line) as job:
        job.terminal.close()
        job.expect_log("continuing in the background")
        assert "reload" not in job.pipeline.log()
        job.send(signal.SIGHUP)
        job.expect_log("reload: done")
        job.send(signal.SIGTERM)
        job.expect_clean_stop()


def q_ends_top():
    with Pipeline(BODY) as pipeline:
        terminal = Terminal([PROGRAM, "top", "--http", f"127.0.0.1:{pipeline.http_port}",
                             "--interval", "10m"], pipeline.directory)
        wait_for(lambda: "Press q to quit" in terminal.screen(), 30, "the first screen")
        text = re.sub(r"\x1b\[\d*\w", "", terminal.seen)
        assert "ticks" in text and max(map(len, text.splitlines())) <= 80, text
        terminal.type("q")
        assert terminal.process.wait(timeout=30) == 0
        mode = termios.tcgetattr(terminal.master)[3]
        assert mode & termios.ECHO and mode & termios.ICANON, "the terminal is restored"
        terminal.close()


def second_process_names_the_first():
    with Pipeline(BODY) as embedded, Pipeline("", bootstrap=embedded.address) as external:
        for first in (embedded, external):
            second = weir("run", first.file)
            assert second.returncode == 1, second
            for text in (f"process {first.process.pid}", f"weir run {first.file}", "node.data_dir"):
                assert text in second.stderr, second


with ThreadPoolExecutor() as pool:
    for done in [pool.submit(foreground_job_stops),
                 pool.submit(background_job_stops_when_the_emulator_signals_the_shell),
                 pool.submit(job_survives, f"nohup {RUN} >log 2>&1 &"),
                 pool.submit(job_survives, f"{RUN} >log 2>&1 & disown"),
                 pool.submit(q_ends_top), pool.submit(second_process_names_the_first)]:
        done.result()
