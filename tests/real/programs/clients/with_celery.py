"""A Celery worker with two forked children. It turns each message of the queue `orders` into a task for itself."""

import os
import socket

import amqp
import celery
import kombu
from celery import bootsteps
from celery.worker.consumer.delayed_delivery import DelayedDelivery

app = celery.Celery("orders", broker=os.environ["AMQP_URLS"].split(","))
app.conf.update(broker_heartbeat=int(os.environ["HEARTBEAT"]), task_default_queue_type="quorum")
# In real time, the kernel acknowledges all packets of a silent node, so only heartbeats can be compared.
app.conf.broker_transport_options = {"socket_settings": {socket.TCP_USER_TIMEOUT: 0, socket.TCP_KEEPIDLE: 7200}}
# This step would stop the worker for a minute, because it connects to each node.
DelayedDelivery.include_if = lambda *_: False


@app.task
def ship() -> None:
    pass


class Orders(bootsteps.ConsumerStep):
    def get_consumers(self, channel: amqp.Channel) -> list[kombu.Consumer]:
        def receive(message: kombu.Message) -> None:
            ship.apply_async(producer=kombu.Producer(channel), declare=[], retry=False)
            message.ack()

        return [kombu.Consumer(channel, [kombu.Queue("orders", no_declare=True)], on_message=receive, prefetch_count=10)]


app.steps["consumer"].add(Orders)
# Gossip and events have a second connection, whose close() would wait for the silent node.
app.worker_main(["worker", "--concurrency=2", "--hostname=worker@test", "--without-mingle", "--without-gossip", "--without-heartbeat"])
