"""Kills the daemon of a mount that has a keeper."""

import os
import signal
import time
from pathlib import Path

RECOVERY_SECONDS_MAX = 120


def crash(pid_file: Path) -> None:
    """Returns when a successor serves."""
    pid = pid_file.read_text()
    os.kill(int(pid), signal.SIGKILL)
    end = time.monotonic() + RECOVERY_SECONDS_MAX
    while pid_file.read_text() in (pid, ""):
        assert time.monotonic() < end, "no successor has started"
        time.sleep(0.01)
