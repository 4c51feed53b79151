"""Runs Celery on Redis, with late acknowledgements. Usage: with_celery.py work|send"""

import sys

import celery
import common

app = celery.Celery("images", broker=common.REDIS_URL)
app.conf.update(task_acks_late=True, task_reject_on_worker_lost=True, broker_transport_options={"visibility_timeout": 30})
job = app.task(name="job")(common.job)

if __name__ == "__main__":
    if sys.argv[1] == "send":
        common.send(job.delay)
    app.worker_main(["-q", "worker", "--concurrency=1", "--without-gossip", "--without-mingle", "--without-heartbeat"])
