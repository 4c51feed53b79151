"""Runs a Redis stream worker that is named after $HOSTNAME. Usage: pod.py work|fixed|send

'work' recovers only its own pending jobs, and 'fixed' also those of other names.
"""

import os
import signal
import sys
import time
import uuid

import redis

mode, server = sys.argv[1], redis.Redis(decode_responses=True)


def send() -> None:
    time.sleep(2)
    name = uuid.uuid4().hex[:8]
    server.xadd("jobs", {"name": name})
    print("sent", name, flush=True)


def work(consumer: str) -> None:
    if mode == "fixed":
        server.xautoclaim("jobs", "all", consumer, 10_000, justid=True)
    for start in "0", ">":
        for _, entries in server.xreadgroup("all", consumer, {"jobs": start}, count=1, block=4000):
            for entry, job in entries:
                time.sleep(0.2)
                print("got", job["name"], flush=True)
                server.xack("jobs", "all", entry)


if mode != "send":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
while True:
    try:
        send() if mode == "send" else work(os.environ["HOSTNAME"])
    except redis.RedisError as error:
        if "NOGROUP" in str(error):
            server.xgroup_create("jobs", "all", "0", mkstream=True)
        else:
            time.sleep(1)
