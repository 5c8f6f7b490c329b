"""Kills a mount's daemon twice while a call of every kind waits for the paused server.

Each call must succeed, and take effect once. The mount must not write behind.

usage: resent_calls.py PID_FILE MOUNT OTHER_MOUNT SERVER_PID
"""

import ctypes
import errno
import fcntl
import os
import signal
import struct
import sys
import tempfile
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

from daemons import crash

AT_FDCWD, RENAME_EXCHANGE = -100, 2
FS_IOC_GETFLAGS, FS_IOC_SETFLAGS, FS_NODUMP_FL = 0x80086601, 0x40086602, 0x40

pid_file, server = Path(sys.argv[1]), int(sys.argv[4])
here = Path(tempfile.mkdtemp(dir=sys.argv[2]))
there = Path(sys.argv[3]) / here.name
libc = ctypes.CDLL(None, use_errno=True)


class Scene:
    """A directory with the files a and b, the empty directory d, and descriptors of a."""

    def __init__(self, name: str) -> None:
        self.path = here / name
        self.a, self.b, self.d, self.new = (self.path / entry for entry in ("a", "b", "d", "new"))
        self.d.mkdir(parents=True)
        self.a.touch()
        self.b.write_text("b")
        os.setxattr(self.a, "user.old", b"")
        self.plain, self.appending, self.synchronous = (
            os.open(self.a, os.O_RDWR | flags) for flags in (0, os.O_APPEND, os.O_APPEND | os.O_DSYNC)
        )
        self.source, self.directory = os.open(self.b, os.O_RDONLY), os.open(self.path, os.O_RDONLY)

    def fill_caches(self) -> None:
        """So that the change is the first step that needs the server."""
        os.write(self.synchronous, b"a")
        describe(self.path)
        assert not self.new.exists()


def describe(directory: Path) -> dict[str, str]:
    def of(path: Path) -> str:
        if path.is_symlink():
            return f"-> {path.readlink()}"
        if not path.is_file():
            return "directory" if path.is_dir() else "fifo"
        return " ".join([path.read_text(), *sorted(os.listxattr(path))])

    return {path.name: of(path) for path in directory.iterdir()}


def create(scene: Scene) -> None:
    with open(scene.new, "x", encoding="ascii") as file:
        file.write("new")


def create_unnamed(scene: Scene) -> None:
    file = os.open(scene.path, os.O_TMPFILE | os.O_WRONLY)
    os.write(file, b"new")
    os.link(f"/proc/self/fd/{file}", "new", dst_dir_fd=scene.directory)
    os.close(file)


def exchange(scene: Scene) -> None:
    result = libc.renameat2(AT_FDCWD, bytes(scene.a), AT_FDCWD, bytes(scene.b), RENAME_EXCHANGE)
    assert result == 0, os.strerror(ctypes.get_errno())


def write_and_sync(scene: Scene) -> None:
    os.pwrite(scene.plain, b"+", 1)
    os.fsync(scene.plain)
    os.fsync(scene.directory)


def sync_mount(scene: Scene) -> None:
    os.pwrite(scene.plain, b"+", 1)
    assert libc.syncfs(scene.plain) == 0, os.strerror(ctypes.get_errno())


def set_flags(scene: Scene) -> None:
    flags = struct.pack("i", FS_NODUMP_FL)
    fcntl.ioctl(scene.plain, FS_IOC_SETFLAGS, flags)
    assert fcntl.ioctl(scene.plain, FS_IOC_GETFLAGS, bytes(4)) == flags


def remove_full_directory(scene: Scene) -> None:
    try:
        scene.path.rmdir()
    except OSError as error:
        assert error.errno == errno.ENOTEMPTY, error
    else:
        raise AssertionError("a refused change has succeeded")


A = "a user.old"
UNCHANGED = {"a": A, "b": "b", "d": "directory"}

# Each call, and the entries that it changes; None if it removes one.
CALLS: dict[str, tuple[Callable[[Scene], object], dict[str, str | None]]] = {
    "create": (create, {"new": "new"}),
    "tmpfile": (create_unnamed, {"new": "new"}),
    "mkdir": (lambda s: s.new.mkdir(), {"new": "directory"}),
    "mknod": (lambda s: os.mkfifo(s.new), {"new": "fifo"}),
    "symlink": (lambda s: s.new.symlink_to("a"), {"new": "-> a"}),
    "link": (lambda s: os.link(s.a, s.new), {"new": A}),
    "unlink": (lambda s: s.b.unlink(), {"b": None}),
    "rmdir": (lambda s: s.d.rmdir(), {"d": None}),
    "refusal": (remove_full_directory, {}),
    "rename": (lambda s: s.a.rename(s.b), {"a": None, "b": A}),
    "exchange": (exchange, {"a": "b", "b": A}),
    "setxattr": (lambda s: os.setxattr(s.a, "user.new", b"", os.XATTR_CREATE), {"a": "a user.new user.old"}),
    "removexattr": (lambda s: os.removexattr(s.a, "user.old"), {"a": "a"}),
    "append": (lambda s: os.write(s.appending, b"+"), {"a": "a+ user.old"}),
    "dsync": (lambda s: os.write(s.synchronous, b"+"), {"a": "a+ user.old"}),
    "fsync": (write_and_sync, {"a": "a+ user.old"}),
    "syncfs": (sync_mount, {"a": "a+ user.old"}),
    "truncate": (lambda s: os.ftruncate(s.plain, 0), {"a": " user.old"}),
    "fallocate": (lambda s: os.posix_fallocate(s.plain, 0, 2), {"a": "a\0 user.old"}),
    "copy": (lambda s: os.copy_file_range(s.source, s.plain, 1, 0, 1), {"a": "ab user.old"}),
    "ioctl": (set_flags, {}),
}

scenes = {name: Scene(name) for name in CALLS}
for each in scenes.values():
    each.fill_caches()
with ThreadPoolExecutor(len(CALLS)) as threads:
    os.kill(server, signal.SIGSTOP)
    try:
        calls = {name: threads.submit(call, scenes[name]) for name, (call, _) in CALLS.items()}
        for _ in range(2):
            wait(calls.values(), timeout=1)
            crash(pid_file)
    finally:
        os.kill(server, signal.SIGCONT)

faults = [f"{name} failed: {call.exception()!r}" for name, call in calls.items() if call.exception()]
for name, (_, changed) in CALLS.items():
    wanted = {entry: text for entry, text in (UNCHANGED | changed).items() if text is not None}
    for top in here, there:
        if (found := describe(top / name)) != wanted:
            faults.append(f"{name} has left {found} in {top}")
assert not faults, "\n".join(faults)
