"""A pika worker whose first attempt at each order fails. It retries by publishing a copy. Writes the ledger.

Bug: it acknowledges the order before it publishes the copy, so a failure between both loses the order.
After https://github.com/php-enqueue/enqueue-dev/pull/1165
"""
import time

import pika
from pika.adapters.utils.connection_workflow import AMQPConnectorException

from app import BUG, ledger, pika_nodes


def work(channel):
    channel.confirm_delivery()
    channel.basic_qos(prefetch_count=10)
    for method, properties, body in channel.consume("orders"):
        if (properties.headers or {}).get("attempt"):
            ledger("done", properties.message_id)
            channel.basic_ack(method.delivery_tag)
            continue
        if BUG:
            channel.basic_ack(method.delivery_tag)
        time.sleep(0.05)
        copy = pika.BasicProperties(message_id=properties.message_id, delivery_mode=2, headers={"attempt": 2})
        channel.basic_publish("", "orders", body, copy, mandatory=True)
        if not BUG:
            channel.basic_ack(method.delivery_tag)


while True:
    try:
        with pika.BlockingConnection(pika_nodes()) as connection:
            work(connection.channel())
    except (pika.exceptions.AMQPError, AMQPConnectorException, OSError):
        time.sleep(0.1)
