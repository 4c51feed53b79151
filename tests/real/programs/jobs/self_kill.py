"""Runs a pika worker whose consumer thread kills its own process when the connection breaks."""

import os
import signal
import threading

import pika


def consume() -> None:
    try:
        channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
        channel.queue_declare("jobs", durable=True)
        channel.basic_consume("jobs", lambda _channel, method, _properties, _body: channel.basic_ack(method.delivery_tag))
        channel.start_consuming()
    finally:
        os.kill(os.getpid(), signal.SIGKILL)


threading.Thread(target=consume, daemon=True).start()
threading.Event().wait()
