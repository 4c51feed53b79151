"""A sender and a worker for RabbitMQ in one process. It tries the nodes of AMQP_URLS in turn."""
import itertools
import os
import time
import uuid

import pika


def note(word, job):
    with open(os.environ["CRASHQ_LEDGER"], "a") as ledger:
        ledger.write(f"{word} {job}\n")


def work(channel, method, _, body):
    note("done", body.decode())
    channel.basic_ack(method.delivery_tag)


for url in itertools.cycle(os.environ["AMQP_URLS"].split(",")):
    try:
        connection = pika.BlockingConnection(pika.URLParameters(url))
        channel = connection.channel()
        channel.confirm_delivery()
        channel.queue_declare("jobs", durable=True, arguments={"x-queue-type": "quorum"})
        channel.basic_consume("jobs", work)
        while True:
            job = uuid.uuid4().hex[:8]
            channel.basic_publish("", "jobs", job)
            note("want", job)
            connection.sleep(0.5)
    except pika.exceptions.AMQPError as error:
        print(type(error).__name__)
        time.sleep(1)
