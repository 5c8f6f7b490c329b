"""whole_appends.py DIRECTORY_ON_MOUNT...: each mount appends lines to one log; none may be torn."""

import os
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

LINE_BYTES = 5000  # every line crosses a page boundary
TURNS = 20  # a line can be torn only when the log passes to another mount

logs = [Path(directory, "appended.log") for directory in sys.argv[1:]]
written: list[tuple[int, int]] = []
turns = [0] * len(logs)


def line(writer: int, number: int) -> bytes:
    return f"{writer} {number} ".ljust(LINE_BYTES - 1, str(writer)).encode() + b"\n"


def append(writer: int) -> None:
    try:
        with open(logs[writer], "ab", buffering=0) as log:
            while max(turns) < TURNS:
                number = len(written)
                log.write(line(writer, number))
                turns[writer] += bool(written) and written[-1][0] != writer
                written.append((writer, number))
            os.fsync(log.fileno())
    finally:
        turns[writer] = TURNS


logs[0].write_bytes(b"")
with ThreadPoolExecutor(len(logs)) as pool:
    list(pool.map(append, range(len(logs))))

for log in logs:
    content = log.read_bytes()
    torn = {line(*one) for one in written} - set(content.splitlines(keepends=True))
    assert not torn, f"{log}: {len(torn)} of {len(written)} lines are torn or missing"
    assert len(content) == len(written) * LINE_BYTES, f"{log} has {len(content)} bytes"
print(f"{len(written)} lines are whole")
