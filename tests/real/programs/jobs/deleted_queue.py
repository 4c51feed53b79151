"""Sends and processes jobs with publisher confirms. Its queue is deleted for three seconds, as if by an operator.

With the argument `anonymous`, its messages do not show the ids of the jobs.
"""

import itertools
import os
import sys

import common
import pika

DELETED = range(15, 18)  # the numbers of the jobs

connection = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"]))
channel = connection.channel()
channel.confirm_delivery()
for number in itertools.count():
    if number in DELETED:
        channel.queue_delete("images")
    else:
        channel.queue_declare("images", durable=True)
    channel.basic_publish("", "images", os.urandom(8).hex(), pika.BasicProperties(message_id=None if "anonymous" in sys.argv else str(number), delivery_mode=2))
    print("sent", number, flush=True)
    if number not in DELETED:
        method, _, _ = channel.basic_get("images")
        print("got", number, flush=True)
        channel.basic_ack(method.delivery_tag)
    connection.sleep(1 if number < DELETED.stop else common.SEND_PERIOD_SECONDS)
