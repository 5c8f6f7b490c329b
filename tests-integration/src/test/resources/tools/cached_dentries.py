"""Checks one mount's dentries while another mount changes their directory.

Usage: cached_dentries.py DIRECTORY SAME_DIRECTORY_ON_ANOTHER_MOUNT
"""

import os
import resource
import sys
import threading
import time

CALLS = 20_000
REQUESTS_MAX = 100
RACES = 10
# FUSE_HAS_EXPIRE_ONLY is reported since Linux 6.5.
EXPIRES = tuple(int(part) for part in os.uname().release.split(".")[:2]) >= (6, 5)

here, there = (path + "/dentries" for path in sys.argv[1:])


def create(path):
    open(path, "w").close()


def requests():
    """The caller sleeps once for each FUSE request."""
    before = resource.getrusage(resource.RUSAGE_THREAD).ru_nvcsw
    for _ in range(CALLS):
        os.stat(here + "/d/kept")
    return resource.getrusage(resource.RUSAGE_THREAD).ru_nvcsw - before


def assert_cached(after):
    # The leader may withhold the directory's lease for a moment. A suspension lasts for a minute.
    deadline = time.monotonic() + 20
    while (count := requests()) >= REQUESTS_MAX:
        assert time.monotonic() < deadline, f"{count} requests for {CALLS} calls after {after}"
    print(f"{count} requests for {CALLS} calls after {after}")


def remove_used(name):
    create(there + name)
    os.stat(here + name)
    begun = time.monotonic()
    os.unlink(there + name)
    print(f"the removal of {name} took {(time.monotonic() - begun) * 1000:.0f} ms")
    assert not os.path.exists(here + name), name


def race(directory, prepare, remove):
    """Removes a file while another thread keeps looking it up."""
    name = f"/{directory}/f"
    os.mkdir(f"{there}/{directory}")
    prepare(name)
    stop = threading.Event()

    def look():
        while not stop.is_set():
            os.path.exists(here + name)

    looker = threading.Thread(target=look)
    looker.start()
    try:
        remove(there + name)
        assert not os.path.exists(here + name), f"{name} is served after its removal"
    finally:
        stop.set()
        looker.join()


def listed(name):
    create(there + name)
    os.listdir(os.path.dirname(here + name))


def renamed_here(name):
    create(here + name + ".new")
    os.rename(here + name + ".new", here + name)


def changed_there(name):
    create(there + name)
    os.stat(here + name)
    os.chmod(there + name, 0o600)


for path in ("", "/d", "/elsewhere"):
    os.mkdir(here + path)
create(here + "/d/kept")
assert_cached("the start")
create(there + "/d/new")
assert_cached("a create")
remove_used("/elsewhere/f")
assert_cached("a removal elsewhere")
if EXPIRES:
    remove_used("/d/f")
    assert_cached("a removal in the same directory")
for number in range(RACES if EXPIRES else 1):
    for prepare in (listed, renamed_here, changed_there):
        race(f"{prepare.__name__}-unlink-{number}", prepare, os.unlink)
        race(f"{prepare.__name__}-rename-{number}", prepare, lambda path: os.rename(path, path + "2"))
