"""Runs Dramatiq on Redis, under its own command line. Usage: with_dramatiq.py work|send"""

import os
import sys

import common
import dramatiq
from dramatiq.brokers.redis import RedisBroker

dramatiq.set_broker(RedisBroker(url=common.REDIS_URL))
job = dramatiq.actor(common.job)

if __name__ == "__main__":
    if sys.argv[1] == "send":
        common.send(job.send)
    os.execv(sys.executable, [sys.executable, "-m", "dramatiq", "with_dramatiq", "--processes", "1", "--threads", "1"])
