"""Programs with a known mistake. Usage: mistakes.py NAME good|bug. Each one ends by itself."""

import json
import os
import subprocess
import sys
import time

import pika

BUG = sys.argv[2] == "bug"


def connect():
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.confirm_delivery()
    return channel


def fault(text):
    subprocess.run(["crashq", "fault", text], check=True, stdout=subprocess.DEVNULL)


def note(word, name):
    with open(os.environ["CRASHQ_LEDGER"], "a") as ledger:
        ledger.write(f"{word} {name}\n")


def stale_tag():
    """Acknowledges the tag of a lost connection on the new one."""
    channel = connect()
    channel.basic_publish("", "orders", b"order", pika.BasicProperties(delivery_mode=2))
    tag = channel.basic_get("orders")[0].delivery_tag
    fault("disconnect: program")
    channel = connect()
    channel.basic_ack(tag if BUG else next(channel.consume("orders"))[0].delivery_tag)
    try:
        channel.queue_declare("orders", passive=True)
    except pika.exceptions.ChannelClosedByBroker:
        pass


def dead_sender():
    """One of two processes gives up after a lost connection, and the other one goes on."""
    connect().basic_publish("", "statistics", b"first")
    if os.fork() == 0:
        channel = connect()
        fault("when: {event: published, of: program}, disconnect: program")
        try:
            channel.basic_publish("", "statistics", b"lost")
        except pika.exceptions.AMQPError:
            channel = connect()
            for number in range(0 if BUG else 2):
                channel.basic_publish("", "statistics", f"child {number}")
        os._exit(0)
    os.wait()
    channel = connect()
    for number in range(5):
        channel.basic_publish("", "statistics", f"parent {number}")
        time.sleep(0.1)


def web_handler():
    """Accepts an order whose publish has failed. Its id is in a header, in addition to a message-id of the attempt."""
    channel = connect()
    for order in range(6):
        if order == 2:
            fault("disconnect: program")
        properties = pika.BasicProperties(message_id=f"attempt {time.time()}", headers={"order": order}, delivery_mode=2)
        try:
            channel.basic_publish("", "orders", json.dumps({"items": 2}), properties)
            note("want", order)
        except pika.exceptions.AMQPError:
            note("want" if BUG else "refused", order)
            channel = connect()


def ack_first():
    """Acknowledges the messages of a simulated producer before their work, and is killed during the third."""
    channel = connect()
    channel.basic_qos(prefetch_count=1)
    for method, properties, _ in channel.consume("jobs"):
        if BUG:
            channel.basic_ack(method.delivery_tag)
        if properties.message_id == "web.1/3" and not method.redelivered:
            fault("kill: program, restart: 10ms")
        note("done", properties.message_id)
        if not BUG:
            channel.basic_ack(method.delivery_tag)
        if properties.message_id == "web.1/6":
            break
    channel.connection.close()


globals()[sys.argv[1]]()
