"""A job runner sends status updates with kombu, and a second process stores them.

Bug: it relies on retry=True without confirm_publish, so updates that it writes into a dead connection are lost.
After https://github.com/celery/kombu/issues/59
"""
import multiprocessing
import time

from amqp.exceptions import MessageNacked
from kombu import Connection, Exchange, Queue
from kombu.mixins import ConsumerMixin

from app import BUG, URLS, log

STATUS = Exchange("status", "direct")
UPDATES = Queue("updates", STATUS, "update", queue_arguments={"x-queue-type": "quorum"})
RETRY = {"interval_start": 0.1, "interval_step": 0.1, "interval_max": 0.3}


class Store(ConsumerMixin):
    def __init__(self):
        self.connection = Connection(URLS, heartbeat=3, connect_timeout=1)

    def get_consumers(self, Consumer, channel):
        return [Consumer([UPDATES], callbacks=[self.store], prefetch_count=20)]

    def store(self, body, message):
        log("done", body["job"])
        message.ack()


def send(producer, job):
    while True:
        try:
            return producer.publish({"job": job, "state": "finished"}, exchange=STATUS, routing_key="update",
                                    declare=[UPDATES], retry=True, retry_policy=RETRY, confirm_timeout=2)
        except MessageNacked:
            time.sleep(0.1)


jobs = range(150)
for job in jobs:
    log("want", job)
store = multiprocessing.get_context("fork").Process(target=lambda: Store().run())
store.start()
with Connection(URLS, connect_timeout=1, transport_options={"confirm_publish": not BUG}) as connection:
    producer = connection.Producer()
    for job in jobs:
        send(producer, job)
        time.sleep(0.025)
store.join()
