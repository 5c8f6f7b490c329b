"""Restarts a mount as systemd does, with a descriptor store.

usage: service_restart.py SOCKET CONFIG POINT COMMAND...
"""

import fcntl
import os
import signal
import socket
import sys

address, config, point, *command = sys.argv[1:]
manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
manager.bind(address)
store: dict[str, int] = {}


def receive(seconds: int) -> dict[str, str]:
    manager.settimeout(seconds)
    text, descriptors, _, _ = socket.recv_fds(manager, 4096, 1)
    fields = dict(line.split("=", 1) for line in text.decode().splitlines())
    if fields.get("FDNAME") in store:
        os.close(store.pop(fields["FDNAME"]))
    for descriptor in descriptors:
        store[fields["FDNAME"]] = fcntl.fcntl(descriptor, fcntl.F_DUPFD_CLOEXEC, 100)
        os.close(descriptor)
    return fields


def start() -> int:
    pid = os.fork()
    if pid == 0:
        for number, descriptor in enumerate(store.values(), 3):
            os.dup2(descriptor, number)
        os.environ.update(NOTIFY_SOCKET=address, LISTEN_PID=str(os.getpid()), LISTEN_FDNAMES=":".join(store))
        os.execv(command[0], command)
    while "READY" not in receive(120):
        pass
    return pid


def stop(pid: int) -> None:
    os.kill(pid, signal.SIGINT)
    assert os.waitpid(pid, 0)[1] == 0
    try:
        while True:
            receive(0)
    except BlockingIOError:
        return


daemon = start()
# The child of start() would flush an open file, and so wait for the daemon that it is to become.
directory = os.open(point, os.O_PATH)
with open(point + "/file", "w") as file:
    file.write("before")
for _ in range(2):  # the second daemon runs with recorded settings
    stop(daemon)
    assert store, "a busy mount has ended"
    daemon = start()

with open(os.open("file", os.O_RDONLY, dir_fd=directory)) as file:
    assert file.read() == "before"
with open(config, "a") as file:
    file.write("write-behind: false\n")
stop(daemon)
assert not store and not os.path.ismount(point), "the new configuration is ignored"
