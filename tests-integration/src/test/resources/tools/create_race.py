"""Workers on two mounts open one name with O_CREAT and remove it again. Prints what went wrong.

Usage: create_race.py DIRECTORY DIRECTORY MODE UID UID
"""
import errno
import multiprocessing
import os
import sys

ROUNDS = 60
directories, mode, users = sys.argv[1:3], int(sys.argv[3], 8), [int(uid) for uid in sys.argv[4:6]]
is_private = not mode & 0o066


def race(side):
    os.chdir(directories[side])
    os.umask(0)
    os.setuid(users[side])
    start.wait()
    for _ in range(ROUNDS):
        try:
            file = os.open("name", os.O_RDWR | os.O_CREAT | os.O_TRUNC, mode)
        except OSError as error:
            if not (is_private and error.errno == errno.EACCES):
                print(error, flush=True)
            continue
        if is_private and os.fstat(file).st_uid != users[side]:
            print("opened another user's private file", flush=True)
        try:
            os.unlink("name")
        except FileNotFoundError:
            pass  # another worker was faster
        os.close(file)


os.chmod(directories[0], 0o777)
processes = multiprocessing.get_context("fork")
sides = [0, 1, 0, 1]
start = processes.Barrier(len(sides))
workers = [processes.Process(target=race, args=(side,)) for side in sides]
for worker in workers:
    worker.start()
for worker in workers:
    worker.join()
