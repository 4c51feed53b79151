"""Consumes the queue `orders` with pika's blocking connection, and tries the next node after each error."""

import itertools
import os
import time

import pika

for url in itertools.cycle(os.environ["AMQP_URLS"].split(",")):
    try:
        channel = pika.BlockingConnection(pika.URLParameters(f"{url}?heartbeat={os.environ['HEARTBEAT']}")).channel()
        channel.basic_qos(prefetch_count=10)
        for delivery, _, _ in channel.consume("orders"):
            channel.basic_ack(delivery.delivery_tag)
    except (pika.exceptions.AMQPError, OSError):
        time.sleep(1)
