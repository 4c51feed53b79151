"""The application of ../libraries.py with Celery: a process that sends tasks, and a worker with one child."""

import os
import sys
import time

import celery
import kombu
from celery.worker.consumer.delayed_delivery import DelayedDelivery

MESSAGES, EVERY_MS, TASK_MS = map(int, sys.argv[1:])
ARGUMENTS = {"x-queue-type": os.environ["QUEUE_TYPE"]}

app = celery.Celery("app", broker=os.environ["AMQP_URLS"].split(","))
app.conf.update(task_acks_late=True, broker_channel_error_retry=True, worker_redirect_stdouts=False)
app.conf.task_queues = [kombu.Queue("in", queue_arguments=ARGUMENTS)]
if "DELAYED_DELIVERY" not in os.environ:
    DelayedDelivery.include_if = lambda *_: False


@app.task(name="work", bind=True)
def work(task: celery.Task) -> None:
    time.sleep(TASK_MS / 1000)
    print("done", task.request.id)


def produce() -> None:
    begin, sent = time.monotonic(), 0
    while sent < MESSAGES:
        time.sleep(max(0, begin + sent * EVERY_MS / 1000 - time.monotonic()))
        try:
            work.apply_async(task_id=f"job-{sent + 1}", queue=kombu.Queue("out", no_declare=True), exchange="", routing_key="out")
            sent += 1
        except kombu.exceptions.OperationalError:
            time.sleep(0.2)
    time.sleep(3600)


if os.fork() == 0:
    produce()
app.worker_main(["--quiet", "worker", "--concurrency=1", "--hostname=worker@test"])
