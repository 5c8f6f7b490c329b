"""append_beside_mapping.py DIRECTORY: appends survive the write-back of a file's mapped last page."""

import ctypes
import mmap
import os
import sys
import time

ROUNDS, RECORDS, RECORD = 3, 100, b"appended\n"
AT_EMPTY_PATH, AT_STATX_FORCE_SYNC, STATX_SIZE = 0x1000, 0x2000, 0x200
libc = ctypes.CDLL(None)
path = sys.argv[1] + "/mapped-log"


def repeat(step):
    """Runs step in a child until the mapping's second byte is set."""
    pid = os.fork()
    if pid == 0:
        while not mapping[1]:
            step()
        os._exit(0)
    return pid


def stat():
    flags = AT_EMPTY_PATH | AT_STATX_FORCE_SYNC
    assert libc.statx(file, b"", flags, STATX_SIZE, ctypes.create_string_buffer(256)) == 0


def store():
    mapping[0] = 1 + time.monotonic_ns() % 255


for number in range(ROUNDS):
    file = os.open(path, os.O_RDWR | os.O_CREAT | os.O_EXCL)
    os.write(file, bytes(2))
    mapping = mmap.mmap(file, 2)
    # A stat tells the kernel the new size before the append has returned.
    children = [repeat(store), repeat(stat)]
    log = os.open(path, os.O_WRONLY | os.O_APPEND)
    try:
        for _ in range(RECORDS):
            os.write(log, RECORD)
    finally:
        mapping[1] = 1
        statuses = [os.waitpid(child, 0)[1] for child in children]
    mapping.flush()
    mapping.close()
    content = os.pread(file, 4096, 2)
    assert statuses == [0, 0], statuses
    assert content == RECORD * RECORDS, f"round {number}: {content.count(0)} bytes are zeros"
    os.close(log)
    os.close(file)
    os.unlink(path)
