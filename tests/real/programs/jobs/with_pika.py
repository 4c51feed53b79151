"""Runs a pika worker, which crashq's own broker feeds. With `early`, it acknowledges before it works.

Usage: with_pika.py careful|early
"""

import os
import sys
import time

import common
import pika
from pika.adapters.blocking_connection import BlockingChannel


def on_message(channel: BlockingChannel, method: pika.spec.Basic.Deliver, properties: pika.BasicProperties, _body: bytes) -> None:
    if sys.argv[1] == "early":
        channel.basic_ack(method.delivery_tag)
    common.job(properties.message_id)
    if sys.argv[1] == "careful":
        channel.basic_ack(method.delivery_tag)


while True:
    try:
        with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
            channel = connection.channel()
            channel.queue_declare("images", durable=True)
            channel.basic_qos(prefetch_count=1)
            channel.basic_consume("images", on_message)
            channel.start_consuming()
    except pika.exceptions.AMQPError:
        time.sleep(0.1)
