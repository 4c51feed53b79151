"""Clients for the tests that follow a plan. Their brokers are on loopback. Each prints the bodies that were confirmed or received.

Usage: clients.py nats-publish SUBJECT | nats-read STREAM | amqp-publish HOST EXCHANGE KEY [COUNT] | amqp-hold HOST QUEUE COUNT
                  | amqp-drain HOST QUEUE...
A publisher without a count reconnects, and goes on until there is a file `enough`.
"""
import base64
import json
import os
import signal
import socket
import sys
import time
import uuid

import pika


class Nats:
    def __init__(self):
        self.link = socket.create_connection(("127.0.0.1", 4221), 5)
        self.lines = self.link.makefile("rb")
        self.inbox = "_INBOX." + uuid.uuid4().hex
        self.link.sendall(f'CONNECT {{"verbose":false,"headers":true,"no_responders":true}}\r\nSUB {self.inbox} 1\r\n'.encode())

    def ask(self, subject, body):
        self.link.sendall(f"PUB {subject} {self.inbox} {len(body)}\r\n{body}\r\n".encode())
        for line in self.lines:
            if line.startswith(b"PING"):
                self.link.sendall(b"PONG\r\n")
            elif line.startswith(b"MSG"):
                return json.loads(self.lines.read(int(line.split()[-1])))
            elif line.startswith(b"HMSG"):
                break
        raise OSError("no answer")


def publish(connect, send, count=None):
    link, confirmed = None, 0
    while confirmed != count and not os.path.exists("enough"):
        body = uuid.uuid4().hex
        try:
            link = link or connect()
            send(link, body)
            print(body)
            confirmed += 1
        except (OSError, KeyError, pika.exceptions.AMQPError):
            link = None
            time.sleep(0.4)
        time.sleep(0 if count else 0.1)


def nats_publish(subject):
    publish(Nats, lambda link, body: link.ask(subject, body)["seq"])


def nats_read(stream):
    link = Nats()
    state = link.ask("$JS.API.STREAM.INFO." + stream, "")["state"]
    for number in range(state["first_seq"], state["last_seq"] + 1):
        answer = link.ask("$JS.API.STREAM.MSG.GET." + stream, json.dumps({"seq": number}))
        print(base64.b64decode(answer.get("message", {}).get("data", "")).decode()[:32])


def channel_open(host):
    channel = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", virtual_host=host, heartbeat=0)).channel()
    channel.confirm_delivery()
    return channel


def amqp_publish(host, exchange, key, count=None):
    persistent = pika.BasicProperties(delivery_mode=2)
    publish(lambda: channel_open(host), lambda channel, body: channel.basic_publish(exchange, key, body, persistent),
            count and int(count))


def amqp_hold(host, queue, count):
    channel = channel_open(host)
    for _ in range(int(count)):
        print(channel.basic_get(queue)[2].decode())
    signal.pause()


def amqp_drain(host, *queues):
    channel = channel_open(host)
    for queue in queues:
        while (message := channel.basic_get(queue))[0]:
            print(message[2].decode())
            channel.basic_ack(message[0].delivery_tag)
    channel.connection.close()


if __name__ == "__main__":
    sys.stdout.reconfigure(write_through=False, line_buffering=True)  # whole lines, because publishers share a file
    globals()[sys.argv[1].replace("-", "_")](*sys.argv[2:])
