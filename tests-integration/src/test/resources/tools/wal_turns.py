"""wal_turns.py MOUNT OTHER_MOUNT: two mounts use one SQLite database in WAL mode, one at a time."""

import os
import signal
import sqlite3
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

CONNECTIONS = 4

# The mounts have different device numbers, so SQLite takes these for two files.
one, other = (os.path.join(mount, "turns.db") for mount in sys.argv[1:])


def connect(path: str, busy_seconds: float = 0) -> sqlite3.Connection:
    return sqlite3.connect(path, timeout=busy_seconds, isolation_level=None)


def insert(base: sqlite3.Connection) -> None:
    base.execute("insert into t values (randomblob(500))")


def insert_by_short_connections(path: str) -> None:
    for _ in range(CONNECTIONS):
        with closing(connect(path, 120)) as base:
            insert(base)
            insert(base)


def assert_locked(path: str) -> None:
    with closing(connect(path)) as base:
        try:
            insert(base)
        except sqlite3.OperationalError as e:
            assert str(e) == "database is locked", e
        else:
            raise AssertionError(f"{path} was written beside a connection on the other mount")


with closing(connect(one)) as first:
    first.executescript("pragma journal_mode=wal; create table t(x)")
    assert_locked(other)
    insert(first)

# A killed program leaves its log and its index behind, and the mounts their pages of both.
for path in (other, one, other):
    if (program := os.fork()) == 0:
        insert(left_open := connect(path))
        os.kill(os.getpid(), signal.SIGKILL)
    assert os.waitpid(program, 0)[1] == signal.SIGKILL

with ThreadPoolExecutor(2) as pool:
    list(pool.map(insert_by_short_connections, (one, other)))

for path in (one, other):
    with closing(connect(path)) as base:
        found = base.execute("select count(*), (select * from pragma_integrity_check) from t").fetchone()
        assert found == (4 + 2 * 2 * CONNECTIONS, "ok"), f"{path}: {found}"
