"""Starts a real successor, relays its messages, and signals it in place of its Nth one.

usage: failing_successor.py N KILL|STOP LAUNCHER ARGUMENT...
"""

import ctypes
import os
import signal
import socket
import sys

PR_SET_PDEATHSIG = 1
PREDECESSOR = 3

daemon = socket.socket(fileno=os.dup(PREDECESSOR))
successor, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
os.dup2(theirs.fileno(), PREDECESSOR)
if os.fork():  # the successor keeps the process ID that the daemon knows
    os.execv(sys.argv[3], sys.argv[3:])
ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
for _ in range(int(sys.argv[1]) - 1):
    daemon.send(successor.recv(8192))
    message, descriptors, _, _ = socket.recv_fds(daemon, 8192, 2)
    socket.send_fds(successor, [message], descriptors)
successor.recv(8192)
os.kill(os.getppid(), signal.Signals["SIG" + sys.argv[2]])
signal.pause()
