"""Runs Dramatiq on RabbitMQ with publisher confirms, and deletes its queue after 15 s, as an operator might."""

import os
import threading

import common
import dramatiq
import pika
from dramatiq.brokers.rabbitmq import RabbitmqBroker

URL = os.environ["AMQP_URL"]


def delete_queue() -> None:
    with pika.BlockingConnection(pika.URLParameters(URL)) as connection:
        connection.channel().queue_delete("default")


broker = RabbitmqBroker(url=URL, confirm_delivery=True, middleware=[])
job = dramatiq.actor(common.job, broker=broker)
dramatiq.Worker(broker, worker_threads=1).start()
threading.Timer(15, delete_queue).start()
common.send(job.send)
