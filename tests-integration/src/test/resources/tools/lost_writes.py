"""Kills a mount's daemon twice while its server is paused, and checks who gets which error.

Either the first daemon or its successor is of 0.4.0, so that an unsent write is lost.

usage: lost_writes.py PID_FILE MOUNT SERVER_PID LAUNCHER_LINK SECOND_LAUNCHER THIRD_LAUNCHER succeeds|fails

The last word is the outcome of an append that the second daemon has read.
"""

import errno
import os
import signal
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from daemons import crash

pid_file, here, server = Path(sys.argv[1]), Path(tempfile.mkdtemp(dir=sys.argv[2])), int(sys.argv[3])
link, second_launcher, third_launcher = map(Path, sys.argv[4:7])
background = ThreadPoolExecutor(1)
background_thread = background.submit(threading.get_native_id).result()


def fails(call: Callable[..., object], *arguments: object) -> bool:
    try:
        call(*arguments)
    except OSError as error:
        assert error.errno == errno.EIO, error
        return True
    return False


def crash_into(launcher: Path) -> None:
    link.unlink()
    link.symlink_to(launcher)
    crash(pid_file)


def write_behind() -> bool:
    """Whether the write was acknowledged by the mount alone. If so, the server stays paused."""
    os.pwrite(written, b"durable", 0)
    os.fsync(written)
    os.kill(server, signal.SIGSTOP)
    write = background.submit(os.pwrite, written, b"lost", 7)
    try:
        return write.result(1) == 4
    except TimeoutError:  # no write lease yet
        os.kill(server, signal.SIGCONT)
        write.result()
        return False


appended = os.open(here / "appended", os.O_CREAT | os.O_WRONLY | os.O_APPEND)
written = os.open(here / "written", os.O_CREAT | os.O_WRONLY)
second = os.open(here / "written", os.O_WRONLY)
closed = os.open(here / "written", os.O_WRONLY)
while not write_behind():
    pass
crash_into(second_launcher)

# The new daemon has to query the server before it can append.
append = background.submit(fails, os.write, appended, b"once")
while Path(f"/proc/self/task/{background_thread}/syscall").read_text().split()[1:2] != [hex(appended)]:
    time.sleep(0.01)
assert fails(os.close, closed), "close reported no loss"  # requests are read in order, so the append has been
crash_into(third_launcher)
os.kill(server, signal.SIGCONT)

if sys.argv[7] == "succeeds":
    assert not append.result() and (here / "appended").read_bytes() == b"once"
else:
    assert append.result(), "an append that 0.4.0 had read was executed again"
assert fails(os.pwrite, written, b"next", 11), "the next write reported no loss"
assert fails(os.fsync, written) and fails(os.fsync, second), "an fsync reported no loss"
assert fails(os.mkdir, here / "done"), "a job has finished over a loss"
os.fsync(written)
os.close(second)
assert (here / "written").read_bytes().startswith(b"durable")
