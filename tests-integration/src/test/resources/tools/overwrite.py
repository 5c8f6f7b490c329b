#!/usr/bin/env python3
"""Overwrites a file at random, page by page, while other threads check what they read.

usage: overwrite.py MEBIBYTES PASSES FILE [THE_SAME_FILE_TO_READ...]

Each page holds its number and a version. A reader must never see another page's data, or a version
older than the last fsync before its read.
"""
import concurrent.futures
import mmap
import os
import random
import struct
import sys
import threading

PAGE = 4096
WRITES_PER_FSYNC = 1024
pages, passes = int(sys.argv[1]) * 256, int(sys.argv[2])
versions = [0] * pages
synced = list(versions)
done = threading.Event()


def content(page, version):
    return struct.pack("<II", page, version) * (PAGE // 8)


def check(descriptor, buffer, first):
    oldest = synced
    assert os.preadv(descriptor, [buffer], first * PAGE) == len(buffer)
    for page in range(first, first + len(buffer) // PAGE):
        data = buffer[(page - first) * PAGE:(page - first + 1) * PAGE]
        version = struct.unpack_from("<I", data, 4)[0]
        assert data == content(page, version), f"page {page} is corrupt"
        assert version >= oldest[page], f"page {page} is stale"


def read(path):
    descriptor, buffer = os.open(path, os.O_RDONLY | os.O_DIRECT), mmap.mmap(-1, 16 * PAGE)
    dice = random.Random(2)
    while not done.wait(0.05):
        check(descriptor, buffer, dice.randrange(pages - 16))
    for first in range(0, pages, 16):
        check(descriptor, buffer, first)


with open(sys.argv[3], "wb", buffering=0) as file, concurrent.futures.ThreadPoolExecutor() as pool:
    file.write(b"".join(content(page, 0) for page in range(pages)))
    os.fsync(file)
    readers = [pool.submit(read, path) for path in sys.argv[4:]]
    dice = random.Random(1)
    try:
        for _ in range(passes * pages // WRITES_PER_FSYNC):
            for page in dice.choices(range(pages), k=WRITES_PER_FSYNC):
                versions[page] += 1
                os.pwrite(file.fileno(), content(page, versions[page]), page * PAGE)
            os.fsync(file)
            synced = list(versions)
    finally:
        done.set()
    for reader in readers:
        reader.result()
