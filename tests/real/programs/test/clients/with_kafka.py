"""A producer and a consumer for Kafka in one process. It stores the offset of a job after its work."""
import os
import time
import uuid

from confluent_kafka import Consumer, Producer

servers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
producer = Producer({**servers, "enable.idempotence": True, "message.timeout.ms": 0})
consumer = Consumer({**servers, "group.id": "workers", "auto.offset.reset": "earliest", "enable.auto.offset.store": False,
                     "session.timeout.ms": 10000})


def note(word, job):
    with open(os.environ["CRASHQ_LEDGER"], "a") as ledger:
        ledger.write(f"{word} {job}\n")


def sent(error, message):
    if error is None:
        note("want", message.value().decode())


def send():
    producer.produce("jobs", uuid.uuid4().hex[:8], on_delivery=sent)


send()
producer.flush()  # creates the topic
consumer.subscribe(["jobs"])
due = time.monotonic()
while True:
    if time.monotonic() >= due:
        due = time.monotonic() + 0.5
        send()
    producer.poll(0)
    message = consumer.poll(0.25)
    if message is not None and message.error() is None:
        note("done", message.value().decode())
        try:
            consumer.store_offsets(message)
        except Exception as error:  # the partition has moved
            print(error)
