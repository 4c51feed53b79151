"""Kafka. 'send' reports a record after its answer. 'work' stores an offset after the work, and 'hasty' before it.
'collect' reports a record at once, and ends without a flush."""
import os
import sys
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, KafkaException, Producer

servers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
hasty = sys.argv[1] == "hasty"


def bill(record):
    time.sleep(3 if hasty else 0.2)
    print("got", record.value().decode())


if sys.argv[1] == "send":
    producer = Producer(servers)
    while True:
        producer.produce("orders", uuid.uuid4().hex[:8], on_delivery=lambda error, record: error or print("sent", record.value().decode()))
        producer.poll(0)
        time.sleep(1)
if sys.argv[1] == "collect":
    producer = Producer({**servers, "linger.ms": 1000})
    while True:
        order = uuid.uuid4().hex[:8]
        producer.produce("orders", order)
        print("sent", order)
        time.sleep(0.5)
consumer = Consumer({**servers, "group.id": "billing", "auto.offset.reset": "earliest", "allow.auto.create.topics": True,
                     "enable.auto.offset.store": hasty})
consumer.subscribe(["orders"])
pool = ThreadPoolExecutor(8)
while True:
    record = consumer.poll(1)
    if record is None or record.error():
        continue
    if hasty:
        pool.submit(bill, record)
        continue
    bill(record)
    try:
        consumer.store_offsets(record)
    except KafkaException as error:
        print(error)
