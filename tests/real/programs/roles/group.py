"""Reads a Redis stream in a group. Usage: group.py MODE

bug      a worker that creates its group only at the start
fixed    a worker that also creates it whenever it is missing
guest    a worker that never creates it
create   creates the group, and exits
send     a sender whose jobs create the stream
careful  a sender that silently rejects jobs while the stream does not exist
quits    a sender that exits with 0 at its first error
few      a sender that has only 20 jobs, and then stays idle
"""

import itertools
import sys
import time
import uuid

import redis

mode, server = sys.argv[1], redis.Redis(decode_responses=True, retry=None)
turns = itertools.count()


def send() -> None:
    time.sleep(1)
    name = uuid.uuid4().hex[:8]
    if (mode != "few" or next(turns) < 20) and server.xadd("jobs", {"name": name}, nomkstream=mode == "careful"):
        print("sent", name)


def work() -> None:
    for start in "0", ">":
        for _, entries in server.xreadgroup("all", "worker", {"jobs": start}, block=4000):
            for entry, job in entries:
                print("got", job["name"])
                server.xack("jobs", "all", entry)


if mode in ("bug", "fixed", "create") and not server.exists("jobs"):
    server.xgroup_create("jobs", "all", "0", mkstream=True)
while mode != "create":
    try:
        work() if mode in ("bug", "fixed", "guest") else send()
    except redis.RedisError as error:
        if mode == "quits":
            break
        print("error:", error)
        time.sleep(1)
        if mode == "fixed" and "NOGROUP" in str(error):
            server.xgroup_create("jobs", "all", "0", mkstream=True)
