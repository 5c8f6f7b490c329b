"""stuck_exec.py MOUNT OTHER_MOUNT: a write must end while a program that uses its file is stuck in execve.

Most kernels close O_CLOEXEC descriptors under a lock that readers of /proc/PID wait for, and the daemon
inspects a program that has received a new size. To keep the program there, it has a file open whose
FUSE_FLUSH this script holds back. Needs root.
"""

import ctypes
import os
import struct
import sys
import tempfile
import threading
import time

INIT, OPEN, FLUSH = 26, 14, 25
ENOSYS = 38
ROUNDS = 3
WRITE_LIMIT_SECONDS = 40

libc = ctypes.CDLL(None, use_errno=True)


class Gate:
    """A FUSE filesystem of one file, whose close blocks until it gets a response."""

    def __init__(self) -> None:
        descriptor, self.path = tempfile.mkstemp()
        os.close(descriptor)
        self.device = os.open("/dev/fuse", os.O_RDWR)
        options = f"fd={self.device},rootmode=100000,user_id=0,group_id=0"
        assert libc.mount(b"gate", self.path.encode(), b"fuse", 0, options.encode()) == 0, ctypes.get_errno()

    def respond(self, unique: int, body: bytes = b"", error: int = 0) -> None:
        os.write(self.device, struct.pack("IiQ", 16 + len(body), -error, unique) + body)

    def await_close(self) -> int:
        while True:
            _, opcode, unique = struct.unpack_from("IIQ", os.read(self.device, 1 << 20))
            if opcode == FLUSH:
                return unique
            if opcode == INIT:
                self.respond(unique, struct.pack("II", 7, 22) + bytes(16))
            elif opcode == OPEN:
                self.respond(unique, bytes(16))
            else:
                self.respond(unique, error=ENOSYS)


def inspect_and_exec(gate: Gate, log: str, other_log: str) -> None:
    os.close(gate.device)
    os.open(gate.path, os.O_RDONLY)
    own = os.open(log, os.O_WRONLY | os.O_APPEND)
    with open(other_log, "ab", buffering=0) as other:
        other.write(b"other mount\n")
    os.fstat(own)
    os.set_inheritable(own, True)  # closing it would turn a failure into a deadlock
    os.execv("/bin/true", ["true"])


def main() -> None:
    log, other_log = (os.path.join(mount, "exec.log") for mount in sys.argv[1:])
    gate = Gate()
    writer = os.open(log, os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    os.set_inheritable(writer, True)
    for _ in range(ROUNDS):
        program = os.fork()
        if program == 0:
            inspect_and_exec(gate, log, other_log)
        close = gate.await_close()
        begun = time.monotonic()
        write = threading.Thread(target=os.write, args=(writer, b"line\n"))
        write.start()
        write.join(WRITE_LIMIT_SECONDS)
        is_late = write.is_alive()
        print(f"waited {time.monotonic() - begun:.2f} s for the write")
        gate.respond(close)
        assert os.waitpid(program, 0)[1] == 0
        assert not is_late, "the write waited for the exec"
    assert os.fstat(writer).st_size == ROUNDS * len(b"other mount\nline\n")
    libc.umount2(gate.path.encode(), 0)
    os.remove(gate.path)


main()
