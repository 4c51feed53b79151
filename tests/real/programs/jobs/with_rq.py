"""Runs RQ with three retries for each job. Usage: with_rq.py work|send"""

import sys

import common
import redis
import rq

server = redis.from_url(common.REDIS_URL)
jobs = rq.Queue("images", connection=server)

if sys.argv[1] == "send":
    common.send(lambda name: jobs.enqueue(common.job, name, retry=rq.Retry(max=3)))
rq.SimpleWorker([jobs], connection=server).work(logging_level="WARNING")
