"""Replaces the daemon of a mount under load, and checks what its programs see.

usage: take_over.py upgrade|kill|kill-without-resend COUNT LAUNCHER PID_FILE MOUNT OTHER_MOUNT
"""

import errno
import fcntl
import mmap
import os
import random
import signal
import sqlite3
import statistics
import subprocess
import sys
import threading
import time
import traceback
from collections.abc import Callable
from pathlib import Path

mode, count, launcher = sys.argv[1], int(sys.argv[2]), sys.argv[3]
pid_file, point = Path(sys.argv[4]), Path(sys.argv[5])
here, there = point / mode, Path(sys.argv[6]) / mode
STATIC = random.Random(1).randbytes(300_000)
STEP_SECONDS_MAX = 90

# A lookup fails with ENOMEM, so that the kernel keeps submounts.
ERRORS = {errno.EIO, errno.ENOMEM} if mode == "kill-without-resend" else set()


class Program(threading.Thread):
    """Repeats a step. Each one that ends without an error has checked or recorded its result."""

    def __init__(self, step: Callable[[int], None]) -> None:
        super().__init__(name=step.__name__, daemon=True)
        self.step = step
        self.done = self.errors = 0
        self.longest = 0.0
        self.stopping = threading.Event()

    def run(self) -> None:
        while not self.stopping.wait(0.02):
            began = time.monotonic()
            try:
                self.step(self.done + self.errors)
                self.done += 1
            except OSError as error:
                if error.errno not in ERRORS:
                    raise
                self.errors += 1
            self.longest = max(self.longest, time.monotonic() - began)


def fail(thrown: threading.ExceptHookArgs) -> None:
    traceback.print_exception(thrown.exc_value)
    os._exit(1)


def wait_until(condition: Callable[[], bool], what: str) -> None:
    end = time.monotonic() + STEP_SECONDS_MAX
    while not condition():
        assert time.monotonic() < end, f"still waiting for {what}"
        time.sleep(0.01)


def open_new(name: str, flags: int = 0) -> int:
    return os.open(here / name, os.O_CREAT | os.O_RDWR | flags)


def is_locked_for_others(name: str) -> bool:
    with open(there / name, "r+b") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return False


threading.excepthook = fail
for directory in "listed", "made":
    (here / directory).mkdir(parents=True)
names = {f"{number:0200}" for number in range(400)}
for entry in names:
    (here / "listed" / entry).touch()
(here / "static").write_bytes(STATIC)
log, ring = open_new("log", os.O_APPEND), open_new("ring")
unlinked, mapped, held, busy = map(open_new, ["unlinked", "mapped", "held", "busy"])
made = os.open(here / "made", os.O_RDONLY)
os.write(unlinked, STATIC)
os.unlink(here / "unlinked")
os.ftruncate(mapped, 4096)
os.fsync(made)
mapping = mmap.mmap(mapped, 4096)
listing = os.scandir(here / "listed")
listed = [next(listing).name]
fcntl.flock(held, fcntl.LOCK_EX)
fcntl.flock(busy, fcntl.LOCK_EX)
waiter = subprocess.Popen(["flock", here / "held", "true"])
durable_lines: list[int] = []
durable_files: list[str] = []


def append(step: int) -> None:
    numbers = range(10 * step, 10 * step + 10)
    for number in numbers:
        os.write(log, b"%d\n" % number)
        time.sleep(0.005)
    os.fsync(log)
    durable_lines.extend(numbers)


def overwrite(step: int) -> None:
    chance = random.Random(step)
    offset, data = chance.randrange(1 << 20), chance.randbytes(chance.choice([100, 200_000]))
    began = time.monotonic()
    written = os.pwrite(ring, data, offset)
    time.sleep(0.1)
    os.fsync(ring)
    if step % 8 == 0 or time.monotonic() - began > 0.3:  # each look costs the write lease
        with open(there / "ring", "rb") as file:
            assert os.pread(file.fileno(), written, offset) == data[:written], f"write {step} is lost"


def create(step: int) -> None:
    (here / "made" / str(step)).write_text(str(step))
    time.sleep(0.1)
    os.fsync(made)
    durable_files.append(str(step))


def read(_: int) -> None:
    with open(here / "static", "rb", buffering=0) as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        assert file.read() == STATIC


def lock(_: int) -> None:
    """Often enough to get the file's locks delegated, its flock among them."""
    fcntl.lockf(busy, fcntl.LOCK_EX | fcntl.LOCK_NB, 1)
    fcntl.lockf(busy, fcntl.LOCK_UN, 1)


def transact(step: int) -> None:
    with database:
        database.execute("insert into steps values (?)", (step,))
    assert database.execute("select count(*) from steps").fetchone() == (step + 1,)


def await_progress() -> None:
    for program, done in [(each, each.done) for each in programs]:
        wait_until(lambda: program.done >= done + 2, program.name)


def replace_daemon() -> None:
    pid = pid_file.read_text()
    if mode == "upgrade":
        subprocess.run([launcher, "--upgrade", point, "--wait", "60s"], check=True)
    else:
        os.kill(int(pid), signal.SIGKILL)
    wait_until(lambda: pid_file.read_text() not in (pid, ""), "a new daemon")


reader = Program(read)
programs = [reader, *map(Program, (append, overwrite, create, lock))]
if mode != "kill-without-resend":
    database = sqlite3.connect(here / "database", check_same_thread=False)
    database.execute("create table steps (number)")
    programs.append(Program(transact))
for each in programs:
    each.start()
await_progress()
pauses = []
for number in range(count):
    # A new daemon writes behind once it has leases.
    time.sleep(random.Random(number).uniform(0, 1))
    reader.longest = 0
    if mode != "kill-without-resend":
        mapping[number] = 1
    replace_daemon()
    await_progress()
    pauses.append(reader.longest)
    assert is_locked_for_others("held"), f"a lock was lost in round {number}"
for each in programs:
    each.stopping.set()
    each.join()

assert is_locked_for_others("busy"), "a delegated lock was lost"
assert os.pread(unlinked, len(STATIC) + 1, 0) == STATIC
assert sorted(listed + [entry.name for entry in listing]) == sorted(names)
if mode != "kill-without-resend":
    mapping.flush()
    assert (there / "mapped").read_bytes()[:count] == b"\1" * count
    assert database.execute("pragma integrity_check").fetchall() == [("ok",)]
    assert waiter.poll() is None, "the waiter has stopped waiting"
os.close(held)
assert (waiter.wait(STEP_SECONDS_MAX) == 0) == (mode != "kill-without-resend")
wait_until(lambda: not is_locked_for_others("held"), "the release of an inherited lock")
lines = [int(line) for line in (there / "log").read_bytes().split()]
assert lines == sorted(set(lines)), "an append is doubled or out of order"
assert set(durable_lines) <= set(lines), "an append was lost without an error"
for entry in durable_files:
    assert (there / "made" / entry).read_text() == entry
print(", ".join(f"{each.name} {each.done} with {each.errors} errors" for each in programs))
print(f"right; a read waited {statistics.median(pauses):.2f} s (median), {max(pauses):.2f} s at most")
