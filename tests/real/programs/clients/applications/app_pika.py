"""The application of ../libraries.py with pika's blocking connection: one thread for each role."""

import os
import sys
import threading
import time
from collections.abc import Callable

import pika
from pika.adapters.blocking_connection import BlockingChannel

NODES = [pika.URLParameters(f"{url}?connection_attempts=1000") for url in os.environ["AMQP_URLS"].split(",")]
MESSAGES, EVERY_MS, TASK_MS = map(int, sys.argv[1:])
BEGIN = time.monotonic()
sent = 0


def produce(channel: BlockingChannel) -> None:
    global sent
    channel.confirm_delivery()
    while sent < MESSAGES:
        channel.connection.sleep(max(0, BEGIN + sent * EVERY_MS / 1000 - time.monotonic()))
        try:
            channel.basic_publish("", "out", f"job-{sent + 1}", pika.BasicProperties(delivery_mode=2))
        except pika.exceptions.NackError:
            pass
        sent += 1
    channel.connection.sleep(3600)


def consume(channel: BlockingChannel) -> None:
    channel.basic_qos(prefetch_count=10)
    for delivery, _, body in channel.consume("in"):
        time.sleep(TASK_MS / 1000)
        print("done", body.decode())
        channel.basic_ack(delivery.delivery_tag)


def forever(role: Callable[[BlockingChannel], None]) -> None:
    while True:
        try:
            with pika.BlockingConnection(NODES) as connection:
                role(connection.channel())
        except pika.exceptions.ChannelClosedByBroker:
            time.sleep(2)
        except pika.exceptions.AMQPError:
            pass


threading.Thread(target=forever, args=[produce], daemon=True).start()
forever(consume)
