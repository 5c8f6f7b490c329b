"""Kills a mount's daemon under writers that seldom sync, and checks every byte from another mount."""

import argparse
import itertools
import os
import random
import shutil
import signal
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

from daemons import crash

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--user", type=int, help="the effective user ID of the writers")
parser.add_argument("kills", type=int)
parser.add_argument("pid_file", type=Path)
parser.add_argument("here", type=Path, help="a directory on the mount")
parser.add_argument("there", type=Path, help="the same directory on another mount")
parser.add_argument("servers", type=int, nargs="*", help="processes to pause around each kill")
arguments = parser.parse_args()
kills, here, there = arguments.kills, arguments.here, arguments.there
if arguments.user:
    os.seteuid(arguments.user)  # the real one still permits the signals
NOISE = random.Random(0).randbytes(12 << 20)

# What a writer has left in its directory: the content of each file, in pieces.
Files = dict[str, list[bytes | memoryview]]


def noise(chance: random.Random, sizes: list[int]) -> memoryview:
    size = chance.choice(sizes)
    start = chance.randrange(len(NOISE) - size)
    return memoryview(NOISE)[start : start + size]


def put(path: Path, mode: str, data: memoryview) -> None:
    with open(path, mode, buffering=0) as file:
        assert file.write(data) == len(data)


def small_files(directory: Path, files: Files, step: int, chance: random.Random) -> None:
    data = noise(chance, [0, 1, 300, 3000, 70_000])
    put(directory / str(step), "xb", data)
    files[str(step)] = [data]


def large_files(directory: Path, files: Files, step: int, chance: random.Random) -> None:
    name, data = str(step % 4), noise(chance, [1_500_000, 4 << 20, 9_000_001])
    put(directory / name, "wb", data)
    files[name] = [data]
    time.sleep(0.1)  # bounds the garbage on the server


def appends(directory: Path, files: Files, _: int, chance: random.Random) -> None:
    with open(directory / "log", "ab", buffering=0) as log:
        for _ in range(20):
            data = noise(chance, [1, 80, 80, 5000, 70_000])
            assert log.write(data) == len(data)
            files.setdefault("log", []).append(data)
            time.sleep(0.001)


def renames(directory: Path, files: Files, step: int, chance: random.Random) -> None:
    name, data = str(step % 7), noise(chance, [100, 20_000])
    staging = directory / "staging"
    staging.mkdir()
    put(staging / "new", "xb", data)
    os.link(staging / "new", staging / "link")
    (staging / "link").rename(directory / name)
    (staging / "new").unlink()
    staging.rmdir()
    files[name] = [data]


class Writer:
    """Repeats a step in a directory of its own. Any error ends the test."""

    def __init__(self, step: Callable[[Path, Files, int, random.Random], None], number: int) -> None:
        self.step, self.name = step, f"{number}/{step.__name__}"
        self.files: Files = {}
        self.steps = 0
        self.stopping = threading.Event()
        self.run: Future[None] = threads.submit(self.repeat)

    def repeat(self) -> None:
        chance = random.Random(self.name)
        (here / self.name).mkdir(parents=True)
        for step in itertools.count():
            self.step(here / self.name, self.files, step, chance)
            self.steps = step + 1
            if self.stopping.wait(0.002):
                return

    def await_first_step(self) -> None:
        while not (self.steps or self.run.done()):
            time.sleep(0.01)

    def check(self) -> None:
        directory = there / self.name
        different = set(os.listdir(directory)) ^ set(self.files)
        assert not different, f"{self.name} differs in the entries {different}"
        for name, pieces in self.files.items():
            found, wanted = (directory / name).read_bytes(), b"".join(pieces)
            assert found == wanted, f"{self.name}/{name} differs: {len(found)} bytes for {len(wanted)}"


def signal_servers(number: signal.Signals) -> None:
    for server in arguments.servers:
        os.kill(server, number)


def kill_under(writers: list[Writer], count: int, chance: random.Random) -> None:
    for writer in writers:
        writer.await_first_step()
    time.sleep(chance.uniform(0.3, 1.3))  # a new daemon writes behind once it has leases
    signal_servers(signal.SIGSTOP)
    try:
        for _ in range(count):
            time.sleep(chance.uniform(0, 0.3))
            crash(arguments.pid_file)
    finally:
        signal_servers(signal.SIGCONT)


# Every third kill hits a successor that is still sending its predecessor's changes.
rounds = [1, 2] * (kills // 3) + [1] * (kills % 3)
steps = 0
with ThreadPoolExecutor(4) as threads:
    for number, batch in enumerate(rounds):
        running = [Writer(step, number) for step in (small_files, large_files, appends, renames)]
        try:
            kill_under(running, batch, random.Random(number))
        finally:
            for each in running:
                each.stopping.set()
        for each in running:
            each.run.result()
        for each in running:
            each.check()
            steps += each.steps
        shutil.rmtree(here / str(number))
print(f"right; {steps} steps under {kills} kills")
