"""Runs Huey on Redis with three retries for each job. Usage: with_huey.py work|send"""

import sys

import common
import huey

jobs = huey.RedisHuey("images", url=common.REDIS_URL)
job = jobs.task(retries=3)(common.job)

if sys.argv[1] == "send":
    common.send(job)
jobs.create_consumer(periodic=False).run()
